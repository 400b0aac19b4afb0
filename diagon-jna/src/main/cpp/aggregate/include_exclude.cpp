#include "aggregate/include_exclude.h"

#include "aggregate/hyperloglog.h"
#include "base/error.h"
#include "base/hash.h"
#include "mapping/number_encoding.h"
#include "values/number.h"

namespace diagon {
namespace {

std::string number_key(int64_t key) { return std::to_string(key); }

void add(const v1::Value& value, const ValuesSource& source, std::set<std::string, std::less<>>& keys) {
  const FieldDef* field = source.field();
  if (source.is_string()) {
    keys.insert(field == nullptr ? text_of(value) : field->column_term(text_of(value)));
    if (field != nullptr && field->type == v1::BINARY) keys.insert(text_of(value));  // documents may lack the padding
  } else if (field != nullptr && field->type == v1::DATE) {
    keys.insert(number_key(field->format->parse(text_of(value), ZoneRules(), false).value_or(INT64_MIN)));
  } else if (field != nullptr && field->type == v1::BOOLEAN) {
    keys.insert(number_key(text_of(value) == "true" || text_of(value) == "1" ? 1 : 0));
  } else if (field != nullptr) {
    keys.insert(number_key(encode_number(*field, number_of(value))));
  }
}

std::unique_ptr<Regexp> compile_term_pattern(const std::string& pattern, const QueryContext& context) {
  if (pattern.empty()) return nullptr;
  RegexpOptions options;
  options.memory = context.memory;
  return std::make_unique<Regexp>(pattern, options);
}

}  // namespace

IncludeExclude::IncludeExclude(const v1::Aggregation& aggregation, const ValuesSource& source,
                               const QueryContext& context) {
  const v1::TermsAggregation& spec = aggregation.terms();
  bool is_text = source.is_string() && (source.field() == nullptr || source.field()->type != v1::IP);
  active_ = !spec.include_regexp().empty() || !spec.exclude_regexp().empty() ||
            spec.include_values_size() + spec.exclude_values_size() > 0 || spec.num_partitions() > 0 ||
            spec.includes_nothing();
  partition_ = spec.partition();
  num_partitions_ = spec.num_partitions();
  if (!is_text && !(spec.include_regexp().empty() && spec.exclude_regexp().empty())) {
    throw Error(ErrorCode::kAggregationExecution,
                "Aggregation [" + aggregation.name() +
                    "] cannot support regular expression style include/exclude settings as they can only be "
                    "applied to string fields. "
                    "Use an array of values for include/exclude clauses");
  }
  has_include_ = spec.include_values_size() > 0 || spec.includes_nothing();
  for (const auto& value : spec.include_values()) add(value, source, include_);
  for (const auto& value : spec.exclude_values()) add(value, source, exclude_);
  include_regexp_ = compile_term_pattern(spec.include_regexp(), context);
  exclude_regexp_ = compile_term_pattern(spec.exclude_regexp(), context);
}

bool IncludeExclude::accepts(std::string_view key) const {
  if (num_partitions_ != 0) return in_partition(static_cast<int32_t>(murmur3_32(key, kPartitionSeed)));
  if (has_include_ && !include_.contains(key)) return false;
  if (include_regexp_ && !include_regexp_->matches(key)) return false;
  if (exclude_.contains(key)) return false;
  return !exclude_regexp_ || !exclude_regexp_->matches(key);
}

BitSet IncludeExclude::accepted_in(const TermDictionary& terms, const Deadline& deadline) const {
  BitSet accepted(terms.size(), num_partitions_ == 0 && !has_include_ && !include_regexp_);
  auto test = [&](std::string_view term, uint32_t ordinal) {
    accepts(term) ? accepted.set(ordinal) : accepted.clear(ordinal);
  };
  auto test_matches = [&](TermPattern& pattern) {
    for (MatchingTerms each(pattern, terms, deadline); each.next();) test(each.term(), each.ordinal());
  };
  for (const std::string& value : has_include_ ? include_ : exclude_) {
    if (const auto ordinal = terms.find(value)) test(value, *ordinal);
  }
  if (TermPattern all(""); num_partitions_ != 0)
    test_matches(all);
  else if (!has_include_ && (include_regexp_ || exclude_regexp_))
    test_matches(include_regexp_ ? *include_regexp_ : *exclude_regexp_);
  return accepted;
}

bool IncludeExclude::accepts(int64_t key) const {
  if (num_partitions_ != 0) return in_partition(static_cast<int64_t>(mix_bits(static_cast<uint64_t>(key))));
  return accepts(number_key(key));
}

}  // namespace diagon
