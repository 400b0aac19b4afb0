#pragma once

#include <atomic>
#include <functional>
#include <string>
#include <vector>

#include "base/lazy.h"
#include "encoding/term_dictionary.h"
#include "postings/postings.h"

namespace diagon {

// Reads what InvertedWriter wrote. Unless the file is trusted, each postings list is checked at its first use, so that
// its readers need no checks. Every method may throw kCorruptIndex. The file must outlive this.
class InvertedReader final : public InvertedField {
 public:
  InvertedReader(const SectionFile& file, std::string_view field, uint32_t max_doc);

  std::optional<TermPostings> find(std::string_view term) const override;
  std::unique_ptr<TermCursor> terms() const override;
  uint64_t count_terms() const override { return dictionary_.size(); }
  const InvertedReader& stored() const override { return *this; }
  TermPostings at(uint32_t ordinal) const override;
  PostingsList list(const TermPostings& term, Reads reads = Reads::kDocs) const override;

  const TermDictionary& dictionary() const noexcept { return dictionary_; }
  // Numbers that a search derives from all terms. Returns those of a kind, and computes them if there are none. They
  // are kept as long as the field. A kind always has the same `compute`.
  enum SummaryKind { kSignatures, kBestCompletions, kSummaryKinds };
  std::span<const uint32_t> summary(SummaryKind kind,
                                    const std::function<std::vector<uint32_t>(const TermDictionary&)>& compute) const;
  // The trigram index of the dictionary, or that of count_scanned; null if there is neither.
  const TrigramIndex* trigrams() const;
  // Counts terms that a search has scanned for substrings. Once the scans have taken as long as indexing the trigrams
  // would, it does that in memory. The index is kept as long as the field.
  void count_scanned(uint32_t terms) const;
  // Checks all lists.
  void verify() const;

 private:
  struct TrigramsInMemory {
    explicit TrigramsInMemory(const TermDictionary& dictionary);

    std::shared_ptr<const SectionFile> file;
    std::optional<TrigramIndex> index;
    TrackedMemory held{MemoryCategory::kOrdinals};
  };
  struct Summary {
    std::vector<uint32_t> numbers;
    TrackedMemory held{MemoryCategory::kOrdinals};
  };

  // Returns the verified bytes of the section `lists` from an offset on, at most `most`.
  std::string_view list_bytes(uint64_t offset, uint64_t most) const;
  void read_long(PostingsList& list, const uint8_t* at, const uint8_t* end) const;
  void read_full(PostingsList& list) const;
  void check_once(uint32_t ordinal, const PostingsList& list) const;
  bool is_consistent_short(const PostingsList& list) const;
  bool is_consistent_long(const PostingsList& list) const;
  bool has_valid_positions(const PostingsList& list) const;
  [[noreturn]] void fail() const;

  std::string prefix_;
  uint32_t max_doc_;
  bool has_impacts_, is_trusted_;
  TermDictionary dictionary_;
  PackedLongs list_starts_;
  Section lists_, headers_, words_, position_blocks_, position_words_;
  Lazy<std::vector<uint32_t>> full_headers_;  // of a list with every document
  // Two bits for each term: its documents are checked, and its positions are.
  Lazy<std::unique_ptr<std::atomic<uint8_t>[]>> checked_;
  std::array<Lazy<Summary>, kSummaryKinds> summaries_;
  Lazy<TrigramsInMemory> trigrams_;
  mutable std::atomic<uint64_t> scanned_terms_{0};
};

}  // namespace diagon
