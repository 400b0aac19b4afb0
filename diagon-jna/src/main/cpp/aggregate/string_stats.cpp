#include <algorithm>
#include <cmath>
#include <limits>

#include "aggregate/aggregator.h"
#include "aggregate/bucket_ords.h"
#include "aggregate/values_source.h"
#include "base/cancellation.h"
#include "base/message_fields.h"
#include "base/utf8.h"

namespace diagon {
namespace {

class StringStatsAggregator final : public Aggregator {
 public:
  StringStatsAggregator(const v1::ValueSource& source, const AggregationContext& context)
      : context_(context), source_(source, context, "string_stats", Accepts::kKeys), characters_(context) {
    const FieldDef* field = source_.field();
    if (field != nullptr && (!source_.is_string() || field->type == v1::IP || field->type == v1::BINARY))
      reject_field_type(field->name, field->type_name(), "string_stats");
  }

  void begin_segment(size_t segment) override { column_ = source_.column(segment); }

  void collect(std::span<const uint32_t> docs, const uint32_t* owners) override {
    each_value(
        column_, docs, [&](size_t i, int64_t ordinal) { add(owner_at(owners, i), column_->term(ordinal)); },
        [&](size_t i) {
          if (source_.missing_term()) add(owner_at(owners, i), *source_.missing_term());
        });
  }

  void result(uint32_t owner, v1::PartialAggregation& out) override {
    v1::StringStatsPartial& partial = *out.mutable_string_stats();
    Lengths lengths = owner < lengths_.size() ? lengths_[owner] : Lengths{};
    partial.set_count(lengths.count);
    partial.set_total_length(lengths.total);
    partial.set_min_length(lengths.least);
    partial.set_max_length(lengths.greatest);
    auto characters = characters_.ords_of_owner(owner);
    reserve_memory(context_, characters.size() * 32);
    for (uint32_t character : characters) {
      const auto code_point = static_cast<uint32_t>(characters_.key(character));
      change_map([&] { (*partial.mutable_characters())[code_point] = characters_.counts[character]; });
    }
  }

  double metric(uint32_t owner, std::string_view property) override {
    Lengths lengths = owner < lengths_.size() ? lengths_[owner] : Lengths{};
    if (property == "count") return static_cast<double>(lengths.count);
    if (lengths.count == 0) return std::numeric_limits<double>::quiet_NaN();
    if (property == "min_length") return lengths.least;
    if (property == "max_length") return lengths.greatest;
    auto total = static_cast<double>(lengths.total);
    if (property == "avg_length") return total / static_cast<double>(lengths.count);
    double entropy = 0;
    for (uint32_t character : characters_.ords_of_owner(owner)) {
      double share = static_cast<double>(characters_.counts[character]) / total;
      entropy -= share * std::log2(share);
    }
    return entropy;
  }

 private:
  // In code points.
  struct Lengths {
    uint64_t count = 0, total = 0;
    uint32_t least = UINT32_MAX, greatest = 0;
  };

  void add(uint32_t owner, std::string_view text) {
    CancellationScope::spend(text.size());
    uint32_t length = 0;
    for (size_t at = 0; at < text.size(); ++length) {
      char32_t character;
      at = decode_utf8(text, at, character);
      ++characters_.counts[characters_.find_or_add(owner, static_cast<int64_t>(character))];
    }
    make_room(lengths_, owner, context_);
    Lengths& lengths = lengths_[owner];
    ++lengths.count;
    lengths.total += length;
    lengths.least = std::min(lengths.least, length);
    lengths.greatest = std::max(lengths.greatest, length);
  }

  const AggregationContext& context_;
  ValuesSource source_;
  const Column* column_ = nullptr;
  std::vector<Lengths> lengths_;  // by owner
  BucketOrds characters_;
};

}  // namespace

std::unique_ptr<Aggregator> make_string_stats(const v1::ValueSource& source, const AggregationContext& context) {
  return std::make_unique<StringStatsAggregator>(source, context);
}

}  // namespace diagon
