// Indexes a small and a large shard, or searches both under valgrind. Started by test-growth.

#include <google/protobuf/io/coded_stream.h>
#include <valgrind/valgrind.h>

#include <iostream>
#include <iterator>
#include <string>
#include <vector>

#include "query/percolate/needed_terms.h"
#include "query/script/script.h"
#include "query/script/script_call.h"
#include "search/search.h"
#include "shard/shard.h"

namespace diagon {
namespace {

constexpr int kSmall = 8'000, kLarge = 10 * kSmall, kRareDocs = 8;

// In a source, # stands for a number of five digits that only this document has. The numbers are in no order, so zone
// maps skip nothing.
constexpr std::string_view kRareSource = R"x({"tag":"rare","key":"rare#","body":"red fox rare bird","log":"rare bird",
  "code":"rare#","number":2#,"array":[1,2#],"least":1,"when":2#,"ip":"10.1.1.1","place":[50.#,50.#],"span":{"gte":2#},
  "shape":"POINT (50.# 50.#)","features":{"rare":2},"vector":[2#,1],"parts":[{"color":"rare","size":#}])x";
constexpr std::string_view kUsualSource = R"({"tag":"usual","key":"k#","body":"red fox w#","log":"red fox","code":"c#",
  "number":#,"array":[1,#],"least":1,"when":#,"ip":"10.0.0.1","place":[1.#,1.#],"parts":[{"color":"red","size":#}])";
// Only some usual documents have the fields that are slow to index.
constexpr std::string_view kSlowFields = R"x(,"span":{"gte":#,"lte":#},"shape":"POINT (1.# 1.#)","features":{"usual":2},
  "vector":[#,1])x";

// Two neighbours are a question and its answer.
void add_document(int doc, int docs, v1::WriteOperation& out) {
  const bool is_rare = doc % (2 * docs / kRareDocs) / 2 == 100, is_slow = !is_rare && doc % 16 == 0;
  const std::string number = std::to_string(10'000 + doc * 7919 % 89'989), question = std::to_string(doc & ~1);
  std::string source(is_rare ? kRareSource : kUsualSource);
  if (is_slow) source += kSlowFields;
  source += R"(,"arrival":)" + std::to_string(100'000 + doc);
  source += doc % 2 == 0 ? R"(,"join":"question")" : R"(,"join":{"name":"answer","parent":")" + question + "\"}";
  for (size_t at = 0; (at = source.find('#', at)) != std::string::npos;) source.replace(at, 1, number);
  if (is_rare || is_slow) {
    v1::Query query;
    query.mutable_term()->set_field("key");
    query.mutable_term()->mutable_value()->set_string_value(is_rare ? "rare" : number);
    auto& stored = *out.add_percolator_queries();
    stored.set_field("query");
    stored.set_query(query.SerializeAsString());
    source += R"(,"query":{})";
  }
  out.set_id(std::to_string(doc));
  out.set_routing(question);
  out.set_source(source + "}");
}

void fill(Shard& shard, int docs) {
  v1::WriteBatch batch;
  batch.set_primary_term(1);
  for (int doc = 0; doc < docs; ++doc) add_document(doc, docs, *batch.add_operations());
  shard.write(std::move(batch), index_percolator_query);
  shard.refresh();
  shard.force_merge(1, false);
  shard.commit(*shard.view());
}

// Every script returns 1, or no value.
int32_t constant_host(diagon_script_call* call) {
  if (call->numbers != nullptr) std::fill_n(call->numbers, call->count, 1.0);
  v1::ScriptValues& values = static_cast<ScriptCall*>(call)->returned;
  values.mutable_counts()->Resize(static_cast<int>(call->count), 0);
  if (call->count == 0) values.add_texts();
  return DIAGON_OK;
}

// The fields of the message on the standard input: the configuration, then the searches.
std::vector<std::string> read_fields() {
  const std::vector<uint8_t> bytes(std::istreambuf_iterator<char>(std::cin), {});
  google::protobuf::io::CodedInputStream in(bytes.data(), static_cast<int>(bytes.size()));
  std::vector<std::string> fields;
  for (int size; in.ReadTag() != 0 && in.ReadVarintSizeAsInt(&size);) in.ReadString(&fields.emplace_back(), size);
  return fields;
}

// Prints the number of matches or the error, and valgrind's counters before and after the search.
void run_search(const Shard& shard, const std::string& request) {
  const auto snapshot = shard.snapshot();
  try {
    v1::ShardSearchResponse response;
    response.ParseFromString(search(*snapshot, request, 0, 0, nullptr));  // builds what is cached for a segment
    VALGRIND_MONITOR_COMMAND("v.info stats");
    search(*snapshot, request, 0, 0, nullptr);
    std::cout << response.top_hits().total_hits() << '\n';
  } catch (const Error& error) {
    VALGRIND_MONITOR_COMMAND("v.info stats");
    std::cout << error.what() << '\n';
  }
  VALGRIND_MONITOR_COMMAND("v.info stats");
}

void run(const std::string& directory) {
  const std::vector<std::string> fields = read_fields();
  set_written_file_version(kNewestFileVersion);
  v1::ShardConfig config;
  config.ParseFromString(fields.at(0));
  Shard small(directory + "/small", config), large(directory + "/large", config);
  if (!RUNNING_ON_VALGRIND) return fill(small, kSmall), fill(large, kLarge);
  set_script_host(constant_host);  // it also keeps a search in one thread
  for (const std::string& request : std::span(fields).subspan(1)) {
    for (const Shard* shard : {&small, &large}) run_search(*shard, request);
  }
}

}  // namespace
}  // namespace diagon

int main(int, char** arguments) { diagon::run(arguments[1]); }
