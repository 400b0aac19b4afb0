#include "aggregate/background.h"

#include <algorithm>
#include <memory>

#include "aggregate/alias_docs.h"
#include "query/compiler.h"

namespace diagon {
namespace {

// Looking up a value takes about as long as reading the values of this many documents.
constexpr uint64_t kDocsPerValueLookup = 64;

BitSet intersection(BitSet docs, const BitSet* others) {
  for (size_t w = 0; others != nullptr && w < docs.word_count(); ++w) docs.words()[w] &= others->words()[w];
  return docs;
}

uint32_t count_postings(const InvertedField& field, const TermPostings& term, const BitSet* docs) {
  if (docs == nullptr) return term.doc_freq;
  PostingsCursor postings(field.list(term));
  uint32_t count = 0;
  for (uint32_t block = 0; postings.to_block(block) != kNoMoreDocs; ++block) {
    for (uint32_t doc : std::span(postings.docs(), postings.block_size())) count += docs->get(doc) ? 1 : 0;
  }
  return count;
}

}  // namespace

Background::Background(const v1::Significance& spec, const ValuesSource& source, const std::string& scripted,
                       BucketKeys& keys, std::vector<int64_t> candidates, const AggregationContext& context)
    : context_(context), candidates_(std::move(candidates)) {
  sort_candidates(keys);
  reserve_memory(context, candidates_.size() * (2 * sizeof(int64_t) + sizeof(Code)));
  counts_.resize(candidates_.size());
  const FieldDef* original = scripted.empty() || !source.is_string() ? nullptr : context.schema().find(scripted);
  if (original != nullptr && original->filtered != nullptr) original = original->filtered;
  if (original != nullptr || !keys.are_global()) {
    for (int64_t key : candidates_) terms_.intern(keys.term(key));
    reserve_memory(context, terms_.memory_bytes());
    by_term_ = terms_.sorted();
  }
  const FieldDef* field = original != nullptr ? original : source.field();
  std::unique_ptr<Weight> filter;
  if (spec.has_background()) filter = compile_aggregation_filter(spec.background(), context);
  for (size_t segment = 0; segment < context.snapshot.segment_count(); ++segment) {
    const SegmentReader& reader = context.snapshot.segment(segment);
    Docs docs{reader.live_docs(), reader.live_doc_count()};
    BitSet filtered;
    if (filter != nullptr) {
      filtered = intersection(matching_docs(*filter, reader, segment), docs.bits);
      docs = {&filtered, filtered.count()};
    }
    size_ += docs.count;
    if (field == nullptr || docs.count == 0) continue;
    const InvertedField* postings = reader.inverted(field->name);
    const Column* column = original == nullptr ? source.column(segment) : reader.column(original->name);
    if (column != nullptr && column->kind == source.kind()) {
      keys.begin_segment(segment);
      std::vector<Code> codes = codes_in(*column, keys.map());
      count_in_column(*column, postings, docs, codes);
      for (const Code& each : codes) counts_[each.candidate] += each.docs;
    } else if (source.reads_texts() && postings != nullptr) {
      count_in_postings(*postings, docs);
    }
    // Segments count as a whole, so that the size and the counts describe the same documents after a timeout.
    if (docs.bits != nullptr && context.deadline->expired()) return;
  }
}

void Background::sort_candidates(const BucketKeys& keys) {
  // A table of all keys replaces the sort and a binary search for each bucket. For few candidates, it costs more.
  constexpr uint64_t kKeysPerCandidate = 16;
  if (keys.size() == 0 || keys.size() / kKeysPerCandidate > candidates_.size()) {
    if (!std::ranges::is_sorted(candidates_)) std::ranges::sort(candidates_);
    candidates_.erase(std::unique(candidates_.begin(), candidates_.end()), candidates_.end());
    return;
  }
  reserve_memory(context_, keys.size() * sizeof(uint32_t));
  first_key_ = keys.first();
  by_key_.resize(keys.size());
  for (int64_t key : std::exchange(candidates_, {})) by_key_[key - first_key_] = 1;
  for (uint32_t i = 0; i < by_key_.size(); ++i) {
    if (std::exchange(by_key_[i], candidates_.size()) != 0) candidates_.push_back(first_key_ + i);
  }
}

uint64_t Background::of(int64_t candidate) const {
  if (!by_key_.empty()) return counts_[by_key_[candidate - first_key_]];
  return counts_[std::ranges::lower_bound(candidates_, candidate) - candidates_.begin()];
}

void Background::count_in_postings(const InvertedField& postings, Docs docs) {
  const std::unique_ptr<TermCursor> cursor = postings.terms();
  for (uint32_t candidate : by_term_) {
    const std::string_view term = terms_.term(candidate);
    if ((candidate == by_term_[0] || cursor->term() < term) && !cursor->seek_ceil(term)) return;
    if (cursor->term() == term) counts_[candidate] += count_postings(postings, cursor->postings(), docs.bits);
  }
}

std::vector<Background::Code> Background::codes_in(const Column& column, const uint32_t* global_ordinals) const {
  std::vector<Code> codes;
  for (uint32_t candidate : by_term_) {
    if (const auto ordinal = column.terms.find(terms_.term(candidate))) codes.push_back({*ordinal, candidate});
  }
  if (!by_term_.empty()) return codes;
  if (global_ordinals != nullptr) {
    const uint32_t *at = global_ordinals, *end = at + column.terms.size();
    for (uint32_t i = 0; i < candidates_.size() && at != end; ++i) {
      if (*at < candidates_[i])
        at = std::lower_bound(at, at + std::min(end - at, candidates_[i] - *at), candidates_[i]);
      if (at != end && *at == candidates_[i]) codes.push_back({static_cast<uint64_t>(at - global_ordinals), i});
    }
    return codes;
  }
  for (uint32_t i = 0; i < candidates_.size(); ++i) {
    const uint64_t code = static_cast<uint64_t>(candidates_[i]) - static_cast<uint64_t>(column.base);
    if (code <= column.max_code) codes.push_back({code, i});
  }
  if (!std::ranges::is_sorted(codes, {}, &Code::code)) std::ranges::sort(codes, {}, &Code::code);
  return codes;
}

void Background::count_in_column(const Column& column, const InvertedField* postings, Docs docs,
                                 std::vector<Code>& codes) const {
  const bool has_terms = column.kind == Column::Kind::kOrdinal;
  const uint64_t lookups = codes.size() * kDocsPerValueLookup;
  const bool has_totals = has_terms || (column.sorted && lookups < docs.count);
  uint64_t total = 0;
  for (size_t i = 0; has_totals && i < codes.size(); ++i) {
    const int64_t value = column.value_of(codes[i].code);
    total += codes[i].docs = static_cast<uint32_t>(has_terms ? column.terms.doc_freqs()[codes[i].code]
                                                             : count_in_range(column, value, value).value());
  }
  const uint32_t scanned = has_totals ? std::min(docs.count, column.max_doc - docs.count) : docs.count;
  if (scanned == 0) return;
  const bool may_look_up = lookups + total < scanned;
  if (may_look_up && has_terms && postings != nullptr) {
    for (Code& each : codes) {
      const auto term = postings->find(column.term(static_cast<int64_t>(each.code)));
      each.docs = term ? count_postings(*postings, *term, docs.bits) : 0;
    }
    return;
  }
  BitSet chosen;
  if (may_look_up && !has_terms) {
    std::vector<int64_t> values;
    for (const Code& each : codes) values.push_back(column.value_of(each.code));
    std::ranges::sort(values);
    chosen = BitSet(column.max_doc);
    if (const auto scorer = in_set_scorer(column, values)) add_matches(*scorer, chosen);
    chosen = intersection(std::move(chosen), docs.bits);
    docs = {&chosen, chosen.count()};
  } else if (scanned < docs.count) {
    chosen = BitSet(column.max_doc, true);
    for (size_t w = 0; w < chosen.word_count(); ++w) chosen.words()[w] &= ~docs.bits->words()[w];
    return scan(column, {&chosen, scanned}, -1, codes);
  }
  for (Code& each : codes) each.docs = 0;
  scan(column, docs, 1, codes);
}

void Background::scan(const Column& column, Docs docs, int step, std::vector<Code>& codes) const {
  // Clearing a counter for every code pays only for many documents.
  constexpr uint64_t kCountersPerDoc = 4;
  const uint64_t counters =
      column.max_code / kCountersPerDoc < docs.count && !context_.snapshot.hides_documents() ? column.max_code + 1 : 0;
  context_.memory->reserve(counters * sizeof(int), "aggregation buckets");
  std::vector<int> by_code(counters);
  each_live_batch(docs.bits, column.max_doc, Deadline(), [&](std::span<const uint32_t> batch) {
    std::pair<size_t, int64_t> last(SIZE_MAX, 0);
    auto count = [&](size_t i, int64_t value) {
      if (std::exchange(last, {i, value}) == std::pair(i, value)) return;  // a document counts once per key
      const uint64_t code = static_cast<uint64_t>(value) - static_cast<uint64_t>(column.base);
      if (code < counters)
        by_code[code] += step;
      else if (auto at = std::ranges::lower_bound(codes, code, {}, &Code::code); at != codes.end() && at->code == code)
        at->docs += step;
    };
    each_value(&column, batch, count, [](size_t) {});
  });
  for (Code& each : codes) each.docs += each.code < counters ? by_code[each.code] : 0;
  context_.memory->release(counters * sizeof(int));
}

}  // namespace diagon
