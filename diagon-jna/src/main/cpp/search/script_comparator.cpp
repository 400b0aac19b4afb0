#include <cmath>
#include <limits>
#include "query/compiler.h"
#include "query/script/scripted_snapshot.h"
#include "search/field_comparator.h"
#include "search/sort_values.h"

namespace diagon {
namespace {

class NumberScriptComparator final : public FieldComparator {
 public:
  NumberScriptComparator(const v1::SortField& sort, const QueryContext& context)
      : script_(sort.script(), context), descending_(sort.descending()), is_udf_(sort.script().has_udf()) {}

  std::unique_ptr<SegmentSortKeys> segment(size_t index) const override { return std::make_unique<Keys>(*this, index); }
  int compare(const v1::SortValue& a, const v1::SortValue& b) const override {
    return compare_values(key(a.double_value()), key(b.double_value()), false);
  }
  bool needs_scores() const override { return script_.needs_scores(); }
  v1::ValueFormat format() const override { return format_of(v1::ValueFormat::DOUBLE); }

 private:
  class Keys final : public SegmentSortKeys {
   public:
    Keys(const NumberScriptComparator& sort, size_t segment) : sort_(sort), segment_(segment) {}

    void keys(std::span<const uint32_t> docs, const double* scores, int64_t* out) const override {
      std::vector<double> values(docs.size());
      sort_.script_.numbers(segment_, docs, scores, values.data());
      for (size_t i = 0; i < docs.size(); ++i) out[i] = sort_.key(values[i]);
    }
    void value(int64_t key, v1::SortValue& out) const override {
      out.set_double_value(from_sortable(sort_.descending_ ? ~key : key));
    }
    int64_t key_of(const v1::SortValue& value) const override { return sort_.key(value.double_value()); }

   private:
    const NumberScriptComparator& sort_;
    size_t segment_;
  };

  // Documents without a result of a WASM function sort last.
  int64_t key(double value) const {
    if (std::isnan(value)) value = !is_udf_ ? NAN : descending_ ? -INFINITY : INFINITY;
    return descending_ ? ~to_sortable(value) : to_sortable(value);
  }

  Script script_;
  bool descending_, is_udf_;
};

// The live documents that match the query of the context, by segment. Without a query, all of them.
std::vector<std::vector<uint32_t>> candidates(const QueryContext& context) {
  v1::Query all;
  all.mutable_match_all();
  auto weight = compile(context.has_query() ? *context.query : all, context, false);
  std::vector<std::vector<uint32_t>> docs(context.snapshot.segment_count());
  for (size_t segment = 0; segment < docs.size(); ++segment) {
    const SegmentReader& reader = context.snapshot.segment(segment);
    BitSet matches = matching_docs(*weight, reader, segment);
    context.memory->reserve(matches.count() * sizeof(uint32_t), "script");
    for (uint32_t doc = matches.next_set(0); doc < matches.size(); doc = matches.next_set(doc + 1)) {
      if (reader.is_live(doc)) docs[segment].push_back(doc);
    }
  }
  return docs;
}

// Replaces the documents by their nested documents that the sort selects.
void select_nested(const NestedSort& sort, std::vector<std::vector<uint32_t>>& docs) {
  if (sort.context() == nullptr) return docs.clear();
  for (size_t segment = 0; segment < docs.size(); ++segment) {
    sort.context()->memory->reserve(sort.context()->snapshot.segment(segment).max_doc() * sizeof(uint32_t), "script");
    NestedSelector selector = sort.selector(segment);
    std::vector<uint32_t> children;
    for (std::span rest(docs[segment]); !rest.empty(); rest = rest.subspan(1)) {
      const auto all = selector.of(rest);
      std::copy_n(all.begin(), std::min<size_t>(all.size(), sort.max_children()), std::back_inserter(children));
    }
    docs[segment] = std::move(children);
  }
}

// Runs the script for all matches before the first one is collected, and sorts by the column of its results. Texts need
// that for their ordinals, and nested documents for the mode.
class ColumnScriptComparator final : public FieldComparator {
 public:
  ColumnScriptComparator(v1::SortField sort, const QueryContext& context) : snapshot_(context) {
    const bool by_text = sort.script().context() == v1::Script::STRING_SORT;
    v1::ScriptField field;
    field.set_name("..script");
    *field.mutable_script() = sort.script();
    field.mutable_script()->set_value_type(by_text ? v1::ValueFormat::STRING : v1::ValueFormat::DOUBLE);
    auto docs = candidates(context);
    std::optional<NestedSort> nested;
    if (sort.has_nested()) select_nested(nested.emplace(context, sort.nested()), docs);
    const Script script(field, nested && nested->context() != nullptr ? *nested->context() : context);
    const FieldDef& results = snapshot_.add(field, script, docs, &context);
    // As in OpenSearch, for both orders.
    if (!by_text) sort.mutable_missing_value()->set_double_value(std::numeric_limits<double>::max());
    column_ = (by_text ? string_comparator : number_comparator)(sort, snapshot_.context(), results);
  }

  std::unique_ptr<SegmentSortKeys> segment(size_t index) const override { return column_->segment(index); }
  int compare(const v1::SortValue& a, const v1::SortValue& b) const override { return column_->compare(a, b); }
  v1::ValueFormat format() const override { return column_->format(); }

 private:
  ScriptedSnapshot snapshot_;
  std::unique_ptr<FieldComparator> column_;
};

}  // namespace

std::unique_ptr<FieldComparator> script_comparator(const v1::SortField& sort, const QueryContext& context) {
  if (sort.script().context() == v1::Script::STRING_SORT || sort.has_nested())
    return std::make_unique<ColumnScriptComparator>(sort, context);
  return std::make_unique<NumberScriptComparator>(sort, context);
}

}  // namespace diagon
