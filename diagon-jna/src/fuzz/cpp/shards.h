#pragma once

#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "query/percolate/needed_terms.h"
#include "shard/shard.h"

namespace diagon::fuzz {

inline v1::FieldMapping& add_field(v1::IndexMapping& mapping, const char* name, v1::FieldType type) {
  auto& field = *mapping.add_properties();
  field.set_name(name);
  field.set_type(type);
  return field;
}

// The field "vector".
inline void add_vector_field(v1::IndexMapping& mapping) {
  auto& vector = *add_field(mapping, "vector", v1::KNN_VECTOR).mutable_vector();
  vector.set_dimension(2);
  vector.set_m(1);
  vector.set_ef_construction(4);
}

// A mapping with a field of every type, and another one of each type that no document has. "also" is an alias.
inline v1::ShardConfig every_field() {
  v1::ShardConfig config;
  auto& mapping = *config.mutable_mapping();
  mapping.set_version(1);
  static constexpr std::pair<const char*, v1::FieldType> kFields[] = {{"body", v1::TEXT},
                                                                      {"tag", v1::KEYWORD},
                                                                      {"number", v1::LONG},
                                                                      {"price", v1::DOUBLE},
                                                                      {"flag", v1::BOOLEAN},
                                                                      {"when", v1::DATE},
                                                                      {"address", v1::IP},
                                                                      {"big", v1::UNSIGNED_LONG},
                                                                      {"small", v1::BYTE},
                                                                      {"ratio", v1::HALF_FLOAT},
                                                                      {"place", v1::GEO_POINT},
                                                                      {"rank", v1::RANK_FEATURE},
                                                                      {"topics", v1::RANK_FEATURES},
                                                                      {"name", v1::COMPLETION}};
  for (auto [name, type] : kFields) {
    add_field(mapping, name, type);
    add_field(mapping, (std::string("unused_") + name).c_str(), type);
  }
  auto& raw = *mapping.mutable_properties(0)->add_fields();
  raw.set_name("raw");
  raw.set_type(v1::KEYWORD);
  raw.set_ignore_above(30);
  add_field(mapping, "queries", v1::PERCOLATOR);
  add_field(mapping, "also", v1::ALIAS).set_alias_path("tag");
  add_field(mapping, "nothing", v1::ALIAS).set_alias_path("missing");
  add_field(mapping, "plain", v1::KEYWORD).set_doc_values(false);
  add_field(mapping, "column", v1::KEYWORD).set_index(false);
  auto& relation = *add_field(mapping, "join", v1::JOIN).add_relations();
  relation.set_parent("question");
  relation.add_children("answer");
  add_field(mapping, "area", v1::GEO_SHAPE);
  add_vector_field(mapping);
  auto& scaled = add_field(mapping, "scaled", v1::SCALED_FLOAT);
  scaled.set_scaling_factor(100);
  return config;
}

// Generates a document with no, one or several values in each field. The values include extremes.
inline std::string any_document(unsigned i) {
  static const char* const kNumbers[] = {"1", "-5", "9223372036854775807", "-9223372036854775808", "[3,3,4]", "42"};
  static const char* const kPrices[] = {"1.5", "-0.0", "1.7e308", "-1.7e308", "[2.5,1e3,2.5]", "4.9e-324"};
  static const char* const kTags[] = {"\"t1\"", "\"t2\"", "[\"t1\",\"t9\",\"\"]", "\"\\u00e4\"", "[\"a\",\"b\",\"c\"]"};
  static const char* const kTimes[] = {"0", "\"2020-02-29\"", "[1600000000000,-1]", "253402300799999", "1700000000000"};
  static const char* const kBig[] = {"0", "18446744073709551615", "[1,9223372036854775808]", "7"};
  static const char* const kAreas[] = {
      "\"POINT (1 2)\"", "\"LINESTRING (170 1, 200 5)\"", "\"POLYGON ((0 0, 9 0, 9 9, 0 0), (2 1, 8 1, 8 7, 2 1))\"",
      "{\"type\":\"polygon\",\"coordinates\":[[[170,0],[-170,0],[-170,10],[170,10],[170,0]]]}"};
  std::string json = "{\"body\":\"the quick brown fox w" + std::to_string(i % 7) + " jumps\"";
  auto add = [&](const char* name, auto& values, unsigned step) {
    size_t at = i / step % (std::size(values) + 2);  // no value if it is out of range
    if (at < std::size(values)) json += std::string(",\"") + name + "\":" + values[at];
  };
  add("number", kNumbers, 1);
  add("price", kPrices, 2);
  add("tag", kTags, 3);
  add("plain", kTags, 1);
  add("column", kTags, 2);
  add("when", kTimes, 1);
  add("big", kBig, 2);
  if (i % 8 == 0) json += ",\"join\":\"question\"";
  if (i % 8 > 2) json += ",\"join\":{\"name\":\"answer\",\"parent\":" + std::to_string(i / 16 * 8) + "}";
  add("area", kAreas, 1);
  static const char* const kVectors[] = {"[0,0]", "[1,2]", "[-3e38,3e38]", "[1e-45,0.5]"};
  add("vector", kVectors, 1);
  if (i % 3 != 0) json += i % 2 == 0 ? ",\"flag\":true" : ",\"flag\":[true,false]";
  if (i % 4 != 0)
    json += ",\"address\":\"10.0.0." + std::to_string(i % 250) + "\",\"small\":" + std::to_string(i % 100);
  if (i % 6 != 0)
    json +=
        ",\"place\":[\"50.5," + std::to_string(i % 180) + "\",\"-90,-180\"],\"name\":\"fox " + std::to_string(i) + "\"";
  if (i % 7 != 0) json += ",\"rank\":" + std::to_string(i + 1) + ",\"topics\":{\"a\":0.5,\"b\":1e30}";
  if (i % 8 == 0) json += ",\"_doc_count\":" + std::to_string(i + 1);
  if (i % 5 != 0) json += ",\"ratio\":0.5,\"scaled\":" + std::to_string(i) + ".25";
  if (i % 3 != 1) json += ",\"queries\":{}";
  return json + "}";
}

// The query that any_document(i) has in its percolator field, as coordinators send it.
inline v1::PercolatorQuery any_stored_query(unsigned i) {
  v1::Query query;
  switch (i % 5) {
    case 0: query.mutable_match_all(); break;
    case 1:
      query.mutable_range()->set_field("number");
      query.mutable_range()->mutable_from()->set_long_value(i);
      break;
    case 2:
      query.mutable_term()->set_field("tag");
      query.mutable_term()->mutable_value()->set_string_value("t" + std::to_string(i % 4));
      break;
    default:
      query.mutable_match()->set_field("body");
      query.mutable_match()->mutable_query()->set_string_value("quick w" + std::to_string(i % 9));
      if (i % 5 == 3) query.mutable_match()->set_operator_(v1::AND);
  }
  v1::PercolatorQuery stored;
  stored.set_field("queries");
  stored.set_query(query.SerializeAsString());
  return stored;
}

// A shard in its own temporary directory.
class TemporaryShard {
 public:
  explicit TemporaryShard(const v1::ShardConfig& config) {
    std::string pattern = std::filesystem::temp_directory_path() / "diagon-fuzz-XXXXXX";
    if (::mkdtemp(pattern.data()) == nullptr) std::abort();
    path_ = pattern;
    shard_ = std::make_unique<Shard>(path_, config);
  }
  ~TemporaryShard() {
    shard_.reset();
    std::filesystem::remove_all(path_);
  }
  TemporaryShard(const TemporaryShard&) = delete;

  Shard& operator*() { return *shard_; }
  Shard* operator->() { return shard_.get(); }
  const std::string& path() const { return path_; }
  void reopen(const v1::ShardConfig& config) {
    shard_.reset();
    shard_ = std::make_unique<Shard>(path_, config);
  }

  // Writes the documents [from, to) as one segment.
  template <typename Source>
  void add(unsigned from, unsigned to, Source&& source) {
    v1::WriteBatch batch;
    batch.set_primary_term(1);
    for (unsigned i = from; i < to; ++i) {
      auto& operation = *batch.add_operations();
      operation.set_id(std::to_string(i));
      operation.set_routing("r");
      operation.set_source(source(i));
      *operation.add_percolator_queries() = any_stored_query(i);
    }
    shard_->write(batch, index_percolator_query);
    shard_->refresh();
  }
  void remove(unsigned from, unsigned to) {
    v1::WriteBatch batch;
    batch.set_primary_term(1);
    for (unsigned i = from; i < to; ++i) {
      auto& operation = *batch.add_operations();
      operation.set_id(std::to_string(i));
      operation.set_type(v1::WriteOperation::DELETE);
    }
    shard_->write(batch, index_percolator_query);
    shard_->refresh();
  }

 private:
  std::string path_;
  std::unique_ptr<Shard> shard_;
};

// The layouts that searches must support: an empty shard, only deleted documents, documents without a field, one
// segment, several segments that lack different fields, and sorted segments.
inline std::vector<std::unique_ptr<TemporaryShard>> every_shard() {
  std::vector<std::unique_ptr<TemporaryShard>> shards;
  auto make = [&](const v1::ShardConfig& config) -> TemporaryShard& {
    return *shards.emplace_back(std::make_unique<TemporaryShard>(config));
  };
  auto nothing = [](unsigned) { return std::string("{}"); };
  make(every_field());
  auto& deleted = make(every_field());
  deleted.add(0, 40, any_document);
  deleted.remove(0, 40);
  make(every_field()).add(0, 3, nothing);
  make(every_field()).add(0, 300, any_document);
  auto& several = make(every_field());
  several.add(0, 90, any_document);
  several.add(90, 100, nothing);
  several.add(100, 101, any_document);
  several.add(101, 200, [](unsigned i) { return "{\"number\":" + std::to_string(i) + ",\"tag\":\"t\"}"; });
  several.remove(50, 60);
  several.remove(90, 100);
  v1::ShardConfig sorted = every_field();
  sorted.add_index_sort()->set_field("tag");
  auto& by_number = *sorted.add_index_sort();
  by_number.set_field("number");
  by_number.set_descending(true);
  auto& ordered = make(sorted);
  ordered.add(0, 100, any_document);
  ordered.add(100, 300, any_document);
  return shards;
}

}  // namespace diagon::fuzz
