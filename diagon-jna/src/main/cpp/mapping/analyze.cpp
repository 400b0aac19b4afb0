#include "mapping/analyze.h"

#include "base/error.h"
#include "base/text_library.h"
#include "base/utf8.h"

namespace diagon {
namespace {

constexpr size_t kMaxTokens = 10'000;
constexpr size_t kMaxTokenBytes = 32 << 20;

// Returns null if the request names no mapped field.
const FieldDef* field_of(const v1::AnalyzeRequest& request, const Schema* schema) {
  if (request.field().empty()) return nullptr;
  if (schema == nullptr) reject_argument("analysis based on a specific field requires an index");
  const FieldDef* field = schema->find(request.field());
  if (field == nullptr || field->is_text() || field->is_keyword() || field->type == v1::COMPLETION) return field;
  reject_argument("Can't process field [" + request.field() +
                  "], Analysis requests are only supported on tokenized fields");
}

// Returns false if the library has to answer, which also reports too many tokens.
bool add_native_tokens(const v1::AnalyzeRequest& request, const Analyzer& analyzer, uint32_t gap,
                       v1::AnalyzeResponse& response) {
  const size_t max_tokens = request.max_token_count() == 0 ? kMaxTokens : request.max_token_count();
  size_t token_bytes = 0;
  TokenStream tokens;
  uint32_t position = UINT32_MAX, offset = 0;
  for (const std::string& text : request.texts()) {
    if (!analyzer.analyze_natively(text, tokens) || response.tokens_size() + tokens.size() > max_tokens) return false;
    const Utf16Offsets lengths(text);
    for (size_t i = 0; i < tokens.size(); ++i) {
      const Token& token = tokens[i];
      if ((token_bytes += token.text.size()) > kMaxTokenBytes)
        AnalysisLimits::exceeded("bytes of tokens to show", kMaxTokenBytes);
      auto* out = response.add_tokens();
      out->set_text(std::string(token.text));
      out->set_start_offset(offset + lengths.at(token.start));
      out->set_end_offset(offset + lengths.at(token.end));
      out->set_type(token.type);
      out->set_position(position += token.position_increment);
      out->set_position_length(token.position_length);
    }
    position += tokens.final_increment + gap;
    offset += lengths.total() + 1;
  }
  return true;
}

}  // namespace

v1::AnalyzeResponse analyze(const v1::AnalyzeRequest& request, const Schema* schema) {
  const AnalyzerRegistry built_in{v1::AnalysisSettings()};
  const AnalyzerRegistry& registry = schema == nullptr ? built_in : schema->analyzers();
  v1::TextRequest call;
  if (request.tokenizer().empty() && request.filters().empty() && request.char_filters().empty()) {
    const bool is_named = !request.analyzer().empty() || !request.normalizer().empty();
    const FieldDef* field = is_named ? nullptr : field_of(request, schema);
    const Analyzer* analyzer = !request.analyzer().empty()     ? registry.find(request.analyzer())
                               : !request.normalizer().empty() ? nullptr
                               : field == nullptr           ? registry.find(schema == nullptr ? "standard" : "default")
                               : field->analyzer != nullptr ? field->analyzer
                               : field->normalizer != nullptr ? field->normalizer
                                                              : registry.find("keyword");
    if (analyzer != nullptr) {
      const uint32_t gap = field != nullptr    ? (field->is_text() ? field->position_increment_gap : 0)
                           : schema == nullptr ? 0
                                               : analyzer->description().position_increment_gap();
      v1::AnalyzeResponse response;
      if (!request.explain() && add_native_tokens(request, *analyzer, gap, response)) return response;
      *call.mutable_analyzer() = analyzer->name();
      call.set_position_increment_gap(gap);
    }
  }
  if (schema != nullptr) call.set_analysis(registry.library_handle());
  *call.mutable_analyze() = request;
  return std::move(*text_library::call(call).mutable_analyzed());
}

}  // namespace diagon
