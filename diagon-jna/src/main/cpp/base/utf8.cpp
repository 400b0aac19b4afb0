#include "base/utf8.h"

namespace diagon {

size_t decode_utf8(std::string_view text, size_t offset, char32_t& out) noexcept {
  auto byte = [&](size_t i) { return static_cast<unsigned char>(text[i]); };
  unsigned char lead = byte(offset);
  if (lead < 0x80) {
    out = lead;
    return offset + 1;
  }
  size_t length = lead >= 0xF0 ? 4 : lead >= 0xE0 ? 3 : 2;
  if (lead < 0xC2 || lead > 0xF4 || offset + length > text.size()) {
    out = 0xFFFD;
    return offset + 1;
  }
  char32_t value = lead & (0xFFu >> (length + 1));
  for (size_t i = 1; i < length; ++i) {
    if ((byte(offset + i) & 0xC0) != 0x80) {
      out = 0xFFFD;
      return offset + 1;
    }
    value = value << 6 | (byte(offset + i) & 0x3Fu);
  }
  out = value;
  return offset + length;
}

size_t count_code_points(std::string_view text) noexcept {
  size_t count = 0;
  for (char c : text) count += (c & 0xC0) != 0x80;
  return count;
}

std::string_view first_code_points(std::string_view text, size_t count) noexcept {
  size_t at = 0;
  for (char32_t c; count > 0 && at < text.size(); --count) at = decode_utf8(text, at, c);
  return text.substr(0, at);
}

void append_utf8(std::string& out, char32_t c) {
  if (c < 0x80) {
    out += static_cast<char>(c);
  } else if (c < 0x800) {
    out += static_cast<char>(0xC0 | c >> 6);
    out += static_cast<char>(0x80 | (c & 0x3F));
  } else if (c < 0x10000) {
    out += static_cast<char>(0xE0 | c >> 12);
    out += static_cast<char>(0x80 | (c >> 6 & 0x3F));
    out += static_cast<char>(0x80 | (c & 0x3F));
  } else {
    out += static_cast<char>(0xF0 | c >> 18);
    out += static_cast<char>(0x80 | (c >> 12 & 0x3F));
    out += static_cast<char>(0x80 | (c >> 6 & 0x3F));
    out += static_cast<char>(0x80 | (c & 0x3F));
  }
}

size_t find_non_ascii(std::string_view text, size_t from) noexcept {
  for (uint64_t words[4]; from + sizeof(words) <= text.size(); from += sizeof(words)) {
    std::memcpy(words, text.data() + from, sizeof(words));
    if (((words[0] | words[1] | words[2] | words[3]) & 0x8080808080808080u) != 0) break;
  }
  while (from < text.size() && static_cast<uint8_t>(text[from]) < 0x80) ++from;
  return from;
}

Utf16Offsets::Utf16Offsets(std::string_view text) : bytes_(static_cast<uint32_t>(text.size())) {
  for (size_t byte = 0; (byte = find_non_ascii(text, byte)) < text.size(); ++byte) {
    if (blocks_.empty()) blocks_.resize(text.size() / 64 + 1);
    char32_t c;
    for (const size_t last = decode_utf8(text, byte, c) - 1; byte < last; ++byte)
      blocks_[byte / 64].ends &= ~(uint64_t{1} << byte % 64);
    blocks_[byte / 64].pairs |= uint64_t{c > 0xFFFF} << byte % 64;
  }
  uint32_t units = 0;
  for (Block& block : blocks_) {
    block.units = units;
    units += static_cast<uint32_t>(std::popcount(block.ends) + std::popcount(block.pairs));
  }
}

uint32_t Utf16Offsets::byte_at(uint32_t units) const noexcept {
  uint32_t low = std::min(units, bytes_);
  for (uint32_t high = std::min(bytes_, low + 1 + (bytes_ - total())); low < high;) {
    const uint32_t middle = low + (high - low) / 2;
    if (at(middle) < units)
      low = middle + 1;
    else
      high = middle;
  }
  return low;
}

}  // namespace diagon
