#include "search/sort_values.h"

#include "query/compiler.h"

namespace diagon {

void NestedValues::read(uint32_t doc, std::vector<int64_t>& out) const {
  out.clear();
  uint32_t at = parents_.first_of(doc), end = parents_.first_of(doc + 1, at);
  for (uint32_t children = 0; at < end && children < max_children_; ++at) {
    if ((matches_ != nullptr && !matches_->get(at)) || !column_.has_value(at)) continue;
    ++children;
    for (auto [from, to] = column_.indexes_of(at); from < to; ++from) out.push_back(column_.value_at(from));
  }
}

NestedSort::Level::Level(QueryContext nested, const v1::NestedSort& sort)
    : context(std::move(nested)), filter(sort.has_filter() ? compile(sort.filter(), context, false) : nullptr) {}

NestedSort::NestedSort(const QueryContext& context, const v1::NestedSort& sort)
    : outer_(context.nested), max_children_(sort.has_max_children() ? sort.max_children() : UINT32_MAX) {
  const auto& all = context.schema().nested();
  for (const v1::NestedSort* at = &sort;; at = &at->nested()) {
    if (!at->path().empty()) {
      auto found = all.find(at->path());
      if (found == all.end())
        throw Error(ErrorCode::kQueryShard, "[nested] failed to find nested object under path [" + at->path() + "]");
      const NestedDef* outer = levels_.empty() ? context.nested : levels_.back()->context.nested;
      if (!found->second.is_within(outer)) {
        levels_.clear();
        return;
      }
      levels_.push_back(std::make_unique<const Level>(context.at(&found->second), *at));
    }
    if (!at->has_nested()) return;
  }
}

std::unique_ptr<BitSet> NestedSort::matches(size_t segment) const {
  const QueryContext& inner = levels_.back()->context;
  std::unique_ptr<BitSet> matches;
  for (const auto& level : levels_) {
    if (level->filter == nullptr) continue;
    const SegmentReader& reader = level->context.snapshot.segment(segment);
    BitSet found = matching_docs(*level->filter, reader, segment);
    NestedParents parents(inner.snapshot, segment, *inner.nested, level->context.nested);
    if (matches == nullptr) matches = std::make_unique<BitSet>(inner.snapshot.segment(segment).max_doc(), true);
    for (uint32_t doc = matches->next_set(0); doc < matches->size(); doc = matches->next_set(doc + 1)) {
      if (!found.get(parents.parent_of(doc))) matches->clear(doc);
    }
  }
  return matches;
}

SortValues::SortValues(const QueryContext& context, const v1::SortField& sort, const FieldDef& field)
    : context_(context), field_(field.name) {
  if (sort.has_nested() && context.schema().find(field.name) != nullptr) nested_.emplace(context, sort.nested());
}

const Column* SortValues::column(size_t segment) const {
  const QueryContext* documents = nested_ ? nested_->context() : &context_;
  return documents == nullptr ? nullptr : documents->snapshot.segment(segment).column(field_);
}

std::unique_ptr<const NestedValues> SortValues::nested(size_t segment) const {
  const Column* values = nested_ ? column(segment) : nullptr;
  if (values == nullptr) return nullptr;
  return std::make_unique<NestedValues>(*values, nested_->parents(segment), nested_->matches(segment),
                                        nested_->max_children());
}

}  // namespace diagon
