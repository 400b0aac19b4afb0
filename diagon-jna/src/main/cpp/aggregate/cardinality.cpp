#include <algorithm>
#include <bit>
#include <cstring>

#include "aggregate/streaming_aggregator.h"
#include "aggregate/term_hashes.h"
#include "aggregate/values_source.h"
#include "base/hash.h"
#include "columns/column.h"

namespace diagon {
namespace {

class CardinalityAggregator final : public StreamingAggregator {
 public:
  CardinalityAggregator(const v1::CardinalityAggregation& aggregation, const AggregationContext& context)
      : context_(context),
        source_(aggregation.source(), context, "cardinality", Accepts::kAll),
        precision_(HyperLogLog::precision_for(aggregation.precision_threshold())) {}

  void begin_segment(size_t segment) override {
    add_seen();
    column_ = source_.column(segment);
    max_doc_ = context_.snapshot.segment(segment).max_doc();
    hashes_ = source_.is_string() && column_ != nullptr ? TermHashes::of(*column_).find_by_ordinal() : nullptr;
    hashed_ = 0;
  }
  bool can_precompute_segment() const override { return source_.is_string() && !has_range_sets(); }
  void precompute_segment() override {
    if (column_ != nullptr) add_all_terms(0);
    if (source_.missing_term() && (column_ == nullptr || column_->docs_with_value < max_doc_))
      add(0, murmur3_64(*source_.missing_term()));
  }

  bool can_merge() const override { return true; }
  void merge(Aggregator& aggregator, std::span<const uint32_t> owners) override {
    auto& other = static_cast<CardinalityAggregator&>(aggregator);
    other.add_seen();
    for (size_t i = 0; i < other.sketches_.size(); ++i) {
      if (other.sketches_[i]) reserve_memory(context_, sketch_of(owners[i]).merge(*other.sketches_[i]));
    }
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    if (has_range_sets()) return collect_range_sets(docs, owners);
    if (owners != nullptr && try_see({docs, owners})) return;
    // A bit per ordinal defers hashing, so each distinct term is hashed once per segment. The first few documents add
    // their hashes directly.
    constexpr uint32_t kBitsPerHash = 4096;
    const bool terms = owners == nullptr && source_.is_string() && column_ != nullptr &&
                       (!seen_.empty() || hashed_ + docs.size() > column_->terms.size() / kBitsPerHash);
    if (terms && !prepare_seen(docs.size())) return;
    if (owners != nullptr && hashes_ != nullptr && !column_->multi_valued() && !source_.missing_term())
      return add_cached_hashes({docs, owners});
    each_value(
        column_, docs,
        [&](size_t i, int64_t value) {
          if (terms)
            see(static_cast<uint32_t>(value));
          else
            add(owner_at(owners, i),
                source_.is_string() ? hash_term(static_cast<uint32_t>(value)) : hash_number(value));
        },
        [&](size_t i) { add_missing(owner_at(owners, i)); });
  }
  void collect_results(const ScriptResults& results, std::span<const uint32_t> docs, const uint32_t* owners) override {
    auto add_value = [&](size_t i, int64_t value) {
      add(owner_at(owners, i),
          source_.is_string() ? murmur3_64(results.texts()[static_cast<int>(value)]) : hash_number(value));
    };
    each_value(&results, docs, add_value, [&](size_t i) { add_missing(owner_at(owners, i)); });
  }

  bool try_collect_window(const DocWindow& window) override {
    if (!source_.is_string() || column_ == nullptr || !column_->is_dense()) return false;
    if (!prepare_seen(window.count)) return true;
    std::array<uint32_t, kBatch + kCodePadding> ordinals;
    select_codes(*column_, window, ordinals.data());
    for (uint32_t i = 0; i < window.count; ++i) see(ordinals[i]);
    return true;
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    add_seen();
    if (HyperLogLog* found = find(owner))
      found->write(*out.mutable_cardinality());
    else
      HyperLogLog(precision_).write(*out.mutable_cardinality());
    const v1::CardinalityPartial& partial = out.cardinality();
    reserve_memory(context_, partial.registers().size() + static_cast<uint64_t>(partial.hashes_size()) * 8);
  }
  double metric(uint32_t owner, std::string_view) override {
    add_seen();
    HyperLogLog* found = find(owner);
    return found == nullptr ? 0 : found->estimate();
  }

 private:
  bool has_range_sets() const { return column_ != nullptr && column_->multi_valued() && source_.field()->is_range(); }
  // All ranges of a document are one value.
  void collect_range_sets(std::span<const uint32_t> docs, const uint32_t* owners) {
    for (size_t i = 0; i < docs.size(); ++i) {
      std::string ranges;
      for (auto [at, end] = column_->indexes_of(docs[i]); at < end; ++at)
        ranges += column_->term(column_->value_at(at));
      if (!ranges.empty()) add(owner_at(owners, i), murmur3_64(ranges));
    }
  }

  // Bits stay in faster caches than sketches. But all bits are cleared and scanned, so this returns false if the owners
  // need more than a byte for each document.
  bool try_see(OwnedDocs all) {
    constexpr uint64_t kMaxBytes = 4 << 20;
    if (!source_.is_string() || column_ == nullptr || column_->multi_valued() || source_.missing_term()) return false;
    uint32_t last = 0;
    for (size_t i = 0; i < all.docs.size(); ++i) last = std::max(last, all.owners[i]);
    const uint64_t row = row_words(), words = row * (last + uint64_t{1});
    if (words * sizeof(uint64_t) > std::min<uint64_t>({kMaxBytes, max_doc_, context_.max_matches})) return false;
    if (words > seen_.capacity()) reserve_memory(context_, 2 * words * sizeof(uint64_t));
    if (words > seen_.size()) seen_.resize(words);
    all = ordinals_.read(*column_, all);
    uint64_t* const seen = seen_.data();
    for (size_t i = 0; const uint32_t ordinal : ordinals_.codes)
      seen[all.owners[i++] * row + ordinal / 64] |= uint64_t{1} << (ordinal % 64);
    return true;
  }
  size_t row_words() const { return (column_->terms.size() + size_t{63}) / 64; }

  // Reads all hashes first, so that their cache misses overlap.
  void add_cached_hashes(OwnedDocs all) {
    all = batch_.read(*column_, all);
    const std::span<uint64_t> hashes = batch_.codes;
    for (uint64_t& each : hashes) each = hashes_[column_->value_of(each)];
    for (size_t i = 0; i < hashes.size(); ++i) add(all.owners[i], hashes[i]);
  }

  void add_missing(uint32_t owner) {
    if (source_.missing_term())
      add(owner, murmur3_64(*source_.missing_term()));
    else if (source_.missing())
      add(owner, hash_number(*source_.missing()));
  }
  void see(uint32_t ordinal) { seen_[ordinal / 64] |= uint64_t{1} << (ordinal % 64); }
  // Prepares seen_ for more documents of owner 0. Returns false if they can add nothing, because all terms were seen.
  bool prepare_seen(size_t docs) {
    if (seen_.empty()) seen_.resize(row_words());
    // Counting reads the whole row. So it runs only after as many documents as there are terms.
    if (source_.missing_term() || (unchecked_docs_ += docs) < column_->terms.size()) return true;
    if (has_seen_all_ || (has_seen_all_ = count_bits(seen_.data(), row_words()) == column_->terms.size())) return false;
    unchecked_docs_ = 0;
    return true;
  }
  void add_all_terms(uint32_t owner) {
    reserve_memory(context_, sketch_of(owner).merge(TermHashes::of(*column_).sketch(precision_)));
  }
  void add_row(uint32_t owner, std::span<const uint64_t> row) {
    const uint32_t distinct = count_bits(row.data(), row.size());
    if (distinct == 0) return;
    if (distinct == column_->terms.size()) return add_all_terms(owner);
    HyperLogLog& sketch = sketch_of(owner);
    reserve_memory(context_, sketch.expect_distinct(distinct));
    if (distinct > column_->terms.size() / 8) hashes_ = TermHashes::of(*column_).by_ordinal();
    std::array<uint32_t, kBatch> ordinals;
    std::array<uint64_t, kBatch> hashes;
    for (uint32_t word = 0; word < row.size(); word += kBatch / 64) {
      const auto words = static_cast<uint32_t>(std::min<size_t>(kBatch / 64, row.size() - word));
      const uint32_t count = list_bits(row.data() + word, words, word * 64, ordinals.data());
      for (uint32_t i = 0; i < count; ++i)
        hashes[i] = hashes_ != nullptr ? hashes_[ordinals[i]] : hash_term(ordinals[i]);
      if (uint64_t grown = sketch.add_all({hashes.data(), count})) reserve_memory(context_, grown);
    }
  }
  // Adds each term in seen_ to the sketch of its owner once and clears seen_.
  void add_seen() {
    uint32_t owner = 0;
    for (size_t at = 0; at < seen_.size(); at += row_words())
      add_row(owner++, std::span(seen_).subspan(at, row_words()));
    // Called again for the result of each owner; the bits must be added only once.
    seen_.clear();
    has_seen_all_ = false;
  }
  // Once an eighth of the segment's terms is hashed, hashes of all terms are computed and cached with the column.
  uint64_t hash_term(uint32_t ordinal) {
    if (++hashed_ > column_->terms.size() / 8 && hashes_ == nullptr) hashes_ = TermHashes::of(*column_).by_ordinal();
    return hashes_ == nullptr ? murmur3_64(column_->term(ordinal)) : hashes_[ordinal];
  }
  uint64_t hash_number(int64_t value) const {
    char bytes[8];
    if (source_.kind() == Column::Kind::kDouble) {
      double real = from_sortable(value);
      std::memcpy(bytes, &real, 8);
    } else {
      std::memcpy(bytes, &value, 8);
    }
    return murmur3_64({bytes, 8});
  }
  void add(uint32_t owner, uint64_t hash) {
    HyperLogLog* known = find(owner);
    if (uint64_t grown = (known != nullptr ? *known : sketch_of(owner)).add(hash)) reserve_memory(context_, grown);
  }
  HyperLogLog& sketch_of(uint32_t owner) {
    make_room(sketches_, owner, context_);
    auto& sketch = sketches_[owner];
    if (!sketch) {
      reserve_memory(context_, sizeof(HyperLogLog));
      sketch = std::make_unique<HyperLogLog>(precision_);
    }
    return *sketch;
  }
  HyperLogLog* find(uint32_t owner) const { return owner < sketches_.size() ? sketches_[owner].get() : nullptr; }

  const AggregationContext& context_;
  ValuesSource source_;
  uint32_t precision_;
  const Column* column_ = nullptr;
  uint32_t max_doc_ = 0;
  std::vector<uint64_t> seen_;   // a row of bits for each owner, by ordinal: terms that are not in its sketch yet
  uint64_t unchecked_docs_ = 0;  // collected since seen_ was last counted
  bool has_seen_all_ = false;
  const uint64_t* hashes_ = nullptr;
  uint32_t hashed_ = 0;  // number of terms of the segment that were hashed one by one
  std::vector<std::unique_ptr<HyperLogLog>> sketches_;
  BatchCodes<uint64_t> batch_;
  BatchCodes<uint32_t> ordinals_;
};

}  // namespace

std::unique_ptr<Aggregator> make_cardinality(const v1::CardinalityAggregation& aggregation,
                                             const AggregationContext& context) {
  return std::make_unique<CardinalityAggregator>(aggregation, context);
}

}  // namespace diagon
