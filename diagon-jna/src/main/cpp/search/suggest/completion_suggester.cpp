#include "search/suggest/completion_suggester.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "base/error.h"
#include "mapping/completion.h"
#include "search/fetcher.h"
#include "search/suggest/completion_matcher.h"
#include "search/suggest/context_filters.h"

namespace diagon {
namespace {

struct Suggestion {
  float score;
  std::string input;
  uint32_t doc;  // in the shard

  // Better suggestions come first: those with a higher score, then by input.
  bool operator<(const Suggestion& other) const {
    return std::tie(other.score, input, doc) < std::tie(score, other.input, other.doc);
  }
};

// Keeps the best suggestions, and of each document only the best.
class TopSuggestions {
 public:
  TopSuggestions(size_t size, bool skip_duplicates) : size_(size), skip_duplicates_(skip_duplicates) {}

  // Whether an input with this score may still be among the best.
  bool accepts(float score) const { return size_ > 0 && (best_.size() < size_ || score >= best_.rbegin()->score); }

  void add(Suggestion suggestion) {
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

struct Match {
  std::string_view context;  // empty if the field has no contexts
  Completion completion;
  float score;
  const InvertedField& field;
  TermPostings postings;
};

// Calls f with each input in the segment that matches, in the order of contexts and keys. Returns false after a
// timeout.
template <typename F>
bool each_match(const QueryContext& context, const SegmentReader& reader, const FieldDef& field,
                const ContextFilters& filters, const CompletionMatcher& matcher, F&& f) {
  const InvertedField* inverted = reader.inverted(field.name);
  if (inverted == nullptr) return true;
  auto terms = inverted->terms();
  size_t read = 0;
  for (bool at = terms->seek_ceil(filters.first()); at;) {
    if (++read % 4096 == 0 && context.deadline->expired()) return false;
    std::string_view term = terms->term();
    ContextFilters::Match found = filters.match(term);
    if (!found.matches) {
      if (found.next.empty()) return true;
      at = terms->seek_ceil(found.next);
      continue;
    }
    std::string_view rest = term.substr(found.length), key = rest.substr(0, rest.find('\0'));
    KeyMatch match = matcher(key);
    if (match.matches) {
      Completion completion = Completion::parse(rest);
      f(Match{term.substr(0, found.length), completion, completion_score(completion.weight, found.boost + match.boost),
              *inverted, terms->postings()});
    }
    at = match.next.empty() ? terms->next() : terms->seek_ceil(std::string(term.substr(0, found.length)) + match.next);
  }
  return true;
}

void collect(const SegmentReader& reader, uint32_t base, const Match& match, TopSuggestions& top) {
  if (!top.accepts(match.score)) return;
  auto postings = match.field.postings(match.postings);
  for (uint32_t doc = postings->next(); doc != kNoMoreDocs; doc = postings->next()) {
    if (!reader.is_live(doc)) continue;
    top.add({match.score, std::string(match.completion.input), base + doc});
    if (!top.accepts(match.score)) return;
  }
}

// The contexts of the inputs that match, by document.
using DocumentContexts = std::map<uint32_t, std::set<std::string>>;

void collect_contexts(uint32_t base, const Match& match, DocumentContexts& documents) {
  auto postings = match.field.postings(match.postings);
  uint32_t at = postings->next();
  for (auto document = documents.lower_bound(base); document != documents.end() && at != kNoMoreDocs; ++document) {
    uint32_t doc = document->first - base;
    if (at < doc) at = postings->advance(doc);
    if (at == doc) document->second.insert(std::string(match.context));
  }
}

}  // namespace

bool suggest(const QueryContext& context, const v1::CompletionSuggester& suggester, v1::Suggestions& out) {
  const FieldDef* field = context.schema().find(suggester.field());
  if (field == nullptr)
    throw Error(ErrorCode::kIllegalArgument, "no mapping found for field [" + suggester.field() + "]");
  if (field->type != v1::COMPLETION)
    throw Error(ErrorCode::kIllegalArgument, "Field [" + field->name + "] is not a completion suggest field");
  const ContextFilters filters(*field, suggester);
  const CompletionMatcher matcher = completion_matcher(context, *field, suggester);
  const Snapshot& snapshot = context.snapshot;
  TopSuggestions top(suggester.size(), suggester.skip_duplicates());
  bool in_time = true;
  for (size_t i = 0; i < snapshot.segment_count(); ++i) {
    const SegmentReader& reader = snapshot.segment(i);
    in_time &= each_match(context, reader, *field, filters, matcher,
                          [&](const Match& match) { collect(reader, snapshot.base_of(i), match, top); });
  }
  DocumentContexts contexts;
  for (const Suggestion& suggestion : top.best()) contexts[suggestion.doc];
  for (size_t i = 0; !field->contexts.empty() && !contexts.empty() && i < snapshot.segment_count(); ++i) {
    in_time &= each_match(context, snapshot.segment(i), *field, filters, matcher,
                          [&](const Match& match) { collect_contexts(snapshot.base_of(i), match, contexts); });
  }
  v1::FetchSpec spec;
  spec.set_source(suggester.source());
  spec.set_version(true);
  spec.set_seq_no_and_primary_term(true);
  for (const Suggestion& suggestion : top.best()) {
    v1::ShardFetchResponse fetched;
    fetch_documents(context, spec, {&suggestion.doc, 1}, fetched);
    auto& option = *out.add_options();
    option.set_text(suggestion.input);
    option.set_score(suggestion.score);
    *option.mutable_document() = std::move(*fetched.mutable_documents(0));
    filters.write(contexts[suggestion.doc], option);
  }
  return in_time;
}

}  // namespace diagon
