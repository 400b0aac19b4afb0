#include "query/script/script_call.h"
#include <bit>
#include "columns/column.h"
#include "query/knn_search.h"
#include "query/nested_objects.h"
#include "query/scorers/term_scorer.h"
#include "vectors/vector_field.h"

namespace diagon {

ScriptCall::ScriptCall(const QueryContext& context, size_t segment, std::span<const uint32_t> docs)
    : diagon_script_call{}, context_(context), segment_(segment), docs_(docs) {
  count = static_cast<int64_t>(docs.size());
}

void ScriptCall::Values::add(std::string_view text) {
  values.push_back(reinterpret_cast<int64_t>(text.data()));
  values.push_back(static_cast<int64_t>(text.size()));
}

diagon_script_column ScriptCall::read(const std::string& name, uint32_t from, uint32_t length,
                                      StoredFieldReader read_stored) {
  if (from >= docs_.size() || length > docs_.size() - from)
    throw Error(ErrorCode::kIllegalArgument, "no such document in the block [" + std::to_string(from) + "]");
  auto docs = docs_.subspan(from, length);
  if (!arguments.empty()) {
    if (name != "..arguments") reject_argument("the script has no document here");
    Values& out = columns_.emplace_back();
    const auto width = static_cast<uint32_t>(arguments.size() / docs_.size());
    for (uint32_t i = 0; i <= length; ++i) out.offsets.push_back(i * width);
    for (double each : arguments.subspan(from * width, length * width))
      out.values.push_back(std::bit_cast<int64_t>(each));
    return {v1::ValueFormat::DOUBLE, out.offsets.data(), out.values.data()};
  }
  if (name.starts_with("..type\n")) return read_type(name.substr(name.find('\n') + 1), length);
  if (name.starts_with("..stored\n")) {
    std::string field = name.substr(name.find('\n') + 1);
    if (const FieldDef* mapped = context_.schema().find(field))
      field = mapped->name;
    else if (field != "_id" && field != "_routing")
      return {};
    source_ = {};
    for (uint32_t doc : docs) source_.add_copy(read_stored(context_, field, context_.snapshot.base_of(segment_) + doc));
    return {v1::ValueFormat::STRING, nullptr, source_.values.data()};
  }
  if (name.starts_with("..")) {
    Values& out = columns_.emplace_back();
    read_term_statistic(name, docs, out);
    return {v1::ValueFormat::LONG, nullptr, out.values.data()};
  }
  if (name == "_source") {
    source_ = {};
    for (uint32_t doc : docs) source_.add_copy(source_of(doc));
    return {v1::ValueFormat::STRING, nullptr, source_.values.data()};
  }
  if (name == "_id" || name == "_index" || name == "_seq_no" || name == "_doc") {
    check_id_fielddata(context_, name);
    Values& out = columns_.emplace_back();
    auto kind = read_metadata(name, docs, out);
    return {kind, nullptr, out.values.data()};
  }
  const FieldDef* field = context_.schema().find(name);
  if (field == nullptr) return {};
  if (field->vector) {
    Values& out = columns_.emplace_back();
    read_vectors(*field, docs, out);
    return {v1::ValueFormat::DOUBLE, out.offsets.data(), out.values.data()};
  }
  field = &require_doc_values(context_, *field);
  if (field->is_range() || field->type == v1::GEO_SHAPE || field->type == v1::FLAT_OBJECT)
    throw Error(ErrorCode::kIllegalArgument, "scripts can not read fields of type [" + field->type_name() + "]");
  Values& out = columns_.emplace_back();
  // The host takes the values of a text as addresses, so it must never get the numbers of another kind of column.
  read_column(context_.snapshot.segment(segment_).column_of_kind(field->name, field->column_kind()), docs, out);
  return {field->value_format().kind(), out.offsets.empty() ? nullptr : out.offsets.data(), out.values.data()};
}

v1::ValueFormat::Kind ScriptCall::read_metadata(const std::string& field, std::span<const uint32_t> docs,
                                                Values& out) const {
  const SegmentReader& reader = context_.snapshot.segment(segment_);
  if (field == "_id" || field == "_index") {
    for (uint32_t doc : docs) out.add_copy(field == "_id" ? reader.id_of(doc) : context_.snapshot.name().index);
    return v1::ValueFormat::STRING;
  }
  for (uint32_t doc : docs)
    out.values.push_back(field == "_doc" ? context_.snapshot.base_of(segment_) + doc : reader.seq_no_of(doc));
  return v1::ValueFormat::LONG;
}

// Each document has the name of the type. That of a vector field is float[] or byte[].
diagon_script_column ScriptCall::read_type(const std::string& name, uint32_t length) {
  const FieldDef* field = context_.schema().find(name);
  if (field == nullptr) return {};
  Values& out = columns_.emplace_back();
  std::string& type = out.texts.emplace_back(field->type_name());
  if (field->vector) type = field->vector->data_type == v1::VectorMapping::FLOAT ? "float[]" : "byte[]";
  for (uint32_t i = 0; i < length; ++i) out.add(type);
  return {v1::ValueFormat::STRING, nullptr, out.values.data()};
}

// The name has three lines: ..termFreq, ..totalTermFreq or ..sumTotalTermFreq, the field, and the term.
void ScriptCall::read_term_statistic(std::string_view name, std::span<const uint32_t> docs, Values& out) const {
  const size_t first = name.find('\n'), second = name.find('\n', first + 1);
  if (second == std::string_view::npos) reject_argument("No field found for [" + std::string(name) + "] in mapping");
  const std::string_view statistic = name.substr(0, first), field = name.substr(first + 1, second - first - 1);
  out.values.resize(docs.size());
  for (size_t segment = 0; segment < context_.snapshot.segment_count(); ++segment) {
    const InvertedField* inverted = context_.snapshot.segment(segment).inverted(field);
    if (inverted == nullptr) continue;
    const auto term = inverted->find(name.substr(second + 1));
    if (statistic != "..termFreq") {
      const uint64_t sum = statistic != "..totalTermFreq" ? inverted->sum_total_term_freq
                           : term                         ? term->total_term_freq
                                                          : 0;
      for (int64_t& value : out.values) value += static_cast<int64_t>(sum);
    } else if (term && segment == segment_) {
      static const Bm25 unused(1, 1);
      TermScorer postings(inverted->postings(*term), nullptr, unused, 0.0f);
      for (size_t i = 0; i < docs.size(); ++i)
        out.values[i] = postings.seek(docs[i]) == docs[i] ? static_cast<int64_t>(postings.frequency()) : 0;
    }
  }
}

// The values of a document are the elements of its vector, in their order.
void ScriptCall::read_vectors(const FieldDef& field, std::span<const uint32_t> docs, Values& out) {
  const VectorField* vectors = vectors_of(context_.snapshot.segment(segment_), field);
  std::vector<float> elements(field.vector->values());
  context_.memory->reserve(docs.size() * elements.size() * 2 * sizeof(int64_t), "script");
  reserved_ += docs.size() * elements.size() * 2 * sizeof(int64_t);
  out.offsets.push_back(0);
  for (uint32_t doc : docs) {
    if (auto ordinal = vectors == nullptr ? std::nullopt : vectors->ordinal(doc)) {
      decode_vector(*field.vector, vectors->values(*ordinal), elements.data());
      for (float element : elements) out.values.push_back(std::bit_cast<int64_t>(static_cast<double>(element)));
    }
    out.offsets.push_back(static_cast<uint32_t>(out.values.size()));
  }
}

void ScriptCall::read_column(const Column* column, std::span<const uint32_t> docs, Values& out) {
  if (column == nullptr || !column->is_dense()) out.offsets.resize(docs.size() + 1);
  if (column == nullptr) return;
  if (!column->is_dense()) {
    ColumnCursor cursor(*column);
    uint64_t sum = 0;  // a block may have one document thousands of times
    for (size_t i = 0; i < docs.size(); ++i) {
      const auto [begin, end] = cursor.indexes_of(docs[i]);
      if ((sum += end - begin) > INT32_MAX) throw std::bad_alloc();
      out.offsets[i + 1] = static_cast<uint32_t>(sum);
    }
  }
  size_t total = out.offsets.empty() ? docs.size() : out.offsets.back();
  context_.memory->reserve(total * 2 * sizeof(int64_t), "script");
  reserved_ += total * 2 * sizeof(int64_t);
  if (column->kind == Column::Kind::kOrdinal) {
    // The last term of each remainder of ordinals. The host decodes the texts at one address once.
    std::vector<std::pair<int64_t, std::string_view>> terms(
        std::bit_ceil(std::min<size_t>(column->terms.size(), docs.size())), {-1, {}});
    out.values.reserve(2 * total);
    auto add = [&](size_t, int64_t ordinal) {
      auto& known = terms[static_cast<size_t>(ordinal) & (terms.size() - 1)];
      if (known.first != ordinal) {
        known = {ordinal, out.texts.emplace_back(column->term(ordinal))};
        context_.memory->reserve(known.second.size(), "script");
        reserved_ += known.second.size();
      }
      out.add(known.second);
    };
    each_value(column, docs, add, [](size_t) {});
    return;
  }
  out.values.resize(total);
  int64_t* next = out.values.data();
  each_value(
      column, docs, [&](size_t, int64_t value) { *next++ = value; }, [](size_t) {});
  if (column->kind != Column::Kind::kDouble) return;
  for (int64_t& value : out.values) value ^= (value >> 63) & INT64_MAX;  // from_sortable, as vector instructions
}

std::string ScriptCall::source_of(uint32_t doc) const {
  std::string source = context_.snapshot.segment(segment_).document(doc, true).source;
  if (context_.nested == nullptr) return source;
  NestedObjects objects(context_);
  v1::FetchedDocument identity;
  objects.identify(segment_, doc, identity);
  return objects.with_path(objects.read(source, identity));
}

}  // namespace diagon
