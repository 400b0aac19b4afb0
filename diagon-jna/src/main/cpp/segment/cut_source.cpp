#include <algorithm>
#include <charconv>
#include <cstring>

#include "encoding/packing.h"
#include "segment/printed_values.h"
#include "segment/source_shape.h"

namespace diagon {
namespace {

// How many values a scalar of the source is compared with. Those before its own have no scalar that prints like them.
constexpr size_t kLookahead = 8;

// The only hole in which the value may print as this text.
Hole hole_for(const FieldDef& field, std::string_view text) {
  switch (field.column_kind()) {
    case Column::Kind::kOrdinal: return field.type == v1::IP ? Hole::kIpv4 : Hole::kTerm;
    case Column::Kind::kDouble: {
      const bool is_whole = text.find_first_of(".e") == std::string_view::npos;
      if (field.type == v1::FLOAT) return is_whole ? Hole::kFloat : Hole::kFloatWithPoint;
      return is_whole ? Hole::kDouble : Hole::kDoubleWithPoint;
    }
    default: break;
  }
  if (field.type == v1::BOOLEAN) return Hole::kBoolean;
  if (field.type != v1::DATE || text.size() < 10 || text[4] != '-') return Hole::kLong;
  if (text.size() == 10) return Hole::kDay;
  return static_cast<Hole>(static_cast<uint8_t>(Hole::kTime) | (text.size() > 20 ? kTimeHasMillis : 0) |
                           (text.back() == 'Z' ? kTimeHasZone : 0) | (text[10] == ' ' ? kTimeHasSpace : 0));
}

bool is_space(char c) { return c == ' ' || c == '\n' || c == '\t' || c == '\r'; }

// Finds the values of a source by a scan of its own, because the JSON parser does not tell where they are. A wrong
// guess only leaves a value uncut. The scan does not know the end of a comment, so a source with one stays whole.
class SourceCutter {
 public:
  SourceCutter(std::string_view source, std::span<const ColumnValue> values, std::string& shape, std::string& record)
      : source_(source), values_(values), shape_(shape), record_(record) {}

  // Returns false if the source must stay whole.
  bool run() {
    for (size_t at = 0; at < source_.size() && shape_.size() <= kMaxShapeBytes;) {
      const char c = source_[at];
      if (c == '"') {
        const size_t end = closing_quote(at), next = skip_spaces(end + 1);
        if (next < source_.size() && source_[next] == ':')
          key_ = source_.substr(at + 1, end - at - 1);
        else
          scalar(at + 1, end);
        at = next;
      } else if (c == '[') {
        at = array(at);
      } else if (begins_scalar(c)) {
        const size_t end = end_of_word(at);
        scalar(at, end);
        at = end;
      } else {
        has_comment_ |= c == '/';
        if (c == '{') parents_.push_back(key_);
        if (c == '}' && !parents_.empty()) {
          key_ = parents_.back();
          parents_.pop_back();
        }
        ++at;
      }
    }
    append_string(source_.substr(done_), shape_);
    return shape_.size() <= kMaxShapeBytes && !has_comment_;
  }

  // Returns whether the source has the shape, which then is one with a hole for each of the values.
  bool has_shape() {
    std::string_view shape = shape_;
    for (;;) {
      const std::string_view text = take_string(shape);
      if (source_.substr(done_, text.size()) != text) return false;
      done_ += text.size();
      if (shape.empty() || done_ == source_.size())
        return shape.empty() && done_ == source_.size() && values_.empty() && !has_comment_;
      const auto hole = static_cast<Hole>(shape.front());
      shape.remove_prefix(1);
      if (hole == Hole::kUncut) {
        const size_t end = text.ends_with('"')     ? closing_quote(done_ - 1)
                           : source_[done_] == '[' ? end_of_array(done_)
                                                   : end_of_word(done_);
        append_string(source_.substr(done_, end - done_), record_);
        done_ = end;
        continue;
      }
      if (values_.empty() || values_[0].field->vector || take_string(shape) != values_[0].field->name) return false;
      Printed buffer;
      const std::string_view printed = print_value(values_[0], hole, buffer);
      if (source_.substr(done_, printed.size()) != printed) return false;
      done_ += printed.size();
      values_ = values_.subspan(1);
    }
  }

 private:
  static bool begins_scalar(char c) { return (c >= '0' && c <= '9') || c == '-' || c == 't' || c == 'f' || c == 'n'; }

  size_t skip_spaces(size_t at) const {
    while (at < source_.size() && is_space(source_[at])) ++at;
    return at;
  }
  size_t end_of_word(size_t at) {
    auto ends = [](char c) { return c == ',' || c == '}' || c == ']' || is_space(c); };
    while (at < source_.size() && !ends(source_[at])) has_comment_ |= source_[at++] == '/';
    return at;
  }
  // Returns the size of the source if the string has no end.
  size_t closing_quote(size_t at) const {
    while ((at = source_.find('"', at + 1)) != std::string_view::npos) {
      size_t before = at;
      while (source_[before - 1] == '\\') --before;
      if ((at - before) % 2 == 0) return at;
    }
    return source_.size();
  }
  size_t end_of_array(size_t at) {
    for (size_t depth = 0; at < source_.size(); ++at) {
      if (source_[at] == '"')
        at = closing_quote(at);
      else if (source_[at] == '/')
        has_comment_ = true;
      else if (source_[at] == '[')
        ++depth;
      else if (source_[at] == ']' && --depth == 0)
        return at + 1;
    }
    return source_.size();
  }

  void add_hole(size_t begin, size_t end, Hole hole, size_t value) {
    append_string(source_.substr(done_, begin - done_), shape_);
    done_ = end;
    shape_ += static_cast<char>(hole);
    if (hole == Hole::kUncut) return append_string(source_.substr(begin, end - begin), record_);
    append_string(values_[value].field->name, shape_);
    if (hole == Hole::kNestedVector) append_vint(*values_[value].nested, shape_);
    values_ = values_.subspan(value + 1);
  }

  void scalar(size_t begin, size_t end) {
    const std::string_view text = source_.substr(begin, end - begin);
    for (size_t i = 0; i < std::min(values_.size(), kLookahead); ++i) {
      if (values_[i].field->vector) continue;
      const Hole hole = hole_for(*values_[i].field, text);
      if (Printed buffer; print_value(values_[i], hole, buffer) == text) return add_hole(begin, end, hole, i);
    }
    add_hole(begin, end, Hole::kUncut, 0);
  }

  // An array is one value, so that its length does not change the shape. A single scalar in it may be cut, and
  // so may the vectors of its objects. Returns where the scan goes on.
  size_t array(size_t begin) {
    const size_t end = end_of_array(begin), first = skip_spaces(begin + 1);
    // Each level of arrays is scanned again.
    constexpr size_t kMaxScans = 16;
    const bool may_enter = (scanned_ += end - begin) <= kMaxScans * source_.size();
    for (size_t i = 0; i < std::min(values_.size(), kLookahead); ++i) {
      if (may_enter && values_[i].nested && first < end && source_[first] == '{') return first;
      if (!is_vector(values_[i], first, end)) continue;
      add_hole(begin, end, values_[i].nested ? Hole::kNestedVector : Hole::kVector, i);
      return end;
    }
    if (first < end && (source_[first] == '"' || begins_scalar(source_[first])) &&
        skip_spaces(source_[first] == '"' ? closing_quote(first) + 1 : end_of_word(first)) + 1 == end)
      return first;
    add_hole(begin, end, Hole::kUncut, 0);
    return end;
  }

  // Whether the elements from `at` on are the floats of this vector, under the name of its field.
  bool is_vector(const ColumnValue& value, size_t at, size_t end) const {
    if (!value.field->vector || value.field->vector->data_type != v1::VectorMapping::FLOAT) return false;
    std::string_view name = value.field->name;
    for (size_t i = 1; i < parents_.size(); ++i) {
      if (!name.starts_with(parents_[i]) || !name.substr(parents_[i].size()).starts_with('.')) return false;
      name.remove_prefix(parents_[i].size() + 1);
    }
    if (name != key_) return false;
    for (size_t offset = 0; offset < value.bytes.size(); offset += sizeof(float)) {
      if (at >= end) return false;
      double number = 0;
      const auto [next, error] = std::from_chars(source_.data() + at, source_.data() + end, number);
      float stored;
      std::memcpy(&stored, value.bytes.data() + offset, sizeof(stored));
      if (error != std::errc() || static_cast<float>(number) != stored) return false;
      at = skip_spaces(static_cast<size_t>(next - source_.data())) + 1;
      if (at < end) at = skip_spaces(at);
    }
    return at == end;
  }

  const std::string_view source_;
  std::span<const ColumnValue> values_;  // those after the last one that was cut
  std::string &shape_, &record_;
  std::string_view key_;
  std::vector<std::string_view> parents_;  // the keys of the open objects; that of the root is empty
  size_t done_ = 0;                        // the bytes before are in the shape or the record
  bool has_comment_ = false;
  size_t scanned_ = 0;  // the bytes of all arrays
};

}  // namespace

void cut_source(std::string_view source, std::span<const ColumnValue> values, std::string& shape, std::string& record) {
  record.clear();
  if (!shape.empty() && SourceCutter(source, values, shape, record).has_shape()) return;
  shape.clear();
  record.clear();
  if (SourceCutter(source, values, shape, record).run()) return;
  shape.clear();
  record.clear();
}

}  // namespace diagon
