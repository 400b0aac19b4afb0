#pragma once

#include <span>
#include <vector>

#include "mapping/schema.h"
#include "query/context.h"

namespace diagon {

// The definition of a field that has the results of a script.
FieldDef field_of_results(const v1::ScriptField& script, const QueryContext& context);

// The results of a script for a block of documents, as the values of a column. Those of a document ascend. The value of
// a text is its index in texts(), which are not sorted, and a document has it once.
class ScriptResults {
 public:
  // Fails with kIllegalState if the values do not fit the documents.
  ScriptResults(v1::ScriptValues returned, Column::Kind kind, size_t documents);

  // Whether each document has one value.
  bool is_dense() const noexcept { return ends_.empty(); }
  std::span<const int64_t> values() const noexcept {
    return {returned_.numbers().data(), static_cast<size_t>(returned_.numbers_size())};
  }
  std::span<const int64_t> values_of(size_t i) const noexcept {
    return is_dense() ? values().subspan(i, 1) : values().first(ends_[i]).subspan(i == 0 ? 0 : ends_[i - 1]);
  }
  const auto& texts() const noexcept { return returned_.texts(); }

 private:
  v1::ScriptValues returned_;
  std::vector<uint32_t> ends_;  // of the values of each document
};

// Like each_value of a column. docs: those of the block.
template <typename V, typename N>
void each_value(const ScriptResults* results, std::span<const uint32_t> docs, V&& value, N&& none) {
  for (size_t i = 0; i < docs.size(); ++i) {
    const auto values = results->values_of(i);
    if (values.empty()) none(i);
    for (int64_t each : values) value(i, each);
  }
}

}  // namespace diagon
