#pragma once

#include <deque>
#include <span>
#include <string>
#include <vector>
#include "diagon/diagon.h"
#include "query/context.h"

namespace diagon {

// One call of the script host. Decodes the columns that the host asks for, and owns them until the call ends.
class ScriptCall final : public diagon_script_call {
 public:
  ScriptCall(const QueryContext& context, size_t segment, std::span<const uint32_t> docs);
  ScriptCall(const ScriptCall&) = delete;
  ~ScriptCall() { context_.memory->release(reserved_); }

  // Returns an encoded FetchedDocument with one stored field.
  using StoredFieldReader = std::string (*)(const QueryContext& context, const std::string& field, uint32_t doc);

  // Fails with kIllegalArgument if the field has no doc values that scripts can read. A name may also have two lines:
  // ..type or ..stored, and a field. Stored values and sources are valid until the next read of either.
  diagon_script_column read(const std::string& field, uint32_t from, uint32_t length, StoredFieldReader read_stored);

  uint64_t reserved_bytes() const noexcept { return reserved_; }

  std::span<const double> arguments;  // of Script::evaluate
  v1::ScriptValues returned;

 private:
  struct Values {
    std::vector<uint32_t> offsets;
    std::vector<int64_t> values;
    std::deque<std::string> texts;  // `values` points into them

    void add(std::string_view text);
    void add_copy(std::string text) { add(texts.emplace_back(std::move(text))); }
  };

  v1::ValueFormat::Kind read_metadata(const std::string& field, std::span<const uint32_t> docs, Values& out) const;
  diagon_script_column read_type(const std::string& field, uint32_t length);
  void read_term_statistic(std::string_view name, std::span<const uint32_t> docs, Values& out) const;
  void read_vectors(const FieldDef& field, std::span<const uint32_t> docs, Values& out);
  void read_column(const Column* column, std::span<const uint32_t> docs, Values& out);
  std::string source_of(uint32_t doc) const;

  const QueryContext& context_;
  size_t segment_;
  std::span<const uint32_t> docs_;
  std::deque<Values> columns_;
  Values source_;
  uint64_t reserved_ = 0;
};

}  // namespace diagon
