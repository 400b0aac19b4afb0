#include "aggregate/key_counts.h"

#include <algorithm>
#include <array>
#include <functional>

#include "columns/code_kernels.h"

namespace diagon {
namespace {

// Up to this range numeric keys are always counted in an array.
constexpr uint64_t kAlwaysDenseKeys = 1 << 16;

}  // namespace

BucketKeys::BucketKeys(const ValuesSource& source, const QueryContext& context) : kind_(source.kind()) {
  if (!source.is_string()) {
    missing_ = source.missing();
    find_range(source, context);
    return;
  }
  ordinals_ = source.field() == nullptr ? &none_.emplace(std::vector<const Column*>(context.snapshot.segment_count()))
                                        : &context.snapshot.ordinals(source.field()->name);
  size_ = ordinals_->size() + uint64_t{1};
  if (!source.missing_term()) return;
  missing_term_ = *source.missing_term();
  uint32_t place = ordinals_->lower_bound(missing_term_);
  bool known = place < ordinals_->size() && ordinals_->term(place) == missing_term_;
  missing_ = known ? place : ordinals_->size();
  missing_rank_ = 2 * int64_t{place};
}

void BucketKeys::find_range(const ValuesSource& source, const QueryContext& context) {
  if (kind_ != Column::Kind::kLong) return;
  bool any = false;
  int64_t min = 0, max = 0;
  uint64_t docs = 0;
  auto take = [&](int64_t low, int64_t high) {
    min = any ? std::min(min, low) : low;
    max = any ? std::max(max, high) : high;
    any = true;
  };
  for (size_t segment = 0; segment < context.snapshot.segment_count(); ++segment) {
    const Column* column = source.column(segment);
    if (column == nullptr || column->value_count == 0) continue;
    take(column->min, column->max);
    docs += column->docs_with_value;
  }
  if (missing_) take(*missing_, *missing_);
  uint64_t spread = static_cast<uint64_t>(max) - static_cast<uint64_t>(min);
  if (!any || spread >= std::max(kAlwaysDenseKeys, docs)) return;
  first_ = min;
  size_ = spread + 1;
}

std::string_view BucketKeys::term(int64_t key) const {
  return key == ordinals_->size() ? std::string_view(missing_term_) : ordinals_->term(static_cast<uint32_t>(key));
}

void BucketKeys::write(int64_t key, v1::TermsPartial::Bucket& out) const {
  switch (kind_) {
    case Column::Kind::kOrdinal: out.set_string_key(std::string(term(key))); break;
    case Column::Kind::kDouble: out.set_double_key(from_sortable(key)); break;
    case Column::Kind::kUnsigned: out.set_unsigned_long_key(static_cast<uint64_t>(key)); break;
    case Column::Kind::kLong: out.set_long_key(key); break;
  }
}

KeyCounts::KeyCounts(const BucketKeys& keys, const QueryContext& context) : keys_(keys) {
  if (context.memory != nullptr) context.memory->reserve(SlotCounts::bytes(keys.size()), "aggregation buckets");
  counts_.resize(keys.size());
}

void KeyCounts::add_missing(uint64_t documents) {
  if (keys_.missing()) counts_[static_cast<uint64_t>(*keys_.missing()) - first()] += static_cast<uint32_t>(documents);
}

// Calls f(i, docs[i]) for each document. Consecutive documents need no lookup in docs.
template <typename F>
static void each_index(std::span<const uint32_t> docs, F&& f) {
  auto count = static_cast<uint32_t>(docs.size());
  if (docs.back() - docs.front() == count - 1) {
    for (uint32_t i = 0; i < count; ++i) f(i, docs.front() + i);
  } else {
    for (uint32_t i = 0; i < count; ++i) f(i, docs[i]);
  }
}

template <typename T, typename Slot>
void KeyCounts::count_codes(const Column& column, const T* codes, std::span<const uint32_t> docs, Slot&& slot) {
  uint32_t without = 0;
  if constexpr (sizeof(T) == 1) {
    // With so few codes, neighbouring documents often have the same one. A single array would delay each increment
    // until the one before is stored.
    std::array<std::array<uint32_t, 256>, 4> counts{};
    if (column.present == nullptr) {
      each_index(docs, [&](uint32_t i, uint32_t doc) { ++counts[i % 4][codes[doc]]; });
    } else {
      each_index(docs, [&](uint32_t i, uint32_t doc) {
        uint32_t has = column.has_value(doc) ? 1 : 0;
        counts[i % 4][codes[doc]] += has;
        without += 1 - has;
      });
    }
    uint64_t max_code = static_cast<uint64_t>(column.max) - static_cast<uint64_t>(column.base);
    for (uint64_t code = 0; code <= max_code; ++code)
      counts_[slot(code)] += counts[0][code] + counts[1][code] + counts[2][code] + counts[3][code];
  } else if (column.present == nullptr) {
    each_index(docs, [&](uint32_t, uint32_t doc) { ++counts_[slot(codes[doc])]; });
  } else {
    each_index(docs, [&](uint32_t, uint32_t doc) {
      uint32_t has = column.has_value(doc) ? 1 : 0;
      counts_[slot(codes[doc])] += has;
      without += 1 - has;
    });
  }
  add_missing(without);
}

void KeyCounts::count(const Column* column, std::span<const uint32_t> docs) {
  if (docs.empty()) return;
  if (column == nullptr) return add_missing(docs.size());
  const uint32_t* map = keys_.map();
  uint64_t shift = static_cast<uint64_t>(column->base) - first();
  if (column->multi_valued()) {
    uint32_t without = 0;
    size_t last = SIZE_MAX;
    int64_t last_value = 0;
    each_value(
        column, docs,
        [&](size_t i, int64_t value) {
          if (last == i && last_value == value) return;  // a document counts once per key
          last = i;
          last_value = value;
          ++counts_[static_cast<uint64_t>(keys_.key_of(value)) - first()];
        },
        [&](size_t) { ++without; });
    return add_missing(without);
  }
  with_codes(*column, [&](const auto* codes) {
    if (map != nullptr)
      count_codes(*column, codes, docs, [map](uint64_t code) { return uint64_t{map[code]}; });
    else
      count_codes(*column, codes, docs, [shift](uint64_t code) { return code + shift; });
  });
}

template <typename T>
void KeyCounts::count_codes_of_window(const Column& column, const T* codes, const DocWindow& window) {
  const uint32_t* map = keys_.map();
  uint64_t shift = static_cast<uint64_t>(column.base) - first();
  codes += window.from;
  if constexpr (sizeof(T) == 1) {
    auto values = static_cast<uint32_t>(static_cast<uint64_t>(column.max) - static_cast<uint64_t>(column.base)) + 1;
    if (values <= kFewCodes) {
      std::array<uint32_t, kFewCodes> counts{};
      code_kernels().count_few(codes, window.words, window.size, values, counts.data());
      for (uint32_t code = 0; code < values; ++code) counts_[map == nullptr ? code + shift : map[code]] += counts[code];
      return;
    }
  }
  std::array<uint32_t, kBatch + kCodePadding> chosen;
  uint32_t count = select_codes(codes, window.words, window.size, chosen.data());
  if (map != nullptr) {
    for (uint32_t i = 0; i < count; ++i) chosen[i] = map[chosen[i]];
    shift = 0;
  }
  counts_.count(chosen.data(), count, shift);
}

bool KeyCounts::count_window(const Column* column, const DocWindow& window) {
  if (column == nullptr) {
    add_missing(window.count);
    return true;
  }
  // Keys that fit into an array never have codes of 8 bytes.
  if (column->multi_valued() || column->width == 8) return false;
  ValueWindow with(*column, window);
  with_codes(*column, [&](const auto* codes) {
    if constexpr (sizeof(*codes) < 8) count_codes_of_window(*column, codes, with.docs());
  });
  add_missing(window.count - with.docs().count);
  return true;
}

bool KeyCounts::count_segment(const Column* column, uint32_t max_doc) {
  if (column == nullptr) {
    add_missing(max_doc);
    return true;
  }
  if (column->kind != Column::Kind::kOrdinal) return false;
  auto add = [&](auto&& count_of) {
    const uint32_t* map = keys_.map();
    SlotCounts& counts = counts_;
    uint32_t ordinals = column->ordinal_count();
    if (map == nullptr) {
      for (uint32_t i = 0; i < ordinals; ++i) counts[i] += count_of(i);
    } else {
      for (uint32_t i = 0; i < ordinals; ++i) counts[map[i]] += count_of(i);
    }
  };
  switch (column->counts_width) {
    case 0: add([](uint32_t) { return 1u; }); break;
    case 1: add([c = reinterpret_cast<const uint8_t*>(column->counts)](uint32_t i) { return uint32_t{c[i]}; }); break;
    case 2: add([c = reinterpret_cast<const uint16_t*>(column->counts)](uint32_t i) { return uint32_t{c[i]}; }); break;
    default: add([c = reinterpret_cast<const uint32_t*>(column->counts)](uint32_t i) { return c[i]; });
  }
  add_missing(max_doc - column->docs_with_value);
  return true;
}

KeyCounts::Top KeyCounts::top(size_t wanted, uint32_t min_count) const {
  constexpr size_t kBlock = 64;
  Top top;
  std::vector<uint64_t> heap;      // count << 32 | ~slot, so that the greatest entry is the best; the worst is on top
  uint32_t worst = min_count - 1;  // a count has to be greater than this
  for (size_t from = 0; from < counts_.size(); from += kBlock) {
    const uint32_t* block = counts_.data() + from;
    size_t size = std::min(kBlock, counts_.size() - from);
    uint32_t best = 0;
    uint64_t sum = 0;
    for (size_t i = 0; i < size; ++i) {
      bool counted = block[i] >= min_count;
      best = std::max(best, block[i]);
      sum += counted ? block[i] : 0;
    }
    top.documents += sum;
    if (best <= worst || wanted == 0) continue;
    for (size_t i = 0; i < size; ++i) {
      if (block[i] <= worst) continue;
      if (heap.size() == wanted) {
        std::pop_heap(heap.begin(), heap.end(), std::greater<>());
        heap.pop_back();
      }
      heap.push_back(uint64_t{block[i]} << 32 | static_cast<uint32_t>(~(from + i)));
      std::push_heap(heap.begin(), heap.end(), std::greater<>());
      if (heap.size() == wanted) worst = static_cast<uint32_t>(heap.front() >> 32);
    }
  }
  std::sort_heap(heap.begin(), heap.end(), std::greater<>());
  for (uint64_t entry : heap) top.keys.push_back(static_cast<int64_t>(first() + static_cast<uint32_t>(~entry)));
  return top;
}

}  // namespace diagon
