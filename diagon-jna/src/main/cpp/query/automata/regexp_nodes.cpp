#include "query/automata/regexp_nodes.h"

#include <algorithm>

#include "base/cancellation.h"
#include "base/error.h"
#include "base/utf8.h"

namespace diagon {

namespace {

// Creating a node takes about as long as visiting this many.
constexpr uint64_t kWorkPerNewNode = 32;
// The memory of a node and of its entry in known_.
constexpr uint64_t kNodeBytes = 128;
// Memory is reserved for this many nodes at a time.
constexpr size_t kNodesPerReservation = 256;

}  // namespace

RegexpNodes::RegexpNodes(MemoryBudget* memory) : memory_(memory) {
  add({Kind::kMatchNothing, false, 0, 0, {}});
  add({Kind::kEmptyString, true, 0, 0, {}});
}

void RegexpNodes::work(uint64_t steps) {
  work_ += steps;
  if (work_ > max_work_) give_up();
  CancellationScope::spend(steps);
}

void RegexpNodes::give_up() const {
  throw Error(ErrorCode::kIllegalArgument,
              "Determinizing automaton would require more than " + std::to_string(effort_) + " effort.");
}

RegexpNodes::Id RegexpNodes::add(Node node) {
  work(kWorkPerNewNode);
  if (memory_ != nullptr && nodes_.size() % kNodesPerReservation == 0)
    memory_->reserve(kNodesPerReservation * kNodeBytes, "regular expression");
  nodes_.push_back(std::move(node));
  return static_cast<Id>(nodes_.size() - 1);
}

RegexpNodes::Ranges RegexpNodes::normalize(Ranges ranges) {
  std::sort(ranges.begin(), ranges.end());
  Ranges out;
  for (auto [low, high] : ranges) {
    if (low > high) continue;
    if (!out.empty() && low <= out.back().second + 1)
      out.back().second = std::max(out.back().second, high);
    else
      out.emplace_back(low, high);
  }
  return out;
}

RegexpNodes::Ranges RegexpNodes::invert(const Ranges& ranges) {
  Ranges out;
  char32_t next = 0;
  for (auto [low, high] : ranges) {
    if (low > next) out.emplace_back(next, low - 1);
    next = high + 1;
  }
  if (next <= kLast) out.emplace_back(next, kLast);
  return out;
}

RegexpNodes::Id RegexpNodes::set(Ranges ranges) {
  ranges = normalize(std::move(ranges));
  if (ranges.empty()) return kMatchNothing;
  auto [at, fresh] = sets_.try_emplace(ranges, kMatchNothing);
  if (fresh) at->second = add({Kind::kSet, false, 0, 0, std::move(ranges)});
  return at->second;
}

RegexpNodes::Id RegexpNodes::make(Kind kind, Id a, Id b, bool accepts) {
  auto [at, fresh] = known_.try_emplace({kind, a, b}, kMatchNothing);
  if (fresh) at->second = add({kind, accepts, a, b, {}});
  return at->second;
}

RegexpNodes::Id RegexpNodes::concat(Id a, Id b) {
  if (a == kMatchNothing || b == kMatchNothing) return kMatchNothing;
  if (a == kEmptyString) return b;
  if (b == kEmptyString) return a;
  // Concatenations always nest to the right. So (ab)c and a(bc) are one node, and one state of the automaton.
  std::vector<Id> parts;
  for (; nodes_[a].kind == Kind::kConcat; a = nodes_[a].b) parts.push_back(nodes_[a].a);
  parts.push_back(a);
  work(parts.size());
  for (size_t i = parts.size(); i-- > 0;)
    b = make(Kind::kConcat, parts[i], b, accepts_empty(parts[i]) && accepts_empty(b));
  return b;
}

std::vector<RegexpNodes::Id> RegexpNodes::flat(Kind kind, const std::vector<Id>& parts) {
  std::vector<Id> out;
  for (Id part : parts) {
    for (; nodes_[part].kind == kind; part = nodes_[part].b) out.push_back(nodes_[part].a);
    out.push_back(part);
  }
  work(out.size());
  return out;
}

RegexpNodes::Id RegexpNodes::chain(Kind kind, std::vector<Id>& parts) {
  std::sort(parts.begin(), parts.end());
  parts.erase(std::unique(parts.begin(), parts.end()), parts.end());
  Id result = parts.back();
  for (size_t i = parts.size() - 1; i-- > 0;) {
    bool x = accepts_empty(parts[i]), y = accepts_empty(result);
    result = make(kind, parts[i], result, kind == Kind::kAlternation ? x || y : x && y);
  }
  return result;
}

RegexpNodes::Id RegexpNodes::alternation(std::vector<Id> parts) {
  parts = flat(Kind::kAlternation, parts);
  // Character sets are united, so that a|b and [ab] are one node.
  Ranges ranges;
  std::vector<Id> others;
  for (Id part : parts) {
    if (nodes_[part].kind == Kind::kSet)
      ranges.insert(ranges.end(), nodes_[part].ranges.begin(), nodes_[part].ranges.end());
    else if (part != kMatchNothing)
      others.push_back(part);
  }
  work(ranges.size());
  if (!ranges.empty()) others.push_back(set(std::move(ranges)));
  return others.empty() ? kMatchNothing : chain(Kind::kAlternation, others);
}

RegexpNodes::Id RegexpNodes::intersection(std::vector<Id> parts) {
  parts = flat(Kind::kIntersection, parts);
  if (std::find(parts.begin(), parts.end(), kMatchNothing) != parts.end()) return kMatchNothing;
  return chain(Kind::kIntersection, parts);
}

RegexpNodes::Id RegexpNodes::star(Id a) {
  if (a == kMatchNothing || a == kEmptyString) return kEmptyString;
  if (nodes_[a].kind == Kind::kStar) return a;
  return make(Kind::kStar, a, 0, true);
}

RegexpNodes::Id RegexpNodes::complement(Id a) {
  if (nodes_[a].kind == Kind::kComplement) return nodes_[a].a;
  return make(Kind::kComplement, a, 0, !accepts_empty(a));
}

RegexpNodes::Id RegexpNodes::repeat(Id a, int min, int max) {
  // The loops below would count no work for these.
  if (a == kEmptyString || a == kMatchNothing) return min == 0 ? Id{kEmptyString} : a;
  Id result = max < 0 ? star(a) : kEmptyString;
  // Optional copies nest as (a(a)?)?. With a?a? any copy could match first, and a derivative would list them all.
  for (int i = min; i < max; ++i) result = alternation({kEmptyString, concat(a, result)});
  for (int i = 0; i < min; ++i) result = concat(a, result);
  return result;
}

void RegexpNodes::needed(Id id, std::vector<Id>& out) const {
  out.clear();
  Kind kind = nodes_[id].kind;
  switch (kind) {
    case Kind::kMatchNothing:
    case Kind::kEmptyString:
    case Kind::kSet: return;
    case Kind::kStar:
    case Kind::kComplement: out.push_back(nodes_[id].a); return;
    case Kind::kConcat:
      // All parts up to the first that cannot match the empty string.
      for (; nodes_[id].kind == Kind::kConcat; id = nodes_[id].b) {
        out.push_back(nodes_[id].a);
        if (!accepts_empty(nodes_[id].a)) return;
      }
      out.push_back(id);
      return;
    case Kind::kAlternation:
    case Kind::kIntersection:
      for (; nodes_[id].kind == kind; id = nodes_[id].b) out.push_back(nodes_[id].a);
      out.push_back(id);
  }
}

bool RegexpNodes::ready(std::span<const Id> needed, std::vector<Id>& open) const {
  size_t before = open.size();
  for (Id id : needed) {
    if (derived_[id].round != round_) open.push_back(id);
  }
  return open.size() == before;
}

RegexpNodes::Id RegexpNodes::derive_ready(Id id, std::span<const Id> needed, char32_t c) {
  std::vector<Id> parts;
  for (Id part : needed) parts.push_back(derived_[part].id);
  switch (nodes_[id].kind) {
    case Kind::kMatchNothing:
    case Kind::kEmptyString: return kMatchNothing;
    case Kind::kSet:
      for (auto [low, high] : nodes_[id].ranges) {
        if (c >= low && c <= high) return kEmptyString;
      }
      return kMatchNothing;
    case Kind::kConcat: {
      // d(ab) = d(a)b, or d(a)b | d(b) if a matches the empty string.
      Id rest = id;
      for (Id& part : parts) {
        if (nodes_[rest].kind != Kind::kConcat) break;
        rest = nodes_[rest].b;
        part = concat(part, rest);
      }
      return alternation(std::move(parts));
    }
    case Kind::kAlternation: return alternation(std::move(parts));
    case Kind::kIntersection: return intersection(std::move(parts));
    case Kind::kStar: return concat(parts[0], id);
    case Kind::kComplement: return complement(parts[0]);
  }
  return kMatchNothing;
}

RegexpNodes::Id RegexpNodes::derive(Id start, char32_t c) {
  // A new round invalidates derived_ without clearing it. Within a round, a shared node is derived once.
  ++round_;
  CancellationScope::check();
  derived_.resize(nodes_.size());
  std::vector<Id> open{start}, parts;
  while (!open.empty()) {
    Id id = open.back();
    needed(id, parts);
    work(1 + parts.size());
    if (derived_[id].round != round_) {
      if (!ready(parts, open)) continue;
      derived_[id] = {round_, derive_ready(id, parts, c)};
    }
    open.pop_back();
  }
  return derived_[start].id;
}

RegexpNodes::Ranges RegexpNodes::first_characters(Id start) {
  ++round_;  // marks the visited nodes
  derived_.resize(nodes_.size());
  Ranges ranges;
  for (std::vector<Id> open{start}, parts; !open.empty();) {
    const Id id = open.back();
    open.pop_back();
    if (std::exchange(derived_[id].round, round_) == round_) continue;
    if (nodes_[id].kind == Kind::kComplement) return {{0, kLast}};
    ranges.insert(ranges.end(), nodes_[id].ranges.begin(), nodes_[id].ranges.end());
    needed(id, parts);
    open.insert(open.end(), parts.begin(), parts.end());
  }
  return normalize(std::move(ranges));
}

std::vector<RegexpNodes::Id> RegexpNodes::operands(Kind kind, Id id) const {
  // Shared nodes can stand for very many operands. The last result then has all the others.
  constexpr size_t kMaxOperands = 100;
  std::vector<Id> out;
  for (; nodes_[id].kind == kind && out.size() < kMaxOperands; id = nodes_[id].b) out.push_back(nodes_[id].a);
  out.push_back(id);
  return out;
}

std::vector<std::string> RegexpNodes::literal_runs(Id id) const {
  std::vector<std::string> runs(1);
  for (Id part : operands(Kind::kConcat, id)) {
    const Ranges& set = nodes_[part].ranges;
    const char32_t c = set.empty() ? 0 : set[0].first, lower = c >= 'A' && c <= 'Z' ? c | kCaseBit : c;
    if (c != 0xFFFD && (set == Ranges{{c, c}} || set == Ranges{{c, c}, {lower, lower}}))
      append_utf8(runs.back(), c);
    else
      runs.emplace_back();
  }
  return runs;
}

std::vector<Substrings> RegexpNodes::required_substrings(Id id) const {
  std::vector<Substrings> required;
  for (std::string& run : literal_runs(id)) required.push_back({std::move(run)});
  std::vector<Id> parts = operands(Kind::kConcat, id);
  std::ranges::sort(parts);
  parts.erase(std::unique(parts.begin(), parts.end()), parts.end());
  for (Id part : parts) {
    if (nodes_[part].kind != Kind::kAlternation) continue;
    Substrings& any = required.emplace_back();
    for (Id choice : operands(Kind::kAlternation, part))
      any.push_back(std::ranges::max(literal_runs(choice), {}, std::ranges::size));
  }
  return required;
}

bool RegexpNodes::leading_character(Id id, char32_t& c, Id& rest) const {
  Id first = id;
  rest = kEmptyString;
  if (nodes_[id].kind == Kind::kConcat) {
    first = nodes_[id].a;
    rest = nodes_[id].b;
  }
  const Node& node = nodes_[first];
  if (node.kind != Kind::kSet || node.ranges.size() != 1 || node.ranges[0].first != node.ranges[0].second) return false;
  c = node.ranges[0].first;
  return true;
}

}  // namespace diagon
