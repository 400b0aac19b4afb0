#include "segment/ids.h"

#include <xxhash.h>

#include <array>
#include <cstring>

namespace diagon {
namespace {

constexpr size_t kStemSize = 12, kCounterDigits = 8;

// With five bits a stem and five stems a word, about one lookup in a hundred reads the dictionary in vain.
constexpr uint64_t kStemsPerWord = 5;

// The upper half of the hash selects the word, by a multiplication instead of a modulo. The lower half selects the
// bits, so the two choices are independent.
uint64_t filter_word(uint64_t hash, uint64_t words) { return (hash >> 32) * words >> 32; }
uint64_t filter_bits(uint64_t hash) {
  uint64_t bits = 0;
  for (int shift = 0; shift < 30; shift += 6) bits |= uint64_t{1} << (hash >> shift & 63);
  return bits;
}

}  // namespace

IdKey::IdKey(std::string_view id) : stem(id) {
  if (id.size() == kStemSize + kCounterDigits) {
    uint64_t number = 0, all = 0;
    for (char c : id.substr(kStemSize)) {
      number = number << 6 | kBase64UrlDigits[static_cast<uint8_t>(c)];
      all |= kBase64UrlDigits[static_cast<uint8_t>(c)];
    }
    if (all < kNoBase64Digit) {
      stem = id.substr(0, kStemSize);
      counter = number + 1;
    }
  }
  hash = XXH3_64bits(stem.data(), stem.size());
}

IdWriter::IdWriter(SectionWriter& out, uint32_t max_doc, uint64_t max_stems)
    : out_(out),
      dictionary_(out, TermDictionaryWriter::Compression::kIfLarge),
      first_ranks_(out.spool()),
      stems_(out.spool()),
      counters_(out.spool()),
      docs_(out.spool()),
      ranks_(max_doc),
      filter_(std::min<uint64_t>(max_stems, max_doc) / kStemsPerWord + 1) {}

void IdWriter::add(uint64_t counter, uint32_t doc) {
  ranks_[doc] = static_cast<uint32_t>(docs_.size());
  stems_.add(dictionary_.size());
  counters_.add(counter);
  docs_.add(doc);
}

void IdWriter::end_stem(std::string_view stem) {
  if (docs_.size() == first_rank_) return;
  dictionary_.add(stem, static_cast<uint32_t>(docs_.size() - first_rank_));
  first_ranks_.add(std::exchange(first_rank_, docs_.size()));
  const uint64_t hash = XXH3_64bits(stem.data(), stem.size());
  filter_[filter_word(hash, filter_.size())] |= filter_bits(hash);
}

void IdWriter::finish() {
  if (docs_.size() != ranks_.size()) fail_corrupt("the ids of a segment do not match its documents");
  PackedLongsWriter ranks(out_.spool());
  for (uint32_t rank : ranks_) ranks.add(rank);
  dictionary_.finish("s/id/");
  first_ranks_.finish("s/id/first_ranks", out_);
  stems_.finish("s/id/stems", out_);
  counters_.finish("s/id/counters", out_);
  docs_.finish("s/id/docs", out_);
  ranks.finish("s/id/ranks", out_);
  out_.add_array("s/id/filter", filter_);
}

IdReader::IdReader(const SectionFile& file, uint32_t max_doc)
    : dictionary_(file, "s/id/", max_doc),
      first_ranks_(file.section("s/id/first_ranks"), dictionary_.size(), max_doc),
      stems_(file.section("s/id/stems"), max_doc, dictionary_.size() - 1),
      counters_(file.section("s/id/counters"), max_doc),
      docs_(file.section("s/id/docs"), max_doc, max_doc - 1),
      ranks_(file.section("s/id/ranks"), max_doc, max_doc - 1),
      filter_(file.section("s/id/filter")) {
  if (max_doc != 0 && dictionary_.size() == 0) fail_corrupt("a segment has no ids");
}

std::string IdReader::id(uint32_t doc) const {
  const uint64_t rank = ranks_[doc];
  std::string id;
  read({dictionary_.locate(static_cast<uint32_t>(stems_[rank])), counters_[rank]}, id);
  return id;
}

void IdReader::locate(std::span<const uint32_t> docs, Place* out) const {
  std::array<uint32_t, kPackedBlock> ranks, stems;
  std::array<uint64_t, kPackedBlock> counters;
  ranks_.gather(docs, ranks.data());
  stems_.gather({ranks.data(), docs.size()}, stems.data());
  counters_.gather({ranks.data(), docs.size()}, counters.data());
  for (size_t i = 0; i < docs.size(); ++i) out[i] = {dictionary_.locate(stems[i]), counters[i]};
}

void IdReader::read(const Place& place, std::string& id) const {
  const uint64_t counter = place.counter;
  id.clear();
  dictionary_.append_term(place.stem, id);
  if (counter == 0) return;
  std::array<char, kCounterDigits> digits;
  for (size_t i = 0; i < kCounterDigits; ++i) digits[kCounterDigits - 1 - i] = kBase64Url[(counter - 1) >> 6 * i & 63];
  id.append(digits.data(), digits.size());
}

IdReader::Ranks IdReader::ranks_of(uint32_t stem) const {
  const uint64_t begin = first_ranks_[stem];
  return {begin, std::min(begin + dictionary_.doc_freqs()[stem], docs_.size())};
}

IdReader::Ranks IdReader::ranks_of(const IdKey& key) const {
  uint64_t word;
  std::memcpy(&word, filter_.read(filter_word(key.hash, filter_.size() / 8) * 8, 8).data(), 8);
  if ((filter_bits(key.hash) & ~word) != 0) return {};
  const auto stem = dictionary_.find(key.stem);
  return stem ? ranks_of(*stem) : Ranks{};
}

std::optional<uint32_t> IdReader::find(const IdKey& key) const {
  const auto [begin, end] = ranks_of(key);
  if (begin == end || counters_[end - 1] < key.counter || counters_[begin] > key.counter) return std::nullopt;
  // Equal ids are ranked from the newest to the oldest, so the first match is the newest.
  const uint64_t rank = counters_.partition_point(begin, end - 1, [&key](uint64_t each) { return each < key.counter; });
  return counters_[rank] == key.counter ? std::optional(static_cast<uint32_t>(docs_[rank])) : std::nullopt;
}

uint64_t IdReader::counter_limit(const IdKey& key) const {
  const auto [begin, end] = ranks_of(key);
  return begin == end ? 0 : counters_[end - 1] + 1;
}

}  // namespace diagon
