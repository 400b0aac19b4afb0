#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "diagon/v1/search.pb.h"
#include "mapping/schema.h"

namespace diagon {

// Selects the terms of a completion field by their context, see Completion. Without contexts in the field it selects
// all.
class ContextFilters {
 public:
  // Fails with kIllegalArgument if the field needs contexts and the suggester has none, or the other way round.
  ContextFilters(const FieldDef& field, const v1::CompletionSuggester& suggester);

  struct Match {
    bool matches;
    size_t length = 0;  // of the context, with its end
    uint32_t boost = 0;
    std::string next{};  // if it does not match: the first term after it that may; empty: none
  };
  Match match(std::string_view term) const;
  // No term before this one matches.
  std::string first() const;

  // Adds the contexts, which match() found, to the option.
  void write(const std::set<std::string>& contexts, v1::Suggestions::Option& option) const;

 private:
  struct Filter {
    std::string beginning;  // of matching terms
    size_t length;          // of the context in it, without its end
    uint32_t boost;
  };
  void add(std::string context, bool prefix, uint32_t boost);
  void add_place(const v1::ContextFilter& given, size_t number);

  const FieldDef& field_;
  std::vector<Filter> filters_;  // ascending
};

}  // namespace diagon
