#include "segment/merge_state.h"

#include <algorithm>

namespace diagon {

DocMap live_doc_map(const std::vector<Segment>& inputs) {
  DocMap doc_map;
  for (uint32_t input = 0; input < inputs.size(); ++input) {
    const Segment& segment = inputs[input];
    auto& numbers = doc_map.old_to_new.emplace_back(segment.max_doc(), UINT32_MAX);
    for (uint32_t doc = 0; doc < segment.max_doc(); ++doc) {
      if (segment.live_docs() != nullptr && !segment.live_docs()->get(doc)) continue;
      numbers[doc] = doc_map.max_doc++;
      doc_map.new_to_old.push_back({input, doc});
    }
  }
  return doc_map;
}

DocMap nested_doc_map(const std::vector<const NestedDocuments*>& inputs, const DocMap& outer,
                      std::vector<uint32_t>& parents) {
  DocMap doc_map;
  doc_map.ascending = outer.ascending;
  for (const NestedDocuments* input : inputs)
    doc_map.old_to_new.emplace_back(input == nullptr ? 0 : input->parents.size(), UINT32_MAX);
  for (uint32_t parent = 0; parent < outer.max_doc; ++parent) {
    const auto& source = outer.new_to_old[parent];
    if (inputs[source.input] == nullptr) continue;
    const auto& all = inputs[source.input]->parents;
    auto first = std::lower_bound(all.begin(), all.end(), source.doc);
    for (auto at = first; at != all.end() && *at == source.doc; ++at) {
      auto doc = static_cast<uint32_t>(at - all.begin());
      doc_map.old_to_new[source.input][doc] = doc_map.max_doc++;
      doc_map.new_to_old.push_back({source.input, doc});
      parents.push_back(parent);
    }
  }
  return doc_map;
}

FieldInputs fields_of(const std::vector<Segment>& inputs) {
  FieldInputs fields;
  for (const Segment& input : inputs) fields.push_back(&input.core()->fields());
  return fields;
}

void permute(const std::vector<uint32_t>& old_to_new, DocMap& doc_map) {
  std::vector<DocMap::Source> sources(doc_map.new_to_old.size());
  for (uint32_t at = 0; at < old_to_new.size(); ++at) {
    sources[old_to_new[at]] = doc_map.new_to_old[at];
    doc_map.ascending &= old_to_new[at] == at;
  }
  doc_map.new_to_old = std::move(sources);
  for (uint32_t doc = 0; doc < doc_map.max_doc; ++doc) {
    const auto& source = doc_map.new_to_old[doc];
    doc_map.old_to_new[source.input][source.doc] = doc;
  }
}

MergedTerms::MergedTerms(const FieldInputs& inputs, std::string_view field) {
  for (size_t i = 0; i < inputs.size(); ++i) {
    const InvertedField* source = inputs[i]->inverted(field);
    if (source == nullptr) continue;
    auto terms = source->terms();
    if (terms->next()) sources_.push_back({i, source, std::move(terms), false});
  }
}

bool MergedTerms::next() {
  std::erase_if(sources_, [](Source& source) { return source.has_term && !source.terms->next(); });
  if (sources_.empty()) return false;
  auto least = std::min_element(sources_.begin(), sources_.end(),
                                [](const Source& a, const Source& b) { return a.terms->term() < b.terms->term(); });
  term_ = least->terms->term();
  for (Source& source : sources_) source.has_term = source.terms->term() == term_;
  return true;
}

MergedDictionary::MergedDictionary(const std::string& field, const FieldInputs& inputs, const DocMap& doc_map)
    : ranks(inputs.size()) {
  for (size_t i = 0; i < inputs.size(); ++i) {
    const Column* source = inputs[i]->column(field);
    if (source == nullptr || source->kind != Column::Kind::kOrdinal) continue;
    std::vector<uint8_t> used(source->ordinal_count());  // by live documents
    for_each_value(*source, doc_map.old_to_new[i], [&](uint32_t, uint64_t at) { used[source->code_at(at)] = 1; });
    auto middle = static_cast<std::ptrdiff_t>(terms.size());
    for (uint32_t ordinal = 0; ordinal < used.size(); ++ordinal) {
      if (used[ordinal] != 0) terms.push_back(source->term(ordinal));
    }
    std::inplace_merge(terms.begin(), terms.begin() + middle, terms.end());
    terms.erase(std::unique(terms.begin(), terms.end()), terms.end());
  }
  for (size_t i = 0; i < inputs.size(); ++i) {
    const Column* source = inputs[i]->column(field);
    if (source == nullptr) continue;
    ranks[i].resize(source->ordinal_count());
    size_t rank = 0;  // both lists ascend
    for (uint32_t ordinal = 0; ordinal < ranks[i].size(); ++ordinal) {
      while (rank < terms.size() && terms[rank] < source->term(ordinal)) ++rank;
      ranks[i][ordinal] = static_cast<int64_t>(rank);
    }
  }
}

}  // namespace diagon
