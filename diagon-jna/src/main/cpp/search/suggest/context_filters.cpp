#include "search/suggest/context_filters.h"

#include <algorithm>

#include "base/cancellation.h"
#include "base/error.h"
#include "mapping/completion.h"
#include "mapping/completion_contexts.h"
#include "values/geohash.h"

namespace diagon {

ContextFilters::ContextFilters(const FieldDef& field, const v1::CompletionSuggester& suggester) : field_(field) {
  if (field.contexts.empty() && !suggester.contexts().empty())
    throw Error(ErrorCode::kIllegalArgument, "suggester [" + field.name + "] doesn't expect any context");
  for (const v1::ContextFilter& given : suggester.contexts()) {
    size_t number = find_context(field, given.name());
    if (field.contexts[number].geo())
      add_place(given, number);
    else if (given.has_text())
      add(context_byte(number) + given.text(), given.prefix(), given.boost());
    else
      throw Error(ErrorCode::kParsing, std::string("category context must be a string, number or boolean"));
  }
  if (filters_.empty() && !field.contexts.empty())
    throw Error(ErrorCode::kIllegalArgument, std::string("Missing mandatory contexts in context query"));
  std::stable_sort(filters_.begin(), filters_.end(),
                   [](const Filter& a, const Filter& b) { return a.beginning < b.beginning; });
}

void ContextFilters::add(std::string context, bool prefix, uint32_t boost) {
  check_context(context);
  size_t length = context.size();
  if (!prefix) context += Completion::kContextEnd;
  filters_.push_back({std::move(context), length, boost});
}

void ContextFilters::add_place(const v1::ContextFilter& given, size_t number) {
  GeoPoint point = given.has_point() ? GeoPoint{given.point().latitude(), given.point().longitude()}
                                     : parse_point(given.text(), true);
  check_point(point, "geo context");
  const int64_t encoded = encode_point(point);
  const uint32_t full = field_.contexts[number].precision();
  const uint32_t length = std::min(full, given.precision() == 0 ? kMaxGeohash : given.precision());
  std::set<std::string> cells{geohash(encoded, length)};
  auto add_around = [&](uint32_t precision) {
    cells.insert(geohash(encoded, precision));
    for (std::string& cell : neighbours(encoded, precision)) cells.insert(std::move(cell));
  };
  if (given.neighbours().empty() && length == full) add_around(length);
  for (uint32_t precision : given.neighbours()) {
    if (precision < length) add_around(precision);
  }
  for (const std::string& cell : cells) add(context_byte(number) + cell, cell.size() < full, given.boost());
}

std::string ContextFilters::first() const { return filters_.empty() ? "" : filters_.front().beginning; }

ContextFilters::Match ContextFilters::match(std::string_view term) const {
  if (filters_.empty()) return {.matches = true};
  size_t end = term.find(Completion::kContextEnd);
  if (end == std::string_view::npos) throw Error(ErrorCode::kCorruptIndex, "term of a completion field has no context");
  Match found{.matches = false, .length = end + 1};
  std::string_view context = term.substr(0, found.length);
  size_t longest = 0;
  CancellationScope::spend(filters_.size());
  for (const Filter& filter : filters_) {
    // The boost is that of the longest one that the context begins with, also if it does not match, as in Lucene.
    if (filter.length >= longest && context.starts_with(std::string_view(filter.beginning).substr(0, filter.length))) {
      longest = filter.length;
      found.boost = filter.boost;
    }
    if (context.starts_with(filter.beginning)) {
      found.matches = true;
    } else if (filter.beginning > context) {
      found.next = filter.beginning;
      break;
    }
  }
  return found;
}

void ContextFilters::write(const std::set<std::string>& contexts, v1::Suggestions::Option& option) const {
  for (const std::string& context : contexts) {
    auto number = static_cast<size_t>(context.front() - Completion::kFirstContext);
    const std::string& name = field_.contexts[number].name();
    if (option.contexts().empty() || option.contexts().rbegin()->name() != name) option.add_contexts()->set_name(name);
    option.mutable_contexts()->rbegin()->add_values(context.substr(1, context.size() - 2));
  }
}

}  // namespace diagon
