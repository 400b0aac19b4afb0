#pragma once

#include <cstdint>
#include <memory>
#include <stdexcept>
#include <string>

namespace diagon {

// The error codes that the engine raises. The numbers are those of io.diagon.error.ErrorCode.
enum class ErrorCode : int32_t {
  kInternal = 1,
  kIllegalArgument = 2,
  kParsing = 3,
  kMapperParsing = 4,
  kStrictDynamicMapping = 5,
  kVersionConflict = 6,
  kInvalidIndexName = 9,
  kQueryShard = 11,
  kTooManyClauses = 12,
  kCircuitBreaking = 13,
  kTooManyBuckets = 15,
  kTaskCancelled = 17,
  kCorruptIndex = 18,
  kIo = 19,
  kShardNotFound = 20,
  kUnsupportedOperation = 35,
  kIllegalState = 36,
  kAggregationExecution = 37,
  kNumberFormat = 38,
  kJsonParse = 39,
  kDiskFull = 45,
  kParse = 51,
  kScript = 53,
  kScriptHostRequired = 54,
  kRepository = 61,
  kWorkerThreadRequired = 72,
  kUnsupportedFormat = 75,
  kCpuLimit = 82,
};

// Fails a request, or one operation of a batch. It never leaves the engine: the C ABI translates it to a code and a
// message.
class Error final : public std::runtime_error {
 public:
  Error(ErrorCode code, const std::string& message) : std::runtime_error(message), code_(code) {}
  Error(ErrorCode code, const std::string& message, const Error& cause)
      : std::runtime_error(message), code_(code), cause_(std::make_shared<const Error>(cause)) {}

  ErrorCode code() const noexcept { return code_; }
  // Null if the error has no cause.
  const Error* cause() const noexcept { return cause_.get(); }

 private:
  ErrorCode code_;
  std::shared_ptr<const Error> cause_;
};

// The call would have to wait, for the disk or for the text library, and its thread is an event loop. It is no Error,
// because lenient queries and ignore_malformed ignore those.
struct WorkerThreadRequired final : std::exception {
  const char* what() const noexcept override { return "the call would block an event loop"; }
};

// Pages of a remote segment cannot be loaded. The shard is intact. It is no Error for the same reason.
struct RemoteFailure final : std::runtime_error {
  RemoteFailure(ErrorCode its_code, const std::string& message) : std::runtime_error(message), code(its_code) {}
  ErrorCode code;
};

[[noreturn]] inline void fail_corrupt(const std::string& reason) { throw Error(ErrorCode::kCorruptIndex, reason); }

[[noreturn]] inline void reject_argument(const std::string& reason) {
  throw Error(ErrorCode::kIllegalArgument, reason);
}

[[noreturn]] inline void fail_unsupported(const std::string& reason) {
  throw Error(ErrorCode::kUnsupportedOperation, reason);
}

// Fails a query for an invalid argument, which becomes the cause.
[[noreturn]] inline void reject_query(const std::string& reason) {
  throw Error(ErrorCode::kQueryShard, "failed to create query: " + reason, Error(ErrorCode::kIllegalArgument, reason));
}

}  // namespace diagon
