#include "query/join_side.h"

#include "columns/docs_by_ordinal.h"
#include "columns/global_ordinals.h"
#include "query/candidate_filter.h"
#include "query/join_indexes.h"
#include "query/scorers/batch.h"

namespace diagon {

static_assert(JoinSide::kNoKey == OrdinalsByDoc::kNone);

JoinSide::JoinSide(const QueryContext& context, const JoinDef::Relation& relation,
                   const std::vector<std::string>& kinds)
    : context_(context), parent_id_(*relation.parent_id) {
  for (size_t i = 0; i < context.snapshot.segment_count(); ++i) {
    const SegmentReader& reader = context.snapshot.segment(i);
    Part& part = parts_.emplace_back(
        Part{reader.column(parent_id_.name), reader.column(context.schema().join()->field->name), {}});
    if (part.ids == nullptr || part.kinds == nullptr || part.ids->kind != Column::Kind::kOrdinal) continue;
    for (const std::string& kind : kinds) {
      if (const auto ordinal = part.kinds->terms.find(kind)) part.wanted.push_back(*ordinal);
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
  const std::vector<uint32_t>& own = OrdinalsByDoc::of(*parts_[segment].ids);
  for (size_t i = 0; i < docs.size(); ++i) keys[i] = own[docs[i]];
  const uint32_t* global = ordinals().of_segment(segment);
  for (size_t i = 0; i < docs.size() && global != nullptr; ++i) {
    if (keys[i] != kNoKey) keys[i] = global[keys[i]];
  }
}

void JoinSide::read_keys(size_t segment, std::span<const uint32_t> docs, uint32_t* keys) const {
  const Part& part = parts_[segment];
  if (part.wanted.empty()) return void(std::fill_n(keys, docs.size(), kNoKey));
  read_any_keys(segment, docs, keys);
  std::vector<std::shared_ptr<const DocSet>> kinds;
  for (uint32_t kind : part.wanted) kinds.push_back(DocsByKind::of(*part.kinds, kind));
  for (size_t i = 0; i < docs.size(); ++i) {
    if (std::ranges::none_of(kinds, [&](const auto& kind) { return kind->contains(docs[i]); })) keys[i] = kNoKey;
  }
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

void JoinSide::search_keys(size_t segment, const DocSet& keys, const DocSet& kind, DocSet& out) const {
  const DocsByOrdinal& index = DocsByOrdinal::of(*parts_[segment].ids);
  const uint32_t *global = ordinals().of_segment(segment), size = parts_[segment].ids->terms.size();
  const SegmentReader& reader = context_.snapshot.segment(segment);
  for (uint32_t key = keys.next(0); key != kNoMoreDocs; key = keys.next(key + 1)) {
    const size_t ordinal = global == nullptr ? key : std::lower_bound(global, global + size, key) - global;
    if (ordinal >= size || (global != nullptr && global[ordinal] != key)) continue;
    related_count_ += index[ordinal].size();
    for (uint32_t doc : index[ordinal]) {
      if (kind.contains(doc) && reader.is_live(doc)) out.add(doc);
    }
  }
}

void JoinSide::scan_keys(size_t segment, const DocSet& keys, Scorer& kind, DocSet& out) const {
  const BitSet* live = context_.snapshot.segment(segment).live_docs();
  std::array<uint32_t, kBatch> docs, found;
  for (uint32_t from = 0; from < out.max_doc();) {
    context_.deadline->expired();  // for a cancellation
    uint32_t count = kind.next_batch(from, out.max_doc(), docs.data(), nullptr);
    // In loops of their own, the cache misses overlap.
    read_any_keys(segment, {docs.data(), count}, found.data());
    for (uint32_t& each : std::span(found).first(count)) each = each != kNoKey && keys.contains(each);
    count = keep_if(docs.data(), nullptr, count, [&](uint32_t i) { return found[i] != 0; });
    related_count_ += count;
    if (live != nullptr) count = keep_if(docs.data(), nullptr, count, [&](uint32_t i) { return live->get(docs[i]); });
    out.add({docs.data(), count});
  }
}

DocSet JoinSide::docs_with(size_t segment, const DocSet& keys) const {
  // The search for a key takes about as long as testing this many documents.
  constexpr uint64_t kDocsPerSearch = 32;
  DocSet docs(context_.snapshot.segment(segment).max_doc());
  for (uint32_t wanted : parts_[segment].wanted) {
    const auto kind = DocsByKind::of(*parts_[segment].kinds, wanted);
    if (keys.size() * kDocsPerSearch < kind->size())
      search_keys(segment, keys, *kind, docs);
    else if (const auto all = doc_set_scorer(kind))
      scan_keys(segment, keys, *all, docs);
  }
  docs.finish();
  return docs;
}

std::unique_ptr<Scorer> JoinSide::scorer(size_t segment) const {
  const Part& part = parts_[segment];
  DIAGON_ASSERT(part.wanted.size() <= 1);
  return part.wanted.empty() ? nullptr : doc_set_scorer(DocsByKind::of(*part.kinds, part.wanted[0]));
}

void JoinSide::for_each_match(const Weight& query, bool scores, const Consumer& use) const {
  std::array<uint32_t, kBatch> docs;
  std::array<double, kBatch> buffer;
  double* const found = scores ? buffer.data() : nullptr;
  for (size_t segment = 0; segment < parts_.size(); ++segment) {
    const auto scorer = parts_[segment].wanted.empty() ? nullptr : query.scorer(segment);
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
    const auto related = doc_set_scorer(std::make_shared<DocSet>(docs_with(segment, keys)));
    const uint32_t max_doc = related == nullptr ? 0 : parts_[segment].ids->max_doc;
    std::optional<CandidateFilter> filter;
    if (query != nullptr) filter.emplace(*query, segment);
    for (uint32_t from = 0; from < max_doc;) {
      context_.deadline->expired();  // for a cancellation
      const uint32_t count = related->next_batch(from, max_doc, docs.data(), nullptr);
      pass(segment, docs.data(), found, filter ? filter->keep_matches(docs.data(), found, count) : count, use);
    }
  }
}

}  // namespace diagon
