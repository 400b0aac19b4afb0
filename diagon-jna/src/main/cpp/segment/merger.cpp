#include "segment/merger.h"

#include <algorithm>
#include <map>
#include <string>

#include "base/memory.h"
#include "segment/doc_reorder.h"
#include "segment/field_merger.h"
#include "segment/offsets_upgrade.h"
#include "segment/term_table.h"

namespace diagon {
namespace {

// The memory for the ranks of ids or the ordinals of a field, for norms and the filter of ids. Moved documents also
// need their numbers and sort keys.
constexpr uint64_t kBytesPerDocument = 6, kBytesPerMovedDocument = 40;

void merge_ids(const std::vector<Segment>& inputs, const DocMap& doc_map, SectionWriter& out) {
  struct Run {
    uint32_t input;
    IdReader::Ranks ranks;
  };
  std::vector<const TermDictionary*> stems;
  std::vector<PackedLongs::Cursor> counters, docs;
  uint64_t max_stems = 0;
  for (const Segment& input : inputs) {
    const IdReader& ids = input.core()->stored().ids();
    max_stems += stems.emplace_back(&ids.stems())->size();
    counters.emplace_back(ids.counters());
    docs.emplace_back(ids.docs());
  }
  IdWriter writer(out, doc_map.max_doc(), max_stems);
  std::vector<Run> runs;
  auto head = [&counters](const Run& run) { return counters[run.input][run.ranks.begin]; };
  for (MergedTerms terms(stems); terms.next(); writer.end_stem(terms.term())) {
    for (const auto& [input, stem] : terms.sources())
      runs.push_back({input, inputs[input].core()->stored().ids().ranks_of(stem)});
    // The counters of the inputs mostly follow each other, so that a run is copied in few steps.
    while (std::erase_if(runs, [](const Run& run) { return run.ranks.begin == run.ranks.end; }), !runs.empty()) {
      std::swap(runs.front(), *std::ranges::min_element(runs, {}, head));
      const uint64_t others =
          runs.size() == 1 ? UINT64_MAX : head(*std::ranges::min_element(runs.begin() + 1, runs.end(), {}, head));
      for (Run& run = runs.front(); run.ranks.begin < run.ranks.end && head(run) <= others; ++run.ranks.begin) {
        const uint32_t target = doc_map.new_doc(run.input, static_cast<uint32_t>(docs[run.input][run.ranks.begin]));
        if (target != DocMap::kDeleted) writer.add(head(run), target);
      }
    }
  }
  writer.finish();
}

void merge_stored(const std::vector<Segment>& inputs, const DocMap& doc_map, RecordOptions options,
                  SectionWriter& out) {
  struct Input {
    const StoredFieldsReader& stored;
    PackedLongs::Cursor doc_shapes;
    RecordCursor records;
    std::vector<uint32_t> shapes;  // the index of each in `uses`
    bool is_copied = false;
  };
  std::vector<Input> from;
  std::vector<std::pair<const RecordReader*, uint32_t>> samples;
  std::vector<StoredFieldsWriter::ShapeUse> uses;
  TermTable distinct;
  uint64_t bytes = 0;
  for (const Segment& input : inputs) {
    const StoredFieldsReader& stored = input.core()->stored();
    from.push_back(
        {stored, PackedLongs::Cursor(stored.doc_shapes()), {stored.records(), RecordCursor::Cache::kBypass}, {}});
    for (size_t shape = 0; shape < stored.shape_count(); ++shape) {
      if (from.back().shapes.emplace_back(distinct.intern(stored.shape(shape))) == uses.size())
        uses.push_back({stored.shape(shape), 0});
    }
    samples.emplace_back(&stored.records(), input.max_doc());
    bytes += stored.records().meta().bytes;
  }
  doc_map.for_each(
      [&](uint32_t, uint32_t input, uint32_t doc) { ++uses[from[input].shapes[from[input].doc_shapes[doc]]].docs; });
  StoredFieldsWriter stored(out, uses, doc_map.max_doc());
  if (options.dictionary.empty()) options.dictionary = train_dictionary(samples);
  RecordWriter records(out, options, bytes);
  auto is_dropped = [&](uint32_t shape) { return stored.is_whole(shape) && !uses[shape].shape.empty(); };
  doc_map.for_each([&](uint32_t, uint32_t number, uint32_t doc) {
    Input& input = from[number];
    if (doc == 0 && doc_map.is_ascending() && doc_map.keeps_all(number) &&
        std::ranges::none_of(input.shapes, is_dropped))
      input.is_copied = records.try_copy(input.stored.records());
    const uint32_t shape = input.shapes[input.doc_shapes[doc]];
    stored.add(shape, input.stored.numbers(doc));
    if (is_dropped(shape))
      records.add(input.stored.source(doc));
    else if (!input.is_copied)
      records.add(input.records.record(doc));
    input.records.release_large_block();
  });
  records.finish();
  stored.finish();
}

void merge_nested(const std::vector<Segment>& inputs, const DocMap& doc_map, const Schema* schema,
                  OffsetsUpgrade& offsets, SectionWriter& out) {
  std::map<std::string, DocMap, std::less<>> doc_maps;  // by path, in ascending order
  for (const Segment& input : inputs) {
    for (const NestedDocuments& documents : input.core()->nested()) doc_maps[documents.path];
  }
  size_t written = 0;
  for (auto& [path, nested_map] : doc_maps) {
    const DocMap* outer = &doc_map;  // of the innermost path around this one
    for (const auto& [other, other_map] : doc_maps) {
      if (is_inside(path, other)) outer = &other_map;
    }
    std::vector<const NestedDocuments*> documents;
    FieldInputs fields;
    for (const Segment& input : inputs) {
      documents.push_back(input.core()->nested(path));
      fields.push_back(documents.back() == nullptr ? &kNoFields : &documents.back()->fields);
    }
    std::vector<uint32_t> parents;
    nested_map = DocMap(documents, *outer, parents);
    if (parents.empty()) continue;
    begin_nested_documents(written++, path, parents, out);
    merge_fields(fields, nested_map, schema, offsets.try_write(path, fields, nested_map), out);
  }
}

}  // namespace

DocMap merge_segments(const std::vector<Segment>& inputs, const MergeOptions& options, SectionWriter& out) {
  // Otherwise the merged file would have damaged data and valid checksums.
  for (const Segment& input : inputs) input.core()->file().verify();
  DocMap doc_map(inputs);
  TrackedMemory held(MemoryCategory::kMerges);
  held.set(doc_map.max_doc() * (options.sort.empty() && !options.reorder ? kBytesPerDocument : kBytesPerMovedDocument));
  if (!options.sort.empty())
    sort_doc_map(options.sort, inputs, doc_map);
  else if (options.reorder)
    reorder_by_terms(inputs, doc_map);
  merge_stored(inputs, doc_map, options.records, out);
  merge_ids(inputs, doc_map, out);
  OffsetsUpgrade offsets(inputs, options.schema.get(), out);
  const FieldInputs fields = fields_of(inputs);
  merge_fields(fields, doc_map, options.schema.get(), offsets.try_write("", fields, doc_map), out);
  merge_nested(inputs, doc_map, options.schema.get(), offsets, out);
  SegmentCore::write_size(doc_map.max_doc(), out);
  return doc_map;
}

}  // namespace diagon
