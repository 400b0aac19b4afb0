#pragma once

#include <algorithm>
#include <cmath>
#include <memory>
#include <string>
#include <vector>

#include "columns/column.h"
#include "query/compiler.h"

namespace diagon {

// Computes a score from the doc values of a document. Not thread-safe.
class ScoreFunction {
 public:
  virtual ~ScoreFunction() = default;
  // Writes the value of each document of the segment.
  virtual void values(size_t segment, std::span<const uint32_t> docs, double* out) const = 0;
  // An upper bound of all values in the shard. It is finite only if no value is negative, and no document fails.
  virtual double max_value() const { return INFINITY; }
  // Writes an upper bound for each document, much faster than its value. Needs a finite max_value.
  virtual void max_values(size_t /*segment*/, std::span<const uint32_t> docs, double* out) const {
    std::fill_n(out, docs.size(), max_value());
  }
};

// Null if the function is a script.
std::unique_ptr<ScoreFunction> make_score_function(const Compiler& compiler, const v1::ScoreFunction& function);
std::unique_ptr<ScoreFunction> make_random_score(const Compiler& compiler, const v1::RandomScore& spec);
std::unique_ptr<ScoreFunction> make_knn_score(const Compiler& compiler, const v1::KnnScore& spec);

// The column of the field in each segment; null if no document has a value.
inline std::vector<const Column*> columns_of(const Snapshot& snapshot, const std::string& field) {
  std::vector<const Column*> columns;
  for (size_t i = 0; i < snapshot.segment_count(); ++i) columns.push_back(snapshot.segment(i).column(field));
  return columns;
}

}  // namespace diagon
