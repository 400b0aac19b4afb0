#include "query/scorers/column_scorer.h"

#include <optional>
#include <vector>

#include "columns/sorted_values.h"
#include "columns/zone_map.h"
#include "postings/kernels.h"

namespace diagon {
namespace {

bool less(Column::Kind kind, int64_t a, int64_t b) {
  return kind == Column::Kind::kUnsigned ? static_cast<uint64_t>(a) < static_cast<uint64_t>(b) : a < b;
}

void mark_present(const Column& column, uint32_t from, uint32_t to, uint64_t* words) {
  if (column.is_dense()) return set_first_bits(words, to - from);
  std::array<uint64_t, kBatch / 64> bits{};
  set_first_bits(bits.data(), to - from);
  add_present(column, from, to - from, bits.data(), words);
}

class ExistsScorer final : public WindowScorer {
 public:
  explicit ExistsScorer(const Column& column) : WindowScorer(column.max_doc, column.docs_with_value), column_(column) {}

 protected:
  void evaluate(uint32_t from, uint32_t to, uint64_t* words) override {
    if (column_.multi_valued()) {
      ColumnCursor cursor(column_);
      for (uint32_t doc = from; doc < to; ++doc)
        words[(doc - from) >> 6] |= uint64_t{cursor.has_value(doc)} << ((doc - from) & 63);
      return;
    }
    mark_present(column_, from, to, words);
  }

 private:
  const Column& column_;
};

// Batches with few documents, or with documents far apart, are compared one by one instead of as a window.
constexpr uint32_t kFew = 64;
constexpr uint64_t kFarApart = 32;

// A range of column codes, for columns with at most one value per document.
class RangeScorer final : public WindowScorer {
 public:
  RangeScorer(const Column& column, CodeBounds range, uint64_t cost)
      : WindowScorer(column.max_doc, cost), column_(column), range_(range), zones_(*column.zones) {}

  const Column& column() const noexcept { return column_; }
  CodeBounds range() const noexcept { return range_; }

  uint32_t next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) override {
    constexpr uint32_t kGroup = ZoneMap::kGroupDocs;
    while (from < std::min(limit, max_doc()) && !range_.overlaps(column_.zones->group(from / kGroup)))
      from = std::min((from / kGroup + 1) * kGroup, limit);
    return from >= limit ? 0 : WindowScorer::next_batch(from, limit, docs, scores);
  }

  uint32_t apply(Occur occur, uint32_t* docs, double* scores, uint32_t count) override {
    DIAGON_ASSERT(is_batch(docs, count));
    if (occur == Occur::kShould || count == 0) return count;
    if (count > kFew && docs[count - 1] - docs[0] < uint64_t{count} * kFarApart)
      return WindowScorer::apply(occur, docs, scores, count);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < count; ++i) {
      const uint32_t doc = docs[i];
      // A code below the range wraps around, so one comparison tests both ends. A document without a value repeats the
      // code of a neighbour, so the code alone does not decide.
      const bool in = column_.codes[doc] - range_.least <= range_.greatest - range_.least && column_.has_value(doc);
      docs[kept] = doc;
      if (scores != nullptr) scores[kept] = scores[i];
      kept += in != (occur == Occur::kMustNot) ? 1 : 0;
    }
    return kept;
  }

 protected:
  // The zone map tells which documents match completely or not at all. Only the other zones are compared, neighbours
  // together.
  void evaluate(uint32_t from, uint32_t to, uint64_t* words) override {
    if (to - from > kBatch / 4) {
      const CodeBounds whole = column_.zones->of_docs(from, to - 1);
      if (!range_.overlaps(whole)) return;
      if (range_.contains(whole)) return mark_present(column_, from, to, words);
    }
    uint32_t begin = from;
    for (uint32_t at = from, next; at < to; at = next) {
      next = std::min((at / ZoneMap::kDocs + 1) * ZoneMap::kDocs, to);
      const CodeBounds zone = zones_.zone(at / ZoneMap::kDocs);
      if (range_.overlaps(zone) && !range_.contains(zone)) continue;
      compare(begin, at, words + (begin - from) / 64);
      begin = next;
      if (range_.overlaps(zone)) mark_present(column_, at, next, words + (at - from) / 64);
    }
    compare(begin, to, words + (begin - from) / 64);
  }

 private:
  void compare(uint32_t from, uint32_t to, uint64_t* words) const {
    if (from >= to) return;
    if (column_.is_dense()) return mark_in_range(from, to - from, words);
    std::array<uint64_t, kBatch / 64> bits{};
    mark_in_range(from, to - from, bits.data());
    add_present(column_, from, to - from, bits.data(), words);
  }
  void mark_in_range(uint32_t from, uint32_t count, uint64_t* words) const {
    const uint64_t span = range_.greatest - range_.least;
    if (column_.is_narrow()) {
      alignas(64) std::array<uint32_t, kBatch> codes;
      column_.codes.read(from, count, codes.data());
      kernels().in_range_32(codes.data(), static_cast<uint32_t>(range_.least), static_cast<uint32_t>(span), count,
                            words);
    } else {
      alignas(64) std::array<uint64_t, kBatch> codes;
      column_.codes.read(from, count, codes.data());
      kernels().in_range_64(codes.data(), range_.least, span, count, words);
    }
  }

  const Column& column_;
  const CodeBounds range_;
  ZoneMap::Cursor zones_;
};

// Narrows the range to the values of the column. Returns false if no value is left.
bool clamp_range(const Column& column, int64_t& low, int64_t& high) {
  if (column.value_count == 0 || less(column.kind, high, low)) return false;
  if (less(column.kind, high, column.min) || less(column.kind, column.max, low)) return false;
  if (less(column.kind, low, column.min)) low = column.min;
  if (less(column.kind, column.max, high)) high = column.max;
  return true;
}

}  // namespace

std::unique_ptr<Scorer> exists_scorer(const Column& column) {
  if (column.docs_with_value == 0) return nullptr;
  return std::make_unique<ExistsScorer>(column);
}

std::optional<uint64_t> count_in_range(const Column& column, int64_t low, int64_t high) {
  if (!clamp_range(column, low, high)) return 0;
  if (low == column.min && high == column.max) return column.docs_with_value;
  if (!column.sorted) return std::nullopt;
  uint64_t first = static_cast<uint64_t>(low) - static_cast<uint64_t>(column.base);
  uint64_t last = static_cast<uint64_t>(high) - static_cast<uint64_t>(column.base);
  const uint64_t below = first == 0 ? 0 : column.sorted->count_up_to(first - 1);
  return std::max(column.sorted->count_up_to(last), below) - below;
}

std::unique_ptr<Scorer> range_scorer(const Column& column, int64_t low, int64_t high) {
  if (!clamp_range(column, low, high)) return nullptr;
  if (low == column.min && high == column.max) return exists_scorer(column);
  uint64_t first = static_cast<uint64_t>(low) - static_cast<uint64_t>(column.base);
  uint64_t span = static_cast<uint64_t>(high) - static_cast<uint64_t>(low);
  uint64_t cost;
  if (auto known = count_in_range(column, low, high)) {
    if (*known == 0) return nullptr;
    cost = *known;
  } else {
    // Estimated as if the values were evenly distributed.
    double extent = static_cast<double>(static_cast<uint64_t>(column.max) - static_cast<uint64_t>(column.min)) + 1;
    cost = static_cast<uint64_t>((static_cast<double>(span) + 1) / extent * column.docs_with_value) + 1;
  }
  if (!column.multi_valued()) return std::make_unique<RangeScorer>(column, CodeBounds{first, first + span}, cost);
  return column_scorer(
      column, [first, span](uint64_t code) { return code - first <= span; }, cost);
}

std::optional<std::unique_ptr<Scorer>> intersect_ranges(const Scorer& one, const Scorer& other) {
  const auto *a = dynamic_cast<const RangeScorer*>(&one), *b = dynamic_cast<const RangeScorer*>(&other);
  if (a == nullptr || b == nullptr || &a->column() != &b->column()) return std::nullopt;
  const Column& column = a->column();
  return range_scorer(column, column.value_of(std::max(a->range().least, b->range().least)),
                      column.value_of(std::min(a->range().greatest, b->range().greatest)));
}

std::unique_ptr<Scorer> in_set_scorer(const Column& column, std::vector<int64_t> values) {
  if (column.value_count == 0) return nullptr;
  std::erase_if(values, [&](int64_t value) {
    return less(column.kind, value, column.min) || less(column.kind, column.max, value);
  });
  if (values.empty()) return nullptr;
  std::vector<uint64_t> codes;
  for (int64_t value : values) codes.push_back(static_cast<uint64_t>(value) - static_cast<uint64_t>(column.base));
  std::sort(codes.begin(), codes.end());
  uint64_t cost = std::max<uint64_t>(column.docs_with_value / 4, 1);
  return column_scorer(
      column,
      [codes = std::move(codes)](uint64_t code) { return std::binary_search(codes.begin(), codes.end(), code); }, cost);
}

}  // namespace diagon
