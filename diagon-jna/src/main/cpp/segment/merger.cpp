#include "segment/merger.h"

#include <zdict.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "base/memory.h"
#include "columns/column_writer.h"
#include "postings/inverted_writer.h"
#include "segment/doc_reorder.h"
#include "segment/merge_state.h"

namespace diagon {
namespace {

constexpr size_t kSegmentsPerTier = 10;
// Smaller segments count as this size.
constexpr uint64_t kFloorBytes = 2 * 1024 * 1024;

constexpr uint64_t kMinSourceBytes = 2 * 1024 * 1024;  // a dictionary for less costs more than it saves
constexpr size_t kDictionaryBytes = 32 * 1024;
constexpr size_t kSampleBytes = 1024 * 1024;
constexpr size_t kMaxSampleOfDocument = 4 * 1024;  // the beginning of a document, where fields have their names

// Calls take(doc, freq, positions) for each live document of a term in one input, in the order of the input. `doc` is
// the number in the merged segment.
template <typename F>
void for_each_posting(const MergedTerms::Source& source, const DocMap& doc_map, bool with_positions, F&& take) {
  std::vector<uint32_t> positions;
  auto postings = source.field->postings(source.terms->postings());
  const std::vector<uint32_t>& old_to_new = doc_map.old_to_new[source.input];
  for (uint32_t doc = postings->next(); doc != kNoMoreDocs; doc = postings->next()) {
    uint32_t target = old_to_new[doc];
    if (target == UINT32_MAX) continue;
    positions.clear();
    if (with_positions && source.field->has_positions) postings->positions(positions);
    uint32_t freq = postings->freq();
    positions.resize(freq);
    take(target, freq, positions.data());
  }
}

// Sorts the postings of one term by document.
class PostingsSorter {
 public:
  void add(uint32_t doc, uint32_t freq, const uint32_t* positions, bool with_positions) {
    entries_.push_back({doc, freq, positions_.size()});
    if (with_positions) positions_.insert(positions_.end(), positions, positions + freq);
  }

  // Writes the postings in ascending order of documents, and clears them.
  void write(InvertedWriter& writer) {
    std::sort(entries_.begin(), entries_.end(), [](const Entry& a, const Entry& b) { return a.doc < b.doc; });
    for (const Entry& entry : entries_) writer.add_posting(entry.doc, entry.freq, positions_.data() + entry.begin);
    entries_.clear();
    positions_.clear();
  }

 private:
  struct Entry {
    uint32_t doc, freq;
    size_t begin;  // in positions_
  };
  std::vector<Entry> entries_;
  std::vector<uint32_t> positions_;
};

void merge_inverted(const std::string& field, const FieldInputs& inputs, const DocMap& doc_map, SectionWriter& out) {
  bool freqs = false, positions = false, norms = false, features = false;
  for (const SegmentFields* input : inputs) {
    if (const InvertedField* source = input->inverted(field)) {
      freqs |= source->has_freqs;
      positions |= source->has_positions;
      norms |= source->norms != nullptr;
      features |= source->has_features;
    }
  }
  std::vector<uint8_t> lengths(norms ? doc_map.max_doc : 0);
  for (size_t i = 0; i < inputs.size(); ++i) {
    const InvertedField* source = inputs[i]->inverted(field);
    if (source == nullptr || source->norms == nullptr) continue;
    for (uint32_t doc = 0; doc < inputs[i]->max_doc(); ++doc) {
      if (uint32_t target = doc_map.old_to_new[i][doc]; target != UINT32_MAX) lengths[target] = source->norms[doc];
    }
  }
  InvertedWriter writer(out, freqs, positions, std::move(lengths), features);
  PostingsSorter moved;
  for (MergedTerms terms(inputs, field); terms.next();) {
    writer.begin_term(terms.term());
    for (const auto& source : terms.sources()) {
      if (!source.has_term) continue;
      for_each_posting(source, doc_map, positions, [&](uint32_t doc, uint32_t freq, const uint32_t* at) {
        if (doc_map.ascending)
          writer.add_posting(doc, freq, at);
        else
          moved.add(doc, freq, at, positions);
      });
    }
    moved.write(writer);
    writer.end_term();
  }
  writer.finish(field);
}

void merge_column(const std::string& field, const FieldInputs& inputs, const DocMap& doc_map, SectionWriter& out) {
  const Column* first = nullptr;
  for (const SegmentFields* input : inputs) {
    if (first == nullptr) first = input->column(field);
  }
  if (first == nullptr) return;
  MergedDictionary dictionary(field, inputs, doc_map);
  ColumnWriter writer(first->kind);
  for (size_t i = 0; i < inputs.size(); ++i) {
    const Column* source = inputs[i]->column(field);
    if (source == nullptr || source->kind != first->kind) continue;
    for_each_value(*source, doc_map.old_to_new[i], [&](uint32_t doc, uint64_t at) {
      bool ordinal = source->kind == Column::Kind::kOrdinal;
      writer.add(doc, ordinal ? dictionary.ranks[i][source->code_at(at)] : source->value_at(at));
    });
  }
  writer.finish(field, doc_map.max_doc, dictionary.terms, out);
}

void merge_vectors(const std::string& field, const FieldInputs& inputs, const DocMap& doc_map, SectionWriter& out) {
  std::vector<const VectorField*> sources;
  std::vector<InputGraph> graphs(inputs.size());
  std::optional<VectorType> type;
  for (size_t i = 0; i < inputs.size(); ++i) {
    const VectorField* source = sources.emplace_back(inputs[i]->vectors(field));
    if (source == nullptr) continue;
    if (type && *type != source->type())
      throw Error(ErrorCode::kCorruptIndex, "segments have different kinds of vectors [" + field + "]");
    type = source->type();
    graphs[i] = {source->graph(), std::vector<uint32_t>(source->graph().count, Graph::kNoLink)};
  }
  std::vector<DocumentVector> vectors;
  for (uint32_t doc = 0; doc < doc_map.max_doc; ++doc) {
    const auto [input, old_doc] = doc_map.new_to_old[doc];
    const auto ordinal = sources[input] == nullptr ? std::nullopt : sources[input]->ordinal(old_doc);
    if (!ordinal) continue;
    if (graphs[input].graph.count > 0) graphs[input].old_to_new[*ordinal] = static_cast<uint32_t>(vectors.size());
    vectors.push_back({doc, sources[input]->values(*ordinal)});
  }
  write_vectors(field, *type, vectors, doc_map.max_doc, graphs, out);
}

void merge_fields(const FieldInputs& inputs, const DocMap& doc_map, SectionWriter& out) {
  std::set<std::string> inverted, columns, vectors;
  for (const SegmentFields* input : inputs) {
    for (const auto& [name, field] : input->all_inverted()) inverted.insert(name);
    for (const auto& [name, column] : input->all_columns()) columns.insert(name);
    for (const auto& [name, field] : input->all_vectors()) vectors.insert(name);
  }
  for (const auto& name : inverted) merge_inverted(name, inputs, doc_map, out);
  for (const auto& name : columns) merge_column(name, inputs, doc_map, out);
  for (const auto& name : vectors) merge_vectors(name, inputs, doc_map, out);
}

void merge_nested(const std::vector<Segment>& inputs, const DocMap& doc_map, SectionWriter& out) {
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
    nested_map = nested_doc_map(documents, *outer, parents);
    if (parents.empty()) continue;
    begin_nested_documents(written++, path, parents, out);
    merge_fields(fields, nested_map, out);
  }
}

// The memory of the document map, of stored fields and norms, and of the column that is being merged. Document ids need
// more, and the size of documents does not matter.
constexpr uint64_t kBytesPerDocument = 96;

void merge_stored(const std::vector<Segment>& inputs, const DocMap& doc_map, int level, SectionWriter& out) {
  StoredFieldsWriter stored(out, level, train_dictionary(inputs));
  std::vector<SourceCursor> sources;
  for (const Segment& input : inputs) sources.emplace_back(input.core()->stored());
  for (const auto& [input, doc] : doc_map.new_to_old) {
    const StoredFieldsReader& from = inputs[input].core()->stored();
    stored.add(from.id(doc), from.routing(doc), from.seq_no(doc), from.version(doc), from.term(doc),
               sources[input].source(doc));
  }
  stored.finish(nullptr);
}

}  // namespace

std::vector<size_t> choose_merge(const std::vector<Segment>& segments, uint64_t max_merged_bytes) {
  struct Candidate {
    size_t index;
    uint64_t bytes;
  };
  std::vector<Candidate> candidates;
  for (size_t i = 0; i < segments.size(); ++i) {
    uint64_t bytes = segments[i].core()->file().bytes().size();
    uint64_t live = segments[i].max_doc() == 0 ? 0 : bytes * segments[i].live_doc_count() / segments[i].max_doc();
    if (live * 2 < max_merged_bytes) candidates.push_back({i, std::max(live, kFloorBytes)});
  }
  std::sort(candidates.begin(), candidates.end(),
            [](const Candidate& a, const Candidate& b) { return a.bytes < b.bytes; });
  // A full tier: ten segments that are small enough together, the largest at most ten times the smallest.
  for (size_t first = 0; first + kSegmentsPerTier <= candidates.size(); ++first) {
    uint64_t total = 0;
    for (size_t i = first; i < first + kSegmentsPerTier; ++i) total += candidates[i].bytes;
    if (candidates[first + kSegmentsPerTier - 1].bytes > candidates[first].bytes * kSegmentsPerTier ||
        total > max_merged_bytes)
      continue;
    std::vector<size_t> chosen;
    for (size_t i = first; i < first + kSegmentsPerTier; ++i) chosen.push_back(candidates[i].index);
    std::sort(chosen.begin(), chosen.end());
    return chosen;
  }
  return {};
}

std::string train_dictionary(const std::vector<Segment>& inputs) {
  uint64_t bytes = 0, docs = 0;
  for (const Segment& input : inputs) {
    bytes += input.core()->stored().source_bytes();
    docs += input.max_doc();
  }
  if (bytes < kMinSourceBytes) return {};
  // Documents at equal distances, just enough to fill the sample.
  uint64_t average = std::min<uint64_t>(std::max<uint64_t>(bytes / docs, 1), kMaxSampleOfDocument);
  auto step = static_cast<uint32_t>(std::max<uint64_t>(docs * average / kSampleBytes, 1));
  std::string sample;
  std::vector<size_t> sizes;
  for (const Segment& input : inputs) {
    SourceCursor sources(input.core()->stored());
    for (uint32_t doc = 0; doc < input.max_doc() && sample.size() < kSampleBytes; doc += step) {
      std::string_view source = sources.source(doc).substr(0, kMaxSampleOfDocument);
      if (source.empty()) continue;
      sample += source;
      sizes.push_back(source.size());
    }
  }
  std::string dictionary(kDictionaryBytes, '\0');
  size_t size = ZDICT_trainFromBuffer(dictionary.data(), dictionary.size(), sample.data(), sizes.data(),
                                      static_cast<unsigned>(sizes.size()));
  if (ZDICT_isError(size)) return {};  // there are too few samples, or they have too little in common
  dictionary.resize(size);
  return dictionary;
}

DocMap merge_segments(const std::vector<Segment>& inputs, const MergeOptions& options, SectionWriter& out) {
  // Otherwise the merged file would have damaged data and a valid checksum.
  for (const Segment& input : inputs) input.core()->file().verify();
  DocMap doc_map = live_doc_map(inputs);
  TrackedMemory held(MemoryCategory::kMerges);
  held.set(doc_map.new_to_old.size() * kBytesPerDocument);
  if (!options.sort.empty())
    sort_doc_map(options.sort, inputs, doc_map);
  else if (options.reorder)
    reorder_by_terms(inputs, doc_map);
  merge_stored(inputs, doc_map, options.compression_level, out);
  merge_fields(fields_of(inputs), doc_map, out);
  merge_nested(inputs, doc_map, out);
  return doc_map;
}

}  // namespace diagon
