#include "query/positions/interval_rules.h"

#include <algorithm>
#include <limits>
#include <map>

#include "base/error.h"
#include "query/compiler.h"

namespace diagon {

using Ids = IntervalRules::Ids;

int32_t IntervalRules::min_extent(uint32_t source) {
  // Inputs have lower ids than their source, so ascending order needs no recursion.
  while (min_extents_.size() <= source) {
    const PositionSource& next = sources_[static_cast<uint32_t>(min_extents_.size())];
    constexpr int64_t kMax = std::numeric_limits<int32_t>::max();
    int64_t sum = 0, least = kMax;
    for (uint32_t input : next.inputs) {
      sum += min_extents_[input];
      least = std::min<int64_t>(least, min_extents_[input]);
    }
    int64_t extent = next.inputs.empty() ? 0 : min_extents_[next.inputs[0]];
    if (next.op == PositionOperator::kTerms || next.op == PositionOperator::kPreceding ||
        next.op == PositionOperator::kFollowing)
      extent = 1;
    else if (next.op == PositionOperator::kAnyOf)
      extent = least;
    else if (next.op == PositionOperator::kOrdered || next.op == PositionOperator::kUnordered ||
             next.op == PositionOperator::kPhrase)
      extent = sum;
    else if (next.op == PositionOperator::kExtend)
      extent += int64_t{next.a} + next.b;
    min_extents_.push_back(static_cast<int32_t>(std::min(extent, kMax)));
  }
  return min_extents_[source];
}

Ids IntervalRules::disjuncts(uint32_t source) {
  const PositionSource& of = sources_[source];
  auto each = [&](const Ids& parts, auto&& make) {
    Ids result;
    for (uint32_t part : parts) result.push_back(make(part));
    return result;
  };
  switch (of.op) {
    case PositionOperator::kNothing: return {};
    case PositionOperator::kAnyOf: return of.inputs;
    case PositionOperator::kOrdered:
    case PositionOperator::kUnordered:
    case PositionOperator::kOverlapping: {
      Ids result;
      for (Ids& choice : choices(of.inputs)) result.push_back(sources_.add(of.op, std::move(choice)));
      return result;
    }
    case PositionOperator::kExtend:
    case PositionOperator::kFixedField: {
      Ids parts = disjuncts(of.inputs[0]);
      if (parts.size() < 2) return {source};
      return each(parts, [&](uint32_t part) { return sources_.add(of.op, {part}, of.a, of.b); });
    }
    case PositionOperator::kContaining:
      return each(split(of.inputs[0]), [&](uint32_t big) { return sources_.add(of.op, {big, of.inputs[1]}); });
    case PositionOperator::kContainedBy:
      return each(split(of.inputs[1]), [&](uint32_t big) { return sources_.add(of.op, {of.inputs[0], big}); });
    default: return {source};
  }
}

Ids IntervalRules::split(uint32_t source) {
  Ids single, result;
  for (uint32_t part : disjuncts(source)) (min_extent(part) == 1 ? single : result).push_back(part);
  if (!single.empty()) result.insert(result.begin(), any_of(single));
  return result;
}

std::vector<Ids> IntervalRules::choices(const Ids& inputs) {
  std::vector<Ids> result{{}};
  for (uint32_t input : inputs) {
    Ids parts = split(input);
    if (result.size() * parts.size() > kMaxClauses) reject_query("Too many disjunctions to expand");
    std::vector<Ids> longer;
    for (uint32_t part : parts) {
      for (const Ids& choice : result) {
        longer.push_back(choice);
        longer.back().push_back(part);
      }
    }
    result = std::move(longer);
  }
  return result;
}

uint32_t IntervalRules::any_of(const Ids& inputs) {
  Ids parts = flatten(inputs, PositionOperator::kAnyOf);
  std::sort(parts.begin(), parts.end());
  parts.erase(std::unique(parts.begin(), parts.end()), parts.end());
  return parts.size() == 1 ? parts[0] : sources_.add(PositionOperator::kAnyOf, std::move(parts));
}

uint32_t IntervalRules::any_of_each(const Ids& parts, const std::function<uint32_t(uint32_t)>& make) {
  Ids result;
  for (uint32_t part : parts) result.push_back(make(part));
  return any_of(result);
}

Ids IntervalRules::flatten(const Ids& inputs, PositionOperator op) const {
  Ids result;
  for (uint32_t input : inputs) {
    const PositionSource& source = sources_[input];
    if (source.op == op)
      result.insert(result.end(), source.inputs.begin(), source.inputs.end());
    else
      result.push_back(input);
  }
  return result;
}

uint32_t IntervalRules::repeat(uint32_t source, size_t times) {
  return times == 1 ? source : sources_.add(PositionOperator::kRepeat, {source}, static_cast<int32_t>(times));
}

uint32_t IntervalRules::phrase(const Ids& inputs) {
  Ids parts;
  for (const Ids& choice : choices(inputs))
    parts.push_back(sources_.add(PositionOperator::kPhrase, flatten(choice, PositionOperator::kPhrase)));
  return any_of(parts);
}

// Equal inputs in a row must not share an interval.
uint32_t IntervalRules::ordered(const Ids& inputs) {
  Ids result;
  for (size_t i = 0, next; i < inputs.size(); i = next) {
    for (next = i + 1; next < inputs.size() && inputs[next] == inputs[i];) ++next;
    result.push_back(repeat(inputs[i], next - i));
  }
  return result.size() == 1 ? result[0] : sources_.add(PositionOperator::kOrdered, std::move(result));
}

uint32_t IntervalRules::unordered(const Ids& inputs) {
  // Unordered inputs may overlap, so equal inputs would all match one occurrence. A repeat needs distinct ones.
  std::map<uint32_t, size_t> counts;
  for (uint32_t input : inputs) ++counts[input];
  Ids result;
  for (auto [input, count] : counts) result.push_back(repeat(input, count));
  return result.size() == 1 ? result[0] : sources_.add(PositionOperator::kUnordered, std::move(result));
}

uint32_t IntervalRules::max_gaps(uint32_t source, int32_t limit) {
  if (limit == -1) return source;
  return any_of_each(disjuncts(source),
                     [&](uint32_t part) { return sources_.add(PositionOperator::kMaxGaps, {part}, limit); });
}

uint32_t IntervalRules::all_of(Ids inputs, int32_t limit, v1::IntervalsRule::Mode mode) {
  if (inputs.empty()) return sources_.add(PositionOperator::kNothing, {});
  if (inputs.size() == 1) return inputs[0];
  if (mode == v1::IntervalsRule::ORDERED) return limit == 0 ? phrase(inputs) : max_gaps(ordered(inputs), limit);
  if (mode == v1::IntervalsRule::UNORDERED) return max_gaps(unordered(inputs), limit);
  // Two intervals do not overlap if they are ordered in one of the two ways.
  uint32_t result = inputs[0];
  for (size_t i = 1; i < inputs.size(); ++i)
    result = max_gaps(any_of({ordered({result, inputs[i]}), ordered({inputs[i], result})}), limit);
  return result;
}

uint32_t IntervalRules::extend(uint32_t source, int32_t before, int32_t after) {
  return before == 0 && after == 0 ? source : sources_.add(PositionOperator::kExtend, {source}, before, after);
}

uint32_t IntervalRules::filter(uint32_t source, v1::IntervalsRule::Filter::Type type, uint32_t reference) {
  constexpr int32_t kAll = std::numeric_limits<int32_t>::max();
  using Relation = v1::IntervalsRule::Filter;
  auto with_reference = [&](PositionOperator op) {
    return any_of_each(split(reference), [&](uint32_t part) { return sources_.add(op, {source, part}); });
  };
  auto with_source = [&](PositionOperator op) {
    return any_of_each(split(source), [&](uint32_t part) { return sources_.add(op, {part, reference}); });
  };
  switch (type) {
    case Relation::BEFORE:
      // An interval is before the reference if the range from position 0 to the preceding position contains it.
      reference = extend(sources_.add(PositionOperator::kPreceding, {reference}), kAll, 0);
      return with_reference(PositionOperator::kContainedBy);
    case Relation::AFTER:
      reference = extend(sources_.add(PositionOperator::kFollowing, {reference}), 0, kAll);
      return with_reference(PositionOperator::kContainedBy);
    case Relation::CONTAINED_BY: return with_reference(PositionOperator::kContainedBy);
    case Relation::NOT_CONTAINED_BY: return with_reference(PositionOperator::kNotContainedBy);
    case Relation::CONTAINING: return with_source(PositionOperator::kContaining);
    case Relation::NOT_CONTAINING: return with_source(PositionOperator::kNotContaining);
    case Relation::OVERLAPPING: return sources_.add(PositionOperator::kOverlapping, {source, reference});
    default: return sources_.add(PositionOperator::kNotOverlapping, {source, reference});
  }
}

}  // namespace diagon
