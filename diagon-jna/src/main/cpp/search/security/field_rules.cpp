#include "search/security/field_rules.h"

#include <simdjson.h>
#include <sodium.h>

#include <algorithm>
#include <array>

#include "base/depth_guard.h"
#include "base/error.h"
#include "mapping/schema.h"
#include "mapping/source_filter.h"
#include "mapping/source_parser.h"

namespace diagon {
namespace {

// Whether a pattern matches the path or an object around it. The rules of a semantic field also cover its embeddings.
bool covers(const google::protobuf::RepeatedPtrField<std::string>& patterns, std::string_view path) {
  for (size_t end = 0; end != std::string_view::npos;) {
    end = path.find('.', end + 1);
    constexpr std::string_view kSuffix = "_semantic_info";
    const std::string_view name = path.substr(0, end);
    const std::string_view text = name.ends_with(kSuffix) ? name.substr(0, name.size() - kSuffix.size()) : name;
    for (const std::string& pattern : patterns) {
      if (matches_wildcard(pattern, name) || (text.size() < name.size() && matches_wildcard(pattern, text)))
        return true;
    }
  }
  return false;
}

const unsigned char* unsigned_bytes(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

}  // namespace

// Each method appends a value, and returns whether it is visible or contains a visible one.
class FieldRules::SourceWriter {
 public:
  SourceWriter(const FieldRules& rules, const SourceParser& source, std::string& out)
      : rules_(rules), source_(source), out_(out) {}

  bool write_object(simdjson::dom::object members, size_t prefix_bytes) {
    out_ += '{';
    bool any = false;
    for (auto [name, value] : members) {
      const size_t before = out_.size();
      if (any) out_ += ',';
      append_member_name(name, out_);
      // The document parser ignores dots at the end of a name.
      path_.resize(prefix_bytes);
      path_ += name.substr(0, name.find_last_not_of('.') + 1);
      const bool is_visible = rules_.is_in_source(path_);
      if (write(value, {is_visible, is_visible && !value.is_object() && rules_.is_masked(path_)}))
        any = true;
      else
        out_.resize(before);
    }
    out_ += '}';
    return any;
  }

 private:
  // The values of an array share it.
  struct Member {
    bool is_visible;
    bool is_masked;  // false for a hidden member and for an object, which do not need it
  };

  bool write(simdjson::dom::element value, const Member& member) {
    const DepthGuard guard("the document");
    if (value.is_object()) {
      path_ += '.';
      const size_t prefix_bytes = path_.size();
      const bool any = write_object(value.get_object().value_unsafe(), prefix_bytes);
      path_.resize(prefix_bytes - 1);
      return any || member.is_visible || rules_.mapped_.contains(path_);
    }
    if (value.is_array()) return write_array(value.get_array().value_unsafe(), member) || member.is_visible;
    if (!member.is_visible) return false;
    if (value.is_null() || !member.is_masked)
      out_ += value.is_number() ? source_.text(value) : simdjson::minify(value);
    else
      out_ += '"' + rules_.mask(source_.text(value)) + '"';
    return true;
  }

  bool write_array(simdjson::dom::array items, const Member& member) {
    out_ += '[';
    bool any = false;
    for (simdjson::dom::element item : items) {
      const size_t before = out_.size();
      if (any) out_ += ',';
      if (write(item, member))
        any = true;
      else
        out_.resize(before);
    }
    out_ += ']';
    return any;
  }

  const FieldRules& rules_;
  const SourceParser& source_;
  std::string& out_;
  std::string path_;  // of the current member. A copy for each level would take quadratic memory
};

FieldRules::FieldRules(v1::FieldRestriction rules)
    : rules_(std::move(rules)), mapped_(rules_.mapped().begin(), rules_.mapped().end()) {
  if (sodium_init() < 0) throw Error(ErrorCode::kInternal, "libsodium cannot start");
}

v1::IndexMapping FieldRules::restrict_mapping(v1::IndexMapping mapping) const {
  std::set<std::string> hidden;
  add_hidden_targets(mapping.properties(), "", hidden);
  prune(*mapping.mutable_properties(), "", hidden);
  auto& derived = *mapping.mutable_derived();
  for (auto field = derived.begin(); field != derived.end();)
    field = mapped_.contains(field->first) ? std::next(field) : derived.erase(field);
  return mapping;
}

// The coordinator hides the targets of the hidden and masked fields that it knows. The shard may know more.
void FieldRules::add_hidden_targets(const Fields& fields, const std::string& prefix,
                                    std::set<std::string>& hidden) const {
  for (const v1::FieldMapping& field : fields) {
    const std::string name = prefix + field.name();
    if (!field.copy_to().empty() && (!mapped_.contains(name) || is_masked(name)))
      hidden.insert(field.copy_to().begin(), field.copy_to().end());
    add_hidden_targets(field.properties(), name + ".", hidden);
  }
}

void FieldRules::prune(Fields& fields, const std::string& prefix, const std::set<std::string>& hidden) const {
  auto is_hidden = [&](const std::string& name) { return !mapped_.contains(name) || hidden.contains(name); };
  fields.erase(std::remove_if(fields.begin(), fields.end(),
                              [&](const v1::FieldMapping& field) { return is_hidden(prefix + field.name()); }),
               fields.end());
  for (v1::FieldMapping& field : fields) {
    prune(*field.mutable_properties(), prefix + field.name() + ".", hidden);
    prune(*field.mutable_fields(), prefix + field.name() + ".", hidden);
    auto& targets = *field.mutable_copy_to();
    targets.erase(std::remove_if(targets.begin(), targets.end(), is_hidden), targets.end());
  }
}

std::string FieldRules::restrict_source(std::string_view source) const {
  std::string visible;
  if (source.empty()) return visible;
  SourceParser parser;
  SourceWriter(*this, parser, visible).write_object(parser.parse(source).get_object(), 0);
  return visible;
}

bool FieldRules::is_in_source(std::string_view path) const {
  return std::all_of(rules_.source().begin(), rules_.source().end(), [path](const v1::SourceFilter& filter) {
    return (filter.includes().empty() || covers(filter.includes(), path)) && !covers(filter.excludes(), path);
  });
}

bool FieldRules::is_masked(std::string_view path) const { return covers(rules_.masked(), path); }

std::string FieldRules::mask(std::string_view value) const {
  std::array<unsigned char, v1::FieldRestriction::HASH_DIGITS / 2> hash;
  const std::string& key = rules_.masking_key();
  if (crypto_generichash(hash.data(), hash.size(), unsigned_bytes(value), value.size(), unsigned_bytes(key),
                         key.size()) != 0)
    throw Error(ErrorCode::kIllegalArgument, "masking key is too long");
  std::array<char, v1::FieldRestriction::HASH_DIGITS + 1> digits;
  return sodium_bin2hex(digits.data(), digits.size(), hash.data(), hash.size());
}

}  // namespace diagon
