#include "search/suggest/similar_terms.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <set>
#include <tuple>

#include "base/error.h"
#include "base/hash_map.h"
#include "base/utf8.h"
#include "mapping/schema.h"
#include "query/automata/fuzzy_pattern.h"
#include "search/suggest/string_distance.h"

namespace diagon {
namespace {

// Collects the most similar terms that are frequent enough. Few of the terms within the distance are among them, so it
// compares a term with the last of the best before it looks up how frequent the term is.
class BestTerms {
 public:
  BestTerms(const QueryContext& context, const FieldDef& field, const std::string& term,
            const v1::TermSuggester& options, uint64_t min_doc_freq, size_t limit)
      : memory_(*context.memory),
        snapshot_(context.snapshot),
        field_(field),
        term_(term),
        deadline_(*context.deadline),
        options_(options),
        min_doc_freq_(min_doc_freq),
        limit_(limit) {}
  ~BestTerms() { memory_.release(reserved_); }
  BestTerms(const BestTerms&) = delete;
  BestTerms& operator=(const BestTerms&) = delete;

  // Returns the best terms within `edits` edits.
  std::vector<SimilarTerm> find(uint32_t edits) {
    // As in DirectSpellChecker, a search with two edits keeps the first character, even if prefix_length is 0.
    FuzzyPattern pattern(term_, edits, true, std::max(options_.prefix_length(), edits - 1));
    for (size_t i = 0; i < snapshot_.segment_count(); ++i) {
      const InvertedField* inverted = snapshot_.segment(i).inverted(field_.name);
      if (inverted == nullptr) continue;
      for (MatchingTerms terms(pattern, *inverted, deadline_); terms.next();) {
        const std::string_view text = terms.term();
        if (text == term_) continue;
        float similarity = options_.distance() == v1::TermSuggester::INTERNAL
                               ? pattern.similarity()
                               : diagon::similarity(options_.distance(), term_, text);
        if (similarity < options_.accuracy() || !is_competitive(similarity, text)) continue;
        SimilarTerm similar{std::string(text), similarity, 0};
        if (terms_.contains(similar)) continue;  // an earlier segment has it too
        similar.doc_freq = snapshot_.segment_count() == 1 ? inverted->at(terms.ordinal()).doc_freq
                                                          : term_statistics(snapshot_, field_.name, text).doc_freq;
        if (similar.doc_freq > min_doc_freq_) add(std::move(similar));
      }
    }
    std::vector<SimilarTerm> best(terms_.begin(), terms_.end());
    terms_.clear();
    return best;
  }

 private:
  static bool before(float similarity, std::string_view text, const SimilarTerm& other) {
    return similarity != other.similarity ? similarity > other.similarity : text < other.text;
  }
  struct BySimilarity {
    bool operator()(const SimilarTerm& a, const SimilarTerm& b) const { return before(a.similarity, a.text, b); }
  };

  void add(SimilarTerm term) {
    const uint64_t bytes = kTermBytes + term.text.size();
    terms_.insert(std::move(term));
    if (terms_.size() > limit_) {
      terms_.erase(std::prev(terms_.end()));
      return;
    }
    memory_.reserve(bytes, "suggestions");
    reserved_ += bytes;
  }
  bool is_competitive(float similarity, std::string_view text) const {
    return terms_.size() < limit_ || before(similarity, text, *terms_.rbegin());
  }

  static constexpr uint64_t kTermBytes = 128;  // of a term in the set, besides its text

  MemoryBudget& memory_;
  uint64_t reserved_ = 0;
  const Snapshot& snapshot_;
  const FieldDef& field_;
  const std::string& term_;
  const Deadline& deadline_;
  const v1::TermSuggester& options_;
  uint64_t min_doc_freq_;
  size_t limit_;
  std::set<SimilarTerm, BySimilarity> terms_;
};

}  // namespace

std::vector<SimilarTerm> similar_terms(const QueryContext& context, const FieldDef& field, const std::string& term,
                                       const v1::TermSuggester& options, size_t count, float min_doc_freq) {
  const Snapshot& snapshot = context.snapshot;
  if (count_code_points(term) < options.min_word_length()) return {};
  auto documents = static_cast<double>(documents_with_nested(snapshot));
  uint64_t frequency = term_statistics(snapshot, field.name, term).doc_freq;
  if (options.mode() == v1::TermSuggester::MISSING && frequency > 0) return {};
  double highest =
      options.max_term_freq() >= 1 ? options.max_term_freq() : std::ceil(options.max_term_freq() * documents);
  if (static_cast<double>(frequency) > highest) return {};
  uint64_t lowest = options.mode() == v1::TermSuggester::POPULAR ? frequency : 0;
  if (min_doc_freq >= 1)
    lowest = std::max(lowest, static_cast<uint64_t>(min_doc_freq));
  else if (min_doc_freq > 0)
    lowest = std::max<uint64_t>(lowest, static_cast<uint64_t>(std::max(0.0, std::trunc(min_doc_freq * documents) - 1)));

  size_t inspected = count * options.max_inspections();
  if (inspected == 0) return {};
  BestTerms best(context, field, term, options, lowest, inspected);
  std::vector<SimilarTerm> terms = best.find(1);
  // A search with two edits visits more of the dictionary. So it runs only if one edit finds too few terms.
  if (options.max_edits() > 1 && terms.size() < inspected) {
    HashSet<std::string> nearer;
    for (const SimilarTerm& known : terms) nearer.insert(known.text);
    for (SimilarTerm& found : best.find(2)) {
      if (!nearer.contains(found.text)) terms.push_back(std::move(found));
    }
  }
  std::sort(terms.begin(), terms.end(), [&](const SimilarTerm& a, const SimilarTerm& b) {
    if (options.sort_by_frequency())
      return std::tie(b.doc_freq, b.similarity, a.text) < std::tie(a.doc_freq, a.similarity, b.text);
    return std::tie(b.similarity, b.doc_freq, a.text) < std::tie(a.similarity, a.doc_freq, b.text);
  });
  if (terms.size() > count) terms.resize(count);
  return terms;
}

const FieldDef& suggest_field(const QueryContext& context, const std::string& name) {
  const FieldDef* field = context.schema().find(name);
  if (field == nullptr) throw Error(ErrorCode::kIllegalArgument, "no mapping found for field [" + name + "]");
  return *field;
}

const Analyzer& suggest_analyzer(const Schema& schema, const FieldDef& field, const std::string& name) {
  if (!name.empty()) {
    const Analyzer* analyzer = schema.analyzers().find(name);
    if (analyzer == nullptr) throw Error(ErrorCode::kIllegalArgument, "analyzer [" + name + "] doesn't exists");
    return *analyzer;
  }
  if (field.is_text()) return *field.search_analyzer;
  return field.normalizer != nullptr ? *field.normalizer : *schema.analyzers().analyzer("keyword");
}

}  // namespace diagon
