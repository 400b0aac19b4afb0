#include "aggregate/table/source_arrays.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/depth_guard.h"
#include "base/hash_map.h"
#include "mapping/source_parser.h"
#include "segment/stored_fields.h"

namespace diagon {
namespace {

class ArrayFinder {
 public:
  // The part of a document that may have an array at a field.
  enum class Place : uint8_t { kUnknown, kNone, kRecord, kSource };

  explicit ArrayFinder(std::span<const std::string> fields) {
    for (const std::string& field : fields) {
      for (size_t dot = field.find('.'); dot != std::string::npos; dot = field.find('.', dot + 1))
        last_source_.emplace(field.substr(0, dot), 0);
      last_source_.emplace(field, 0);
    }
  }

  Place place_in(std::string_view shape) {
    auto finds_with = [&](const char* uncut) {
      auto fill = [uncut](const ShapeHole& hole) { return hole.kind == Hole::kUncut ? uncut : "0"; };
      std::string source = example_source(shape, fill), stored_fields;
      split_stored_fields(source, stored_fields);
      return finds(source);
    };
    return shape.empty() || finds_with("0") ? Place::kSource : finds_with("[]") ? Place::kRecord : Place::kNone;
  }

  // Also true for malformed JSON, as a comment in a shape of version 1.0 can make it.
  bool finds(std::string_view source) {
    ++sources_;
    simdjson::dom::object document;
    return !source.empty() && (parser_.parse(source).get(document) != simdjson::SUCCESS || finds(document, ""));
  }

 private:
  bool finds(const simdjson::dom::object& members, const std::string& prefix) {
    const DepthGuard guard("the document");
    std::string path;
    for (auto [name, value] : members) {
      const auto found = last_source_.find(path.assign(prefix).append(name));
      if (found == last_source_.end()) continue;
      if (value.is_object() ? finds(value.get_object().value_unsafe(), path + '.')
                            : value.is_array() || std::exchange(found->second, sources_) == sources_)
        return true;
    }
    return false;
  }

  // For each field and each of its parents: the number of the last source that had a scalar there.
  HashMap<std::string, uint64_t> last_source_;
  uint64_t sources_ = 0;
  SourceParser parser_;
};

}  // namespace

bool has_source_arrays(const SegmentReader& segment, std::span<const uint32_t> docs,
                       std::span<const std::string> fields, const Deadline* deadline) {
  if (fields.empty()) return false;
  const StoredFieldsReader* stored = segment.stored_fields();
  if (stored == nullptr) return true;
  using enum ArrayFinder::Place;
  ArrayFinder finder(fields);
  std::vector<ArrayFinder::Place> by_shape(stored->shape_count(), kUnknown);
  RecordCursor records(stored->records(), RecordCursor::Cache::kBypass);
  return std::ranges::any_of(docs, [&](uint32_t doc) {
    const uint64_t shape = stored->doc_shapes()[doc];
    ArrayFinder::Place& place = by_shape[shape];
    if (place == kUnknown) place = finder.place_in(stored->shape(shape));
    if (place == kNone || (place == kRecord && records.record(doc).find('[') == std::string_view::npos)) return false;
    return (deadline != nullptr && deadline->expired()) || finder.finds(segment.document(doc, true).source);
  });
}

}  // namespace diagon
