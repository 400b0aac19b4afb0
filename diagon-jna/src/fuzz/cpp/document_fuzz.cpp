// Indexes documents as clients send them, with a mapping that grows with them. Reads them back, refreshes, merges, and
// searches for them again after reopening the shard.

#include <map>
#include <random>

#include "diagon/v1/search.pb.h"
#include "fuzz.h"
#include "search/search.h"
#include "shard/commits.h"
#include "shard/growing_mapping.h"
#include "wire_mutator.h"

extern "C" size_t LLVMFuzzerMutate(uint8_t* data, size_t size, size_t max_size);

namespace {

using namespace diagon;  // NOLINT

constexpr int kRefreshEvery = 500;
constexpr int kReopenEvery = 2'000;
constexpr int kAnewEvery = 10'000;

std::unique_ptr<fuzz::FuzzShard> shard;
v1::ShardConfig shard_config;
std::map<std::string, std::string> sources;  // the accepted documents by id
int taken = 0;

std::vector<std::string> seeds() {
  return {
      fuzz::document(1),
      "{}",
      R"({"body":["a\u00e9\ud83d\ude00","x"],"tag":null,"number":"12","price":-0.0,"when":"2020-02-29T23:59:59.999Z"})",
      R"({"a":{"b":{"c":[1,2.5,"2020-01-01",true,null,{"d":"e"}]}},"number":9223372036854775807,"address":"::1"})",
      R"({"body":{"input":"not text"},"number":1e400,"flag":"yes"})",
  };
}

// Generates a document with names that have a meaning for the engine, for JSON or for the mapping.
class DrawnDocument {
 public:
  explicit DrawnDocument(unsigned seed) : random_(seed) {}

  std::string object(int depth) {
    std::string json = "{";
    for (size_t i = pick(4); i > 0; --i) json += (json.size() > 1 ? ",\"" : "\"") + name() + "\":" + value(depth);
    return json + "}";
  }

 private:
  size_t pick(size_t bound) { return random_() % bound; }

  std::string name() {
    static const std::vector<std::string> kParts = {
        "a",     "b",    "tag", "body",     "number",      "keyword",  "terms",
        "codes", "_id",  "_x",  "",         " ",           "\\u0000",  "\\n",
        "\\\"",  "\\\\", "*",   "{name}",   "%2F",         "\xC3\xA9", "\xF0\x9F\x98\x80",
        "s",     "i",    "c",   "_ignored", "_field_names"};
    static const std::vector<std::string> kBetween = {".", "/", "..", "//"};
    std::string name = kParts[pick(kParts.size())];
    while (pick(3) == 0) name += kBetween[pick(kBetween.size())] + kParts[pick(kParts.size())];
    return name;
  }

  std::string value(int depth) {
    static const std::vector<std::string> kValues = {
        "1", "-2.5", "true", "null", "[]", "{}", "\"\"", "\"x/y\"", "\"\\u0000\"", "\"2020-01-01\"", "[1,\"x\",null]"};
    if (depth < 25 && pick(3) == 0) return object(depth + 1);
    if (depth < 25 && pick(8) == 0) return "[" + value(depth + 1) + "," + value(depth + 1) + "]";
    return kValues[pick(kValues.size())];
  }

  std::minstd_rand random_;
};

void begin_anew() {
  shard = std::make_unique<fuzz::FuzzShard>();
  shard_config = fuzz::config();
  sources.clear();
}

// Searches and aggregates every field, whatever its name is.
void search_every_field() {
  for (const auto& [name, field] : shard->shard().schema()->fields()) {
    v1::ShardSearchRequest request;
    request.mutable_query()->mutable_exists()->set_field(name);
    request.set_size(1);
    if (field.doc_values) {
      auto& terms = *request.add_aggregations()->mutable_terms();
      terms.mutable_source()->set_field(name);
      terms.set_size(3);
      terms.set_shard_size(3);
      terms.add_order()->set_path("_key");
    }
    search(*shard->shard().snapshot(), request.SerializeAsString(), 0, 0, nullptr);
  }
}

void open_anew() {
  flush(shard->shard());
  shard->reopen(shard_config);
  verify(shard->shard().snapshot()->segments());
  for (const auto& [id, source] : sources) {
    v1::GetRequest request;
    auto* document = request.add_documents();
    document->set_id(id);
    document->set_source(true);
    const bool is_equal = shard->shard().get(request).documents(0).source() == source;
    if (!is_equal && source.find("vector") == std::string::npos) std::abort();  // floats may get other digits
  }
  search_every_field();
}

}  // namespace

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  fuzz::write_seeds(*argc, *argv, seeds());
  return 0;
}

extern "C" size_t LLVMFuzzerCustomMutator(uint8_t* data, size_t size, size_t max_size, unsigned seed) {
  if (seed % 32 == 1) return fuzz::copy_result(fuzz::enlarge(fuzz::view(data, size), seed), data, max_size);
  if (seed % 4 != 0) return LLVMFuzzerMutate(data, size, max_size);
  return fuzz::copy_result(DrawnDocument(seed).object(0), data, max_size);
}

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (taken % kAnewEvery == 0) begin_anew();
  v1::WriteBatch batch;
  batch.set_primary_term(1);
  auto* operation = batch.add_operations();
  operation->set_id(std::to_string(taken++ % 1000));
  operation->set_source(data, size);
  v1::WriteResult::Outcome outcome = v1::WriteResult::FAILED;
  fuzz::attempt([&] { outcome = write_growing(shard->shard(), *shard_config.mutable_mapping(), batch).outcome(); });
  if (outcome != v1::WriteResult::FAILED) sources[operation->id()] = fuzz::view(data, size);
  if (taken % kRefreshEvery == 0) {
    shard->shard().refresh();
    shard->shard().merge();
  }
  if (taken % kReopenEvery == 0) open_anew();
  return 0;
}
