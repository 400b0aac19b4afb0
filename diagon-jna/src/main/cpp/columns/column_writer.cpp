#include "columns/column_writer.h"

#include <algorithm>

#include "base/assertions.h"
#include "store/format_limits.h"

namespace diagon {

ColumnWriter::ColumnWriter(Column::Kind kind, bool multi_valued, SectionWriter& out, Sorts sorts)
    : kind_(kind),
      sorts_(sorts == Sorts::kNo || out.version() >= kIndexesFileVersion ? sorts : Sorts::kYes),
      multi_valued_(multi_valued),
      out_(out),
      codes_(out.spool()),
      offsets_(out.spool()) {
  if (kind != Column::Kind::kOrdinal && sorts_ != Sorts::kNo && !(multi_valued && sorts_ == Sorts::kYes))
    sorted_.emplace(out);
}

// The documents before `doc` that have no value yet get none.
void ColumnWriter::skip_to(uint32_t doc, uint64_t filler) {
  if (multi_valued_) {
    offsets_.add_many(values_, doc - next_doc_);
  } else {
    codes_.add_many(filler, doc - next_doc_);
    ascends_ = false;
  }
}

void ColumnWriter::add(uint32_t doc, int64_t value) {
  DIAGON_ASSERT(doc >= next_doc_ || (multi_valued_ && doc + 1 == next_doc_));
  const uint64_t stored = in_unsigned_order(kind_, value);
  // The filler is a neighbouring value. A 0 could widen the range of the block, and so the bits of all its values.
  if (doc > next_doc_) skip_to(doc, values_ == 0 ? stored : last_);
  if (doc >= next_doc_) {
    ++docs_;
    next_doc_ = doc + 1;
    if (multi_valued_) offsets_.add(values_);
  }
  codes_.add(stored);
  ++values_;
  least_ = std::min(least_, stored);
  greatest_ = std::max(greatest_, stored);
  ascends_ &= stored >= last_;
  last_ = stored;
  if (kind_ == Column::Kind::kDouble)
    real_sum_.add(from_sortable(value));
  else
    whole_sum_ += kind_ == Column::Kind::kUnsigned ? static_cast<__int128>(stored) : value;
  if (sorted_) sorted_->add(sorts_ == Sorts::kIndexedPoints ? to_z_order(value) : stored, doc);
  if (multi_valued_) return;
  if (doc / 64 > present_.size()) {
    present_.add(std::exchange(present_word_, 0));
    present_.add_many(0, doc / 64 - present_.size());
  }
  present_word_ |= uint64_t{1} << (doc % 64);
  zones_.add(doc, stored);
}

void ColumnWriter::add_run(uint32_t doc, std::span<const int64_t> values) {
  const bool takes_zones = kind_ == Column::Kind::kOrdinal && !multi_valued_;
  for (uint32_t i = 0; i < values.size();) {
    if (takes_zones && doc + i == next_doc_ && next_doc_ % ZoneMap::kDocs == 0 && values.size() - i >= ZoneMap::kDocs) {
      add_zone_of_ordinals(&values[i]);
      i += ZoneMap::kDocs;
    } else {
      add(doc + i, values[i]);
      ++i;
    }
  }
}

// The zone begins at next_doc_.
void ColumnWriter::add_zone_of_ordinals(const int64_t* ordinals) {
  std::array<uint64_t, ZoneMap::kDocs> stored;
  for (size_t i = 0; i < stored.size(); ++i) stored[i] = in_unsigned_order(Column::Kind::kOrdinal, ordinals[i]);
  const auto [least, greatest] = min_and_max(stored);
  if (least == greatest)
    codes_.add_many(least, stored.size());
  else
    codes_.add_all<uint64_t>(stored);
  zones_.add(next_doc_, least);
  zones_.add(next_doc_, greatest);
  least_ = std::min(least_, least);
  greatest_ = std::max(greatest_, greatest);
  ascends_ = ascends_ && least >= last_ && (least == greatest || std::ranges::is_sorted(stored));
  last_ = stored.back();
  if (next_doc_ != 0) present_.add(present_word_);
  present_.add_many(present_word_ = UINT64_MAX, ZoneMap::kDocs / 64 - 1);
  values_ += ZoneMap::kDocs;
  docs_ += ZoneMap::kDocs;
  next_doc_ += ZoneMap::kDocs;
}

// The index takes about 2.5 bytes for each value. Flags and small enums would grow by a multiple, and scan fast.
bool ColumnWriter::needs_index() const {
  constexpr uint64_t kMinValues = 1024, kMinSpread = 16;
  if (sorts_ == Sorts::kYes || values_ < kMinValues) return false;
  return sorts_ == Sorts::kIndexedPoints || multi_valued_ ||
         (!ascends_ && greatest_ - least_ >= kMinSpread && !zones_.skips_well());
}

void ColumnWriter::write_sorted(const std::string& prefix) {
  const bool has_points = sorts_ == Sorts::kIndexedPoints, has_index = needs_index();
  if (!has_index && (has_points || multi_valued_ || ascends_)) return;
  PackedLongsWriter values(out_.spool()), docs(out_.spool());
  sorted_->finish(values, has_index ? &docs : nullptr);
  values.finish(prefix + (has_points ? "points" : "sorted"), out_);
  docs.finish(prefix + "docs", out_);
}

void ColumnWriter::finish(std::string_view field, uint32_t max_doc) {
  if (values_ == 0) return;
  format_limits::column_values.check(values_);
  if (max_doc > next_doc_) skip_to(max_doc, last_);
  const std::string prefix = "c/" + std::string(field) + "/";
  auto value_of = [this](uint64_t stored) {
    return static_cast<int64_t>(in_unsigned_order(kind_, static_cast<int64_t>(stored)));
  };
  codes_.finish(prefix + "codes", out_);
  if (sorted_) write_sorted(prefix);
  if (multi_valued_) {
    offsets_.add(values_);
    offsets_.finish(prefix + "offsets", out_);
  } else {
    present_.add(present_word_);
    present_.add_many(0, (max_doc + uint64_t{63}) / 64 - present_.size());
    if (docs_ != max_doc) present_.finish(prefix + "present", out_);
    const uint64_t base = kind_ == Column::Kind::kOrdinal ? in_unsigned_order(kind_, 0) : least_;
    zones_.finish(prefix + "zones", max_doc, base, greatest_ - base, out_);
  }
  const double sum = kind_ == Column::Kind::kDouble    ? real_sum_.value
                     : kind_ == Column::Kind::kOrdinal ? 0
                                                       : static_cast<double>(whole_sum_);
  out_.add_value(prefix + "meta",
                 ColumnMeta{value_of(least_), value_of(greatest_), sum, values_, docs_, static_cast<uint8_t>(kind_),
                            multi_valued_, ascends_ && !multi_valued_, 0});
}

bool sort_doc_values(Column::Kind kind, std::vector<DocValue>& values) {
  if (std::ranges::adjacent_find(values, std::greater_equal{}, &DocValue::doc) == values.end()) return false;
  auto key = [kind](const DocValue& each) { return std::pair(each.doc, in_unsigned_order(kind, each.value)); };
  if (!std::ranges::is_sorted(values, {}, key)) std::ranges::sort(values, {}, key);
  if (kind == Column::Kind::kOrdinal) values.erase(std::ranges::unique(values, {}, key).begin(), values.end());
  return std::ranges::adjacent_find(values, {}, &DocValue::doc) != values.end();
}

ColumnInMemory::ColumnInMemory(Column::Kind kind, std::vector<DocValue> values, std::span<const std::string_view> terms,
                               uint32_t max_doc, ColumnWriter::Sorts sorts) {
  if (values.empty()) return;
  SectionWriter out;
  ColumnWriter writer(kind, sort_doc_values(kind, values), out, sorts);
  std::vector<uint32_t> doc_freqs(terms.size());
  for (const auto& [doc, value] : values) {
    writer.add(doc, value);
    if (kind == Column::Kind::kOrdinal) ++doc_freqs[static_cast<size_t>(value)];
  }
  writer.finish("", max_doc);
  TermDictionaryWriter dictionary(out, TermDictionaryWriter::Compression::kNever);
  for (size_t i = 0; i < terms.size(); ++i) dictionary.add(terms[i], doc_freqs[i]);
  dictionary.finish(dictionary_prefix(""));
  file = SectionFile::of_written(out);
  column = std::make_unique<const Column>(*file, "", max_doc);
}

}  // namespace diagon
