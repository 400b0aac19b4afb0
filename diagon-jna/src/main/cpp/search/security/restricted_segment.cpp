#include "search/security/restricted_segment.h"

#include <algorithm>

#include "base/event_loop.h"
#include "mapping/schema.h"
#include "query/context.h"
#include "search/security/restricted_field.h"

namespace diagon {
namespace {

bool has_field_names(std::string_view field) { return field == "_field_names" || field == "_ignored"; }

// Calls f(doc, ordinal) for all values of the documents.
template <typename F>
void for_each_ordinal(const Column& column, const BitSet& docs, F&& f) {
  ColumnCursor cursor(column);
  for (uint32_t doc = docs.next_set(0); doc < docs.size(); doc = docs.next_set(doc + 1))
    cursor.each_value(doc, [&](int64_t ordinal) { f(doc, static_cast<uint32_t>(ordinal)); });
}

}  // namespace

RestrictedSegment::RestrictedSegment(const SegmentReader& all, BitSet visible, const Schema& schema,
                                     const FieldRules* rules)
    : all_(all), schema_(schema), rules_(rules), visible_(std::move(visible)), live_(visible_) {
  if (const BitSet* live = all.live_docs()) {
    for (size_t w = 0; w < live_.word_count(); ++w) live_.words()[w] &= live->words()[w];
  }
  visible_count_ = visible_.count();
  live_count_ = live_.count();
  memory_.set(sizeof(RestrictedSegment) + 2 * live_.word_count() * sizeof(uint64_t));
}

bool RestrictedSegment::is_hidden(std::string_view field) const {
  return schema_.find(field) == nullptr && !has_field_names(field) && field != "_routing" && field != "_doc_count" &&
         field != "_id" && field != "_seq_no";
}

const InvertedField* RestrictedSegment::inverted(std::string_view field) const {
  const InvertedField* all = all_.inverted(field);
  if (all == nullptr || is_hidden(field) || is_masked(field)) return nullptr;
  TermFilter accepts;
  if (rules_ != nullptr && has_field_names(field)) accepts = [this](std::string_view name) { return !is_hidden(name); };
  if (visible_count_ == max_doc() && !accepts) return all;
  const auto lock = EventLoop::lock_or_leave(mutex_);
  auto found = inverted_.find(field);
  if (found == inverted_.end()) found = inverted_.emplace(field, restrict_field(*all, visible_, accepts)).first;
  return found->second.get();
}

const Column* RestrictedSegment::column(std::string_view field) const {
  const Column* all = all_.column(field);
  if (all == nullptr || is_hidden(field)) return nullptr;
  if (!is_masked(field) || field == "_id") return all;  // every hit shows its id, also with a pattern such as *_id
  const FieldDef* definition = schema_.find(field);
  if (definition == nullptr || !definition->is_keyword()) return nullptr;
  const auto lock = EventLoop::lock_or_leave(mutex_);
  auto found = masked_.find(field);
  if (found == masked_.end()) found = masked_.emplace(field, mask(*all)).first;
  return found->second.column.get();
}

ColumnInMemory RestrictedSegment::mask(const Column& column) const {
  constexpr uint64_t kValueBytes = 24, kTermBytes = 256;  // while the column is built
  MemoryBudget budget;
  budget.reserve(column.value_count * kValueBytes + column.terms.size() * kTermBytes, "masked field");
  std::vector<std::pair<std::string, uint32_t>> hashes;  // with the ordinals of their terms
  BitSet used(column.terms.size());
  for_each_ordinal(column, live_, [&](uint32_t, uint32_t ordinal) {
    if (!used.get(ordinal)) hashes.emplace_back(rules_->mask(column.term(ordinal)), ordinal);
    used.set(ordinal);
  });
  if (hashes.empty()) return {};
  std::sort(hashes.begin(), hashes.end());
  std::vector<std::string_view> dictionary;
  std::vector<uint32_t> ranks(column.terms.size());
  for (const auto& [hash, ordinal] : hashes) {
    ranks[ordinal] = static_cast<uint32_t>(dictionary.size());
    dictionary.push_back(hash);
  }
  std::vector<DocValue> values;
  for_each_ordinal(column, live_, [&](uint32_t doc, uint32_t ordinal) { values.push_back({doc, ranks[ordinal]}); });
  ColumnInMemory masked(Column::Kind::kOrdinal, std::move(values), dictionary, max_doc());
  memory_.add(masked.bytes());
  return masked;
}

std::optional<uint32_t> RestrictedSegment::find_id(std::string_view id) const {
  auto doc = all_.find_id(id);
  return doc && visible_.get(*doc) ? doc : std::nullopt;
}

StoredDocument RestrictedSegment::document(uint32_t doc, bool with_source) const {
  if (!visible_.get(doc)) return {};
  StoredDocument document = all_.document(doc, with_source);
  if (rules_ != nullptr) {
    document.source = rules_->restrict_source(document.source);
    document.stored_fields = rules_->restrict_source(document.stored_fields);
  }
  return document;
}

}  // namespace diagon
