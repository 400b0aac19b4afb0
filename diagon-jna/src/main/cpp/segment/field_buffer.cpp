#include "segment/field_buffer.h"

#include <algorithm>
#include <array>
#include <numeric>

#include "base/feature_level.h"
#include "postings/norm.h"
#include "vectors/vector_field.h"

namespace diagon {
namespace {

// How many terms are looked up together, and how far ahead terms are prefetched.
constexpr size_t kAhead = 64;

std::vector<uint32_t> ranks_of(const std::vector<uint32_t>& order) {
  std::vector<uint32_t> ranks(order.size());
  for (uint32_t rank = 0; rank < order.size(); ++rank) ranks[order[rank]] = rank;
  return ranks;
}

}  // namespace

FieldBuffer::FieldBuffer(const FieldDef& field)
    : type_(field.type),
      options_{
          field.freqs, field.positions, field.is_feature(),
          field.has_column() ? TermDictionaryWriter::Compression::kIfLarge : TermDictionaryWriter::Compression::kNever,
          field.type == v1::WILDCARD},
      has_terms_(field.has_terms()),
      has_column_(field.has_column()),
      has_norms_(field.norms),
      ignores_repeats_(field.ignores_repeats && FeatureLevelScope::allows_version_1_1()),
      kind_(field.column_kind()),
      sorts_(sorts_of(&field)),
      vector_type_(field.vector) {}

void FieldBuffer::add(uint32_t doc, const ParsedDocuments::Value& value, const ParsedDocuments& documents) {
  using Kind = ParsedDocuments::Value::Kind;
  switch (value.kind) {
    case Kind::kTerm: return add_term(doc, {documents.bytes(value.range), static_cast<uint32_t>(value.number)});
    case Kind::kNumber: return values_.push_back({doc, value.number});
    case Kind::kText:
      if (ignores_repeats_) {
        begin_postings(doc);
        for (const auto& token : documents.tokens(value.range))
          log_term(doc, terms_.intern(documents.bytes(token.bytes)));
        return set_length(length_);
      }
      begin_postings(doc);
      add_tokens(documents.tokens(value.range), documents);
      return set_length(static_cast<uint32_t>(value.number));
    case Kind::kFeature:  // the log has the frequency in the place of the position
      begin_postings(doc);
      return log_.add(terms_.intern(documents.bytes(value.range)), static_cast<uint32_t>(value.number));
    case Kind::kVector: vectors_ += documents.bytes(value.range); return vector_docs_.push_back(doc);
  }
}

uint32_t FieldBuffer::begin_postings(uint32_t doc) {
  if (std::exchange(doc_, doc) == doc) return length_;
  log_.begin(doc);
  return length_ = 0;
}

void FieldBuffer::set_length(uint32_t length) {
  length_ = length;
  if (!has_norms_) return;
  lengths_.resize(log_.doc_count());
  lengths_.back() = encode_length(length);
}

void FieldBuffer::add_tokens(std::span<const ParsedDocuments::Token> tokens, const ParsedDocuments& documents) {
  std::array<TermTable::Probe, kAhead> probes;
  for (size_t first = 0; first < tokens.size(); first += probes.size()) {
    const size_t count = std::min(probes.size(), tokens.size() - first);
    for (size_t i = 0; i < count; ++i) {
      probes[i] = TermTable::Probe(documents.bytes(tokens[first + i].bytes));
      terms_.prefetch_slot(probes[i].hash);
    }
    for (size_t i = 0; i < count; ++i) terms_.prefetch_term(probes[i].hash);
    for (size_t i = 0; i < count; ++i) log_.add(terms_.intern(probes[i]), tokens[first + i].position);
  }
}

void FieldBuffer::log_term(uint32_t doc, uint32_t number) {
  const uint32_t position = begin_postings(doc);
  if (position == 0) terms_of_doc_.clear();
  if (ignores_repeats_ && !terms_of_doc_.insert(number).second) return;
  log_.add(number, position);
  set_length(position + 1);
}

void FieldBuffer::add_term(uint32_t doc, const TermTable::Probe& term) {
  const uint32_t number = terms_.intern(term);
  const bool is_logged = has_terms_ && (options_.freqs || has_norms_);
  if (is_logged) log_term(doc, number);
  if (has_column_ || !is_logged) values_.push_back({doc, number});
}

std::vector<uint64_t> FieldBuffer::sort_keys(const v1::IndexSortField& field, uint32_t max_doc) const {
  SortKeys keys(field, max_doc);
  const std::vector<uint32_t> ranks = ranks_of(terms_.sorted());
  for (const auto& [doc, value] : values_)
    keys.add(doc, kind_, ranks.empty() ? value : ranks[static_cast<size_t>(value)]);
  return keys.finish();
}

void FieldBuffer::write(std::string_view name, uint32_t max_doc, const std::vector<uint32_t>& old_to_new,
                        SectionWriter& out) const {
  auto new_doc = [&old_to_new](uint32_t doc) { return old_to_new.empty() ? doc : old_to_new[doc]; };
  const std::vector<uint32_t> order = terms_.sorted(), ranks = ranks_of(order);
  std::vector<DocValue> values = values_;
  for (auto& [doc, value] : values) {
    doc = new_doc(doc);
    if (!ranks.empty()) value = ranks[static_cast<size_t>(value)];
  }
  const bool multi_valued = sort_doc_values(ranks.empty() ? kind_ : Column::Kind::kOrdinal, values);
  if (!log_.empty())
    write_log(name, max_doc, order, old_to_new, out);
  else if (!order.empty())
    write_terms(name, max_doc, order, values, out);
  if (has_column_) {
    ColumnWriter column(kind_, multi_valued, out, sorts_);
    if (!multi_valued && values.size() == max_doc) {
      std::vector<int64_t> run(max_doc);
      std::ranges::transform(values, run.begin(), &DocValue::value);
      column.add_run(0, run);
    } else {
      for (const auto& [doc, value] : values) column.add(doc, value);
    }
    column.finish(name, max_doc);
  }
  if (!vector_type_) return;
  std::vector<DocumentVector> vectors;
  for (uint32_t doc : vector_docs_)
    vectors.push_back({new_doc(doc), &vectors_[vectors.size() * vector_type_->bytes()]});
  std::ranges::sort(vectors, {}, &DocumentVector::doc);
  write_vectors(std::string(name), *vector_type_, vectors, max_doc, {}, out);
}

void FieldBuffer::write_terms(std::string_view name, uint32_t max_doc, const std::vector<uint32_t>& order,
                              const std::vector<DocValue>& values, SectionWriter& out) const {
  std::vector<uint32_t> ends(order.size() + 1);  // by ordinal
  for (const DocValue& each : values) ++ends[static_cast<size_t>(each.value) + 1];
  if (!has_terms_) {
    TermDictionaryWriter dictionary(out, options_.terms);
    for (size_t ordinal = 0; ordinal < order.size(); ++ordinal)
      dictionary.add(terms_.term(order[ordinal]), ends[ordinal + 1]);
    return dictionary.finish(dictionary_prefix(name));
  }
  std::partial_sum(ends.begin(), ends.end(), ends.begin());
  std::vector<uint32_t> docs(values.size());
  for (const auto& [doc, ordinal] : values) docs[ends[static_cast<size_t>(ordinal)]++] = doc;
  InvertedWriter writer(out, max_doc, options_, {});
  for (size_t ordinal = 0, at = 0; ordinal < order.size(); ++ordinal) {
    if (ordinal + kAhead < order.size()) terms_.prefetch(order[ordinal + kAhead]);
    if (!writer.has_freqs()) {
      writer.add_docs(std::span(docs).subspan(at, ends[ordinal] - at), 0);
      at = ends[ordinal];
    }
    for (; at < ends[ordinal]; ++at) writer.add_posting(docs[at], 1, nullptr);
    writer.end_term(terms_.term(order[ordinal]));
  }
  writer.finish(name);
}

void FieldBuffer::write_log(std::string_view name, uint32_t max_doc, const std::vector<uint32_t>& order,
                            const std::vector<uint32_t>& old_to_new, SectionWriter& out) const {
  std::vector<uint8_t> lengths(has_norms_ ? max_doc : 0);
  for (size_t i = 0; i < lengths_.size(); ++i)
    lengths[old_to_new.empty() ? log_.doc(i) : old_to_new[log_.doc(i)]] = lengths_[i];
  InvertedWriter writer(out, max_doc, options_, std::move(lengths));
  const OccurrenceLog::ByTerm by_term = log_.by_term(order);
  std::vector<OccurrenceLog::Occurrence> moved;
  std::vector<uint32_t> positions;
  for (size_t rank = 0; rank < order.size(); ++rank) {
    if (rank + kAhead < order.size()) terms_.prefetch(order[rank + kAhead]);
    const auto* at = by_term.occurrences.get() + by_term.ends[rank];
    const auto* end = by_term.occurrences.get() + by_term.ends[rank + 1];
    if (!old_to_new.empty()) {
      moved.assign(at, end);
      for (auto& occurrence : moved) occurrence.doc = old_to_new[occurrence.doc];
      std::stable_sort(moved.begin(), moved.end(), [](const auto& a, const auto& b) { return a.doc < b.doc; });
      at = moved.data();
      end = at + moved.size();
    }
    while (at != end) {
      const uint32_t doc = at->doc;
      positions.clear();
      for (; at != end && at->doc == doc; ++at) positions.push_back(at->position);
      auto count = static_cast<uint32_t>(positions.size());
      if (options_.freqs && !options_.positions && !options_.features) {
        constexpr uint32_t kMark = ParsedDocuments::kFrequencyMark;
        for (uint32_t entry : positions) count += (entry & kMark) != 0 ? (entry & ~kMark) - 1 : 0;
        count = std::min<uint32_t>(count, INT32_MAX);  // the limit of tokens does not count overlapping ones
      }
      writer.add_posting(doc, options_.features ? positions.front() : count, positions.data());
    }
    writer.end_term(terms_.term(order[rank]));
  }
  writer.finish(name);
}

}  // namespace diagon
