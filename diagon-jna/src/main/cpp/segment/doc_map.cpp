#include "segment/doc_map.h"

#include <algorithm>

#include "segment/index_sort.h"

namespace diagon {

void DocMap::add_input(BitSet live) {
  Input& input = inputs_.emplace_back(Input{std::move(live), max_doc_, {}});
  const uint32_t count = input.live.count();
  if (count > kMaxDocs - max_doc_) throw Error(ErrorCode::kIllegalState, "a merge has too many documents");
  for (size_t word = 0; count != input.live.size() && word < input.live.word_count(); ++word) {
    input.live_before.push_back(max_doc_);
    max_doc_ += static_cast<uint32_t>(std::popcount(input.live.words()[word]));
  }
  max_doc_ = input.base + count;
}

DocMap::DocMap(const std::vector<Segment>& inputs) {
  for (const Segment& input : inputs)
    add_input(input.live_docs() == nullptr ? BitSet(input.max_doc(), true) : *input.live_docs());
}

DocMap::DocMap(const std::vector<const NestedDocuments*>& inputs, const DocMap& outer, std::vector<uint32_t>& parents) {
  for (size_t input = 0; input < inputs.size(); ++input) {
    const auto own = inputs[input] == nullptr ? std::span<const uint32_t>() : inputs[input]->parents();
    BitSet live(static_cast<uint32_t>(own.size()));
    for (uint32_t doc = 0; doc < own.size(); ++doc) {
      if (own[doc] >= outer.inputs_[input].live.size()) fail_corrupt("nested documents have no valid parents");
      const uint32_t parent = outer.new_doc(input, own[doc]);
      if (parent == kDeleted) continue;
      live.set(doc);
      parents.push_back(parent);
    }
    add_input(std::move(live));
  }
  if (outer.is_ascending()) return;
  permute(order_by_keys({{parents.begin(), parents.end()}}));
  std::ranges::sort(parents);
}

void DocMap::permute(const std::vector<uint32_t>& old_to_new) {
  if (std::ranges::is_sorted(old_to_new)) return;
  std::vector<Source> sources(max_doc_);
  for_each([&](uint32_t place, uint32_t input, uint32_t doc) { sources[old_to_new[place]] = {input, doc}; });
  new_to_old_ = std::move(sources);
  moved_ = old_to_new;
}

FieldInputs fields_of(const std::vector<Segment>& inputs) {
  FieldInputs fields;
  for (const Segment& input : inputs) fields.push_back(&input.core()->fields());
  return fields;
}

}  // namespace diagon
