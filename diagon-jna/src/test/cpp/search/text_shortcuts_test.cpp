// Compares the fast ways through texts with the plain ones.
#include <deque>
#include <random>
#include <set>

#include "analysis/text_boundaries.h"
#include "search/highlight/passage_bounds.h"
#include "search/highlight/term_matches.h"
#include "search/search_fixture.h"
#include "suite.h"

namespace diagon {
namespace {

// Draws texts of few words, with many of the cases in which a word is not a token.
class RandomText {
 public:
  size_t pick(size_t limit) { return random_() % limit; }
  const char* any(std::initializer_list<const char*> all) { return all.begin()[pick(all.size())]; }
  const char* word() {
    if (pick(25) == 0) return any({"\u212Aey", "fóx", "Дом", "日本。", "😀", "e\u0301", "\u00AD"});
    if (pick(3) == 0) return any({"Fox", "foxes", "fox's", "KEY", "the", "7", "42", "_", "happy", "probability"});
    return any({"fox", "dog", "key"});
  }
  // The content of a JSON string.
  std::string text(size_t words) {
    std::string out = word();
    while (--words > 0) {
      out += pick(3) != 0 ? " " : any({"", ".", ". ", ".  (", ", ", "-", ":", "'", "!' ", " _ ", "\\n", "\\u006f"});
      out += word();
    }
    return out;
  }

 private:
  std::mt19937 random_{test_seed()};
};

class TextShortcutsTest : public testing::TestWithParam<const char*>, protected RandomText {
 protected:
  // Each match_only_text has a multi-field "full" with positions and offsets. "copy" gets the values of both others.
  static void add_fields(v1::IndexMapping& mapping) {
    auto define = [](v1::FieldMapping* field, const char* name, v1::FieldType type) {
      field->set_name(name);
      field->set_type(type);
      if (type == v1::TEXT || type == v1::MATCH_ONLY_TEXT) field->set_analyzer(GetParam());
      return field;
    };
    auto text = [&](v1::FieldMapping* field, const char* name) {
      define(define(field, name, v1::MATCH_ONLY_TEXT)->add_fields(), "full", v1::TEXT)->set_index_options("offsets");
      if (field->name() != "copy") field->add_copy_to("copy");
    };
    text(mapping.add_properties(), "line");
    text(mapping.add_properties(), "copy");
    text(define(mapping.add_properties(), "log", v1::OBJECT)->add_properties(), "line");
    define(define(mapping.add_properties(), "part", v1::NESTED)->add_properties(), "line", v1::TEXT)
        ->set_index_options("offsets");
  }

  std::string quoted() { return '"' + text(1 + pick(12)) + '"'; }
  std::string value() {
    return pick(4) != 0 ? quoted() : pick(2) == 0 ? "[" + quoted() + "," + quoted() + "]" : any({"null", "7", "[]"});
  }
  // The text is sometimes cut out of the source, because the column of "tag" has it too.
  std::string source() {
    const std::string line = value(), object = "{\"line\":" + value() + "}";
    return std::string(any({"{", "{", "{", "{/*\"*/"})) + any({"\"line\":", "\"line.\":"}) + line +
           ",\"tag\":" + (pick(3) == 0 ? line : "\"t\"") +
           (pick(3) == 0 ? ",\"log.line\":" + value() : ",\"log\":" + (pick(3) == 0 ? "[" + object + "]" : object)) +
           "}";
  }

  SearchFixture fixture_{nullptr, add_fields};
};

TEST_P(TextShortcutsTest, PhrasesInSourcesMatchLikeThoseInPostings) {
  for (int i = 0; i < 150; ++i) fixture_.index(std::to_string(pick(140)), source());
  fixture_.shard().refresh();
  v1::ShardSearchRequest request;
  request.set_size(200);
  auto& phrase = *request.mutable_query()->mutable_match_phrase();
  auto matches = [&](const std::string& field) {
    phrase.set_field(field);
    const v1::ShardSearchResponse response = fixture_.search(request);
    return std::set<uint32_t>(response.top_hits().docs().begin(), response.top_hits().docs().end());
  };
  for (int round = 0; round < test_volume(60, 600); ++round) {
    phrase.mutable_query()->set_string_value(text(2 + pick(2)));
    phrase.set_slop(pick(2) * pick(4) * (pick(4) == 0 ? 51 : 1));
    phrase.set_last_token_is_prefix(pick(4) == 0);
    const std::string field = any({"line", "log.line", "copy"});
    ASSERT_EQ(matches(field), matches(field + ".full")) << field << ": " << phrase.query().string_value();
  }
}

TEST_P(TextShortcutsTest, StoredOffsetsAndSearchedWordsGiveTheTokensOfTheWholeText) {
  std::vector<std::string> texts;
  for (int doc = 0; doc < 4; ++doc) {
    std::erase(texts.emplace_back(text(300) + " " + std::string(70, 'x')), '\\');
    const std::string json = '"' + texts.back() + '"';
    fixture_.index(std::to_string(doc),
                   "{\"line\":[" + value() + "," + json + "," + (doc == 0 ? json : value()) + "]}");
    fixture_.shard().refresh();
  }
  fixture_.shard().force_merge(1, false);
  fixture_.shard().refresh();
  const auto snapshot = fixture_.shard().snapshot();
  const FieldDef* field = snapshot->schema().find("line.full");
  int stored = 0;
  for (int round = 0; round < test_volume(40, 400); ++round) {
    const size_t id = pick(texts.size());
    TokenStream all, read;
    field->analyzer->analyze(texts[id], all);
    const std::string_view term = all[round == 0 ? all.size() - 1 : pick(all.size())].text;
    HighlightSource source{field->analyzer, {{std::string(term), "key"}, {}}};
    auto matches = [&](const TokenStream& tokens) {
      std::string out;
      for (uint32_t i = 0, position = 0; i < tokens.size(); ++i) {
        position += source.terms.phrases.empty() ? 0 : tokens[i].position_increment;
        if (!source.terms.terms.contains(tokens[i].text)) continue;
        for (uint32_t number : {tokens[i].start, tokens[i].end, position}) out += std::to_string(number) + " ";
      }
      return out;
    };
    if (pick(2) == 0) source.terms.phrases.push_back({{{"key"}, {"key"}}, {0, 1}});
    ASSERT_EQ(matches(candidate_tokens(texts[id], source)), matches(all)) << term;
    source.offsets = {field, &snapshot->segment(0), *snapshot->segment(0).find_id(std::to_string(id))};
    ASSERT_EQ(matches(candidate_tokens(texts[id], source)), matches(all)) << term;
    stored += source.offsets.read(texts[id], {&term, 1}, read);
    ASSERT_FALSE(source.offsets.read(" " + texts[id], {&term, 1}, read));
  }
  EXPECT_EQ(stored > 0, GetParam() != std::string("keyword"));
}

TEST_P(TextShortcutsTest, WritesOfLevelOneGainOffsetsInAMergeOfLevelTwo) {
  std::array<std::string, 3> texts;
  for (std::string& each : texts) std::erase(each = text(300) + " fox", '\\');
  Shard& shard = fixture_.shard();
  auto write = [&](const char* id, uint32_t level) {
    v1::WriteBatch batch;
    batch.set_primary_term(1);
    batch.set_feature_level(level);
    batch.add_operations()->set_id(id);
    batch.mutable_operations(0)->set_source(R"({"line":["a b",")" + texts[0] + R"("],"part":[{"line":")" + texts[1] +
                                            R"("},{"line":")" + texts[2] + "\"}]}");
    shard.write(batch);
    shard.refresh();
  };
  set_written_file_version(kOldestFileVersion);
  for (const char* id : {"deleted", "old"}) write(id, 1);
  shard.force_merge(1, false);
  EXPECT_EQ(shard.snapshot()->segment(0).inverted(StoredOffsets::kField), nullptr);
  write("between", 2);
  set_written_file_version(kNewestFileVersion);
  v1::IndexMapping mapping = shard.snapshot()->schema().mapping();
  mapping.set_version(2);
  for (auto& field : *mapping.mutable_properties()) {
    if (field.name() == "line") (*field.add_fields() = v1::FieldMapping(field.fields(0))).set_name("late");
  }
  shard.apply_mapping(mapping);
  write("new", 2);
  fixture_.remove("deleted");
  shard.force_merge(1, false);

  const auto snapshot = shard.snapshot();
  snapshot->segments()[0].core()->verify();
  auto offsets = [&](const char* path, const char* field, size_t text, uint32_t doc) {
    return positions_in(snapshot->nested(path)->segment(0).inverted(StoredOffsets::kField),
                        StoredOffsets::term_of(*snapshot->schema().find(field), texts[text]), doc);
  };
  ASSERT_FALSE(offsets("", "line.full", 0, 2).empty() || offsets("part", "part.line", 2, 5).empty());
  for (uint32_t doc : {0, 1}) {
    for (const char* field : {"line.full", "copy.full"})
      EXPECT_EQ(offsets("", field, 0, doc), offsets("", field, 0, 2));
    for (uint32_t i : {0, 1})
      EXPECT_EQ(offsets("part", "part.line", 1 + i, 2 * doc + i), offsets("part", "part.line", 1 + i, 4 + i));
    EXPECT_TRUE(offsets("", "line.late", 0, doc).empty()) << "the field has no postings of the document";
  }
}

TEST_P(TextShortcutsTest, PlainFragmentsAroundMatchesAreThoseOfTheWholeText) {
  const auto snapshot = fixture_.shard().snapshot();
  HighlightSource near{snapshot->schema().find("line")->analyzer, {{"owl", "yak"}, {}}}, whole = near;
  whole.terms.phrases.push_back({{{"no"}, {"match"}}, {0, 1}});
  for (int round = 0; round < test_volume(30, 1000); ++round) {
    std::string value;
    while (value.size() < 2000) {
      value += text(1 + pick(1 + pick(250))) + " " + std::string(pick(8) == 0 ? pick(400) : 0, *any({" ", "-", "x"}));
      value += any({" owl ", " Yak, ", " fowl ", ""});
    }
    HighlightOptions options;
    options.fragment_size = pick(150);
    options.simple_fragments = pick(2) == 0;
    ASSERT_EQ(highlight_plain({value}, {near}, options), highlight_plain({value}, {whole}, options)) << value;
  }
}

INSTANTIATE_TEST_SUITE_P(Analyzers, TextShortcutsTest,
                         testing::Values("standard", "english", "whitespace", "simple", "keyword"));

TEST(RecordScanTest, AThreadReadsRecordsOfSeveralDictionaries) {
  RandomText random;
  std::vector<std::string> records;
  for (size_t i = 0; i < 60; ++i) records.push_back(random.text(i == 50 ? 9000 : 600));
  std::vector<std::shared_ptr<const SectionFile>> files;
  std::deque<RecordReader> readers;
  for (size_t dictionary : {0, 0, 1}) {
    SectionWriter out;
    const RecordOptions options{.dictionary = records[dictionary].substr(0, 1000)};
    RecordWriter writer(out, options, UINT32_MAX);
    for (const std::string& record : records) writer.add(record);
    writer.finish();
    readers.emplace_back(*files.emplace_back(SectionFile::of_written(out)), records.size());
  }
  for (size_t reader : {0, 1, 2, 1, 0}) {
    for (uint32_t doc = 0; doc < records.size(); ++doc)
      ASSERT_EQ(RecordCursor(readers[reader], RecordCursor::Cache::kBypass).record(doc), records[doc]);
  }
}

TEST(LocalBoundariesTest, AreThoseOfAPassOverTheText) {
  RandomText random;
  for (int round = 0; round < test_volume(20, 400); ++round) {
    const std::string text = random.text(500);
    const Utf16Offsets lengths(text);
    char32_t c;
    for (uint32_t byte = 0, units = 0; byte<text.size(); units += c> 0xFFFF ? 2 : 1) {
      ASSERT_TRUE(lengths.at(byte) == units && lengths.byte_at(units) == byte) << byte;
      byte = decode_utf8(text, byte, c);
      ASSERT_EQ(Utf16Offsets(std::string_view(text).substr(0, byte)).byte_at(units + 1), byte);
    }
    const Boundaries::Next next = round % 2 == 0 ? next_word : next_sentence;
    std::set<uint32_t> all{0};
    for (size_t byte = 0; byte < text.size();) all.insert(lengths.at(byte = next(text, byte)));
    Boundaries boundaries(text, lengths, next);
    for (int i = 0; i < 50; ++i) {
      const uint32_t offset = 1 + random.pick(lengths.total() - 1);
      ASSERT_EQ(boundaries.before(offset), *--all.lower_bound(offset)) << text;
      ASSERT_EQ(boundaries.after(offset), *all.upper_bound(offset)) << text;
    }
  }
}

TEST(SignificantCountsTest, AreThoseOfAModel) {
  RandomText random;
  SearchFixture fixture;
  std::map<size_t, std::array<size_t, 2>> model;  // the values of each document
  constexpr size_t kDocs = 1500;
  for (size_t id = 0; id < kDocs; ++id) {
    const auto [a, b] = model[id] = {random.pick(1 + random.pick(900)), random.pick(2) * random.pick(900)};
    const std::string first = std::to_string(a), both = "[" + first + "," + first + "," + std::to_string(b) + "]";
    fixture.index(std::to_string(id), "{\"unsigned\":" + first + ",\"number\":" + both + ",\"tag\":" + both +
                                          ",\"body\":" + both + ",\"title\":" + both + "}");
    if (id == 1300) fixture.shard().refresh();
  }
  auto select = [](size_t from, size_t to, v1::Query& query) {
    for (; from < to; ++from) query.mutable_ids()->add_ids(std::to_string(from));
  };
  for (int round = 0; round < 100; ++round) {
    for (int i = 0; round >= 40 && i < 8; ++i) {
      if (const size_t id = random.pick(kDocs); model.erase(id) != 0) fixture.remove(std::to_string(id));
    }
    fixture.shard().refresh();
    v1::ShardSearchRequest request;
    const size_t from = random.pick(kDocs), to = from + 1 + random.pick(2) * random.pick(100);
    const size_t limit = random.pick(2) == 0 ? kDocs : 1 + random.pick(kDocs);
    select(from, to, *request.mutable_query());
    auto& spec = *request.add_aggregations()->mutable_terms();
    const std::string field = std::array{"unsigned", "number", "tag", "body", "title"}[round % 5];
    spec.mutable_source()->set_field(field);
    spec.set_significant_text(round % 5 >= 3);
    spec.set_shard_size(1000);
    spec.set_min_doc_count(1);
    auto& significance = *spec.mutable_significance();
    if (limit < kDocs) select(0, limit, *significance.mutable_background());
    std::map<size_t, std::pair<uint64_t, uint64_t>> expected, found;
    for (const auto& [id, values] : model) {
      for (size_t i = 0; i < (field == "unsigned" || values[0] == values[1] ? 1 : 2); ++i) {
        expected[values[i]].first += id >= from && id < to;
        expected[values[i]].second += id < limit;
      }
    }
    std::erase_if(expected, [](const auto& each) { return each.second.first == 0; });
    const v1::TermsPartial terms = fixture.search(request).aggregations(0).terms();
    for (const auto& bucket : terms.buckets()) {
      found[std::stoul("0" + bucket.string_key()) + bucket.long_key() + bucket.unsigned_long_key()] = {
          bucket.doc_count(), bucket.background_doc_count()};
    }
    ASSERT_EQ(found, expected) << field << " in round " << round;
    ASSERT_EQ(terms.background_doc_count(), std::distance(model.begin(), model.lower_bound(limit)));
  }
  EXPECT_EQ(fixture.shard().snapshot()->segment(0).column("body"), nullptr) << "no fielddata";
}

}  // namespace
}  // namespace diagon
