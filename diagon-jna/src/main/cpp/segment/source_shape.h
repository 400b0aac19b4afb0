#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "mapping/schema.h"

namespace diagon {

class NestedDocuments;
class SegmentFields;
class VectorField;

// A source is stored as a shape and a record. The shape has its names, punctuation and white space, with a hole for
// each value, and many documents share it. A value is cut out if the column of its field prints the same bytes; all
// other values are in the record. So the rebuilt source has the original bytes. Only a float vector differs: it has
// the shortest decimals of its floats.
//
//   shape    for each hole: a string with the bytes before it, a u8 Hole, and unless it is kUncut a string with the
//            name of the field. Then a string with the last bytes. See append_string
//   record   a string for each uncut value
//
// The empty shape stands for a source that is whole in its record, such as one with a comment. A hole says how its
// value is printed, so a change of the mapping does not change a source.
enum class Hole : uint8_t {
  kUncut,
  kTerm,
  kIpv4,
  kVector,
  kLong,
  kBoolean,
  kDouble,  // the shortest decimal
  kFloat,
  kDoubleWithPoint,  // a whole number ends with ".0"
  kFloatWithPoint,
  kDay,           // 2024-05-17
  kNestedVector,  // the name is followed by a variable-length integer: see ColumnValue::nested
  kTime = 16,     // 2024-05-17T08:30:00, changed by the flags in the three lowest bits
};
inline constexpr uint8_t kTimeHasMillis = 1, kTimeHasZone = 2, kTimeHasSpace = 4;

// A larger shape is rarely shared.
inline constexpr size_t kMaxShapeBytes = 16 * 1024;

// The only value that a document has in the column, or among the vectors, of a field. Or the vector of one of its
// nested documents.
struct ColumnValue {
  const FieldDef* field;
  int64_t number;
  std::string_view bytes;            // of a term or a vector
  std::optional<uint32_t> nested{};  // the number of earlier nested documents of the source with the same path
};

// Replaces `shape` and `record` by those of the source. The values are in the order of the source. The source may be
// any bytes. It is fastest if it has the shape that `shape` had before, from a source of the same shard.
void cut_source(std::string_view source, std::span<const ColumnValue> values, std::string& shape, std::string& record);

struct ShapeHole {
  Hole kind;
  std::string_view field;  // empty for kUncut
  bool is_string;          // it is between quotes
};
// Returns a source of this shape that has the result of `fill` in each hole.
std::string example_source(std::string_view shape, const std::function<std::string(const ShapeHole&)>& fill);

// A shape with the columns of one segment, which must outlive it. Immutable. Throws kCorruptIndex if they do not fit.
class SourceShape {
 public:
  static constexpr size_t kMaxDocs = kPackedBlock;
  // The column value that fills a hole in one document.
  struct Value {
    int64_t number;
    uint32_t term_begin, term_end;  // in the decoded terms; both 0: not decoded
  };

  SourceShape(std::string_view shape, const SegmentFields& fields, const std::vector<NestedDocuments>& nested);

  size_t memory_bytes() const noexcept { return sizeof(*this) + text_.capacity() + parts_.capacity() * sizeof(Part); }
  bool needs_record() const noexcept { return needs_record_; }
  // Starts the reads for all values of the document, so that they do not wait for each other on a cold disk.
  void start_reads(uint32_t doc) const;
  size_t value_count() const noexcept { return parts_.size(); }
  // Writes value_count() values for each of at most kMaxDocs documents. Appends their terms to `terms` until that is
  // long.
  void read_values(std::span<const uint32_t> docs, Value* out, std::string& terms) const;
  // Replaces `out` by the source. `values` and `terms` come from read_values().
  void rebuild(uint32_t doc, std::string_view record, const Value* values, const char* terms, std::string& out) const;

 private:
  struct Part {
    size_t text_end;  // of the bytes before the hole
    Hole hole;
    uint32_t nested_index = 0;
    const Column* column = nullptr;
    const VectorField* vectors = nullptr;
    const NestedDocuments* nested = nullptr;
  };

  // The first nested document at this path that belongs to `doc` or to a later document.
  uint32_t first_nested(const NestedDocuments& nested, uint32_t doc) const;
  void append_value(const Part& part, uint32_t doc, std::string& out) const;
  void read_terms(size_t doc_count, Value* out, std::string& terms) const;

  const std::vector<NestedDocuments>& nested_;
  std::string text_;  // with the values of columns that have only one, and with padding
  std::vector<Part> parts_;
  bool is_whole_, needs_record_;
};

}  // namespace diagon
