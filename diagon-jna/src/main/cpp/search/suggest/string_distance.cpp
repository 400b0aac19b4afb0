#include "search/suggest/string_distance.h"

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "base/cancellation.h"
#include "base/utf8.h"

namespace diagon {
namespace {

std::u32string characters(std::string_view text) {
  std::u32string out;
  for (size_t at = 0; at < text.size();) {
    char32_t c;
    at = decode_utf8(text, at, c);
    out += c;
  }
  return out;
}

// The lowest sum of costs that changes a into b. A deletion or insertion costs 1; `change(i, j)` is the cost of
// replacing a[i] by b[j].
template <typename Change>
float edit_cost(size_t a, size_t b, Change&& change) {
  std::vector<float> previous(a + 1), row(a + 1);
  for (size_t i = 0; i <= a; ++i) previous[i] = static_cast<float>(i);
  for (size_t j = 1; j <= b; ++j) {
    CancellationScope::spend(a);
    row[0] = static_cast<float>(j);
    for (size_t i = 1; i <= a; ++i)
      row[i] = std::min({row[i - 1] + 1, previous[i] + 1, previous[i - 1] + change(i - 1, j - 1)});
    std::swap(previous, row);
  }
  return previous[a];
}

float levenshtein(const std::u32string& a, const std::u32string& b) {
  float cost = edit_cost(a.size(), b.size(), [&](size_t i, size_t j) { return a[i] == b[j] ? 0.0f : 1.0f; });
  return 1 - cost / static_cast<float>(std::max(a.size(), b.size()));
}

// Kondrak's n-gram distance (2005) with pairs of characters. The first character has a pair with nothing before it.
float ngram(const std::u32string& a, const std::u32string& b) {
  float longer = static_cast<float>(std::max(a.size(), b.size()));
  if (std::min(a.size(), b.size()) < 2) return a[0] == b[0] ? 1 / longer : 0;
  float cost = edit_cost(a.size(), b.size(), [&](size_t i, size_t j) {
    if (i == 0 && j == 0) return a[0] == b[0] ? 0.0f : 1.0f;
    int before = i == 0 || j == 0 || a[i - 1] != b[j - 1];
    return static_cast<float>(before + (a[i] != b[j])) / 2;
  });
  return 1 - cost / longer;
}

float jaro_winkler(const std::u32string& a, const std::u32string& b) {
  const std::u32string &longer = a.size() > b.size() ? a : b, &shorter = a.size() > b.size() ? b : a;
  size_t range = std::max<size_t>(longer.size() / 2, 1) - 1;
  std::u32string matches;  // in the order of the shorter text
  std::vector<bool> used(longer.size());
  for (size_t i = 0; i < shorter.size(); ++i) {
    CancellationScope::spend(range);
    size_t end = std::min(i + range + 1, longer.size());
    for (size_t at = i - std::min(i, range); at < end; ++at) {
      if (used[at] || shorter[i] != longer[at]) continue;
      used[at] = true;
      matches += shorter[i];
      break;
    }
  }
  if (matches.empty()) return 0;
  int moved = 0;
  for (size_t at = 0, i = 0; at < longer.size(); ++at) {
    if (used[at]) moved += longer[at] != matches[i++];
  }
  size_t prefix =
      static_cast<size_t>(std::mismatch(shorter.begin(), shorter.end(), longer.begin()).first - shorter.begin());
  float count = static_cast<float>(matches.size());
  float jaro = (count / static_cast<float>(a.size()) + count / static_cast<float>(b.size()) +
                (count - static_cast<float>(moved / 2)) / count) /
               3;
  // As in Lucene's JaroWinklerDistance, the prefix is not limited to four characters. The factor is at most 1 / length,
  // so the result stays at most 1.
  if (jaro < 0.7f) return jaro;
  return jaro + std::min(0.1f, 1.0f / static_cast<float>(longer.size())) * static_cast<float>(prefix) * (1 - jaro);
}

}  // namespace

float similarity(v1::TermSuggester::Distance distance, std::string_view a, std::string_view b) {
  if (a.empty() || b.empty()) return a.empty() && b.empty() ? 1 : 0;
  std::u32string left = characters(a), right = characters(b);
  switch (distance) {
    case v1::TermSuggester::JARO_WINKLER: return jaro_winkler(left, right);
    case v1::TermSuggester::NGRAM: return ngram(left, right);
    default: return levenshtein(left, right);
  }
}

}  // namespace diagon
