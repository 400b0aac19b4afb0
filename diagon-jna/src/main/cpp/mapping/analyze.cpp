#include "mapping/analyze.h"

#include "base/error.h"
#include "base/utf8.h"

namespace diagon {
namespace {

constexpr size_t kMaxTokens = 10'000;
constexpr size_t kMaxTokenBytes = 32 << 20;

std::shared_ptr<const Analyzer> borrowed(const Analyzer* analyzer) {
  return {std::shared_ptr<const Analyzer>(), analyzer};  // owned by the registry
}

std::shared_ptr<const Analyzer> choose(const v1::AnalyzeRequest& request, const Schema* schema,
                                       const AnalyzerRegistry& registry) {
  auto named = [&](const std::string& name) {
    try {
      return registry.analyzer(name);
    } catch (const Error&) {
      throw Error(ErrorCode::kIllegalArgument, "failed to find global analyzer [" + name + "]");
    }
  };
  if (!request.analyzer().empty()) return borrowed(named(request.analyzer()));
  if (!request.normalizer().empty()) return borrowed(registry.normalizer(request.normalizer()));
  if (!request.tokenizer().empty() || !request.filters().empty() || !request.char_filters().empty()) {
    return registry.assemble(request.tokenizer().empty() ? "keyword" : request.tokenizer(),
                             {request.filters().begin(), request.filters().end()},
                             {request.char_filters().begin(), request.char_filters().end()});
  }
  if (!request.field().empty() && schema != nullptr) {
    const FieldDef* field = schema->find(request.field());
    if (field != nullptr && field->is_text()) return borrowed(field->analyzer);
    if (field != nullptr && field->is_keyword())
      return field->normalizer != nullptr ? borrowed(field->normalizer) : borrowed(named("keyword"));
    if (field != nullptr) {
      throw Error(ErrorCode::kIllegalArgument, "Can't process field [" + request.field() +
                                                   "], Analysis requests are only supported on tokenized fields");
    }
  }
  return borrowed(named("default"));
}

}  // namespace

v1::AnalyzeResponse analyze(const v1::AnalyzeRequest& request, const Schema* schema) {
  std::unique_ptr<AnalyzerRegistry> request_registry;
  const v1::AnalysisSettings& definitions = request.definitions();
  bool defines = definitions.tokenizers_size() + definitions.token_filters_size() + definitions.char_filters_size() > 0;
  if (schema == nullptr)
    request_registry = std::make_unique<AnalyzerRegistry>(definitions);
  else if (defines)
    request_registry = std::make_unique<AnalyzerRegistry>(schema->analyzers(), definitions);
  const AnalyzerRegistry& registry = request_registry ? *request_registry : schema->analyzers();
  const size_t max_tokens = request.max_token_count() == 0 ? kMaxTokens : request.max_token_count();
  size_t token_bytes = 0;  // bytes of token text in the response
  auto analyzer = choose(request, schema, registry);
  v1::AnalyzeResponse response;
  TokenStream tokens;
  int64_t position = -1;
  uint32_t offset = 0;
  for (const std::string& text : request.texts()) {
    if (&text != &request.texts(0)) position += 100;
    try {
      analyzer->analyze(text, tokens);
    } catch (const Error&) {
      if (tokens.size() <= max_tokens) throw;  // otherwise the analysis stopped because of too many tokens
    }
    if (response.tokens_size() + tokens.size() > max_tokens) {
      throw Error(ErrorCode::kIllegalArgument,
                  "The number of tokens produced by calling _analyze has exceeded the allowed maximum of [" +
                      std::to_string(max_tokens) +
                      "]. This limit can be set by changing the [index.analyze.max_token_count] index level setting.");
    }
    const Utf16Offsets lengths(text);
    for (size_t i = 0; i < tokens.size(); ++i) {
      const Token& token = tokens[i];
      if ((token_bytes += token.text.size()) > kMaxTokenBytes)
        AnalysisLimits::exceeded("bytes of tokens to show", kMaxTokenBytes);
      position += token.position_increment;
      auto* out = response.add_tokens();
      out->set_text(std::string(token.text));
      out->set_start_offset(offset + lengths.at(token.start));
      out->set_end_offset(offset + lengths.at(token.end));
      out->set_type(token.type);
      out->set_position(static_cast<uint32_t>(position));
      out->set_position_length(token.position_length);
    }
    offset += lengths.total() + 1;
  }
  return response;
}

}  // namespace diagon
