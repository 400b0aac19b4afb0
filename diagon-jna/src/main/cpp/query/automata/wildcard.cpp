#include "query/automata/wildcard.h"

#include <algorithm>
#include "base/cancellation.h"
#include "query/automata/automaton_pattern.h"

namespace diagon {
namespace {

constexpr char32_t kAnySequence = kNoCodePoint - 1, kAnyOne = kNoCodePoint - 2;

// Its states are the places in the pattern up to the first "*". From there on any term may still match, so more states
// would not help to seek, and their number could be exponential. The rest is matched by backtracking.
class WildcardAutomaton {
 public:
  using State = uint32_t;

  WildcardAutomaton(std::u32string units, bool folds) : units_(std::move(units) + kNoCodePoint), folds_(folds) {
    for (char32_t& unit : units_) unit = fold(unit);
  }

  State start() const { return 0; }
  bool step(State& at, char32_t c) const {
    const char32_t unit = units_[at++];
    return unit == kAnyOne || unit == fold(c);
  }
  char32_t next_after(State at, char32_t c) const {
    const char32_t unit = units_[at], upper = folds_ && unit >= 'a' && unit <= 'z' ? unit - kCaseBit : unit;
    return unit == kAnyOne ? c + 1 : upper > c ? upper : unit > c ? unit : kNoCodePoint;
  }
  // U+FFFD also matches invalid bytes, which a seek would skip.
  bool takes_rest(State at) const { return units_[at] == kAnySequence || units_[at] == 0xFFFD; }
  bool accepts(State at, std::string_view rest) const {
    constexpr size_t kLongAttempt = 8;  // the time may be quadratic
    // On a mismatch only the last "*" takes one more character; earlier ones never need to.
    State after_star = 0;
    for (size_t read = 0, retry = 0; read < rest.size();) {
      if (units_[at] == kAnySequence) {
        if (units_[after_star = ++at] == kNoCodePoint) return true;
        retry = read;
      } else if (!step(at, read_code_point(rest, read))) {
        if (after_star == 0) return false;
        if (read - retry > kLongAttempt) CancellationScope::spend(read - retry);
        read_code_point(rest, retry);
        read = retry;
        at = after_star;
      }
    }
    while (units_[at] == kAnySequence) ++at;
    return units_[at] == kNoCodePoint;
  }

 private:
  char32_t fold(char32_t c) const { return folds_ && c >= 'A' && c <= 'Z' ? c | kCaseBit : c; }

  std::u32string units_;  // ends with kNoCodePoint
  bool folds_;
};

PatternPtr pattern_of_units(std::u32string units, bool folds) {
  auto are_stars = [](char32_t a, char32_t b) { return a == kAnySequence && b == kAnySequence; };
  units.erase(std::unique(units.begin(), units.end(), are_stars), units.end());
  std::vector<Substrings> runs{{""}};
  for (char32_t unit : units) {
    if (unit < kAnyOne && unit != 0xFFFD)
      append_utf8(runs.back()[0], unit);
    else if (runs.size() == 1 || !runs.back()[0].empty())
      runs.push_back({""});
  }
  const std::string prefix = folds ? "" : runs[0][0];
  if (units.ends_with(kAnySequence) && count_code_points(prefix) + 1 == units.size()) return prefix_pattern(prefix);
  runs.erase(runs.begin());  // seeks find it
  return std::make_shared<AutomatonPattern<WildcardAutomaton>>(prefix, WildcardAutomaton(std::move(units), folds),
                                                               std::move(runs));
}

}  // namespace

PatternPtr wildcard_pattern(std::string_view pattern, bool case_insensitive) {
  std::u32string units;
  for (size_t at = 0; at < pattern.size();) {
    const char32_t c = read_code_point(pattern, at);
    if (c == '*' || c == '?')
      units += c == '*' ? kAnySequence : kAnyOne;
    else
      units += c == '\\' && at < pattern.size() ? read_code_point(pattern, at) : c;
  }
  return pattern_of_units(std::move(units), case_insensitive);
}

PatternPtr prefix_pattern(std::string_view prefix, bool case_insensitive) {
  return case_insensitive ? pattern_of_units(to_utf32(prefix) + kAnySequence, true)
                          : std::make_shared<TermPattern>(prefix);
}

PatternPtr case_insensitive_pattern(std::string_view term) { return pattern_of_units(to_utf32(term), true); }

}  // namespace diagon
