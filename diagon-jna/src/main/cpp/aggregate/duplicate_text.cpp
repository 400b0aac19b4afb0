#include "aggregate/duplicate_text.h"

#include <algorithm>
#include <vector>

#include "aggregate/hyperloglog.h"
#include "base/hash.h"
#include "base/hash_map.h"

namespace diagon {

DuplicateTextFilter::DuplicateTextFilter(const FieldDef& field, const AggregationContext& context)
    : field_(field), context_(context), path_(source_path(field)) {}

const HashSet<std::string>& DuplicateTextFilter::terms_of(size_t segment, uint32_t doc, uint32_t owner) {
  terms_.clear();
  std::string source = context_.snapshot.segment(segment).document(doc, true).source;
  if (source.empty()) return terms_;
  values_.parse(source);
  for (const std::string& text : values_.at({&path_, 1})) {
    field_.analyzer->analyze(text, tokens_);
    drop_repeats(tokens_, owner);
    for (size_t i = 0; i < tokens_.size(); ++i) terms_.emplace(tokens_[i].text);
  }
  return terms_;
}

void DuplicateTextFilter::drop_repeats(TokenStream& tokens, uint32_t owner) {
  std::vector<bool> repeated(tokens.size());
  std::vector<uint64_t> hashes(tokens.size());
  size_t before = seen_.size();
  for (size_t i = 0; i < tokens.size(); ++i) {
    hashes[i] = murmur3_64(tokens[i].text);
    if (i + 1 < kSequence) continue;
    uint64_t sequence = owner;
    for (size_t j = i + 1 - kSequence; j <= i; ++j) sequence = mix_bits(sequence ^ hashes[j]);
    if (seen_.insert(sequence).second) continue;
    std::fill_n(repeated.begin() + static_cast<std::ptrdiff_t>(i + 1 - kSequence), kSequence, true);
  }
  constexpr uint64_t kEntryBytes = 32;
  reserve_memory(context_, (seen_.size() - before) * kEntryBytes);
  size_t kept = 0;
  for (size_t i = 0; i < tokens.size(); ++i) {
    if (!repeated[i]) tokens[kept++] = tokens[i];
  }
  tokens.truncate(kept);
}

}  // namespace diagon
