#include "aggregate/aggregator.h"
#include "aggregate/table/source_arrays.h"
#include "aggregate/table/table_writer.h"
#include "base/error.h"
#include "query/computed/program.h"

namespace diagon {
namespace {

// Returns a row for each match. Each segment is a table of its own, so texts need no global ordinals.
class RowsAggregator final : public Aggregator {
 public:
  RowsAggregator(const v1::TableAggregation& spec, const AggregationContext& context)
      : spec_(spec),
        context_(context),
        program_(spec.program(), context),
        docs_(context.snapshot.segment_count()),
        row_bytes_(sizeof(int64_t) * std::max(1, spec.keys_size())) {
    for (const auto& key : spec.keys()) {
      program_.checked(key.step());
      const v1::Step& step = spec.program().steps(static_cast<int>(key.step()));
      if (!key.each_value() && step.op() == v1::Step::FIELD) scalar_fields_.push_back(step.field());
    }
  }

  void begin_segment(size_t segment) override { segment_ = segment; }
  void collect(std::span<const uint32_t> docs, const uint32_t*) override {
    matches_ += docs.size();
    if (has_too_many()) return;
    reserve_memory(context_, docs.size_bytes());
    docs_[segment_].insert(docs_[segment_].end(), docs.begin(), docs.end());
  }
  bool try_collect_window(const DocWindow& window) override {
    if (has_too_many()) matches_ += window.count;
    return has_too_many();
  }

  void result(uint32_t, v1::PartialAggregation& out) override {
    v1::ShardTables& shard = *out.mutable_table()->add_shards();
    TableWriter writer(spec_.max_bytes(), context_);
    for (size_t segment = 0; segment < docs_.size(); ++segment) {
      shard.set_max_doc(shard.max_doc() + context_.snapshot.segment(segment).max_doc());
      if (docs_[segment].empty() || has_too_many()) continue;
      if (has_source_arrays(context_.snapshot.segment(segment), docs_[segment], scalar_fields_, context_.deadline))
        fail_unsupported("a source has an array, which its column cannot return");
      v1::Table& table = *shard.add_tables();
      table.set_rows(static_cast<uint32_t>(docs_[segment].size()));
      program_.begin_segment(segment);
      for (const auto& key : spec_.keys()) {
        const Column* column = program_.column(key.step());
        const bool is_text = column != nullptr && column->kind == Column::Kind::kOrdinal;
        writer.write(key.each_value() && needs_lists(key.step(), docs_[segment]) ? read_lists(*column, docs_[segment])
                                                                                 : read(key.step(), docs_[segment]),
                     is_text ? &column->terms : nullptr, table);
      }
    }
    shard.set_bytes(std::max(writer.bytes(), matches_ * row_bytes_));
    if (writer.is_full()) shard.clear_tables();
  }
  double metric(uint32_t, std::string_view) override { reject_argument("a table is no metric"); }

 private:
  bool has_too_many() const noexcept { return spec_.max_bytes() != 0 && matches_ * row_bytes_ > spec_.max_bytes(); }

  // The encoding must not tell that a hidden document has several values.
  bool needs_lists(uint32_t step, std::span<const uint32_t> docs) const {
    if (!program_.is_multi_valued(step)) return false;
    ColumnCursor cursor(*program_.column(step));
    return !context_.snapshot.hides_documents() || std::ranges::any_of(docs, [&](uint32_t doc) {
      const auto [begin, end] = cursor.indexes_of(doc);
      return end - begin > 1;
    });
  }

  TableColumn read(uint32_t step, std::span<const uint32_t> docs) {
    TableColumn out;
    for (size_t from = 0; from < docs.size(); from += kProgramRows) {
      const size_t rows = std::min<size_t>(kProgramRows, docs.size() - from);
      program_.begin_batch(docs.subspan(from, rows));
      const StepValues& batch = program_.evaluate(step);
      out.values.insert(out.values.end(), batch.values.begin(), batch.values.begin() + rows);
      if (program_.bounds(step).may_be_null)
        out.nulls.insert(out.nulls.end(), batch.nulls.begin(), batch.nulls.begin() + rows);
    }
    return out;
  }

  TableColumn read_lists(const Column& column, std::span<const uint32_t> docs) const {
    TableColumn out;
    ColumnCursor cursor(column);
    for (uint32_t doc : docs) {
      cursor.each_value(doc, [&](int64_t value) { out.add(value); });
      out.end_list();
      if (spec_.max_bytes() != 0 && out.values.size() > spec_.max_bytes()) break;  // the writer is full anyway
    }
    return out;
  }

  const v1::TableAggregation& spec_;
  const AggregationContext& context_;
  Program program_;
  std::vector<std::string> scalar_fields_;
  std::vector<std::vector<uint32_t>> docs_;  // by segment
  const uint64_t row_bytes_;
  size_t segment_ = 0;
  uint64_t matches_ = 0;
};

}  // namespace

std::unique_ptr<Aggregator> make_rows(const v1::TableAggregation& aggregation, const AggregationContext& context) {
  return std::make_unique<RowsAggregator>(aggregation, context);
}

}  // namespace diagon
