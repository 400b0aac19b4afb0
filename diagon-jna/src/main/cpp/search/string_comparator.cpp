#include <algorithm>
#include <vector>

#include "search/field_comparator.h"
#include "search/sort_values.h"
#include "values/ip.h"
#include "values/number.h"

namespace diagon {
namespace {

struct StringOrder {
  bool descending = false;
  bool missing_first = false;
  bool use_max = false;  // for several values: sort by the greatest
  std::optional<std::string> missing;

  int64_t key(int64_t place) const { return descending ? ~place : place; }
  int64_t null_key() const { return missing_first ? INT64_MIN : INT64_MAX; }

  int compare(const v1::SortValue& a, const v1::SortValue& b) const {
    bool no_a = a.kind_case() != v1::SortValue::kStringValue, no_b = b.kind_case() != v1::SortValue::kStringValue;
    if (no_a || no_b) return no_a == no_b ? 0 : no_a == missing_first ? -1 : 1;
    return compare_values(a.string_value(), b.string_value(), descending);
  }
};

StringOrder order_of(const v1::SortField& sort) {
  StringOrder order;
  order.descending = sort.descending();
  order.missing_first = sort.missing_case() == v1::SortField::kMissingFirst && sort.missing_first();
  switch (sort.mode()) {
    case v1::SortField::MODE_UNSPECIFIED: order.use_max = sort.descending(); break;
    case v1::SortField::MIN: break;
    case v1::SortField::MAX: order.use_max = true; break;
    default:
      throw Error(ErrorCode::kQueryShard, std::string("we only support AVG, MEDIAN and SUM on number based fields"));
  }
  return order;
}

// The term with ordinal n has the key 4n + 3. The keys 4n to 4n + 2 are for texts that sort directly before that term
// and that no document has: 4n + 1 for the text given as missing value, 4n and 4n + 2 for texts before and after it.
class StringKeys final : public SegmentSortKeys {
 public:
  // nested: null if the column has the values of the documents themselves.
  StringKeys(const Column* column, std::unique_ptr<const NestedValues> nested, const StringOrder& order, bool ip)
      : column_(column), nested_(std::move(nested)), order_(order), ip_(ip) {
    missing_ = order.missing ? key_of_text(*order.missing) : order.null_key();
  }

  void keys(std::span<const uint32_t> docs, const double*, int64_t* out) const override {
    if (column_ != nullptr && nested_ != nullptr) {
      std::vector<int64_t> values;
      for (size_t i = 0; i < docs.size(); ++i) {
        nested_->read(docs.subspan(i), values);
        auto [low, high] = std::minmax_element(values.begin(), values.end());
        out[i] = values.empty() ? missing_ : key_of_ordinal(order_.use_max ? *high : *low);
      }
      return;
    }
    size_t last = SIZE_MAX;
    auto add = [&](size_t i, int64_t ordinal) {
      if (std::exchange(last, i) != i || order_.use_max) out[i] = key_of_ordinal(ordinal);
    };
    each_value(column_, docs, add, [&](size_t i) { out[i] = missing_; });
  }
  KeyBounds bounds(uint32_t first, uint32_t last) const override {
    if (nested_ != nullptr) return {};
    return bounds_.of(first, last, missing_, [this](uint64_t code) { return key_of_ordinal(column_->value_of(code)); });
  }
  void value(int64_t key, v1::SortValue& out) const override {
    if (key == missing_) {
      if (order_.missing)
        out.set_string_value(*order_.missing);
      else
        out.set_null_value(true);
      return;
    }
    out.set_string_value(column_->term((order_.descending ? ~key : key) / 4));
  }
  int64_t key_of(const v1::SortValue& value) const override {
    if (value.kind_case() != v1::SortValue::kStringValue) return order_.null_key();
    if (ip_ && value.string_value().size() != 16) {
      if (auto address = parse_ip(value.string_value())) return key_of_text(*address);
    }
    return key_of_text(value.string_value());
  }

 private:
  int64_t key_of_ordinal(int64_t ordinal) const { return order_.key(4 * ordinal + 3); }
  int64_t key_of_text(const std::string& text) const {
    int64_t at = column_ == nullptr ? 0 : column_->terms.lower_bound(text);
    bool exact = column_ != nullptr && at < column_->terms.size() && column_->term(at) == text;
    if (exact) return key_of_ordinal(at);
    int against = order_.missing ? text.compare(*order_.missing) : 0;
    return order_.key(4 * at + (against < 0 ? 0 : against == 0 ? 1 : 2));
  }

  const Column* column_;
  const ColumnKeyBounds bounds_{column_};
  std::unique_ptr<const NestedValues> nested_;
  const StringOrder& order_;
  bool ip_;
  int64_t missing_;
};

class StringComparator final : public FieldComparator {
 public:
  StringComparator(const v1::SortField& sort, const QueryContext& context, const FieldDef& field)
      : values_(context, sort, field),
        format_(field.value_format()),
        ip_(field.type == v1::IP),
        order_(order_of(sort)) {
    if (sort.missing_case() != v1::SortField::kMissingValue) return;
    order_.missing = text_of(sort.missing_value());
    if (ip_) order_.missing = ip_of(*order_.missing);
  }

  std::unique_ptr<SegmentSortKeys> segment(size_t index) const override {
    return std::make_unique<StringKeys>(values_.column(index), values_.nested(index), order_, ip_);
  }
  int compare(const v1::SortValue& a, const v1::SortValue& b) const override { return order_.compare(a, b); }
  bool has_bounds() const override { return !values_.is_nested(); }
  v1::ValueFormat format() const override { return format_; }

 private:
  SortValues values_;
  v1::ValueFormat format_;
  bool ip_;
  StringOrder order_;
};

// All documents of a shard have the same _index, with the key 1.
class IndexKeys final : public SegmentSortKeys {
 public:
  IndexKeys(const std::string& name, const StringOrder& order) : name_(name), order_(order) {}

  void keys(std::span<const uint32_t> docs, const double*, int64_t* out) const override {
    std::fill_n(out, docs.size(), order_.key(1));
  }
  void value(int64_t, v1::SortValue& out) const override { out.set_string_value(name_); }
  int64_t key_of(const v1::SortValue& value) const override {
    return order_.key(1 + std::clamp(value.string_value().compare(name_), -1, 1));
  }

 private:
  const std::string& name_;
  const StringOrder& order_;
};

class IndexComparator final : public FieldComparator {
 public:
  IndexComparator(const v1::SortField& sort, const QueryContext& context) : context_(context), order_(order_of(sort)) {}

  std::unique_ptr<SegmentSortKeys> segment(size_t) const override {
    return std::make_unique<IndexKeys>(context_.snapshot.name().index, order_);
  }
  int compare(const v1::SortValue& a, const v1::SortValue& b) const override { return order_.compare(a, b); }
  v1::ValueFormat format() const override { return format_of(v1::ValueFormat::STRING); }

 private:
  const QueryContext& context_;
  StringOrder order_;
};

}  // namespace

std::unique_ptr<FieldComparator> string_comparator(const v1::SortField& sort, const QueryContext& context,
                                                   const FieldDef& field) {
  return std::make_unique<StringComparator>(sort, context, field);
}

std::unique_ptr<FieldComparator> index_comparator(const v1::SortField& sort, const QueryContext& context) {
  return std::make_unique<IndexComparator>(sort, context);
}

}  // namespace diagon
