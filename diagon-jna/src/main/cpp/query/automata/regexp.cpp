#include "query/automata/regexp.h"

#include "base/error.h"

namespace diagon {

RegexpAutomaton::RegexpAutomaton(std::string_view pattern, const RegexpOptions& options)
    : nodes_(options.memory), memory_(options.memory), limit_(options.max_states) {
  // Limits on the work. 10,000 states may take about 0.1 s, and parsing the longest expression about 0.5 s.
  constexpr uint64_t kWorkPerState = 200, kMaxParsingWork = 10'000'000;
  nodes_.limit_work(kMaxParsingWork, limit_);
  root_ = parse_regexp(pattern, options, nodes_);
  state_of(RegexpNodes::kMatchNothing);
  state_of(nodes_.star(nodes_.any()));
  start_ = state_of(root_);
  nodes_.limit_work(kWorkPerState * limit_, limit_);
}

RegexpAutomaton::State RegexpAutomaton::state_of(RegexpNodes::Id node) {
  if (auto known = by_node_.find(node); known != by_node_.end()) return known->second;
  if (states_.size() > uint64_t{limit_} + kAnything + 1) nodes_.give_up();
  if (memory_ != nullptr) memory_->reserve(sizeof(Details) + sizeof(ascii_[0]), "regular expression");
  ascii_.emplace_back().fill(kUnknown);
  states_.push_back({.node = node, .accepts = nodes_.accepts_empty(node)});
  return by_node_[node] = static_cast<State>(states_.size() - 1);
}

RegexpAutomaton::State RegexpAutomaton::find_transition(State from, char32_t c) {
  if (auto known = states_[from].others.find(c); known != states_[from].others.end()) return known->second;
  const State to = state_of(nodes_.derive(states_[from].node, c));
  // The memory budget does not count other transitions, so their number is limited. More are derived each time.
  if (c < kAscii)
    ascii_[from][c] = to;
  else if (states_[from].others.size() < 4096)
    states_[from].others.emplace(c, to);
  return to;
}

char32_t RegexpAutomaton::next_after(State state, char32_t c) {
  std::optional<RegexpNodes::Ranges>& first = states_[state].first;
  if (!first) {
    first = nodes_.first_characters(states_[state].node);
    if (memory_ != nullptr) memory_->reserve(first->size() * sizeof(first->front()), "regular expression");
  }
  const auto range = std::ranges::partition_point(*first, [c](const auto& each) { return each.second <= c; });
  return range == first->end() ? kNoCodePoint : std::max<char32_t>(range->first, c + 1);
}

std::string RegexpAutomaton::prefix() const {
  std::string out;
  char32_t c;
  for (RegexpNodes::Id at = root_; out.size() < 256 && nodes_.leading_character(at, c, at);) append_utf8(out, c);
  return out;
}

}  // namespace diagon
