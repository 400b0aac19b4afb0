#include <gtest/gtest.h>

#include <cstdio>
#include <memory>

#include "diagon/v1/search.pb.h"
#include "search/search.h"
#include "shard/commits.h"
#include "shard/growing_mapping.h"
#include "store/temporary_directory.h"

namespace diagon {
namespace {

// Valid names of fields, ids, routing values and terms. Some are names of sections that the engine uses.
std::vector<std::string> names() {
  using namespace std::string_literals;
  return {"a",
          "a/b",
          "a/b/c",
          "a/",
          "/a",
          "/",
          "//",
          "a/terms",
          "a/terms/terms",
          "terms",
          "codes",
          "i/a/terms",
          "c/a/codes",
          "s/id",
          "clnt/finagle.version",
          "~/etc/passwd",
          "a\0b"s,
          "\0"s,
          "a\nb",
          "a\tb\r",
          "\"quoted\"",
          "'",
          "back\\slash",
          "100%",
          "%2F",
          " a b ",
          "_",
          "ü",
          "\xF0\x9F\x98\x80",
          "\xEF\xBF\xBD",
          "*",
          "a*",
          "#",
          "$",
          "{name}",
          "commit",
          "live",
          std::string(512, 'x')};
}

std::string json(const std::string& text) {
  std::string quoted = "\"";
  for (char c : text) {
    char escaped[8];
    std::snprintf(escaped, sizeof escaped, "\\u%04x", static_cast<unsigned char>(c));
    bool plain = static_cast<unsigned char>(c) >= 0x20 && c != '"' && c != '\\';
    quoted += plain ? std::string(1, c) : escaped;
  }
  return quoted + "\"";
}

class AnyNameTest : public ::testing::Test {
 protected:
  AnyNameTest() {
    config_.mutable_mapping()->set_version(1);
    auto* strings = config_.mutable_mapping()->add_dynamic_templates();
    strings->set_match_mapping_type("string");
    strings->mutable_mapping()->set_type(v1::KEYWORD);
    reopen();
  }
  void write(const std::string& id, const std::string& source) {
    v1::WriteBatch batch;
    batch.set_primary_term(1);
    auto* operation = batch.add_operations();
    operation->set_id(id);
    operation->set_routing(id);
    operation->set_source(source);
    EXPECT_EQ(write_growing(*shard_, *config_.mutable_mapping(), batch).failure().reason(), "") << source;
  }
  void reopen() {
    shard_.reset();
    shard_ = std::make_unique<Shard>(directory_.path(), config_);
  }
  void expect_found(const std::string& name) {
    v1::GetRequest get;
    get.add_documents()->set_id(name);
    auto document = shard_->get(get).documents(0);
    EXPECT_TRUE(document.found()) << name;
    EXPECT_EQ(document.routing(), name);
    v1::ShardSearchRequest request;
    request.mutable_query()->mutable_term()->set_field(name);
    request.mutable_query()->mutable_term()->mutable_value()->set_string_value(name);
    request.set_size(10);
    auto* aggregation = request.add_aggregations();
    aggregation->set_name("terms");
    aggregation->mutable_terms()->mutable_source()->set_field(name);
    aggregation->mutable_terms()->set_size(10);
    aggregation->mutable_terms()->set_shard_size(10);
    aggregation->mutable_terms()->add_order()->set_path("_key");
    v1::ShardSearchResponse response;
    ASSERT_TRUE(response.ParseFromString(search(*shard_->snapshot(), request.SerializeAsString(), 0, 0, nullptr)));
    EXPECT_EQ(response.top_hits().docs_size(), 1) << name;
    ASSERT_EQ(response.aggregations_size(), 1) << name;
    ASSERT_EQ(response.aggregations(0).terms().buckets_size(), 1) << name;
    EXPECT_EQ(response.aggregations(0).terms().buckets(0).string_key(), name);
  }
  void expect_all_found() {
    verify(shard_->snapshot()->segments());
    for (const std::string& name : names()) expect_found(name);
  }

  TemporaryDirectory directory_;
  v1::ShardConfig config_;
  std::unique_ptr<Shard> shard_;
};

TEST_F(AnyNameTest, FieldsIdsRoutingsAndTermsWithAnyNameSurviveRefreshFlushReopenAndMerge) {
  for (const std::string& name : names()) {
    write(name, "{" + json(name) + ":" + json(name) + "}");
    if (name.size() % 3 == 0) shard_->refresh();
  }
  shard_->refresh();
  expect_all_found();
  flush(*shard_);
  reopen();
  expect_all_found();
  shard_->force_merge(1, false);
  expect_all_found();
  flush(*shard_);
  reopen();
  expect_all_found();
}

}  // namespace
}  // namespace diagon
