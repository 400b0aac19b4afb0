#pragma once

#include <array>
#include <map>
#include <optional>

#include "query/automata/automaton_pattern.h"
#include "query/automata/regexp_nodes.h"

namespace diagon {

// A TermAutomaton for a regular expression in Lucene's syntax, anchored at both ends. Its states are created when a
// text first needs them. Not thread-safe.
class RegexpAutomaton {
 public:
  using State = uint32_t;

  // Fails with kIllegalArgument on a syntax error.
  RegexpAutomaton(std::string_view pattern, const RegexpOptions& options);

  // The literal prefix of every match.
  std::string prefix() const;
  std::vector<Substrings> required() const { return nodes_.required_substrings(root_); }

  State start() const { return start_; }
  // Fails with kIllegalArgument if the automaton needs more than max_states, or far more work than that many states
  // should take.
  bool step(State& state, char32_t c) {
    state = c < kAscii && ascii_[state][c] != kUnknown ? ascii_[state][c] : find_transition(state, c);
    return state != kNothing;
  }
  char32_t next_after(State state, char32_t c);
  bool takes_rest(State state) const { return state == kAnything; }
  bool accepts(State state, std::string_view) const { return states_[state].accepts; }

 private:
  static constexpr State kNothing = 0, kAnything = 1, kUnknown = UINT32_MAX;
  static constexpr char32_t kAscii = 128;

  struct Details {
    RegexpNodes::Id node;
    bool accepts;
    std::map<char32_t, State> others{};          // the transitions beyond ASCII
    std::optional<RegexpNodes::Ranges> first{};  // the code points that may follow
  };

  State state_of(RegexpNodes::Id node);
  State find_transition(State from, char32_t c);

  RegexpNodes nodes_;
  MemoryBudget* memory_;
  uint32_t limit_;
  RegexpNodes::Id root_;
  State start_;
  std::vector<std::array<State, kAscii>> ascii_;  // the transitions by state
  std::vector<Details> states_;
  std::map<RegexpNodes::Id, State> by_node_;
};

// The terms that match a regular expression. It fails as its automaton does.
class Regexp : public AutomatonPattern<RegexpAutomaton> {
 public:
  Regexp(std::string_view pattern, const RegexpOptions& options) : Regexp(RegexpAutomaton(pattern, options)) {}

 private:
  explicit Regexp(RegexpAutomaton&& automaton)
      : AutomatonPattern(automaton.prefix(), std::move(automaton), automaton.required()) {}
};

}  // namespace diagon
