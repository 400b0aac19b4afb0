#include "search/field_comparator.h"

#include <algorithm>

#include "columns/column.h"
#include "values/number.h"

namespace diagon {
namespace {

class ScoreComparator final : public FieldComparator {
 public:
  explicit ScoreComparator(bool descending) : descending_(descending) {}

  std::unique_ptr<SegmentSortKeys> segment(size_t) const override { return std::make_unique<Keys>(descending_); }
  int compare(const v1::SortValue& a, const v1::SortValue& b) const override {
    return compare_values(a.score(), b.score(), descending_);
  }
  bool needs_scores() const override { return true; }

 private:
  class Keys final : public SegmentSortKeys {
   public:
    explicit Keys(bool descending) : descending_(descending) {}
    void keys(std::span<const uint32_t> docs, const double* scores, int64_t* out) const override {
      for (size_t i = 0; i < docs.size(); ++i) out[i] = key(static_cast<float>(scores[i]));
    }
    void value(int64_t key, v1::SortValue& out) const override {
      out.set_score(static_cast<float>(from_sortable(descending_ ? ~key : key)));
    }
    int64_t key_of(const v1::SortValue& value) const override {
      switch (value.kind_case()) {
        case v1::SortValue::kDoubleValue: return key(static_cast<float>(value.double_value()));
        case v1::SortValue::kLongValue: return key(static_cast<float>(value.long_value()));
        default: return key(value.score());
      }
    }

   private:
    int64_t key(float score) const {
      return descending_ ? ~to_sortable(static_cast<double>(score)) : to_sortable(static_cast<double>(score));
    }
    bool descending_;
  };

  bool descending_;
};

class DocComparator final : public FieldComparator {
 public:
  DocComparator(const Snapshot& snapshot, bool descending, std::optional<uint32_t> shard)
      : snapshot_(snapshot),
        descending_(descending),
        offset_(shard ? static_cast<int64_t>(uint64_t{*shard} << 32) : 0) {}

  std::unique_ptr<SegmentSortKeys> segment(size_t index) const override {
    return std::make_unique<Keys>(descending_, offset_, snapshot_.base_of(index));
  }
  int compare(const v1::SortValue& a, const v1::SortValue& b) const override {
    return compare_values(a.long_value(), b.long_value(), descending_);
  }
  bool has_bounds() const override { return true; }
  v1::ValueFormat format() const override { return format_of(v1::ValueFormat::LONG); }

 private:
  class Keys final : public SegmentSortKeys {
   public:
    Keys(bool descending, int64_t offset, uint32_t base) : descending_(descending), offset_(offset + base) {}
    void keys(std::span<const uint32_t> docs, const double*, int64_t* out) const override {
      for (size_t i = 0; i < docs.size(); ++i) out[i] = descending_ ? ~(offset_ + docs[i]) : offset_ + docs[i];
    }
    void value(int64_t key, v1::SortValue& out) const override { out.set_long_value(descending_ ? ~key : key); }
    int64_t key_of(const v1::SortValue& value) const override {
      int64_t number =
          value.kind_case() == v1::SortValue::kDoubleValue ? to_long(value.double_value()) : value.long_value();
      return descending_ ? ~number : number;
    }
    KeyBounds bounds(uint32_t first, uint32_t last) const override {
      return descending_ ? KeyBounds{~(offset_ + last), ~(offset_ + first)}
                         : KeyBounds{offset_ + first, offset_ + last};
    }

   private:
    bool descending_;
    int64_t offset_;
  };

  const Snapshot& snapshot_;
  bool descending_;
  int64_t offset_;
};

}  // namespace

std::unique_ptr<FieldComparator> score_comparator(bool descending) {
  return std::make_unique<ScoreComparator>(descending);
}

std::unique_ptr<FieldComparator> doc_comparator(const Snapshot& snapshot, bool descending,
                                                std::optional<uint32_t> shard) {
  return std::make_unique<DocComparator>(snapshot, descending, shard);
}

std::unique_ptr<FieldComparator> make_field_comparator(const v1::SortField& sort, const QueryContext& context,
                                                       uint32_t shard_ordinal) {
  switch (sort.key_case()) {
    case v1::SortField::kScore: return score_comparator(sort.descending());
    case v1::SortField::kDoc: return doc_comparator(context.snapshot, sort.descending(), std::nullopt);
    case v1::SortField::kShardDoc: return doc_comparator(context.snapshot, sort.descending(), shard_ordinal);
    case v1::SortField::kScript: return script_comparator(sort, context);
    case v1::SortField::kComputed: return computed_comparator(sort, context);
    case v1::SortField::kField: break;
    case v1::SortField::KEY_NOT_SET: throw Error(ErrorCode::kParsing, "sort field without a key");
  }
  if (sort.has_distance()) return distance_comparator(sort, context);
  if (sort.field() == "_index") return index_comparator(sort, context);
  const FieldDef* field =
      sort.field().starts_with('_') ? context.field(sort.field()) : context.schema().find(sort.field());
  FieldDef unmapped;
  if (field == nullptr) {
    auto type = field_type_of(sort.unmapped_type() == "string" ? "keyword" : sort.unmapped_type());
    if (!type) throw Error(ErrorCode::kQueryShard, "No mapping found for [" + sort.field() + "] in order to sort on");
    unmapped.name = sort.field();
    unmapped.type = *type;
    if (unmapped.is_date()) unmapped.format = std::make_shared<DateFormat>(kDefaultDateFormat);
    field = &unmapped;
  } else {
    field = &require_doc_values(context, *field);
  }
  if (field->type == v1::BINARY) reject_argument("can't sort on binary field");
  if (field->is_range())
    throw Error(ErrorCode::kIllegalArgument,
                "Sorting by range field is not supported [" + field->name + "] of type [" + field->type_name() + "]");
  if (field->type == v1::GEO_POINT || field->type == v1::GEO_SHAPE)
    throw Error(ErrorCode::kIllegalArgument, "can't sort on " + field->type_name() +
                                                 " field without using specific sorting feature, like geo_distance");
  bool text = field->is_text() || field->is_keyword() || field->type == v1::IP;
  if (text && !sort.numeric_type().empty())
    throw Error(ErrorCode::kQueryShard,
                "[numeric_type] option cannot be set on a non-numeric field, got " + field->type_name());
  return text ? string_comparator(sort, context, *field) : number_comparator(sort, context, *field);
}

}  // namespace diagon
