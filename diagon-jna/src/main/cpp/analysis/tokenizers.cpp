#include "analysis/tokenizers.h"

#include <unicode/uchar.h>

#include "base/utf8.h"

namespace diagon {
namespace {

// Adds the runs of characters that the predicate accepts.
template <typename F>
void add_runs(std::string_view text, TokenStream& out, F&& accepts) {
  size_t start = 0, length = 0;
  for (size_t at = 0; at < text.size();) {
    char32_t c;
    const size_t next = decode_utf8(text, at, c);
    const bool is_inside = accepts(static_cast<UChar32>(c));
    if (is_inside) length += c > 0xFFFF ? 2 : 1;
    if (!is_inside || length >= kMaxTokenLength) {
      if (length > 0) out.add(text, start, is_inside ? next : at, "word");
      start = next;
      length = 0;
    }
    at = next;
  }
  if (length > 0) out.add(text, start, text.size(), "word");
}

}  // namespace

bool whitespace_tokens(std::string_view text, TokenStream& out) {
  add_runs(text, out, [](UChar32 c) { return (c > ' ' && c < 0x80) || u_isWhitespace(c) == 0; });
  return true;
}

bool letter_tokens(std::string_view text, TokenStream& out) {
  bool is_known = true;
  add_runs(text, out, [&](UChar32 c) {
    const uint32_t category = U_GET_GC_MASK(c);
    // Java may know a letter that ICU's version of Unicode lacks, so the text library analyzes such a text.
    is_known &= category != U_GC_CN_MASK;
    return (category & U_GC_L_MASK) != 0;
  });
  return is_known;
}

bool keyword_token(std::string_view text, TokenStream& out) {
  out.add(text, 0, text.size(), "word");
  return true;
}

}  // namespace diagon
