#include "shard/later_fields.h"

#include "base/error.h"
#include "base/hash_map.h"
#include "mapping/dynamic_mapping.h"

namespace diagon {
namespace {

// To parse this much takes about as long as a change of the mapping.
constexpr size_t kLookAheadBytes = 256 << 10;
// Each document with new fields builds a schema.
constexpr int kLookAheadSchemas = 16;

const std::string& source_to_write(const StoppedWrite& write, const v1::WriteOperation& operation) {
  if (operation.prepared() != 0 && write.prepared != nullptr) return write.prepared->entry(operation).document.source;
  return operation.source();
}

// The fields of a document that the schema lacks. Null if the document is invalid.
std::optional<v1::IndexMapping> unmapped_fields(const Schema& schema, const StoppedWrite& write, int position) {
  const v1::WriteOperation& operation = write.batch.operations(position);
  StoredDocument document{operation.id(), operation.routing(), source_to_write(write, operation)};
  v1::IndexMapping missing;
  try {
    ParsedDocuments().add(schema, document, parse_options(write.batch, operation, nullptr), missing);
  } catch (const Error&) {  // the write reports it
    return std::nullopt;
  }
  return missing;
}

bool fits_schema(const Schema& schema, const StoppedWrite& write, int position) {
  const auto missing = unmapped_fields(schema, write, position);
  return missing && missing->properties().empty();
}

// Whether only its source can make the operation fail. A rejected document must add no fields.
bool is_unconditional(const StoppedWrite& write, const v1::WriteOperation& operation, bool is_repeated) {
  if (operation.has_if_seq_no() || operation.version_type() != v1::INTERNAL || !operation.percolator_queries().empty())
    return false;
  return operation.type() == v1::WriteOperation::INDEX ||
         (operation.type() == v1::WriteOperation::CREATE && !is_repeated && !write.exists(operation.id()));
}

}  // namespace

void add_later_fields(std::shared_ptr<const Schema> schema, const StoppedWrite& write, v1::IndexMapping& missing) {
  // The field of a template can change an earlier document, for example by its null_value.
  if (schema->mapping().dynamic_templates_size() > 0) return;
  v1::IndexMapping all = missing;
  HashSet<std::string_view> ids;
  size_t bytes = 0;
  int end = write.position, schemas = 0;
  for (int i = write.position; i < write.batch.operations_size() && schemas < kLookAheadSchemas; ++i) {
    const v1::WriteOperation& operation = write.batch.operations(i);
    if (!is_unconditional(write, operation, !ids.insert(operation.id()).second)) break;
    if ((bytes += source_to_write(write, operation).size()) > kLookAheadBytes) break;
    const auto more = unmapped_fields(*schema, write, i);
    if (!more) break;
    if (more->properties().empty()) continue;
    try {
      auto extended = with_fields(*schema, *more);
      if (!fits_schema(*extended, write, i)) break;
      schema = std::move(extended);
    } catch (const Error&) {
      break;
    }
    add_fields(*more, all);
    end = i + 1;
    ++schemas;
  }
  // A later field can make an earlier document invalid: {"a.b": null} before {"a": 1}.
  for (int i = write.position; i < end; ++i) {
    if (!fits_schema(*schema, write, i)) return;
  }
  missing = std::move(all);
}

}  // namespace diagon
