#include "analysis/library_tokens.h"

#include <algorithm>

#include "base/cancellation.h"
#include "base/text_library.h"
#include "base/utf8.h"

namespace diagon {
namespace {

// The texts of one call are copied to the Java heap. Larger calls would save no time.
constexpr size_t kCallBytes = 128 << 10;
constexpr size_t kPreparedBytes = 32 << 20;
constexpr size_t kEntryBytes = 200;  // of a prepared text, besides the text and its tokens

thread_local AnalysisScope* current_scope = nullptr;

uint32_t next_varint(const char*& at) {
  uint32_t value = 0;
  for (int shift = 0;; shift += 7) {
    const auto byte = static_cast<uint8_t>(*at++);
    value |= static_cast<uint32_t>(byte & 0x7F) << shift;
    if (byte < 0x80) return value;
  }
}

// Converts offsets from UTF-16 units to bytes. It walks from the last offset, which is usually near.
class OffsetCursor {
 public:
  explicit OffsetCursor(std::string_view text) : text_(text), is_ascii_(is_ascii(text)) {}

  // An offset inside a character moves to its end, and one beyond the text to the end of the text.
  uint32_t byte_at(uint32_t units) {
    if (is_ascii_) return std::min(units, static_cast<uint32_t>(text_.size()));
    CancellationScope::spend(std::max(units, units_) - std::min(units, units_));
    while (units_ > units) units_ -= units_of(--byte_);
    while (byte_ < text_.size() && (units_ < units || units_of(byte_) == 0)) units_ += units_of(byte_++);
    return byte_;
  }

 private:
  // The first byte of a character counts for all of it.
  uint32_t units_of(uint32_t at) const {
    const auto byte = static_cast<uint8_t>(text_[at]);
    return byte >= 0xF0 ? 2 : (byte & 0xC0) != 0x80;
  }

  std::string_view text_;
  bool is_ascii_;
  uint32_t byte_ = 0, units_ = 0;
};

}  // namespace

void add_text(const Analyzer& analyzer, std::string_view text, v1::TextRequest::Text& out) {
  *out.mutable_analyzer() = analyzer.name();
  out.set_text(text.data(), text.size());
}

void decode_tokens(const v1::Tokens& tokens, std::string_view text, TokenStream& out) {
  if (tokens.has_failure()) text_library::fail(tokens.failure());
  out.clear();
  out.final_increment = tokens.final_increment();
  const std::string_view encoded = out.keep(tokens.encoded());
  OffsetCursor starts(text), ends = starts;
  for (const char *at = encoded.data(), *end = at + encoded.size(); at < end;) {
    Token& token = out.add();
    const uint32_t head = next_varint(at);
    token.position_increment = head >> 1;
    if ((head & 1) != 0) {
      token.position_length = next_varint(at);
      token.frequency = next_varint(at);
      if (next_varint(at) != 0) token.type = "shingle";
    }
    const uint32_t start = next_varint(at);
    token.start = starts.byte_at(start);
    token.end = ends.byte_at(start + next_varint(at));
    const uint32_t size = next_varint(at);
    token.text = {at, size};
    at += size;
  }
}

void PreparedTokens::add(const Analyzer& analyzer, std::string_view text) {
  if (is_full() || tokens_.contains({&analyzer, text})) return;
  const Key& key = waiting_.emplace_back(&analyzer, texts_.emplace_back(text));
  tokens_[key];
  memory_.add(text.size() + kEntryBytes);
  if ((waiting_bytes_ += text.size() + kEntryBytes) >= kCallBytes) flush();
}

bool PreparedTokens::is_full() const noexcept {
  return memory_.bytes() >= kPreparedBytes ||
         (native_memory::limit() > 0 && native_memory::total() > native_memory::limit() / 2);
}

void PreparedTokens::flush() {
  if (waiting_.empty()) return;
  v1::TextRequest request;
  for (const auto& [analyzer, text] : waiting_) add_text(*analyzer, text, *request.mutable_tokenize()->add_texts());
  v1::TextResponse response = AnalysisScope::call(*registry_, request);
  for (int i = 0; i < std::ssize(waiting_); ++i) {
    // The library ends a large response early. Analyzer::analyze requests the missing texts one by one.
    if (i >= response.tokens_size()) {
      tokens_.erase(waiting_[i]);
      continue;
    }
    memory_.add(response.tokens(i).encoded().size());
    tokens_[waiting_[i]].Swap(response.mutable_tokens(i));
  }
  waiting_.clear();
  waiting_bytes_ = 0;
}

const v1::Tokens* PreparedTokens::find(const Analyzer& analyzer, std::string_view text) const {
  auto found = tokens_.find({&analyzer, text});
  return found == tokens_.end() ? nullptr : &found->second;
}

AnalysisScope::AnalysisScope(const PreparedTokens* prepared, bool acknowledged) noexcept
    : outer_(std::exchange(current_scope, this)), prepared_(prepared), acknowledged_(acknowledged) {}

AnalysisScope::~AnalysisScope() { current_scope = outer_; }

const v1::Tokens* AnalysisScope::find(const Analyzer& analyzer, std::string_view text) {
  const PreparedTokens* prepared = current_scope == nullptr ? nullptr : current_scope->prepared_;
  return prepared == nullptr ? nullptr : prepared->find(analyzer, text);
}

v1::TextResponse AnalysisScope::call(const AnalyzerRegistry& registry, v1::TextRequest& request) {
  request.set_analysis(registry.library_handle());
  if (current_scope == nullptr) return text_library::call(request);
  request.set_slow_nanos(current_scope->slow_nanos_);
  request.set_acknowledged(current_scope->acknowledged_);
  v1::TextResponse response = text_library::call(request);
  current_scope->slow_nanos_ = response.slow_nanos();
  return response;
}

}  // namespace diagon
