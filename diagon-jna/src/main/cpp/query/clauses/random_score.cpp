#include <unicode/unistr.h>

#include <algorithm>

#include "base/hash.h"
#include "diagon/v1/query.pb.h"
#include "query/clauses/score_function.h"
#include "values/number.h"

namespace diagon {
namespace {

// The hash of a string in Java.
uint32_t java_hash(std::string_view text) {
  auto units = icu::UnicodeString::fromUTF8(icu::StringPiece(text.data(), static_cast<int32_t>(text.size())));
  uint32_t hash = 0;
  for (int32_t i = 0; i < units.length(); ++i) hash = hash * 31 + units[i];
  return hash;
}

// Returns the least value as text. Numbers are compared by their text, too.
std::string least_value(const Column& column, uint32_t doc) {
  auto [first, end] = column.indexes_of(doc);
  auto text = [&](uint64_t index) {
    int64_t value = column.value_at(index);
    switch (column.kind) {
      case Column::Kind::kLong: return std::to_string(value);
      case Column::Kind::kUnsigned: return std::to_string(static_cast<uint64_t>(value));
      case Column::Kind::kDouble: return double_text(from_sortable(value));
      case Column::Kind::kOrdinal: break;
    }
    return column.term(value);
  };
  std::string least = text(first);
  if (column.kind == Column::Kind::kOrdinal) return least;  // ordinals ascend
  while (++first < end) least = std::min(least, text(first));
  return least;
}

// Returns the same numbers as OpenSearch, for an index and a shard with the same name and number.
class RandomScore final : public ScoreFunction {
 public:
  RandomScore(const Compiler& compiler, const v1::RandomScore& spec)
      : snapshot_(compiler.snapshot()), source_(source_of(spec)) {
    const ShardName& shard = snapshot_.name();
    uint64_t now = static_cast<uint64_t>(compiler.context().now_millis);
    uint32_t seed = static_cast<uint32_t>(spec.has_seed() ? spec.seed() : now ^ (now >> 32));
    seed_ = mix_bits32(seed ^ ((java_hash(shard.index) << 10) | static_cast<uint32_t>(shard.number)));
    if (source_ != Source::kColumn) return;
    const FieldDef* field = compiler.field(spec.field());
    if (field == nullptr) {
      throw Error(ErrorCode::kIllegalArgument, "Field [" + spec.field() + "] is not mapped on [" + shard.index +
                                                   "] and cannot be used as a source of random numbers.");
    }
    columns_ = columns_of(snapshot_, field->name);
  }

  void values(size_t segment, std::span<const uint32_t> docs, double* out) const override {
    // A float holds 24 bits exactly, so the score never rounds up to 1.
    for (uint32_t doc : docs) *out++ = static_cast<double>(hash(segment, doc) & 0xFFFFFF) / (1 << 24);
  }
  double max_value() const override { return 1; }

 private:
  enum class Source { kDocument, kId, kSeqNo, kColumn };

  static Source source_of(const v1::RandomScore& spec) {
    if (!spec.has_seed()) return Source::kDocument;
    if (spec.field().empty() || spec.field() == "_id") return Source::kId;
    return spec.field() == "_seq_no" ? Source::kSeqNo : Source::kColumn;
  }

  uint32_t hash(size_t segment, uint32_t doc) const {
    switch (source_) {
      case Source::kDocument: return mix_bits32((snapshot_.base_of(segment) + doc) ^ seed_);
      case Source::kId: return murmur3_32(snapshot_.segment(segment).id_of(doc), seed_);
      case Source::kSeqNo: return murmur3_32(std::to_string(snapshot_.segment(segment).seq_no_of(doc)), seed_);
      case Source::kColumn: break;
    }
    const Column* column = columns_[segment];
    return column != nullptr && column->has_value(doc) ? murmur3_32(least_value(*column, doc), seed_) : seed_;
  }

  const Snapshot& snapshot_;
  Source source_;
  uint32_t seed_;
  std::vector<const Column*> columns_;
};

}  // namespace

std::unique_ptr<ScoreFunction> make_random_score(const Compiler& compiler, const v1::RandomScore& spec) {
  return std::make_unique<RandomScore>(compiler, spec);
}

}  // namespace diagon
