#include "segment/source_shape.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>

#include "encoding/packing.h"
#include "segment/printed_values.h"
#include "segment/segment_fields.h"
#include "segment/term_cache.h"

namespace diagon {
namespace {

// How many values a scalar of the source is compared with. Those before its own have no scalar that prints like them.
constexpr size_t kLookahead = 8;
// The text of a shape is copied in pieces of this size, because a copy of constant size needs no call.
constexpr size_t kTextPiece = 32;

// The only hole in which the value may print as this text.
Hole hole_for(const FieldDef& field, std::string_view text) {
  switch (field.column_kind()) {
    case Column::Kind::kOrdinal: return field.type == v1::IP ? Hole::kIpv4 : Hole::kTerm;
    case Column::Kind::kDouble: {
      const bool is_whole = text.find_first_of(".e") == std::string_view::npos;
      if (field.type == v1::FLOAT) return is_whole ? Hole::kFloat : Hole::kFloatWithPoint;
      return is_whole ? Hole::kDouble : Hole::kDoubleWithPoint;
    }
    default: break;
  }
  if (field.type == v1::BOOLEAN) return Hole::kBoolean;
  if (field.type != v1::DATE || text.size() < 10 || text[4] != '-') return Hole::kLong;
  if (text.size() == 10) return Hole::kDay;
  return static_cast<Hole>(static_cast<uint8_t>(Hole::kTime) | (text.size() > 20 ? kTimeHasMillis : 0) |
                           (text.back() == 'Z' ? kTimeHasZone : 0) | (text[10] == ' ' ? kTimeHasSpace : 0));
}

std::string_view print(const ColumnValue& value, Hole hole, Printed& buffer) {
  if (hole == Hole::kTerm) return value.bytes;
  char* const out = buffer.data();
  return {out, hole == Hole::kIpv4 ? print_ipv4(value.bytes, out) : print_number(hole, value.number, out)};
}

bool is_space(char c) { return c == ' ' || c == '\n' || c == '\t' || c == '\r'; }

// Finds the values of a source by a scan of its own, because the JSON parser does not tell where they are. A wrong
// guess only leaves a value uncut.
class SourceCutter {
 public:
  SourceCutter(std::string_view source, std::span<const ColumnValue> values, std::string& shape, std::string& record)
      : source_(source), values_(values), shape_(shape), record_(record) {}

  void run() {
    for (size_t at = 0; at < source_.size() && shape_.size() <= kMaxShapeBytes;) {
      const char c = source_[at];
      if (c == '"') {
        const size_t end = closing_quote(at), next = skip_spaces(end + 1);
        if (next < source_.size() && source_[next] == ':')
          key_ = source_.substr(at + 1, end - at - 1);
        else
          scalar(at + 1, end);
        at = next;
      } else if (c == '[') {
        at = array(at);
      } else if (begins_scalar(c)) {
        const size_t end = end_of_word(at);
        scalar(at, end);
        at = end;
      } else {
        if (c == '{') parents_.push_back(key_);
        if (c == '}' && !parents_.empty()) {
          key_ = parents_.back();
          parents_.pop_back();
        }
        ++at;
      }
    }
    append_string(source_.substr(done_), shape_);
  }

  // Returns whether the source has the shape, which then is one with a hole for each of the values.
  bool has_shape() {
    std::string_view shape = shape_;
    for (;;) {
      const std::string_view text = take_string(shape);
      if (source_.substr(done_, text.size()) != text) return false;
      done_ += text.size();
      if (shape.empty() || done_ == source_.size()) return shape.empty() && done_ == source_.size() && values_.empty();
      const auto hole = static_cast<Hole>(shape.front());
      shape.remove_prefix(1);
      if (hole == Hole::kUncut) {
        const size_t end = text.ends_with('"')     ? closing_quote(done_ - 1)
                           : source_[done_] == '[' ? end_of_array(done_)
                                                   : end_of_word(done_);
        append_string(source_.substr(done_, end - done_), record_);
        done_ = end;
        continue;
      }
      if (values_.empty() || values_[0].field->vector || take_string(shape) != values_[0].field->name) return false;
      Printed buffer;
      const std::string_view printed = print(values_[0], hole, buffer);
      if (source_.substr(done_, printed.size()) != printed) return false;
      done_ += printed.size();
      values_ = values_.subspan(1);
    }
  }

 private:
  static bool begins_scalar(char c) { return (c >= '0' && c <= '9') || c == '-' || c == 't' || c == 'f' || c == 'n'; }

  size_t skip_spaces(size_t at) const {
    while (at < source_.size() && is_space(source_[at])) ++at;
    return at;
  }
  size_t end_of_word(size_t at) const {
    auto ends = [](char c) { return c == ',' || c == '}' || c == ']' || is_space(c); };
    while (at < source_.size() && !ends(source_[at])) ++at;
    return at;
  }
  // Returns the size of the source if the string has no end.
  size_t closing_quote(size_t at) const {
    while ((at = source_.find('"', at + 1)) != std::string_view::npos) {
      size_t before = at;
      while (source_[before - 1] == '\\') --before;
      if ((at - before) % 2 == 0) return at;
    }
    return source_.size();
  }
  size_t end_of_array(size_t at) const {
    for (size_t depth = 0; at < source_.size(); ++at) {
      if (source_[at] == '"')
        at = closing_quote(at);
      else if (source_[at] == '[')
        ++depth;
      else if (source_[at] == ']' && --depth == 0)
        return at + 1;
    }
    return source_.size();
  }

  void add_hole(size_t begin, size_t end, Hole hole, size_t value) {
    append_string(source_.substr(done_, begin - done_), shape_);
    done_ = end;
    shape_ += static_cast<char>(hole);
    if (hole == Hole::kUncut) return append_string(source_.substr(begin, end - begin), record_);
    append_string(values_[value].field->name, shape_);
    if (hole == Hole::kNestedVector) append_vint(*values_[value].nested, shape_);
    values_ = values_.subspan(value + 1);
  }

  void scalar(size_t begin, size_t end) {
    const std::string_view text = source_.substr(begin, end - begin);
    for (size_t i = 0; i < std::min(values_.size(), kLookahead); ++i) {
      if (values_[i].field->vector) continue;
      const Hole hole = hole_for(*values_[i].field, text);
      if (Printed buffer; print(values_[i], hole, buffer) == text) return add_hole(begin, end, hole, i);
    }
    add_hole(begin, end, Hole::kUncut, 0);
  }

  // An array is one value, so that its length does not change the shape. A single scalar in it may be cut, and
  // so may the vectors of its objects. Returns where the scan goes on.
  size_t array(size_t begin) {
    const size_t end = end_of_array(begin), first = skip_spaces(begin + 1);
    for (size_t i = 0; i < std::min(values_.size(), kLookahead); ++i) {
      if (values_[i].nested && first < end && source_[first] == '{') return first;
      if (!is_vector(values_[i], first, end)) continue;
      add_hole(begin, end, values_[i].nested ? Hole::kNestedVector : Hole::kVector, i);
      return end;
    }
    if (first < end && (source_[first] == '"' || begins_scalar(source_[first])) &&
        skip_spaces(source_[first] == '"' ? closing_quote(first) + 1 : end_of_word(first)) + 1 == end)
      return first;
    add_hole(begin, end, Hole::kUncut, 0);
    return end;
  }

  // Whether the elements from `at` on are the floats of this vector, under the name of its field.
  bool is_vector(const ColumnValue& value, size_t at, size_t end) const {
    if (!value.field->vector || value.field->vector->data_type != v1::VectorMapping::FLOAT) return false;
    std::string path;
    for (size_t i = 1; i < parents_.size(); ++i) (path += parents_[i]) += '.';
    if ((path += key_) != value.field->name) return false;
    for (size_t offset = 0; offset < value.bytes.size(); offset += sizeof(float)) {
      if (at >= end) return false;
      double number = 0;
      const auto [next, error] = std::from_chars(source_.data() + at, source_.data() + end, number);
      float stored;
      std::memcpy(&stored, value.bytes.data() + offset, sizeof(stored));
      if (error != std::errc() || static_cast<float>(number) != stored) return false;
      at = skip_spaces(static_cast<size_t>(next - source_.data())) + 1;
      if (at < end) at = skip_spaces(at);
    }
    return at == end;
  }

  const std::string_view source_;
  std::span<const ColumnValue> values_;  // those after the last one that was cut
  std::string &shape_, &record_;
  std::string_view key_;
  std::vector<std::string_view> parents_;  // the keys of the open objects; that of the root is empty
  size_t done_ = 0;                        // the bytes before are in the shape or the record
};

}  // namespace

void cut_source(std::string_view source, std::span<const ColumnValue> values, std::string& shape, std::string& record) {
  record.clear();
  if (!shape.empty() && SourceCutter(source, values, shape, record).has_shape()) return;
  shape.clear();
  record.clear();
  SourceCutter(source, values, shape, record).run();
  if (shape.size() <= kMaxShapeBytes) return;
  shape.clear();
  record.clear();
}

std::string example_source(std::string_view shape, const std::function<std::string(const ShapeHole&)>& fill) {
  std::string source;
  for (source += take_string(shape); !shape.empty(); source += take_string(shape)) {
    const auto hole = static_cast<Hole>(shape.front());
    shape.remove_prefix(1);
    source += fill({hole, hole == Hole::kUncut ? "" : take_string(shape), source.ends_with('"')});
    if (hole == Hole::kNestedVector) take_vint(shape);
  }
  return source;
}

SourceShape::SourceShape(std::string_view shape, const SegmentFields& fields,
                         const std::vector<NestedDocuments>& nested)
    : nested_(nested), is_whole_(shape.empty()), needs_record_(is_whole_) {
  if (shape.size() > kMaxShapeBytes) fail_corrupt("the shape of a source is too large");
  for (text_ += take_string(shape); !shape.empty(); text_ += take_string(shape)) {
    Part part{text_.size(), static_cast<Hole>(shape.front())};
    shape.remove_prefix(1);
    bool fits = true;
    if (part.hole == Hole::kUncut) {
      needs_record_ = true;
    } else if (part.hole == Hole::kVector || part.hole == Hole::kNestedVector) {
      const std::string_view name = take_string(shape);
      if (part.hole == Hole::kVector) {
        part.vectors = fields.vectors(name);
      } else if (const auto found = std::find_if(nested.rbegin(), nested.rend(),
                                                 [name](const auto& each) { return each.fields.vectors(name); });
                 found != nested.rend()) {
        // The innermost level has the original. include_in_parent copies it outwards.
        part.nested = &*found;
        part.vectors = found->fields.vectors(name);
        part.nested_index = static_cast<uint32_t>(take_vint(shape));
      }
      fits = part.vectors != nullptr && part.vectors->type().data_type == v1::VectorMapping::FLOAT;
    } else {
      part.column = fields.stored_column(take_string(shape));
      fits = part.column != nullptr && (part.column->kind == Column::Kind::kOrdinal) == (part.hole < Hole::kVector);
    }
    if (!fits) fail_corrupt("the shape of a source names a field that its segment lacks");
    // A constant becomes a part of the text, unless that grows too much.
    if (part.column != nullptr && part.column->max_code == 0) {
      append_value(part, 0, text_);
      if (text_.size() <= kMaxShapeBytes) continue;
      text_.resize(part.text_end);
    }
    parts_.push_back(part);
  }
  text_.append(kTextPiece, '\0').shrink_to_fit();
}

uint32_t SourceShape::first_nested(const NestedDocuments& nested, uint32_t doc) const {
  std::vector<std::span<const uint32_t>> levels;
  for (auto* level = &nested; level != nullptr; level = find_outer(nested_, level->path))
    levels.push_back(level->parents());
  for (; !levels.empty(); levels.pop_back())
    doc = static_cast<uint32_t>(std::ranges::lower_bound(levels.back(), doc) - levels.back().begin());
  return doc;
}

void SourceShape::append_value(const Part& part, uint32_t doc, std::string& out) const {
  Printed buffer;
  if (part.nested != nullptr) {
    const size_t at = size_t{first_nested(*part.nested, doc)} + part.nested_index;
    if (at >= part.nested->fields.max_doc()) fail_corrupt("a document lacks a nested document of its source");
    doc = static_cast<uint32_t>(at);
  }
  if (part.vectors != nullptr) {
    const auto ordinal = part.vectors->ordinal(doc);
    if (!ordinal) fail_corrupt("a document lacks the vector of its source");
    const auto* floats = reinterpret_cast<const float*>(part.vectors->values(*ordinal));
    for (uint32_t i = 0; i < part.vectors->type().values(); ++i)
      (out += i == 0 ? '[' : ',') += print({nullptr, to_sortable(floats[i]), {}}, Hole::kFloatWithPoint, buffer);
    out += ']';
    return;
  }
  const int64_t value = part.column->first_value(doc);
  const std::string term = part.hole < Hole::kVector ? part.column->term(value) : std::string();
  out += print({nullptr, value, term}, part.hole, buffer);
}

// A value needs up to four pages, one after the other. Each round asks for the next page of every value.
void SourceShape::start_reads(uint32_t doc) const {
  std::vector<const Part*> waiting;
  for (const Part& part : parts_) {
    if (part.hole != Hole::kUncut) waiting.push_back(&part);
  }
  std::string ignored;
  auto is_read = [&](const Part* part) {
    try {
      const NoDiskWait scope;
      ignored.clear();
      append_value(*part, doc, ignored);
      return true;
    } catch (const WorkerThreadRequired&) {
      return false;
    }
  };
  constexpr int kPagesOfValue = 4;
  for (int round = 0; round < kPagesOfValue && (std::erase_if(waiting, is_read), !waiting.empty()); ++round) {
    append_value(*waiting.back(), doc, ignored);
    waiting.pop_back();
  }
}

// A term costs up to five cache misses in a row. Those of different terms overlap if each step has a loop of its own.
void SourceShape::read_values(std::span<const uint32_t> docs, Value* out, std::string& terms) const {
  const size_t width = parts_.size();
  std::array<uint64_t, kMaxDocs> codes;
  for (size_t p = 0; p < width; ++p) {
    const Column* column = parts_[p].column;
    if (column == nullptr) continue;
    const bool gathers = docs.size() > 1 && !column->multi_valued();
    if (gathers) column->codes.gather(docs, codes.data());
    for (size_t i = 0; i < docs.size(); ++i)
      out[i * width + p] = {gathers ? column->value_of(codes[i]) : column->first_value(docs[i]), 0, 0};
  }
  // All terms are located first, so that their cache misses overlap.
  std::vector<TermDictionary::Place> places;
  places.reserve(docs.size() * width);
  for (size_t p = 0; p < width; ++p) {
    const Column* column = parts_[p].column;
    if (column == nullptr || column->kind != Column::Kind::kOrdinal || TermCache::suits(*column, docs.size())) continue;
    for (size_t i = p; i < docs.size() * width; i += width)
      places.push_back(column->terms.locate(static_cast<uint32_t>(out[i].number)));
  }
  constexpr size_t kUsualTermBytes = 24, kMaxDecodedBytes = 256 << 10;
  if (terms.empty()) terms.reserve(std::min(docs.size() * width * kUsualTermBytes + kTextPiece, kMaxDecodedBytes));
  auto place = places.begin();
  for (size_t p = 0; p < width; ++p) {
    const Column* column = parts_[p].column;
    if (column == nullptr || column->kind != Column::Kind::kOrdinal) continue;
    TermCache* const cache = TermCache::suits(*column, docs.size()) ? &TermCache::of_thread() : nullptr;
    for (size_t i = p; i < docs.size() * width && terms.size() < kMaxDecodedBytes; i += width) {
      out[i].term_begin = static_cast<uint32_t>(terms.size());
      if (cache != nullptr)
        cache->append_term(*column, static_cast<uint32_t>(out[i].number), terms);
      else
        column->terms.append_term(*place++, terms);
      out[i].term_end = static_cast<uint32_t>(terms.size());
    }
  }
  terms.append(kTextPiece, '\0');
}

void SourceShape::rebuild(uint32_t doc, std::string_view record, const Value* values, const char* terms,
                          std::string& out) const {
  if (is_whole_) return void(out = record);
  out.clear();
  // Short pieces collect in a buffer. After each copy it has room for a number, which also takes the excess of a copy.
  constexpr size_t kBufferBytes = 4096;
  static_assert(kTextPiece <= sizeof(Printed));
  std::array<char, kBufferBytes + sizeof(Printed)> buffer;
  char* to = buffer.data();
  auto size = [&] { return static_cast<size_t>(to - buffer.data()); };
  auto copy = [&](std::string_view piece, bool is_padded) __attribute__((always_inline)) {
    if (size() + piece.size() > kBufferBytes) [[unlikely]] {
      out.append(buffer.data(), size()).append(piece);
      to = buffer.data();
    } else if (is_padded) {
      for (size_t i = 0; i < piece.size(); i += kTextPiece) std::memcpy(to + i, piece.data() + i, kTextPiece);
      to += piece.size();
    } else {
      to += piece.copy(to, piece.size());
    }
  };
  size_t done = 0;
  for (const Part& part : parts_) {
    const Value& value = *values++;
    copy({text_.data() + done, part.text_end - done}, true);
    done = part.text_end;
    const std::string_view term(terms + value.term_begin, value.term_end - value.term_begin);
    if (part.hole == Hole::kUncut) {
      copy(take_string(record), false);
    } else if (part.column != nullptr && part.hole > Hole::kVector) {
      to = print_number(part.hole, value.number, to);
    } else if (value.term_end == 0) {
      out.append(buffer.data(), size());
      to = buffer.data();
      append_value(part, doc, out);
    } else if (part.hole == Hole::kIpv4) {
      to = print_ipv4(term, to);
    } else {
      copy(term, true);
    }
  }
  copy({text_.data() + done, text_.size() - kTextPiece - done}, true);
  out.append(buffer.data(), size());
}

}  // namespace diagon
