#include "query/clauses/text.h"

#include <cstdlib>
#include "query/script/derived_field.h"

namespace diagon {
namespace {

// The memory of the weights of one clause on one field, about.
constexpr uint64_t kFieldClauseBytes = 512;

bool takes_term_queries(const FieldDef& field) {
  return !field.is_hash && field.type != v1::GEO_POINT && field.type != v1::GEO_SHAPE && field.type != v1::BINARY &&
         field.type != v1::PERCOLATOR && field.type != v1::KNN_VECTOR;
}

class FieldSelector {
 public:
  FieldSelector(Compiler& compiler, const v1::FieldSelection& selection, SelectedFields& out)
      : compiler_(compiler), schema_(compiler.context().schema()), selection_(selection), out_(out) {}

  void add(const std::string& pattern, float boost) {
    for (const std::string& name : DerivedField::expand(compiler_.context(), pattern)) {
      if (places_.try_emplace(name, out_.fields.size()).second) out_.fields.push_back({nullptr, name, boost});
    }
    if (pattern.find('*') == std::string::npos) {
      add_field(compiler_.context().field(with_suffix(pattern)), with_suffix(pattern), boost);
      return;
    }
    const bool with_metadata = pattern != "*" && !selection_.is_in_text();
    const bool with_all_types = pattern != "*" && selection_.is_in_text();
    for (const FieldDef* match : schema_.expand(pattern)) {
      const FieldDef* field = schema_.find(with_suffix(match->name));
      if ((with_metadata || !field->name.starts_with('_')) && (with_all_types || takes_term_queries(*field)))
        add_field(field, field->name, boost);
    }
    for (const char* name : {"_id", "_index", "_routing", "_ignored", "_seq_no"}) {
      if (with_metadata && matches_wildcard(pattern, name)) add_field(compiler_.context().field(name), name, boost);
    }
  }

 private:
  std::string with_suffix(const std::string& name) const {
    const std::string& suffix = selection_.suffix();
    return !suffix.empty() && schema_.find(name + suffix) != nullptr ? name + suffix : name;
  }

  void add_field(const FieldDef* field, const std::string& name, float boost) {
    if (field == nullptr && !is_computed(name)) return;
    auto [place, is_new] = places_.try_emplace(name, out_.fields.size());
    if (is_new)
      out_.fields.push_back({is_computed(name) ? nullptr : Compiler::with_terms(field), name, boost});
    else
      out_.fields[place->second].boost *= boost;
  }

  Compiler& compiler_;
  const Schema& schema_;
  const v1::FieldSelection& selection_;
  SelectedFields& out_;
  std::map<std::string, size_t> places_;
};

}  // namespace

SelectedFields select_fields(Compiler& compiler, const google::protobuf::RepeatedPtrField<v1::FieldAndBoost>& given,
                             const v1::FieldSelection& selection, bool is_lenient) {
  const auto& defaults = compiler.context().schema().settings().default_fields();
  const bool has_all = defaults.empty() || std::ranges::count(defaults, "*") > 0;
  SelectedFields selected{
      {}, is_lenient || (has_all && selection.is_lenient_with_all_fields()), has_all && given.empty()};
  FieldSelector selector(compiler, selection, selected);
  for (const auto& each : given) selector.add(each.field(), each.has_boost() ? each.boost() : 1);
  if (given.empty() && defaults.empty()) selector.add("*", 1);
  for (int i = 0; given.empty() && i < defaults.size(); ++i) {
    const size_t caret = defaults[i].find('^');
    selector.add(defaults[i].substr(0, caret),
                 caret == std::string::npos ? 1 : std::strtof(defaults[i].c_str() + caret + 1, nullptr));
  }
  if (selected.fields.size() > compiler.max_clauses())
    reject_argument("field expansion matches too many fields, limit: " + std::to_string(compiler.max_clauses()) +
                    ", got: " + std::to_string(selected.fields.size()));
  compiler.context().deadline->expired();
  compiler.context().memory->reserve(selected.fields.size() * kFieldClauseBytes, "query");
  return selected;
}

TextClauses::TextClauses(WeightPtr only) {
  if (!only->has_no_tokens()) add(Occur::kShould, std::move(only));
}

TextClauses::TextClauses(std::vector<WeightPtr> weights, v1::Operator between) : is_bool(true) {
  for (WeightPtr& weight : weights) add(between == v1::AND ? Occur::kMust : Occur::kShould, std::move(weight));
}

WeightPtr TextClauses::join(Compiler& compiler, const std::string& minimum_should_match) && {
  if (clauses.empty()) return no_tokens_weight();
  if (!is_bool) return std::move(clauses[0].second);
  check_clause_count(clauses.size(), compiler.max_clauses());
  BoolClauses all;
  for (auto& [occur, weight] : clauses)
    (occur == Occur::kMust     ? all.must
     : occur == Occur::kShould ? all.should
                               : all.must_not)
        .push_back(std::move(weight));
  const int optional = static_cast<int>(all.should.size());
  const int wanted = minimum_should_match.empty() ? 0 : resolve_minimum_should_match(minimum_should_match, optional);
  all.minimum_should_match = static_cast<uint32_t>(std::max(wanted, all.must.empty() && optional > 0 ? 1 : 0));
  return bool_weight(compiler, std::move(all));
}

TextClauses position_clauses(std::vector<WeightPtr> positions, v1::Operator between) {
  if (positions.size() == 1) return std::move(positions[0]);
  return {std::move(positions), between};
}

TextClauses best_of(Compiler& compiler, std::vector<TextClauses> alternatives, float tie_breaker,
                    const std::string& minimum_should_match) {
  std::erase_if(alternatives, [](const TextClauses& each) { return each.clauses.empty(); });
  if (alternatives.size() == 1 && minimum_should_match.empty()) return std::move(alternatives[0]);
  std::vector<WeightPtr> weights;
  for (TextClauses& each : alternatives) weights.push_back(std::move(each).join(compiler, minimum_should_match));
  return dis_max_weight(compiler, std::move(weights), tie_breaker);
}

}  // namespace diagon
