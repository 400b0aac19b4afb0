#include "columns/sorted_values.h"

#include <array>
#include <functional>

namespace diagon {

// Radix sort with digits of 11 bits, so that the counters fit into the L1 cache.
void sort_codes(std::vector<uint64_t>& codes) {
  if (std::ranges::is_sorted(codes)) return;
  if (codes.size() < 1024) {
    std::sort(codes.begin(), codes.end());
    return;
  }
  uint64_t all = 0, common = ~uint64_t{0};
  for (uint64_t code : codes) {
    all |= code;
    common &= code;
  }
  std::vector<uint64_t> other(codes.size());
  constexpr uint32_t kBits = 11;
  constexpr uint64_t kMask = (1 << kBits) - 1;
  for (uint32_t shift = 0; shift < 64; shift += kBits) {
    if (((all ^ common) >> shift & kMask) == 0) continue;  // all codes have the same digit
    std::array<size_t, kMask + 2> begins{};
    for (uint64_t code : codes) ++begins[(code >> shift & kMask) + 1];
    for (size_t i = 1; i < begins.size(); ++i) begins[i] += begins[i - 1];
    for (uint64_t code : codes) other[begins[code >> shift & kMask]++] = code;
    codes.swap(other);
  }
}

void SortedValuesWriter::end_run() {
  sort_codes(pending_);
  PackedLongsWriter run;
  for (uint64_t value : pending_) run.add(value);
  SectionWriter out;
  run.finish("", out);
  runs_.emplace_back(files_.emplace_back(SectionFile::of_written(out))->section(""), pending_.size());
  pending_.clear();
}

void SortedValuesWriter::finish(std::string_view name, SectionWriter& out) {
  PackedLongsWriter writer(out.spool());
  if (runs_.empty()) {
    sort_codes(pending_);
    for (uint64_t value : pending_) writer.add(value);
    return writer.finish(name, out);
  }
  if (!pending_.empty()) end_run();
  std::vector<PackedLongs::Cursor> cursors(runs_.begin(), runs_.end());
  std::vector<uint64_t> places(runs_.size());
  std::vector<std::pair<uint64_t, size_t>> heap;  // the next value of each run
  for (size_t run = 0; run < runs_.size(); ++run) heap.emplace_back(cursors[run][0], run);
  std::ranges::make_heap(heap, std::greater{});
  while (!heap.empty()) {
    std::ranges::pop_heap(heap, std::greater{});
    auto& [value, run] = heap.back();
    const uint64_t others = heap.size() == 1 ? UINT64_MAX : heap.front().first;
    do {
      writer.add(value);
    } while (++places[run] < runs_[run].size() && (value = cursors[run][places[run]]) <= others);
    if (places[run] == runs_[run].size())
      heap.pop_back();
    else
      std::ranges::push_heap(heap, std::greater{});
  }
  writer.finish(name, out);
}

}  // namespace diagon
