#include "analysis/token_stream.h"

#include <algorithm>
#include <cstring>
#include <string>

#include "base/error.h"

namespace diagon {

namespace {

constexpr size_t kMinChunk = 4 * 1024;
// Larger buffers are freed between two texts.
constexpr size_t kReusedTokens = 64 * 1024;
constexpr size_t kReusedBytes = 4 << 20;

}  // namespace

void AnalysisLimits::exceeded(const char* what, size_t limit) {
  throw Error(ErrorCode::kIllegalArgument,
              std::string("the analysis of a single value exceeds the allowed maximum of [") + std::to_string(limit) +
                  "] " + what);
}

void TokenList::clear() noexcept {
  if (tokens_.capacity() > kReusedTokens)
    std::vector<Token>().swap(tokens_);
  else
    tokens_.clear();
  overlap_ = 0;
}

void TokenList::grow() {
  if (tokens_.size() >= AnalysisLimits::kTokens) AnalysisLimits::exceeded("tokens", AnalysisLimits::kTokens);
  tokens_.reserve(std::clamp<size_t>(2 * tokens_.size(), 16, AnalysisLimits::kTokens));
}

void TokenStream::clear() noexcept {
  final_increment = 0;
  tokens_.clear();
  if (chunks_.empty()) return;
  chunks_.erase(chunks_.begin(), chunks_.end() - 1);  // the last one is the largest
  chunks_.back().size = 0;
  if (chunks_.back().capacity > kReusedBytes) chunks_.clear();
}

std::string_view TokenStream::keep(std::string_view bytes) {
  if (chunks_.empty() || chunks_.back().capacity - chunks_.back().size < bytes.size()) {
    if (kept_bytes() + bytes.size() > AnalysisLimits::kTextBytes)
      AnalysisLimits::exceeded("bytes of text", AnalysisLimits::kTextBytes);
    // Tokens point into the chunks, so a full chunk cannot be reallocated.
    size_t capacity = std::max({kMinChunk, bytes.size(), chunks_.empty() ? 0 : 2 * chunks_.back().capacity});
    chunks_.push_back({std::make_unique_for_overwrite<char[]>(capacity), 0, capacity});
  }
  Chunk& chunk = chunks_.back();
  char* at = chunk.bytes.get() + chunk.size;
  if (!bytes.empty()) std::memcpy(at, bytes.data(), bytes.size());
  chunk.size += bytes.size();
  return {at, bytes.size()};
}

size_t TokenStream::kept_bytes() const noexcept {
  size_t bytes = 0;
  for (const Chunk& chunk : chunks_) bytes += chunk.size;
  return bytes;
}

bool TokenStream::lower_ascii() noexcept {
  uint8_t all = 0;
  for (Chunk& chunk : chunks_) {
    auto* bytes = reinterpret_cast<uint8_t*>(chunk.bytes.get());
    for (size_t i = 0, size = chunk.size; i < size; ++i) {
      uint8_t byte = bytes[i];
      all |= byte;
      bytes[i] = static_cast<uint8_t>(byte ^ (static_cast<uint8_t>(byte - 'A') < 26 ? 0x20 : 0));
    }
  }
  return all < 0x80;
}

}  // namespace diagon
