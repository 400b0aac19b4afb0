#include "search/get_fields.h"

#include <algorithm>
#include <optional>
#include <set>

#include "base/event_loop.h"
#include "search/security/restricted_snapshot.h"
#include "search/source_fields.h"

namespace diagon {
namespace {

// As in OpenSearch, a get takes neither patterns nor aliases.
v1::FetchSpec named_fields(const Schema& schema, const google::protobuf::RepeatedPtrField<std::string>& names) {
  v1::FetchSpec spec;
  for (std::string_view name : std::set<std::string_view>(names.begin(), names.end())) {
    if (schema.fields().contains(name) || (!name.empty() && schema.object(name) != nullptr))
      spec.add_fields()->set_field(std::string(name));
  }
  return spec;
}

}  // namespace

void add_stored_fields(const Shard& shard, const v1::GetRequest& request, v1::GetResponse& response) {
  if (std::ranges::all_of(request.documents(), [](const auto& each) { return each.stored_fields().empty(); })) return;
  EventLoop::leave();
  const auto snapshot = shard.snapshot();
  const auto permitted = restrict_snapshot(*snapshot, request.restriction());
  MemoryBudget memory;
  const Deadline never;
  const QueryContext context{*permitted, 0, nullptr, 0, &memory, &never};
  std::optional<SourceFieldFetcher> fetcher;  // the documents of an _mget mostly ask for the same fields
  for (int i = 0; i < response.documents_size(); ++i) {
    const auto& names = request.documents(i).stored_fields();
    if (i > 0 && !std::ranges::equal(names, request.documents(i - 1).stored_fields())) fetcher.reset();
    v1::GetResponse::Document& document = *response.mutable_documents(i);
    if (names.empty() || !document.found()) continue;
    try {
      if (!fetcher) fetcher.emplace(context, named_fields(context.schema(), names), true);
      v1::FetchedDocument fetched;
      fetcher->add(document.stored_fields().empty() ? document.source() : document.stored_fields(), fetched);
      document.set_fetched_fields(fetched.SerializeAsString());
    } catch (const Error& error) {
      document.mutable_failure()->set_code(static_cast<int32_t>(error.code()));
      document.mutable_failure()->set_reason(error.what());
    }
  }
}

}  // namespace diagon
