#include "aggregate/table/groups.h"

#include <cstring>
#include <numeric>

#include "base/also_avx2.h"
#include "base/cancellation.h"

namespace diagon {
namespace {

// Of the columns of a response that no partition divides.
constexpr uint64_t kMaxUndividedBytes = 64 << 20;

std::vector<ShardValues> open_keys(const v1::TableAggregation& spec, const Program& program,
                                   const AggregationContext& context) {
  reserve_memory(context, static_cast<uint64_t>(spec.keys_size()) * sizeof(StepValues));
  std::vector<ShardValues> keys;
  for (const auto& key : spec.keys()) keys.emplace_back(program, key.step(), context);
  return keys;
}

std::vector<StepBounds> bounds_of_keys(const std::vector<ShardValues>& keys) {
  std::vector<StepBounds> bounds;
  for (const ShardValues& key : keys) bounds.push_back(key.bounds);
  return bounds;
}

uint32_t max_group_of(const std::vector<ShardValues>& keys) {
  constexpr uint64_t kMost = INT32_MAX;
  uint64_t groups = 1;
  for (const ShardValues& key : keys)
    groups = std::min(kMost, groups * (std::min(key.bounds.span(), kMost) + 1 + key.bounds.may_be_null));
  return static_cast<uint32_t>(groups - 1);
}

bool has_mostly_unique_texts(const v1::Step& step, const Snapshot& snapshot) {
  if (step.type() != v1::Step::TEXT || step.field().empty() || snapshot.hides_documents()) return false;
  uint64_t docs = 0;
  for (size_t i = 0; i < snapshot.segment_count(); ++i) {
    if (const Column* column = snapshot.segment(i).column(step.field())) docs += column->docs_with_value;
  }
  return snapshot.ordinals(step.field()).size() > docs * 3 / 4;
}

// Where a sign is 0, sets it to that of the comparison of the row with the group's value of one key.
DIAGON_ALSO_AVX2 void compare_with_group(const v1::TableAggregation::Order& order, std::optional<int64_t> of_group,
                                         const int64_t* values, const uint8_t* nulls, size_t rows,
                                         int8_t* __restrict signs) noexcept {
  const int8_t null = order.nulls_last() ? 1 : -1, of_null = of_group ? null : 0;
  const int8_t above = !of_group ? -null : order.descending() ? -1 : 1, below = of_group ? -above : above;
  const int8_t equal = of_group ? 0 : above;
  const int64_t value = of_group.value_or(0);
  for (size_t row = 0; row < rows; ++row) {
    const int8_t sign = values[row] > value ? above : values[row] < value ? below : equal;
    const int8_t own = nulls[row] != 0 ? of_null : sign;
    signs[row] = signs[row] != 0 ? signs[row] : own;
  }
}

}  // namespace

GroupsAggregator::GroupsAggregator(const v1::TableAggregation& spec, const AggregationContext& context)
    : spec_(spec),
      context_(context),
      program_(spec.program(), context),
      keys_(open_keys(spec, program_, context)),
      max_group_(max_group_of(keys_)),
      table_(bounds_of_keys(keys_), first_groups_.is_active() ? spec.limit() : context.max_matches, context),
      measures_(spec, program_, max_group_, context),
      rows_(keys_.size()) {
  if (keys_.empty()) find_groups(1);
  for (const ShardValues& key : keys_) program_.tabulate(key.step, context.max_matches);
}

void GroupsAggregator::begin_segment(size_t segment) {
  segment_ = segment;
  program_.begin_segment(segment);
  for (ShardValues& key : keys_) key.begin_segment(segment);
  measures_.begin_segment(segment);
}

bool GroupsAggregator::is_expanded(size_t key) const {
  return spec_.keys(static_cast<int>(key)).each_value() && program_.is_multi_valued(keys_[key].step);
}

uint64_t GroupsAggregator::state_bytes() const noexcept {
  const uint64_t of_groups = limits_only_values() ? 0 : table_.size() * table_.tuple_bytes() + measures_.bytes(false);
  return std::max(of_groups, measures_.bytes(true));
}

bool GroupsAggregator::is_full() const noexcept {
  // Without a merge and a large response, the groups may take the room of these too.
  const bool has_more_room = has_unique_keys_ && spec_.is_final() && spec_.limit() != 0 && !measures_.has_distinct();
  return spec_.max_bytes() != 0 && (skipped_ > 0 || state_bytes() > kMaxStateBytes * (has_more_room ? 2 : 1));
}

void GroupsAggregator::estimate_groups(uint32_t doc) {
  constexpr uint64_t kMaxReservedBytes = 32'000'000;
  const Snapshot& shard = context_.snapshot;
  const size_t last = shard.segment_count() - 1;
  const uint64_t matches =
      std::min(context_.max_matches,
               matches_ * (shard.base_of(last) + shard.segment(last).max_doc()) / (shard.base_of(segment_) + doc + 1));
  const uint64_t rows = matches * added_rows_ / matches_;
  // As with birthdays, n draws of k keys have about n * n / 2k repetitions.
  const uint64_t repetitions = added_rows_ - std::min<uint64_t>(added_rows_, table_.size());
  has_estimate_ = true;
  has_unique_keys_ = std::min<uint64_t>(max_group_, added_rows_ * added_rows_ / (2 * repetitions + 1)) >= rows;
  // Deferred groups get the order of their hashes, which would tell the ordinals among hidden texts.
  defers_rows_ = has_unique_keys_ && measures_.only_count() && table_.can_defer() && rows <= max_deferred_rows() &&
                 !shard.hides_documents();
  if (defers_rows_)
    table_.reserve_deferred(rows + rows / 8);
  else if (has_unique_keys_)
    table_.reserve(std::min(rows, kMaxReservedBytes / table_.tuple_bytes()));
}

void GroupsAggregator::stop_deferring() {
  defers_rows_ = false;
  while (const size_t rows = table_.take_deferred()) {
    if (is_full()) {
      skipped_ += 1 + rows * matches_ / added_rows_;
      continue;
    }
    find_groups(rows);
    measures_.add({docs_.data(), rows}, groups_.data());  // a count reads no document
  }
}

void GroupsAggregator::collect(std::span<const uint32_t> docs, const uint32_t*) {
  constexpr uint64_t kSampledRows = 16'384;
  if (!has_estimate_ && added_rows_ >= kSampledRows && !first_groups_.is_active() && !docs.empty())
    estimate_groups(docs.front());
  matches_ += docs.size();
  if (is_full()) return void(skipped_ += docs.size());
  for (size_t key = 0; key < keys_.size(); ++key) {
    if (is_expanded(key)) return expand(docs);
  }
  for (size_t from = 0; from < docs.size(); from += kProgramRows) {
    std::span<const uint32_t> batch = docs.subspan(from, std::min<size_t>(kProgramRows, docs.size() - from));
    if (const auto bound = first_groups_.bound(table_)) {
      batch = select_up_to(*bound, 1, batch);  // most rows need no other key
      if (spec_.order_size() > 1) batch = select_up_to(*bound, spec_.order_size(), batch);
    }
    if (!batch.empty()) add_batch(batch);
  }
}

std::span<const uint32_t> GroupsAggregator::select_up_to(uint32_t group, int keys, std::span<const uint32_t> docs) {
  if (docs.empty()) return docs;
  program_.begin_batch(docs);
  const size_t rows = docs.size();
  std::array<int8_t, kProgramRows> signs{};  // of the comparison of each row with the group
  for (int i = 0; i < keys; ++i) {
    CancellationScope::spend(rows);
    const auto& order = spec_.order(i);
    const StepValues& own = key_values(order.key());
    const int64_t* values = keys_[order.key()].of(own.values.data(), rows, rows_[order.key()].values.data());
    compare_with_group(order, table_.value(group, order.key()), values, own.nulls.data(), rows, signs.data());
  }
  constexpr uint64_t kAllBehind = 0x0101010101010101;
  size_t kept = 0;
  for (size_t from = 0; from < rows; from += sizeof(kAllBehind)) {
    if (std::memcmp(&signs[from], &kAllBehind, sizeof(kAllBehind)) == 0) continue;
    for (size_t row = from; row < std::min(rows, from + sizeof(kAllBehind)); ++row) {
      docs_[kept] = docs[row];
      kept += signs[row] <= 0;
    }
  }
  return {docs_.data(), kept};
}

void GroupsAggregator::expand(std::span<const uint32_t> docs) {
  struct Digit {
    size_t key;
    const Column& column;
    ColumnCursor cursor{column};
    std::vector<int64_t> values{};  // the distinct ones of the document
    size_t at = 0;
  };
  std::vector<Digit> digits;
  for (size_t key = 0; key < keys_.size(); ++key) {
    if (is_expanded(key)) digits.push_back({key, *program_.column(keys_[key].step)});
  }
  auto advance = [](Digit& digit) { return (digit.at = digit.at + 1 < digit.values.size() ? digit.at + 1 : 0) != 0; };
  size_t rows = 0;
  for (uint32_t doc : docs) {
    for (Digit& digit : digits) {
      digit.values.clear();
      digit.cursor.each_value(doc,
                              [&](int64_t each) { digit.values.push_back(Program::normalized(digit.column, each)); });
      digit.values.erase(std::unique(digit.values.begin(), digit.values.end()), digit.values.end());
    }
    do {
      for (const Digit& digit : digits) {
        rows_[digit.key].nulls[rows] = digit.values.empty();
        rows_[digit.key].values[rows] = digit.values.empty() ? 0 : digit.values[digit.at];
      }
      docs_[rows] = doc;
      if (++rows < kProgramRows) continue;
      add_batch({docs_.data(), std::exchange(rows, 0)});
      if (context_.deadline->expired()) return;
    } while (std::ranges::any_of(digits, advance));
  }
  add_batch({docs_.data(), rows});
}

const StepValues& GroupsAggregator::key_values(size_t key) {
  return is_expanded(key) ? rows_[key] : program_.evaluate(keys_[key].step);
}

void GroupsAggregator::add_batch(std::span<const uint32_t> docs) {
  program_.begin_batch(docs);
  if (keys_.empty()) return measures_.add(docs, nullptr);
  if (divides_groups()) program_.begin_batch(docs = select_partition(docs));
  for (size_t key = 0; key < keys_.size(); ++key) {
    const StepValues& own = divides_groups() ? rows_[key] : key_values(key);
    table_.set_column(key, keys_[key].of(own.values.data(), docs.size(), rows_[key].values.data()), own.nulls.data(),
                      docs.size());
  }
  added_rows_ += docs.size();
  if (defers_rows_) {
    table_.defer(docs.size());
    if (table_.deferred() > max_deferred_rows()) stop_deferring();
    return;
  }
  find_groups(docs.size());
  measures_.add(docs, groups_.data());
}

std::span<const uint32_t> GroupsAggregator::select_partition(std::span<const uint32_t> docs) {
  std::array<uint64_t, kProgramRows> hashes{};
  for (size_t key = 0; key < keys_.size(); ++key) {
    const StepValues& own = key_values(key);
    for (size_t i = 0; i < docs.size(); ++i)
      hashes[i] = hashes[i] * 31 + (own.nulls[i] != 0 ? 0 : keys_[key].hash(own.values[i]));
  }
  const HashRange partition(group_partition());
  std::array<uint32_t, kProgramRows> rows;
  size_t kept = 0;
  for (uint32_t i = 0; i < docs.size(); ++i) {
    rows[kept] = i;
    kept += partition.contains(hashes[i]);
  }
  for (size_t key = 0; key < keys_.size(); ++key) {
    const StepValues& all = key_values(key);
    StepValues& own = rows_[key];
    for (size_t i = 0; i < kept; ++i) own.values[i] = all.values[rows[i]], own.nulls[i] = all.nulls[rows[i]];
  }
  for (size_t i = 0; i < kept; ++i) docs_[i] = docs[rows[i]];
  return {docs_.data(), kept};
}

void GroupsAggregator::find_groups(size_t rows) {
  table_.find_or_add(rows, groups_.data());
  measures_.resize(table_.size());
}

void GroupsAggregator::merge(Aggregator& aggregator, std::span<const uint32_t>) {
  auto& other = static_cast<GroupsAggregator&>(aggregator);
  stop_deferring();
  other.stop_deferring();
  matches_ += other.matches_;
  const bool lacks_room = spec_.max_bytes() != 0 && state_bytes() + other.state_bytes() > 2 * kMaxStateBytes;
  skipped_ += is_full() || lacks_room ? std::max<uint64_t>(other.matches_, 1) : other.skipped_;
  if (skipped_ > 0) return;
  const std::vector<uint32_t> groups = table_.merge(other.table_);
  measures_.resize(table_.size());
  measures_.merge(other.measures_, groups);
}

bool GroupsAggregator::lists_unique_texts(int measure) const {
  const auto& own = spec_.measures(measure);
  return !spec_.is_final() && own.function() == own.DISTINCT && !own.as_hashes() && own.hash_filter().empty() &&
         has_mostly_unique_texts(program_.spec(own.step()), context_.snapshot);
}

bool GroupsAggregator::prefers_hashes() {
  constexpr int64_t kMaxGroups = 256, kMinTexts = 50'000;  // the coordinator keeps the groups of hashes as objects
  if (!spec_.is_sorted() || spec_.max_bytes() == 0 || table_.size() > kMaxGroups) return false;
  if (divides_groups() || first_groups_.is_active()) return false;  // the shard has more groups
  for (int i = 0; i < spec_.measures_size(); ++i) {
    if (!lists_unique_texts(i)) continue;
    const std::span<const int64_t> texts = measures_.counts(static_cast<uint32_t>(i));
    if (std::reduce(texts.begin(), texts.end()) >= kMinTexts) return true;
  }
  return false;
}

void GroupsAggregator::ask_for_partitions(uint64_t bytes, v1::ShardTables& out) const {
  out.clear_tables();
  out.set_bytes(bytes);
  for (int i = 0; i < spec_.measures_size(); ++i) {
    if (lists_unique_texts(i)) out.add_unique_measures(static_cast<uint32_t>(i));
  }
}

void GroupsAggregator::result(uint32_t, v1::PartialAggregation& out) {
  v1::ShardTables& shard = *out.mutable_table()->add_shards();
  if (std::exchange(defers_rows_, false)) measures_.set_rows(table_.count_deferred(measures_.counts(0)));
  const uint64_t parts = skipped_ == 0 ? 1 : 2 + skipped_ / (std::max(matches_, skipped_ + 1) - skipped_);
  shard.set_groups(std::min(table_.size() * parts, max_group_ + uint64_t{1}));
  if (skipped_ > 0) return ask_for_partitions(spec_.max_bytes() * parts, shard);
  if (prefers_hashes()) return ask_for_partitions(spec_.max_bytes() + 1, shard);

  std::vector<uint32_t> groups = select_groups(spec_, table_, measures_, shard);
  if (spec_.is_sorted()) table_.sort(groups);
  TableWriter divided(groups.size() > 1 || measures_.has_distinct() ? spec_.max_bytes() : 0, context_,
                      spec_.is_sorted()),
      whole(kMaxUndividedBytes, context_);
  TableWriter& of_groups = limits_only_values() ? whole : divided;
  if (std::ranges::any_of(spec_.measures(), [](const auto& each) { return each.function() == each.FIRST; })) {
    shard.mutable_shard()->set_index(context_.snapshot.name().index);
    shard.mutable_shard()->set_number(context_.snapshot.name().number);
  }
  v1::Table& table = *shard.add_tables();
  table.set_rows(static_cast<uint32_t>(groups.size()));
  for (size_t key = 0; key < keys_.size(); ++key)
    of_groups.write(table_.column(key, groups), keys_[key].terms(), table);
  measures_.write(groups, divided, of_groups, table);
  if (whole.is_full())
    throw Error(ErrorCode::kCircuitBreaking, "[request] Data too large, the groups of distinct values exceed [" +
                                                 std::to_string(kMaxUndividedBytes) + "] bytes");
  if (divided.is_full()) ask_for_partitions(divided.bytes(), shard);
}

std::unique_ptr<Aggregator> make_groups(const v1::TableAggregation& aggregation, const AggregationContext& context) {
  return std::make_unique<GroupsAggregator>(aggregation, context);
}

}  // namespace diagon
