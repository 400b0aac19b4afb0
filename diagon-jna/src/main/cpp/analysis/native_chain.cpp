#include "analysis/native_chain.h"

#include <algorithm>
#include <charconv>

#include "analysis/filters.h"
#include "analysis/porter_stemmer.h"
#include "analysis/tokenizers.h"

namespace diagon {

// Builds a chain from the settings. Each method returns false if its part is not native.
class ChainBuilder {
 public:
  using Component = v1::AnalysisComponent;
  using Components = google::protobuf::RepeatedPtrField<Component>;

  explicit ChainBuilder(const v1::AnalysisSettings& settings) : settings_(settings) {}

  // Names are searched one by one. So the library gets larger settings, under its limit of time.
  static bool are_few(const v1::AnalysisSettings& all) {
    constexpr int kMaxComponents = 1000;
    return all.analyzers_size() + all.normalizers_size() + all.tokenizers_size() + all.token_filters_size() <=
           kMaxComponents;
  }

  // The definition with this name. Without one, the name is that of a built-in type.
  static Component named(const Components& defined, const std::string& name) {
    if (auto found = std::ranges::find(defined, name, &Component::name); found != defined.end()) return *found;
    Component built_in;
    built_in.set_type(name);
    return built_in;
  }

  bool analyzer(const Component& definition) {
    const std::string& type = definition.type();
    if (definition.name().starts_with('_') || definition.name() == "default_index") return false;
    if (type.empty() || type == "custom") {
      const v1::StringList* name = parameter(definition, "tokenizer");
      return has_only(definition, {"tokenizer", "filter"}) && name != nullptr && is_text(*name) &&
             tokenizer(named(settings_.tokenizers(), name->values(0))) && filters(definition);
    }
    if (type == "keyword" || type == "whitespace") return tokenizer(definition);
    if (type == "simple") return has_only(definition, {}) && start(letter_tokens) && lower_case();
    if (!has_only(definition, {"stopwords"})) return false;
    if (type == "standard" || type == "default")
      return start(standard_tokens) && lower_case() && (definition.parameters().empty() || stop(definition));
    if (type == "stop") return start(letter_tokens) && lower_case() && stop(definition);
    return type == "english" && start(standard_tokens) && add(remove_possessives) && lower_case() && stop(definition) &&
           stem();
  }

  bool normalizer(const Component& definition) {
    start(keyword_token);
    if (definition.name().empty()) return definition.type() == "lowercase" && lower_case();
    return (definition.type().empty() || definition.type() == "custom") && has_only(definition, {"filter"}) &&
           filters(definition) && chain.filters_.size() == (chain.lowercases_ ? 1u : 0u);
  }

  bool tokenizer(const Component& definition) {
    const std::string& type = definition.type();
    return has_only(definition, {}) && start(type == "standard"     ? standard_tokens
                                             : type == "whitespace" ? whitespace_tokens
                                             : type == "keyword"    ? keyword_token
                                             : type == "letter"     ? letter_tokens
                                                                    : nullptr);
  }

  bool filter(const Component& definition) {
    const std::string& type = definition.type();
    if (type == "lowercase") return has_only(definition, {}) && lower_case();
    if (type == "porter_stem") return has_only(definition, {}) && stem();
    if (type == "stop") return has_only(definition, {"stopwords"}) && stop(definition);
    const uint32_t min = gram_size(definition, "min_gram"), max = gram_size(definition, "max_gram");
    return type == "edge_ngram" && has_only(definition, {"min_gram", "max_gram"}) && min > 0 && max >= min &&
           add([min, max](TokenStream& tokens) { return make_edge_ngrams(tokens, min, max); });
  }

  NativeChain chain;

 private:
  static const v1::StringList* parameter(const Component& definition, const std::string& name) {
    auto found = definition.parameters().find(name);
    return found == definition.parameters().end() ? nullptr : &found->second;
  }
  static bool is_text(const v1::StringList& value) { return !value.is_array() && value.values_size() == 1; }
  static bool has_only(const Component& definition, std::initializer_list<std::string_view> names) {
    return std::all_of(definition.parameters().begin(), definition.parameters().end(),
                       [&](const auto& given) { return std::ranges::count(names, given.first) > 0; });
  }
  // Returns 0 if the size is missing or unusual.
  static uint32_t gram_size(const Component& definition, const std::string& name) {
    const v1::StringList* value = parameter(definition, name);
    if (value == nullptr || !is_text(*value)) return 0;
    const std::string& digits = value->values(0);
    uint8_t size = 0;
    const char* end = digits.data() + digits.size();
    return std::from_chars(digits.data(), end, size).ptr == end ? size : 0;
  }

  bool start(bool (*tokenize)(std::string_view, TokenStream&)) { return (chain.tokenizer_ = tokenize) != nullptr; }
  bool add(std::function<bool(TokenStream&)> step) {
    chain.filters_.push_back(std::move(step));
    return true;
  }
  bool stem() {
    chain.changed_bytes_ += 2;  // "biliti" becomes "ble"
    return add(stem_by_porter);
  }
  bool lower_case() {
    chain.lowercases_ = true;
    return add(make_lower_case);
  }

  bool filters(const Component& definition) {
    constexpr int kMaxFilters = 8;  // a longer chain needs the library's limit of time
    const v1::StringList* names = parameter(definition, "filter");
    return names == nullptr ||
           (names->values_size() <= kMaxFilters && std::ranges::all_of(names->values(), [&](const std::string& name) {
              return filter(named(settings_.token_filters(), name));
            }));
  }

  bool stop(const Component& definition) {
    const v1::StringList* given = parameter(definition, "stopwords");
    constexpr int64_t kMaxCopiedWords = 20'000;  // each analyzer has its own set
    if (given != nullptr && int64_t{given->values_size()} * settings_.analyzers_size() > kMaxCopiedWords) return false;
    auto words = std::make_shared<StopWords>(given == nullptr ? english_stop_words() : StopWords());
    for (int i = 0; given != nullptr && i < given->values_size(); ++i) {
      const std::string& word = given->values(i);
      if (word == "_english_")
        words->insert(english_stop_words().begin(), english_stop_words().end());
      else if (given->is_array() && !word.starts_with('_'))
        words->insert(word);
      else
        return false;
    }
    return add([words](TokenStream& tokens) { return remove_stop_words(tokens, *words); });
  }

  const v1::AnalysisSettings& settings_;
};

std::optional<NativeChain> NativeChain::of(const v1::AnalyzerName& name, const v1::AnalysisSettings& settings) {
  ChainBuilder builder(settings);
  const bool is_native = ChainBuilder::are_few(settings) && name.shingle_size() <= 1 && name.max_prefix() == 0 &&
                         name.collation().empty() &&
                         (name.is_normalizer() ? builder.normalizer(builder.named(settings.normalizers(), name.name()))
                                               : builder.analyzer(builder.named(settings.analyzers(), name.name())));
  return is_native ? std::optional(std::move(builder.chain)) : std::nullopt;
}

bool NativeChain::supports_all(const v1::AnalysisSettings& settings) {
  auto all = [&](const ChainBuilder::Components& defined, bool (ChainBuilder::*build)(const v1::AnalysisComponent&)) {
    return std::ranges::all_of(defined, [&](const auto& one) { return (ChainBuilder(settings).*build)(one); });
  };
  return ChainBuilder::are_few(settings) && settings.char_filters().empty() &&
         all(settings.tokenizers(), &ChainBuilder::tokenizer) && all(settings.token_filters(), &ChainBuilder::filter) &&
         all(settings.analyzers(), &ChainBuilder::analyzer) && all(settings.normalizers(), &ChainBuilder::normalizer);
}

bool NativeChain::analyze(std::string_view text, TokenStream& out) const {
  return tokenizer_(out.keep(text), out) &&
         std::ranges::all_of(filters_, [&](const auto& filter) { return filter(out); });
}

std::optional<std::string> NativeChain::normalize(std::string_view text) const {
  return lowercases_ ? lower_case_of(text) : std::string(text);
}

bool NativeChain::splits_at_spaces() const noexcept { return tokenizer_ != keyword_token; }

bool NativeChain::keeps_words() const noexcept {
  return splits_at_spaces() && tokenizer_ != letter_tokens && filters_.size() == (lowercases_ ? 1u : 0u);
}

std::string_view NativeChain::literal_prefix(std::string_view term) const noexcept {
  return term.substr(0, term.size() > changed_bytes_ ? term.size() - changed_bytes_ : 1);
}

}  // namespace diagon
