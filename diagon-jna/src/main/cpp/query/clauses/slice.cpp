// Divides documents as OpenSearch does: by a hash of their ids, or of the numbers in a field.
#include <numeric>

#include "base/hash.h"
#include "query/clauses/clauses.h"
#include "query/scorers/batch.h"
#include "segment/stored_fields.h"

namespace diagon {
namespace {

class SliceScorer final : public WindowScorer {
 public:
  // field: null stands for _id.
  SliceScorer(const SegmentReader& reader, const FieldDef* field, uint32_t id, uint32_t max)
      : WindowScorer(reader.max_doc(), reader.max_doc() / max, 64),
        reader_(reader),
        field_(field),
        id_(static_cast<int32_t>(id)),
        max_(static_cast<int32_t>(max)) {}

  // Listing tests every document, so nearly any query leads.
  Work work() const override { return {.list = max_doc() * kTermSeekWork, .test = kTermSeekWork}; }

 protected:
  void evaluate(uint32_t from, uint32_t to, uint64_t* words) override {
    std::array<uint32_t, kBatch> docs;
    std::iota(docs.begin(), docs.begin() + (to - from), from);
    for (uint32_t doc : std::span(docs).first(keep_matches(docs.data(), to - from)))
      words[(doc - from) / 64] |= uint64_t{1} << (doc % 64);
  }
  uint32_t keep_matches(uint32_t* docs, uint32_t count) override {
    if (field_ == nullptr) {
      const StoredFieldsReader* stored = reader_.stored_fields();
      const IdHashes* hashes = stored == nullptr ? nullptr : &stored->id_hashes();
      return keep_if(docs, nullptr, count, [&](uint32_t i) {
        return is_in(hashes == nullptr ? slice_hash(reader_.id_of(docs[i])) : hashes->of(docs[i]));
      });
    }
    std::array<bool, kBatch> found;
    std::fill_n(found.begin(), count, false);
    each_value(
        reader_.column(field_->name), {docs, count},
        [&](size_t i, int64_t value) { found[i] |= is_in(mix_bits(static_cast<uint64_t>(value))); },
        [&](size_t i) { found[i] = is_in(0); });
    return keep_if(docs, nullptr, count, [&](uint32_t i) { return found[i]; });
  }

 private:
  bool is_in(uint64_t hash) const {
    const int32_t rest = static_cast<int32_t>(hash) % max_;
    return rest + (rest < 0 ? max_ : 0) == id_;
  }

  const SegmentReader& reader_;
  const FieldDef* field_;
  int32_t id_, max_;
};

}  // namespace

WeightPtr compile_slice(Compiler& compiler, const v1::SliceQuery& query) {
  if (query.max() < 2 || query.max() > INT32_MAX || query.id() >= query.max())
    reject_argument("max must be greater than 1, and id smaller than max");
  const FieldDef* field = nullptr;
  if (!query.field().empty() && !is_computed(query.field())) {
    field = compiler.context().schema().find(query.field());
    if (field == nullptr) reject_argument("field " + query.field() + " not found");
    if (!field->doc_values || field->column_kind() == Column::Kind::kOrdinal)
      reject_argument("cannot load numeric doc values on " + query.field());
  }
  return filter_weight(compiler, [&snapshot = compiler.snapshot(), field, query](size_t segment) {
    return std::make_unique<SliceScorer>(snapshot.segment(segment), field, query.id(), query.max());
  });
}

}  // namespace diagon
