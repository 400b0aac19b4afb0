#include "query/cached_filter.h"

#include <sodium.h>

#include "base/depth_guard.h"
#include "base/event_loop.h"
#include "query/children.h"
#include "query/clauses/clauses.h"
#include "query/scorers/doc_set.h"
#include "query/script/derived_field.h"
#include "query/time_dependence.h"
#include "segment/query_cache.h"
#include "segment/segment.h"

namespace diagon {
namespace {

// Whether the segment and the mapping alone decide the matches. Not so for joins, scripts, `now`, and queries that
// choose their terms from the whole shard.
bool is_cacheable(const v1::Query& query, const QueryContext& context) {
  const DepthGuard guard("the query");
  auto reads_plain_field = [&](const auto& leaf) {
    const FieldDef* field = context.schema().find(leaf.field());
    if (field == nullptr || DerivedField::definition(context, leaf.field()) != nullptr) return false;
    if (may_depend_on_time(query, context.schema())) return false;
    // Phrases that read sources skip deleted documents.
    return !field->positions_in_source || !(query.has_match() || query.has_match_phrase());
  };
  auto has_all_terms = [&](const auto& pattern) { return !pattern.has_rewrite() && reads_plain_field(pattern); };
  switch (query.kind_case()) {
    case v1::Query::kMatchAll:
    case v1::Query::kMatchNone: return true;
    case v1::Query::kTerm: return reads_plain_field(query.term());
    case v1::Query::kTerms: return reads_plain_field(query.terms());
    case v1::Query::kRange: return reads_plain_field(query.range());
    case v1::Query::kExists: return reads_plain_field(query.exists());
    case v1::Query::kGeo: return reads_plain_field(query.geo());
    case v1::Query::kGeoShape: return reads_plain_field(query.geo_shape());
    case v1::Query::kPrefix: return has_all_terms(query.prefix());
    case v1::Query::kWildcard: return has_all_terms(query.wildcard());
    case v1::Query::kRegexp: return has_all_terms(query.regexp());
    case v1::Query::kMatch: {
      const v1::MatchQuery& match = query.match();
      return !match.has_fuzziness() && !match.has_cutoff_frequency() && !match.last_token_is_prefix() &&
             !match.has_wildcard_rewrite() && reads_plain_field(match);
    }
    case v1::Query::kMatchPhrase:
      return !query.match_phrase().last_token_is_prefix() && reads_plain_field(query.match_phrase());
    case v1::Query::kBool:
    case v1::Query::kConstantScore:
    case v1::Query::kNested: {
      bool all = true;
      for_each_child(query, [&](const v1::Query& child, ChildRole) { all = all && is_cacheable(child, context); });
      return all;
    }
    default: return false;
  }
}

// The other queries are almost as fast as a cached set, or only wrap a query that is cached by itself.
bool is_costly(const v1::Query& query) {
  int clauses = 0;
  if (query.has_bool_()) for_each_child(query, [&](const v1::Query&, ChildRole) { ++clauses; });
  return clauses > 1 || query.terms().values_size() > 1 || query.terms().has_bitmap() || query.has_prefix() ||
         query.has_wildcard() || query.has_regexp() || query.has_match_phrase() || query.has_geo() ||
         query.has_geo_shape() || query.has_nested();
}

QueryCache::Key cache_key_of(const v1::Query& query, const Compiler& compiler) {
  static const bool has_sodium = sodium_init() >= 0;
  if (!has_sodium) throw Error(ErrorCode::kInternal, "libsodium cannot start");
  std::string bytes;
  append_vint(compiler.context().schema().id(), bytes);
  append_vint(compiler.max_clauses(), bytes);
  query.AppendToString(&bytes);
  QueryCache::Key key;
  crypto_generichash(reinterpret_cast<uint8_t*>(key.data()), sizeof(key), reinterpret_cast<uint8_t*>(bytes.data()),
                     bytes.size(), nullptr, 0);
  return key;
}

// Adds the work that a search asks of a filter to QueryCache::Slot::spent.
class MeteredScorer final : public Scorer {
 public:
  MeteredScorer(std::unique_ptr<Scorer> filter, uint32_t max_doc, std::shared_ptr<std::atomic<double>> spent)
      : filter_(std::move(filter)), work_(filter_->work()), max_doc_(max_doc), spent_(std::move(spent)) {}
  ~MeteredScorer() override {
    const double listing = listed_ == 0 ? 0 : work_.setup + work_.list * listed_ / max_doc_;
    *spent_ += (kTermSeekWork + listing + tested_ * work_.test) / (kTermSeekWork + work_.setup + work_.list);
  }

  uint32_t advance(uint32_t target) override {
    ++tested_;
    return doc_ = filter_->seek(target);
  }
  float score() override { return filter_->score(); }
  uint64_t cost() const override { return filter_->cost(); }
  Work work() const override { return filter_->work(); }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override {
    const uint32_t begin = from, count = filter_->next_batch(from, limit, docs, scores);
    listed_ += std::max(std::min(from, max_doc_), begin) - begin;
    return count;
  }
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override {
    tested_ += count;
    return filter_->apply(occur, docs, scores, count);
  }
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override {
    listed_ += to - from;
    filter_->into_bit_set(from, to, words);
  }
  bool can_reread_window() const override { return filter_->can_reread_window(); }

 private:
  const std::unique_ptr<Scorer> filter_;
  const Work work_;  // before the setup
  const uint32_t max_doc_;
  const std::shared_ptr<std::atomic<double>> spent_;
  double listed_ = 0, tested_ = 0;  // documents
};

class CachedFilterWeight final : public Weight {
 public:
  CachedFilterWeight(const QueryContext& context, QueryCache& cache, const QueryCache::Key& key,
                     std::vector<QueryCache::Slot> slots, WeightPtr plain)
      : context_(context),
        cache_(cache),
        key_(key),
        slots_(std::move(slots)),
        filled_(slots_.size()),
        plain_(std::move(plain)) {}

  std::unique_ptr<Scorer> scorer(size_t segment) const override {
    QueryCache::Slot slot = slots_[segment];
    if (slot.matches == nullptr) slot.matches = filled_[segment].lock();
    if (slot.matches == nullptr) {
      const uint32_t max_doc = context_.snapshot.segment(segment).max_doc();
      auto filter = plain_->scorer(segment);
      if (filter != nullptr && *slot.spent < 0.5)
        return std::make_unique<MeteredScorer>(std::move(filter), max_doc, slot.spent);
      if (!try_fill(slot, filter.get(), max_doc)) return plain_->scorer(segment);
      filled_[segment] = slot.matches;
    }
    return doc_set_scorer(slot.matches);
  }
  std::optional<uint64_t> count(size_t segment) const override {
    return is_cached(segment) ? slots_[segment].matches->size() : plain_->count(segment);
  }
  uint64_t min_count(size_t segment) const override {
    return is_cached(segment) ? *count(segment) : plain_->min_count(segment);
  }
  uint64_t max_count(size_t segment) const override {
    return is_cached(segment) ? *count(segment) : plain_->max_count(segment);
  }
  bool cheap_to_count() const override { return plain_ == nullptr || plain_->cheap_to_count(); }

 private:
  bool is_cached(size_t segment) const { return slots_[segment].matches != nullptr; }

  // Returns false after a timeout, because a filter may then miss matches. `filter` is null if nothing matches.
  // Its buffer must not be in each frame of the recursion.
  [[gnu::noinline]] bool try_fill(QueryCache::Slot& slot, Scorer* filter, uint32_t max_doc) const {
    constexpr double kMaxEventLoopWork = 1e6;
    const Work work = filter == nullptr ? Work() : filter->work();
    if (work.setup + work.list > kMaxEventLoopWork) EventLoop::leave();
    *slot.spent = 0;  // other searches do not list it at the same time, or right after a timeout
    auto matches = std::make_shared<DocSet>(max_doc);
    std::array<uint32_t, kBatch> docs;
    for (uint32_t from = 0; filter != nullptr && from < max_doc && !context_.deadline->expired();)
      matches->add({docs.data(), filter->next_batch(from, max_doc, docs.data(), nullptr)});
    if (context_.deadline->was_noticed()) return false;
    matches->finish();
    slot.bytes = matches->bytes();
    slot.matches = std::move(matches);
    cache_.put(key_, slot);
    return true;
  }

  const QueryContext& context_;
  QueryCache& cache_;
  const QueryCache::Key key_;
  const std::vector<QueryCache::Slot> slots_;
  // Only the cache and the scorers own new sets, so a search with many filters does not pile them up.
  mutable std::vector<std::weak_ptr<const DocSet>> filled_;
  const WeightPtr plain_;  // null if all segments are cached
};

}  // namespace

WeightPtr cached_filter_weight(const Compiler& compiler, const v1::Query& query,
                               const std::function<WeightPtr()>& create) {
  const QueryContext& context = compiler.context();
  const auto* shard = is_costly(query) ? dynamic_cast<const ShardSnapshot*>(&context.snapshot) : nullptr;
  if (shard == nullptr || shard->query_cache() == nullptr || !is_cacheable(query, context)) return create();
  uint64_t bits = 0;
  for (const Segment& segment : shard->segments()) bits += segment.max_doc();
  if (bits / 8 > QueryCache::max_bytes() / 4) return create();  // few filters would evict each other
  const QueryCache::Key key = cache_key_of(query, compiler);
  std::vector<QueryCache::Slot> slots = shard->query_cache()->find(key, shard->segments());
  if (slots.empty()) return create();
  const bool has_all = std::ranges::all_of(slots, [](const auto& slot) { return slot.matches != nullptr; });
  WeightPtr plain = has_all ? nullptr : create();
  if (plain != nullptr && plain->matches_nothing()) return plain;
  return std::make_unique<CachedFilterWeight>(context, *shard->query_cache(), key, std::move(slots), std::move(plain));
}

}  // namespace diagon
