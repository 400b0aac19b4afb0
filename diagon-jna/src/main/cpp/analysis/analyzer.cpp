#include "analysis/analyzer.h"

#include "analysis/library_tokens.h"
#include "analysis/registry.h"

namespace diagon {

void Analyzer::analyze(std::string_view text, TokenStream& out) const {
  if (analyze_natively(text, out)) return;
  if (const v1::Tokens* prepared = AnalysisScope::find(*this, text)) return decode_tokens(*prepared, text, out);
  v1::TextRequest request;
  add_text(*this, text, *request.mutable_tokenize()->add_texts());
  decode_tokens(AnalysisScope::call(registry_, request).tokens(0), text, out);
}

bool Analyzer::analyze_natively(std::string_view text, TokenStream& out) const {
  out.clear();
  return chain_ && chain_->analyze(text, out);
}

std::string Analyzer::normalize(std::string_view text) const {
  if (chain_) {
    if (auto normalized = chain_->normalize(text)) return std::move(*normalized);
  }
  v1::TextRequest request;
  add_text(*this, text, *request.mutable_normalize());
  return AnalysisScope::call(registry_, request).normalized();
}

}  // namespace diagon
