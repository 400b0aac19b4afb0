// Over 400 lines, because terms, rare terms and significant terms share how they collect buckets.
#include <algorithm>
#include <cmath>
#include <memory>
#include <optional>
#include <string>

#include "aggregate/alias_docs.h"
#include "aggregate/background.h"
#include "aggregate/bucket_order.h"
#include "aggregate/bucket_ords.h"
#include "aggregate/deferred_docs.h"
#include "aggregate/duplicate_text.h"
#include "aggregate/hyperloglog.h"
#include "aggregate/include_exclude.h"
#include "aggregate/key_counts.h"
#include "aggregate/order_metric.h"
#include "aggregate/significance.h"
#include "aggregate/streaming_aggregator.h"
#include "aggregate/values_source.h"
#include "base/hash.h"
#include "base/hash_map.h"
#include "query/script/script.h"
#include "segment/field_texts.h"

namespace diagon {
namespace {

const char* aggregation_type(const v1::TermsAggregation& spec) {
  if (spec.significant_text()) return "significant_text";
  return spec.has_significance() ? "significant_terms" : spec.max_doc_count() != 0 ? "rare_terms" : "terms";
}

// Bit i of the result is flags[places[i]], which is 0 or 1.
uint64_t flags_as_bits(const uint8_t* flags, const uint32_t* places) noexcept {
  uint64_t bits = 0;
#pragma GCC unroll 64
  for (int i = 63; i >= 0; --i) bits = 2 * bits + flags[places[i]];
  return bits;
}

class TermsAggregator final : public StreamingAggregator {
 public:
  TermsAggregator(const v1::Aggregation& aggregation, const AggregationContext& context)
      : context_(context),
        spec_(aggregation.terms()),
        source_(spec_.source(), context, aggregation_type(spec_),
                spec_.significant_text() ? Accepts::kTokens : Accepts::kKeys),
        filter_(aggregation, source_, context),
        keys_(source_, context, wants_empty_buckets() ? UINT64_MAX : context.max_matches),
        buckets_(context),
        sub_aggregators_(aggregation.sub_aggregations(), context) {
    if (spec_.filter_duplicate_text() && source_.field() != nullptr && source_.field()->is_text())
      duplicates_.emplace(*source_.field(), context);
    if (!aggregation.script_fields().empty()) scripted_field_ = aggregation.script_fields(0).script().field();
    if (spec_.significance().has_script()) heuristic_.emplace(spec_.significance().script(), context);
    if (keys_.size() == 0) return;
    buckets_.use_range(keys_.first(), keys_.size());
    if (context.is_top_level(aggregation) && pays_to_defer(aggregation)) {
      order_metric_ = OrderMetric::of(aggregation, source_, keys_, context);
      // Any other order by a sub-aggregation needs its results for all buckets.
      auto is_known = [](const auto& order) { return order.path() == "_count" || order.path() == "_key"; };
      if (order_metric_ || std::ranges::all_of(spec_.order(), is_known)) deferred_.emplace(context);
    }
    if (!filter_.active()) return;
    reserve_memory(context, keys_.size());
    verdicts_.resize(keys_.size());
  }

  void begin_segment(size_t segment) override {
    segment_ = segment;
    column_ = source_.column(segment);
    max_doc_ = context_.snapshot.segment(segment).max_doc();
    if (source_.reads_texts()) texts_.emplace(context_.schema(), *source_.field(), context_.snapshot.segment(segment));
    keys_.begin_segment(segment);
    sub_aggregators_.begin_segment(segment);
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    for (size_t i = 0; deferred_ && i < docs.size(); ++i) deferred_->add(segment_, docs[i]);
    if (order_metric_) order_metric_->collect(segment_, column_, docs);
    if (owners == nullptr && counts_only()) return key_counts().count(column_, docs);
    if (spec_.has_significance()) count_owners(docs, owners);
    if (has_single_keys()) return collect_single(docs, owners);
    if (texts_) {
      return collect_keys(docs, owners, [&](auto& add) {
        for (size_t i = 0; i < docs.size() && !context_.deadline->expired(); ++i) {
          for (int64_t key : keys_of_texts(docs[i], owner_at(owners, i))) add(i, key);
        }
      });
    }
    size_t read = SIZE_MAX;                       // the document that has these terms
    const HashSet<std::string>* terms = nullptr;  // those outside of repeated text
    collect_each(column_, docs, owners, [&](size_t i, int64_t value) -> std::optional<int64_t> {
      if (duplicates_) {
        if (read != i) terms = &duplicates_->terms_of(segment_, docs[i], owner_at(owners, i));
        read = i;
        if (!terms->contains(column_->term(value))) return std::nullopt;
      }
      return keys_.key_of(value);
    });
  }
  void collect_results(const ScriptResults& results, std::span<const uint32_t> docs, const uint32_t* owners) override {
    std::vector<int64_t> keys;
    for (const std::string& text : results.texts()) keys.push_back(keys_.number(text));
    collect_each(&results, docs, owners, [&](size_t, int64_t value) {
      return std::optional(source_.is_string() ? keys[static_cast<size_t>(value)] : value);
    });
  }

  bool try_collect_window(const DocWindow& window) override {
    if (order_metric_) return false;
    if (deferred_) deferred_->add(segment_, window);
    return counts_only() && key_counts().count_window(column_, window);
  }
  bool can_precompute_segment() const override {
    // Only strings have a dictionary. Its document frequencies are the counts of a whole segment.
    return counts_only() && !deferred_ && (column_ == nullptr || source_.is_string());
  }
  void precompute_segment() override { key_counts().count_segment(column_, max_doc_); }

  bool can_merge() const override {
    constexpr uint64_t kMatchesPerKey = 4;  // for fewer, the array of a helper costs more than its work saves
    if (order_metric_ && context_.max_matches / kMatchesPerKey < keys_.size()) return false;
    return keys_.are_global() && !duplicates_ && (deferred_ || sub_aggregators_.can_merge());
  }
  void merge(Aggregator& aggregator, std::span<const uint32_t> owners) override {
    auto& other = static_cast<TermsAggregator&>(aggregator);
    if (other.key_counts_) key_counts().merge(*other.key_counts_);  // only a top-level aggregation has them
    if (order_metric_) order_metric_->merge(*other.order_metric_);
    if (deferred_) return deferred_->merge(*other.deferred_);
    merge_by_owner(owner_counts_, other.owner_counts_, owners, context_, [](uint64_t& a, uint64_t b) { a += b; });
    sub_aggregators_.merge(other.sub_aggregators_, buckets_.merge(other.buckets_, owners));
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    if (source_.format()) *out.mutable_format() = *source_.format();
    v1::TermsPartial& partial = *out.mutable_terms();
    uint64_t documents = 0;
    std::vector<Candidate> best = candidates(owner, documents);
    if (spec_.max_doc_count() != 0) drop_frequent(best, partial);
    if (order_metric_ && owner == 0) collect_deferred(best);
    size_t wanted = std::min<size_t>(spec_.shard_size(), best.size());
    if (spec_.has_significance()) {
      order_by_significance(best, wanted, owner, partial);
    } else {
      order_buckets(best, wanted, spec_, sub_aggregators_,
                    [this](int64_t a, int64_t b) { return keys_.compare(a, b); });
    }
    if (deferred_ && !order_metric_ && owner == 0) collect_deferred(std::span(best).first(wanted));
    for (size_t i = 0; i < wanted; ++i) documents -= best[i].count;
    partial.set_sum_other_doc_count(documents);
    consume_buckets(context_, wanted);
    reserve_memory(context_, wanted * sizeof(v1::TermsPartial::Bucket));
    for (size_t i = 0; i < wanted; ++i) {
      auto* bucket = partial.add_buckets();
      keys_.write(best[i].key, *bucket);
      bucket->set_doc_count(best[i].count);
      if (spec_.max_doc_count() != 0) bucket->set_key_hash(hash_of(best[i].key));
      if (background_) bucket->set_background_doc_count(background_->of(best[i].key));
      if (!sub_aggregators_.empty()) sub_aggregators_.result(best[i].bucket, *bucket->mutable_sub_aggregations());
    }
  }

  double metric(uint32_t, std::string_view) override { reject_order_by("a terms aggregation"); }

 private:
  bool wants_empty_buckets() const { return spec_.min_doc_count() == 0 && spec_.shard_min_doc_count() == 0; }
  // Whether only counts are needed for owner 0, so that its buckets need no ordinals.
  bool counts_only() const {
    return keys_.size() != 0 && (sub_aggregators_.empty() || deferred_) && !wants_empty_buckets() &&
           !spec_.has_significance();
  }

  // Whether sub-aggregations should run only for the returned buckets, in a second pass, as in OpenSearch's
  // breadth_first mode. That pass reads the keys again, so it pays only if most buckets are dropped.
  bool pays_to_defer(const v1::Aggregation& aggregation) const {
    auto is_slow = [](const v1::Aggregation& sub) { return sub.has_top_hits() || sub.has_percentiles(); };
    const uint64_t keys_per_bucket = std::ranges::any_of(aggregation.sub_aggregations(), is_slow) ? 2 : 16;
    // The errors of a sub-aggregation show the choice, so hidden keys must not make it.
    const bool drops_most = context_.snapshot.hides_documents() || keys_.size() / keys_per_bucket > spec_.shard_size();
    return !sub_aggregators_.empty() && !sub_aggregators_.has_doc_counts() && !wants_empty_buckets() &&
           !spec_.has_significance() && drops_most;
  }
  // Numbers the buckets, and passes their documents to the sub-aggregations.
  void collect_deferred(std::span<Candidate> buckets) {
    reserve_memory(context_, keys_.size() * (sizeof(uint32_t) + 1));
    std::vector<uint32_t> by_key(keys_.size(), kNoBucket);
    auto bucket_of = [&](int64_t key) -> uint32_t& {
      return by_key[static_cast<uint64_t>(key) - static_cast<uint64_t>(keys_.first())];
    };
    for (uint32_t i = 0; i < buckets.size(); ++i) bucket_of(buckets[i].key) = buckets[i].bucket = i;
    std::vector<uint8_t> is_wanted(keys_.size());  // fits into a faster cache than by_key
    for (const Candidate& each : buckets) is_wanted[static_cast<size_t>(&bucket_of(each.key) - by_key.data())] = 1;
    std::array<uint32_t, kBatch> listed;
    // Tests the keys of all documents without a branch, also of those that do not match.
    auto select_many = [&](const DocWindow& window) {
      alignas(64) std::array<uint32_t, kBatch> places;
      column_->codes.read(window.from, window.size, places.data());
      to_places({places.data(), window.size});
      std::fill(places.begin() + window.size, places.begin() + window.word_count() * 64, 0);
      std::array<uint64_t, kBatch / 64> words;
      for (uint32_t w = 0; w < window.word_count(); ++w)
        words[w] = window.words[w] & flags_as_bits(is_wanted.data(), &places[w * 64]);
      matched_.assign(listed.data(),
                      listed.data() + list_bits(words.data(), window.word_count(), window.from, listed.data()));
      matched_buckets_.resize(matched_.size());
      for (size_t i = 0; i < matched_.size(); ++i) matched_buckets_[i] = by_key[places[matched_[i] - window.from]];
    };
    auto select_any = [&](std::span<const uint32_t> docs) {
      matched_.clear();
      matched_buckets_.clear();
      auto add = [&](size_t i, int64_t key) {
        const uint32_t bucket = bucket_of(key);
        // A document counts once per key.
        if (bucket == kNoBucket ||
            (!matched_.empty() && matched_.back() == docs[i] && matched_buckets_.back() == bucket))
          return;
        matched_.push_back(docs[i]);
        matched_buckets_.push_back(bucket);
      };
      each_value(
          column_, docs, [&](size_t i, int64_t value) { add(i, keys_.key_of(value)); },
          [&](size_t i) {
            if (keys_.missing()) add(i, *keys_.missing());
          });
    };
    deferred_->replay([this](size_t segment) { begin_segment(segment); },
                      [&](const DocWindow& window) {
                        if (column_ != nullptr && column_->is_dense() && window.count >= window.size / 16)
                          select_many(window);
                        else
                          select_any(window.list(listed));
                        sub_aggregators_.collect(matched_, matched_buckets_.data());
                      });
  }

  // key_of(i, value) is empty if this value of docs[i] does not count.
  void collect_each(const auto* values, std::span<const uint32_t> docs, const uint32_t* owners, auto&& key_of) {
    collect_keys(docs, owners, [&](auto& add) {
      auto add_value = [&](size_t i, int64_t value) {
        if (const auto key = key_of(i, value)) add(i, *key);
      };
      each_value(values, docs, add_value, [&](size_t i) {
        if (keys_.missing()) add(i, *keys_.missing());
      });
    });
  }
  // each_key(add) calls add(i, key) for the keys of each docs[i]. Equal keys follow each other.
  void collect_keys(std::span<const uint32_t> docs, const uint32_t* owners, auto&& each_key) {
    matched_.clear();
    matched_buckets_.clear();
    bool gather = !sub_aggregators_.empty();
    size_t last = SIZE_MAX;
    int64_t last_key = 0;
    auto add = [&](size_t i, int64_t key) {
      if ((last == i && last_key == key) || !accepts(key)) return;  // a document counts once per key
      last = i;
      last_key = key;
      uint32_t bucket = buckets_.find_or_add(owner_at(owners, i), key);
      ++buckets_.counts[bucket];
      if (!gather) return;
      matched_.push_back(docs[i]);
      matched_buckets_.push_back(bucket);
    };
    each_key(add);
    sub_aggregators_.collect(matched_, matched_buckets_.data());
  }

  // Whether each document has at most one key, keys fit into an array, and no document or key is left out.
  bool has_single_keys() const {
    return column_ != nullptr && !column_->multi_valued() && keys_.size() != 0 && !filter_.active() && !duplicates_ &&
           (column_->is_dense() || !keys_.missing());
  }
  // Replaces codes of the column by their keys, counted from the first one.
  void to_places(std::span<uint32_t> codes) const {
    const uint32_t* map = keys_.map();
    const auto shift =
        static_cast<uint32_t>(static_cast<uint64_t>(column_->base) - static_cast<uint64_t>(keys_.first()));
    if (map == nullptr && shift == 0) return;
    for (uint32_t& code : codes) code = map == nullptr ? code + shift : map[code];
  }
  void collect_single(std::span<const uint32_t> docs, const uint32_t* owners) {
    const OwnedDocs with = batch_.read(*column_, {docs, owners});
    to_places(batch_.codes);
    matched_buckets_.resize(with.docs.size());
    buckets_.count_all(batch_.codes, with.owners, matched_buckets_.data());
    sub_aggregators_.collect(with.docs, matched_buckets_.data());
  }

  // For significant_text: the distinct keys of a document's tokens.
  std::vector<int64_t> keys_of_texts(uint32_t doc, uint32_t owner) {
    std::vector<int64_t> found;
    for (std::string_view text : texts_->of(doc)) {
      analyze_indexed(*source_.field(), text, tokens_);
      if (duplicates_) duplicates_->drop_repeats(tokens_, owner);
      if (found.empty()) found.reserve(tokens_.size());
      for (size_t i = 0; i < tokens_.size(); ++i) {
        const auto key = static_cast<uint32_t>(keys_.number(tokens_[i].text));
        if (key >= is_in_text_.size()) make_room(is_in_text_, 2 * key, context_);
        if (std::exchange(is_in_text_[key], 1) == 0) found.push_back(key);
      }
    }
    for (int64_t key : found) is_in_text_[key] = 0;
    return found;
  }

  KeyCounts& key_counts() {
    if (!key_counts_) key_counts_.emplace(keys_, context_);
    return *key_counts_;
  }

  bool accepts(int64_t key) {
    if (!filter_.active()) return true;
    if (verdicts_.empty()) return source_.is_string() ? filter_.accepts(keys_.term(key)) : filter_.accepts(key);
    uint8_t& verdict = verdicts_[static_cast<uint64_t>(key) - static_cast<uint64_t>(keys_.first())];
    if (verdict == 0) {
      bool taken = source_.is_string() ? filter_.accepts(keys_.term(key)) : filter_.accepts(key);
      verdict = taken ? 1 : 2;
      // A term is read about ten times as fast in a walk of the dictionary, which also skips.
      if (++single_verdicts_ == keys_.size() / 64 + 16 && source_.is_string()) find_all_verdicts();
    }
    return verdict == 1;
  }
  void find_all_verdicts() {
    // The errors of a regular expression must not reveal hidden terms.
    if (context_.snapshot.hides_documents()) return;
    const BitSet accepted =
        filter_.accepted_in(context_.snapshot.ordinals(source_.field()->name).terms(), *context_.deadline);
    for (uint32_t key = 0; key < accepted.size(); ++key) verdicts_[key] = accepted.get(key) ? 1 : 2;
  }

  // The buckets that may be among the first. documents: those of all buckets.
  std::vector<Candidate> candidates(uint32_t owner, uint64_t& documents) {
    std::vector<Candidate> all;
    auto min_count = static_cast<uint32_t>(std::clamp<uint64_t>(spec_.shard_min_doc_count(), 1, UINT32_MAX));
    if (owner == 0 && key_counts_) {
      key_counts_->merge_copies();
      bool plain = by_descending_count(spec_) && !filter_.active() &&
                   (spec_.order_size() == 1 || (spec_.order(1).path() == "_key" && spec_.order(1).ascending()));
      // The missing value is the only key that does not sort by its number.
      if (plain && !(source_.is_string() && keys_.missing())) {
        KeyCounts::Top top = key_counts_->top(spec_.shard_size(), min_count);
        for (int64_t key : top.keys) all.push_back({key, key_counts_->of(key), kNoBucket});
        documents = top.documents;
        return all;
      }
      if (order_metric_) {
        key_counts_->each(min_count, [&](int64_t key) {
          if (filter_.active() && !accepts(key)) return;
          documents += key_counts_->of(key);
          order_metric_->offer({key, key_counts_->of(key), kNoBucket}, spec_.shard_size(), all);
        });
        order_metric_->drop_displaced(all);
        return all;
      }
      key_counts_->each(min_count, [&](int64_t key) {
        if (accepts(key)) all.push_back({key, key_counts_->of(key), kNoBucket});
      });
    }
    all.reserve(buckets_.ords_of_owner(owner).size());
    for (uint32_t bucket : buckets_.ords_of_owner(owner)) {
      uint64_t count = sub_aggregators_.doc_count(bucket, buckets_.counts[bucket]);
      if (count >= spec_.shard_min_doc_count()) all.push_back({buckets_.key(bucket), count, bucket});
    }
    if (wants_empty_buckets()) add_empty_buckets(all);
    for (const Candidate& candidate : all) documents += candidate.count;
    return all;
  }

  // For min_doc_count 0: adds the keys that live documents have, but none of this owner's.
  void add_empty_buckets(std::vector<Candidate>& all) {
    if (!live_keys_) find_live_keys();
    std::vector<int64_t> matched;
    for (const Candidate& candidate : all) matched.push_back(candidate.key);
    std::sort(matched.begin(), matched.end());
    for (int64_t key : *live_keys_) {
      if (!std::binary_search(matched.begin(), matched.end(), key)) all.push_back({key, 0, kNoBucket});
    }
  }
  void find_live_keys() {
    AliasDocs aliases(context_);
    BucketOrds found(context_);
    if (keys_.size() != 0) found.use_range(keys_.first(), keys_.size());
    for (size_t segment = 0; segment < context_.snapshot.segment_count(); ++segment) {
      keys_.begin_segment(segment);
      const SegmentReader& reader = context_.snapshot.segment(segment);
      const BitSet* live = aliases.live_docs(segment);
      const Column* column = source_.column(segment);
      if (column == nullptr) continue;
      auto add = [&](size_t, int64_t value) {
        if (const int64_t key = keys_.key_of(value); accepts(key)) found.find_or_add(0, key);
      };
      each_live_batch(live, reader.max_doc(), *context_.deadline,
                      [&](std::span<const uint32_t> docs) { each_value(column, docs, add, [](size_t) {}); });
    }
    live_keys_.emplace();
    for (uint32_t bucket = 0; bucket < found.size(); ++bucket) live_keys_->push_back(found.key(bucket));
    // OpenSearch counts the missing value among the terms, but not among the numbers.
    auto missing = source_.is_string() ? keys_.missing() : std::nullopt;
    if (missing && accepts(*missing) &&
        std::find(live_keys_->begin(), live_keys_->end(), *missing) == live_keys_->end())
      live_keys_->push_back(*missing);
  }

  // For rare_terms. Other shards may have few documents of a term that is frequent here.
  void drop_frequent(std::vector<Candidate>& all, v1::TermsPartial& partial) const {
    auto frequent = std::partition(all.begin(), all.end(),
                                   [&](const Candidate& each) { return each.count <= spec_.max_doc_count(); });
    reserve_memory(context_, static_cast<uint64_t>(all.end() - frequent) * sizeof(uint64_t));
    for (auto each = frequent; each != all.end(); ++each) partial.add_frequent_hashes(hash_of(each->key));
    all.erase(frequent, all.end());
  }
  uint64_t hash_of(int64_t key) const {
    return source_.is_string() ? murmur3_64(keys_.term(key)) : mix_bits(static_cast<uint64_t>(key));
  }

  void count_owners(std::span<const uint32_t> docs, const uint32_t* owners) {
    for (size_t i = 0; i < docs.size(); ++i) {
      make_room(owner_counts_, owner_at(owners, i), context_);
      ++owner_counts_[owner_at(owners, i)];
    }
  }

  void order_by_significance(std::vector<Candidate>& all, size_t wanted, uint32_t owner, v1::TermsPartial& partial) {
    if (!background_) {
      std::vector<int64_t> keys = live_keys_.value_or(std::vector<int64_t>());
      for (uint32_t bucket = 0; bucket < buckets_.size(); ++bucket) {
        if (sub_aggregators_.doc_count(bucket, buckets_.counts[bucket]) >= spec_.shard_min_doc_count())
          keys.push_back(buckets_.key(bucket));
      }
      background_.emplace(spec_.significance(), source_, scripted_field_, keys_, std::move(keys), context_);
    }
    uint64_t size = owner < owner_counts_.size() ? owner_counts_[owner] : 0;
    partial.set_doc_count(size);
    partial.set_background_doc_count(background_->size());
    std::vector<std::pair<double, Candidate>> scored;
    scored.reserve(all.size());
    std::vector<double> arguments;
    for (const Candidate& each : all) {
      const uint64_t usual = background_->of(each.key), documents = background_->size();
      scored.emplace_back(heuristic_ ? 0 : significance(spec_.significance(), each.count, size, usual, documents),
                          each);
      if (!heuristic_) continue;
      for (uint64_t count : {each.count, size, usual, documents}) arguments.push_back(static_cast<double>(count));
    }
    if (heuristic_) {
      const std::vector<double> scores = heuristic_->evaluate(arguments, 4);
      for (size_t i = 0; i < scores.size(); ++i) scored[i].first = std::isnan(scores[i]) ? 0 : scores[i];
    }
    std::partial_sort(scored.begin(), scored.begin() + static_cast<std::ptrdiff_t>(wanted), scored.end(),
                      [&](const auto& a, const auto& b) {
                        return a.first != b.first ? a.first > b.first : keys_.compare(a.second.key, b.second.key) < 0;
                      });
    for (size_t i = 0; i < wanted; ++i) all[i] = scored[i].second;
  }

  const AggregationContext& context_;
  v1::TermsAggregation spec_;
  ValuesSource source_;
  IncludeExclude filter_;
  BucketKeys keys_;
  BucketOrds buckets_;
  std::optional<KeyCounts> key_counts_;
  SubAggregators sub_aggregators_;
  std::optional<DuplicateTextFilter> duplicates_;
  std::optional<FieldTexts> texts_;
  TokenStream tokens_;
  std::vector<uint8_t> is_in_text_;  // by key; all 0 between documents
  size_t segment_ = 0;
  const Column* column_ = nullptr;
  uint32_t max_doc_ = 0;
  std::optional<std::vector<int64_t>> live_keys_;
  std::string scripted_field_;  // see Background
  std::optional<Background> background_;
  std::optional<Script> heuristic_;
  std::vector<uint64_t> owner_counts_;  // documents of each owner, for significant_terms
  std::vector<uint8_t> verdicts_;       // by key: 0 not checked yet, 1 accepted, 2 rejected
  uint64_t single_verdicts_ = 0;
  std::vector<uint32_t> matched_, matched_buckets_;
  BatchCodes<uint32_t> batch_;
  std::optional<DeferredDocs> deferred_;
  std::unique_ptr<OrderMetric> order_metric_;  // only with deferred_
};

}  // namespace

std::unique_ptr<Aggregator> make_terms(const v1::Aggregation& aggregation, const AggregationContext& context) {
  return std::make_unique<TermsAggregator>(aggregation, context);
}

}  // namespace diagon
