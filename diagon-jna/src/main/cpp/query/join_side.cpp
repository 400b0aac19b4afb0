#include "query/join_side.h"

#include "columns/docs_by_ordinal.h"
#include "columns/global_ordinals.h"
#include "query/candidate_filter.h"
#include "query/scorers/batch.h"

namespace diagon {
namespace {

// Writes the lowest ordinal of each document, or kNoKey.
void read_join_ordinals(const Column& column, std::span<const uint32_t> docs, uint32_t* out) {
  if (column.is_dense()) return column.codes.gather(docs, out);
  ColumnCursor cursor(column);
  for (uint32_t doc : docs) {
    const auto [begin, end] = cursor.indexes_of(doc);
    *out++ = begin == end ? JoinSide::kNoKey : static_cast<uint32_t>(cursor.code_at(begin));
  }
}

}  // namespace

JoinSide::JoinSide(const QueryContext& context, const JoinDef::Relation& relation,
                   const std::vector<std::string>& kinds)
    : context_(context), parent_id_(*relation.parent_id) {
  for (size_t i = 0; i < context.snapshot.segment_count(); ++i) {
    const SegmentReader& reader = context.snapshot.segment(i);
    Part& part = parts_.emplace_back(
        Part{reader.column(parent_id_.name), reader.column(context.schema().join()->field->name), {}});
    if (part.ids == nullptr || part.kinds == nullptr || part.ids->kind != Column::Kind::kOrdinal) continue;
    for (const std::string& kind : kinds) {
      const auto ordinal = part.kinds->terms.find(kind);
      if (!ordinal) continue;
      part.is_wanted.resize(part.kinds->terms.size());
      part.is_wanted[*ordinal] = 1;
    }
  }
}

const GlobalOrdinals& JoinSide::ordinals() const {
  if (ordinals_ == nullptr) ordinals_ = &context_.snapshot.ordinals(parent_id_.name);
  return *ordinals_;
}

uint32_t JoinSide::key_limit() const { return ordinals().size(); }

DocSet JoinSide::key_set(std::span<const uint32_t> keys) const {
  DocSet set(key_limit());
  for (uint32_t key : keys) {
    if (key != kNoKey) set.add(key);
  }
  set.finish();
  return set;
}

void JoinSide::read_any_keys(size_t segment, std::span<const uint32_t> docs, uint32_t* keys) const {
  if (docs.empty()) return;
  read_join_ordinals(*parts_[segment].ids, docs, keys);
  const uint32_t* global = ordinals().of_segment(segment);
  for (size_t i = 0; i < docs.size() && global != nullptr; ++i) {
    if (keys[i] != kNoKey) keys[i] = global[keys[i]];
  }
}

void JoinSide::read_keys(size_t segment, std::span<const uint32_t> docs, uint32_t* keys) const {
  const Part& part = parts_[segment];
  if (part.is_wanted.empty()) return void(std::fill_n(keys, docs.size(), kNoKey));
  read_any_keys(segment, docs, keys);
  each_value(
      part.kinds, docs, [&](size_t i, int64_t kind) { keys[i] = part.is_wanted[kind] != 0 ? keys[i] : kNoKey; },
      [&](size_t i) { keys[i] = kNoKey; });
}

uint32_t JoinSide::keep_own(size_t segment, uint32_t* docs, uint32_t count) const {
  const Part& part = parts_[segment];
  const BitSet* live = context_.snapshot.segment(segment).live_docs();
  std::array<uint32_t, kBatch> kinds;
  read_join_ordinals(*part.kinds, {docs, count}, kinds.data());
  return keep_if(docs, nullptr, count, [&](uint32_t i) {
    return (live == nullptr || live->get(docs[i])) && kinds[i] != kNoKey && part.is_wanted[kinds[i]] != 0;
  });
}

void JoinSide::pass(size_t segment, uint32_t* docs, double* scores, uint32_t count, const Consumer& use) const {
  std::array<uint32_t, kBatch> keys;
  read_any_keys(segment, {docs, count}, keys.data());
  if (!parts_[segment].ids->is_dense()) {
    keep_if(docs, scores, count, [&](uint32_t i) { return keys[i] != kNoKey; });
    count = static_cast<uint32_t>(std::remove(keys.begin(), keys.begin() + count, kNoKey) - keys.begin());
  }
  if (count != 0) use({segment, {docs, count}, keys.data(), scores});
}

DocSet JoinSide::related_docs(size_t segment, const DocSet& keys) const {
  // A binary search takes about as long as testing this many ordinals.
  constexpr uint64_t kOrdinalsPerSearch = 32;
  const Column& ids = *parts_[segment].ids;
  const DocsByOrdinal& index = DocsByOrdinal::of(ids);
  const uint32_t *global = ordinals().of_segment(segment), size = ids.terms.size();
  DocSet docs(ids.max_doc);
  if (global == nullptr) {
    for (uint32_t key = keys.next(0); key < size; key = keys.next(key + 1)) docs.add(index[key]);
  } else if (keys.size() * kOrdinalsPerSearch < size) {
    for (uint32_t key = keys.next(0); key != kNoMoreDocs; key = keys.next(key + 1)) {
      const uint32_t* at = std::lower_bound(global, global + size, key);
      if (at != global + size && *at == key) docs.add(index[static_cast<size_t>(at - global)]);
    }
  } else {
    for (uint32_t ordinal = 0; ordinal < size; ++ordinal) {
      if (keys.contains(global[ordinal])) docs.add(index[ordinal]);
    }
  }
  docs.finish();
  related_count_ += docs.size();
  return docs;
}

void JoinSide::for_each_match(const Weight& query, bool scores, const Consumer& use) const {
  std::array<uint32_t, kBatch> docs;
  std::array<double, kBatch> buffer;
  double* const found = scores ? buffer.data() : nullptr;
  for (size_t segment = 0; segment < parts_.size(); ++segment) {
    const auto scorer = parts_[segment].is_wanted.empty() ? nullptr : query.scorer(segment);
    const uint32_t max_doc = scorer == nullptr ? 0 : parts_[segment].ids->max_doc;
    for (uint32_t from = 0; from < max_doc && !context_.deadline->expired();) {
      uint32_t count = scorer->next_batch(from, max_doc, docs.data(), found);
      if (const BitSet* live = context_.snapshot.segment(segment).live_docs())
        count = keep_if(docs.data(), found, count, [&](uint32_t i) { return live->get(docs[i]); });
      pass(segment, docs.data(), found, count, use);
    }
  }
}

void JoinSide::for_each_match(const DocSet& keys, const Weight* query, bool scores, const Consumer& use) const {
  std::array<uint32_t, kBatch> docs;
  std::array<double, kBatch> buffer;
  double* const found = scores ? buffer.data() : nullptr;
  for (size_t segment = 0; segment < parts_.size() && keys.size() != 0; ++segment) {
    if (parts_[segment].is_wanted.empty()) continue;
    const auto related = doc_set_scorer(std::make_shared<DocSet>(related_docs(segment, keys)));
    const uint32_t max_doc = related == nullptr ? 0 : parts_[segment].ids->max_doc;
    std::optional<CandidateFilter> filter;
    if (query != nullptr) filter.emplace(*query, segment);
    for (uint32_t from = 0; from < max_doc;) {
      context_.deadline->expired();  // for a cancellation
      const uint32_t count = keep_own(segment, docs.data(), related->next_batch(from, max_doc, docs.data(), nullptr));
      pass(segment, docs.data(), found, filter ? filter->keep_matches(docs.data(), found, count) : count, use);
    }
  }
}

}  // namespace diagon
