#include "search/event_loop_rules.h"

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/wire_format_lite.h>

#include <algorithm>
#include <span>

#include "base/event_loop.h"
#include "diagon/v1/search.pb.h"

namespace diagon {
namespace {

using google::protobuf::internal::WireFormatLite;
using google::protobuf::io::CodedInputStream;
using Search = v1::ShardSearchRequest;
using Fetch = v1::FetchSpec;

// The work between two checks grows with the number of clauses, and an ordinary search has a few hundred bytes.
constexpr size_t kMaxEncodedBytes = 2 << 10;

constexpr int kSearchMembers[] = {
    Search::kQueryFieldNumber,        Search::kPostFilterFieldNumber, Search::kAliasFilterFieldNumber,
    Search::kSizeFieldNumber,         Search::kSkipFieldNumber,       Search::kSortFieldNumber,
    Search::kSearchAfterFieldNumber,  Search::kSortBoundFieldNumber,  Search::kTrackTotalHitsUpToFieldNumber,
    Search::kTrackScoresFieldNumber,  Search::kMinScoreFieldNumber,   Search::kTerminateAfterFieldNumber,
    Search::kAggregationsFieldNumber, Search::kMaxBucketsFieldNumber, Search::kMemoryLimitBytesFieldNumber,
    Search::kNowMillisFieldNumber,    Search::kRulesFieldNumber,      Search::kFetchFromFieldNumber,
    Search::kFetchToFieldNumber};
constexpr int kFetchMembers[] = {Fetch::kSourceFieldNumber,     Fetch::kSourceFilterFieldNumber,
                                 Fetch::kVersionFieldNumber,    Fetch::kSeqNoAndPrimaryTermFieldNumber,
                                 Fetch::kWithoutIdsFieldNumber, Fetch::kQueryFieldNumber,
                                 Fetch::kPostFilterFieldNumber, Fetch::kNowMillisFieldNumber,
                                 Fetch::kRulesFieldNumber};

// `fetch` is the number of a member that is a FetchSpec, or 0.
void check_members(CodedInputStream& in, std::span<const int> allowed, int fetch) {
  for (uint32_t tag = in.ReadTag(); tag != 0; tag = in.ReadTag()) {
    const int member = WireFormatLite::GetTagFieldNumber(tag);
    if (member == fetch) {
      const auto outer = in.ReadLengthAndPushLimit();
      check_members(in, kFetchMembers, 0);
      in.PopLimit(outer);
    } else if (std::ranges::find(allowed, member) == allowed.end() || !WireFormatLite::SkipField(&in, tag)) {
      EventLoop::leave();
    }
  }
}

void check(std::string_view encoded, std::span<const int> allowed, int fetch) {
  if (!EventLoop::is_current()) return;
  if (encoded.size() > kMaxEncodedBytes) EventLoop::leave();
  CodedInputStream in(reinterpret_cast<const uint8_t*>(encoded.data()), static_cast<int>(encoded.size()));
  check_members(in, allowed, fetch);
}

}  // namespace

void leave_unless_simple_search(std::string_view shard_search_request) {
  check(shard_search_request, kSearchMembers, Search::kFetchFieldNumber);
}

void leave_unless_simple_fetch(std::string_view fetch_spec) { check(fetch_spec, kFetchMembers, 0); }

}  // namespace diagon
