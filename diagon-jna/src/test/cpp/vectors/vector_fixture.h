#pragma once

#include <gtest/gtest.h>

#include <cmath>
#include <map>
#include <random>
#include <set>

#include "diagon/v1/search.pb.h"
#include "search/search.h"
#include "shard/commits.h"
#include "shard/shard.h"
#include "store/temporary_directory.h"
#include "suite.h"

namespace diagon {

using Vector = std::vector<float>;

// A shard with the fields "v", "n" (the id modulo 100), "low" (whether n < 20) and the nested "parts.v", and a model of
// its field "v".
class VectorShard {
 public:
  explicit VectorShard(uint32_t dimension, v1::SpaceType space = v1::L2,
                       v1::VectorMapping::DataType type = v1::VectorMapping::FLOAT, bool sorted = false)
      : space_(space), type_(type), values_(type == v1::VectorMapping::BINARY ? dimension / 8 : dimension) {
    v1::IndexMapping& mapping = *config_.mutable_mapping();
    mapping.set_version(1);
    mapping.set_source_enabled(false);
    auto add = [](auto& parent, const char* name, v1::FieldType field_type) -> v1::FieldMapping& {
      v1::FieldMapping& field = *parent.add_properties();
      field.set_name(name);
      field.set_type(field_type);
      return field;
    };
    v1::VectorMapping& vector = *add(mapping, "v", v1::KNN_VECTOR).mutable_vector();
    vector.set_dimension(dimension);
    vector.set_data_type(type);
    vector.set_space_type(space);
    vector.set_m(8);
    vector.set_ef_construction(50);
    add(mapping, "n", v1::LONG);
    add(mapping, "low", v1::KEYWORD);
    *add(add(mapping, "parts", v1::NESTED), "v", v1::KNN_VECTOR).mutable_vector() = vector;
    if (sorted) config_.add_index_sort()->set_field("n");
    shard_ = std::make_unique<Shard>(directory_.path(), config_);
    batch_.set_primary_term(1);
  }

  Vector random_vector() {
    Vector vector(values_);
    for (float& value : vector)
      value = type_ == v1::VectorMapping::FLOAT ? std::normal_distribution<float>(0.3f, 1)(random_)
                                                : static_cast<int8_t>(random_());
    return vector;
  }
  std::mt19937& random() { return random_; }

  static std::string json(const Vector& vector) {
    std::string text;
    for (float value : vector) text += (text.empty() ? "[" : ",") + float_text(value);
    return text + "]";
  }
  void put(uint32_t id, const Vector& vector) {
    model_[id] = vector;
    put_source(id, "\"v\":" + json(vector) + ",");
  }
  // members: each followed by a comma.
  void put_source(uint32_t id, const std::string& members) {
    auto& operation = *batch_.add_operations();
    operation.set_id(std::to_string(id));
    operation.set_source("{" + members + (id % 100 < 20 ? "\"low\":\"yes\"," : "") +
                         "\"n\":" + std::to_string(id % 100) + "}");
  }
  void remove(uint32_t id) {
    model_.erase(id);
    auto& operation = *batch_.add_operations();
    operation.set_id(std::to_string(id));
    operation.set_type(v1::WriteOperation::DELETE);
  }
  void refresh() {
    const auto written = shard_->write(batch_);
    for (const auto& result : written.results()) ASSERT_EQ(result.failure().reason(), "");
    batch_.clear_operations();
    shard_->refresh();
  }
  // Adds a segment with the documents [from, to).
  void fill(uint32_t from, uint32_t to) {
    for (uint32_t id = from; id < to; ++id) put(id, random_vector());
    refresh();
  }
  void reopen() {
    flush(*shard_);
    shard_.reset();
    shard_ = std::make_unique<Shard>(directory_.path(), config_);
  }
  Shard& shard() { return *shard_; }
  const std::map<uint32_t, Vector>& model() const { return model_; }

  // With max_n below 100, a filter keeps the documents with n < max_n. For 20 it is a term, whose matches are counted.
  static v1::Query knn(const Vector& vector, uint32_t k, uint32_t max_n = 100) {
    v1::Query query;
    v1::KnnQuery& knn = *query.mutable_knn();
    knn.set_field("v");
    knn.mutable_vector()->Assign(vector.begin(), vector.end());
    knn.set_k(k);
    if (max_n == 100) return query;
    if (max_n == 20) {
      knn.mutable_filter()->mutable_term()->set_field("low");
      knn.mutable_filter()->mutable_term()->mutable_value()->set_string_value("yes");
      return query;
    }
    knn.mutable_filter()->mutable_range()->set_field("n");
    knn.mutable_filter()->mutable_range()->mutable_to()->set_long_value(max_n);
    return query;
  }

  using Hits = std::vector<std::pair<uint32_t, float>>;  // ids and scores
  Hits find(const v1::Query& query) const {
    v1::ShardSearchRequest request;
    *request.mutable_query() = query;
    request.set_size(10'000);
    request.mutable_fetch();
    v1::ShardSearchResponse response;
    response.ParseFromString(search(*shard_->snapshot(), request.SerializeAsString(), 0, 0, nullptr));
    Hits hits;
    for (int i = 0; i < response.top_hits().docs_size(); ++i)
      hits.emplace_back(std::stoul(response.fetched().documents(i).id()), response.top_hits().scores(i));
    return hits;
  }

  // The formulas of OpenSearch, in doubles.
  double score(const Vector& a, const Vector& b) const {
    double squares = 0, sum = 0, largest = 0, product = 0, a_norm = 0, b_norm = 0, bits = 0;
    // Without calls, which are slow in a build without optimization.
    for (const float *left = a.data(), *right = b.data(), *end = left + a.size(); left != end; ++left, ++right) {
      const double x = *left, y = *right, gap = x > y ? x - y : y - x;
      squares += gap * gap, sum += gap, largest = gap > largest ? gap : largest;
      product += x * y, a_norm += x * x, b_norm += y * y;
      if (space_ == v1::HAMMING) bits += std::popcount(static_cast<uint8_t>(static_cast<int>(x) ^ static_cast<int>(y)));
    }
    switch (space_) {
      case v1::COSINESIMIL: return (1 + product / std::sqrt(a_norm * b_norm)) / 2;
      case v1::INNERPRODUCT: return product > 0 ? product + 1 : 1 / (1 - product);
      default:
        return 1 / (1 + (space_ == v1::L2 ? squares : space_ == v1::L1 ? sum : space_ == v1::LINF ? largest : bits));
    }
  }
  // Descending.
  std::vector<double> best_scores(const Vector& query, size_t k, uint32_t max_n = 100) const {
    std::vector<double> scores;
    for (const auto& [id, vector] : model_) {
      if (id % 100 < max_n) scores.push_back(score(query, vector));
    }
    k = std::min(k, scores.size());
    std::partial_sort(scores.begin(), scores.begin() + static_cast<ptrdiff_t>(k), scores.end(), std::greater{});
    scores.resize(k);
    return scores;
  }
  // The share of the ten best scores that searches reach. The queries are the same in each call.
  double recall(uint32_t ef_search, uint32_t max_n = 100, int queries = test_volume(40, 100)) {
    const std::mt19937 outer = std::exchange(random_, std::mt19937(7));
    double found = 0;
    for (int i = 0; i < queries; ++i) {
      const Vector vector = random_vector();
      v1::Query query = knn(vector, 10, max_n);
      query.mutable_knn()->set_ef_search(ef_search);
      const double least = best_scores(vector, 10, max_n).back();
      for (const auto& [id, hit_score] : find(query)) {
        EXPECT_TRUE(model_.contains(id) && id % 100 < max_n) << id;
        found += hit_score >= least * (1 - 1e-6);
      }
    }
    random_ = outer;
    return found / queries / 10;
  }

 private:
  v1::SpaceType space_;
  v1::VectorMapping::DataType type_;
  uint32_t values_;
  TemporaryDirectory directory_;
  v1::ShardConfig config_;
  std::unique_ptr<Shard> shard_;
  v1::WriteBatch batch_;
  std::map<uint32_t, Vector> model_;
  std::mt19937 random_{42};
};

}  // namespace diagon
