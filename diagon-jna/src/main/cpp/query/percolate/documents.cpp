#include "query/percolate/documents.h"

#include <algorithm>
#include <array>

#include "base/message_fields.h"
#include "query/compiler.h"
#include "query/percolate/needed_terms.h"
#include "segment/write_buffer.h"

namespace diagon {
namespace {

// Adds the document to the buffer. Its unmapped fields matter only if stored queries may use them, or a dynamic
// template may copy them. Then the schema gets them, as if the document was indexed.
void add_document(const std::string& source, size_t max_fields, std::shared_ptr<const Schema>& schema,
                  WriteBuffer& buffer) {
  constexpr size_t kMaxDepth = 50, kMaxNested = 10'000;
  ParseOptions options{{max_fields, kMaxDepth}, kMaxNested};
  StoredDocument document{"_temp_id", "", source, ""};
  document.seq_no = -2;  // OpenSearch's number for a document that no shard has indexed
  size_t rounds = 0;
  for (v1::IndexMapping missing; !buffer.add(*schema, document, options, missing); missing.Clear()) {
    if (++rounds > 2 * kMaxDepth) reject_argument("dynamic templates do not map the fields of the document");
    options.leave_unmapped =
        !schema->settings().unmapped_percolator_fields_as_text() && schema->mapping().dynamic_templates().empty();
    if (!options.leave_unmapped) schema = with_fields(*schema, missing);
  }
}

// Releases what one stored query has reserved. Otherwise thousands of small queries would add up to the limit.
class ReservationScope {
 public:
  explicit ReservationScope(MemoryBudget& memory) : memory_(memory), before_(memory.used()) {}
  ~ReservationScope() { memory_.release(memory_.used() - std::min(before_, memory_.used())); }

 private:
  MemoryBudget& memory_;
  uint64_t before_;
};

}  // namespace

PercolatedDocuments::PercolatedDocuments(const QueryContext& outer,
                                         const google::protobuf::RepeatedPtrField<std::string>& documents) {
  std::shared_ptr<const Schema> schema(std::shared_ptr<const Schema>(), &outer.schema());  // not owned
  constexpr size_t kMaxNewFields = 5000;  // each one may cost a new schema
  WriteBuffer buffer;
  for (int i = 0; i < documents.size(); ++i) {
    try {
      add_document(documents[i], outer.schema().field_count() + kMaxNewFields, schema, buffer);
    } catch (const Error& error) {
      if (error.code() != ErrorCode::kMapperParsing) throw;
      throw Error(ErrorCode::kQueryShard, "failed to create query: " + std::string(error.what()), error);
    }
    outer.deadline->expired();  // fails if the request was cancelled
  }
  outer.memory->reserve(2 * buffer.memory_bytes(), "percolated documents");
  snapshot_ = buffer.snapshot(schema);
  const auto& core = snapshot_->segments()[0].core();
  auto add = [&](const SegmentFields& fields) {
    constexpr uint64_t kBytesPerNumber = 65 * sizeof(uint64_t);  // see NeededTerms
    for (std::string_view name : fields.column_names())
      outer.memory->reserve(fields.column(name)->value_count * kBytesPerNumber, "percolated documents");
    add_terms(fields, terms_);
  };
  add(core->fields());
  for (const NestedDocuments& nested : core->nested()) add(nested.fields);
  context_ = std::make_unique<const QueryContext>(QueryContext{*snapshot_, outer.now_millis, nullptr, 0, outer.memory,
                                                               outer.deadline, nullptr, nullptr, nullptr,
                                                               UnmappedFields::kMatchNothing});
}

PercolatedDocuments& PercolatedDocuments::of(const QueryContext& context, const v1::PercolateQuery& query) {
  if (query.documents().empty()) throw Error(ErrorCode::kIllegalState, "no document to percolate");
  v1::PercolateQuery key;
  merge_field(query.documents(), *key.mutable_documents());
  auto& known = context.percolated[key.SerializeAsString()];
  if (known == nullptr) known = std::make_shared<PercolatedDocuments>(context, query.documents());
  return *known;
}

PercolatedDocuments::Queries& PercolatedDocuments::queries(const SegmentReader& segment, const FieldDef& field) {
  const Column* stored = segment.column(field.name);
  auto [at, added] = queries_.try_emplace(stored);
  Queries& result = at->second;
  if (!added || stored == nullptr) return result;
  const InvertedField* index = segment.inverted(field.query_terms->name);
  const Column* counts = segment.column(field.term_count->name);
  if (index == nullptr || counts == nullptr) return result;
  result.queries = stored;
  uint64_t bytes = segment.max_doc() * sizeof(uint32_t);
  context_->memory->reserve(bytes, "percolate");
  std::vector<uint32_t> found(segment.max_doc());  // by query: how many of its terms the documents have
  auto add = [&](std::string_view term) {
    auto postings = index->find(term);
    if (!postings) return;
    auto cursor = index->postings(*postings);
    for (uint32_t doc = cursor->next(); doc != kNoMoreDocs; doc = cursor->next()) {
      if (++found[doc] == std::max<int64_t>(counts->first_value(doc), 1)) result.candidates.push_back(doc);
    }
  };
  for (uint64_t term : terms_) add(index_term(term));
  add(kAnyDocument);
  context_->memory->release(bytes);
  if (const BitSet* live = segment.live_docs())
    std::erase_if(result.candidates, [live](uint32_t doc) { return !live->get(doc); });
  std::sort(result.candidates.begin(), result.candidates.end());
  return result;
}

float PercolatedDocuments::score(Queries& queries, uint32_t candidate) {
  int64_t ordinal = queries.queries->first_value(candidate);
  auto [at, added] = queries.scores.try_emplace(ordinal, -1.0f);
  if (!added) return at->second;
  if (++evaluated_ % 64 == 0) context_->deadline->expired();  // fails if the request was cancelled
  const std::string bytes = queries.queries->term(ordinal);
  v1::Query query;
  query.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()));
  const ReservationScope scope(*context_->memory);
  auto weight = compile(query, *context_, true);  // scorers refer to it
  auto scorer = weight->scorer(0);
  if (scorer == nullptr) return -1;
  std::array<uint32_t, kBatch> docs;
  std::array<double, kBatch> scores;
  for (uint32_t from = 0, max_doc = snapshot_->segment(0).max_doc(); from < max_doc;) {
    uint32_t count = scorer->next_batch(from, max_doc, docs.data(), scores.data());
    for (uint32_t i = 0; i < count; ++i) at->second = std::max(at->second, static_cast<float>(scores[i]));
  }
  return at->second;
}

std::vector<uint32_t> PercolatedDocuments::matches(const v1::Query& query) const {
  std::vector<uint32_t> docs;
  const ReservationScope scope(*context_->memory);
  auto weight = compile(query, *context_, false);
  auto scorer = weight->scorer(0);
  if (scorer == nullptr) return docs;
  for (uint32_t doc = scorer->seek(0); doc != kNoMoreDocs; doc = scorer->advance(doc + 1)) docs.push_back(doc);
  return docs;
}

bool PercolatedDocuments::read_query(const SegmentReader& segment, const FieldDef& field, uint32_t doc,
                                     v1::Query& query) {
  const Column* stored = segment.column(field.name);
  if (stored == nullptr || !stored->has_value(doc)) return false;
  const std::string bytes = stored->term(stored->first_value(doc));
  return query.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()));
}

const FieldDef& percolator_field(const QueryContext& context, const v1::PercolateQuery& query) {
  const FieldDef* field = context.schema().find(query.field());
  if (field == nullptr) throw Error(ErrorCode::kQueryShard, "field [" + query.field() + "] does not exist");
  if (field->type != v1::PERCOLATOR) {
    throw Error(ErrorCode::kQueryShard, "expected field [" + query.field() +
                                            "] to be of type [percolator], but is of type [" + field->type_name() +
                                            "]");
  }
  return *field;
}

}  // namespace diagon
