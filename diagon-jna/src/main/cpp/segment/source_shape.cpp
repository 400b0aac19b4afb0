#include "segment/source_shape.h"

#include <algorithm>
#include <array>
#include <cstring>

#include "encoding/packing.h"
#include "segment/printed_values.h"
#include "segment/segment_fields.h"
#include "segment/term_cache.h"

namespace diagon {
namespace {

// The text of a shape is copied in pieces of this size, because a copy of constant size needs no call.
constexpr size_t kTextPiece = 32;

}  // namespace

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
      (out += i == 0 ? '[' : ',') += print_value({nullptr, to_sortable(floats[i]), {}}, Hole::kFloatWithPoint, buffer);
    out += ']';
    return;
  }
  const int64_t value = part.column->first_value(doc);
  const std::string term = part.hole < Hole::kVector ? part.column->term(value) : std::string();
  out += print_value({nullptr, value, term}, part.hole, buffer);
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
  read_terms(docs.size(), out, terms);
}

// A term costs up to five cache misses in a row. Those of different terms overlap if each step has a loop of its own.
void SourceShape::read_terms(size_t doc_count, Value* out, std::string& terms) const {
  const size_t width = parts_.size();
  std::vector<TermDictionary::Place> places;
  places.reserve(doc_count * width);
  for (size_t p = 0; p < width; ++p) {
    const Column* column = parts_[p].column;
    if (column == nullptr || column->kind != Column::Kind::kOrdinal || TermCache::suits(*column, doc_count)) continue;
    for (size_t i = p; i < doc_count * width; i += width)
      places.push_back(column->terms.locate(static_cast<uint32_t>(out[i].number)));
  }
  constexpr size_t kUsualTermBytes = 24, kMaxDecodedBytes = 256 << 10;
  if (terms.empty()) terms.reserve(std::min(doc_count * width * kUsualTermBytes + kTextPiece, kMaxDecodedBytes));
  auto place = places.begin();
  for (size_t p = 0; p < width; ++p) {
    const Column* column = parts_[p].column;
    if (column == nullptr || column->kind != Column::Kind::kOrdinal) continue;
    TermCache* const cache = TermCache::suits(*column, doc_count) ? &TermCache::of_thread() : nullptr;
    for (size_t i = p; i < doc_count * width && terms.size() < kMaxDecodedBytes; i += width) {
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
