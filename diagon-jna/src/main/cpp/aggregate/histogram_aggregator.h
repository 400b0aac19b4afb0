#pragma once

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>
#include <utility>
#include <vector>

#include "aggregate/bucket_ords.h"
#include "aggregate/intervals.h"
#include "aggregate/slot_counts.h"
#include "aggregate/streaming_aggregator.h"
#include "aggregate/values_source.h"
#include "base/cancellation.h"
#include "base/error.h"
#include "columns/code_kernels.h"
#include "columns/sorted_values.h"
#include "mapping/value_range.h"
#include "query/scorers/window_scorer.h"

namespace diagon {

// histogram and date_histogram: buckets by an integer key that a value is rounded to. Rounding provides:
// - bool key_of(int64_t value, int64_t& key): the key of a column value. Returns false if the value is outside of
//   hard_bounds; the key is then INT64_MIN below and INT64_MAX above them.
// - std::optional<FixedIntervals> fixed_intervals(min, max): set if key_of is FixedIntervals::number_of for all
//   values in [min, max].
// - const CalendarIntervals* calendar_intervals(min, max, documents): called if there are no fixed intervals. Lists
//   the intervals of all values in [min, max], or returns null if that costs more than rounding the values of so
//   many documents. Afterwards keys are interval numbers.
// - optionally, std::optional<RealIntervals> real_intervals(): set if key_of is its number_of for all doubles.
// - bool ascends(): whether a greater value never has a lower key.
// - void add_key(HistogramPartial&, int64_t key): writes the key of a bucket.
// - void each_key(ValueRange, f): calls f with the key of each bucket that a range touches, in ascending order.
//
// The file has over 400 lines because it is one template, whose ways of counting share their buckets.
template <typename Rounding>
class HistogramAggregator final : public StreamingAggregator {
 public:
  HistogramAggregator(const v1::Aggregation& aggregation, const v1::ValueSource& source, const char* name,
                      Rounding rounding, const AggregationContext& context, const ZoneRules& zone = ZoneRules())
      : context_(context),
        source_(source, context, name, Accepts::kRanges, zone),
        rounding_(std::move(rounding)),
        buckets_(context),
        sub_aggregators_(aggregation.sub_aggregations(), context) {
    find_range();
    if constexpr (kHasRealIntervals) find_real_range();
  }

  void begin_segment(size_t segment) override {
    column_ = source_.column(segment);
    max_doc_ = context_.snapshot.segment(segment).max_doc();
    sub_aggregators_.begin_segment(segment);
  }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    if (owners == nullptr && !counts_.empty() && column_ != nullptr && !column_->multi_valued()) return count(docs);
    if (has_places()) return collect_single(docs, owners);
    if (source_.is_string()) return collect_ranges(docs, owners);
    collect_each(column_, docs, owners);
  }
  void collect_results(const ScriptResults& results, std::span<const uint32_t> docs, const uint32_t* owners) override {
    collect_each(&results, docs, owners);
  }

  bool try_collect_window(const DocWindow& window) override {
    if (!sub_aggregators_.empty()) return has_places() && try_collect_runs(ValueWindow(*column_, window).docs());
    if (counts_.empty() || (column_ != nullptr && column_->multi_valued())) return false;
    const uint32_t values = column_ == nullptr ? 0 : count_window(ValueWindow(*column_, window).docs());
    add_missing(window.count - values);
    return true;
  }

  bool can_precompute_segment() const override {
    bool sorted = column_ == nullptr || (column_->sorted && rounding_.ascends() && !source_.is_string());
    return sub_aggregators_.empty() && sorted && !counting_is_faster();
  }
  void precompute_segment() override {
    if (column_ != nullptr) count_sorted(*column_->sorted);
    add_missing(max_doc_ - (column_ == nullptr ? 0 : column_->docs_with_value));
  }

  bool can_merge() const override { return sub_aggregators_.can_merge(); }
  void merge(Aggregator& aggregator, std::span<const uint32_t> owners) override {
    auto& other = static_cast<HistogramAggregator&>(aggregator);
    other.counts_.merge_copies();
    for (uint64_t i = 0; i < other.counts_.size(); ++i) {
      if (other.counts_[i] != 0) add_documents(owners[0], first_ + static_cast<int64_t>(i), other.counts_[i]);
    }
    if (!sub_aggregators_.empty())
      return sub_aggregators_.merge(other.sub_aggregators_, buckets_.merge(other.buckets_, owners));
    for (uint32_t i = 0; i < other.buckets_.size(); ++i)
      add_documents(owners[other.buckets_.owner(i)], other.buckets_.key(i), other.buckets_.counts[i]);
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    if (source_.format()) *out.mutable_format() = *source_.format();
    v1::HistogramPartial& partial = *out.mutable_histogram();
    if (owner == 0) {
      counts_.merge_copies();
      uint64_t filled = 0;
      for (uint64_t i = 0; i < counts_.size(); ++i) filled += counts_[i] != 0 ? 1 : 0;
      consume_buckets(context_, filled);
      for (uint64_t i = 0; i < counts_.size(); ++i) {
        if (counts_[i] != 0) write(first_ + static_cast<int64_t>(i), counts_[i], partial);
      }
    }
    const std::vector<uint32_t> mine = buckets_.sorted_by_key(owner);
    consume_buckets(context_, mine.size());
    for (uint32_t bucket : mine) {
      write(buckets_.key(bucket), sub_aggregators_.doc_count(bucket, buckets_.counts[bucket]), partial);
      sub_aggregators_.result(bucket, *partial.mutable_sub_aggregations());
    }
  }

  double metric(uint32_t, std::string_view) override { reject_order_by("a histogram"); }

 private:
  static constexpr bool kHasRealIntervals = requires(Rounding& rounding) { rounding.real_intervals(); };
  // Up to this many buckets are always counted in an array.
  static constexpr uint64_t kAlwaysDense = 1 << 12;

  // Finding the end of a bucket in the sorted values takes as long as counting this many documents.
  static constexpr uint64_t kDocsPerSearch = 64;
  // If buckets have this many neighbours, their zones are counted without their values.
  static constexpr uint32_t kLongRun = 2 * ZoneMap::kDocs;

  void collect_each(const auto* values, std::span<const uint32_t> docs, const uint32_t* owners) {
    matched_.clear();
    matched_buckets_.clear();
    size_t last = SIZE_MAX;
    // A document counts once per bucket. Its keys descend where the clocks go back across the start of a bucket.
    std::vector<int64_t> doc_keys;
    auto add = [&](size_t i, int64_t value) {
      int64_t key;
      if (!rounding_.key_of(value, key)) return;
      if (std::exchange(last, i) != i) doc_keys.clear();
      const auto place = std::ranges::lower_bound(doc_keys, key);
      if (place != doc_keys.end() && *place == key) return;
      doc_keys.insert(place, key);
      uint32_t owner = owner_at(owners, i);
      if (sub_aggregators_.empty()) return add_documents(owner, key, 1);
      uint32_t bucket = buckets_.find_or_add(owner, key);
      ++buckets_.counts[bucket];
      matched_.push_back(docs[i]);
      matched_buckets_.push_back(bucket);
    };
    each_value_or(values, docs, source_.missing(), add);
    sub_aggregators_.collect(matched_, matched_buckets_.data());
  }

  bool counting_is_faster() const {
    if (column_ == nullptr || !fixed_intervals_ || counts_.empty()) return false;
    auto buckets =
        static_cast<uint64_t>(fixed_intervals_->number_of(column_->max) - fixed_intervals_->number_of(column_->min)) +
        1;
    return column_->value_count / kDocsPerSearch < buckets;
  }

  void find_range() {
    const auto bounds = source_.bounds();
    if (!bounds) return;
    const auto [min, max, docs] = *bounds;
    constexpr int64_t kFar = INT64_MAX / 2;  // the sum of two such values fits into 64 bits
    if (min < -kFar || max > kFar) return;
    fixed_intervals_ = rounding_.fixed_intervals(min, max);
    uint64_t size;
    if (fixed_intervals_) {
      if (fixed_intervals_->step() > kFar) return fixed_intervals_.reset();
      first_ = fixed_intervals_->number_of(min);
      size = static_cast<uint64_t>(fixed_intervals_->number_of(max)) - static_cast<uint64_t>(first_) + 1;
      if (size > std::max(kAlwaysDense, docs)) return fixed_intervals_.reset();
    } else {
      calendar_intervals_ = rounding_.calendar_intervals(min, max, docs);
      if (calendar_intervals_ == nullptr) return;
      size = calendar_intervals_->size();
    }
    use_range(size);
  }
  void find_real_range() {
    const auto bounds = source_.bounds(Column::Kind::kDouble);
    const auto intervals = rounding_.real_intervals();
    if (!bounds || !intervals) return;
    const double min = from_sortable(bounds->min), max = from_sortable(bounds->max);
    if (!intervals->has_number(min) || !intervals->has_number(max)) return;
    const uint64_t size =
        static_cast<uint64_t>(intervals->number_of(max)) - static_cast<uint64_t>(intervals->number_of(min)) + 1;
    if (size > std::max(kAlwaysDense, std::min(bounds->docs_with_value, context_.max_matches) / 16)) return;
    real_intervals_ = intervals;
    first_ = intervals->number_of(min);
    use_range(size);
  }
  void use_range(uint64_t size) {
    if (sub_aggregators_.empty()) {
      reserve_memory(context_, SlotCounts::bytes(size));
      counts_.resize(size);
    }
    buckets_.use_range(first_, size);
  }

  // Only without sub-aggregations.
  void add_documents(uint32_t owner, int64_t key, uint64_t documents) {
    if (owner != 0 || counts_.empty())
      buckets_.counts[buckets_.find_or_add(owner, key)] += documents;
    else
      counts_[static_cast<uint64_t>(key - first_)] += static_cast<uint32_t>(documents);
  }
  void add_missing(uint64_t documents) {
    int64_t key;
    if (documents != 0 && source_.missing() && rounding_.key_of(*source_.missing(), key))
      add_documents(0, key, documents);
  }

  // Offset from the start of the first bucket to code 0. No value is below the first bucket, so codes + offset are
  // unsigned.
  uint64_t above_first() const {
    return static_cast<uint64_t>(column_->base) - static_cast<uint64_t>(fixed_intervals_->begin_of(first_));
  }
  Divisor divisor() const {
    uint64_t spread = static_cast<uint64_t>(column_->max) - static_cast<uint64_t>(column_->base);
    return Divisor(static_cast<uint64_t>(fixed_intervals_->step()), spread + above_first());
  }
  // Calls f with a function that maps a column code to the index of its bucket, counted from the first one.
  template <typename F>
  auto with_places(F&& f) const {
    if constexpr (kHasRealIntervals) {
      if (real_intervals_) {
        return f([intervals = *real_intervals_, first = first_,
                  base = static_cast<uint64_t>(column_->base)](uint64_t code) {
          return static_cast<uint64_t>(intervals.number_of(from_sortable(static_cast<int64_t>(base + code))) - first);
        });
      }
    }
    if (calendar_intervals_ != nullptr) {
      uint64_t shift = static_cast<uint64_t>(column_->base) - static_cast<uint64_t>(calendar_intervals_->start(0));
      return f(
          [starts = calendar_intervals_, shift](uint64_t code) { return uint64_t{starts->number_of(code + shift)}; });
    }
    uint64_t shift = above_first();
    Divisor by = divisor();
    if (by.narrow()) return f([by, shift](uint64_t code) { return by.divide_narrow(code + shift); });
    return f([by, shift](uint64_t code) { return by.divide_wide(code + shift); });
  }
  // Whether buckets have indexes, each document has at most one value, and documents without a value are not counted.
  bool has_places() const {
    return (fixed_intervals_ || real_intervals_ || calendar_intervals_ != nullptr) && column_ != nullptr &&
           !column_->multi_valued() && (column_->is_dense() || !source_.missing());
  }
  // Sets places_ for the documents that have a value, and returns these.
  OwnedDocs find_places(OwnedDocs all) {
    const OwnedDocs with = batch_.read(*column_, all);
    places_.resize(with.docs.size());
    with_places([&](auto place_of) {
      for (size_t i = 0; i < places_.size(); ++i) places_[i] = static_cast<uint32_t>(place_of(batch_.codes[i]));
    });
    return with;
  }
  void collect_single(std::span<const uint32_t> docs, const uint32_t* owners) {
    const OwnedDocs with = find_places({docs, owners});
    const size_t size = with.docs.size();
    if (!counts_.empty()) {
      for (size_t i = 0; i < size; ++i) add_documents(with.owners[i], first_ + places_[i], 1);
      return;
    }
    matched_buckets_.resize(size);
    buckets_.count_all(places_, with.owners, matched_buckets_.data());
    sub_aggregators_.collect(with.docs, matched_buckets_.data());
  }
  // The first and the last bucket that the documents may be in. In logs, neighbours are mostly in one.
  std::pair<uint64_t, uint64_t> places_of(uint32_t first, uint32_t last) const {
    const CodeBounds bounds = column_->zones->of_docs(first, last);
    return with_places([&](auto place_of) { return std::pair(place_of(bounds.least), place_of(bounds.greatest)); });
  }
  // Whether the zone of this document suggests that most zones have one bucket.
  bool has_long_runs(uint32_t doc) const {
    const CodeBounds zone = column_->zones->zone(doc / ZoneMap::kDocs),
                     group = column_->zones->group(doc / ZoneMap::kGroupDocs);
    return zone.least <= zone.greatest && zone.greatest - zone.least < (group.greatest - group.least) / 8;
  }
  // Calls on_run(run, place) for each run of zones that are in one bucket, and on_mixed(zone) for the other zones.
  void each_run(const DocWindow& window, auto&& on_run, auto&& on_mixed) const {
    constexpr uint64_t kMixed = UINT64_MAX;
    std::array<uint64_t, kBatch / kPackedBlock> places;
    ZoneMap::Cursor zones(*column_->zones);
    with_places([&](auto place_of) {
      for (uint32_t at = 0; at < window.size; at += kPackedBlock) {
        const CodeBounds bounds =
            zones.of_docs(window.from + at, window.from + std::min(at + kPackedBlock, window.size) - 1);
        const uint64_t place = bounds.least <= bounds.greatest ? place_of(bounds.least) : kMixed;
        places[at / kPackedBlock] = place != kMixed && place == place_of(bounds.greatest) ? place : kMixed;
      }
    });
    for (uint32_t at = 0, end; at < window.size; at = end) {
      const uint64_t place = places[at / kPackedBlock];
      end = at + kPackedBlock;
      while (place != kMixed && end < window.size && places[end / kPackedBlock] == place) end += kPackedBlock;
      DocWindow run{window.from + at, std::min(end, window.size) - at, window.words + at / 64, 0};
      run.count = count_bits(run.words, run.word_count());
      if (run.count != 0) place == kMixed ? on_mixed(run) : on_run(run, place);
    }
  }
  // Passes documents that are in one bucket on as bit sets. Returns false if few zones are.
  bool try_collect_runs(const DocWindow& window) {
    if (window.count == 0) return true;
    auto collect_run = [this](const DocWindow& run, uint64_t place) {
      const uint32_t bucket = buckets_.find_or_add(0, first_ + static_cast<int64_t>(place));
      buckets_.counts[bucket] += run.count;
      sub_aggregators_.collect_bucket(run, bucket);
    };
    const auto [first, last] = places_of(window.from, window.from + window.size - 1);
    if (first == last) {
      collect_run(window, first);
      return true;
    }
    if (last - first >= window.size / kLongRun || !sub_aggregators_.prefers_windows() || !has_long_runs(window.from))
      return false;
    each_run(window, collect_run, [this](const DocWindow& zone) {
      std::array<uint32_t, kPackedBlock> docs;
      collect_single(zone.list(docs), nullptr);
    });
    return true;
  }
  // Counts the documents of the window, all of which have a value. Returns their number.
  uint32_t count_window(const DocWindow& window) {
    if (window.count == 0) return 0;
    const auto [first, last] = places_of(window.from, window.from + window.size - 1);
    if (first == last) {
      counts_[first] += window.count;
      return window.count;
    }
    if (last - first < window.size / kLongRun && has_long_runs(window.from)) {
      each_run(
          window, [this](const DocWindow& run, uint64_t place) { counts_[place] += run.count; },
          [this](const DocWindow& zone) { count_window(zone); });
      return window.count;
    }
    alignas(64) std::array<uint32_t, kBatch + kCodePadding> slots;
    if (column_->is_narrow()) {
      select_codes(*column_, window, slots.data());
      with_places([&](auto place_of) {
        for (uint32_t i = 0; i < window.count; ++i) slots[i] = static_cast<uint32_t>(place_of(slots[i]));
      });
    } else if (fixed_intervals_ && divisor().narrow()) {
      alignas(64) std::array<uint64_t, kBatch> codes;
      column_->codes.read(window.from, window.size, codes.data());
      code_kernels().divide_64(codes.data(), window.words, window.size, divisor().narrow_division(above_first()),
                               slots.data());
    } else {
      count(window.list(slots));
      return window.count;
    }
    counts_.count(slots.data(), window.count, 0);
    return window.count;
  }

  // Counts each document once in every bucket that one of its ranges touches.
  void collect_ranges(std::span<const uint32_t> docs, const uint32_t* owners) {
    EventLoop::leave();  // one value may have any number of buckets
    matched_.clear();
    matched_buckets_.clear();
    size_t last = SIZE_MAX;
    int64_t last_key = 0;
    auto add = [&](size_t i, int64_t ordinal) {
      ValueRange range = range_of(column_->term(ordinal));
      rounding_.each_key(range, [&](int64_t key) {
        CancellationScope::spend(1);
        if (last == i && key <= last_key) return;  // ranges are sorted by their lower bounds
        last = i;
        last_key = key;
        uint32_t bucket = buckets_.find_or_add(owner_at(owners, i), key);
        ++buckets_.counts[bucket];
        if (context_.max_buckets != 0 && buckets_.size() > context_.max_buckets)
          consume_buckets(context_, buckets_.size());
        matched_.push_back(docs[i]);
        matched_buckets_.push_back(bucket);
        if (matched_.size() == kBatch) collect_matched();
      });
    };
    each_value(column_, docs, add, [](size_t) {});
    collect_matched();
  }
  void collect_matched() {
    context_.deadline->expired();  // fails if the request was cancelled
    sub_aggregators_.collect(matched_, matched_buckets_.data());
    matched_.clear();
    matched_buckets_.clear();
  }

  void count(std::span<const uint32_t> docs) {
    if (column_->is_dense() && docs.size() > ZoneMap::kDocs / 2) {
      const auto [first, last] = places_of(docs.front(), docs.back());
      if (first == last) return void(counts_[first] += static_cast<uint32_t>(docs.size()));
      if (last - first < 3 && has_long_runs(docs.front())) {
        count(docs.first(docs.size() / 2));
        return count(docs.subspan(docs.size() / 2));
      }
    }
    const auto values = static_cast<uint32_t>(find_places({docs, nullptr}).docs.size());
    counts_.count(places_.data(), values, 0);
    add_missing(docs.size() - values);
  }

  void count_sorted(const SortedValues& sorted) {
    auto base = static_cast<uint64_t>(column_->base);
    for (uint64_t at = 0, step = 1; at < sorted.codes.size();) {  // a bucket is about as large as the one before
      const int64_t value = column_->value_of(sorted.codes[at]);
      int64_t key = 0;
      bool in = rounding_.key_of(value, key);
      uint64_t end;
      if (fixed_intervals_) {
        uint64_t next = static_cast<uint64_t>(fixed_intervals_->begin_of(key) + (fixed_intervals_->step() - 1)) - base;
        end = sorted.skip_while(at + 1, step, [next](uint64_t code) { return code <= next; });
      } else {
        end = sorted.skip_while(at + 1, step, [&](uint64_t code) {
          int64_t other = 0;
          rounding_.key_of(static_cast<int64_t>(base + code), other);
          return other == key;
        });
      }
      if (in) add_documents(0, key, end - at);
      step = end - at - 1;
      at = end;
    }
  }

  void write(int64_t key, uint64_t count, v1::HistogramPartial& partial) {
    rounding_.add_key(partial, key);
    partial.add_doc_counts(count);
  }

  const AggregationContext& context_;
  ValuesSource source_;
  Rounding rounding_;
  BucketOrds buckets_;
  SubAggregators sub_aggregators_;
  std::optional<FixedIntervals> fixed_intervals_;
  std::optional<RealIntervals> real_intervals_;
  const CalendarIntervals* calendar_intervals_ = nullptr;
  int64_t first_ = 0;
  SlotCounts counts_;  // of owner 0, by key - first_; empty if buckets_ has them
  const Column* column_ = nullptr;
  uint32_t max_doc_ = 0;
  std::vector<uint32_t> matched_, matched_buckets_;
  BatchCodes<uint64_t> batch_;
  std::vector<uint32_t> places_;  // of the current batch
};

}  // namespace diagon
