#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>
#include "diagon/diagon.h"
#include "query/context.h"

namespace diagon {

class ScriptCall;

// The documents of a call whose columns or results may be large.
inline constexpr size_t kSmallScriptBlock = 1024;

void set_script_host(diagon_script_host host) noexcept;
bool has_script_host() noexcept;
// Fails with kScriptHostRequired if this thread has no host.
void require_script_host();

// A script or WASM function of a request, which the host of this thread runs. Fails with kScript if the script does;
// the host keeps the reason. The context must outlive it.
class Script {
 public:
  Script(const v1::ScriptField& field, const QueryContext& context);
  Script(const v1::Script& script, const QueryContext& context);

  const QueryContext& context() const noexcept { return context_; }
  bool needs_scores() const;
  // The documents for the next call. Each call is a round trip to the worker, so blocks grow if their columns are
  // small.
  size_t block_size() const noexcept { return block_size_; }
  // Writes one number for each document: 0 or 1 for a filter, NaN if a WASM function lacks an argument. In all methods,
  // scores may be null.
  void numbers(size_t segment, std::span<const uint32_t> docs, const double* scores, double* out) const;
  // Takes at most block_size() documents. The values of a score script are the texts of its explanations.
  v1::ScriptValues values(size_t segment, std::span<const uint32_t> docs, const double* scores) const;
  // For scripts that read no document. Runs once for each `width` arguments, and returns the results.
  std::vector<double> evaluate(std::span<const double> arguments, size_t width) const;
  // scripted_metric: adds docs[i] to the state of buckets[i]; null: all to that of bucket 0.
  void map(size_t segment, std::span<const uint32_t> docs, const double* scores, const uint32_t* buckets) const;
  std::string combine(uint32_t bucket) const;

 private:
  void open() const;
  void invoke(int64_t operation, ScriptCall& call) const;
  void run_blocks(size_t segment, std::span<const uint32_t> docs, const double* scores, const uint32_t* buckets,
                  double* out) const;

  const QueryContext& context_;
  std::string encoded_;
  mutable std::optional<int64_t> handle_;
  mutable bool needs_scores_ = false;
  mutable size_t block_size_ = kSmallScriptBlock;
};

}  // namespace diagon
