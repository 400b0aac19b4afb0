#include "search/sort_values.h"

#include "query/compiler.h"

namespace diagon {

void NestedSelector::add_level(NestedParents parents, const Weight* filter, size_t segment) {
  levels_.push_back({std::move(parents)});
  if (filter != nullptr) levels_.back().filter.emplace(*filter, segment);
}

std::span<const uint32_t> NestedSelector::of(uint32_t doc) {
  if (doc == last_) return docs_;
  docs_.assign(1, doc);
  for (Level& level : levels_) {
    if (doc < last_) level.next = 0;
    outer_.swap(docs_);
    docs_.clear();
    for (uint32_t parent : outer_) {
      uint32_t at = level.parents.first_of(parent, level.next);
      for (level.next = level.parents.first_of(parent + 1, at); at < level.next; ++at) docs_.push_back(at);
    }
    if (level.filter)
      docs_.resize(level.filter->keep_matches(docs_.data(), nullptr, static_cast<uint32_t>(docs_.size())));
  }
  last_ = doc;
  return docs_;
}

void NestedValues::read(uint32_t doc, std::vector<int64_t>& out) const {
  out.clear();
  uint32_t children = 0;
  for (uint32_t child : selector_.of(doc)) {
    if (children == max_children_) return;
    if (values_.each_value(child, [&](int64_t value) { out.push_back(value); })) ++children;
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

NestedSelector NestedSort::selector(size_t segment) const {
  NestedSelector selector;
  const NestedDef* outer = outer_;
  for (const auto& level : levels_) {
    selector.add_level({level->context.snapshot, segment, *level->context.nested, outer}, level->filter.get(), segment);
    outer = level->context.nested;
  }
  return selector;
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
  return std::make_unique<NestedValues>(*values, nested_->selector(segment), nested_->max_children());
}

}  // namespace diagon
