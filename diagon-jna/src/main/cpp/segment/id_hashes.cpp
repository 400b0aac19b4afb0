#include "segment/id_hashes.h"

#include "base/hash.h"
#include "base/memory.h"

namespace diagon {
namespace {

// Empty unless the id is URL-safe base64 without padding, and has no spare bits set.
std::string decode_base64_id(std::string_view id) {
  std::string bytes;
  uint32_t buffer = 0, bits = 0;
  for (char c : id) {
    const uint32_t digit = kBase64UrlDigits[static_cast<uint8_t>(c)];
    if (digit == kNoBase64Digit) return "";
    buffer = buffer << 6 | digit;
    if ((bits += 6) >= 8) bytes += static_cast<char>(buffer >> (bits -= 8));
  }
  return bits == 6 || (buffer & ((1u << bits) - 1)) != 0 ? "" : bytes;
}

// The term that OpenSearch indexes for an id: two digits in a byte, the decoded base64, or the text. A first byte from
// 0xFD tells which.
std::string id_term(std::string_view id) {
  if (id.find_first_not_of("0123456789") == std::string::npos) {
    std::string term = "\xFE";
    for (size_t i = 0; i < id.size(); i += 2)
      term += static_cast<char>((id[i] - '0') << 4 | (i + 1 == id.size() ? 0xF : id[i + 1] - '0'));
    return term;
  }
  const std::string bytes = decode_base64_id(id);
  return bytes.empty() ? '\xFF' + std::string(id) : static_cast<uint8_t>(bytes[0]) >= 0xFD ? '\xFD' + bytes : bytes;
}

}  // namespace

uint32_t slice_hash(std::string_view id) {
  constexpr uint32_t kSeed = 7919;
  return murmur3_32(id_term(id), kSeed);
}

uint32_t IdHashes::compute(uint32_t doc) const {
  const uint32_t hash = slice_hash(ids_.id(doc));
  const Lazy<Page>& page = pages_[doc / kPageDocs];
  if (page.find() != nullptr || native_memory::limit() == 0 || Page::count * sizeof(Page) < native_memory::limit() / 32)
    page.get([] { return std::make_unique<Page>(); }).hashes[doc % kPageDocs].store(hash, std::memory_order_relaxed);
  return hash;
}

}  // namespace diagon
