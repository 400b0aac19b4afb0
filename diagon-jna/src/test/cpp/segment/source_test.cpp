#include <gtest/gtest.h>

#include <charconv>
#include <cmath>
#include <map>
#include <random>

#include "segment/printed_values.h"
#include "segment/stored_batch.h"
#include "shard/commits.h"
#include "shard/shard.h"
#include "store/temporary_directory.h"
#include "suite.h"

namespace diagon {
namespace {

// Writes documents whose values are spelled in many ways, and reads them from the segments.
class SourceTest : public ::testing::Test {
 protected:
  SourceTest() {
    config_.mutable_mapping()->set_version(1);
    for (v1::FieldType type : kTypes) {
      auto& field = *config_.mutable_mapping()->add_properties();
      field.set_name("f" + std::to_string(config_.mapping().properties_size() - 1));
      field.set_type(type);
      if (type == v1::SCALED_FLOAT) field.set_scaling_factor(100);
      if (type != v1::TEXT && type != v1::KEYWORD && type != v1::BOOLEAN) field.set_ignore_malformed(true);
    }
    config_.mutable_mapping()->mutable_properties(0)->add_copy_to("f1");
    shard_ = std::make_unique<Shard>(directory_.path(), config_);
  }

  size_t pick(size_t bound) { return random_() % bound; }
  std::string one_of(std::initializer_list<const char*> texts) { return texts.begin()[pick(texts.size())]; }
  std::string two_digits(size_t bound) { return std::to_string(101 + pick(bound)).substr(1); }
  std::string space() { return pick(30) == 0 ? one_of({" ", "\n", "\t ", "\r\n"}) : ""; }

  std::string value(v1::FieldType type) {
    switch (pick(12)) {
      case 0: return "[" + value(type) + space() + (pick(2) == 0 ? "," + value(type) : "") + "]";
      case 1: return one_of({"null", "[]"});
      case 2: type = type == v1::BOOLEAN ? type : kTypes[pick(std::size(kTypes))];
    }
    const std::string number = std::to_string(static_cast<int64_t>(random_()) >> pick(64));
    switch (type) {
      case v1::TEXT:
      case v1::KEYWORD:
        return '"' + one_of({"", "a", "a\\u0041", "\\\"", "\\/", "/", "é", "\\u00e9", "\\n", "\\\\"}) +
               (pick(2) == 0 ? number : "") + '"';
      case v1::BOOLEAN: return one_of({"true", "false", "\"true\"", "\"\""});
      case v1::IP:
        return '"' + one_of({"10.0.0.", "::ffff:10.0.0.", "fe80::", "FE80:0::"}) + std::to_string(pick(256)) + '"';
      case v1::DATE:
      case v1::DATE_NANOS:
        return '"' + one_of({"2024-", "1969-", "0001-", "9999-"}) + two_digits(12) + "-" + two_digits(31) +
               (pick(4) == 0
                    ? ""
                    : "T" + two_digits(23) + ":00:" + two_digits(59) +
                          one_of({"", ".000", ".5", ".123", ".123456789"}) + one_of({"", "Z", "+00:00", "+02:00"})) +
               '"';
      default:
        return pick(8) == 0 ? one_of({"-0", "-0.0", "0.0", "\"7\"", "1e400", "5e-324", "18446744073709551615"})
                            : number + one_of({"", "", "", ".0", ".50", ".1", ".25", "e0", "E-3"});
    }
  }

  std::string document() {
    std::string json = space() + "{";
    const size_t first = pick(4) == 0 ? pick(std::size(kTypes)) : 0, count = pick(2) == 0 ? 3 : std::size(kTypes);
    for (size_t i = 0; i < count; ++i) {
      const size_t field = (first + i) % std::size(kTypes);
      json += (i == 0 ? "" : ",") + space() + (pick(50) == 0 ? "\"\\u0066" : "\"f") + std::to_string(field) +
              "\":" + space() + value(kTypes[field]);
    }
    return json + "}" + space();
  }

  // Mostly like generated ids, with counters that do not ascend.
  std::string id() {
    const std::string number = std::to_string(10'000'000 + pick(30'000));
    return pick(3) == 0 ? number.substr(pick(5)) : one_of({"AbCdEfGh-_01", "AbCdEfGh-_02", "not base64!!"}) + number;
  }

  void write(int count) {
    v1::WriteBatch batch;
    batch.set_primary_term(1);
    for (int i = 0; i < count; ++i) {
      auto& operation = *batch.add_operations();
      operation.set_id(id());
      operation.set_source(document());
    }
    v1::WriteBatch without_sources = batch;
    for (int i = 0; i < count; ++i) {
      without_sources.mutable_operations(i)->clear_source();
      without_sources.mutable_operations(i)->set_prepared(i + 1);
    }
    const auto results =
        pick(2) == 0 ? shard_->write(batch) : shard_->write(without_sources, nullptr, shard_->prepare(batch).get());
    ASSERT_EQ(results.results_size(), count);
    for (int i = 0; i < count; ++i) {
      const v1::WriteOperation& operation = batch.operations(i);
      if (results.results(i).has_failure()) continue;
      ASSERT_EQ(results.results(i).outcome() == v1::WriteResult::UPDATED, sources_.contains(operation.id()));
      sources_[operation.id()] = operation.source();
    }
    shard_->refresh();
  }

  void expect_all_sources() {
    v1::GetRequest request;
    for (const auto& [id, source] : sources_) {
      request.add_documents()->set_id(id);
      request.mutable_documents()->rbegin()->set_source(true);
    }
    const v1::GetResponse response = shard_->get(request);
    for (const auto& found : response.documents()) ASSERT_EQ(found.source(), sources_[found.id()]) << found.id();
    const auto snapshot = shard_->snapshot();
    for (const Segment& segment : snapshot->segments()) {
      for (int round = 0; round < 10; ++round) expect_batch(segment);
    }
  }

  void expect_batch(const Segment& segment) {
    std::vector<uint32_t> docs(1 + pick(SourceBatch::kMaxDocs));
    size_t at = pick(segment.max_doc()), step = pick(3) == 0 ? segment.max_doc() : 3;
    for (uint32_t& doc : docs) doc = static_cast<uint32_t>((at += pick(step)) % segment.max_doc());
    StoredBatch batch(segment.core()->stored(), docs, {.source = true, .numbers = false});
    StoredDocument found;
    for (size_t i = 0; i < docs.size(); ++i) {
      batch.read(i, found);
      ASSERT_EQ(found.id, segment.id_of(docs[i]));
      if (segment.is_live(docs[i])) {
        ASSERT_EQ(found.source, sources_[found.id]);
      }
    }
  }

  static constexpr v1::FieldType kTypes[] = {
      v1::KEYWORD, v1::KEYWORD, v1::LONG,       v1::DOUBLE,       v1::DATE,          v1::IP,      v1::BOOLEAN,
      v1::TEXT,    v1::FLOAT,   v1::HALF_FLOAT, v1::SCALED_FLOAT, v1::UNSIGNED_LONG, v1::INTEGER, v1::DATE_NANOS};
  std::mt19937_64 random_{test_seed()};
  TemporaryDirectory directory_;
  v1::ShardConfig config_;
  std::unique_ptr<Shard> shard_;
  std::map<std::string, std::string> sources_;
};

TEST_F(SourceTest, EverySourceComesBackByteForByte) {
  for (int segments = test_volume(12, 100); segments > 0; --segments) {
    write(segments % 4 == 0 ? 6000 : 1 + static_cast<int>(pick(300)));
    while (shard_->merge()) {
    }
  }
  ASSERT_GT(sources_.size(), 10'000u);
  expect_all_sources();
  shard_->force_merge(1, false);
  flush(*shard_);
  shard_.reset();
  shard_ = std::make_unique<Shard>(directory_.path(), config_);
  expect_all_sources();
}

TEST_F(SourceTest, VectorsOfNestedDocumentsAreStoredOnce) {
  auto& pages = *config_.mutable_mapping()->add_properties();
  pages.set_name("pages");
  pages.set_type(v1::NESTED);
  for (const std::string path : {"notes", "chunks"}) {
    auto& nested = path == "notes" ? *pages.add_properties() : *config_.mutable_mapping()->add_properties();
    nested.set_name(path);
    nested.set_type(v1::NESTED);
    auto& vector = *nested.add_properties();
    vector.set_name("v");
    vector.set_type(v1::KNN_VECTOR);
    vector.mutable_vector()->set_dimension(16);
    vector.mutable_vector()->set_m(4);
    vector.mutable_vector()->set_ef_construction(4);
  }
  config_.add_index_sort()->set_field("f2");
  shard_.reset();
  const TemporaryDirectory directory;
  shard_ = std::make_unique<Shard>(directory.path(), config_);
  auto objects = [&] {
    std::string all;
    for (size_t count = pick(4); count > 0; --count) {
      all += pick(5) == 0 ? "{\"v\":null" : "{\"v\":[0.5";
      for (int i = 1; i < 16 && !all.ends_with("null"); ++i)
        all += "," + std::to_string(pick(9000)) + (i == 15 ? ".25]" : ".5");
      all += count > 1 ? "}," : "}";
    }
    return "[" + all + "]";
  };
  for (int segment = 0; segment < 3; ++segment) {
    v1::WriteBatch batch;
    for (int i = 0; i < 100; ++i) {
      auto& operation = *batch.add_operations();
      operation.set_id(std::to_string(pick(250)));
      operation.set_source("{\"chunks\":" + objects() + ",\"f2\":" + std::to_string(pick(9)) +
                           ",\"pages\":[{\"notes\":" + objects() + "},{\"notes\":" + objects() + "}]}");
      sources_[operation.id()] = operation.source();
    }
    shard_->write(batch);
    shard_->refresh();
    expect_all_sources();
  }
  shard_->force_merge(1, false);
  expect_all_sources();
  EXPECT_LT(shard_->snapshot()->segments()[0].core()->stored().records().meta().bytes, 20 * sources_.size());
  shard_.reset();
}

// A quote in a comment would make the rest of it look like values, and a vector does not come back with its spaces.
TEST_F(SourceTest, ASourceWithACommentComesBackWhole) {
  auto& vector = *config_.mutable_mapping()->add_properties();
  vector.set_name("v");
  vector.set_type(v1::KNN_VECTOR);
  vector.mutable_vector()->set_dimension(2);
  vector.mutable_vector()->set_m(4);
  vector.mutable_vector()->set_ef_construction(4);
  shard_.reset();
  const TemporaryDirectory directory;
  shard_ = std::make_unique<Shard>(directory.path(), config_);
  v1::WriteBatch batch;
  for (const std::string before : {R"(/*"*/[0/*"*/)", R"([0/*]*/)", R"([/*"*/0/*"]*/)"}) {
    auto& operation = *batch.add_operations();
    operation.set_id(before);
    operation.set_source("{\"f2\":" + before + " //\"v\":[1\n,2],\"v\":[1,2]}");
    sources_[operation.id()] = operation.source();
  }
  shard_->write(batch);
  shard_->refresh();
  expect_all_sources();
  shard_.reset();
}

TEST_F(SourceTest, AFullShardRefusesDocuments) {
  shard_.reset();
  config_.set_max_docs(50);
  shard_ = std::make_unique<Shard>(directory_.path(), config_);
  write(40);
  write(40);
  EXPECT_EQ(shard_->snapshot()->segment(0).max_doc() + shard_->snapshot()->segment(1).max_doc(), 50u);
  expect_all_sources();
}

// Released files have cut the decimals that the standard library prints.
TEST(PrintedValuesTest, PricesAndTheirNeighboursPrintAsShortestDecimals) {
  auto check = [](auto number, Hole plain, Hole with_point) {
    Printed buffer;
    char* const out = buffer.data();
    std::string expected(out, std::to_chars(out, out + buffer.size(), number).ptr);
    ASSERT_EQ(std::string(out, print_number(plain, to_sortable(number), out)), expected);
    if (expected.find_first_of(".e") == std::string::npos) expected += ".0";
    ASSERT_EQ(std::string(out, print_number(with_point, to_sortable(number), out)), expected);
  };
  std::mt19937 random(test_seed());
  for (int cents = -100; cents < 1'100'000 && !HasFailure();
       cents += 1 + random() % (std::abs(cents % 999'900) / 1000 + 1)) {
    const double price = cents / 100.0;
    const auto single = static_cast<float>(price);
    for (double each : {price, std::nextafter(price, 0.0)}) check(each, Hole::kDouble, Hole::kDoubleWithPoint);
    for (float each : {single, std::nextafter(single, 0.0f)}) check(each, Hole::kFloat, Hole::kFloatWithPoint);
  }
}

}  // namespace
}  // namespace diagon
