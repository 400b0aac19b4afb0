// All sources of composite keys are in this file, which has over 400 lines, because they share how values become keys.
#include "aggregate/key_source.h"

#include <algorithm>
#include <cfloat>
#include <charconv>
#include <cmath>
#include <ranges>

#include "aggregate/date_rounding.h"
#include "aggregate/geo_cell.h"
#include "base/cancellation.h"
#include "base/error.h"
#include "columns/global_ordinals.h"
#include "columns/zone_map.h"
#include "postings/kernels.h"
#include "values/geo_point.h"
#include "values/number.h"

namespace diagon {
namespace {

using Place = KeySource::Place;

// The lowest and the highest value of all segments, and the one that stands for no value. Nothing if there are none.
std::optional<std::pair<int64_t, int64_t>> value_bounds(const ValuesSource& source, const QueryContext& context) {
  std::optional<std::pair<int64_t, int64_t>> range;
  auto less = [&](int64_t a, int64_t b) {
    return source.kind() == Column::Kind::kUnsigned ? static_cast<uint64_t>(a) < static_cast<uint64_t>(b) : a < b;
  };
  auto take = [&](int64_t min, int64_t max) {
    if (!range) range.emplace(min, max);
    if (less(min, range->first)) range->first = min;
    if (less(range->second, max)) range->second = max;
  };
  for (size_t segment = 0; segment < context.snapshot.segment_count(); ++segment) {
    const Column* column = source.column(segment);
    if (column != nullptr && column->value_count != 0) take(column->min, column->max);
  }
  if (source.missing()) take(*source.missing(), *source.missing());
  // The bounds decide the width of a key, so the memory of a request would tell hidden values.
  if (context.snapshot.hides_documents()) {
    switch (source.kind()) {
      case Column::Kind::kDouble: take(to_sortable(-DBL_MAX), to_sortable(DBL_MAX)); break;
      case Column::Kind::kUnsigned: take(0, -1); break;
      default: take(INT64_MIN, INT64_MAX);
    }
  }
  return range;
}

// The codes from `first` on.
struct CodeRange {
  CodeRange() = default;
  CodeRange(int64_t from, int64_t to) : first(from), last(to), empty(false) {}

  uint64_t max_code() const noexcept { return static_cast<uint64_t>(last) - static_cast<uint64_t>(first); }
  uint64_t code_of(int64_t value) const noexcept { return static_cast<uint64_t>(value) - static_cast<uint64_t>(first); }
  int64_t value_of(uint64_t code) const noexcept { return static_cast<int64_t>(static_cast<uint64_t>(first) + code); }
  Place place_of(int64_t value) const noexcept {
    if (empty || value > last) return {Place::kAboveAll, 0};
    if (value < first) return {Place::kBefore, 0};
    return {Place::kAt, code_of(value)};
  }

  int64_t first = 0, last = 0;
  bool empty = true;
};

// ---- from values to codes. Each class has these members, and `ascends`: whether a greater value never has a lower
// code. code_of returns false if the value has no code, which it never does with `has_all_codes`.

class Ordinals {
 public:
  static constexpr bool ascends = true, has_all_codes = true;

  Ordinals(const ValuesSource& source, const QueryContext& context)
      : snapshot_(context.snapshot),
        ordinals_(source.field() == nullptr ? nullptr : &context.snapshot.ordinals(source.field()->name)),
        field_(source.field()) {
    if (!source.missing_term()) return;
    missing_ = *source.missing_term();
    missing_code_ = ordinals_ == nullptr ? 0 : ordinals_->terms().lower_bound(missing_);
    missing_is_new_ = missing_code_ == size() || ordinals_->terms().term(missing_code_) != missing_;
  }
  uint64_t max_code() const { return std::max(size() + (missing_is_new_ ? 1 : 0), 1u) - 1; }
  void begin_segment(size_t segment) { map_ = ordinals_ == nullptr ? nullptr : ordinals_->of_segment(segment); }
  bool code_of(int64_t value, uint64_t& code) const {
    code = map_ == nullptr ? static_cast<uint64_t>(value) : map_[value];
    if (missing_is_new_ && code >= missing_code_) ++code;
    return true;
  }
  std::optional<uint64_t> missing(const ValuesSource& source) const {
    return source.missing_term() ? std::optional<uint64_t>(missing_code_) : std::nullopt;
  }
  Place place_of(const v1::Value& value) const {
    if (ordinals_ == nullptr) return {Place::kAboveAll, 0};
    if (value.kind_case() != v1::Value::kStringValue) {
      const char* type = value.has_bool_value() ? "Boolean" : value.has_double_value() ? "Double" : "Integer";
      throw Error(ErrorCode::kIllegalArgument, std::string("invalid value, expected string, got ") + type);
    }
    // The after_key of a binary field is the value as it was indexed, which may lack its padding.
    const std::string& key = value.string_value();
    std::string term = field_->column_term(key);
    if (field_->type == v1::BINARY && term != key && is_in_live_document(key)) term = key;
    uint32_t place = ordinals_->terms().lower_bound(term);
    if (place == ordinals_->size()) return {Place::kAboveAll, 0};
    return {ordinals_->terms().term(place) == term ? Place::kAt : Place::kBefore, place};
  }
  void write(uint64_t code, v1::CompositeValue& out) const {
    if (missing_is_new_ && code == missing_code_) return out.set_string_value(missing_);
    out.set_string_value(
        ordinals_->terms().term(static_cast<uint32_t>(missing_is_new_ && code > missing_code_ ? code - 1 : code)));
  }

 private:
  uint32_t size() const { return ordinals_ == nullptr ? 0 : ordinals_->size(); }
  // The dictionary also has the terms of hidden documents.
  bool is_in_live_document(std::string_view term) const {
    bool found = false;
    for (size_t i = 0; i < snapshot_.segment_count(); ++i) {
      const SegmentReader& segment = snapshot_.segment(i);
      const Column* column = segment.column(field_->name);
      const auto ordinal = column == nullptr ? std::nullopt : column->terms.find(term);
      if (!ordinal) continue;
      ColumnCursor cursor(*column);
      for (uint32_t doc = 0; doc < segment.max_doc() && !found; ++doc) {
        CancellationScope::spend(1);
        if (segment.is_live(doc)) cursor.each_value(doc, [&](int64_t value) { found |= value == *ordinal; });
      }
    }
    return found;
  }

  const Snapshot& snapshot_;
  const GlobalOrdinals* ordinals_;  // null if the field is not mapped
  const FieldDef* field_;
  const uint32_t* map_ = nullptr;
  std::string missing_;
  uint32_t missing_code_ = 0;
  bool missing_is_new_ = false;  // no document has the term
};

class Numbers {
 public:
  static constexpr bool ascends = true, has_all_codes = true;

  Numbers(const ValuesSource& source, const QueryContext& context)
      : kind_(source.kind()),
        is_mapped_(source.field() != nullptr || source.missing()),
        is_boolean_(source.field() != nullptr && source.field()->type == v1::BOOLEAN) {
    if (auto range = value_bounds(source, context)) codes_ = {rank(range->first), rank(range->second)};
  }
  uint64_t max_code() const { return codes_.max_code(); }
  void begin_segment(size_t) {}
  bool code_of(int64_t value, uint64_t& code) const {
    code = codes_.code_of(rank(value));
    return true;
  }
  std::optional<uint64_t> missing(const ValuesSource& source) const {
    return source.missing() ? std::optional(codes_.code_of(rank(*source.missing()))) : std::nullopt;
  }
  Place place_of(const v1::Value& value) const {
    if (!is_mapped_) return {Place::kAboveAll, 0};
    if (is_boolean_) {
      std::string text = text_of(value);
      if (text != "true" && text != "false")
        throw Error(ErrorCode::kIllegalArgument,
                    "Cannot parse boolean [" + text + "], expected either [true] or [false]");
      return codes_.place_of(text == "true" ? 1 : 0);
    }
    Number number = number_of(value);
    bool real = number.kind == Number::Kind::kDouble, wide = number.kind == Number::Kind::kUnsigned;
    if (kind_ == Column::Kind::kDouble) return codes_.place_of(to_sortable(number.as_double()));
    if (kind_ == Column::Kind::kUnsigned) {
      uint64_t integer = real   ? to_unsigned_long(number.real)
                         : wide ? number.unsigned_integer
                                : static_cast<uint64_t>(std::max<int64_t>(number.integer, 0));
      return codes_.place_of(rank(static_cast<int64_t>(integer)));
    }
    return codes_.place_of(real ? to_long(number.real) : wide ? INT64_MAX : number.integer);
  }
  void write(uint64_t code, v1::CompositeValue& out) const {
    int64_t value = rank(codes_.value_of(code));
    switch (kind_) {
      case Column::Kind::kDouble: return out.set_double_value(from_sortable(value));
      case Column::Kind::kUnsigned: return out.set_unsigned_long_value(static_cast<uint64_t>(value));
      default: return out.set_long_value(value);
    }
  }

 private:
  // Maps unsigned values to signed ones of the same order, and back.
  int64_t rank(int64_t value) const noexcept { return kind_ == Column::Kind::kUnsigned ? value ^ INT64_MIN : value; }

  Column::Kind kind_;
  bool is_mapped_, is_boolean_;
  CodeRange codes_;
};

// Multiples of the interval, as sortable doubles.
class KeyIntervals {
 public:
  static constexpr bool ascends = true, has_all_codes = true;

  KeyIntervals(const ValuesSource& source, const QueryContext& context, double interval)
      : kind_(source.kind()), interval_(interval) {
    if (!(interval > 0))
      throw Error(ErrorCode::kIllegalArgument, "[interval] must be greater than 0 for [histogram] source");
    if (auto range = value_bounds(source, context)) codes_ = {round(range->first), round(range->second)};
  }
  uint64_t max_code() const { return codes_.max_code(); }
  void begin_segment(size_t) {}
  bool code_of(int64_t value, uint64_t& code) const {
    code = codes_.code_of(round(value));
    return true;
  }
  std::optional<uint64_t> missing(const ValuesSource&) const { return std::nullopt; }
  Place place_of(const v1::Value& value) const { return codes_.place_of(to_sortable(number_of(value).as_double())); }
  void write(uint64_t code, v1::CompositeValue& out) const {
    out.set_double_value(from_sortable(codes_.value_of(code)));
  }

 private:
  int64_t round(int64_t value) const noexcept {
    return to_sortable(std::floor(as_double(kind_, value) / interval_) * interval_ + 0.0);  // no -0.0
  }

  Column::Kind kind_;
  double interval_;
  CodeRange codes_;
};

class Dates {
 public:
  static constexpr bool has_all_codes = true;
  // With a time zone, a greater time may fall into an earlier interval when clocks are set back.
  const bool ascends;

  Dates(const ValuesSource& source, const QueryContext& context, const v1::DateHistogramAggregation& spec)
      : ascends(zone_of(spec).is_utc()), kind_(source.kind()), zone_(zone_of(spec)), rounding_(spec) {
    if (source.field() != nullptr && source.field()->type == v1::DATE && !spec.source().format().empty())
      format_.emplace(spec.source().format());
    auto range = value_bounds(source, context);
    if (!range) return;
    // NaN is the greatest value of a column, and would be the year 1970.
    if (std::isnan(source.to_double(range->second))) reject_argument("the aggregation needs dates, found [NaN]");
    // The longest interval is a year, if not fixed.
    int64_t margin = zone_.is_utc() ? 0 : std::max(spec.fixed_millis(), 366 * kDayMillis) + kDayMillis;
    codes_ = {key_of(range->first) - margin, key_of(range->second) + margin};
  }
  uint64_t max_code() const { return codes_.max_code(); }
  void begin_segment(size_t) {}
  bool code_of(int64_t value, uint64_t& code) {
    code = codes_.code_of(key_of(value));
    return true;
  }
  std::optional<uint64_t> missing(const ValuesSource&) const { return std::nullopt; }
  Place place_of(const v1::Value& value) const {
    int64_t millis;
    if (format_) {
      auto parsed = format_->parse(text_of(value), zone_, false);
      if (!parsed) {
        throw Error(ErrorCode::kParse,
                    "failed to parse date field [" + text_of(value) + "] with format [" + format_->pattern() + "]");
      }
      millis = *parsed;
    } else {
      Number number = number_of(value);
      millis = number.kind == Number::Kind::kDouble ? to_long(number.real) : number.integer;
    }
    millis = std::clamp(millis, -kMaxMillis, kMaxMillis);
    DateRounding rounding = rounding_;
    int64_t key;
    rounding.key_of(millis, key);
    // Without a time zone, keys are numbers of intervals. The value may be within one.
    Place place = codes_.place_of(zone_.is_utc() && rounding.start_of(key) < millis ? key + 1 : key);
    if (place.is == Place::kAt && zone_.is_utc() && rounding.start_of(key) < millis) place.is = Place::kBefore;
    return place;
  }
  void write(uint64_t code, v1::CompositeValue& out) const {
    out.set_long_value(rounding_.start_of(codes_.value_of(code)));
  }

 private:
  int64_t key_of(int64_t value) {
    int64_t key;
    rounding_.key_of(kind_ == Column::Kind::kLong ? value : to_long(as_double(kind_, value)), key);
    return key;
  }

  Column::Kind kind_;
  ZoneRules zone_;
  DateRounding rounding_;
  std::optional<DateFormat> format_;
  CodeRange codes_;
};

class Cells {
 public:
  static constexpr bool ascends = false, has_all_codes = false;

  explicit Cells(const v1::GeoGrid& grid) : cells_(grid) {
    if (!grid.tiles() || grid.precision() > kMaxZoom)
      throw Error(ErrorCode::kIllegalArgument, "composite sources have tiles with a zoom up to 29");
    if (grid.has_bounds())
      box_.emplace(grid.bounds().bottom(), grid.bounds().left(), grid.bounds().top(), grid.bounds().right());
    codes_ = {int64_t{grid.precision()} << (2 * kMaxZoom), ((int64_t{grid.precision()} + 1) << (2 * kMaxZoom)) - 1};
  }
  uint64_t max_code() const { return codes_.max_code(); }
  void begin_segment(size_t) {}
  bool code_of(int64_t point, uint64_t& code) const {
    if (box_ && (box_->empty() || !box_->contains(point))) return false;
    code = codes_.code_of(cells_.cell_of(point));
    return true;
  }
  std::optional<uint64_t> missing(const ValuesSource&) const { return std::nullopt; }
  Place place_of(const v1::Value& value) const {
    if (!value.has_string_value()) return codes_.place_of(number_of(value).integer);
    const std::string& text = value.string_value();
    uint32_t parts[3];
    const char *at = text.data(), *end = at + text.size();
    for (uint32_t& part : parts) {
      auto [next, error] = std::from_chars(at, end, part);
      bool last = &part == &parts[2];
      if (error != std::errc() || part >= 1u << kMaxZoom || (last ? next != end : next == end || *next != '/')) {
        throw Error(ErrorCode::kIllegalArgument,
                    "Invalid geotile_grid hash string of " + text + ". Must be three integers in a form \"zoom/x/y\".");
      }
      at = next + 1;
    }
    if (parts[0] > kMaxZoom) return {Place::kAboveAll, 0};
    return codes_.place_of(int64_t{parts[0]} << (2 * kMaxZoom) | int64_t{parts[1]} << kMaxZoom | parts[2]);
  }
  void write(uint64_t code, v1::CompositeValue& out) const { out.set_long_value(codes_.value_of(code)); }

 private:
  GeoCells cells_;
  std::optional<GeoBox> box_;
  CodeRange codes_;
};

template <typename Codes>
class CodeReader final : public KeySource {
 public:
  CodeReader(ValuesSource source, Codes codes) : source_(std::move(source)), values_(std::move(codes)) {
    max_code_ = values_.max_code();
    format_ = source_.format();
    missing_ = values_.missing(source_);
  }

  void begin_segment(size_t segment) override {
    column_ = source_.column(segment);
    values_.begin_segment(segment);
  }

  void read(std::span<const uint32_t> docs) override {
    if (Codes::has_all_codes && column_ != nullptr && column_->is_dense()) {
      ends_.clear();
      codes_.resize(docs.size());
      column_->codes.gather(docs, codes_.data());
      for (uint64_t& code : codes_) values_.code_of(column_->value_of(code), code);
      return check_range(codes_);
    }
    codes_.clear();
    ends_.resize(docs.size());
    each_value(
        column_, docs,
        [&](size_t i, int64_t value) {
          uint64_t code;
          if (values_.code_of(value, code)) codes_.push_back(code);
          ends_[i] = static_cast<uint32_t>(codes_.size());
        },
        [&](size_t i) {
          if (missing_) codes_.push_back(*missing_);
          ends_[i] = static_cast<uint32_t>(codes_.size());
        });
    check_range(codes_);
    if (column_ != nullptr && column_->multi_valued()) deduplicate();
  }

  std::optional<std::pair<uint64_t, uint64_t>> bounds(uint32_t first, uint32_t last) override {
    if (!skips_ || column_ == nullptr || !column_->is_dense()) return std::nullopt;
    const CodeBounds bounds = column_->zones->of_docs(first, last);
    std::pair<uint64_t, uint64_t> codes;
    values_.code_of(column_->value_of(bounds.least), codes.first);
    values_.code_of(column_->value_of(bounds.greatest), codes.second);
    check_range(std::array{codes.first, codes.second});
    return codes;
  }

  bool mark_between(CodeBounds range, uint32_t from, uint32_t size, uint64_t* words) override {
    if (!skips_ || missing_ || column_ == nullptr || column_->multi_valued() || !column_->is_narrow()) return false;
    auto code_of = [this](uint64_t stored) {
      uint64_t code = 0;
      values_.code_of(column_->value_of(stored), code);
      return code;
    };
    const auto all = std::views::iota(uint64_t{0}, column_->max_code + 1);
    const auto begin = static_cast<uint64_t>(std::ranges::lower_bound(all, range.least, {}, code_of) - all.begin());
    const auto end = static_cast<uint64_t>(std::ranges::upper_bound(all, range.greatest, {}, code_of) - all.begin());
    if (begin >= end) return true;
    if (end - begin > column_->max_code) return false;
    alignas(64) std::array<uint32_t, kBatch> stored;
    column_->codes.read(from, size, stored.data());
    kernels().in_range_32(stored.data(), static_cast<uint32_t>(begin), static_cast<uint32_t>(end - begin - 1), size,
                          words);
    return true;
  }

  Place place_of(const v1::Value& value) const override { return values_.place_of(value); }
  void write(uint64_t code, v1::CompositeValue& out) const override { values_.write(code, out); }

 private:
  // A greater code would change the code of another source in the same word, perhaps to that of a hidden term.
  void check_range(std::span<const uint64_t> codes) const {
    if constexpr (std::is_same_v<Codes, Ordinals>) return;
    bool exceeds = false;
    for (uint64_t code : codes) exceeds |= code > max_code_;
    if (exceeds) reject_argument("a value of a source is out of the range of its keys");
  }

  void deduplicate() {
    uint32_t begin = 0, kept = 0;
    for (uint32_t& end : ends_) {
      auto from = codes_.begin() + begin, to = codes_.begin() + end;
      if (!values_.ascends) std::sort(from, to);
      begin = end;
      to = std::unique(from, to);
      kept = static_cast<uint32_t>(std::copy(from, to, codes_.begin() + kept) - codes_.begin());
      end = kept;
    }
  }

  ValuesSource source_;
  Codes values_;
  // Zones include hidden values, which the time of a search would tell.
  const bool skips_ = values_.ascends && !source_.hides_documents();
  std::optional<uint64_t> missing_;
  const Column* column_ = nullptr;
};

template <typename Codes, typename... Arguments>
std::unique_ptr<KeySource> reader(ValuesSource source, const QueryContext& context, const Arguments&... arguments) {
  Codes codes(source, context, arguments...);
  return std::make_unique<CodeReader<Codes>>(std::move(source), std::move(codes));
}

ValuesSource numbers(const v1::ValueSource& spec, const QueryContext& context, const char* type) {
  ValuesSource source(spec, context, type, Accepts::kNumbers);
  if (source.field() != nullptr && source.field()->type == v1::BOOLEAN)
    reject_field_type(spec.field(), "boolean", type);
  return source;
}

}  // namespace

std::unique_ptr<KeySource> make_key_source(const v1::KeySource& spec, const char* aggregation,
                                           const QueryContext& context) {
  switch (spec.kind_case()) {
    case v1::KeySource::kTerms: {
      if (spec.has_grid()) {
        return std::make_unique<CodeReader<Cells>>(
            ValuesSource(spec.terms(), context, "geotile_grid", Accepts::kPoints), Cells(spec.grid()));
      }
      ZoneRules zone = spec.has_time_zone() ? ZoneRules(spec.time_zone()) : ZoneRules();
      ValuesSource source(spec.terms(), context, aggregation, Accepts::kKeys, zone);
      // An unmapped field without a missing value has no codes.
      return source.is_string() ? reader<Ordinals>(std::move(source), context)
                                : reader<Numbers>(std::move(source), context);
    }
    case v1::KeySource::kHistogram:
      return reader<KeyIntervals>(numbers(spec.histogram().source(), context, "histogram"), context,
                                  spec.histogram().interval());
    case v1::KeySource::kDateHistogram:
      return reader<Dates>(numbers(spec.date_histogram().source(), context, "date_histogram"), context,
                           spec.date_histogram());
    case v1::KeySource::KIND_NOT_SET: break;
  }
  throw Error(ErrorCode::kIllegalArgument, "a source of keys has no type");
}

}  // namespace diagon
