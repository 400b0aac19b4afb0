#include "query/scorers/pattern_matches.h"

#include "postings/inverted_reader.h"
#include "query/scorers/batch.h"
#include "query/scorers/column_scorer.h"

namespace diagon {
namespace {

// Most patterns that seek end within these steps.
constexpr uint32_t kPatternProbeSteps = 64;
// The work to pass a term of the dictionary without and with a trigram index, and to open its postings.
constexpr double kPassTermWork = 15, kPassIndexedTermWork = 0.1, kOpenTermWork = 80;

}  // namespace

class PatternMatches::LazyScorer final : public Scorer {
 public:
  explicit LazyScorer(PatternMatches& matches) : matches_(matches) {}

  uint32_t advance(uint32_t target) override { return doc_ = has_list() ? list_->seek(target) : kNoMoreDocs; }
  float score() override { return 0; }
  float max_score(uint32_t) override { return 0; }
  bool can_reread_window() const override { return true; }
  uint64_t cost() const override {
    if (is_listed_) return list_ == nullptr ? 0 : list_->cost();
    return matches_.average_docs(matches_.found_ + matches_.terms_.left().size());
  }
  Work work() const override {
    if (is_listed_) return list_ == nullptr ? Work{} : list_->work();
    const MatchingTerms& terms = matches_.terms_;
    return {.setup = terms.left().size() * (terms.has_index() ? kPassIndexedTermWork : kPassTermWork) +
                     matches_.union_work(matches_.found_),
            .list = static_cast<double>(matches_.average_docs(matches_.found_)) * kPostingWork,
            .test = matches_.column_ != nullptr ? kTermSeekWork : 1e9};
  }
  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override {
    if (has_list()) return list_->next_batch(from, limit, docs, scores);
    from = kNoMoreDocs;
    return 0;
  }
  void into_bit_set(uint32_t from, uint32_t to, uint64_t* words) override {
    if (has_list()) list_->into_bit_set(from, to, words);
  }
  void add_scores(uint32_t from, uint32_t to, uint64_t* words, double*) override { into_bit_set(from, to, words); }
  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override {
    if (occur == Occur::kShould || count == 0) return count;
    if (!is_listed_ && matches_.column_ != nullptr &&
        chooser_.should_test(work(), docs, count, kBatch, matches_.max_doc_)) {
      std::vector<uint32_t> kept(docs, docs + count);
      return apply_matches(occur, docs, scores, count, kept.data(), nullptr, matches_.keep_matches(kept.data(), count));
    }
    if (has_list()) return list_->apply(occur, docs, scores, count);
    return occur == Occur::kMust ? 0 : count;
  }

 private:
  bool has_list() {
    if (!std::exchange(is_listed_, true)) list_ = matches_.list();
    return list_ != nullptr;
  }

  PatternMatches& matches_;
  bool is_listed_ = false;
  std::unique_ptr<Scorer> list_;
  WayChooser chooser_;
};

PatternMatches::PatternMatches(TermPattern& pattern, const InvertedField* inverted, const Column* column,
                               const SegmentReader& reader, const QueryContext& context)
    : pattern_(pattern),
      inverted_(inverted),
      column_(column),
      memory_(*context.memory),
      max_doc_(reader.max_doc()),
      terms_(inverted != nullptr ? MatchingTerms(pattern, *inverted, *context.deadline)
                                 : MatchingTerms(pattern, column->terms, *context.deadline)),
      range_(terms_.left()),
      ordinals_(dictionary().size()) {}

const TermDictionary& PatternMatches::dictionary() const {
  return inverted_ != nullptr ? inverted_->stored().dictionary() : column_->terms;
}

void PatternMatches::walk(uint32_t steps) {
  for (terms_.pause_after(steps); terms_.next(); ++found_) ordinals_.add(terms_.ordinal());
}

uint64_t PatternMatches::average_docs(uint32_t terms) const {
  const uint64_t values = inverted_ != nullptr ? inverted_->stored().sum_doc_freq : column_->value_count;
  return std::min<uint64_t>(terms * std::max<uint64_t>(values / dictionary().size(), 1), max_doc_);
}

double PatternMatches::union_work(uint32_t terms) const {
  return terms * kOpenTermWork + static_cast<double>(average_docs(terms)) * kPostingWork;
}

bool PatternMatches::should_scan(uint32_t terms, double work_per_value) const {
  if (inverted_ == nullptr || column_ == nullptr) return column_ != nullptr;
  if (forced_way() != Way::kCheapest) return forced_way() == Way::kTest;
  return terms > TermUnion::kMostLists &&
         union_work(terms) > static_cast<double>(std::max<uint64_t>(column_->value_count, max_doc_)) * work_per_value;
}

std::unique_ptr<Scorer> PatternMatches::scorer() {
  if (range_.size() == 0) return nullptr;
  if (pattern_.matches_whole_range() && should_scan(range_.size(), kScanWork))
    return range_scorer(*column_, range_.begin, range_.end - 1);
  if (forced_way() != Way::kTest && terms_.left().size() == range_.size()) walk(kPatternProbeSteps);
  if (union_ || accepted_ || (terms_.left().size() == 0 && found_ <= TermUnion::kMostLists)) return list();
  return std::make_unique<LazyScorer>(*this);
}

std::unique_ptr<Scorer> PatternMatches::list() {
  // A query may have thousands of ranges, such as networks. Each union takes memory, and a scan takes none.
  constexpr uint64_t kMaxBytesForRanges = 16 << 20;
  if (!union_ && column_ != nullptr && pattern_.matches_whole_range() && memory_.used() > kMaxBytesForRanges)
    return range_scorer(*column_, range_.begin, range_.end - 1);
  while (terms_.left().size() != 0) walk(UINT32_MAX);
  if (found_ == 0) return nullptr;
  if (!union_ && !accepted_) {
    memory_.reserve(std::max(max_doc_, dictionary().size()) / 8, "terms");
    if (should_scan(found_, 4 * kScanWork))
      accepted_.emplace(dictionary().size());
    else
      union_.emplace(*inverted_, max_doc_);
    DocSet ordinals = std::move(ordinals_);
    ordinals.finish();
    for (uint32_t each = ordinals.next(0); each != kNoMoreDocs; each = ordinals.next(each + 1))
      union_ ? union_->add(inverted_->at(each)) : accepted_->set(each);
  }
  if (union_) return union_->scorer();
  return column_scorer(
      *column_, [&bits = *accepted_](uint64_t code) { return bits.get(static_cast<uint32_t>(code)); },
      average_docs(found_));
}

uint32_t PatternMatches::keep_matches(uint32_t* docs, uint32_t count) {
  // The length of the walk is unknown. It keeps pace with the tests, so they never cost much more than it would.
  walk(count);
  std::string term;
  return keep_if(docs, nullptr, count, [&](uint32_t i) {
    for (auto [at, end] = column_->indexes_of(docs[i]); at < end; ++at) {
      const auto ordinal = static_cast<uint32_t>(column_->codes[at]);
      if (ordinal < range_.begin || ordinal >= range_.end) continue;
      term.clear();
      column_->terms.append_term(column_->terms.locate(ordinal), term);
      if (pattern_.matches(term)) return true;
    }
    return false;
  });
}

}  // namespace diagon
