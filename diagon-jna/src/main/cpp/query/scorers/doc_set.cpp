#include "query/scorers/doc_set.h"

#include <algorithm>

#include "query/scorers/batch.h"
#include "query/scorers/window_scorer.h"

namespace diagon {
namespace {

// Sorting a document into the list costs about as much as clearing, counting and reading this many bits.
constexpr uint32_t kBitsPerListedDoc = 1024;

class DocSetScorer final : public WindowScorer {
 public:
  explicit DocSetScorer(std::shared_ptr<const DocSet> docs)
      : WindowScorer(docs->max_doc(), docs->size()), docs_(std::move(docs)) {}
  uint32_t advance(uint32_t target) override { return doc_ = docs_->next(target); }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override {
    if (docs_->size() > max_doc() / kBitsPerListedDoc * 4) return WindowScorer::next_batch(from, limit, docs, scores);
    uint32_t count = 0;
    for (; (from = std::min(next_candidate(from), limit)) < limit && count < kBatch; ++from) docs[count++] = from;
    if (scores != nullptr) std::fill_n(scores, count, 0.0);
    return count;
  }
  Work work() const override { return docs_->work(); }

 protected:
  void evaluate(uint32_t from, uint32_t to, uint64_t* words) override { docs_->into_bit_set(from, to, words); }
  uint32_t keep_matches(uint32_t* docs, uint32_t count) override { return docs_->keep_matches(docs, count); }
  uint32_t next_candidate(uint32_t from) override {
    if (from < gap_.first || from > gap_.second) gap_ = {from, docs_->next(from)};
    return gap_.second;
  }

 private:
  std::shared_ptr<const DocSet> docs_;
  std::pair<uint32_t, uint32_t> gap_{1, 0};  // the last search, so that a long gap is read once
};

}  // namespace

BitSet* DocSet::grow(uint64_t count) {
  if (!is_list()) return &bits_;
  if (list_.size() + count <= max_doc_ / kBitsPerListedDoc + 4) return nullptr;
  bits_ = BitSet(max_doc_);
  for (uint32_t doc : list_) bits_.set(doc);
  list_.clear();
  return &bits_;
}

void DocSet::add(std::span<const uint32_t> docs) {
  if (grow(docs.size()) == nullptr) {
    list_.insert(list_.end(), docs.begin(), docs.end());
  } else {
    for (uint32_t doc : docs) bits_.set(doc);
  }
}

void DocSet::finish() {
  std::sort(list_.begin(), list_.end());
  list_.erase(std::unique(list_.begin(), list_.end()), list_.end());
  size_ = is_list() ? static_cast<uint32_t>(list_.size()) : count_bits(bits_.words(), (max_doc_ + 63) / 64);
}

Work DocSet::work() const noexcept {
  return is_list() ? Work{.list = size_ * kLookupWork, .test = kLookupWork} : Work{.list = max_doc_ / 64.0, .test = 1};
}

uint32_t DocSet::next(uint32_t from) const noexcept {
  if (from >= max_doc_) return kNoMoreDocs;
  if (is_list()) {
    const auto at = std::lower_bound(list_.begin(), list_.end(), from);
    return at == list_.end() ? kNoMoreDocs : *at;
  }
  const uint32_t doc = bits_.next_set(from);
  return doc == max_doc_ ? kNoMoreDocs : doc;
}

void DocSet::into_bit_set(uint32_t from, uint32_t to, uint64_t* words) const noexcept {
  if (!is_list()) return copy_bits(bits_, from, to, words);
  for (auto at = std::lower_bound(list_.begin(), list_.end(), from); at != list_.end() && *at < to; ++at)
    words[(*at - from) / 64] |= uint64_t{1} << (*at % 64);
}

uint32_t DocSet::keep_matches(uint32_t* docs, uint32_t count) const noexcept {
  if (is_list()) return keep_if(docs, nullptr, count, [&](uint32_t i) { return next(docs[i]) == docs[i]; });
  return keep_if(docs, nullptr, count, [&](uint32_t i) { return bits_.get(docs[i]); });
}

std::unique_ptr<Scorer> doc_set_scorer(std::shared_ptr<const DocSet> docs) {
  return docs->size() == 0 ? nullptr : std::make_unique<DocSetScorer>(std::move(docs));
}

}  // namespace diagon
