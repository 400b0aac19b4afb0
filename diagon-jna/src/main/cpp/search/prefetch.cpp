#include "search/prefetch.h"

#include <deque>
#include <numeric>

#include "diagon/v1/restriction.pb.h"
#include "query/knn_search.h"
#include "query/script/script.h"
#include "search/searcher.h"
#include "segment/segment.h"
#include "store/cached_file.h"

namespace diagon {
namespace {

// A phase that has run for longer waits for its pages one after the other, instead of starting again.
constexpr std::chrono::milliseconds kMaxWasted{50};
// Each round repeats the search of a segment, so that has a time limit. A longer scan reads ahead by itself.
constexpr int64_t kTrialMillis = 10;

// Null if the phase has to run once. Scripts and profiles would notice a second run.
const ShardSnapshot* remote_shard(const Snapshot& shard, const QueryContext& context) {
  if (NoDiskWait::is_active() || has_script_host() || context.profiler != nullptr) return nullptr;
  const auto* all = dynamic_cast<const ShardSnapshot*>(&shard);
  return all != nullptr && std::ranges::any_of(all->segments(), &Segment::is_remote) ? all : nullptr;
}

// Trials know no restriction, so their time would tell whether the query matches hidden values.
bool hides_anything(const v1::ShardSearchRequest& request) {
  v1::ReadRestriction restriction;
  return !restriction.ParseFromString(request.restriction()) || restriction.has_documents() || restriction.has_fields();
}

bool try_phase(const QueryContext& context, const SearchPhase& phase) {
  MemoryBudget memory(context.search == nullptr ? 0 : context.search->memory_limit_bytes());
  QueryContext attempt = context;
  attempt.memory = &memory;
  return run_if_cached(kMaxWasted, [&] { phase(attempt); });
}

// Passes a searcher of the snapshot to `use`. Only the pages that it reads matter.
template <typename F>
void trial(const Snapshot& snapshot, const QueryContext& of_shard, const v1::ShardSearchRequest& request, F&& use) {
  if (of_shard.deadline->expired()) return;
  MemoryBudget memory(request.memory_limit_bytes());
  Deadline deadline(kTrialMillis, nullptr);
  KnnResults knn_results;
  QueryContext context{snapshot, request.now_millis(), nullptr, request.max_buckets(), &memory, &deadline};
  context.query = &request.query();
  context.search = &request;
  context.derived = &request.derived();
  context.rules = &request.rules();
  context.knn_results = &knn_results;
  try {
    ShardSearcher searcher(context, request, 0);
    use(searcher);
  } catch (const Error&) {  // the search itself reports it
  }
}

}  // namespace

void query_with_prefetch(const Snapshot& shard, const QueryContext& context, const v1::ShardSearchRequest& request,
                         const SearchPhase& query) {
  const ShardSnapshot* all = remote_shard(shard, context);
  if (all == nullptr || hides_anything(request)) return query(context);
  if (try_phase(context, query)) return;
  std::deque<ShardSnapshot> singles;
  for (const Segment& segment : all->segments())
    singles.emplace_back(all->generation(), std::vector{segment}, all->shared_schema(), all->name());
  auto load = [&](const std::vector<size_t>& segments, auto use) {
    load_in_rounds(segments.size(), [&](size_t i) {
      if (all->segments()[segments[i]].is_remote()) trial(singles[segments[i]], context, request, use);
    });
  };
  auto search = [](ShardSearcher& searcher) {
    v1::ShardSearchResponse ignored;
    searcher.run(ignored);
  };
  std::vector<size_t> every(singles.size()), leading;
  std::iota(every.begin(), every.end(), 0);
  if (request.aggregations().empty() && !request.sort().empty()) {
    load(every, [](ShardSearcher& searcher) { searcher.leading_segments(); });
    trial(*all, context, request, [&](ShardSearcher& searcher) { leading = searcher.leading_segments(); });
    load(leading, search);
    if (try_phase(context, query)) return;
  }
  load(every, search);
  query(context);
}

void fetch_with_prefetch(const Snapshot& shard, const QueryContext& context, std::span<const uint32_t> docs,
                         bool with_source, const SearchPhase& fetch) {
  // Each round repeats the reads of all these hits. Later hits mostly find their pages among them.
  constexpr size_t kMaxHits = 256, kParts = StoredFieldsReader::kParts;
  const ShardSnapshot* all = remote_shard(shard, context);
  if (all == nullptr) return fetch(context);
  if (try_phase(context, fetch)) return;
  load_in_rounds(std::min(docs.size(), kMaxHits) * kParts, [&](size_t i) {
    size_t segment = all->segment_count() - 1;
    while (all->base_of(segment) > docs[i / kParts]) --segment;
    const uint32_t doc = docs[i / kParts] - all->base_of(segment);
    if (doc < all->segment(segment).max_doc())
      all->segments()[segment].core()->stored().touch(doc, i % kParts, with_source);
  });
  fetch(context);
}

}  // namespace diagon
