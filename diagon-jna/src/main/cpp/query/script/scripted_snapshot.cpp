#include "query/script/scripted_snapshot.h"
#include <map>
#include <numeric>
#include "columns/column_writer.h"
#include "mapping/schema.h"
#include "query/hit_scores.h"
#include "query/script/script_results.h"
#include "segment/term_table.h"

namespace diagon {
namespace {

constexpr uint64_t kValueBytes = 32, kTermBytes = 96;  // while a column is built

// Collects the results of a script for one segment.
class ColumnBuilder {
 public:
  ColumnBuilder(const FieldDef& field, MemoryBudget& memory) : field_(field), memory_(memory) {}
  ~ColumnBuilder() { memory_.release(reserved_); }

  void add(std::span<const uint32_t> docs, v1::ScriptValues values) {
    const ScriptResults results(std::move(values), field_.column_kind(), docs.size());
    reserve(results.values().size() * kValueBytes);
    std::vector<int64_t> terms;
    for (const std::string& text : results.texts()) terms.push_back(number_of(text));
    auto add_value = [&](size_t i, int64_t value) {
      values_.push_back({docs[i], field_.is_keyword() ? terms[static_cast<size_t>(value)] : value});
    };
    each_value(&results, docs, add_value, [](size_t) {});
  }

  // block: has the values of docs[i] under the number i; null: they have none.
  void add(std::span<const uint32_t> docs, const Column* block) {
    if (block == nullptr) return;
    reserve(block->value_count * kValueBytes);
    std::vector<uint32_t> all(docs.size());
    std::iota(all.begin(), all.end(), 0u);
    auto add_value = [&](size_t i, int64_t value) {
      values_.push_back({docs[i], block->kind == Column::Kind::kOrdinal ? number_of(block->term(value)) : value});
    };
    each_value(block, all, add_value, [](size_t) {});
  }

  ColumnInMemory finish(uint32_t max_doc) {
    memory_.reserve(reserved_ / 2 + uint64_t{max_doc} * sizeof(uint32_t), "script");
    std::vector<std::string_view> dictionary;
    std::vector<int64_t> ordinals(terms_.size());
    for (uint32_t number : terms_.sorted()) {
      ordinals[number] = static_cast<int64_t>(dictionary.size());
      dictionary.push_back(terms_.term(number));
    }
    if (!ordinals.empty()) {
      for (DocValue& each : values_) each.value = ordinals[static_cast<size_t>(each.value)];
    }
    return {field_.column_kind(), std::move(values_), dictionary, max_doc, ColumnWriter::Sorts::kNo};
  }

 private:
  int64_t number_of(const std::string& term) {
    const size_t known = terms_.size();
    const uint32_t number = terms_.intern(term);
    if (number == known) reserve(kTermBytes + term.size());
    return number;
  }
  void reserve(uint64_t bytes) {
    memory_.reserve(bytes, "script");
    reserved_ += bytes;
  }

  const FieldDef& field_;
  MemoryBudget& memory_;
  std::vector<DocValue> values_;  // a text has its number in terms_
  TermTable terms_;
  uint64_t reserved_ = 0;
};

}  // namespace

class ScriptedSnapshot::Reader final : public SegmentReader {
 public:
  explicit Reader(const SegmentReader& plain) : plain_(plain) {}

  void add(const std::string& field, ColumnInMemory column) { columns_[field] = std::move(column); }
  const Column* column(std::string_view field) const override {
    auto own = columns_.find(field);
    return own != columns_.end() ? own->second.column.get() : plain_.column(field);
  }

  uint32_t max_doc() const override { return plain_.max_doc(); }
  uint32_t live_doc_count() const override { return plain_.live_doc_count(); }
  uint32_t counted_docs() const override { return plain_.counted_docs(); }
  const BitSet* live_docs() const override { return plain_.live_docs(); }
  const InvertedField* inverted(std::string_view field) const override { return plain_.inverted(field); }
  const VectorField* vectors(std::string_view field) const override { return plain_.vectors(field); }
  void load_fielddata(const FieldDef& field) const override { plain_.load_fielddata(field); }
  std::optional<uint32_t> find_id(std::string_view id) const override { return plain_.find_id(id); }
  std::string id_of(uint32_t doc) const override { return plain_.id_of(doc); }
  int64_t seq_no_of(uint32_t doc) const override { return plain_.seq_no_of(doc); }
  StoredDocument document(uint32_t doc, bool with_source) const override { return plain_.document(doc, with_source); }
  std::span<const uint32_t> parents() const override { return plain_.parents(); }
  std::span<const uint32_t> nested_starts() const override { return plain_.nested_starts(); }

 private:
  const SegmentReader& plain_;
  std::map<std::string, ColumnInMemory, std::less<>> columns_;
};

ScriptedSnapshot::ScriptedSnapshot(const QueryContext& context)
    : plain_(context.snapshot), context_{*this,          context.now_millis, context.statistics, context.max_buckets,
                                         context.memory, context.deadline,   context.nested,     context.query} {
  context_.derived = context.derived;
  context_.rules = context.rules;
  for (size_t i = 0; i < plain_.segment_count(); ++i) segments_.push_back(std::make_unique<Reader>(plain_.segment(i)));
}

ScriptedSnapshot::~ScriptedSnapshot() = default;

template <typename AddBlock>
const FieldDef& ScriptedSnapshot::compute(FieldDef definition, const std::vector<std::vector<uint32_t>>& docs,
                                          AddBlock&& add_block) {
  auto field = std::make_shared<FieldDef>(std::move(definition));
  field->indexed = false;
  field->nested = context_.nested;
  context_.request_fields[field->name] = field;
  for (size_t segment = 0; segment < docs.size(); ++segment) {
    if (docs[segment].empty()) continue;
    ColumnBuilder column(*field, *context_.memory);
    for (std::span<const uint32_t> left = docs[segment]; !left.empty();) {
      auto block = left.first(std::min<size_t>(left.size(), kSmallScriptBlock));
      add_block(segment, block, column);
      left = left.subspan(block.size());
    }
    segments_[segment]->add(field->name, column.finish(segments_[segment]->max_doc()));
  }
  return *field;
}

const FieldDef& ScriptedSnapshot::add(const v1::ScriptField& spec, const Script& script,
                                      const std::vector<std::vector<uint32_t>>& docs, const QueryContext* hits) {
  const QueryContext& read = script.context();
  HitScores scores(read, script.needs_scores() ? hits : nullptr);
  size_t current = SIZE_MAX;
  return compute(field_of_results(spec, context_), docs, [&](size_t segment, auto block, ColumnBuilder& column) {
    if (std::exchange(current, segment) != segment) scores.begin_segment(segment);
    v1::ScriptValues values = script.values(segment, block, scores.of(block));
    if (read.nested == context_.nested) return column.add(block, std::move(values));
    const NestedParents parents(read.snapshot, segment, *read.nested, context_.nested);
    std::vector<uint32_t> owners;
    for (uint32_t doc : block) owners.push_back(parents.parent_of(doc));
    column.add(owners, std::move(values));
  });
}

void ScriptedSnapshot::add(const DerivedField& derived, const std::vector<std::vector<uint32_t>>& docs) {
  compute(derived.field(), docs, [&](size_t segment, auto block, ColumnBuilder& column) {
    if (derived.field().has_column())
      column.add(block, derived.index(segment, block)->snapshot->segment(0).column(derived.field().name));
  });
}

const SegmentReader& ScriptedSnapshot::segment(size_t i) const { return *segments_[i]; }

const GlobalOrdinals& ScriptedSnapshot::ordinals(std::string_view field) const {
  if (!context_.request_fields.contains(std::string(field))) return plain_.ordinals(field);
  return ordinals_.get(field, [this](std::string_view name) {
    std::vector<const Column*> columns;
    for (const auto& segment : segments_) columns.push_back(segment->column(name));
    return columns;
  });
}

}  // namespace diagon
