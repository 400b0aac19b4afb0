#include "query/automata/regexp.h"

#include <array>
#include <map>
#include <unordered_map>
#include <vector>

#include "base/error.h"
#include "base/utf8.h"
#include "query/automata/regexp_nodes.h"

namespace diagon {

class RegexpAutomaton {
 public:
  RegexpAutomaton(std::string_view pattern, const RegexpOptions& options)
      : nodes_(options.memory), memory_(options.memory), limit_(options.max_states) {
    nodes_.limit_work(kMaxParsingWork, limit_);
    start_ = parse_regexp(pattern, options, nodes_);
    nodes_.limit_work(kWorkPerState * limit_, limit_);
  }

  std::string prefix() {
    std::string out;
    RegexpNodes::Id at = start_, rest;
    char32_t c;
    while (out.size() < 256 && nodes_.leading_character(at, c, rest)) {
      append_utf8(out, c);
      at = rest;
    }
    return out;
  }

  bool matches_beginning(std::string_view text, size_t& read) {
    RegexpNodes::Id at = start_;
    for (read = 0; !nodes_.accepts_empty(at);) {
      if (at == RegexpNodes::kMatchNothing) return false;
      if (read == text.size()) {
        ++read;
        return false;
      }
      char32_t c;
      read = decode_utf8(text, read, c);
      at = step(at, c);
    }
    return true;
  }

  bool matches(std::string_view text) {
    RegexpNodes::Id at = start_;
    for (size_t i = 0; i < text.size();) {
      char32_t c;
      i = decode_utf8(text, i, c);
      at = step(at, c);
      if (at == RegexpNodes::kMatchNothing) return false;
    }
    return nodes_.accepts_empty(at);
  }

 private:
  static constexpr uint32_t kUnknown = UINT32_MAX;
  // Limits on the work. 10,000 states may take about 0.1 s, and parsing the longest expression about 0.5 s.
  static constexpr uint64_t kWorkPerState = 200;
  static constexpr uint64_t kMaxParsingWork = 10'000'000;

  struct State {
    State() { ascii.fill(kUnknown); }
    std::array<uint32_t, 128> ascii;
    std::map<char32_t, uint32_t> others;
  };

  RegexpNodes::Id step(RegexpNodes::Id at, char32_t c) {
    State& state = state_of(at);
    if (c < 128) {
      if (state.ascii[c] == kUnknown) state.ascii[c] = nodes_.derive(at, c);
      return state.ascii[c];
    }
    auto found = state.others.find(c);
    if (found != state.others.end()) return found->second;
    RegexpNodes::Id next = nodes_.derive(at, c);
    // The memory budget does not count these transitions, so their number is limited. Others are derived each time.
    if (state.others.size() < 4096) state.others.emplace(c, next);
    return next;
  }
  State& state_of(RegexpNodes::Id at) {
    auto [found, fresh] = states_.try_emplace(at);
    if (!fresh) return found->second;
    if (memory_ != nullptr) memory_->reserve(sizeof(State), "regular expression");
    if (states_.size() > limit_) nodes_.give_up();
    return found->second;
  }

  RegexpNodes nodes_;
  MemoryBudget* memory_;
  RegexpNodes::Id start_;
  uint32_t limit_;
  std::unordered_map<RegexpNodes::Id, State> states_;
};

Regexp::Regexp(std::string_view pattern, const RegexpOptions& options)
    : automaton_(std::make_unique<RegexpAutomaton>(pattern, options)) {
  prefix_ = automaton_->prefix();
}
Regexp::~Regexp() = default;

bool Regexp::matches(std::string_view text) const { return automaton_->matches(text); }

bool Regexp::matches_beginning(std::string_view text, size_t& read) const {
  return automaton_->matches_beginning(text, read);
}

}  // namespace diagon
