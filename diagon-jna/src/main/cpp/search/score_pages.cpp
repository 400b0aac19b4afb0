#include "search/score_pages.h"

#include <algorithm>
#include <list>
#include <mutex>

#include "query/script/derived_field.h"
#include "query/time_dependence.h"
#include "search/searcher.h"
#include "segment/segment.h"

namespace diagon {
namespace {

struct RankedHit {
  float score;
  int64_t shard_doc;

  bool operator<(const RankedHit& other) const noexcept {
    return score != other.score ? score > other.score : shard_doc < other.shard_doc;
  }
};

// The hits that follow a position of a scroll.
struct Ranking {
  std::string scroll;
  RankedHit after;
  uint32_t next_size;  // of the ranking that replaces this one; 0: the scroll needs none
  bool has_last_hit = false;
  std::vector<RankedHit> hits{};
  uint64_t total_hits = 0;
  bool total_is_lower_bound = false;

  // False for the position of another client with the same request.
  bool is_continued_by(const RankedHit& last) const {
    return !(last < after) && (hits.empty() || !(hits.back() < last));
  }

  // Empty if the ranking does not have the whole page.
  std::optional<std::span<const RankedHit>> page(const RankedHit& last, size_t size) const {
    const std::span rest(std::upper_bound(hits.begin(), hits.end(), last), hits.end());
    if (last < after || (rest.size() < size && !has_last_hit)) return std::nullopt;
    return rest.first(std::min(size, rest.size()));
  }
};

// Drops the least recently used rankings. Thread-safe.
class RankingCache {
 public:
  std::shared_ptr<const Ranking> find(const std::string& scroll) {
    const std::lock_guard lock(mutex_);
    const auto found = std::ranges::find(rankings_, scroll, &Ranking::scroll);
    if (found == rankings_.end()) return nullptr;
    rankings_.splice(rankings_.begin(), rankings_, found);
    return *found;
  }

  void put(const std::shared_ptr<const Ranking>& ranking) {
    const std::lock_guard lock(mutex_);
    rankings_.remove_if([&](const auto& each) { return each->scroll == ranking->scroll; });
    rankings_.push_front(ranking);
    size_t bytes = 0;
    rankings_.remove_if([&](const auto& each) {
      return (bytes += std::max(kMinBytes, each->scroll.size() + each->hits.size() * sizeof(RankedHit))) > kMaxBytes;
    });
  }

 private:
  static constexpr size_t kMaxBytes = 16 << 20;
  static constexpr size_t kMinBytes = 32 << 10;  // of a ranking, which keeps the list short

  std::mutex mutex_;
  std::list<std::shared_ptr<const Ranking>> rankings_;
};

// Whether the response has only hits and their total, and the order has no ties and does not depend on the size.
bool is_later_page_by_score(const v1::ShardSearchRequest& request) {
  const auto& sort = request.sort();
  const auto& after = request.search_after();
  return after.size() == 2 && after[0].has_score() && after[1].has_long_value() && sort.size() == 2 &&
         sort[0].score() && sort[0].descending() && sort[1].shard_doc() && !sort[1].descending() &&
         request.size() > 0 && request.skip() == 0 && request.terminate_after() == 0 &&
         request.aggregations().empty() && request.rescores().empty() && request.collapse_field().empty() &&
         request.documents().empty() && !request.profile();
}

// The request has the restrictions of its user. All pages of a scroll have the same time, unlike those of a point in
// time.
std::string scroll_key(const ShardSnapshot& shard, const QueryContext& context, v1::ShardSearchRequest request,
                       uint32_t ordinal) {
  const bool needs_time = may_depend_on_time(request.query(), context.schema()) ||
                          may_depend_on_time(request.post_filter(), context.schema()) ||
                          !DerivedField::expand(context, "*").empty();
  if (!needs_time) request.clear_now_millis();
  request.clear_search_after();
  request.clear_fetch();
  return std::to_string(shard.id()) + ' ' + std::to_string(ordinal) + ' ' + request.SerializeAsString();
}

// A ranking stays far below the memory limit of its request.
uint32_t longer_ranking(uint32_t size, const v1::ShardSearchRequest& request) {
  constexpr uint64_t kGrowth = 8, kMaxHits = 1 << 16, kLimitPerHit = 2048;
  const uint64_t allowed = request.memory_limit_bytes() == 0 ? kMaxHits : request.memory_limit_bytes() / kLimitPerHit;
  return std::max(size, static_cast<uint32_t>(std::min({kGrowth * size, kMaxHits, allowed})));
}

void rank_hits(const QueryContext& context, v1::ShardSearchRequest request, uint32_t ordinal, Ranking& ranking) {
  request.set_size(ranking.next_size);
  ShardSearcher searcher(context, request, ordinal);
  google::protobuf::Arena arena;
  auto& response = *google::protobuf::Arena::CreateMessage<v1::ShardSearchResponse>(&arena);
  searcher.run(response);
  ranking.hits.reserve(static_cast<size_t>(response.top_hits().docs_size()));
  for (const v1::SortKey& key : response.top_hits().sort_keys())
    ranking.hits.push_back({key.values(0).score(), key.values(1).long_value()});
  ranking.total_hits = response.top_hits().total_hits();
  ranking.total_is_lower_bound = response.top_hits().total_is_lower_bound();
  ranking.has_last_hit = ranking.hits.size() < request.size();
  ranking.next_size = searcher.seeks_page() ? 0 : longer_ranking(request.size(), request);
}

void write_ranked(const Ranking& ranking, std::span<const RankedHit> page, bool with_scores, v1::TopHits& out) {
  out.set_total_hits(ranking.total_hits);
  out.set_total_is_lower_bound(ranking.total_is_lower_bound);
  for (const RankedHit& hit : page) {
    out.add_docs(static_cast<uint32_t>(hit.shard_doc));
    if (with_scores) out.add_scores(hit.score);
    v1::SortKey& key = *out.add_sort_keys();
    key.add_values()->set_score(hit.score);
    key.add_values()->set_long_value(hit.shard_doc);
  }
  if (with_scores && !page.empty()) out.set_max_score(page.front().score);
  out.add_sort_formats();
  out.add_sort_formats()->set_kind(v1::ValueFormat::LONG);
}

}  // namespace

bool try_page_by_score(const Snapshot& shard, const QueryContext& context, const v1::ShardSearchRequest& request,
                       uint32_t ordinal, v1::ShardSearchResponse& response) {
  const auto* snapshot = is_later_page_by_score(request) ? dynamic_cast<const ShardSnapshot*>(&shard) : nullptr;
  if (snapshot == nullptr) return false;
  static RankingCache cache;
  const std::string scroll = scroll_key(*snapshot, context, request, ordinal);
  const RankedHit after{request.search_after(0).score(), request.search_after(1).long_value()};
  std::shared_ptr<const Ranking> ranking = cache.find(scroll);
  if (ranking == nullptr || !ranking->page(after, request.size())) {
    if (ranking != nullptr && ranking->next_size == 0) return false;
    // Only a following page ranks ahead. Otherwise two clients would replace each other's long rankings on each page.
    if (ranking == nullptr || !ranking->is_continued_by(after)) {
      cache.put(std::make_shared<Ranking>(Ranking{scroll, after, longer_ranking(request.size(), request)}));
      return false;
    }
    Ranking next{scroll, after, ranking->next_size};
    rank_hits(context, request, ordinal, next);
    ranking = std::make_shared<Ranking>(std::move(next));
    if (!context.deadline->was_noticed()) cache.put(ranking);
  }
  const auto page = ranking->page(after, request.size());  // scores that are NaN have no order
  if (page) write_ranked(*ranking, *page, request.track_scores(), *response.mutable_top_hits());
  return page.has_value();
}

}  // namespace diagon
