#include "query/script/script_results.h"

#include <algorithm>
#include <bit>

namespace diagon {

FieldDef field_of_results(const v1::ScriptField& script, const QueryContext& context) {
  FieldDef field;
  field.name = script.name();
  field.indexed = false;
  field.nested = context.nested;
  switch (script.script().value_type()) {
    case v1::ValueFormat::STRING: field.type = v1::KEYWORD; break;
    case v1::ValueFormat::LONG: field.type = v1::LONG; break;
    case v1::ValueFormat::BOOLEAN: field.type = v1::BOOLEAN; break;
    case v1::ValueFormat::DATE:
      field.type = v1::DATE;
      field.format = std::make_shared<DateFormat>(kDefaultDateFormat);
      break;
    default: field.type = v1::DOUBLE;
  }
  return field;
}

ScriptResults::ScriptResults(v1::ScriptValues returned, Column::Kind kind, size_t documents)
    : returned_(std::move(returned)) {
  auto& numbers = *returned_.mutable_numbers();
  const auto& counts = returned_.counts();
  uint64_t total = documents;
  for (uint32_t count : counts) total += uint64_t{count} - 1;
  auto is_text = [&](int64_t index) { return index >= 0 && index < texts().size(); };
  if (static_cast<size_t>(counts.size()) > documents || total != values().size() ||
      (kind == Column::Kind::kOrdinal && !std::ranges::all_of(values(), is_text)))
    throw Error(ErrorCode::kIllegalState, "the results of a script are inconsistent");
  if (kind == Column::Kind::kDouble) {
    for (int64_t& bits : numbers) bits = to_sortable(std::bit_cast<double>(bits));
  }
  if (counts.empty()) return;
  int64_t* next = numbers.mutable_data();
  int kept = 0;
  for (int i = 0; i < static_cast<int>(documents); ++i) {
    int64_t* own = std::exchange(next, next + (i < counts.size() ? counts[i] : 1));
    std::sort(own, next);
    for (const int64_t* end = kind == Column::Kind::kOrdinal ? std::unique(own, next) : next; own != end; ++own)
      numbers[kept++] = *own;
    ends_.push_back(static_cast<uint32_t>(kept));
  }
  numbers.Truncate(kept);
}

}  // namespace diagon
