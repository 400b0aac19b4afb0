#include "segment/doc_reorder.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <numeric>
#include <set>
#include <string>

#include "base/memory.h"
#include "segment/doc_map.h"

namespace diagon {
namespace {

constexpr uint32_t kMinDocs = 32;        // smaller ranges are not divided
constexpr int kRounds = 20;              // maximum number of exchange rounds for each division
constexpr uint32_t kMinDocFreq = 32;     // rarer terms say too little about similarity
constexpr size_t kPostings = 32u << 20;  // maximum number of postings; the rarest terms are left out

// The terms of each document. Terms have numbers of their own.
struct ForwardIndex {
  std::vector<uint64_t> begins;  // offsets into `terms` by document, and the end of the last one
  std::vector<uint32_t> terms;
  uint32_t term_count = 0;
};

// Calls f(the field in each input, the inputs that have the term, its documents) for the terms of fields with
// frequencies.
template <typename F>
void each_term(const std::vector<Segment>& inputs, F&& f) {
  std::set<std::string_view> names;
  for (const SegmentFields* input : fields_of(inputs)) {
    for (std::string_view name : input->inverted_names()) {
      if (input->inverted(name)->has_freqs) names.insert(name);
    }
  }
  for (std::string_view name : names) {
    std::vector<const InvertedReader*> fields;
    std::vector<const TermDictionary*> dictionaries;
    for (const SegmentFields* input : fields_of(inputs)) {
      const InvertedReader* field = fields.emplace_back(input->inverted(name));
      dictionaries.push_back(field == nullptr ? nullptr : &field->dictionary());
    }
    for (MergedTerms terms(dictionaries); terms.next();) {
      uint32_t doc_freq = 0;
      for (const auto& [input, ordinal] : terms.sources()) doc_freq += fields[input]->at(ordinal).doc_freq;
      f(fields, terms.sources(), doc_freq);
    }
  }
}

ForwardIndex forward_index(const std::vector<Segment>& inputs, const DocMap& doc_map) {
  // Terms in more than half of the documents do not distinguish them.
  const uint32_t most = doc_map.max_doc() / 2;
  std::vector<uint64_t> by_doc_freq(33);  // total postings of the terms, by the logarithm of their document frequency
  each_term(inputs, [&](const auto&, const auto&, uint32_t doc_freq) {
    if (doc_freq <= most) by_doc_freq[static_cast<size_t>(std::bit_width(doc_freq))] += doc_freq;
  });
  uint64_t total = 0;
  size_t least = by_doc_freq.size();
  while (least > 1 && total + by_doc_freq[least - 1] <= kPostings) total += by_doc_freq[--least];
  auto used = [&](uint32_t doc_freq) {
    return doc_freq >= kMinDocFreq && doc_freq <= most && static_cast<size_t>(std::bit_width(doc_freq)) >= least;
  };
  std::vector<uint32_t> docs;
  std::vector<size_t> ends;
  each_term(inputs, [&](const auto& fields, const auto& sources, uint32_t doc_freq) {
    if (!used(doc_freq)) return;
    for (const auto& [input, ordinal] : sources) {
      auto postings = fields[input]->postings(fields[input]->at(ordinal));
      for (uint32_t doc = postings->next(); doc != kNoMoreDocs; doc = postings->next()) {
        if (uint32_t target = doc_map.new_doc(input, doc); target != DocMap::kDeleted) docs.push_back(target);
      }
    }
    ends.push_back(docs.size());
  });
  ForwardIndex forward;
  forward.term_count = static_cast<uint32_t>(ends.size());
  // A counting sort by document. Counts are stored two places up, so begins[doc + 1] is the write position of a
  // document. After the last write it is the start of the next document, and no second array is needed.
  forward.begins.resize(doc_map.max_doc() + size_t{2});
  for (uint32_t doc : docs) ++forward.begins[doc + 2];
  std::partial_sum(forward.begins.begin(), forward.begins.end(), forward.begins.begin());
  forward.terms.resize(docs.size());
  for (uint32_t term = 0; term < ends.size(); ++term) {
    for (size_t at = term == 0 ? 0 : ends[term - 1]; at < ends[term]; ++at)
      forward.terms[forward.begins[docs[at] + size_t{1}]++] = term;
  }
  forward.begins.pop_back();
  return forward;
}

class Bisection {
 public:
  Bisection(const ForwardIndex& forward, uint32_t docs)
      : forward_(forward), docs_(docs), degrees_(forward.term_count), logarithms_(size_t{1} << 16) {
    std::iota(docs_.begin(), docs_.end(), 0);
    for (size_t i = 1; i < logarithms_.size(); ++i) logarithms_[i] = std::log2(static_cast<float>(i));
  }

  // Returns the documents in their new order.
  std::vector<uint32_t> run() {
    divide(0, docs_.size());
    return std::move(docs_);
  }

 private:
  // How many documents of each half have a term.
  struct Degrees {
    uint32_t half[2] = {0, 0};
  };
  struct Move {
    float gain;
    size_t at;
  };

  template <typename F>
  void each_term_of(size_t at, F&& f) const {
    for (uint64_t i = forward_.begins[docs_[at]]; i < forward_.begins[docs_[at] + size_t{1}]; ++i) f(forward_.terms[i]);
  }

  float log2_of(size_t number) const {
    return number < logarithms_.size() ? logarithms_[number] : std::log2(static_cast<float>(number));
  }

  // Estimates how many bits the gaps of a term take if `degree` of `count` documents have it.
  float cost(uint32_t degree, size_t count) const {
    return static_cast<float>(degree) * (log2_of(count) - log2_of(degree + size_t{1}));
  }

  // Estimates how many bits are saved if the document moves to the other half.
  float gain(size_t at, int half, const size_t (&counts)[2]) const {
    float gain = 0;
    each_term_of(at, [&](uint32_t term) {
      uint32_t here = degrees_[term].half[half], there = degrees_[term].half[1 - half];
      gain += cost(here, counts[half]) + cost(there, counts[1 - half]) - cost(here - 1, counts[half]) -
              cost(there + 1, counts[1 - half]);
    });
    return gain;
  }

  void divide(size_t begin, size_t end) {
    if (end - begin < kMinDocs) return;
    const size_t middle = begin + (end - begin) / 2;
    for (size_t at = begin; at < end; ++at)
      each_term_of(at, [&](uint32_t term) { ++degrees_[term].half[at < middle ? 0 : 1]; });
    for (int round = 0; round < kRounds && exchange(begin, middle, end); ++round) {
    }
    for (size_t at = begin; at < end; ++at) each_term_of(at, [&](uint32_t term) { degrees_[term] = {}; });
    divide(begin, middle);
    divide(middle, end);
  }

  // Swaps the documents with the highest gain of both halves, as long as a swap saves bits. Returns whether there was a
  // swap.
  bool exchange(size_t begin, size_t middle, size_t end) {
    const size_t counts[2] = {middle - begin, end - middle};
    auto moves_of = [&](size_t from, size_t to, int half, std::vector<Move>& moves) {
      moves.clear();
      for (size_t at = from; at < to; ++at) moves.push_back({gain(at, half, counts), at});
      std::sort(moves.begin(), moves.end(),
                [](const Move& a, const Move& b) { return a.gain != b.gain ? a.gain > b.gain : a.at < b.at; });
    };
    moves_of(begin, middle, 0, left_);
    moves_of(middle, end, 1, right_);
    bool any = false;
    // Gains are computed once per round, so each swap makes the later ones less exact. Rounds may therefore undo each
    // other, and kRounds limits them.
    for (size_t i = 0; i < std::min(left_.size(), right_.size()); ++i) {
      if (left_[i].gain + right_[i].gain <= 0) break;
      any = true;
      each_term_of(left_[i].at, [&](uint32_t term) { --degrees_[term].half[0], ++degrees_[term].half[1]; });
      each_term_of(right_[i].at, [&](uint32_t term) { --degrees_[term].half[1], ++degrees_[term].half[0]; });
      std::swap(docs_[left_[i].at], docs_[right_[i].at]);
    }
    return any;
  }

  const ForwardIndex& forward_;
  std::vector<uint32_t> docs_;
  std::vector<Degrees> degrees_;
  std::vector<float> logarithms_;
  std::vector<Move> left_, right_;
};

}  // namespace

void reorder_by_terms(const std::vector<Segment>& inputs, DocMap& doc_map) {
  TrackedMemory held(MemoryCategory::kMerges);
  held.set(kPostings * 2 * sizeof(uint32_t));
  ForwardIndex forward = forward_index(inputs, doc_map);
  std::vector<uint32_t> docs = Bisection(forward, doc_map.max_doc()).run(), old_to_new(docs.size());
  for (uint32_t place = 0; place < docs.size(); ++place) old_to_new[docs[place]] = place;
  doc_map.permute(old_to_new);
}

}  // namespace diagon
