#include "aggregate/alias_docs.h"

namespace diagon {

AliasDocs::AliasDocs(const AggregationContext& context) : context_(context), root_(context.hits->at(nullptr)) {
  const v1::ShardSearchRequest* search = context.hits->search;
  if (search != nullptr && search->has_alias_filter()) filter_ = compile(search->alias_filter(), root_, false);
}

const BitSet* AliasDocs::live_docs(size_t segment) {
  const SegmentReader& reader = context_.snapshot.segment(segment);
  const BitSet* live = reader.live_docs();
  if (filter_ == nullptr) return live;
  docs_ = matching_docs(*filter_, root_.snapshot.segment(segment), segment);
  if (context_.deadline->was_noticed()) {
    docs_ = BitSet(reader.max_doc());  // a must_not clause that stops early matches too much
  } else if (context_.nested != nullptr) {
    const NestedParents parents(root_.snapshot, segment, *context_.nested, nullptr);
    const BitSet roots = std::exchange(docs_, BitSet(reader.max_doc()));
    for (uint32_t doc = 0; doc < reader.max_doc(); ++doc) {
      if (roots.get(parents.parent_of(doc))) docs_.set(doc);
    }
  }
  for (size_t w = 0; live != nullptr && w < docs_.word_count(); ++w) docs_.words()[w] &= live->words()[w];
  return &docs_;
}

}  // namespace diagon
