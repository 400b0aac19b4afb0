#include "search/security/restricted_field.h"

#include <algorithm>

namespace diagon {
namespace {

class RestrictedField final : public InvertedField {
 public:
  RestrictedField(const InvertedField& all, const BitSet& visible, TermFilter accepts)
      : all_(all), visible_(visible), accepts_(std::move(accepts)) {
    has_freqs = all.has_freqs;
    has_positions = all.has_positions;
    repeats_positions = all.repeats_positions;
    has_features = all.has_features;
    norm_bytes = all.norm_bytes;
    if (accepts_) {
      count_accepted_terms();
      return;
    }
    const auto& by_doc = all.lengths(visible.size());
    for (uint32_t doc = visible.next_set(0); doc < visible.size(); doc = visible.next_set(doc + 1)) {
      doc_count += by_doc[doc].terms > 0;
      sum_doc_freq += by_doc[doc].terms;
      sum_total_term_freq += by_doc[doc].tokens;
    }
  }

  std::optional<TermPostings> find(std::string_view term) const override {
    auto found = all_.find(term);
    if (!found || !is_visible(term, *found)) return std::nullopt;
    return count_visible(*found);
  }
  std::unique_ptr<TermCursor> terms() const override { return std::make_unique<Cursor>(*this); }
  uint64_t count_terms() const override {
    std::call_once(has_term_count_, [this] {
      for (Cursor cursor(*this); cursor.next();) ++term_count_;
    });
    return term_count_;
  }
  const InvertedReader& stored() const override { return all_.stored(); }
  bool is_visible(std::string_view term, uint32_t ordinal) const override { return is_visible(term, all_.at(ordinal)); }
  TermPostings at(uint32_t ordinal) const override { return count_visible(all_.at(ordinal)); }
  PostingsList list(const TermPostings& term, Reads reads) const override {
    return all_.list(
        {term.doc_freq + term.hidden_docs, term.total_term_freq + term.hidden_freq, term.list, term.ordinal}, reads);
  }

 private:
  class Cursor final : public TermCursor {
   public:
    explicit Cursor(const RestrictedField& field) : field_(field), all_(field.all_.terms()) {}

    bool next() override { return all_->next() && skip_hidden(); }
    bool seek_ceil(std::string_view target) override { return all_->seek_ceil(target) && skip_hidden(); }
    std::string_view term() const override { return all_->term(); }
    TermPostings postings() const override { return field_.count_visible(all_->postings()); }

   private:
    bool skip_hidden() {
      while (!field_.is_visible(all_->term(), all_->postings())) {
        if (!all_->next()) return false;
      }
      return true;
    }

    const RestrictedField& field_;
    std::unique_ptr<TermCursor> all_;
  };

  // The lengths of the documents would include the other terms.
  void count_accepted_terms() {
    BitSet docs(visible_.size());
    for (auto terms = all_.terms(); terms->next();) {
      if (!accepts_(terms->term())) continue;
      PostingsCursor cursor(all_.list(terms->postings()));
      for (uint32_t doc = cursor.next(); doc != kNoMoreDocs; doc = cursor.next()) {
        if (!visible_.get(doc)) continue;
        doc_count += !docs.get(doc);
        docs.set(doc);
        ++sum_doc_freq;
        sum_total_term_freq += cursor.freq();
      }
    }
  }

  bool is_visible(std::string_view text, const TermPostings& term) const {
    if (accepts_ && !accepts_(text)) return false;
    PostingsCursor cursor(all_.list(term));
    for (uint32_t doc = cursor.next(); doc != kNoMoreDocs; doc = cursor.next()) {
      if (visible_.get(doc)) return true;
    }
    return false;
  }

  TermPostings count_visible(const TermPostings& term) const {
    uint32_t docs = 0;
    uint64_t freq = 0;
    PostingsCursor cursor(all_.list(term));
    for (uint32_t doc = cursor.next(); doc != kNoMoreDocs; doc = cursor.next()) {
      if (!visible_.get(doc)) continue;
      ++docs;
      freq += cursor.freq();
    }
    return {docs, freq, term.list, term.ordinal, term.doc_freq - docs, term.total_term_freq - freq};
  }

  const InvertedField& all_;
  const BitSet& visible_;
  const TermFilter accepts_;
  mutable std::once_flag has_term_count_;
  mutable uint64_t term_count_ = 0;
};

}  // namespace

std::unique_ptr<const InvertedField> restrict_field(const InvertedField& field, const BitSet& visible,
                                                    TermFilter accepts) {
  return std::make_unique<RestrictedField>(field, visible, std::move(accepts));
}

}  // namespace diagon
