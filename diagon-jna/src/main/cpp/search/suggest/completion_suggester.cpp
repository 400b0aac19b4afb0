#include "search/suggest/completion_suggester.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "base/assertions.h"
#include "base/cancellation.h"
#include "base/error.h"
#include "mapping/completion.h"
#include "postings/inverted_reader.h"
#include "search/fetcher.h"
#include "search/suggest/best_completions.h"
#include "search/suggest/completion_matcher.h"
#include "search/suggest/context_filters.h"

namespace diagon {
namespace {

struct Suggestion {
  float score;
  std::string input;
  uint32_t doc;  // in the shard
  uint32_t weight;

  // Better suggestions come first: those with a higher score, then by input.
  bool operator<(const Suggestion& other) const {
    return std::tie(other.score, input, doc) < std::tie(score, other.input, other.doc);
  }
};

// Keeps the best suggestions, and of each document only the best.
class TopSuggestions {
 public:
  TopSuggestions(size_t size, bool skip_duplicates) : size_(size), skip_duplicates_(skip_duplicates) {}

  bool is_full() const noexcept { return best_.size() == size_; }
  // Whether such an input may still be among the best.
  bool accepts(float score, std::string_view input, uint32_t doc) const {
    if (!is_full() || size_ == 0) return size_ != 0;
    const Suggestion& worst = *best_.rbegin();
    return score != worst.score ? score > worst.score
                                : std::tie(input, doc) < std::tuple<std::string_view, uint32_t>(worst.input, worst.doc);
  }
  // Whether the input is suggested already, and this document or a later one cannot replace it.
  bool is_duplicate(float score, std::string_view input, uint32_t doc) const {
    return skip_duplicates_ && std::ranges::any_of(best_, [&](const Suggestion& known) {
             return known.score >= score && known.doc <= doc && known.input == input;
           });
  }

  void add(Suggestion suggestion) {
    CancellationScope::spend(best_.size());
    auto replaces = [&](const Suggestion& known) {
      return known.doc == suggestion.doc || (skip_duplicates_ && known.input == suggestion.input);
    };
    if (std::any_of(best_.begin(), best_.end(),
                    [&](const Suggestion& known) { return replaces(known) && known < suggestion; }))
      return;
    std::erase_if(best_, replaces);
    best_.insert(std::move(suggestion));
    if (best_.size() > size_) best_.erase(std::prev(best_.end()));
  }

  const std::set<Suggestion>& best() const noexcept { return best_; }

 private:
  size_t size_;
  bool skip_duplicates_;
  std::set<Suggestion> best_;
};

// An input without weight has its boost as score, as in Lucene.
float completion_score(uint32_t weight, uint32_t boost) {
  return boost == 0    ? static_cast<float>(weight)
         : weight == 0 ? static_cast<float>(boost)
                       : static_cast<float>(weight) * static_cast<float>(boost);
}

// Visits the inputs that match. Those with the same context and the same matching beginning are one range of terms.
class MatchingInputs : public BestCompletions::Collector {
 public:
  // Returns false after a timeout.
  bool search(const QueryContext& context, const FieldDef& field, const ContextFilters& filters,
              const CompletionMatcher& matcher) {
    for (size_t i = 0; i < context.snapshot.segment_count(); ++i) {
      reader_ = &context.snapshot.segment(i);
      base_ = context.snapshot.base_of(i);
      const InvertedField* inverted = reader_->inverted(field.name);
      if (inverted == nullptr) continue;
      stored_ = &inverted->stored();
      BestCompletions best(*inverted, !field.contexts.empty());
      TermIterator terms(stored_->dictionary());
      size_t read = 0;
      for (bool at = terms.seek_ceil(filters.first()); at;) {
        if (++read % 256 == 0 && context.deadline->expired()) return false;
        const std::string_view term = terms.term();
        const uint32_t begin = terms.ordinal();
        const ContextFilters::Match found = filters.match(term);
        if (!found.matches) {
          DIAGON_ASSERT(found.next.empty() || found.next > term);
          at = !found.next.empty() && terms.seek_ceil(found.next);
          continue;
        }
        context_ = term.substr(0, found.length);
        const std::string_view rest = term.substr(found.length);
        const KeyMatch match =
            inverted->is_visible(term, begin) ? matcher(rest.substr(0, rest.find('\0'))) : KeyMatch{.matches = false};
        at = match.next <= rest ? terms.next() : terms.seek_ceil(context_ + match.next);
        boost_ = found.boost + match.boost;
        if (match.matches) best.search({begin, at ? terms.ordinal() : stored_->dictionary().size()}, *this);
      }
    }
    return true;
  }

 protected:
  // With deleted and hidden documents, which are not live.
  PostingsCursor postings_of(uint32_t ordinal) const { return PostingsCursor(stored_->list(stored_->at(ordinal))); }

  // Of the current range.
  const SegmentReader* reader_ = nullptr;
  uint32_t base_ = 0, boost_ = 0;
  std::string context_;  // empty if the field has no contexts

 private:
  const InvertedReader* stored_ = nullptr;
};

class SuggestionCollector final : public MatchingInputs {
 public:
  explicit SuggestionCollector(TopSuggestions& top) : top_(top) {}

  bool wants(const Completion& completion) const override {
    return top_.accepts(completion_score(completion.weight, boost_), completion.input, base_);
  }
  void collect(const Completion& completion, uint32_t ordinal) override {
    if (!wants(completion)) return;
    const auto [input, weight] = completion;
    const float score = completion_score(weight, boost_);
    PostingsCursor postings = postings_of(ordinal);
    for (uint32_t doc = postings.next(); doc != kNoMoreDocs; doc = postings.next()) {
      if (!top_.accepts(score, input, base_ + doc) || top_.is_duplicate(score, input, base_ + doc)) return;
      if (reader_->is_live(doc)) top_.add({score, std::string(input), base_ + doc, weight});
    }
  }

 private:
  TopSuggestions& top_;
};

// Finds the contexts of the matching inputs of the suggested documents. Like OpenSearch, it may leave out those of an
// input that is worse than all suggestions.
class ContextCollector final : public MatchingInputs {
 public:
  explicit ContextCollector(const TopSuggestions& top) {
    for (const Suggestion& suggestion : top.best()) {
      by_document[suggestion.doc];
      const Completion completion{suggestion.input, suggestion.weight};
      if (top.is_full() && (!worst_ || !wants(completion))) worst_ = completion;
    }
  }

  bool wants(const Completion& completion) const override {
    return !worst_ || !is_better_completion(*worst_, completion);
  }
  void collect(const Completion&, uint32_t ordinal) override {
    PostingsCursor postings = postings_of(ordinal);
    uint32_t at = postings.next();
    for (auto document = by_document.lower_bound(base_); document != by_document.end() && at != kNoMoreDocs;
         ++document) {
      uint32_t doc = document->first - base_;
      if (at < doc) at = postings.advance(doc);
      if (at == doc) document->second.insert(context_);
    }
  }

  std::map<uint32_t, std::set<std::string>> by_document;

 private:
  std::optional<Completion> worst_;
};

}  // namespace

bool suggest(const QueryContext& context, const v1::CompletionSuggester& suggester, v1::Suggestions& out) {
  const FieldDef* field = context.schema().find(suggester.field());
  if (field == nullptr)
    throw Error(ErrorCode::kIllegalArgument, "no mapping found for field [" + suggester.field() + "]");
  if (field->type != v1::COMPLETION)
    throw Error(ErrorCode::kIllegalArgument, "Field [" + field->name + "] is not a completion suggest field");
  const ContextFilters filters(*field, suggester);
  const CompletionMatcher matcher = completion_matcher(context, *field, suggester);
  TopSuggestions top(suggester.size(), suggester.skip_duplicates());
  bool in_time = SuggestionCollector(top).search(context, *field, filters, matcher);
  ContextCollector contexts(top);
  if (!field->contexts.empty() && !top.best().empty()) in_time &= contexts.search(context, *field, filters, matcher);
  v1::FetchSpec spec;
  spec.set_source(suggester.source());
  spec.set_version(true);
  spec.set_seq_no_and_primary_term(true);
  for (const Suggestion& suggestion : top.best()) {
    v1::ShardFetchResponse fetched;
    DocumentFetcher(context, spec).fetch({&suggestion.doc, 1}, kMaxFetchedBytes, *fetched.mutable_documents());
    auto& option = *out.add_options();
    option.set_text(suggestion.input);
    option.set_score(suggestion.score);
    option.mutable_document()->CopyFrom(fetched.documents(0));
    filters.write(contexts.by_document[suggestion.doc], option);
  }
  return in_time;
}

}  // namespace diagon
