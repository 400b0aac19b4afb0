#include "segment/field_merger.h"

#include <algorithm>
#include <set>

#include "columns/column_writer.h"
#include "postings/inverted_writer.h"
#include "segment/field_buffer.h"
#include "segment/stored_offsets.h"

namespace diagon {
namespace {

// Sorts the postings of one term by document.
class PostingsSorter {
 public:
  void add(uint32_t doc, uint32_t freq, const std::vector<uint32_t>& positions) {
    entries_.push_back({doc, freq, positions_.size()});
    positions_.insert(positions_.end(), positions.begin(), positions.end());
  }

  // Writes the postings in ascending order of documents, and clears them.
  void write(InvertedWriter& writer) {
    std::ranges::sort(entries_, {}, &Entry::doc);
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

// Merges the terms, the postings and the column of one field.
class FieldMerger {
 public:
  FieldMerger(std::string_view name, const FieldInputs& inputs, const DocMap& doc_map, SectionWriter& out)
      : name_(name), doc_map_(doc_map), out_(out), ordinals_(inputs.size()) {
    for (const SegmentFields* input : inputs) {
      const InvertedReader* postings = inverted_.emplace_back(input->inverted(name));
      const Column* column = columns_.emplace_back(input->stored_column(name));
      has_postings_ |= postings != nullptr;
      if (column != nullptr && kind_.value_or(column->kind) != column->kind)
        fail_corrupt("segments have different kinds of values [" + std::string(name) + "]");
      if (column != nullptr) kind_ = column->kind;
      dictionaries_.push_back(postings != nullptr ? &postings->dictionary()
                              : column != nullptr ? &column->terms
                                                  : nullptr);
    }
  }

  // The field is null if it is unknown.
  void run(const FieldDef* field) {
    for (size_t i = 0; i < columns_.size(); ++i)
      ordinals_[i].resize(columns_[i] == nullptr ? 0 : columns_[i]->terms.size());
    // The terms come first, because merging them computes the new ordinals for the column.
    if (has_postings_)
      merge_postings(field != nullptr && field->type == v1::WILDCARD);
    else if (kind_ == Column::Kind::kOrdinal)
      merge_dictionary();
    if (kind_) merge_column(sorts_of(field));
  }

 private:
  // Calls write(terms) for each term. It returns whether the merged segment has the term.
  template <typename F>
  void for_each_term(F&& write) {
    uint32_t next = 0;
    for (MergedTerms terms(dictionaries_); terms.next();) {
      const bool is_kept = write(terms);
      for (const auto& [input, ordinal] : terms.sources()) {
        if (!ordinals_[input].empty()) ordinals_[input][ordinal] = is_kept ? next : 0;
      }
      next += is_kept ? 1 : 0;
    }
  }

  void merge_postings(bool with_trigrams) {
    PostingsOptions options{.trigrams = with_trigrams};
    std::vector<uint8_t> norms;
    std::vector<const uint8_t*> input_norms;
    for (const InvertedReader* input : inverted_) {
      input_norms.push_back(input == nullptr ? nullptr : input->norms());
      if (input == nullptr) continue;
      options.freqs |= input->has_freqs;
      options.positions |= input->has_positions;
      options.features |= input->has_features;
      if (input_norms.back() != nullptr) norms.resize(doc_map_.max_doc());
    }
    if (kind_) options.terms = TermDictionaryWriter::Compression::kIfLarge;
    if (!norms.empty()) {
      doc_map_.for_each([&](uint32_t target, uint32_t input, uint32_t doc) {
        if (input_norms[input] != nullptr) norms[target] = input_norms[input][doc];
      });
    }
    InvertedWriter writer(out_, doc_map_.max_doc(), options, std::move(norms));
    for_each_term([&](const MergedTerms& terms) {
      for (const auto& [input, ordinal] : terms.sources()) {
        if (inverted_[input] != nullptr) copy_postings(input, ordinal, options.positions, writer);
      }
      moved_.write(writer);
      return writer.end_term(terms.term());
    });
    writer.finish(name_);
  }

  void copy_postings(uint32_t input, uint32_t ordinal, bool with_positions, InvertedWriter& writer) {
    const InvertedReader& field = *inverted_[input];
    PostingsCursor postings(field.list(field.at(ordinal), InvertedField::Reads::kPositions));
    if (!writer.has_freqs() && doc_map_.is_ascending() && doc_map_.keeps_all(input)) {
      // All documents of the input move by the same offset, so blocks need no lookup per document.
      for (uint32_t block = 0; block < postings.block_count(); ++block) {
        postings.to_block(block);
        writer.add_docs({postings.docs(), postings.block_size()}, doc_map_.new_doc(input, 0));
      }
      return;
    }
    positions_.clear();
    for (uint32_t doc = postings.next(); doc != kNoMoreDocs; doc = postings.next()) {
      const uint32_t target = doc_map_.new_doc(input, doc);
      if (target == DocMap::kDeleted) continue;
      const uint32_t freq = field.has_freqs ? postings.freq() : 1;
      // If only other inputs have positions, the writer still expects `freq` of them. They are all 0.
      if (field.has_positions)
        postings.positions(positions_);
      else if (with_positions)
        positions_.resize(freq);
      if (doc_map_.is_ascending())
        writer.add_posting(target, freq, positions_.data());
      else
        moved_.add(target, freq, positions_);
    }
  }

  // For a column without postings. `ordinals_` first has the number of live documents of each term.
  void merge_dictionary() {
    for_each_value(
        [this](uint32_t, uint32_t input, int64_t ordinal) { ++ordinals_[input][static_cast<size_t>(ordinal)]; });
    TermDictionaryWriter writer(out_, TermDictionaryWriter::Compression::kIfLarge);
    for_each_term([&](const MergedTerms& terms) {
      uint32_t docs = 0;
      for (const auto& [input, ordinal] : terms.sources()) docs += ordinals_[input][ordinal];
      if (docs != 0) writer.add(terms.term(), docs);
      return docs != 0;
    });
    writer.finish(dictionary_prefix(name_));
  }

  // Calls f(new document, input, value) in the order of the merged segment.
  template <typename F>
  void for_each_value(F&& f) const {
    std::vector<std::optional<ColumnCursor>> cursors(columns_.size());
    for (size_t i = 0; i < columns_.size(); ++i) {
      if (columns_[i] != nullptr) cursors[i].emplace(*columns_[i]);
    }
    doc_map_.for_each([&](uint32_t target, uint32_t input, uint32_t doc) {
      if (cursors[input]) cursors[input]->each_value(doc, [&](int64_t value) { f(target, input, value); });
    });
  }

  void merge_column(ColumnWriter::Sorts sorts) {
    const bool has_terms = kind_ == Column::Kind::kOrdinal;
    ColumnWriter writer(
        *kind_,
        std::ranges::any_of(columns_, [](const Column* each) { return each != nullptr && each->multi_valued(); }), out_,
        sorts);
    bool copies_runs = doc_map_.is_ascending();
    for (size_t i = 0; i < columns_.size(); ++i)
      copies_runs &= columns_[i] == nullptr || (columns_[i]->is_dense() && doc_map_.keeps_all(i));
    if (copies_runs) {
      for (size_t i = 0; i < columns_.size(); ++i) {
        if (columns_[i] != nullptr) copy_column(i, writer);
      }
    } else {
      for_each_value([&](uint32_t target, uint32_t input, int64_t value) {
        writer.add(target, has_terms ? ordinals_[input][static_cast<size_t>(value)] : value);
      });
    }
    writer.finish(name_, doc_map_.max_doc());
  }

  // Each document of the input has one value, and none is deleted or moved.
  void copy_column(size_t input, ColumnWriter& writer) const {
    constexpr uint32_t kRun = 2048;
    const Column& column = *columns_[input];
    const uint32_t* ordinals = kind_ == Column::Kind::kOrdinal ? ordinals_[input].data() : nullptr;
    std::array<uint64_t, kRun> codes;
    std::array<int64_t, kRun> values;
    for (uint32_t doc = 0, count; doc < column.max_doc; doc += count) {
      const uint32_t target = doc_map_.new_doc(input, doc);
      // Runs end at multiples of kRun in the merged segment, so that add_run gets whole zones.
      count = std::min(kRun - target % kRun, column.max_doc - doc);
      column.codes.read(doc, count, codes.data());
      for (uint32_t i = 0; i < count; ++i)
        values[i] = ordinals != nullptr ? ordinals[codes[i]] : column.value_of(codes[i]);
      writer.add_run(target, {values.data(), count});
    }
  }

  const std::string_view name_;
  const DocMap& doc_map_;
  SectionWriter& out_;
  // By input; null if it has none.
  std::vector<const InvertedReader*> inverted_;
  std::vector<const Column*> columns_;
  std::vector<const TermDictionary*> dictionaries_;
  std::vector<std::vector<uint32_t>> ordinals_;  // by input and its ordinal: that of the merged column
  bool has_postings_ = false;
  std::optional<Column::Kind> kind_;
  std::vector<uint32_t> positions_;
  PostingsSorter moved_;
};

void merge_vectors(std::string_view field, const FieldInputs& inputs, const DocMap& doc_map, SectionWriter& out) {
  std::vector<const VectorField*> sources;
  std::vector<InputGraph> graphs(inputs.size());
  std::optional<VectorType> type;
  for (size_t i = 0; i < inputs.size(); ++i) {
    const VectorField* source = sources.emplace_back(inputs[i]->vectors(field));
    if (source == nullptr) continue;
    if (type && *type != source->type())
      fail_corrupt("segments have different kinds of vectors [" + std::string(field) + "]");
    type = source->type();
    source->need_index();
    graphs[i] = {source->graph(), std::vector<uint32_t>(source->graph().count, Graph::kNoLink)};
  }
  std::vector<DocumentVector> vectors;
  doc_map.for_each([&](uint32_t target, uint32_t input, uint32_t doc) {
    const auto ordinal = sources[input] == nullptr ? std::nullopt : sources[input]->ordinal(doc);
    if (!ordinal) return;
    if (graphs[input].graph.count > 0) graphs[input].old_to_new[*ordinal] = static_cast<uint32_t>(vectors.size());
    vectors.push_back({target, sources[input]->values(*ordinal)});
  });
  write_vectors(std::string(field), *type, vectors, doc_map.max_doc(), graphs, out);
}

}  // namespace

void merge_fields(const FieldInputs& inputs, const DocMap& doc_map, const Schema* schema, bool has_offsets,
                  SectionWriter& out) {
  std::set<std::string_view> names, vectors;
  for (const SegmentFields* input : inputs) {
    names.insert(input->inverted_names().begin(), input->inverted_names().end());
    names.insert(input->column_names().begin(), input->column_names().end());
    vectors.insert(input->vector_names().begin(), input->vector_names().end());
  }
  if (has_offsets) names.erase(StoredOffsets::kField);
  for (std::string_view name : names) {
    out.check_stopped();
    FieldMerger(name, inputs, doc_map, out).run(schema == nullptr ? nullptr : schema->find(name));
  }
  for (std::string_view name : vectors) merge_vectors(name, inputs, doc_map, out);
}

}  // namespace diagon
