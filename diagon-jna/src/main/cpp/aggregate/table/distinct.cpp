#include "aggregate/table/group_table.h"
#include "aggregate/table/measure.h"
#include "columns/sorted_values.h"

namespace diagon {
namespace {

// Few hashes share their upper half, so this takes half the passes of sort_codes.
void sort_hashes(std::vector<uint64_t>& hashes) {
  sort_by_upper_half(hashes);
  for (auto from = hashes.begin(), to = from; from != hashes.end(); from = to) {
    while (to != hashes.end() && (*from ^ *to) >> 32 == 0) ++to;
    if (to - from > 1) std::sort(from, to);
  }
}

void sort_each_list(TableColumn& column, bool are_hashes) {
  constexpr uint64_t kSign = uint64_t{1} << 63;
  std::vector<uint64_t> codes;
  for (int64_t from = 0; int64_t to : column.ends) {
    const std::span list(column.values.begin() + std::exchange(from, to), column.values.begin() + to);
    if (std::ranges::is_sorted(list)) continue;
    codes.resize(list.size());
    for (size_t i = 0; i < list.size(); ++i) codes[i] = static_cast<uint64_t>(list[i]) ^ kSign;
    are_hashes ? sort_hashes(codes) : sort_codes(codes);
    for (size_t i = 0; i < list.size(); ++i) list[i] = static_cast<int64_t>(codes[i] ^ kSign);
  }
}

// Keeps the distinct pairs of a group and a value: as bits if few pairs are possible, and else in a GroupTable.
class DistinctMeasure final : public Measure {
 public:
  DistinctMeasure(const ShardValues& operand, uint32_t max_group, DistinctOutput output,
                  const AggregationContext& context)
      : operand_(operand), output_(output), context_(context) {
    constexpr uint64_t kMaxBits = uint64_t{1} << 28, kBitsPerMatch = 256;
    const uint64_t bits = (max_group + uint64_t{1}) * (std::min(operand.bounds.span(), kMaxBits) + 1);
    if (bits <= kMaxBits && bits / kBitsPerMatch <= context.max_matches && !has_frequencies())
      words_ = operand.bounds.span() / 64 + 1;
    else
      pairs_.emplace(std::vector<StepBounds>{{0, max_group, false}, {operand.bounds.min, operand.bounds.max, false}},
                     context.max_matches, context);
  }

  void resize(uint32_t groups) override {
    groups_ = groups;
    if (groups * words_ <= bits_.size()) return;
    reserve_memory(context_, (groups * words_ - bits_.size()) * sizeof(uint64_t));
    bits_.resize(groups * words_);
  }
  void add(const uint32_t* groups, const int64_t* values, size_t count) override {
    if (!pairs_) {
      const uint64_t base = static_cast<uint64_t>(operand_.bounds.min), last = operand_.bounds.span(), words = words_;
      return each_interleaved(count, [=, bits = bits_.data()](size_t i) {
        const uint64_t bit = std::min(static_cast<uint64_t>(values[i]) - base, last);
        bits[owner_at(groups, i) * words + bit / 64] |= uint64_t{1} << bit % 64;
      });
    }
    add_pairs(groups, values, nullptr, count);
  }

  std::span<int64_t> counts() override {
    counts_.resize(groups_);
    for (uint32_t group = 0; group < groups_; ++group)
      counts_[group] = count_bits(bits_.data() + group * words_, words_);
    if (pairs_) each_pair([this](uint32_t group, int64_t) { ++counts_[group]; });
    return counts_;
  }

  void merge(Measure& measure, std::span<const uint32_t> groups) override {
    auto& other = static_cast<DistinctMeasure&>(measure);
    if (!pairs_ && !other.pairs_) {
      for (size_t i = 0; i < groups.size(); ++i) {
        for (size_t w = 0; w < words_; ++w) bits_[groups[i] * words_ + w] |= other.bits_[i * words_ + w];
      }
      return;
    }
    std::array<uint32_t, kProgramRows> owners{};
    std::array<int64_t, kProgramRows> values{};
    size_t count = 0, done = 0;
    auto flush = [&] {
      if (has_frequencies())
        add_pairs(owners.data(), values.data(), other.frequencies_.data() + done, count);
      else
        add(owners.data(), values.data(), count);
      done += std::exchange(count, 0);
    };
    other.each_pair([&](uint32_t group, int64_t value) {
      owners[count] = groups[group];
      values[count] = value;
      if (++count == kProgramRows) flush();
    });
    flush();
  }
  uint64_t bytes() const noexcept override { return pairs_ ? pairs_->size() * pairs_->tuple_bytes() : 0; }

  void write(std::span<const uint32_t> groups, TableWriter& writer, v1::Table& table) override {
    const std::span<const int64_t> sizes = counts();
    TableColumn out;
    if (output_ == DistinctOutput::kCount) {
      for (uint32_t group : groups) out.add(sizes[group]);
      return writer.write(std::move(out), nullptr, table);
    }
    std::vector<int64_t> next(groups_, -1);  // the place of the next value; -1: the group is left out
    int64_t end = 0;
    for (uint32_t group : groups) {
      next[group] = end;
      out.ends.push_back(end += sizes[group]);
    }
    if (!writer.admit(static_cast<uint64_t>(end))) return;
    out.values.resize(static_cast<size_t>(end));
    TableColumn frequencies = has_frequencies() ? out : TableColumn();
    size_t pairs = 0;
    each_pair([&](uint32_t group, int64_t value) {
      if (next[group] >= 0 && has_frequencies()) frequencies.values[next[group]] = frequencies_[pairs];
      if (next[group] >= 0) out.values[next[group]++] = value;
      ++pairs;
    });
    const bool as_hashes = output_ == DistinctOutput::kSortedHashes;
    if (as_hashes && operand_.terms() != nullptr) hash_texts(out.values);
    if (as_hashes || output_ == DistinctOutput::kSortedValues) sort_each_list(out, as_hashes);
    writer.write(std::move(out), as_hashes ? nullptr : operand_.terms(), table);
    if (has_frequencies()) writer.write(std::move(frequencies), nullptr, table);
  }

 private:
  bool has_frequencies() const noexcept { return output_ == DistinctOutput::kFrequencies; }

  // The hashes of all terms stay in memory, so only a search that needs most of them asks for them.
  void hash_texts(std::vector<int64_t>& ordinals) const {
    if (ordinals.size() <= operand_.terms()->size() / 2) return replace_by_hashes(ordinals, *operand_.terms());
    reserve_memory(context_, operand_.terms()->size() * sizeof(uint64_t));
    const std::vector<uint64_t> hashes = operand_.all_hashes(context_.snapshot);
    for (int64_t& each : ordinals) each = static_cast<int64_t>(hashes[each]);
  }

  // frequencies = null: all are 1.
  void add_pairs(const uint32_t* groups, const int64_t* values, const int64_t* frequencies, size_t count) {
    std::array<int64_t, kProgramRows> wide{};
    std::array<uint32_t, kProgramRows> numbers;
    if (groups != nullptr) std::copy_n(groups, count, wide.begin());
    pairs_->set_column(0, wide.data(), nullptr, count);
    pairs_->set_column(1, values, nullptr, count);
    pairs_->find_or_add(count, numbers.data());
    if (!has_frequencies()) return;
    make_room(frequencies_, pairs_->size(), context_);
    for (size_t i = 0; i < count; ++i) frequencies_[numbers[i]] += frequencies == nullptr ? 1 : frequencies[i];
  }

  // Calls f(group, value). Those of pairs_ come in the order of their numbers.
  template <typename F>
  void each_pair(F&& f) const {
    for (uint32_t i = 0; pairs_ && i < pairs_->size(); ++i)
      f(static_cast<uint32_t>(*pairs_->value(i, 0)), *pairs_->value(i, 1));
    for (uint32_t group = 0; group < groups_; ++group) {
      for (size_t w = 0; w < words_; ++w) {
        for (uint64_t word = bits_[group * words_ + w]; word != 0; word &= word - 1)
          f(group, operand_.bounds.min + static_cast<int64_t>(w * 64 + std::countr_zero(word)));
      }
    }
  }

  const ShardValues& operand_;
  const DistinctOutput output_;
  const AggregationContext& context_;
  uint32_t groups_ = 0;
  size_t words_ = 0;  // of bits_, for each group
  std::vector<uint64_t> bits_;
  std::optional<GroupTable> pairs_;
  std::vector<int64_t> frequencies_;  // by pair
  std::vector<int64_t> counts_;       // by group
};

}  // namespace

std::unique_ptr<Measure> make_distinct(const ShardValues& operand, uint32_t max_group, DistinctOutput output,
                                       const AggregationContext& context) {
  return std::make_unique<DistinctMeasure>(operand, max_group, output, context);
}

}  // namespace diagon
