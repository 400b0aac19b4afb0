#pragma once

#include <memory>
#include <string>
#include <vector>

#include "columns/column.h"
#include "query/compiler.h"

namespace diagon {

// Computes a score from the doc values of a document.
class ScoreFunction {
 public:
  virtual ~ScoreFunction() = default;
  // doc: a document of the segment.
  virtual double value(size_t segment, uint32_t doc) const = 0;
};

// Null if the function is a script or only a weight.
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
