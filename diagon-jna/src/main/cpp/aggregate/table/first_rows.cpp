#include <algorithm>

#include "aggregate/table/measure.h"

namespace diagon {
namespace {

// Keeps the first rows of each group. A row is a few words that compare like the rows: for each key of the order the
// rank of its nulls, if it may have any, and its value; and last the document.
class FirstRowsMeasure final : public Measure {
 public:
  FirstRowsMeasure(const v1::TableAggregation::Measure& spec, Program& program, const AggregationContext& context)
      : program_(program), context_(context), limit_(spec.rows()) {
    if (limit_ == 0) reject_argument("a group needs at least one first row");
    for (const auto& order : spec.order()) {
      const ShardValues values(program, order.key(), context);
      width_ += values.bounds.may_be_null;
      keys_.push_back({values, width_++, order.descending() ? -1 : 0, order.nulls_last() ? 1 : -1});
    }
    reserve_memory(context, ++width_ * kProgramRows * sizeof(int64_t));
    batch_.resize(width_ * kProgramRows);
  }

  void begin_segment(size_t segment) override {
    base_ = context_.snapshot.base_of(segment);
    for (Key& key : keys_) key.values.begin_segment(segment);
  }
  void resize(uint32_t groups) override {
    if (groups > 0) make_room(groups_, groups - 1, context_);
  }

  void add(const uint32_t* groups, const int64_t* docs, size_t count) override {
    for (const Key& key : keys_) {
      const StepValues& own = program_.evaluate(key.values.step);
      const bool may_be_null = key.values.bounds.may_be_null;
      for (size_t i = 0, at = key.word; i < count; ++i, at += width_) {
        const bool is_null = may_be_null && own.nulls[i] != 0;
        if (may_be_null) batch_[at - 1] = is_null ? key.null_rank : 0;
        batch_[at] = is_null ? 0 : key.values.of(own.values[i]) ^ key.flip;
      }
    }
    for (size_t i = 0; i < count; ++i) {
      batch_[(i + 1) * width_ - 1] = base_ + docs[i];
      __builtin_prefetch(row(groups_[owner_at(groups, i)], 0));
    }
    for (size_t i = 0; i < count; ++i) offer(groups_[owner_at(groups, i)], &batch_[i * width_]);
  }

  void merge(Measure& measure, std::span<const uint32_t> groups) override {
    auto& other = static_cast<FirstRowsMeasure&>(measure);
    for (size_t i = 0; i < groups.size(); ++i) {
      for (uint32_t at = 0; at < other.groups_[i].size; ++at)
        offer(groups_[groups[i]], other.row(other.groups_[i], at));
    }
  }
  uint64_t bytes() const noexcept override { return groups_.size() * sizeof(Rows) + words_.size() * sizeof(int64_t); }

  void write(std::span<const uint32_t> groups, TableWriter& writer, v1::Table& table) override {
    auto lists = [&](size_t word, int64_t flip, bool may_be_null) {
      TableColumn out;
      for (uint32_t group : groups) {
        for (uint32_t at = 0; at < groups_[group].size; ++at) {
          const int64_t* own = row(groups_[group], at);
          may_be_null&& own[word - 1] != 0 ? out.add_null() : out.add(own[word] ^ flip);
        }
        out.end_list();
      }
      return out;
    };
    for (const Key& key : keys_)
      writer.write(lists(key.word, key.flip, key.values.bounds.may_be_null), key.values.terms(), table);
    writer.write(lists(width_ - 1, 0, false), nullptr, table);
  }

 private:
  struct Key {
    ShardValues values;
    size_t word;
    int64_t flip, null_rank;
  };
  // A part of words_. With limit_ rows, it is a heap with the last row at its top.
  struct Rows {
    uint32_t first = 0, size = 0;
  };

  int64_t* row(Rows rows, size_t at) noexcept { return words_.data() + (rows.first + at) * width_; }
  bool is_before(const int64_t* one, const int64_t* other) const noexcept {
    return std::lexicographical_compare(one, one + width_, other, other + width_);
  }

  void offer(Rows& rows, const int64_t* candidate) {
    if (rows.size < limit_) return append(rows, candidate);
    if (!is_before(candidate, row(rows, 0))) return;
    std::copy_n(candidate, width_, row(rows, 0));
    sift_down(rows, 0);
  }

  // The room of a group doubles, so a high limit costs small groups nothing.
  void append(Rows& rows, const int64_t* candidate) {
    if ((rows.size & (rows.size - 1)) == 0) {
      const Rows moved{static_cast<uint32_t>(words_.size() / width_), rows.size};
      const size_t words = std::clamp(2 * rows.size, 1u, limit_) * width_;
      reserve_memory(context_, words * sizeof(int64_t));
      words_.resize(words_.size() + words);
      std::copy_n(row(rows, 0), rows.size * width_, row(moved, 0));
      rows = moved;
    }
    std::copy_n(candidate, width_, row(rows, rows.size++));
    for (size_t at = limit_ / 2; rows.size == limit_ && at-- > 0;) sift_down(rows, at);
  }

  void sift_down(Rows rows, size_t at) noexcept {
    for (size_t child = 2 * at + 1; child < rows.size; at = child, child = 2 * at + 1) {
      child += child + 1 < rows.size && is_before(row(rows, child), row(rows, child + 1));
      if (!is_before(row(rows, at), row(rows, child))) return;
      std::swap_ranges(row(rows, at), row(rows, at + 1), row(rows, child));
    }
  }

  Program& program_;
  const AggregationContext& context_;
  const uint32_t limit_;
  std::vector<Key> keys_;
  size_t width_ = 0;  // the words of a row
  uint32_t base_ = 0;
  std::vector<Rows> groups_;
  std::vector<int64_t> words_, batch_;
};

}  // namespace

std::unique_ptr<Measure> make_first_rows(const v1::TableAggregation::Measure& spec, Program& program,
                                         const AggregationContext& context) {
  return std::make_unique<FirstRowsMeasure>(spec, program, context);
}

}  // namespace diagon
