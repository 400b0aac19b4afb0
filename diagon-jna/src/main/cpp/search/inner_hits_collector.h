#pragma once

#include <span>
#include <vector>

#include "search/fetcher.h"
#include "search/rescorer.h"
#include "search/top_field_collector.h"

namespace diagon {

// Collects the best hits of each owner, which is a bucket or a hit with inner hits, and fetches their documents.
class InnerHitsCollector {
 public:
  // query: its terms are highlighted and its names are those of the hits. The context and `hits` must outlive this.
  // search: its rescorers apply, and the names of its post_filter; null: none.
  InnerHitsCollector(const QueryContext& context, const v1::InnerHits& hits, const v1::Query& query,
                     const v1::ShardSearchRequest* search = nullptr);

  bool needs_scores() const { return reports_scores_ || top_.needs_scores(); }
  // Forgets all hits.
  void clear();
  void begin_segment(size_t segment);
  // Collects docs[i] for owners[i]; null: all for owner 0. At most kBatch documents. scores may be null if
  // needs_scores() is false.
  void collect(std::span<const uint32_t> docs, const double* scores, const uint32_t* owners);
  // Must be called once for each owner, after all documents were collected. Leaves out the first `skip` hits.
  void result(uint32_t owner, uint32_t skip, v1::FetchedHits& out);

 private:
  struct Count {
    uint64_t total = 0;
    float max_score = 0;
  };

  void end_segment();
  void rescore(std::vector<FieldDoc>& best) const;

  const QueryContext& context_;
  const v1::InnerHits& hits_;
  const v1::FetchSpec spec_;
  const bool reports_scores_;
  const std::vector<Rescorer> rescorers_;
  TopFieldCollector top_;
  DocumentFetcher documents_;
  bool in_segment_ = false;
  std::vector<Count> counts_;  // by owner
  uint64_t reserved_ = 0;      // bytes for hits
};

}  // namespace diagon
