#include "geo/shape_index.h"

namespace diagon {

const ShapeIndex& ShapeIndex::of(const Column& column) {
  return static_cast<const ShapeIndex&>(column.index(
      kShapes,
      [](const Column& source) -> std::unique_ptr<const ColumnIndex> { return std::make_unique<ShapeIndex>(source); }));
}

ShapeIndex::ShapeIndex(const Column& column) {
  uint32_t count = column.terms.size();
  blocks_.resize((count + kBlock - 1) / kBlock);
  for (TermIterator shapes(column.terms); shapes.next();)
    blocks_[shapes.ordinal() / kBlock].add(StoredExtent::of(shapes.term()));
  auto each = [&column](auto&& f) {
    ColumnCursor cursor(column);
    for (uint32_t doc = 0; doc < column.max_doc; ++doc)
      cursor.each_value(doc, [&](int64_t ordinal) { f(doc, static_cast<uint32_t>(ordinal)); });
  };
  std::vector<uint32_t> begins(count + size_t{2});
  each([&begins](uint32_t, uint32_t ordinal) { ++begins[ordinal + 2]; });
  for (size_t i = 1; i < begins.size(); ++i) begins[i] += begins[i - 1];
  docs_.resize(begins.back());
  each([&](uint32_t doc, uint32_t ordinal) { docs_[begins[ordinal + 1]++] = doc; });
  begins.pop_back();
  bool unique = docs_.size() == count;
  for (uint32_t ordinal = 0; ordinal < count; ++ordinal) unique &= begins[ordinal + 1] - begins[ordinal] == 1;
  if (!unique) begins_ = std::move(begins);
  held_.set(blocks_.size() * sizeof(StoredExtent) + (docs_.size() + begins_.size()) * sizeof(uint32_t));
}

}  // namespace diagon
