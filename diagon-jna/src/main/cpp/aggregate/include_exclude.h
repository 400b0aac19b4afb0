#pragma once

#include <memory>
#include <set>
#include <string>

#include "aggregate/values_source.h"
#include "diagon/v1/aggregation.pb.h"
#include "query/automata/regexp.h"

namespace diagon {

// The include and exclude parameters of a terms aggregation.
class IncludeExclude {
 public:
  IncludeExclude(const v1::Aggregation& aggregation, const ValuesSource& source, const QueryContext& context);

  bool active() const noexcept { return active_; }
  bool accepts(std::string_view key) const;
  // Compares numbers as column values.
  bool accepts(int64_t key) const;
  // The ordinals of all accepted terms. It seeks to those that are included.
  BitSet accepted_in(const TermDictionary& terms, const Deadline& deadline) const;

 private:
  // The partitions are those of OpenSearch.
  static constexpr uint32_t kPartitionSeed = 31;
  bool in_partition(int64_t hash) const noexcept {
    int64_t rest = hash % int64_t{num_partitions_};
    return rest + (rest < 0 ? int64_t{num_partitions_} : 0) == partition_;
  }

  bool active_ = false, has_include_ = false;
  uint32_t partition_ = 0, num_partitions_ = 0;
  std::set<std::string, std::less<>> include_, exclude_;
  std::unique_ptr<Regexp> include_regexp_, exclude_regexp_;
};

}  // namespace diagon
