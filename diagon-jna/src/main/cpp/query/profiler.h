#pragma once

#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <string>
#include <utility>

#include "diagon/v1/query.pb.h"
#include "diagon/v1/search.pb.h"
#include "query/scorer.h"

namespace diagon {

// Adds the time until its end to a step.
class StepTimer {
 public:
  explicit StepTimer(v1::ProfiledPart::Step& step, uint64_t count = 1) noexcept : step_(step) {
    step.set_count(step.count() + count);
  }
  ~StepTimer() { step_.set_nanos(step_.nanos() + static_cast<uint64_t>((Clock::now() - start_).count())); }
  StepTimer(const StepTimer&) = delete;

 private:
  using Clock = std::chrono::steady_clock;
  static_assert(std::is_same_v<Clock::duration, std::chrono::nanoseconds>);

  v1::ProfiledPart::Step& step_;
  Clock::time_point start_ = Clock::now();
};

// Measures the queries and aggregations of a search. Each is a part of the profile, within the query or the aggregation
// that creates it. The queries of an aggregation, such as filters, are beside that of the search, as in OpenSearch.
class Profiler {
 public:
  explicit Profiler(v1::Profile& profile)
      : profile_(profile), queries_(profile.mutable_queries()), aggregations_(profile.mutable_aggregations()) {}

  // Measures a query: create() compiles it.
  template <typename F>
  std::unique_ptr<Weight> query(const v1::Query& query, F&& create) {
    v1::ProfiledPart& part = add_query(query);
    return profiled(create_within(queries_, part, std::forward<F>(create)), part);
  }
  v1::ProfiledPart& add_aggregation(int kind, const std::string& name, std::initializer_list<const char*> steps);
  // Measures f(), which creates the aggregation of the part.
  template <typename F>
  auto create_aggregation(v1::ProfiledPart& part, F&& f) {
    return create_within(aggregations_, part, std::forward<F>(f));
  }
  // Measures the rest of f(), which reads the matches.
  template <typename F>
  void run(const char* collector, F&& f) {
    profile_.set_collector(collector);
    v1::ProfiledPart::Step all;
    uint64_t before = measured();
    {
      StepTimer timer(all);
      f();
    }
    profile_.set_collect_nanos(all.nanos() - std::min(all.nanos(), measured() - before));
  }

 private:
  using Parts = google::protobuf::RepeatedPtrField<v1::ProfiledPart>;

  // Calls f() as the first step of the part. What is added to `parts` meanwhile are its children.
  template <typename F>
  static auto create_within(Parts*& parts, v1::ProfiledPart& part, F&& f) {
    struct Within {
      Parts*& parts;
      Parts* outer;
      ~Within() { parts = outer; }
    } within{parts, std::exchange(parts, part.mutable_children())};
    StepTimer timer(*part.mutable_steps(0));
    return f();
  }

  v1::ProfiledPart& add_query(const v1::Query& query);
  static std::unique_ptr<Weight> profiled(std::unique_ptr<Weight> weight, v1::ProfiledPart& part);
  // The time of all parts so far.
  uint64_t measured() const;

  v1::Profile& profile_;
  Parts *queries_, *aggregations_;  // where the next one is added
};

}  // namespace diagon
