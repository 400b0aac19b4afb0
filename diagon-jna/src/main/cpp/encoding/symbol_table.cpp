#include "encoding/symbol_table.h"

#include <algorithm>
#include <cstring>
#include <memory>
#include <tuple>

namespace diagon {
namespace {

// Each round may double the length of a symbol. The last one only drops symbols that longer ones have replaced.
constexpr int kTrainingRounds = 5;
// While symbols are counted, the codes from 256 on stand for escaped bytes.
constexpr uint32_t kCountedCodes = 512;

uint64_t first_bytes(uint64_t word, uint32_t count) noexcept {
  return count >= 8 ? word : word & ((uint64_t{1} << 8 * count) - 1);
}

}  // namespace

void SymbolTable::decode(std::string_view codes, std::string& out) const {
  std::array<char, 4096> buffer;
  if (8 * codes.size() <= buffer.size()) {
    out.append(buffer.data(), static_cast<size_t>(decode(codes, buffer.data()) - buffer.data()));
    return;
  }
  const auto large = std::make_unique_for_overwrite<char[]>(8 * codes.size());
  out.append(large.get(), decode(codes, large.get()));
}

template <typename F>
void SymbolEncoder::each_code(std::string_view text, F&& f) const {
  uint64_t last = 0;  // the last eight bytes, or all of a shorter text
  const size_t tail = text.size() - std::min<size_t>(text.size(), 8);
  if (!text.empty()) std::memcpy(&last, text.data() + tail, text.size() - tail);
  for (size_t at = 0; at < text.size();) {
    const size_t left = text.size() - at;
    uint64_t word;
    // Near the end, an eight-byte load would read beyond the text. So those bytes come from `last`.
    if (left >= 8)
      std::memcpy(&word, text.data() + at, 8);
    else
      word = last >> 8 * (at - tail);
    uint32_t code = long_codes_[slot_of(word)];
    if (code == SymbolTable::kEscape || table_.sizes[code] > left ||
        first_bytes(word, table_.sizes[code]) != table_.symbols[code]) {
      code = left < 2 ? SymbolTable::kEscape : pair_codes_[word & 0xFFFF];
      if (code == SymbolTable::kEscape) code = byte_codes_[word & 0xFF];
    }
    f(code, static_cast<uint8_t>(word));
    at += table_.sizes[code];
  }
}

SymbolEncoder::SymbolEncoder(std::span<const std::string_view> sample) {
  choose({});
  for (int round = 1; round <= kTrainingRounds; ++round) choose(count(sample, round < kTrainingRounds));
}

std::vector<SymbolEncoder::Candidate> SymbolEncoder::count(std::span<const std::string_view> sample, bool joins) const {
  std::array<uint32_t, kCountedCodes> singles{};
  std::vector<uint16_t> pairs(joins ? kCountedCodes * kCountedCodes : 0);
  std::vector<uint32_t> seen;  // the pairs that occur
  for (std::string_view text : sample) {
    uint32_t previous = UINT32_MAX;
    each_code(text, [&](uint32_t code, uint8_t byte) {
      if (code == SymbolTable::kEscape) code = 256 + byte;
      ++singles[code];
      if (joins && previous != UINT32_MAX && pairs[previous * kCountedCodes + code]++ == 0)
        seen.push_back(previous * kCountedCodes + code);
      previous = code;
    });
  }
  auto symbol_of = [this](uint32_t code) {
    return code >= 256 ? Candidate{code - 256, 1, 0} : Candidate{table_.symbols[code], table_.sizes[code], 0};
  };
  std::vector<Candidate> candidates;
  for (uint32_t code = 0; code < kCountedCodes; ++code) {
    const Candidate single = symbol_of(code);
    // A byte without a code takes two, and breaks up the symbols after it. The factor is that of the paper.
    if (singles[code] != 0)
      candidates.push_back(
          {single.symbol, single.size, uint64_t{singles[code]} * (single.size == 1 ? 8 : single.size)});
  }
  for (uint32_t pair : seen) {
    const Candidate first = symbol_of(pair / kCountedCodes), second = symbol_of(pair % kCountedCodes);
    const uint32_t size = std::min(first.size + second.size, 8u);
    if (first.size < 8 && pairs[pair] > 2)
      candidates.push_back({first.symbol | second.symbol << 8 * first.size, size, uint64_t{pairs[pair]} * size});
  }
  return candidates;
}

void SymbolEncoder::choose(std::vector<Candidate> candidates) {
  std::ranges::sort(candidates, [](const Candidate& a, const Candidate& b) {
    return std::tie(b.gain, a.size, a.symbol) < std::tie(a.gain, b.size, b.symbol);
  });
  table_ = {};
  table_.sizes[SymbolTable::kEscape] = 1;
  long_codes_.fill(SymbolTable::kEscape);
  byte_codes_.fill(SymbolTable::kEscape);
  pair_codes_.assign(1 << 16, SymbolTable::kEscape);
  uint8_t code = 0;
  for (const auto& [symbol, size, gain] : candidates) {
    uint8_t& slot = size == 1 ? byte_codes_[symbol] : size == 2 ? pair_codes_[symbol] : long_codes_[slot_of(symbol)];
    // Of colliding symbols, only that with the highest gain is kept. This loses some symbols, but the encoder needs
    // only one probe per table.
    if (slot != SymbolTable::kEscape) continue;
    table_.symbols[code] = symbol;
    table_.sizes[code] = static_cast<uint8_t>(size);
    slot = code;
    if (++code == SymbolTable::kEscape) break;
  }
}

void SymbolEncoder::encode(std::string_view text, std::string& out) const {
  const size_t begin = out.size();
  out.resize(begin + 2 * text.size());
  char* next = out.data() + begin;
  each_code(text, [&next](uint32_t code, uint8_t byte) {
    next[0] = static_cast<char>(code);
    next[1] = static_cast<char>(byte);
    next += code == SymbolTable::kEscape ? 2 : 1;
  });
  out.resize(static_cast<size_t>(next - out.data()));
}

}  // namespace diagon
