#include "segment/stored_offsets.h"

#include <xxhash.h>

#include <algorithm>

namespace diagon {
namespace {

constexpr uint32_t kLengthBits = 6, kLengthMask = (1 << kLengthBits) - 1;
// Looking up a term takes about as long as analyzing this many bytes.
constexpr size_t kBytesPerLookup = 128;

bool has_offsets(const FieldDef& field, std::string_view text) {
  return StoredOffsets::are_wanted(field) && text.size() >= StoredOffsets::kMinTextBytes;
}

}  // namespace

std::vector<uint32_t> positions_in(const InvertedField* field, std::string_view term, uint32_t doc) {
  std::vector<uint32_t> positions;
  if (const auto found = field != nullptr && field->has_positions ? field->find(term) : std::nullopt) {
    PostingsCursor postings(field->list(*found, InvertedField::Reads::kPositions));
    if (postings.advance(doc) == doc) postings.positions(positions);
  }
  return positions;
}

std::string StoredOffsets::term_of(const FieldDef& field, std::string_view text) {
  const uint64_t hash = XXH3_64bits(text.data(), text.size()) ^ XXH3_64bits(field.name.data(), field.name.size());
  return {reinterpret_cast<const char*>(&hash), sizeof(hash)};
}

std::vector<uint32_t> StoredOffsets::encode(const FieldDef& field, std::string_view text, const TokenStream& tokens,
                                            int64_t first, size_t limit) {
  if (!has_offsets(field, text) || first + ((std::ssize(text) + 1) << kLengthBits) > INT32_MAX) return {};
  std::vector<uint32_t> numbers{static_cast<uint32_t>(first)};
  for (size_t i = 0; i < tokens.size();) {
    const Token& token = tokens[i];
    if (token.position_increment == 0 || numbers.size() + token.position_increment > limit) return {};
    bool fits = token.end - token.start <= kLengthMask;
    while (++i < tokens.size() && tokens[i].position_increment == 0)
      fits &= tokens[i].start == token.start && tokens[i].end == token.end;
    const uint32_t last = numbers.back(), own = numbers[0] + (token.start << kLengthBits | (token.end - token.start));
    numbers.resize(numbers.size() + token.position_increment - 1, last);
    numbers.push_back(fits ? std::max(last, own) : last);
  }
  return numbers.size() > 1 ? std::move(numbers) : std::vector<uint32_t>();
}

bool StoredOffsets::read(std::string_view text, std::span<const std::string_view> terms, TokenStream& out) const {
  if (segment == nullptr || !has_offsets(*field, text) || terms.size() > text.size() / kBytesPerLookup) return false;
  const std::vector<uint32_t> numbers = positions_in(segment->inverted(kField), term_of(*field, text), doc);
  if (numbers.empty()) return false;
  const InvertedField* postings = segment->inverted(field->name);
  std::vector<std::pair<uint32_t, std::string_view>> found;  // by index in the numbers
  for (std::string_view term : terms) {
    for (uint32_t position : positions_in(postings, term, doc)) {
      if (position - numbers[0] < numbers.size() - 1) found.emplace_back(position - numbers[0] + 1, term);
    }
  }
  std::sort(found.begin(), found.end());
  out.clear();
  uint32_t previous = 0;
  for (const auto& [index, term] : found) {
    const uint32_t own = numbers[index] - numbers[0], start = own >> kLengthBits, end = start + (own & kLengthMask);
    const bool is_forged = end > text.size() || (out.size() > 0 && start < out[out.size() - 1].start);
    if (numbers[index] == numbers[index - 1] || is_forged) return false;
    out.add() = {term, start, end, index - std::exchange(previous, index)};
  }
  return true;
}

}  // namespace diagon
