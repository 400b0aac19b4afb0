#include "segment/offsets_upgrade.h"

#include <algorithm>
#include <unordered_map>

#include "postings/inverted_writer.h"
#include "segment/stored_offsets.h"

namespace diagon {
namespace {

// Returns false if the source is short, or cannot be read or parsed now. Highlighters then go on analyzing its texts.
bool parse_again(const Schema& schema, const Segment& segment, uint32_t doc, ParsedDocuments& out) {
  ParseOptions options{{SIZE_MAX, SIZE_MAX}};
  options.acknowledged = options.leave_unmapped = options.has_routing = true;
  v1::IndexMapping missing;
  out.clear();
  try {
    StoredDocument document = segment.document(doc, true);
    return document.source.size() >= StoredOffsets::kMinTextBytes && out.add(schema, document, options, missing);
  } catch (const std::exception&) {
    return false;
  }
}

auto positions_by_term(const ParsedDocuments& parsed, const ParsedDocuments::Value& text) {
  std::unordered_map<std::string_view, std::vector<uint32_t>> positions;
  for (const auto& token : parsed.tokens(text.range)) positions[parsed.bytes(token.bytes)].push_back(token.position);
  return positions;
}

}  // namespace

OffsetsUpgrade::OffsetsUpgrade(const std::vector<Segment>& inputs, const Schema* schema, SectionWriter& out)
    : out_(out), numbers_(out.spool()) {
  if (schema == nullptr || out.version() < kIndexesFileVersion) return;
  auto wants_offsets = [](const auto& each) { return StoredOffsets::are_wanted(each.second); };
  ParsedDocuments parsed;
  for (uint32_t input = 0; input < inputs.size(); ++input) {
    const Segment& segment = inputs[input];
    if (segment.core()->file().version() >= kIndexesFileVersion) continue;
    if (std::ranges::none_of(schema->fields(), wants_offsets)) return;
    for (uint32_t doc = 0; doc < segment.max_doc(); ++doc) {
      out.check_stopped();
      if (segment.is_live(doc) && parse_again(*schema, segment, doc, parsed))
        add_document(*segment.core(), input, doc, parsed);
    }
  }
}

void OffsetsUpgrade::add_document(const SegmentCore& segment, uint32_t input, uint32_t doc,
                                  const ParsedDocuments& parsed) {
  struct Place {
    const NestedDocuments* nested;
    uint32_t doc;
  };
  std::vector<Place> places{{nullptr, doc}};  // by Value::document
  std::map<const NestedDef*, uint32_t> next;
  for (const auto& [definition, parent] : parsed.nested(parsed[0].nested)) {
    const NestedDocuments* nested = segment.nested(definition->path);
    if (nested == nullptr) return;
    const auto all = nested->parents();
    const auto own = std::ranges::equal_range(all, places[parent].doc);
    const uint32_t at = std::max(next[definition], static_cast<uint32_t>(own.begin() - all.begin()));
    if (at >= own.end() - all.begin()) return;
    next[definition] = at + 1;
    places.push_back({nested, at});
  }
  const ParsedDocuments::Value* text = nullptr;  // offsets follow the tokens of their field
  for (const ParsedDocuments::Value& value : parsed.values(parsed[0].values)) {
    if (value.field->name != StoredOffsets::kField) {
      if (value.kind == ParsedDocuments::Value::Kind::kText) text = &value;
      continue;
    }
    const Place place = places[value.document];
    const SegmentFields& fields = place.nested == nullptr ? segment.fields() : place.nested->fields;
    auto is_indexed = [&, postings = fields.inverted(text->field->name)](const auto& term) {
      return positions_in(postings, term.first, place.doc) == term.second;
    };
    if (!std::ranges::all_of(positions_by_term(parsed, *text), is_indexed)) continue;
    for (const auto& [term, numbers] : positions_by_term(parsed, value))
      add_text(place.nested == nullptr ? "" : place.nested->path, term, input, place.doc, numbers);
  }
}

void OffsetsUpgrade::add_text(const std::string& path, std::string_view term, uint32_t input, uint32_t doc,
                              const std::vector<uint32_t>& numbers) {
  Text& text = texts_[path].emplace_back(Text{{}, input, doc, numbers_.size(), numbers.size()});
  term.copy(text.term.data(), text.term.size());
  numbers_.append_array(numbers);
  held_.add(sizeof(Text));
}

bool OffsetsUpgrade::try_write(const std::string& path, const FieldInputs& inputs, const DocMap& doc_map) {
  if (!texts_.contains(path)) return false;
  std::vector<uint32_t> numbers;
  for (uint32_t input = 0; input < inputs.size(); ++input) {
    const InvertedField* stored = inputs[input]->inverted(StoredOffsets::kField);
    if (stored == nullptr || !stored->has_positions) continue;
    for (const auto terms = stored->terms(); terms->next();) {
      PostingsCursor postings(stored->list(terms->postings(), InvertedField::Reads::kPositions));
      while (postings.next() != kNoMoreDocs) {
        postings.positions(numbers);
        add_text(path, terms->term(), input, postings.doc(), numbers);
      }
    }
  }
  std::vector<Text>& texts = texts_[path];
  for (Text& text : texts) text.doc = doc_map.new_doc(text.input, text.doc);
  std::erase_if(texts, [](const Text& text) { return text.doc == DocMap::kDeleted; });
  auto key = [](const Text& text) { return std::pair(std::string_view(text.term.data(), text.term.size()), text.doc); };
  std::ranges::sort(texts, {}, key);
  // During an upgrade, a write may store offsets in a file of the old version.
  texts.erase(std::ranges::unique(texts, {}, key).begin(), texts.end());

  InvertedWriter writer(out_, doc_map.max_doc(), {.freqs = true, .positions = true}, {});
  for (size_t i = 0; i < texts.size(); ++i) {
    numbers.resize(texts[i].count);
    numbers_.copy(texts[i].at, numbers.size() * sizeof(uint32_t), reinterpret_cast<char*>(numbers.data()));
    writer.add_posting(texts[i].doc, static_cast<uint32_t>(numbers.size()), numbers.data());
    if (i + 1 == texts.size() || texts[i + 1].term != texts[i].term) writer.end_term(key(texts[i]).first);
  }
  writer.finish(StoredOffsets::kField);
  return true;
}

}  // namespace diagon
