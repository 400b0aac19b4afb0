#include "aggregate/table/measures.h"

#include <cstring>
#include <numeric>

#include "base/cancellation.h"

namespace diagon {

Measures::Measures(const v1::TableAggregation& spec, Program& program, uint32_t max_group,
                   const AggregationContext& context)
    : spec_(spec), program_(program) {
  for (const Spec& each : spec.measures()) {
    Entry& entry = entries_.emplace_back(Entry{each});
    if (each.has_filter()) program.checked_number(each.filter());
    if (each.function() == Spec::SUM) program.checked_number(each.step());
    if (each.function() != Spec::COUNT && each.function() != Spec::FIRST)
      entry.operand.emplace(program, each.step(), context);
    only_count_ &= each.function() == Spec::COUNT && !each.has_filter();
    has_distinct_ |= entry.is_distinct();
    switch (each.function()) {
      case Spec::COUNT: entry.state = make_count(context); break;
      case Spec::SUM:
        entry.state = make_sum(*entry.operand, program.spec(each.step()).type() == v1::Step::DOUBLE, context);
        break;
      case Spec::MIN:
      case Spec::MAX: entry.state = make_extreme(*entry.operand, each.function() == Spec::MAX, context); break;
      case Spec::DISTINCT:
        entry.state = make_distinct(*entry.operand, max_group,
                                    spec.is_final()    ? DistinctOutput::kCount
                                    : each.as_hashes() ? DistinctOutput::kSortedHashes
                                    : spec.is_sorted() ? DistinctOutput::kSortedValues
                                                       : DistinctOutput::kValues,
                                    context);
        break;
      case Spec::FREQUENCIES:
        entry.state = make_distinct(*entry.operand, max_group, DistinctOutput::kFrequencies, context);
        break;
      case Spec::FIRST: entry.state = make_first_rows(each, program, context); break;
      default: reject_argument("a measure has an unknown function");
    }
  }
}

void Measures::begin_segment(size_t segment) {
  for (Entry& entry : entries_) {
    if (entry.operand) entry.operand->begin_segment(segment);
    entry.state->begin_segment(segment);
  }
}

void Measures::resize(uint32_t groups) {
  for (Entry& entry : entries_) entry.state->resize(groups);
}

void Measures::add(std::span<const uint32_t> docs, const uint32_t* groups) {
  for (Entry& entry : entries_) add(entry, docs, groups);
}

void Measures::add(Entry& entry, std::span<const uint32_t> docs, const uint32_t* groups) {
  CancellationScope::spend(docs.size());
  if (entry.spec.function() == Spec::FIRST) {
    std::ranges::copy(docs, values_.begin());
    return entry.state->add(groups, values_.data(), docs.size());
  }
  const StepValues* filter = entry.spec.has_filter() ? &program_.evaluate(entry.spec.filter()) : nullptr;
  if (!entry.operand && filter == nullptr) return entry.state->add(groups, nullptr, docs.size());
  size_t count = 0;
  if (entry.operand && program_.is_multi_valued(entry.spec.step())) {
    const Column& column = *program_.column(entry.spec.step());
    auto add_value = [&](size_t i, int64_t value) {
      groups_[count] = owner_at(groups, i);
      values_[count] = Program::normalized(column, value);
      count += filter == nullptr || filter->is_true(i);
      if (count == kProgramRows) flush(entry, std::exchange(count, 0), true);
    };
    each_value(&column, docs, add_value, [](size_t) {});
    return flush(entry, count, true);
  }
  const StepValues& operand = entry.operand ? program_.evaluate(entry.spec.step()) : *filter;
  if (filter == nullptr && !omits_values(entry) && std::memchr(operand.nulls.data(), 1, docs.size()) == nullptr)
    return entry.state->add(groups, entry.operand->of(operand.values.data(), docs.size(), values_.data()), docs.size());
  for (size_t i = 0; i < docs.size(); ++i) {
    groups_[count] = owner_at(groups, i);
    values_[count] = operand.values[i];
    count += (operand.nulls[i] == 0) & (filter == nullptr || filter->is_true(i));
  }
  flush(entry, count, groups != nullptr);
}

void Measures::flush(Entry& entry, size_t count, bool has_groups) {
  if (omits_values(entry)) {
    const HashRange partition(spec_.partition());
    const std::string& bits = entry.spec.hash_filter();
    for (size_t i = 0, all = std::exchange(count, 0); i < all; ++i) {
      groups_[count] = groups_[i];
      values_[count] = values_[i];
      const uint64_t hash = entry.operand->hash(values_[i]);
      count += partition.contains(hash) & (bits.empty() || (bits[hash / 8 % bits.size()] >> hash % 8 & 1) != 0);
    }
  }
  if (entry.operand) entry.operand->of(values_.data(), count, values_.data());
  entry.state->add(has_groups ? groups_.data() : nullptr, values_.data(), count);
}

void Measures::add_rows(std::span<const uint32_t> groups, const uint32_t* rows) {
  for (Entry& entry : entries_) {
    if (entry.operand) continue;
    const std::span<int64_t> counts = entry.state->counts();
    for (size_t i = 0; i < groups.size(); ++i) counts[groups[i]] += rows[i];
  }
}

void Measures::set_rows(std::span<const uint32_t> by_group) {
  resize(static_cast<uint32_t>(by_group.size()));
  for (Entry& entry : entries_) std::ranges::copy(by_group, entry.state->counts().begin());
}

bool Measures::can_add_segment() const {
  return std::ranges::all_of(entries_, [this](const Entry& entry) {
    const Spec::Function function = entry.spec.function();
    if (entry.spec.has_filter() || !entry.operand) return !entry.spec.has_filter() && function == Spec::COUNT;
    return program_.column(entry.spec.step()) != nullptr &&
           (function == Spec::DISTINCT ? entry.operand->terms() != nullptr
                                       : function == Spec::MIN || function == Spec::MAX);
  });
}

void Measures::add_segment(uint32_t max_doc) {
  add_rows(std::array{0u}, &max_doc);
  for (Entry& entry : entries_) {
    if (!entry.operand) continue;
    const Column& column = *program_.column(entry.spec.step());
    if (entry.spec.function() != Spec::DISTINCT) {
      values_[0] = Program::normalized(column, entry.spec.function() == Spec::MIN ? column.min : column.max);
      flush(entry, 1, false);
      continue;
    }
    for (int64_t from = 0; from < column.terms.size(); from += kProgramRows) {
      std::iota(values_.begin(), values_.end(), from);
      flush(entry, std::min<size_t>(kProgramRows, column.terms.size() - from), false);
    }
  }
}

void Measures::merge(Measures& other, std::span<const uint32_t> groups) {
  for (size_t i = 0; i < entries_.size(); ++i) entries_[i].state->merge(*other.entries_[i].state, groups);
}

uint64_t Measures::bytes(bool of_distinct) const noexcept {
  uint64_t sum = 0;
  for (const Entry& entry : entries_) sum += entry.is_distinct() == of_distinct ? entry.state->bytes() : 0;
  return sum;
}

std::span<const int64_t> Measures::counts(uint32_t measure) {
  return measure < entries_.size() ? entries_[measure].state->counts() : std::span<int64_t>();
}

void Measures::write(std::span<const uint32_t> groups, TableWriter& of_values, TableWriter& of_groups,
                     v1::Table& table) {
  for (Entry& entry : entries_) {
    const bool has_only_counts = entry.spec.function() == Spec::DISTINCT && spec_.is_final();
    entry.state->write(groups, entry.is_distinct() && !has_only_counts ? of_values : of_groups, table);
  }
}

}  // namespace diagon
