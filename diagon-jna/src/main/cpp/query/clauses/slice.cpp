// Divides documents as OpenSearch does: by a hash of their ids, or of the numbers in a field.
#include "base/hash.h"
#include "query/clauses/clauses.h"

namespace diagon {
namespace {

// Empty unless the id is URL-safe base64 without padding, and has no spare bits set.
std::string decode_base64_id(std::string_view id) {
  constexpr std::string_view kDigits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
  std::string bytes;
  uint32_t buffer = 0, bits = 0;
  for (char c : id) {
    const size_t digit = kDigits.find(c);
    if (digit == std::string_view::npos) return "";
    buffer = buffer << 6 | static_cast<uint32_t>(digit);
    if ((bits += 6) >= 8) bytes += static_cast<char>(buffer >> (bits -= 8));
  }
  return bits == 6 || (buffer & ((1u << bits) - 1)) != 0 ? "" : bytes;
}

// The term that OpenSearch indexes for an id: two digits in a byte, the decoded base64, or the text. A first byte from
// 0xFD tells which.
std::string id_term(const std::string& id) {
  if (id.find_first_not_of("0123456789") == std::string::npos) {
    std::string term = "\xFE";
    for (size_t i = 0; i < id.size(); i += 2)
      term += static_cast<char>((id[i] - '0') << 4 | (i + 1 == id.size() ? 0xF : id[i + 1] - '0'));
    return term;
  }
  const std::string bytes = decode_base64_id(id);
  return bytes.empty() ? '\xFF' + id : static_cast<uint8_t>(bytes[0]) >= 0xFD ? '\xFD' + bytes : bytes;
}

class SliceScorer final : public WindowScorer {
 public:
  // field: null stands for _id.
  SliceScorer(const SegmentReader& reader, const FieldDef* field, uint32_t id, uint32_t max)
      : WindowScorer(reader.max_doc(), reader.max_doc() / max), reader_(reader), field_(field), id_(id), max_(max) {}

 protected:
  void evaluate(uint32_t from, uint32_t to, uint64_t* words) override {
    constexpr uint32_t kSeed = 7919;
    const Column* column = field_ == nullptr ? nullptr : reader_.column(field_->name);
    for (uint32_t doc = from; doc < to; ++doc) {
      auto add = [&](uint64_t hash) {
        const bool is_in = (static_cast<int32_t>(hash) % max_ + max_) % max_ == id_;
        words[(doc - from) >> 6] |= uint64_t{is_in} << ((doc - from) & 63);
      };
      if (field_ == nullptr) {
        add(murmur3_32(id_term(reader_.id_of(doc)), kSeed));
        continue;
      }
      each_value(
          column, {&doc, 1}, [&](size_t, int64_t value) { add(mix_bits(static_cast<uint64_t>(value))); },
          [&](size_t) { add(0); });
    }
  }

 private:
  const SegmentReader& reader_;
  const FieldDef* field_;
  int64_t id_, max_;
};

}  // namespace

WeightPtr compile_slice(Compiler& compiler, const v1::SliceQuery& query) {
  if (query.max() < 2 || query.id() >= query.max())
    reject_argument("max must be greater than 1, and id smaller than max");
  const FieldDef* field = nullptr;
  if (!query.field().empty() && !is_computed(query.field())) {
    field = compiler.context().schema().find(query.field());
    if (field == nullptr) reject_argument("field " + query.field() + " not found");
    if (!field->doc_values || field->column_kind() == Column::Kind::kOrdinal)
      reject_argument("cannot load numeric doc values on " + query.field());
  }
  return filter_weight([&snapshot = compiler.snapshot(), field, query](size_t segment) {
    return std::make_unique<SliceScorer>(snapshot.segment(segment), field, query.id(), query.max());
  });
}

}  // namespace diagon
