#include "segment/stored_fields.h"

#include <algorithm>
#include <numeric>

#include "base/error.h"
#include "base/memory.h"
#include "segment/segment_fields.h"
#include "segment/stored_batch.h"

namespace diagon {
namespace {

// Shapes are not compressed.
constexpr size_t kMaxShapes = 4096, kMaxBytesOfShapes = 4 << 20;
// A smaller segment keeps even a shape of one document, because the segments that it is merged with may have it too.
constexpr uint32_t kFewDocuments = 1024;

}  // namespace

std::string join_stored_fields(const std::string& source, const std::string& stored_fields) {
  // A source may end with a zero byte in a comment.
  return stored_fields.empty() && !source.ends_with('\0') ? source : source + '\0' + stored_fields + '\0';
}

void split_stored_fields(std::string& source, std::string& stored_fields) {
  if (!source.ends_with('\0')) return;
  source.pop_back();
  size_t end = source.rfind('\0');
  if (end == std::string::npos) return source.push_back('\0');  // version 1.0 has not marked such a source
  stored_fields = source.substr(end + 1);
  source.resize(end);
}

StoredFieldsWriter::StoredFieldsWriter(SectionWriter& out, std::span<const ShapeUse> shapes, uint32_t max_doc)
    : out_(out),
      numbers_(shapes.size()),
      doc_shapes_(out.spool()),
      seq_nos_(out.spool()),
      versions_(out.spool()),
      terms_(out.spool()) {
  std::vector<uint32_t> order(shapes.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, std::greater{}, [shapes](uint32_t i) { return shapes[i].docs; });
  for (uint32_t i : order) {
    const auto& [shape, docs] = shapes[i];
    if (docs < (max_doc < kFewDocuments ? 1 : 2) || shape_ends_.size() == kMaxShapes) break;
    if (shape.empty() || shapes_.size() + shape.size() > kMaxBytesOfShapes) continue;
    numbers_[i] = static_cast<uint32_t>(shape_ends_.size());
    shape_ends_.push_back(static_cast<uint32_t>((shapes_ += shape).size()));
  }
}

void StoredFieldsWriter::add(size_t shape, const DocNumbers& numbers) {
  doc_shapes_.add(numbers_[shape]);
  seq_nos_.add(static_cast<uint64_t>(numbers.seq_no));
  versions_.add(static_cast<uint64_t>(numbers.version));
  terms_.add(static_cast<uint64_t>(numbers.primary_term));
}

void StoredFieldsWriter::finish() {
  out_.add("s/shapes", shapes_);
  out_.add_array("s/shape_ends", shape_ends_);
  doc_shapes_.finish("s/shape", out_);
  seq_nos_.finish("s/seq_no", out_);
  versions_.finish("s/version", out_);
  terms_.finish("s/term", out_);
}

// The shapes of hits stay in memory with their segment, up to a sixteenth of the engine's memory. Beyond that, a hit
// binds its shape again, which takes a few microseconds.
struct StoredFieldsReader::CachedShape : SourceShape {
  explicit CachedShape(SourceShape shape) : SourceShape(std::move(shape)) { total_bytes += memory_bytes(); }
  ~CachedShape() { total_bytes -= memory_bytes(); }
  static bool has_room() noexcept { return native_memory::limit() == 0 || total_bytes < native_memory::limit() / 16; }

  static inline std::atomic<uint64_t> total_bytes{0};
};

StoredFieldsReader::StoredFieldsReader(const SectionFile& file, const SegmentFields& fields,
                                       const std::vector<NestedDocuments>& nested)
    : fields_(fields),
      nested_(nested),
      ids_(file, fields.max_doc()),
      has_routings_(fields.stored_column("_routing") != nullptr),
      records_(file, fields.max_doc()),
      shapes_(file.section("s/shapes")),
      shape_ends_(file.array<uint32_t>("s/shape_ends")),
      doc_shapes_(file.section("s/shape"), fields.max_doc(), shape_ends_.size() - 1),
      seq_nos_(file.section("s/seq_no"), fields.max_doc()),
      versions_(file.section("s/version"), fields.max_doc()),
      terms_(file.section("s/term"), fields.max_doc()) {
  if (shape_ends_.empty() || shape_ends_.size() > kMaxShapes) fail_corrupt("a segment has the wrong number of shapes");
  bound_shapes_ = std::make_unique<Lazy<CachedShape>[]>(shape_ends_.size());
}

StoredFieldsReader::~StoredFieldsReader() = default;

std::string StoredFieldsReader::routing(uint32_t doc) const {
  const Column* column = has_routings_ ? fields_.stored_column("_routing") : nullptr;
  const bool has_routing = column != nullptr && column->kind == Column::Kind::kOrdinal && column->has_value(doc);
  return has_routing ? column->term(column->first_value(doc)) : std::string();
}

std::string_view StoredFieldsReader::shape(size_t number) const {
  const uint32_t begin = number == 0 ? 0 : shape_ends_[number - 1];
  return shapes_.read(begin, shape_ends_[number] - begin);
}

void StoredFieldsReader::touch(uint32_t doc, size_t part, bool with_source) const {
  constexpr size_t kFirstOfSource = 5;
  if (part >= kFirstOfSource && !with_source) return;
  switch (part) {
    case 0: ids_.id(doc); break;
    case 1: seq_nos_[doc]; break;
    case 2: versions_[doc]; break;
    case 3: terms_[doc]; break;
    case 4: routing(doc); break;
    case kFirstOfSource: records_.dictionary(); break;
    case kFirstOfSource + 1: RecordCursor(records_, RecordCursor::Cache::kUse).record(doc); break;
    default: SourceShape(shape(doc_shapes_[doc]), fields_, nested_).start_reads(doc);
  }
}

std::string StoredFieldsReader::source(uint32_t doc) const {
  std::string source;
  SourceBatch(*this, {&doc, 1}).read(0, source);
  return source;
}

const SourceShape& StoredFieldsReader::bound_shape(size_t number, std::forward_list<SourceShape>& uncached) const {
  const Lazy<CachedShape>& cached = bound_shapes_[number];
  auto bind = [&] { return SourceShape(shape(number), fields_, nested_); };
  if (cached.find() == nullptr && !CachedShape::has_room()) return uncached.emplace_front(bind());
  return cached.get([&] { return std::make_unique<CachedShape>(bind()); });
}

}  // namespace diagon
