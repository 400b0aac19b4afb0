#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "aggregate/values_source.h"

namespace diagon {

// Reads one part of the keys of composite and multi_terms: the values of each document as codes. Codes are unsigned and
// have the order of the values.
class KeySource {
 public:
  virtual ~KeySource() = default;

  // The place of a value among all codes.
  struct Place {
    enum {
      kAt,
      kBefore,
      kAboveAll
    } is;  // kBefore: the value is less than that of the code and greater than the others
    uint64_t code;
  };

  uint64_t max_code() const noexcept { return max_code_; }
  const std::optional<v1::ValueFormat>& format() const noexcept { return format_; }

  virtual void begin_segment(size_t segment) = 0;
  // Reads the codes of a batch of documents.
  virtual void read(std::span<const uint32_t> docs) = 0;
  // The distinct codes of docs[i], ascending.
  std::span<const uint64_t> codes(size_t i) const noexcept {
    if (is_dense()) return {&codes_[i], 1};
    uint32_t begin = i == 0 ? 0 : ends_[i - 1];
    return {codes_.data() + begin, ends_[i] - begin};
  }
  // Whether each document of the batch has one code. Then all_codes() has them.
  bool is_dense() const noexcept { return ends_.empty(); }
  std::span<const uint64_t> all_codes() const noexcept { return codes_; }
  // The lowest and the highest code of the documents from `first` to `last`. Nothing if that is not known, or if a
  // document may have no code.
  virtual std::optional<std::pair<uint64_t, uint64_t>> bounds(uint32_t first, uint32_t last) = 0;

  // Sets at least the bits of those of `size` documents that have a code in the range. Returns false instead if that
  // would be slow, or exclude nothing.
  virtual bool mark_between(CodeBounds range, uint32_t from, uint32_t size, uint64_t* words) = 0;

  virtual Place place_of(const v1::Value& value) const = 0;
  virtual void write(uint64_t code, v1::CompositeValue& out) const = 0;

 protected:
  uint64_t max_code_ = 0;
  std::optional<v1::ValueFormat> format_;
  std::vector<uint64_t> codes_;  // of the current batch
  std::vector<uint32_t> ends_;   // by document of the batch: the end of its codes; empty if it is dense
};

// aggregation: its type, for error messages.
std::unique_ptr<KeySource> make_key_source(const v1::KeySource& spec, const char* aggregation,
                                           const QueryContext& context);

}  // namespace diagon
