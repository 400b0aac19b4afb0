#include "query/positions/term_positions.h"

#include <algorithm>

namespace diagon {

TermPositions::TermPositions(const InvertedField& field, std::vector<TermPostings> terms, uint32_t max_doc,
                             MemoryBudget& memory)
    : documents_(field, max_doc), memory_(memory) {
  constexpr size_t kMostFinders = 16;
  std::stable_sort(terms.begin(), terms.end(), [](const auto& a, const auto& b) { return a.doc_freq > b.doc_freq; });
  uint64_t bytes = std::min(terms.size(), kMostFinders) * sizeof(Term);
  for (size_t i = kMostFinders; i < terms.size(); ++i)
    bytes += (terms[i].total_term_freq + terms[i].hidden_freq) * sizeof(rest_[0]);
  memory.reserve(bytes, "positions");
  bytes_ = bytes;
  for (size_t i = 0; i < terms.size(); ++i) {
    documents_.add(terms[i]);
    if (i < kMostFinders)
      terms_.push_back(std::make_unique<Term>(field.list(terms[i], InvertedField::Reads::kPositions)));
    else
      read_rest(field.list(terms[i], InvertedField::Reads::kPositions));
  }
  std::sort(rest_.begin(), rest_.end());
}

void TermPositions::read_rest(const PostingsList& list) {
  PostingsCursor cursor(list);
  std::vector<uint32_t> positions;
  for (uint32_t doc = cursor.next(); doc != kNoMoreDocs; doc = cursor.next()) {
    cursor.positions(positions);
    for (uint32_t position : positions) rest_.emplace_back(doc, position);
  }
}

void TermPositions::locate(const uint32_t* docs, uint32_t count) {
  std::copy_n(docs, count, docs_.begin());
  std::array<uint32_t, kBatch> places, found;
  std::array<uint32_t, kBatch + kKernelPadding> freqs, starts;
  for (auto& term : terms_) {
    term->finder.locate(docs, count, places.data());
    uint32_t size = 0;
    for (uint32_t i = 0; i < count; ++i) {
      term->freqs[i] = 0;
      if (places[i] == PositionFinder::kNoPlace) continue;
      places[size] = places[i];
      found[size++] = i;
    }
    term->finder.find(places.data(), size, freqs.data(), starts.data());
    for (uint32_t i = 0; i < size; ++i) {
      term->freqs[found[i]] = freqs[i];
      term->starts[found[i]] = starts[i];
    }
  }
}

void TermPositions::read(uint32_t doc, std::vector<uint32_t>& positions) {
  positions.clear();
  uint32_t lists = 0;
  for (auto& term : terms_) {
    uint32_t freq = term->freqs[doc];
    if (freq == 0) continue;
    if (decoded_.size() < freq + kKernelPadding) decoded_.resize(freq + kKernelPadding);
    term->finder.read(term->starts[doc], freq, 0, decoded_.data());
    for (uint32_t i = 0; i < freq; ++i) positions.push_back(decoded_[i]);
    ++lists;
  }
  for (auto at = std::lower_bound(rest_.begin(), rest_.end(), std::pair(docs_[doc], 0u));
       at != rest_.end() && at->first == docs_[doc]; ++at, lists = 2)
    positions.push_back(at->second);
  if (lists > 1) std::sort(positions.begin(), positions.end());
}

}  // namespace diagon
