#include "query/scorers/column_scorer.h"

#include "query/scorers/batch.h"

namespace diagon {
namespace {

// To find the values of a document in a scan of a multi-valued column.
constexpr double kOffsetsWork = 10;

// Whether neighbours seem to have similar values, as the times of logs do.
bool has_narrow_zones(const Column& column) {
  if (!column.zones || column.number_index || column.point_index) return false;
  const auto [least, greatest] = column.zones->zone(column.max_doc / 2 / ZoneMap::kDocs);
  return greatest - least < column.max_code / 16;
}

class ExistsScorer final : public WindowScorer {
 public:
  explicit ExistsScorer(const Column& column) : WindowScorer(column.max_doc, column.docs_with_value), column_(column) {}
  Work work() const override {
    return {.list = max_doc() * (column_.multi_valued() ? kOffsetsWork : kScanWork / 4),
            .test = column_.is_dense() ? 1 : kLookupWork};
  }

 private:
  void evaluate(uint32_t from, uint32_t to, uint64_t* words) override { mark_present(column_, from, to, words); }
  uint32_t keep_matches(uint32_t* docs, uint32_t count) override {
    return keep_if(docs, nullptr, count, [&](uint32_t i) { return column_.has_value(docs[i]); });
  }

  const Column& column_;
};

}  // namespace

void mark_present(const Column& column, uint32_t from, uint32_t to, uint64_t* words) {
  if (column.docs_with_value == column.max_doc) return set_first_bits(words, to - from);
  if (column.multi_valued()) {
    ColumnCursor cursor(column);
    for (uint32_t doc = from; doc < to; ++doc)
      words[(doc - from) / 64] |= uint64_t{cursor.has_value(doc)} << (doc % 64);
    return;
  }
  std::array<uint64_t, kBatch / 64> bits{};
  set_first_bits(bits.data(), to - from);
  add_present(column, from, to - from, bits.data(), words);
}

std::unique_ptr<Scorer> exists_scorer(const Column& column) {
  if (column.docs_with_value == 0) return nullptr;
  return std::make_unique<ExistsScorer>(column);
}

ColumnScorer::ColumnScorer(const Column& column, const Estimate& estimate)
    : WindowScorer(column.max_doc, std::min<uint64_t>(estimate.matches, column.docs_with_value)), column_(column) {
  const double values = static_cast<double>(column.value_count) / column.max_doc;
  scan_work_ = values * estimate.accept + (column.multi_valued() ? kOffsetsWork
                                           : column.is_dense()   ? 0
                                                                 : kScanWork / 4);
  work_ = {.list = column.max_doc * scan_work_,
           .test = scan_work_ + kLookupWork * (column.multi_valued() ? 2 + values : 1)};
  if (estimate.uses_zones && column.zones) zones_.emplace(*column.zones);
  if (zones_ && has_narrow_zones(column))
    work_.list = std::min(work_.list, static_cast<double>(cost() + kBatch) * scan_work_);
  const Way way = forced_way();
  if (way == Way::kTest || estimate.look_up >= (way == Way::kList ? HUGE_VAL : work_.list / 2)) return;
  work_.setup = estimate.look_up;
  work_.list = std::min(static_cast<double>(cost()) * kLookupWork, column.max_doc / 64.0);
  // A search with many matches often stops early. So it scans first, for half of the time that the lookup takes.
  scan_budget_ = way == Way::kCheapest && cost() > kBatch ? estimate.look_up / 2 : 0;
}

const DocSet* ColumnScorer::look_up_if_due() {
  if (scan_budget_ <= 0) {
    scan_budget_ = HUGE_VAL;
    auto docs = std::make_shared<DocSet>(max_doc());
    if (!look_up(*docs)) return nullptr;
    docs->finish();
    work_ = docs->work();
    found_ = std::move(docs);
    listed_ = doc_set_scorer(found_);
    if (shared_ != nullptr) *shared_ = found_;
  }
  return found_.get();
}

void ColumnScorer::add_docs(const ValueIndex& index, uint64_t begin, uint64_t end, DocSet& docs) {
  std::array<uint32_t, kPackedBlock> block;
  if (begin < end) docs.grow(end - begin);
  for (size_t count; begin < end; begin += count) {
    count = std::min(kPackedBlock - begin % kPackedBlock, end - begin);
    index.docs.read(begin, count, block.data());
    docs.add({block.data(), count});
  }
}

uint32_t ColumnScorer::next_batch(uint32_t& from, uint32_t limit, uint32_t* docs, double* scores) {
  return listed_ != nullptr ? listed_->next_batch(from, limit, docs, scores)
                            : WindowScorer::next_batch(from, limit, docs, scores);
}

uint32_t ColumnScorer::next_candidate(uint32_t from) {
  if (from >= skipped_.first && from <= skipped_.second) return skipped_.second;
  if (const DocSet* found = look_up_if_due()) return (skipped_ = {from, found->next(from)}).second;
  if (!zones_) return from;
  constexpr uint32_t kGroup = ZoneMap::kGroupDocs, kSpan = ZoneMap::kSpanDocs;
  const ZoneMap& zones = *column_.zones;
  uint32_t doc = from;
  while (doc < max_doc() && overlap(zones.group(doc / kGroup)) == Overlap::kNone) {
    const bool skips_span =
        doc % kSpan == 0 && overlap(zones.of_docs(doc, std::min(doc + kSpan, max_doc()) - 1)) == Overlap::kNone;
    doc = skips_span ? doc + kSpan : (doc / kGroup + 1) * kGroup;
  }
  skipped_ = {from, doc};
  return doc;
}

// The zone map tells which documents match completely or not at all. Only the other zones are scanned, neighbours
// together.
void ColumnScorer::evaluate(uint32_t from, uint32_t to, uint64_t* words) {
  scan_budget_ -= (to - from) * scan_work_;
  if (const DocSet* found = look_up_if_due()) return found->into_bit_set(from, to, words);
  if (!zones_) return scan(from, to, words);
  const Overlap whole = to - from > kBatch / 4 ? overlap(column_.zones->of_docs(from, to - 1)) : Overlap::kPartly;
  if (whole == Overlap::kAll) mark_present(column_, from, to, words);
  if (whole != Overlap::kPartly) return;
  uint32_t begin = from;
  for (uint32_t at = from, next; at < to; at = next) {
    next = std::min((at / ZoneMap::kDocs + 1) * ZoneMap::kDocs, to);
    const Overlap zone = overlap(zones_->zone(at / ZoneMap::kDocs));
    if (zone == Overlap::kPartly) continue;
    if (begin < at) scan(begin, at, words + (begin - from) / 64);
    begin = next;
    if (zone == Overlap::kAll) mark_present(column_, at, next, words + (at - from) / 64);
  }
  if (begin < to) scan(begin, to, words + (begin - from) / 64);
}

void ColumnScorer::scan(uint32_t from, uint32_t to, uint64_t* words) {
  if (column_.is_dense()) {
    std::array<uint64_t, kBatch> codes;
    std::array<uint8_t, kBatch> flags{};
    column_.codes.read(from, to - from, codes.data());
    accept({codes.data(), to - from}, flags.data());
    return pack_flags(flags.data(), to - from, words);
  }
  std::array<uint64_t, kBatch / 64> present{};
  std::array<uint32_t, kBatch> docs;
  mark_present(column_, from, to, present.data());
  const uint32_t count =
      keep_accepted(docs.data(), list_bits(present.data(), (to - from + 63) / 64, from, docs.data()));
  set_bits({docs.data(), count}, from, words);
}

uint32_t ColumnScorer::keep_matches(uint32_t* docs, uint32_t count) {
  if (found_ != nullptr) return found_->keep_matches(docs, count);
  if (!column_.is_dense() && !column_.multi_valued())
    count = keep_if(docs, nullptr, count, [&](uint32_t i) { return column_.has_value(docs[i]); });
  return keep_accepted(docs, count);
}

uint32_t ColumnScorer::keep_accepted(uint32_t* docs, uint32_t count) {
  constexpr uint32_t kStep = 512;
  std::array<uint64_t, kStep> codes;
  std::array<uint8_t, kBatch> flags;
  if (!column_.multi_valued()) {
    for (uint32_t from = 0; from < count; from += kStep) {
      const uint32_t size = std::min(kStep, count - from);
      column_.codes.gather({docs + from, size}, codes.data());
      accept({codes.data(), size}, &flags[from]);
    }
  } else {
    std::fill_n(flags.begin(), count, 0);
    column_.gather_arrays({docs, count}, [&](std::span<const uint64_t> values, const uint32_t* owners) {
      std::array<uint8_t, Column::kArrayStep> accepted;
      accept(values, accepted.data());
      for (size_t v = 0; v < values.size(); ++v) flags[owners[v]] |= accepted[v];
    });
  }
  return keep_if(docs, nullptr, count, [&](uint32_t i) { return flags[i] != 0; });
}

}  // namespace diagon
