#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "encoding/substrings.h"
#include "query/context.h"

namespace diagon {

struct RegexpOptions {
  // Optional operators, joined by "|": ALL (same as empty), NONE, COMPLEMENT, INTERVAL, INTERSECTION, ANYSTRING, EMPTY.
  std::string flags;
  bool case_insensitive = false;
  uint32_t max_states = 10000;
  // Where the memory of the automaton is counted; null: not counted.
  MemoryBudget* memory = nullptr;
};

// The syntax tree of a regular expression, with its derivatives: the derivative by a character matches what may follow
// that character (Brzozowski, "Derivatives of Regular Expressions", 1964). The derivatives are the states of the
// automaton. Nodes are shared and simplified, and the operands of alternations and intersections are sorted and
// distinct, so that there are finitely many states.
//
// Nothing here is recursive, because repetitions create trees thousands of levels deep. All work counts against a
// limit, because a few characters can stand for millions of nodes.
class RegexpNodes {
 public:
  using Id = uint32_t;
  // Sorted, disjoint ranges; both ends are inclusive.
  using Ranges = std::vector<std::pair<char32_t, char32_t>>;

  static constexpr Id kMatchNothing = 0;
  static constexpr Id kEmptyString = 1;
  static constexpr char32_t kLast = 0x10FFFF;

  // memory: where the memory of nodes is counted; null: not counted.
  explicit RegexpNodes(MemoryBudget* memory = nullptr);

  // Sets how much work is allowed from now on. Visiting a node is one step, creating one is more. Beyond the limit,
  // calls fail with kIllegalArgument, and the message names the effort.
  void limit_work(uint64_t steps, uint32_t effort) noexcept {
    work_ = 0;
    max_work_ = steps;
    effort_ = effort;
  }
  [[noreturn]] void give_up() const;

  Id set(Ranges ranges);
  Id any() { return set({{0, kLast}}); }
  Id concat(Id a, Id b);
  Id alternation(std::vector<Id> parts);
  Id intersection(std::vector<Id> parts);
  Id star(Id a);
  Id complement(Id a);  // matches every text that a does not
  // max: -1 means no limit
  Id repeat(Id a, int min, int max);

  bool accepts_empty(Id id) const noexcept { return nodes_[id].accepts_empty; }
  Id derive(Id id, char32_t c);
  // If every match begins with one certain character, returns true and sets c to it and rest to the remaining
  // expression.
  bool leading_character(Id id, char32_t& c, Id& rest) const;
  // The characters that a match may begin with. It visits no more nodes than `derive`.
  Ranges first_characters(Id id);
  // Each match contains one text of each result. Texts may be empty.
  std::vector<Substrings> required_substrings(Id id) const;

  static Ranges normalize(Ranges ranges);
  static Ranges invert(const Ranges& ranges);

 private:
  enum class Kind : uint8_t {
    kMatchNothing,
    kEmptyString,
    kSet,
    kConcat,
    kAlternation,
    kIntersection,
    kStar,
    kComplement
  };
  struct Node {
    Kind kind;
    bool accepts_empty;
    Id a, b;
    Ranges ranges;
  };

  // The derivative of a node by the character of a round.
  struct Derived {
    uint32_t round = 0;
    Id id = 0;
  };

  // The operands of a node of this kind, or else the node itself.
  std::vector<Id> operands(Kind kind, Id id) const;
  // The runs of single characters in a concatenation; at least one. The cases of an ASCII letter count as one
  // character.
  std::vector<std::string> literal_runs(Id id) const;
  Id add(Node node);
  Id make(Kind kind, Id a, Id b, bool accepts_empty);
  // Whether all of these nodes are derived; pushes those that are not on the stack.
  bool ready(std::span<const Id> needed, std::vector<Id>& open) const;
  Id derive_ready(Id id, std::span<const Id> needed, char32_t c);
  // The nodes whose derivatives are needed to derive the node.
  void needed(Id id, std::vector<Id>& out) const;
  // Replaces operands of the same kind by their operands.
  std::vector<Id> flat(Kind kind, const std::vector<Id>& parts);
  Id chain(Kind kind, std::vector<Id>& parts);
  void work(uint64_t steps);

  MemoryBudget* memory_;
  uint64_t work_ = 0;
  uint64_t max_work_ = UINT64_MAX;
  uint32_t effort_ = 0;
  uint32_t round_ = 0;
  std::vector<Derived> derived_;  // by node
  std::vector<Node> nodes_;
  std::map<std::tuple<Kind, Id, Id>, Id> known_;
  std::map<Ranges, Id> sets_;
};

// Parses Lucene's regular expression syntax. Fails with kIllegalArgument.
RegexpNodes::Id parse_regexp(std::string_view pattern, const RegexpOptions& options, RegexpNodes& nodes);

}  // namespace diagon
