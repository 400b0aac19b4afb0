#include "query/script/script.h"
#include <array>
#include "query/script/script_call.h"

namespace diagon {
namespace {

thread_local diagon_script_host host = nullptr;

v1::ScriptField without_name(const v1::Script& script) {
  v1::ScriptField field;
  *field.mutable_script() = script;
  return field;
}

void call_host(ScriptCall& call) {
  require_script_host();
  if (host(&call) != DIAGON_OK) throw Error(ErrorCode::kScript, "script failed");
}

}  // namespace

void set_script_host(diagon_script_host next) noexcept { host = next; }

bool has_script_host() noexcept { return host != nullptr; }

void require_script_host() {
  if (host == nullptr) throw Error(ErrorCode::kScriptHostRequired, "scripts can not run here");
}

Script::Script(const v1::ScriptField& field, const QueryContext& context)
    : context_(context), encoded_(field.SerializeAsString()) {
  if (context.checks_scripts) open();
}

Script::Script(const v1::Script& script, const QueryContext& context) : Script(without_name(script), context) {}

void Script::open() const {
  if (handle_) return;
  ScriptCall call(context_, 0, {});
  call.operation = DIAGON_SCRIPT_OPEN;
  call.script = encoded_.data();
  call.script_length = static_cast<int64_t>(encoded_.size());
  call_host(call);
  handle_ = call.handle;
  needs_scores_ = call.needs_scores != 0;
}

void Script::invoke(int64_t operation, ScriptCall& call) const {
  open();
  call.operation = operation;
  call.handle = *handle_;
  call_host(call);
  constexpr uint64_t kSmallDocumentBytes = 256;
  const auto documents = static_cast<uint64_t>(call.count);
  if (documents >= kSmallScriptBlock)
    block_size_ = call.reserved_bytes() <= kSmallDocumentBytes * documents ? DIAGON_SCRIPT_BLOCK : kSmallScriptBlock;
}

bool Script::needs_scores() const {
  open();
  return needs_scores_;
}

void Script::run_blocks(size_t segment, std::span<const uint32_t> docs, const double* scores, const uint32_t* buckets,
                        double* out) const {
  for (size_t from = 0, count; from < docs.size(); from += count) {
    count = std::min(block_size_, docs.size() - from);
    ScriptCall call(context_, segment, docs.subspan(from, count));
    if (scores != nullptr) call.scores = scores + from;
    if (buckets != nullptr) call.buckets = buckets + from;
    if (out != nullptr) call.numbers = out + from;
    invoke(DIAGON_SCRIPT_RUN, call);
  }
}

void Script::numbers(size_t segment, std::span<const uint32_t> docs, const double* scores, double* out) const {
  run_blocks(segment, docs, scores, nullptr, out);
}

std::vector<double> Script::evaluate(std::span<const double> arguments, size_t width) const {
  static constexpr std::array<uint32_t, DIAGON_SCRIPT_BLOCK> kNoDocuments{};
  std::vector<double> results(arguments.size() / width);
  for (size_t from = 0; from < results.size(); from += DIAGON_SCRIPT_BLOCK) {
    const size_t count = std::min<size_t>(DIAGON_SCRIPT_BLOCK, results.size() - from);
    ScriptCall call(context_, 0, {kNoDocuments.data(), count});
    call.arguments = arguments.subspan(from * width, count * width);
    call.numbers = results.data() + from;
    invoke(DIAGON_SCRIPT_RUN, call);
  }
  return results;
}

void Script::map(size_t segment, std::span<const uint32_t> docs, const double* scores, const uint32_t* buckets) const {
  run_blocks(segment, docs, scores, buckets, nullptr);
}

v1::ScriptValues Script::values(size_t segment, std::span<const uint32_t> docs, const double* scores) const {
  ScriptCall call(context_, segment, docs);
  call.scores = scores;
  invoke(DIAGON_SCRIPT_RUN, call);
  return std::move(call.returned);
}

std::string Script::combine(uint32_t bucket) const {
  ScriptCall call(context_, 0, {});
  call.buckets = &bucket;
  invoke(DIAGON_SCRIPT_COMBINE, call);
  return call.returned.texts().empty() ? "" : call.returned.texts(0);
}

}  // namespace diagon
