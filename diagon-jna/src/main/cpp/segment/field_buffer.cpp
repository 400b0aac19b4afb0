#include "segment/field_buffer.h"

#include <algorithm>
#include <array>

#include "postings/inverted_writer.h"
#include "postings/norm.h"
#include "vectors/vector_field.h"

namespace diagon {
namespace {

// How many terms are looked up together, and how far ahead terms are prefetched.
constexpr size_t kAhead = 64;

}  // namespace

FieldBuffer::FieldBuffer(const FieldDef& field)
    : freqs_(field.freqs),
      positions_(field.positions),
      norms_(field.norms),
      features_(field.is_feature()),
      counts_overlaps_(field.similarity->counts_overlaps()),
      kind_(field.column_kind()),
      column_(kind_),
      vector_type_(field.vector) {}

void FieldBuffer::begin(uint32_t doc) {
  doc_ = doc;
  position_ = -1;
  length_ = 0;
  has_postings_ = false;
  is_open_ = true;
}

void FieldBuffer::begin_postings() {
  if (has_postings_) return;
  has_postings_ = true;
  log_.begin(doc_);
}

void FieldBuffer::check_tokens(const TokenStream& tokens) const {
  int64_t position = position_, length = length_;
  for (size_t i = 0; i < tokens.size(); ++i) {
    const Token& token = tokens[i];
    if ((position += token.position_increment) < 0) reject_argument("first position increment must be > 0 (got 0)");
    if (position > kMaxPosition) reject_argument("position " + std::to_string(position) + " is too large");
    if (i > 0 && token.start < tokens[i - 1].start) reject_argument("offsets must not go backwards");
    if (token.frequency != 1 && (positions_ || !freqs_))
      reject_argument("custom term frequencies need the index_options [freqs]");
    if ((length += token.frequency) > INT32_MAX) reject_argument("too many tokens");
  }
}

void FieldBuffer::add_tokens(const TokenStream& tokens, uint32_t position_increment_gap) {
  if (position_ > kMaxPosition - static_cast<int64_t>(AnalysisLimits::kTokens)) check_tokens(tokens);
  begin_postings();
  std::array<TermTable::Probe, kAhead> probes;
  for (size_t first = 0; first < tokens.size(); first += probes.size()) {
    size_t count = std::min(probes.size(), tokens.size() - first);
    for (size_t i = 0; i < count; ++i) {
      probes[i] = TermTable::Probe(tokens[first + i].text);
      terms_.prefetch_slot(probes[i]);
    }
    for (size_t i = 0; i < count; ++i) terms_.prefetch_term(probes[i]);
    for (size_t i = 0; i < count; ++i) {
      const Token& token = tokens[first + i];
      position_ += token.position_increment;
      length_ += token.frequency - (token.position_increment == 0 && !counts_overlaps_ ? 1 : 0);
      log_.add(terms_.intern(probes[i]),
               token.frequency == 1 ? static_cast<uint32_t>(position_) : kFrequencyMark | token.frequency);
    }
  }
  position_ += int64_t{tokens.final_increment} + position_increment_gap;
}

void FieldBuffer::add_term(std::string_view term, bool indexed, bool stored) {
  uint32_t number = terms_.intern(term);
  if (indexed) {
    begin_postings();
    log_.add(number, length_++);
  }
  if (stored) column_.add(doc_, number);
}

// The log has the frequency in the place of the position.
void FieldBuffer::add_feature(std::string_view name, uint32_t frequency) {
  begin_postings();
  log_.add(terms_.intern(name), frequency);
}

void FieldBuffer::add_number(int64_t value) { column_.add(doc_, value); }

bool FieldBuffer::add_vector(std::string_view values) {
  if (!vector_docs_.empty() && vector_docs_.back() == doc_) return false;
  vectors_ += values;
  vector_docs_.push_back(doc_);
  return true;
}

void FieldBuffer::end() {
  is_open_ = false;
  if (!has_postings_ || !norms_) return;
  lengths_.resize(doc_ + size_t{1});
  lengths_[doc_] = encode_length(length_);
}

size_t FieldBuffer::memory_bytes() const noexcept {
  return terms_.memory_bytes() + log_.memory_bytes() + lengths_.size() + vectors_.size() +
         column_.size() * sizeof(std::pair<uint32_t, int64_t>);
}

std::vector<uint64_t> FieldBuffer::sort_keys(const v1::IndexSortField& field, uint32_t max_doc) const {
  SortKeys keys(field, max_doc);
  std::vector<int64_t> ranks;  // of terms
  if (kind_ == Column::Kind::kOrdinal) {
    ranks.resize(terms_.size());
    int64_t rank = 0;
    for (uint32_t term : terms_.sorted()) ranks[term] = rank++;
  }
  for (const auto& [doc, value] : column_.values())
    keys.add(doc, kind_, ranks.empty() ? value : ranks[static_cast<size_t>(value)]);
  return keys.finish();
}

void FieldBuffer::write(std::string_view name, uint32_t max_doc, const std::vector<uint32_t>& old_to_new,
                        SectionWriter& out) const {
  std::vector<uint32_t> order = terms_.sorted();
  if (!log_.empty()) write_postings(name, max_doc, order, old_to_new, out);
  if (!column_.empty()) write_column(name, max_doc, order, old_to_new, out);
  if (!vector_type_) return;
  std::vector<DocumentVector> vectors;
  for (uint32_t doc : vector_docs_)
    vectors.push_back({old_to_new.empty() ? doc : old_to_new[doc], &vectors_[vectors.size() * vector_type_->bytes()]});
  std::ranges::sort(vectors, {}, &DocumentVector::doc);
  write_vectors(std::string(name), *vector_type_, vectors, max_doc, {}, out);
}

void FieldBuffer::write_column(std::string_view name, uint32_t max_doc, const std::vector<uint32_t>& order,
                               const std::vector<uint32_t>& old_to_new, SectionWriter& out) const {
  std::vector<std::string_view> dictionary;
  std::vector<uint32_t> rank(terms_.size());
  if (kind_ == Column::Kind::kOrdinal) {
    std::vector<uint8_t> used(terms_.size());  // terms may have postings but no value in the column
    for (const auto& [doc, term] : column_.values()) used[static_cast<size_t>(term)] = 1;
    for (uint32_t term : order) {
      if (used[term] == 0) continue;
      rank[term] = static_cast<uint32_t>(dictionary.size());
      dictionary.push_back(terms_.term(term));
    }
  }
  ColumnWriter writer(kind_);
  for (const auto& [doc, value] : column_.values()) {
    writer.add(old_to_new.empty() ? doc : old_to_new[doc],
               kind_ == Column::Kind::kOrdinal ? rank[static_cast<size_t>(value)] : value);
  }
  writer.finish(name, max_doc, dictionary, out);
}

void FieldBuffer::write_postings(std::string_view name, uint32_t max_doc, const std::vector<uint32_t>& order,
                                 const std::vector<uint32_t>& old_to_new, SectionWriter& out) const {
  std::vector<uint8_t> lengths = lengths_;
  if (norms_) lengths.resize(max_doc);
  if (norms_ && !old_to_new.empty()) {
    for (uint32_t doc = 0; doc < lengths_.size(); ++doc) lengths[old_to_new[doc]] = lengths_[doc];
    // Documents at the end may have no length, but they move too.
    for (uint32_t doc = static_cast<uint32_t>(lengths_.size()); doc < max_doc; ++doc) lengths[old_to_new[doc]] = 0;
  }
  InvertedWriter writer(out, freqs_, positions_, std::move(lengths), features_);
  const OccurrenceLog::ByTerm by_term = log_.by_term(order);
  std::vector<OccurrenceLog::Occurrence> moved;
  std::vector<uint32_t> positions;
  for (size_t rank = 0; rank < order.size(); ++rank) {
    if (rank + kAhead < order.size()) terms_.prefetch(order[rank + kAhead]);
    const auto* at = by_term.occurrences.get() + by_term.ends[rank];
    const auto* end = by_term.occurrences.get() + by_term.ends[rank + 1];
    if (!old_to_new.empty()) {
      moved.assign(at, end);
      for (auto& occurrence : moved) occurrence.doc = old_to_new[occurrence.doc];
      std::stable_sort(moved.begin(), moved.end(), [](const auto& a, const auto& b) { return a.doc < b.doc; });
      at = moved.data();
      end = at + moved.size();
    }
    writer.begin_term(terms_.term(order[rank]));
    while (at != end) {
      const uint32_t doc = at->doc;
      positions.clear();
      for (; at != end && at->doc == doc; ++at) positions.push_back(at->position);
      auto count = static_cast<uint32_t>(positions.size());
      if (freqs_ && !positions_ && !features_) {
        for (uint32_t entry : positions) count += (entry & kFrequencyMark) != 0 ? (entry & ~kFrequencyMark) - 1 : 0;
      }
      writer.add_posting(doc, features_ ? positions.front() : freqs_ ? count : 1, positions.data());
    }
    writer.end_term();
  }
  writer.finish(name);
}

}  // namespace diagon
