#include <algorithm>
#include <array>
#include <charconv>
#include <limits>

#include "aggregate/streaming_aggregator.h"
#include "aggregate/tdigest.h"
#include "aggregate/values_source.h"
#include "base/error.h"
#include "columns/code_kernels.h"
#include "columns/sorted_values.h"

namespace diagon {
namespace {

class PercentilesAggregator final : public StreamingAggregator {
 public:
  PercentilesAggregator(const v1::PercentilesAggregation& aggregation, std::string_view name,
                        const AggregationContext& context)
      : context_(context),
        source_(aggregation.source(), context, name.data(), Accepts::kNumbers),
        name_(name),
        compression_(aggregation.compression()) {
    if (!(compression_ >= 0)) {
      throw Error(ErrorCode::kIllegalArgument,
                  "[compression] must be greater than or equal to 0. Found [" + std::to_string(compression_) + "]");
    }
    const FieldDef* field = source_.field();
    if (name == "median_absolute_deviation" && field != nullptr && !field->is_numeric())
      reject_field_type(field->name, field->type_name(), "median_absolute_deviation");
  }

  void begin_segment(size_t segment) override {
    take_codes();
    column_ = source_.column(segment);
    max_doc_ = context_.snapshot.segment(segment).max_doc();
  }
  bool can_precompute_segment() const override { return column_ == nullptr || (column_->sorted && is_finite()); }
  void precompute_segment() override {
    uint64_t size = column_ == nullptr ? 0 : column_->sorted->codes.size();
    for (uint64_t from = 0; from < size; from += kRun) {
      codes_.resize(std::min(size - from, kRun));
      column_->sorted->codes.read(from, codes_.size(), codes_.data());
      take_codes();
    }
    if (source_.missing() && size < max_doc_) {
      TDigest& digest = digest_of(0);
      for (uint64_t i = size; i < max_doc_; ++i) digest.add(source_.to_double(*source_.missing()));
    }
  }
  bool try_collect_window(const DocWindow& window) override {
    if (!has_codes()) return false;
    std::array<uint32_t, kBatch + kCodePadding> codes;
    ValueWindow with(*column_, window);
    select_codes(*column_, with.docs(), codes.data());
    codes_.insert(codes_.end(), codes.begin(), codes.begin() + with.docs().count);
    if (codes_.size() >= kRun) take_codes();
    return true;
  }
  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    if (owners == nullptr && has_codes()) {
      batch_.read(*column_, {docs, nullptr});
      codes_.insert(codes_.end(), batch_.codes.begin(), batch_.codes.end());
      if (codes_.size() >= kRun) take_codes();
      return;
    }
    collect_each(column_, docs, owners);
  }
  void collect_results(const ScriptResults& results, std::span<const uint32_t> docs, const uint32_t* owners) override {
    collect_each(&results, docs, owners);
  }
  void result(uint32_t owner, v1::PartialAggregation& out) override {
    take_codes();
    if (source_.format()) *out.mutable_format() = *source_.format();
    if (TDigest* digest = find(owner))
      digest->write(*out.mutable_percentiles());
    else
      TDigest(compression_).write(*out.mutable_percentiles());
    reserve_memory(context_, static_cast<uint64_t>(out.percentiles().means_size()) * 16);
  }
  double metric(uint32_t owner, std::string_view property) override {
    TDigest* digest = find(owner);
    if (name_ == "median_absolute_deviation")
      return digest == nullptr ? std::numeric_limits<double>::quiet_NaN() : digest->median_absolute_deviation();
    bool ranks = name_ == "percentile_ranks";
    double number = -1;
    auto [end, error] = std::from_chars(property.data(), property.data() + property.size(), number);
    if (error != std::errc{} || end != property.data() + property.size() || (!ranks && (number < 0 || number > 100))) {
      throw Error(ErrorCode::kIllegalArgument, "buckets can be ordered by a percentile, as in [name.99], but not by [" +
                                                   std::string(property) + "]");
    }
    if (digest == nullptr) return std::numeric_limits<double>::quiet_NaN();
    return ranks ? digest->rank(number) * 100 : digest->quantile(number / 100);
  }

 private:
  // The number of values that are added to a digest at once.
  static constexpr uint64_t kRun = 64 * 1024;

  void collect_each(const auto* values, std::span<const uint32_t> docs, const uint32_t* owners) {
    auto add = [&](size_t i, int64_t value) { digest_of(owner_at(owners, i)).add(source_.to_finite(value)); };
    each_value_or(values, docs, source_.missing(), add);
  }

  bool is_finite() const {
    return std::isfinite(source_.to_double(column_->min)) && std::isfinite(source_.to_double(column_->max));
  }
  // Whether each document has at most one narrow code and documents without one are ignored. Values of owner 0 are then
  // buffered as column codes, which sort faster than doubles.
  bool has_codes() const {
    return column_ != nullptr && column_->is_narrow() && is_finite() && !column_->multi_valued() &&
           !source_.missing() && !source_.hides_documents();
  }
  void take_codes() {
    if (codes_.empty()) return;
    sort_codes(codes_);
    std::vector<double> values;
    values.reserve(codes_.size());
    for (uint64_t code : codes_) values.push_back(source_.to_double(column_->value_of(code)));
    digest_of(0).add_ascending(values);
    codes_.clear();
  }

  TDigest& digest_of(uint32_t owner) {
    make_room(digests_, owner, context_);
    auto& digest = digests_[owner];
    if (!digest) {
      // No machine has the memory for a higher compression, so the cast cannot overflow before the request fails.
      reserve_memory(context_, sizeof(TDigest) + static_cast<uint64_t>(std::min(compression_, 0x1p48)) * 32);
      digest = std::make_unique<TDigest>(compression_);
    }
    return *digest;
  }
  TDigest* find(uint32_t owner) const { return owner < digests_.size() ? digests_[owner].get() : nullptr; }

  const AggregationContext& context_;
  ValuesSource source_;
  std::string_view name_;
  double compression_;
  const Column* column_ = nullptr;
  uint32_t max_doc_ = 0;
  std::vector<std::unique_ptr<TDigest>> digests_;
  BatchCodes<uint64_t> batch_;
  std::vector<uint64_t> codes_;  // buffered values of the segment, for owner 0
};

}  // namespace

std::unique_ptr<Aggregator> make_percentiles(const v1::PercentilesAggregation& aggregation, const char* name,
                                             const AggregationContext& context) {
  if (aggregation.has_hdr_digits()) return make_hdr_percentiles(aggregation, name, context);
  return std::make_unique<PercentilesAggregator>(aggregation, name, context);
}

}  // namespace diagon
