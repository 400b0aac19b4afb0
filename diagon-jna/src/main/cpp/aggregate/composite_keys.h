#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "aggregate/aggregator.h"
#include "aggregate/key_source.h"
#include "base/hash.h"

namespace diagon {

// Compares two keys of several words.
inline int compare_keys(const uint64_t* a, const uint64_t* b, size_t words) noexcept {
  for (size_t i = 0; i < words; ++i) {
    if (a[i] != b[i]) return a[i] < b[i] ? -1 : 1;
  }
  return 0;
}

// The keys of composite and multi_terms, with one value of each source. The codes of all values are packed into a few
// words, so that the order of the words is that of the response.
class CompositeKeys {
 public:
  CompositeKeys(const google::protobuf::RepeatedPtrField<v1::KeySource>& specs, const char* aggregation,
                const AggregationContext& context);

  size_t words() const noexcept { return words_; }
  void begin_segment(size_t segment) {
    for (const Part& part : parts_) part.source->begin_segment(segment);
  }

  // Calls add(i, key) for each key of docs[i]. Leaves out keys above `greatest` if they are many; null: none.
  template <typename F>
  void each_key(std::span<const uint32_t> docs, const uint64_t* greatest, F&& add) {
    if (!read(docs)) return combine_all(docs.size(), greatest, add);
    for (size_t i = 0; i < docs.size(); ++i) add(i, static_cast<const uint64_t*>(&key_[i]));
  }
  // Calls add(key, documents) for the keys of each_key. Equal keys share a call if few keys are possible.
  template <typename F>
  void count_keys(std::span<const uint32_t> docs, const uint64_t* greatest, F&& add) {
    auto add_one = [&](size_t, const uint64_t* key) { add(key, 1); };
    const uint32_t shift = parts_.back().shift;
    if (words_ != 1 || UINT64_MAX >> shift >= docs.size()) return each_key(docs, greatest, add_one);
    if (!read(docs)) return combine_all(docs.size(), greatest, add_one);
    std::vector<uint32_t> counts((UINT64_MAX >> shift) + 1);
    for (uint64_t key : key_) ++counts[key >> shift];
    for (uint64_t i = 0; i < counts.size(); ++i) {
      if (const uint64_t key = i << shift; counts[i] != 0) add(&key, counts[i]);
    }
  }
  // Whether documents from `first` to `last` may have keys between two others. Null: no limit.
  bool may_have_between(uint32_t first, uint32_t last, const uint64_t* least, const uint64_t* greatest) const;
  // Returns the key that all documents from `first` to `last` have, or null if that is not known. Valid until the next
  // call of this or each_key.
  const uint64_t* only_key(uint32_t first, uint32_t last);
  // Returns the documents whose first source allows a key up to `greatest`, so that the other sources read only these.
  // The result is valid until the next call.
  std::span<const uint32_t> competitive(std::span<const uint32_t> docs, const uint64_t* greatest);

  // The same for a window, and with a least key too. Empty if the first source can not tell that quickly.
  std::optional<std::span<const uint32_t>> competitive(const DocWindow& window, const uint64_t* least,
                                                       const uint64_t* greatest);

  // The greatest key that is not after the values of a request.
  struct After {
    std::vector<uint64_t> key;
    bool is_included = false;  // the key itself is after the values
  };
  After after(const google::protobuf::RepeatedPtrField<v1::Value>& values) const;

  void write(const uint64_t* key, v1::TermsPartial::Bucket& out) const;
  void write_formats(v1::TermsPartial& out) const;

 private:
  struct Part {
    std::unique_ptr<KeySource> source;
    bool descending, missing_bucket, missing_last;
    uint32_t flag_word, flag_shift;  // the bit that says whether there is a value; only with missing_bucket
    uint32_t word, shift, bits;      // the code

    uint64_t flag(bool missing) const noexcept { return missing == missing_last ? 1 : 0; }
    uint64_t mask() const noexcept { return bits == 64 ? UINT64_MAX : (uint64_t{1} << bits) - 1; }
    uint64_t field_of(uint64_t code) const noexcept { return descending ? source->max_code() - code : code; }
    // Returns a function from a code to its bits in word 0. It has copies of the members, so that loops vectorize.
    auto first_word() const noexcept {
      const uint64_t flags = missing_bucket ? flag(false) << flag_shift : 0, flip = descending ? UINT64_MAX : 0;
      return [flags, flip, add = descending ? source->max_code() + 1 : 0, by = uint64_t{shift}](uint64_t code) {
        return flags | ((code ^ flip) + add) << by;
      };
    }
    void put(uint64_t code, uint64_t* key) const noexcept {
      if (missing_bucket) key[flag_word] |= flag(false) << flag_shift;
      key[word] |= field_of(code) << shift;
    }
  };

  // Reads the codes of all sources. Mostly a key is one word, and each document has one value of each source. Then this
  // returns true, and key_ has the key of each document.
  bool read(std::span<const uint32_t> docs);
  template <typename F>
  void combine_all(size_t docs, const uint64_t* greatest, F&& add) {
    key_.assign(words_ * (parts_.size() + 1), 0);
    for (size_t i = 0; i < docs; ++i) combine(0, i, greatest, add);
  }
  // Adds the keys of docs[i] that begin with those of the parts before `p`.
  template <typename F>
  void combine(size_t p, size_t i, const uint64_t* greatest, F&& add) {
    uint64_t* begin = key_.data() + p * words_;
    if (p == parts_.size()) return add(i, static_cast<const uint64_t*>(begin));
    const Part& part = parts_[p];
    uint64_t* key = begin + words_;
    std::span<const uint64_t> codes = part.source->codes(i);
    if (codes.empty()) {
      if (!part.missing_bucket) return;
      std::copy_n(begin, words_, key);
      key[part.flag_word] |= part.flag(true) << part.flag_shift;
      return combine(p + 1, i, greatest, add);
    }
    for (uint64_t code : codes) {
      std::copy_n(begin, words_, key);
      part.put(code, key);
      if (codes.size() > 1) {
        if (greatest != nullptr && compare_keys(key, greatest, words_) > 0) continue;
        // The number of combinations has no limit.
        if (++combined_ % kCombinationsPerCheck == 0 && context_.deadline->expired()) return;
      }
      combine(p + 1, i, greatest, add);
    }
  }

  static constexpr uint64_t kCombinationsPerCheck = 1 << 16;

  const AggregationContext& context_;
  std::vector<Part> parts_;
  size_t words_ = 1;
  std::vector<uint64_t> key_;  // of the current document: the key up to each part
  std::vector<uint32_t> competitive_, listed_;
  uint64_t combined_ = 0;
};

// Numbers distinct keys 0, 1, … in the order in which they are added.
class KeyTable {
 public:
  KeyTable(size_t words, const AggregationContext& context) : words_(words), context_(context) {}

  size_t size() const noexcept { return size_; }
  const uint64_t* key(uint32_t number) const noexcept { return keys_.data() + number * words_; }
  uint32_t find_or_add(const uint64_t* key) {
    if (words_ == 1 && !slots_.empty()) {  // the usual case: the key is in the slot of its hash
      const uint32_t entry = slots_[slot_of(key)];
      if (entry != 0 && keys_[entry - 1] == *key) return entry - 1;
    }
    return probe_or_add(key);
  }
  // Returns size() if the key is not in the table.
  uint32_t find(const uint64_t* key) const;
  void clear();

 private:
  size_t slot_of(const uint64_t* key) const noexcept {
    uint64_t hash = kHashSeed;
    for (size_t i = 0; i < words_; ++i) hash = (hash ^ key[i]) * 0x9E3779B97F4A7C15 ^ (hash >> 29);
    hash = (hash ^ (hash >> 32)) * 0xBF58476D1CE4E5B9;
    return (hash ^ (hash >> 29)) & (slots_.size() - 1);
  }
  uint32_t probe_or_add(const uint64_t* key);
  void grow();

  size_t words_, size_ = 0;
  const AggregationContext& context_;
  std::vector<uint64_t> keys_;
  std::vector<uint32_t> slots_;  // hash table: number + 1, or 0
};

}  // namespace diagon
