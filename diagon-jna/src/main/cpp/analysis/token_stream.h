#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

namespace diagon {

// A token of a text. Offsets are bytes of the original text, before character filters.
struct Token {
  std::string_view text;  // points into the bytes that the stream keeps
  uint32_t start = 0;
  uint32_t end = 0;
  uint32_t position_increment = 1;
  uint32_t position_length = 1;
  uint32_t frequency = 1;
  const char* type = "word";  // of the library's types, only "shingle" is kept
};

// Memory limits for the analysis of one text. Exceeding them throws kIllegalArgument, so the same text fails on every
// node.
struct AnalysisLimits {
  static constexpr size_t kTokens = size_t{4} << 20;
  static constexpr size_t kTextBytes = size_t{128} << 20;  // for stored text, and for overlapping tokens

  [[noreturn]] static void exceeded(const char* what, size_t limit);
};

// A list of tokens that enforces the limits.
class TokenList {
 public:
  void clear() noexcept;
  size_t size() const noexcept { return tokens_.size(); }
  Token& operator[](size_t i) noexcept { return tokens_[i]; }
  const Token& operator[](size_t i) const noexcept { return tokens_[i]; }
  Token& add() {
    if (tokens_.size() == tokens_.capacity()) [[unlikely]]
      grow();
    return tokens_.emplace_back();
  }
  // Counts text that several tokens share, because the index stores it for each of them.
  void count_overlap(size_t bytes) {
    if ((overlap_ += bytes) > AnalysisLimits::kTextBytes) [[unlikely]]
      AnalysisLimits::exceeded("bytes of overlapping tokens", AnalysisLimits::kTextBytes);
  }
  void truncate(size_t size) { tokens_.resize(size); }

 private:
  void grow();

  std::vector<Token> tokens_;
  size_t overlap_ = 0;
};

// The tokens of one text, and the bytes that they point into. Reuse it for the next text to reuse its memory. Unusually
// large buffers are freed.
class TokenStream {
 public:
  void clear() noexcept;
  size_t size() const noexcept { return tokens_.size(); }
  Token& operator[](size_t i) noexcept { return tokens_[i]; }
  const Token& operator[](size_t i) const noexcept { return tokens_[i]; }
  Token& add() { return tokens_.add(); }
  // Adds a part of a text that the stream keeps.
  void add(std::string_view text, size_t start, size_t end, const char* type) {
    Token& token = tokens_.add();
    token.text = text.substr(start, end - start);
    token.start = static_cast<uint32_t>(start);
    token.end = static_cast<uint32_t>(end);
    token.type = type;
  }
  void truncate(size_t size) { tokens_.truncate(size); }
  // Replaces all tokens by others of the same text.
  void replace(TokenList tokens) { tokens_ = std::move(tokens); }

  // Copies the bytes. The copy is valid until clear().
  std::string_view keep(std::string_view bytes);
  // Returns the size of all copies, which no token exceeds.
  size_t kept_bytes() const noexcept;
  // Converts the ASCII letters in all copies to lower case. Returns whether everything is ASCII.
  bool lower_ascii() noexcept;

  uint32_t final_increment = 0;  // positions after the last token whose tokens were removed

 private:
  struct Chunk {
    std::unique_ptr<char[]> bytes;
    size_t size, capacity;
  };

  TokenList tokens_;
  std::vector<Chunk> chunks_;
};

}  // namespace diagon
