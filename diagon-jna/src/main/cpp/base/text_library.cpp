#include "base/text_library.h"

#include <atomic>

#include "base/cancellation.h"
#include "base/error.h"

namespace diagon::text_library {
namespace {

std::atomic<diagon_text_library> host_library{nullptr};

}  // namespace

void set(diagon_text_library library) noexcept { host_library = library; }

bool is_set() noexcept { return host_library != nullptr; }

v1::TextResponse call(const v1::TextRequest& request) {
  if (!is_set()) throw Error(ErrorCode::kIllegalState, "the engine has no text library");
  if (!request.has_close()) CancellationScope::check();
  const std::string bytes = request.SerializeAsString();
  v1::TextResponse response;
  if (host_library.load()(reinterpret_cast<const uint8_t*>(bytes.data()), static_cast<int64_t>(bytes.size()),
                          &response) != DIAGON_OK)
    throw std::runtime_error("the text library has not answered");
  if (response.has_failure()) fail(response.failure());
  return response;
}

void fail(const v1::Failure& failure) {
  const auto code = static_cast<ErrorCode>(failure.code());
  if (code == ErrorCode::kWorkerThreadRequired) throw WorkerThreadRequired();
  throw Error(code, failure.reason());
}

bool matches(const std::string& pattern, std::string_view text) {
  v1::TextRequest request;
  request.mutable_match()->set_pattern(pattern);
  request.mutable_match()->set_text(std::string(text));
  return call(request).matches();
}

}  // namespace diagon::text_library
