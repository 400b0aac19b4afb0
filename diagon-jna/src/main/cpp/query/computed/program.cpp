#include "query/computed/program.h"

#include "base/also_avx2.h"
#include "base/cancellation.h"
#include "base/depth_guard.h"
#include "mapping/schema.h"
#include "query/compiler.h"
#include "query/scorers/column_scorer.h"

namespace diagon {
namespace {

// The bytes of each term of a column. They spare each search a scan of the dictionary.
struct TermLengths final : ColumnIndex {
  static std::unique_ptr<const ColumnIndex> create(const Column& column) {
    auto lengths = std::make_unique<TermLengths>();
    lengths->by_ordinal.resize(column.terms.size());
    for (TermIterator each(column.terms); each.next();)
      lengths->by_ordinal[each.ordinal()] = static_cast<uint16_t>(each.term().size());
    lengths->held.set(column.terms.size() * sizeof(uint16_t));
    return lengths;
  }

  std::vector<uint16_t> by_ordinal;
  TrackedMemory held{MemoryCategory::kOrdinals};
};

// Writes the place of each value in a table from `min` on. A null has the last one.
DIAGON_ALSO_AVX2 void find_places(const StepValues& field, uint64_t min, uint64_t last, size_t rows,
                                  uint32_t* __restrict places) noexcept {
  for (size_t i = 0; i < rows; ++i) {
    const auto place = static_cast<uint32_t>(static_cast<uint64_t>(field.values[i]) - min);
    places[i] = std::min(place | -uint32_t{field.nulls[i]}, static_cast<uint32_t>(last));
  }
}

}  // namespace

Program::Program(const v1::Program& program, const QueryContext& context)
    : context_(context), snapshot_(context.snapshot) {
  const DepthGuard guard("the program");
  context.memory->reserve(static_cast<uint64_t>(program.steps_size()) * sizeof(StepValues), "expressions");
  for (const v1::Step& spec : program.steps()) add(spec);
  narrowed_.resize(size());
}

uint32_t Program::checked(uint32_t step) const {
  if (step >= size()) reject_argument("the program has no such step [" + std::to_string(step) + "]");
  return step;
}

uint32_t Program::checked_number(uint32_t step) const {
  if (spec(checked(step)).type() == v1::Step::TEXT) reject_argument("a result of the program has the wrong type");
  return step;
}

void Program::add(const v1::Step& spec) {
  if (spec.operands_size() != operand_count(spec.op()) || !v1::Step::Type_IsValid(spec.type()) ||
      (spec.type() == v1::Step::TEXT && spec.op() != v1::Step::FIELD))
    reject_argument("a step of the program is malformed");
  Step step;
  step.spec = spec;
  for (int i = 0; i < spec.operands_size(); ++i) {
    std::fill(step.operands.begin() + i, step.operands.end(), checked(spec.operands(i)));
    const Step& operand = steps_[spec.operands(i)];
    if ((operand.spec.type() == v1::Step::TEXT) != (spec.op() == v1::Step::LENGTH))
      reject_argument("an operand of the program has the wrong type");
    if (operand.field != kNoField && operand.field != step.field)
      step.field = step.field == kNoField ? operand.field : kSeveralFields;
  }
  const auto [a, b, c] = step.operands;
  switch (spec.op()) {
    case v1::Step::CONSTANT:
      step.bounds = {spec.constant(), spec.constant(), !spec.has_constant()};
      step.out->values.fill(spec.constant());
      step.out->nulls.fill(!spec.has_constant());
      break;
    case v1::Step::FIELD:
      step.bounds = open_field(step.spec);
      step.field = size();
      break;
    case v1::Step::LOWEST: step.field = kSeveralFields; break;  // no zone map bounds it
    case v1::Step::MATCHES:
      for (size_t i = 0; i < snapshot_.segment_count(); ++i)
        context_.memory->reserve(snapshot_.segment(i).max_doc() / 8, "expressions");
      step.query = compile_aggregation_filter(spec.query(), context_);
      step.bounds = {0, 1, false};
      step.field = kSeveralFields;
      break;
    case v1::Step::LENGTH:
      step.bounds = {0, UINT16_MAX, bounds(a).may_be_null};
      step.field = kSeveralFields;
      break;
    default: step.bounds = bounds_of_operation(spec, bounds(a), bounds(b), bounds(c));
  }
  steps_.push_back(std::move(step));
}

// Resolves the name. An unmapped or hidden field gets the empty name, which no column has.
StepBounds Program::open_field(v1::Step& spec) const {
  const FieldDef* field = context_.schema().find(spec.field());
  // Another search may load its fielddata meanwhile, which the bounds and the ordinals would lack.
  if (field != nullptr && !field->has_column()) fail_unsupported("the field has no doc values [" + spec.field() + "]");
  spec.set_field(field == nullptr ? "" : field->name);
  const auto kind = std::array{Column::Kind::kLong, Column::Kind::kDouble, Column::Kind::kOrdinal}[spec.type()];
  auto require_kind = [&](Column::Kind actual) {
    if (actual != kind) fail_unsupported("the field has another type [" + spec.field() + "]");
  };
  // The mapping comes first, because a column may exist only for hidden documents.
  if (field != nullptr) require_kind(field->column_kind());
  StepBounds all{INT64_MAX, INT64_MIN, false};
  for (size_t i = 0; i < snapshot_.segment_count(); ++i) {
    const Column* column = snapshot_.segment(i).column(spec.field());
    all.may_be_null |= column == nullptr || column->docs_with_value < column->max_doc;
    if (column == nullptr) continue;
    require_kind(column->kind);
    all.min = std::min(all.min, normalized(*column, column->min));
    all.max = std::max(all.max, normalized(*column, column->max));
  }
  // The bounds choose arrays, so the memory of a request would tell hidden values.
  if (hides_documents_) return {};
  return all.min > all.max ? StepBounds{0, 0, true} : all;
}

std::optional<uint32_t> Program::only_field(uint32_t step) const noexcept {
  return steps_[step].field < size() ? std::optional(steps_[step].field) : std::nullopt;
}

std::span<const StepBounds> Program::bounds_where(uint32_t field, CodeBounds codes) {
  CancellationScope::spend(size());
  const Column& of = *column(field);
  for (uint32_t i = 0; i < size(); ++i) {
    const auto [a, b, c] = steps_[i].operands;
    if (i == field && !hides_documents_)
      narrowed_[i] = {normalized(of, of.value_of(codes.least)), normalized(of, of.value_of(codes.greatest)), false};
    else if (i != field && steps_[i].field == field)
      narrowed_[i] = bounds_of_operation(spec(i), narrowed_[a], narrowed_[b], narrowed_[c]);
    else
      narrowed_[i] = bounds(i);
  }
  return narrowed_;
}

void Program::tabulate(uint32_t number, uint64_t rows) {
  constexpr uint64_t kMaxValues = 32 * kProgramRows, kRowsPerValue = 16;
  const uint32_t source = only_field(number).value_or(number);
  const uint64_t span = bounds(source).span();
  if (source == number || span >= std::min(kMaxValues, rows / kRowsPerValue)) return;
  const uint64_t batches = (span + 1) / kProgramRows + 1;
  context_.memory->reserve(batches * sizeof(StepValues), "expressions");
  static constexpr std::array<uint32_t, kProgramRows> kAnyDocs{};
  Step& field = steps_[source];
  std::vector<int64_t> values;
  std::vector<uint8_t> nulls;
  try {
    for (uint64_t from = 0; from < batches * kProgramRows; from += kProgramRows) {
      begin_batch(kAnyDocs);
      field.batch = batch_;
      for (uint32_t i = 0; i < kProgramRows; ++i) {
        field.out->values[i] = field.bounds.min + static_cast<int64_t>(std::min(from + i, span));
        field.out->nulls[i] = from + i > span && field.bounds.may_be_null;
      }
      const StepValues& batch = evaluate(number);
      values.insert(values.end(), batch.values.begin(), batch.values.end());
      nulls.insert(nulls.end(), batch.nulls.begin(), batch.nulls.end());
    }
    steps_[number].table = std::move(values);
    steps_[number].table_nulls = std::move(nulls);
  } catch (const Error&) {  // a value overflows, which perhaps no match has
  }
}

void Program::read_table(Step& step) {
  const StepValues& field = evaluate(step.field);
  const uint64_t min = static_cast<uint64_t>(bounds(step.field).min), last = bounds(step.field).span() + 1;
  const size_t rows = docs_.size();
  std::array<uint32_t, kProgramRows> places;
  find_places(field, min, last, rows, places.data());
  auto read = [&](const auto* table, auto* out) {
    for (size_t i = 0; i < rows; ++i) out[i] = table[places[i]];
  };
  read(step.table.data(), step.out->values.data());
  if (step.bounds.may_be_null) read(step.table_nulls.data(), step.out->nulls.data());
}

void Program::begin_segment(size_t segment) {
  if (std::exchange(segment_, segment) == segment) return;
  for (Step& step : steps_) {
    if (step.spec.op() == v1::Step::FIELD) step.column = snapshot_.segment(segment).column(step.spec.field());
    if (step.spec.op() == v1::Step::LOWEST) {
      const Column* of = snapshot_.segment(segment).column(step.spec.field());
      step.lowest_of = of != nullptr && (of->kind == Column::Kind::kOrdinal) == step.spec.has_term() ? of : nullptr;
      if (step.lowest_of != nullptr && step.spec.has_term()) step.ordinal = of->terms.find(step.spec.term());
    }
    step.matches.reset();
  }
}

const StepValues& Program::evaluate(uint32_t number) {
  Step& step = steps_[number];
  if (step.batch == batch_) return *step.out;
  const DepthGuard guard("the program");
  CancellationScope::spend(docs_.size());
  const auto [a, b, c] = step.operands;
  switch (step.spec.op()) {
    case v1::Step::CONSTANT: break;
    case v1::Step::FIELD: read_field(step); break;
    case v1::Step::LOWEST: read_lowest(step); break;
    case v1::Step::MATCHES: read_matches(step); break;
    case v1::Step::LENGTH: read_lengths(step); break;
    default:
      if (step.spec.op() == v1::Step::FLOOR_DIVIDE && try_fill_constant(number)) break;
      if (!step.table.empty())
        read_table(step);
      else if (!apply_operation(step.spec, step.bounds, evaluate(a), evaluate(b), evaluate(c), docs_.size(), *step.out))
        fail_unsupported("the result of an expression is out of range");
  }
  step.batch = batch_;
  return *step.out;
}

bool Program::try_fill_constant(uint32_t number) {
  const std::optional<uint32_t> field = only_field(number);
  // A field that is read already may have the values of `tabulate`, and not those of the documents.
  if (!field || docs_.empty() || steps_[*field].batch == batch_) return false;
  const Column* of = column(*field);
  if (of == nullptr || !of->is_dense() || of->kind == Column::Kind::kOrdinal) return false;
  const StepBounds known = bounds_where(*field, of->zones->of_docs(docs_.front(), docs_.back()))[number];
  if (!known.is_constant()) return false;
  std::fill_n(steps_[number].out->values.begin(), docs_.size(), known.min);
  std::fill_n(steps_[number].out->nulls.begin(), docs_.size(), 0);
  return true;
}

void Program::read_field(Step& step) const {
  StepValues& out = *step.out;
  const size_t rows = docs_.size();
  if (step.bounds.may_be_null) std::fill_n(out.nulls.begin(), rows, step.column == nullptr);
  if (step.column == nullptr) return;
  const Column& column = *step.column;
  auto* codes = reinterpret_cast<uint64_t*>(out.values.data());
  if (!column.multi_valued()) column.codes.gather(docs_, codes);
  if (!column.is_dense()) {
    ColumnCursor cursor(column);
    for (size_t i = 0; i < rows; ++i) {
      const auto [begin, end] = cursor.indexes_of(docs_[i]);
      if (end - begin > 1) fail_unsupported("a document has several values of the field [" + step.spec.field() + "]");
      out.nulls[i] = begin == end && step.bounds.may_be_null;
      if (column.multi_valued()) codes[i] = begin == end ? 0 : cursor.code_at(begin);
    }
  }
  if (const auto base = static_cast<uint64_t>(column.base); base != 0) {
    for (size_t i = 0; i < rows; ++i) codes[i] += base;
  }
  if (column.kind == Column::Kind::kDouble && column.min < 0) {
    for (size_t i = 0; i < rows; ++i) out.values[i] = normalized(column, out.values[i]);
  }
}

void Program::read_lowest(Step& step) const {
  StepValues& out = *step.out;
  const size_t rows = docs_.size();
  std::fill_n(out.nulls.begin(), rows, step.lowest_of == nullptr);
  if (step.lowest_of == nullptr) return;
  const Column& column = *step.lowest_of;
  auto* codes = reinterpret_cast<uint64_t*>(out.values.data());
  if (column.is_dense()) {
    column.codes.gather(docs_, codes);
  } else {
    ColumnCursor cursor(column);
    for (size_t i = 0; i < rows; ++i) {
      const auto [begin, end] = cursor.indexes_of(docs_[i]);
      out.nulls[i] = begin == end;
      codes[i] = begin == end ? 0 : cursor.code_at(begin);
    }
  }
  const Column::Kind kind = column.kind;
  const auto base = static_cast<uint64_t>(column.base);
  const int64_t wanted = step.ordinal ? int64_t{*step.ordinal} : -1;
  for (size_t i = 0; i < rows; ++i) {
    const auto value = static_cast<int64_t>(codes[i] + base);
    out.values[i] = exact_step_value(kind == Column::Kind::kOrdinal ? value == wanted : as_double(kind, value));
  }
}

void Program::read_matches(Step& step) const {
  static const Deadline kNever;  // a negation of too few matches would be too many
  if (!step.matches) step.matches.emplace(*step.query, snapshot_, segment_, kNever);
  if (std::ranges::is_sorted(docs_))
    step.matches->load(docs_);
  else
    step.matches->load_all();
  for (size_t i = 0; i < docs_.size(); ++i) step.out->values[i] = step.matches->get(docs_[i]);
}

void Program::read_lengths(Step& step) {
  const StepValues& texts = evaluate(step.operands[0]);
  step.out->nulls = texts.nulls;
  const Column* of = column(step.operands[0]);
  if (of == nullptr || of->terms.size() == 0) return;  // a null row has the ordinal 0
  const auto& lengths = static_cast<const TermLengths&>(of->index(ColumnIndex::kTermLengths, TermLengths::create));
  for (size_t i = 0; i < docs_.size(); ++i) step.out->values[i] = lengths.by_ordinal[texts.values[i]];
}

}  // namespace diagon
