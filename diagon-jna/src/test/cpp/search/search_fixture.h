#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "diagon/v1/search.pb.h"
#include "query/work.h"
#include "search/search.h"
#include "shard/shard.h"

namespace diagon {

// A test document, for tests that evaluate queries themselves.
struct ModelDocument {
  std::string id;
  std::vector<std::string> words;  // field "body"
  std::vector<std::string> tags;   // field "tag", ascending and distinct
  std::optional<int64_t> number;   // field "number"
  std::vector<double> prices;      // field "price", in any order
  std::optional<bool> flag;        // field "flag"

  std::string source() const {
    std::string json = "{\"body\":\"";
    for (const auto& word : words) json += word + " ";
    json += "\"";
    auto list = [&](const char* name, const auto& values, auto&& print) {
      if (values.empty()) return;
      json += std::string(",\"") + name + "\":[";
      for (size_t i = 0; i < values.size(); ++i) json += (i == 0 ? "" : ",") + print(values[i]);
      json += "]";
    };
    list("tag", tags, [](const std::string& tag) { return "\"" + tag + "\""; });
    list("price", prices, [](double price) { return std::to_string(price); });
    if (number) json += ",\"number\":" + std::to_string(*number);
    if (flag) json += std::string(",\"flag\":") + (*flag ? "true" : "false");
    return json + "}";
  }
};

class SearchFixture {
 public:
  // sort: a field that the documents of each segment are sorted by. add_fields: extends the mapping.
  explicit SearchFixture(const char* sort = nullptr, void (*add_fields)(v1::IndexMapping&) = nullptr) {
    char pattern[] = "/tmp/diagon-test-XXXXXX";
    path_ = ::mkdtemp(pattern);
    v1::ShardConfig config;
    config.mutable_mapping()->set_version(1);
    auto add = [&](const char* name, v1::FieldType type) {
      auto* field = config.mutable_mapping()->add_properties();
      field->set_name(name);
      field->set_type(type);
    };
    add("body", v1::TEXT);
    add("message", v1::MATCH_ONLY_TEXT);
    add("tag", v1::KEYWORD);
    add("number", v1::LONG);
    add("price", v1::DOUBLE);
    add("unsigned", v1::UNSIGNED_LONG);
    add("flag", v1::BOOLEAN);
    add("when", v1::DATE);
    add("address", v1::IP);
    add("place", v1::GEO_POINT);
    add("area", v1::GEO_SHAPE);
    add("span", v1::LONG_RANGE);
    add("name", v1::COMPLETION);
    add("parcel", v1::WILDCARD);
    add("rank", v1::RANK_FEATURE);
    add("title", v1::TEXT);
    (*config.mutable_mapping()->mutable_properties()->rbegin()->mutable_other_parameters())["fielddata"] = "true";
    add("join", v1::JOIN);
    for (auto [parent, child] : {std::pair("question", "answer"), std::pair("answer", "vote")}) {
      auto* relation = config.mutable_mapping()->mutable_properties()->rbegin()->add_relations();
      relation->set_parent(parent);
      relation->add_children(child);
    }
    add("comments", v1::NESTED);
    auto add_to = [](v1::FieldMapping& object, const char* name, v1::FieldType type) -> v1::FieldMapping& {
      auto* field = object.add_properties();
      field->set_name(name);
      field->set_type(type);
      return *field;
    };
    v1::FieldMapping& comments = *config.mutable_mapping()->mutable_properties()->rbegin();
    add_to(comments, "author", v1::KEYWORD);
    add_to(comments, "stars", v1::LONG);
    add_to(add_to(comments, "replies", v1::NESTED), "word", v1::KEYWORD);
    if (add_fields != nullptr) add_fields(*config.mutable_mapping());
    if (sort != nullptr) config.add_index_sort()->set_field(sort);
    shard_ = std::make_unique<Shard>(path_, config);
  }
  ~SearchFixture() {
    shard_.reset();
    std::filesystem::remove_all(path_);
  }

  void index(const std::string& id, const std::string& source, const std::string& routing = "") {
    v1::WriteBatch batch;
    batch.set_primary_term(1);
    auto* operation = batch.add_operations();
    operation->set_id(id);
    operation->set_routing(routing);
    operation->set_source(source);
    auto result = shard_->write(batch);
    ASSERT_EQ(result.results_size(), 1) << source;
    ASSERT_TRUE(result.results(0).outcome() == v1::WriteResult::CREATED ||
                result.results(0).outcome() == v1::WriteResult::UPDATED)
        << source;
  }
  void remove(const std::string& id) {
    v1::WriteBatch batch;
    batch.set_primary_term(1);
    auto* operation = batch.add_operations();
    operation->set_id(id);
    operation->set_type(v1::WriteOperation::DELETE);
    shard_->write(batch);
  }
  Shard& shard() { return *shard_; }

  v1::ShardSearchResponse search(const v1::ShardSearchRequest& request, uint32_t ordinal = 0) const {
    v1::ShardSearchResponse response;
    response.ParseFromString(diagon::search(*shard_->snapshot(), request.SerializeAsString(), ordinal, 0, nullptr));
    return response;
  }
  // Expects the same hits and aggregations with each way of the clauses forced.
  v1::ShardSearchResponse search_each_way(const v1::ShardSearchRequest& request) const {
    auto comparable = [&](v1::ShardSearchResponse response) {
      v1::TopHits& hits = *response.mutable_top_hits();
      hits.set_total_hits(std::min(hits.total_hits(), request.track_total_hits_up_to()));
      hits.clear_total_is_lower_bound();
      return response.SerializeAsString();
    };
    const v1::ShardSearchResponse chosen = search(request);
    const Way before = forced_way();
    for (Way way : {Way::kList, Way::kTest}) {
      force_way(way);
      EXPECT_TRUE(comparable(search(request)) == comparable(chosen)) << (way == Way::kList ? "listed" : "tested");
    }
    force_way(before);
    return chosen;
  }
  // Expects that a clause beside the lead, and negated, keeps the matches and scores that it has alone, in each way.
  void expect_same_beside(const v1::Query& lead, const v1::Query& clause) const {
    auto scores = [this](const v1::Query& query) {
      v1::ShardSearchRequest request;
      request.set_size(100'000);
      *request.mutable_query() = query;
      const v1::TopHits hits = search_each_way(request).top_hits();
      std::map<uint32_t, float> found;
      for (int i = 0; i < hits.docs_size(); ++i) found[hits.docs(i)] = hits.scores(i);
      return found;
    };
    std::map<uint32_t, float> alone = scores(clause), with, without;
    for (auto [doc, score] : scores(lead)) alone.contains(doc) ? with[doc] = alone[doc] : without[doc] = 0;
    v1::Query must;
    *must.mutable_bool_()->add_filter() = lead;
    v1::Query must_not = must;
    *must.mutable_bool_()->add_must() = *must_not.mutable_bool_()->add_must_not() = clause;
    EXPECT_EQ(scores(must), with);
    EXPECT_EQ(scores(must_not), without);
  }
  // The ids of the hits in order.
  std::vector<std::string> ids(const v1::ShardSearchResponse& response) const {
    std::vector<std::string> result;
    for (uint32_t doc : response.top_hits().docs()) result.push_back(id_of(doc));
    return result;
  }
  std::string id_of(uint32_t doc) const {
    auto snapshot = shard_->snapshot();
    for (size_t i = snapshot->segment_count(); i-- > 0;) {
      if (doc >= snapshot->base_of(i)) return snapshot->segment(i).id_of(doc - snapshot->base_of(i));
    }
    return "";
  }

 private:
  std::string path_;
  std::unique_ptr<Shard> shard_;
};

}  // namespace diagon
