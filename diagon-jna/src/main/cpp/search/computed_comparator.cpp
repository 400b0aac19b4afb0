#include "query/computed/program.h"
#include "search/field_comparator.h"

namespace diagon {
namespace {

// Sorts by the last step of a program. Its sort values are longs, also for doubles, and a null counts as 0.
class ComputedComparator final : public FieldComparator {
 public:
  ComputedComparator(const v1::SortField& sort, const QueryContext& context)
      : program_(sort.computed(), context),
        result_(program_.checked_number(program_.size() - 1)),
        flip_(sort.descending() ? -1 : 0) {}

  std::unique_ptr<SegmentSortKeys> segment(size_t index) const override { return std::make_unique<Keys>(*this, index); }
  int compare(const v1::SortValue& a, const v1::SortValue& b) const override {
    return compare_values(a.long_value(), b.long_value(), flip_ != 0);
  }
  v1::ValueFormat format() const override { return format_of(v1::ValueFormat::LONG); }

 private:
  class Keys final : public SegmentSortKeys {
   public:
    Keys(const ComputedComparator& sort, size_t segment) : sort_(sort), segment_(segment) {}

    void keys(std::span<const uint32_t> docs, const double*, int64_t* out) const override {
      sort_.program_.begin_segment(segment_);
      for (size_t from = 0; from < docs.size(); from += kProgramRows) {
        const size_t rows = std::min<size_t>(kProgramRows, docs.size() - from);
        sort_.program_.begin_batch(docs.subspan(from, rows));
        const StepValues& result = sort_.program_.evaluate(sort_.result_);
        for (size_t i = 0; i < rows; ++i) out[from + i] = (result.nulls[i] != 0 ? 0 : result.values[i]) ^ sort_.flip_;
      }
    }
    void value(int64_t key, v1::SortValue& out) const override { out.set_long_value(key ^ sort_.flip_); }
    int64_t key_of(const v1::SortValue& value) const override { return value.long_value() ^ sort_.flip_; }

   private:
    const ComputedComparator& sort_;
    size_t segment_;
  };

  mutable Program program_;
  const uint32_t result_;
  const int64_t flip_;
};

}  // namespace

std::unique_ptr<FieldComparator> computed_comparator(const v1::SortField& sort, const QueryContext& context) {
  return std::make_unique<ComputedComparator>(sort, context);
}

}  // namespace diagon
