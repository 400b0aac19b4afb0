#pragma once

#include <algorithm>
#include <string>
#include <unordered_set>
#include <vector>

#include "base/error.h"
#include "mapping/completion.h"
#include "mapping/completion_contexts.h"
#include "segment/write_buffer.h"

namespace diagon {

// The values of the current document. They are buffered, so that a document that fails to parse changes nothing.
struct WriteBuffer::ParsedDocument final : FieldSink {
  struct Text {
    const FieldDef* field;
    uint32_t document;  // index in `documents`
    std::string value;
  };
  struct Value {
    const FieldDef* field;
    uint32_t document;
    int64_t value;
  };
  struct Feature {
    const FieldDef* field;
    uint32_t document;
    std::string name;
    uint32_t frequency;
  };
  struct Completed {
    const FieldDef* field;
    uint32_t document;
    std::vector<std::string> contexts;
    std::string term;
  };
  struct Name {
    const FieldDef* field;
    uint32_t document;
  };
  struct Document {
    const NestedDef* nested;  // null: the document itself
    uint32_t parent;
  };
  std::vector<Document> documents;  // the document, and its nested documents in their order
  std::vector<Text> texts, terms;
  std::vector<Value> numbers;
  std::vector<Feature> features;
  std::vector<Completed> completions;
  int64_t documents_for = 1;  // _doc_count
  std::vector<const FieldDef*> ignored_fields;
  size_t text_count = 0, term_count = 0;
  TokenStream tokens;
  std::vector<Name> named_fields;  // to be listed in _field_names

  void clear() {
    documents.assign(1, {nullptr, 0});
    current_ = 0;
    text_count = term_count = 0;
    numbers.clear();
    features.clear();
    completions.clear();
    documents_for = 1;
    feature_keys_.clear();
    ignored_fields.clear();
    named_fields.clear();
  }
  void text(const FieldDef& field, std::string_view value) override {
    for_each_document(field, [&](uint32_t document) { put(texts, text_count, field, document, value); });
  }
  void term(const FieldDef& field, std::string_view value) override {
    for_each_document(field, [&](uint32_t document) { put(terms, term_count, field, document, value); });
  }
  void number(const FieldDef& field, int64_t value) override {
    for_each_document(field, [&](uint32_t document) { numbers.push_back({&field, document, value}); });
  }
  bool feature(const FieldDef& field, std::string_view name, uint32_t frequency) override {
    std::string key = std::to_string(field.number) + ' ' + std::to_string(current_) + ' ' + std::string(name);
    if (!feature_keys_.insert(std::move(key)).second) return false;
    for_each_document(field, [&](uint32_t document) {
      features.push_back({&field, document, std::string(name), frequency});
    });
    return true;
  }
  void exists(const FieldDef& field) override {
    for_each_document(field, [&](uint32_t document) { named_fields.push_back({&field, document}); });
  }
  void doc_count(int64_t count) override { documents_for = count; }
  void completion(const FieldDef& field, const std::vector<std::string>& contexts, std::string_view term) override {
    for_each_document(field, [&](uint32_t document) {
      completions.push_back({&field, document, contexts, std::string(term)});
    });
  }
  // Adds the terms of completion fields with contexts, after the document is parsed: a context may be a value of
  // another field.
  void add_completions(bool acknowledged) {
    for (auto& [field, document, contexts, term] : completions) {
      for (size_t i = 0; i < field->contexts.size(); ++i) {
        if (!field->contexts[i].path().empty()) add_contexts(field->contexts[i], context_byte(i), document, contexts);
      }
      std::sort(contexts.begin(), contexts.end());
      contexts.erase(std::unique(contexts.begin(), contexts.end()), contexts.end());
      if (contexts.empty() && !acknowledged)
        throw Error(ErrorCode::kIllegalArgument,
                    "Contexts are mandatory in context enabled completion field [" + field->name + "]");
      for (const std::string& context : contexts) {
        if (context.size() + term.size() >= kMaxTermBytes) fail_immense_term(*field);
        put(terms, term_count, *field, document, context + Completion::kContextEnd + term);
      }
    }
  }
  void ignored(const FieldDef& field) override { ignored_fields.push_back(&field); }
  void begin_nested(const NestedDef& nested) override {
    documents.push_back({&nested, current_});
    current_ = static_cast<uint32_t>(documents.size() - 1);
  }
  void end_nested() override { current_ = documents[current_].parent; }

 private:
  static void put(std::vector<Text>& list, size_t& count, const FieldDef& field, uint32_t document,
                  std::string_view value) {
    if (count == list.size()) list.emplace_back();
    list[count].field = &field;
    list[count].document = document;
    list[count].value.assign(value);
    ++count;
  }

  // Adds the values that the document has in the field of the context.
  void add_contexts(const v1::CompletionContext& context, char first, uint32_t document,
                    std::vector<std::string>& contexts) const {
    auto is_source = [&](const auto& value) {
      return value.document == document && value.field->name == context.path();
    };
    for (size_t i = 0; i < term_count; ++i) {
      if (is_source(terms[i])) contexts.push_back(first + terms[i].value);
    }
    for (size_t i = 0; i < text_count; ++i) {
      if (is_source(texts[i])) contexts.push_back(first + texts[i].value);
    }
    for (const Value& number : numbers) {
      if (is_source(number)) contexts.push_back(first + context_of(context, *number.field, number.value));
    }
  }

  // Calls f with each document that gets the current value of the field.
  template <typename F>
  void for_each_document(const FieldDef& field, F&& f) const {
    if (field.nested == nullptr) {
      f(0);
      return;
    }
    uint32_t at = current_;
    while (at != 0 && documents[at].nested != field.nested) at = documents[at].parent;  // copy_to may lead outwards
    f(at);
    bool in_root = false;
    while (at != 0) {
      in_root |= documents[at].nested->include_in_root;
      if (!documents[at].nested->include_in_parent) break;
      f(at = documents[at].parent);
    }
    if (in_root && at != 0) f(0);
  }

  uint32_t current_ = 0;                          // index in `documents`
  std::unordered_set<std::string> feature_keys_;  // of the features that documents have
};

}  // namespace diagon
