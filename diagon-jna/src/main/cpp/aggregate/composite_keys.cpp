#include "aggregate/composite_keys.h"

#include "base/depth_guard.h"

#include <algorithm>
#include <bit>

namespace diagon {

CompositeKeys::CompositeKeys(const google::protobuf::RepeatedPtrField<v1::KeySource>& specs, const char* aggregation,
                             const AggregationContext& context)
    : context_(context) {
  if (specs.empty()) reject_argument("a key must have at least one source");
  if (specs.size() > DepthGuard::kMaxDepth)  // `combine` calls itself for each part, too often for a guard
    reject_argument("a key may have at most [" + std::to_string(DepthGuard::kMaxDepth) + "] sources");
  uint32_t word = 0, used = 0;
  // Returns the shift of the next field, which never crosses a word.
  auto place = [&](uint32_t bits) {
    if (used + bits > 64) {
      ++word;
      used = 0;
    }
    used += bits;
    return std::min(64 - used, 63u);  // a field without bits may be behind the last one
  };
  for (const auto& spec : specs) {
    Part part{make_key_source(spec, aggregation, context),
              spec.descending(),
              spec.missing_bucket(),
              spec.missing_last(),
              0,
              0,
              0,
              0,
              0};
    if (part.missing_bucket) {
      part.flag_shift = place(1);
      part.flag_word = word;
    }
    part.bits = static_cast<uint32_t>(std::bit_width(part.source->max_code()));
    part.shift = place(part.bits);
    part.word = word;
    parts_.push_back(std::move(part));
  }
  words_ = word + size_t{1};
}

bool CompositeKeys::read(std::span<const uint32_t> docs) {
  for (const Part& part : parts_) part.source->read(docs);
  if (words_ != 1 || !std::ranges::all_of(parts_, [](const Part& part) { return part.source->is_dense(); }))
    return false;
  key_.assign(docs.size(), 0);
  for (const Part& part : parts_) {
    std::transform(key_.begin(), key_.end(), part.source->all_codes().begin(), key_.begin(),
                   [word_of = part.first_word()](uint64_t key, uint64_t code) { return key | word_of(code); });
  }
  return true;
}

bool CompositeKeys::may_have_between(uint32_t first, uint32_t last, const uint64_t* least,
                                     const uint64_t* greatest) const {
  const Part& lead = parts_.front();
  auto codes = lead.source->bounds(first, last);
  if (!codes) return true;
  uint64_t low = 0, high = 0;
  if (lead.missing_bucket) low = high = lead.flag(false) << lead.flag_shift;
  uint64_t a = lead.field_of(codes->first), b = lead.field_of(codes->second);
  // Compares only the first word. Its fields behind the lead are 0 in `low` and 1 in `high`.
  if (lead.word != 0) return true;
  low |= std::min(a, b) << lead.shift;
  high |= std::max(a, b) << lead.shift | ((uint64_t{1} << lead.shift) - 1);
  return (least == nullptr || high >= least[0]) && (greatest == nullptr || low <= greatest[0]);
}

const uint64_t* CompositeKeys::only_key(uint32_t first, uint32_t last) {
  key_.assign(words_, 0);
  for (const Part& part : parts_) {
    const auto codes = part.source->bounds(first, last);
    if (!codes || codes->first != codes->second) return nullptr;
    part.put(codes->first, key_.data());
  }
  return key_.data();
}

std::span<const uint32_t> CompositeKeys::competitive(std::span<const uint32_t> docs, const uint64_t* greatest) {
  const Part& lead = parts_.front();
  if (greatest == nullptr || lead.word != 0) return docs;
  lead.source->read(docs);
  competitive_.clear();
  auto competes = [word_of = lead.first_word(), most = greatest[0]](uint64_t code) { return word_of(code) <= most; };
  if (lead.source->is_dense()) {
    const std::span<const uint64_t> codes = lead.source->all_codes();
    competitive_.resize(docs.size());
    size_t kept = 0;
    for (size_t i = 0; i < docs.size(); ++i) {
      competitive_[kept] = docs[i];
      kept += competes(codes[i]) ? 1 : 0;
    }
    return {competitive_.data(), kept};
  }
  for (size_t i = 0; i < docs.size(); ++i) {
    const auto codes = lead.source->codes(i);
    if (codes.empty() || std::any_of(codes.begin(), codes.end(), competes)) competitive_.push_back(docs[i]);
  }
  return competitive_;
}

std::optional<std::span<const uint32_t>> CompositeKeys::competitive(const DocWindow& window, const uint64_t* least,
                                                                    const uint64_t* greatest) {
  const Part& lead = parts_.front();
  if (lead.missing_bucket) return std::nullopt;
  auto code_of = [&](uint64_t word) {
    return lead.field_of(std::min(word >> lead.shift & lead.mask(), lead.source->max_code()));
  };
  const uint64_t one = code_of(least == nullptr ? 0 : least[0]),
                 other = code_of(greatest == nullptr ? UINT64_MAX : greatest[0]);
  std::array<uint64_t, kBatch / 64> words{};
  if (!lead.source->mark_between({std::min(one, other), std::max(one, other)}, window.from, window.size, words.data()))
    return std::nullopt;
  for (uint32_t w = 0; w < window.word_count(); ++w) words[w] &= window.words[w];
  listed_.resize(kBatch);
  return std::span<const uint32_t>(listed_.data(),
                                   list_few_bits(words.data(), window.word_count(), window.from, listed_.data()));
}

CompositeKeys::After CompositeKeys::after(const google::protobuf::RepeatedPtrField<v1::Value>& values) const {
  After after{std::vector<uint64_t>(words_, 0), false};
  // This loop validates all values. The next loop may stop early, and hidden documents affect where it stops.
  for (int p = 0; p < std::ssize(parts_); ++p) {
    if (values[p].kind_case() != v1::Value::KIND_NOT_SET) parts_[static_cast<size_t>(p)].source->place_of(values[p]);
  }
  bool fill = false;  // the remaining fields have their highest code
  for (size_t p = 0; p < parts_.size(); ++p) {
    const Part& part = parts_[p];
    const v1::Value& value = values[static_cast<int>(p)];
    uint64_t* key = after.key.data();
    if (fill) {
      if (part.missing_bucket) key[part.flag_word] |= uint64_t{1} << part.flag_shift;
      key[part.word] |= part.mask() << part.shift;
      continue;
    }
    bool missing = value.kind_case() == v1::Value::KIND_NOT_SET;
    if (part.missing_bucket) key[part.flag_word] |= part.flag(missing) << part.flag_shift;
    if (missing) continue;
    KeySource::Place place = part.source->place_of(value);
    if (place.is == KeySource::Place::kAt) {
      key[part.word] |= part.field_of(place.code) << part.shift;
      continue;
    }
    // The value is between two codes. The first key after it has the next code, and the lowest ones behind it.
    bool above = place.is == KeySource::Place::kAboveAll;
    if (part.descending ? !above && place.code == 0 : above) {
      fill = true;
      key[part.word] |= part.mask() << part.shift;
      continue;
    }
    if (!above) key[part.word] |= part.field_of(place.code - (part.descending ? 1 : 0)) << part.shift;
    after.is_included = true;
    return after;
  }
  return after;
}

void CompositeKeys::write(const uint64_t* key, v1::TermsPartial::Bucket& out) const {
  for (const Part& part : parts_) {
    v1::CompositeValue& value = *out.add_composite_key();
    if (part.missing_bucket && ((key[part.flag_word] >> part.flag_shift) & 1) == part.flag(true)) continue;
    part.source->write(part.field_of((key[part.word] >> part.shift) & part.mask()), value);
  }
}

void CompositeKeys::write_formats(v1::TermsPartial& out) const {
  for (const Part& part : parts_) out.add_formats()->CopyFrom(part.source->format().value_or(v1::ValueFormat()));
}

uint32_t KeyTable::find(const uint64_t* key) const {
  if (slots_.empty()) return 0;
  for (size_t slot = slot_of(key); slots_[slot] != 0; slot = (slot + 1) & (slots_.size() - 1)) {
    if (compare_keys(this->key(slots_[slot] - 1), key, words_) == 0) return slots_[slot] - 1;
  }
  return static_cast<uint32_t>(size());
}

uint32_t KeyTable::probe_or_add(const uint64_t* key) {
  uint32_t found = find(key);
  if (found < size()) return found;
  // A small table is mostly empty, because a collision costs a mispredicted branch.
  constexpr size_t kSmallSlots = 4096;
  if ((size() + 1) * (slots_.size() < kSmallSlots ? 16 : 2) > slots_.size()) grow();
  size_t slot = slot_of(key);
  while (slots_[slot] != 0) slot = (slot + 1) & (slots_.size() - 1);
  keys_.insert(keys_.end(), key, key + words_);
  slots_[slot] = found + 1;
  ++size_;
  return found;
}

void KeyTable::clear() {
  keys_.clear();
  size_ = 0;
  std::fill(slots_.begin(), slots_.end(), 0);
}

void KeyTable::grow() {
  size_t size = slots_.empty() ? 64 : slots_.size() * 2;
  reserve_memory(context_, (size - slots_.size()) * (sizeof(uint32_t) + words_ * sizeof(uint64_t)));
  slots_.assign(size, 0);
  for (uint32_t number = 0; number < this->size(); ++number) {
    size_t slot = slot_of(key(number));
    while (slots_[slot] != 0) slot = (slot + 1) & (slots_.size() - 1);
    slots_[slot] = number + 1;
  }
}

}  // namespace diagon
