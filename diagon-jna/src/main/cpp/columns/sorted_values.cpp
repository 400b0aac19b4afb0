#include "columns/sorted_values.h"

#include <array>
#include <functional>
#include <queue>

namespace diagon {

namespace {

// A stable radix sort with digits of 11 bits, so that the counters fit into the L1 cache.
template <typename T, typename Key>
void radix_sort(std::vector<T>& items, Key key) {
  if (std::ranges::is_sorted(items, {}, key)) return;
  if (items.size() < 1024) return void(std::ranges::stable_sort(items, {}, key));
  uint64_t all = 0, common = ~uint64_t{0};
  for (const T& item : items) {
    all |= key(item);
    common &= key(item);
  }
  std::vector<T> other(items.size());
  constexpr uint32_t kBits = 11;
  constexpr uint64_t kMask = (1 << kBits) - 1;
  for (uint32_t shift = 0; shift < 64; shift += kBits) {
    if (((all ^ common) >> shift & kMask) == 0) continue;  // all keys have the same digit
    std::array<size_t, kMask + 2> begins{};
    for (const T& item : items) ++begins[(key(item) >> shift & kMask) + 1];
    for (size_t i = 1; i < begins.size(); ++i) begins[i] += begins[i - 1];
    for (const T& item : items) other[begins[key(item) >> shift & kMask]++] = item;
    items.swap(other);
  }
}

}  // namespace

void sort_codes(std::vector<uint64_t>& codes) { radix_sort(codes, std::identity{}); }

void sort_by_upper_half(std::vector<uint64_t>& codes) {
  radix_sort(codes, [](uint64_t code) { return code >> 32; });
}

std::pair<uint64_t, uint64_t> SortedValues::places_of(uint64_t least, uint64_t greatest) const {
  const uint64_t begin = least == 0 ? 0 : codes.lower_bound(0, codes.size(), least);
  if (least == greatest) return {begin, skip_while(begin, 0, [least](uint64_t code) { return code == least; })};
  return {begin, greatest == UINT64_MAX ? codes.size() : codes.lower_bound(begin, codes.size(), greatest + 1)};
}

void SortedValuesWriter::sort_pending() {
  out_.check_stopped();
  radix_sort(pending_, [](const Entry& entry) { return entry.value; });
}

void SortedValuesWriter::end_run() {
  sort_pending();
  runs_.append_array(pending_);
  pending_.clear();
}

void SortedValuesWriter::finish(PackedLongsWriter& values, PackedLongsWriter* docs) {
  constexpr uint64_t kBuffered = 1024;
  struct Run {
    uint64_t next, end;  // the entries in the spool
    std::vector<Entry> buffer = {};
    size_t at = 0;
  };
  auto has_entry = [this](Run& run) {
    if (run.at < run.buffer.size()) return true;
    out_.check_stopped();
    run.buffer.resize(std::min(+kBuffered, run.end - run.next));
    runs_.copy(run.next * sizeof(Entry), run.buffer.size() * sizeof(Entry), reinterpret_cast<char*>(run.buffer.data()));
    run.next += run.buffer.size();
    run.at = 0;
    return !run.buffer.empty();
  };
  std::vector<Run> runs;
  for (uint64_t at = 0; at < runs_.size() / sizeof(Entry); at += run_size_) runs.push_back({at, at + run_size_});
  sort_pending();
  runs.push_back({0, 0, std::move(pending_)});
  using Head = std::pair<uint64_t, size_t>;  // the next value of a run, and the run
  auto head = [&runs](size_t run) { return Head(uint64_t{runs[run].buffer[runs[run].at].value}, run); };
  std::priority_queue<Head, std::vector<Head>, std::greater<>> heap;
  for (size_t run = 0; run < runs.size(); ++run) {
    if (has_entry(runs[run])) heap.push(head(run));
  }
  while (!heap.empty()) {
    const size_t run = heap.top().second;
    heap.pop();
    do {
      const Entry entry = runs[run].buffer[runs[run].at++];
      values.add(entry.value);
      if (docs != nullptr) docs->add(entry.doc);
    } while (has_entry(runs[run]) && (heap.empty() || head(run) < heap.top()));
    if (has_entry(runs[run])) heap.push(head(run));
  }
}

}  // namespace diagon
