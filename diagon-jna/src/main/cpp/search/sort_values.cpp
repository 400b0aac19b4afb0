#include "search/sort_values.h"

#include <numeric>

#include "query/compiler.h"
#include "query/nested_batches.h"

namespace diagon {

void NestedSelector::add_level(NestedParents parents, const Weight* filter, size_t segment) {
  levels_.push_back({std::move(parents)});
  if (filter != nullptr) levels_.back().filter.emplace(*filter, segment);
}

std::span<const uint32_t> NestedSelector::of(std::span<const uint32_t> docs) {
  if (current_ < loaded_.size() && loaded_[current_] != docs[0]) ++current_;
  if (current_ == loaded_.size() || loaded_[current_] != docs[0]) load(docs);
  return {selected_.data() + starts_[current_], selected_.data() + starts_[current_ + 1]};
}

void NestedSelector::load(std::span<const uint32_t> docs) {
  loaded_.clear();
  for (size_t i = 0, size = 0; i < docs.size() && size < kBatch; ++i) {
    if (i > 0 && docs[i] == docs[i - 1]) continue;
    NestedParents::Range range{loaded_.emplace_back(docs[i]), docs[i] + 1};
    for (const Level& level : levels_) {
      range = level.parents.nested_of(range);
      size += 1 + range.end - range.begin;
    }
  }
  selected_ = loaded_;
  std::vector<uint32_t> owners(loaded_.size());  // of the selected documents, in loaded_
  std::iota(owners.begin(), owners.end(), 0);
  for (Level& level : levels_) {
    const std::vector<uint32_t> outer = std::exchange(selected_, {}), labels = std::exchange(owners, {});
    CandidateFilter* filter = level.filter ? &*level.filter : nullptr;
    for_each_nested(level.parents, outer, labels.data(), filter, false, [&](const NestedBatch& batch) {
      selected_.insert(selected_.end(), batch.docs.begin(), batch.docs.end());
      owners.insert(owners.end(), batch.labels, batch.labels + batch.docs.size());
    });
  }
  starts_.assign(loaded_.size() + 1, 0);
  for (uint32_t owner : owners) ++starts_[owner + 1];
  std::partial_sum(starts_.begin(), starts_.end(), starts_.begin());
  current_ = 0;
}

void NestedValues::read(std::span<const uint32_t> docs, std::vector<int64_t>& out) const {
  out.clear();
  uint32_t children = 0;
  for (uint32_t child : selector_.of(docs)) {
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
    : context_(context), field_(field.name), kind_(field.column_kind()) {
  if (sort.has_nested() && context.schema().find(field.name) != nullptr) nested_.emplace(context, sort.nested());
}

const Column* SortValues::column(size_t segment) const {
  const QueryContext* documents = nested_ ? nested_->context() : &context_;
  // The request chooses the type of an unmapped name, and some columns are in no mapping.
  return documents == nullptr ? nullptr : documents->snapshot.segment(segment).column_of_kind(field_, kind_);
}

std::unique_ptr<const NestedValues> SortValues::nested(size_t segment) const {
  const Column* values = nested_ ? column(segment) : nullptr;
  if (values == nullptr) return nullptr;
  return std::make_unique<NestedValues>(*values, nested_->selector(segment), nested_->max_children());
}

}  // namespace diagon
