#include "search/search.h"

#include <google/protobuf/arena.h>

#include <array>
#include <map>
#include <optional>
#include <set>

#include "base/event_loop.h"
#include "query/compiler.h"
#include "query/complete_fields.h"
#include "query/knn_search.h"
#include "query/percolate/documents.h"
#include "query/profiler.h"
#include "query/script/script.h"
#include "search/event_loop_rules.h"
#include "search/fetcher.h"
#include "search/hybrid.h"
#include "search/prefetch.h"
#include "search/score_pages.h"
#include "search/searcher.h"
#include "search/security/restricted_snapshot.h"
#include "search/suggest/completion_suggester.h"
#include "search/suggest/spelling.h"
#include "search/usage.h"

namespace diagon {
namespace {

class Terms final : public QueryVisitor {
 public:
  void visit_term(const FieldDef& field, const std::string& term) override { found[field.name].insert(term); }
  void visit_phrase(const FieldDef& field, const std::vector<std::vector<std::string>>& terms,
                    const std::vector<uint32_t>&, uint32_t) override {
    for (const auto& alternatives : terms) found[field.name].insert(alternatives.begin(), alternatives.end());
  }
  void visit_spans(const FieldDef& field, const std::vector<std::string>& terms,
                   const std::shared_ptr<const PositionsQuery>&, uint32_t) override {
    found[field.name].insert(terms.begin(), terms.end());
  }
  // Scored by the boost alone, so their statistics are not needed.
  void visit_expansion(const FieldDef&, const std::vector<std::string>&) override {}

  std::map<std::string, std::set<std::string>> found;
};

v1::TermStatistics collect_statistics(const QueryContext& context, const v1::ShardSearchRequest& request) {
  Terms terms;
  Compiler compiler(context, true, &terms);
  if (request.has_query()) compiler.compile(request.query(), 1);
  for (const auto& rescore : request.rescores()) compiler.compile(rescore.query(), 1);
  v1::TermStatistics result;
  for (size_t i = 0; i < context.snapshot.segment_count(); ++i)
    result.set_max_doc(result.max_doc() + context.snapshot.segment(i).counted_docs());
  for (const auto& [name, texts] : terms.found) {
    v1::TermStatistics::Field& field = *result.add_fields();
    field.set_name(name);
    for (const std::string& text : texts) field.add_terms()->set_text(text);
    const FieldDef* definition = context.schema().find(name);  // null for _routing and _ignored
    const bool is_nested = definition != nullptr && definition->nested != nullptr;
    const Snapshot& snapshot = is_nested ? *context.snapshot.nested(definition->nested->path) : context.snapshot;
    for (size_t i = 0; i < snapshot.segment_count(); ++i) {
      const InvertedField* inverted = snapshot.segment(i).inverted(name);
      if (inverted == nullptr) continue;
      field.set_doc_count(field.doc_count() + inverted->doc_count);
      field.set_sum_total_term_freq(field.sum_total_term_freq() + inverted->sum_total_term_freq);
      field.set_sum_doc_freq(field.sum_doc_freq() + inverted->sum_doc_freq);
      for (auto& term : *field.mutable_terms()) {
        auto postings = inverted->find(term.text());
        if (!postings) continue;
        term.set_doc_freq(term.doc_freq() + postings->doc_freq);
        term.set_total_term_freq(term.total_term_freq() + postings->total_term_freq);
      }
    }
  }
  return result;
}

// Arena for the messages of one request. Its first block is on the stack.
//
// Never construct a message by a move from one of these, and move no repeated field from or to one. Such a move is
// noexcept but copies, so a refused allocation would end the process.
class MessageSpace {
 public:
  template <typename Message>
  Message& make() {
    return *google::protobuf::Arena::CreateMessage<Message>(&arena_);
  }
  template <typename Message>
  const Message& parse(std::string_view bytes) {
    auto& message = make<Message>();
    if (bytes.size() > INT32_MAX || !message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
      throw Error(ErrorCode::kIllegalArgument, "request is malformed, or nested too deeply");
    return message;
  }

 private:
  static google::protobuf::ArenaOptions options(char* block, size_t size) {
    google::protobuf::ArenaOptions options;
    options.initial_block = block;
    options.initial_block_size = size;
    options.max_block_size = 64 << 10;  // for pages with many hits
    // In a JVM, the library of protobuf would not call the engine's operator new.
    options.block_alloc = [](size_t bytes) { return ::operator new(bytes); };
    options.block_dealloc = [](void* memory, size_t) { ::operator delete(memory); };
    return options;
  }

  alignas(8) std::array<char, 8192> first_;
  google::protobuf::Arena arena_{options(first_.data(), first_.size())};
};

// Reports invalid values with the error type and text that OpenSearch uses.
template <typename F>
auto reporting_query_errors(F&& f) {
  try {
    return f();
  } catch (const Error& error) {
    switch (error.code()) {
      case ErrorCode::kQueryShard: {
        // Causes do not pass the ABI, so this reports the root cause of a malformed document.
        const Error* cause = error.cause();
        if (cause == nullptr || cause->code() != ErrorCode::kMapperParsing) throw;
        const ErrorCode inner = (cause->cause() == nullptr ? cause : cause->cause())->code();
        throw Error(inner == ErrorCode::kParsing || inner == ErrorCode::kParse ? inner : cause->code(), cause->what());
      }
      case ErrorCode::kNumberFormat:
      case ErrorCode::kMapperParsing:
      case ErrorCode::kIllegalState: reject_query(error.what());
      default: throw;
    }
  }
}

// The views of restricted users and of given documents are not thread-safe. Scripts need the host of their thread. An
// event loop must not wait for a helper that reads the disk.
bool may_have_helpers(const v1::ShardSearchRequest& request) {
  return request.restriction().empty() && request.documents().empty() && !has_script_host() &&
         !EventLoop::is_current() && !request.profile() && request.terminate_after() == 0;
}

void run_query(const Snapshot& shard, const QueryContext& context, const v1::ShardSearchRequest& request,
               uint32_t ordinal, v1::ShardSearchResponse& response) {
  for (const std::string& field : request.complete_fields()) require_all_values(context, field);
  Profiler* const profiler = context.profiler;
  if (request.hybrid_depth() > 0) {
    auto run = [&] { search_hybrid(context, request, ordinal, response); };
    return profiler != nullptr ? profiler->run("hybrid", run) : run();
  }
  if (try_page_by_score(shard, context, request, ordinal, response)) return;
  const auto start = std::chrono::steady_clock::now();
  ShardSearcher searcher(context, request, ordinal);
  const std::chrono::nanoseconds compiling = std::chrono::steady_clock::now() - start;
  search_usage.compile_nanos += compiling.count();
  if (may_have_helpers(request) && context.knn_results->empty()) searcher.allow_helpers(compiling);
  if (profiler != nullptr)
    profiler->run(searcher.collector_name(), [&] { searcher.run(response); });
  else
    searcher.run(response);
}

EncodedDocuments run_fetch(const Snapshot& shard, const QueryContext& context, const v1::FetchSpec& spec,
                           std::span<const uint32_t> docs) {
  EncodedDocuments fetched;
  auto phase = [&](const QueryContext& attempt) { fetched = fetch_documents(attempt, spec, docs); };
  reporting_query_errors([&] { fetch_with_prefetch(shard, context, docs, spec.source(), std::ref(phase)); });
  return fetched;
}

// Whether a document matches the query. Sets in_time to false after a timeout.
bool has_match(const QueryContext& context, const v1::Query& query, bool& in_time) {
  v1::ShardSearchRequest request;
  *request.mutable_query() = query;
  request.set_terminate_after(1);
  request.set_track_total_hits_up_to(1);
  v1::ShardSearchResponse response;
  ShardSearcher(context, request, 0).run(response);
  in_time &= !response.timed_out();
  return response.top_hits().total_hits() > 0;
}

bool has_suggesters(const v1::ShardSearchRequest& request) {
  return !request.suggesters().empty() || !request.term_suggesters().empty() || !request.phrase_suggesters().empty() ||
         !request.collate_queries().empty();
}

// Returns false after a timeout.
bool run_suggesters(const QueryContext& context, const v1::ShardSearchRequest& request,
                    v1::ShardSearchResponse& response) {
  bool in_time = true;
  for (const auto& suggester : request.suggesters())
    in_time &= suggest(context, suggester, *response.add_suggestions());
  for (const auto& suggester : request.term_suggesters())
    in_time &= suggest_terms(context, suggester, *response.add_corrections());
  for (const auto& suggester : request.phrase_suggesters())
    in_time &= suggest_phrases(context, suggester, *response.add_corrections());
  reporting_query_errors([&] {
    for (const auto& query : request.collate_queries())
      response.add_collate_matches(has_match(context, query, in_time));
  });
  return in_time;
}

}  // namespace

void search(const Snapshot& snapshot, std::string_view bytes, uint32_t ordinal, int64_t timeout_millis,
            const volatile int32_t* cancelled, const Answer& answer) {
  leave_unless_simple_search(bytes);
  const SearchingThread searching;
  search_usage = {};
  const SearchUsage before = thread_usage();
  const int64_t start = clock_nanos(CLOCK_MONOTONIC);
  MessageSpace messages;
  const auto& request = messages.parse<v1::ShardSearchRequest>(bytes);
  MemoryBudget memory(request.memory_limit_bytes());
  Deadline deadline(timeout_millis, cancelled);
  const auto view = restrict_snapshot(snapshot, request.restriction());
  const QueryContext of_shard{*view,
                              request.now_millis(),
                              request.has_statistics() ? &request.statistics() : nullptr,
                              request.max_buckets(),
                              &memory,
                              &deadline};
  std::unique_ptr<PercolatedDocuments> given;
  if (!request.documents().empty()) given = std::make_unique<PercolatedDocuments>(of_shard, request.documents());
  QueryContext context = given != nullptr ? given->context() : of_shard;
  context.query = &request.query();
  context.search = &request;
  context.derived = &request.derived();
  context.rules = &request.rules();
  context.checks_scripts = true;
  KnnResults knn_results;
  context.knn_results = &knn_results;
  if (!request.fetch().script_fields().empty()) require_script_host();  // before the search, which would run twice
  auto& response = messages.make<v1::ShardSearchResponse>();
  std::optional<Profiler> profiler;
  if (request.profile()) context.profiler = &profiler.emplace(*response.mutable_profile());
  auto query_phase = [&](const QueryContext& attempt) {
    if (!profiler) response.Clear();
    run_query(snapshot, attempt, request, ordinal, response);
  };
  reporting_query_errors([&] { query_with_prefetch(snapshot, context, request, std::ref(query_phase)); });
  context.profiler = nullptr;
  bool in_time = !deadline.was_noticed();
  if (request.has_alias_filter() && has_suggesters(request)) {
    const auto aliases = restrict_to_aliases(snapshot, request);
    QueryContext of_aliases{*aliases, request.now_millis(), nullptr, 0, &memory, &deadline};
    of_aliases.derived = context.derived;
    in_time &= run_suggesters(of_aliases, request, response);
  } else {
    in_time &= run_suggesters(context, request, response);
  }
  response.set_timed_out(!in_time);
  search_usage.query_nanos = clock_nanos(CLOCK_MONOTONIC) - start;
  std::string head;
  EncodedDocuments fetched;
  if (request.has_fetch()) {
    const auto& hits = response.top_hits().docs();
    std::span<const uint32_t> docs(hits.data(), static_cast<size_t>(hits.size()));
    if (request.fetch_to() > 0) docs = docs.first(std::min<size_t>(request.fetch_to(), docs.size()));
    docs = docs.subspan(std::min<size_t>(request.fetch_from(), docs.size()));
    fetched = run_fetch(snapshot, context, request.fetch(), docs);
    // The fetch phase gets the documents that did not fit. With fetch_to, many shards answer, and most of their hits
    // are not on the page. So they return no large documents, unless the shards take turns, as in an export.
    const bool takes_turns = request.fetch_to() < request.size() && !request.sort().empty() && request.sort(0).doc();
    if (request.fetch_to() > 0 && !takes_turns && fetched.count < docs.size())
      fetched = {};
    else
      append_field_head(v1::ShardSearchResponse::kFetchedFieldNumber, fetched.bytes.size(), head);
    search_usage.fetch_nanos = clock_nanos(CLOCK_MONOTONIC) - start - search_usage.query_nanos;
  }
  answer(response, {head, fetched.bytes});
  // The CPU clock costs a system call, a tenth of the shortest searches. These have had no time to wait.
  constexpr int64_t kShortNanos = 100'000;
  const int64_t elapsed = clock_nanos(CLOCK_MONOTONIC) - start;
  add_usage(before, elapsed < kShortNanos ? thread_usage(before.cpu_nanos + elapsed) : thread_usage());
}

void fetch(const Snapshot& snapshot, std::string_view bytes, const uint32_t* docs, size_t count,
           const volatile int32_t* cancelled, const Answer& answer) {
  leave_unless_simple_fetch(bytes);
  MessageSpace messages;
  const auto& spec = messages.parse<v1::FetchSpec>(bytes);
  MemoryBudget memory;
  Deadline deadline(0, cancelled);
  const auto view = restrict_snapshot(snapshot, spec.restriction());
  QueryContext context{*view, spec.now_millis(), spec.has_statistics() ? &spec.statistics() : nullptr,
                       0,     &memory,           &deadline};
  KnnResults knn_results;
  context.knn_results = &knn_results;
  context.derived = &spec.derived();
  context.rules = &spec.rules();
  answer(v1::ShardFetchResponse(), {run_fetch(snapshot, context, spec, {docs, count}).bytes});
}

void statistics(const Snapshot& snapshot, std::string_view bytes, const Answer& answer) {
  MessageSpace messages;
  const auto& request = messages.parse<v1::ShardSearchRequest>(bytes);
  MemoryBudget memory(request.memory_limit_bytes());
  Deadline deadline;
  const auto view = restrict_snapshot(snapshot, request.restriction());
  QueryContext context{*view, request.now_millis(), nullptr, 0, &memory, &deadline};
  context.rules = &request.rules();
  answer(reporting_query_errors([&] { return collect_statistics(context, request); }), {});
}

namespace {

template <typename F>
std::string bytes_of(F&& f) {
  std::string bytes;
  f([&bytes](const google::protobuf::MessageLite& message, EncodedFields more) {
    bytes = message.SerializeAsString();
    for (std::string_view part : more) bytes += part;
  });
  return bytes;
}

}  // namespace

std::string search(const Snapshot& snapshot, std::string_view request, uint32_t ordinal, int64_t timeout_millis,
                   const volatile int32_t* cancelled) {
  return bytes_of([&](const Answer& answer) { search(snapshot, request, ordinal, timeout_millis, cancelled, answer); });
}

std::string fetch(const Snapshot& snapshot, std::string_view spec, const uint32_t* docs, size_t count) {
  return bytes_of([&](const Answer& answer) { fetch(snapshot, spec, docs, count, nullptr, answer); });
}

std::string statistics(const Snapshot& snapshot, std::string_view request) {
  return bytes_of([&](const Answer& answer) { statistics(snapshot, request, answer); });
}

}  // namespace diagon
