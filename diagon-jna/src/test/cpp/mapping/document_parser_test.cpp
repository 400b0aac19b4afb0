#include <gtest/gtest.h>

#include "base/error.h"
#include "shard/shard.h"
#include "store/temporary_directory.h"

namespace diagon {
namespace {

v1::FieldMapping& add(v1::IndexMapping& mapping, const char* name, v1::FieldType type) {
  auto* field = mapping.add_properties();
  field->set_name(name);
  field->set_type(type);
  return *field;
}

v1::ShardConfig parser_config() {
  v1::ShardConfig config;
  v1::IndexMapping& mapping = *config.mutable_mapping();
  mapping.set_version(1);
  add(mapping, "text", v1::TEXT).add_copy_to("all");
  add(mapping, "all", v1::TEXT);
  auto& tag = add(mapping, "tag", v1::KEYWORD);
  tag.set_ignore_above(5);
  auto* lower = tag.add_fields();
  lower->set_name("lower");
  lower->set_type(v1::KEYWORD);
  add(mapping, "null", v1::KEYWORD).mutable_null_value()->set_string_value("none");
  add(mapping, "long", v1::LONG);
  add(mapping, "byte", v1::BYTE);
  add(mapping, "big", v1::UNSIGNED_LONG);
  add(mapping, "float", v1::FLOAT);
  add(mapping, "half", v1::HALF_FLOAT);
  add(mapping, "scaled", v1::SCALED_FLOAT).set_scaling_factor(100);
  add(mapping, "flag", v1::BOOLEAN);
  add(mapping, "day", v1::DATE);
  add(mapping, "ip", v1::IP);
  add(mapping, "lenient", v1::LONG).set_ignore_malformed(true);
  add(mapping, "exact", v1::LONG).set_coerce(false);
  add(mapping, "other", v1::ALIAS).set_alias_path("long");
  add(mapping, "to_object", v1::KEYWORD).add_copy_to("loose");
  add(mapping, "to_alias", v1::KEYWORD).add_copy_to("other");
  add(mapping, "to_nowhere", v1::KEYWORD).add_copy_to(".x");
  add(mapping, "to_strict", v1::KEYWORD).add_copy_to("strict.x.y");
  add(mapping, "to_new", v1::KEYWORD).add_copy_to("new.x");
  auto* named = mapping.add_dynamic_templates();
  named->add_match("templated*");
  named->mutable_mapping()->set_type(v1::TEXT);
  named->mutable_mapping()->add_copy_to("copy {name}");
  auto* repeating = mapping.add_dynamic_templates();
  repeating->add_match("repeated*");
  repeating->mutable_mapping()->set_type(v1::TEXT);
  for (int i = 0; i < 1000; ++i) repeating->mutable_mapping()->mutable_analyzer()->append("{name}");
  auto& strict = add(mapping, "strict", v1::OBJECT);
  strict.set_dynamic(v1::DYNAMIC_STRICT);
  auto& off = add(mapping, "off", v1::OBJECT);
  off.set_enabled(false);
  auto& loose = add(mapping, "loose", v1::OBJECT);
  loose.set_dynamic(v1::DYNAMIC_FALSE);
  return config;
}

class DocumentParserTest : public ::testing::Test {
 protected:
  v1::WriteBatchResult write(const std::string& source) {
    v1::WriteBatch batch;
    batch.set_primary_term(1);
    batch.set_max_fields(60);
    auto* operation = batch.add_operations();
    operation->set_id("1");
    operation->set_source(source);
    return shard_.write(batch);
  }
  std::string reason(const std::string& source) {
    auto result = write(source);
    if (result.results_size() == 0) return "mapping update";
    return result.results(0).failure().reason();
  }
  std::string cause(const std::string& source) { return write(source).results(0).failure().caused_by().reason(); }
  // Returns the values of the column after refreshing only this document.
  std::vector<int64_t> column(const std::string& source, const char* field) {
    EXPECT_EQ(reason(source), "") << source;
    shard_.refresh();
    shard_.force_merge(1, false);
    const Column* column = shard_.snapshot()->segment(0).column(field);
    std::vector<int64_t> values;
    for (uint64_t i = 0; column != nullptr && i < column->value_count; ++i) values.push_back(column->value_at(i));
    return values;
  }
  uint32_t doc_freq(const char* field, const char* term) {
    const InvertedField* inverted = shard_.snapshot()->segment(0).inverted(field);
    if (inverted == nullptr) return 0;
    auto found = inverted->find(term);
    return found ? found->doc_freq : 0;
  }

  TemporaryDirectory directory_;
  Shard shard_{directory_.path(), parser_config()};
};

TEST_F(DocumentParserTest, NumbersKeepEveryBit) {
  EXPECT_EQ(column(R"({"long":[9007199254740993,-9223372036854775808,9223372036854775807]})", "long"),
            (std::vector<int64_t>{INT64_MIN, 9007199254740993, INT64_MAX}));
  EXPECT_EQ(column(R"({"big":18446744073709551615})", "big"), (std::vector<int64_t>{-1}));
  EXPECT_EQ(column(R"({"long":"42"})", "long"), (std::vector<int64_t>{42}));
  EXPECT_EQ(column(R"({"long":4.9})", "long"), (std::vector<int64_t>{4}));
  EXPECT_EQ(from_sortable(column(R"({"float":0.1})", "float")[0]), static_cast<double>(0.1f));
  EXPECT_EQ(from_sortable(column(R"({"half":0.1})", "half")[0]), 0.0999755859375);
  EXPECT_EQ(from_sortable(column(R"({"scaled":1.239})", "scaled")[0]), 1.24);
  EXPECT_EQ(column(R"({"flag":[true,"false",""]})", "flag"), (std::vector<int64_t>{0, 0, 1}));
  EXPECT_EQ(column(R"({"day":["1970-01-02",5,"2020-02-29T12:00:00.123+01:00"]})", "day"),
            (std::vector<int64_t>{5, 86'400'000, 1'582'974'000'123}));
}

TEST_F(DocumentParserTest, RefusesACommentThatWouldChangeAResponse) {
  EXPECT_EQ(reason("{} // ends\n"), "");
  EXPECT_EQ(reason("{ // ends\r\n} /* ends */"), "");
  for (const char* source : {"{} // has no end", "{ // ends\r for clients\n}", "{ /* \xff */ }"})
    EXPECT_EQ(reason(source), "failed to parse: a comment or a number is malformed") << source;
}

TEST_F(DocumentParserTest, MalformedValuesFailOnlyTheirDocument) {
  EXPECT_EQ(reason(R"({"long":"abc"})"),
            "failed to parse field [long] of type [long] in document with id '1'. Preview of field's value: 'abc'");
  EXPECT_EQ(cause(R"({"long":"abc"})"), "For input string: \"abc\"");
  EXPECT_EQ(cause(R"({"byte":128})"), "Value [128] is out of range for a byte");
  EXPECT_EQ(cause(R"({"flag":"yes"})"), "Failed to parse value [yes] as only [true] or [false] are allowed.");
  EXPECT_EQ(cause(R"({"ip":"1.2.3"})"), "'1.2.3' is not an IP string literal.");
  EXPECT_EQ(cause(R"({"day":"today"})"),
            "failed to parse date field [today] with format [strict_date_optional_time||epoch_millis]");
  EXPECT_NE(reason(R"({"exact":"1"})"), "");
  EXPECT_TRUE(reason("{\"long\":\"" + std::string(99, 'a') + "\xC3\xA9\"}").ends_with("aaa'"));
  EXPECT_NE(reason(R"({"long":{"a":1}})"), "");
  EXPECT_NE(reason(R"({"text":"a")"), "");
  EXPECT_NE(reason("[1]"), "");
  EXPECT_NE(reason("{\"text\":\"\xff\"}"), "");
  EXPECT_EQ(reason(R"({"lenient":"abc","long":1})"), "");
  std::string deep = "{\"off\":";
  for (int i = 0; i < 5000; ++i) deep += "{\"a\":";
  EXPECT_NE(reason(deep), "");
  std::string arrays = "{\"long\":" + std::string(100'000, '[');
  EXPECT_NE(reason(arrays), "");
}

TEST_F(DocumentParserTest, TheDynamicSettingDecidesOnUnmappedFields) {
  EXPECT_EQ(reason(R"({"strict":{"x":1}})"),
            "mapping set to strict, dynamic introduction of [x] within [strict] is not allowed");
  EXPECT_EQ(reason(R"({"strict.x":1})"),
            "mapping set to strict, dynamic introduction of [x] within [strict] is not allowed");
  EXPECT_EQ(reason(R"({"off":{"x":1},"loose":{"y":2}})"), "");
  EXPECT_EQ(reason(R"({"new":1})"), "mapping update");
  EXPECT_EQ(reason(R"({"new":null,"empty":[]})"), "");
  EXPECT_EQ(reason(R"({"object":{}})"), "mapping update");
  EXPECT_EQ(reason(R"({"strict":{"x":null}})"),
            "mapping set to strict, dynamic introduction of [x] within [strict] is not allowed");
  EXPECT_EQ(reason(R"({"strict.x.y":{"z":1}})"),
            "mapping set to strict, dynamic introduction of [x] within [strict] is not allowed");
  EXPECT_EQ(reason(R"({"loose.x":{"y":1},"off.x":1})"), "");
  EXPECT_EQ(reason(R"({"long.sub":1})"),
            "Could not dynamically add mapping for field [long.sub]. Existing mapping for [long] must be of type "
            "object but found [long].");
  EXPECT_EQ(reason(R"({"off":1,"strict":1})"),
            "object mapping for [strict] tried to parse field [strict] as object, but found a concrete value");
}

TEST_F(DocumentParserTest, TooManyOrTooDeepFieldsFail) {
  std::string many = "{";
  for (int i = 0; i < 60; ++i) many += "\"f" + std::to_string(i) + "\":1,";
  EXPECT_EQ(reason(many + "\"z\":1}"), "Limit of total fields [60] has been exceeded");
  std::string deep;
  for (int i = 0; i < 21; ++i) deep += "{\"a\":";
  EXPECT_EQ(cause(deep + "1" + std::string(21, '}')),
            "The depth of the field has exceeded the allowed limit of [20]. This limit can be set by changing the "
            "[index.mapping.depth.limit] index level setting.");
  EXPECT_EQ(reason(deep.substr(5) + "1" + std::string(20, '}')), "mapping update");
  EXPECT_EQ(reason("{\"n\":" + std::string(21, '[') + "1" + std::string(21, ']') + "}"), "failed to parse");
  std::string dotted = "a";
  for (int i = 1; i < 20; ++i) dotted += ".a";
  EXPECT_EQ(reason("{\"" + dotted + "\":1}"), "mapping update");
  EXPECT_EQ(reason("{\"" + dotted + ".b\":1}"),
            "Limit of mapping depth [20] has been exceeded due to object field [" + dotted + "]");
  std::string endless = "a";
  for (int i = 0; i < 200'000; ++i) endless += ".a";
  EXPECT_NE(reason("{\"" + endless + "\":1}"), "");
  std::string quadratic = "{";
  for (int i = 0; i < 300'000; ++i) quadratic += "\"f" + std::to_string(i) + "\":1,";
  EXPECT_EQ(reason(quadratic + "\"z\":1}"), "Limit of total fields [60] has been exceeded");
}

TEST_F(DocumentParserTest, InvalidFieldNamesFailTheirDocument) {
  const std::string ambiguous = "object field starting or ending with a [.] makes object resolution ambiguous: ";
  EXPECT_EQ(cause(R"({"":1})"), "field name cannot be an empty string");
  EXPECT_EQ(cause(R"({"loose":{"":1}})"), "field name cannot be an empty string");
  EXPECT_EQ(cause(R"({"..":1})"), "field name cannot contain only the character [.]");
  EXPECT_EQ(cause(R"({".a":{"c":1}})"), ambiguous + "[.a]");
  EXPECT_EQ(cause(R"({".a":null})"), ambiguous + "[.a]");
  EXPECT_EQ(cause(R"({"a..b":1})"), ambiguous + "[a..b]");
  EXPECT_EQ(cause("{\"" + std::string(50'001, 'x') + "\":1}"),
            "Name length (50001) exceeds the maximum allowed (50000)");
  EXPECT_EQ(reason(R"({"a. .b":1})"), "object field cannot contain only whitespace: ['a. .b']");
  EXPECT_EQ(reason(R"({"a":{" ":1}})"), "object field cannot contain only whitespace: ['a. ']");
  EXPECT_EQ(reason(R"({" ":1})"), "mapping update");
  EXPECT_EQ(reason(R"({"long.":1})"), "");
  EXPECT_EQ(cause(R"({"_id":1})"),
            "Field [_id] is a metadata field and cannot be added inside a document. Use the index API request "
            "parameters.");
  EXPECT_EQ(reason(R"({"loose":{"_id":1}})"), "");
}

TEST_F(DocumentParserTest, AnObjectAndAValueWithTheSameNameFailTheirDocument) {
  for (const char* source :
       {R"({"n":1,"n.b":2})", R"({"n.b":2,"n":1})", R"({"n":[1,{"b":1}]})", R"({"n":[{"b":1},1]})"})
    EXPECT_EQ(reason(source), "can't merge a non object mapping [n] with an object mapping") << source;
  EXPECT_EQ(reason(R"({"n":{"b":1},"n.b":2})"), "mapping update");
  EXPECT_EQ(reason(R"({"n":[[{"b":1}],null,{"c":1}]})"), "mapping update");
}

TEST_F(DocumentParserTest, ObjectsAndAliasesRejectValues) {
  const std::string alias = "Cannot write to a field alias [other].";
  EXPECT_EQ(cause(R"({"other":1})"), alias);
  EXPECT_EQ(cause(R"({"other":null})"), alias);
  EXPECT_EQ(cause(R"({"other":{"a":1}})"), alias);
  EXPECT_EQ(reason(R"({"other":[]})"), "");
  EXPECT_EQ(
      reason(R"({"other.x":1})"),
      "Could not dynamically add mapping for field [other.x]. Existing mapping for [other] must be of type object "
      "but found [alias].");
  EXPECT_EQ(
      reason(R"({"tag.lower":"x"})"),
      "Could not dynamically add mapping for field [tag.lower]. Existing mapping for [tag] must be of type object "
      "but found [keyword].");
  EXPECT_EQ(reason(R"({"to_object":"x"})"), "Cannot copy to field [loose] since it is mapped as an object");
  EXPECT_EQ(cause(R"({"to_alias":"x"})"), "Cannot copy to a field alias [other].");
  EXPECT_EQ(cause(R"({"to_nowhere":"x"})"),
            "object field starting or ending with a [.] makes object resolution ambiguous: [.x]");
  EXPECT_EQ(reason(R"({"to_strict":"x"})"),
            "mapping set to strict, dynamic introduction of [x] within [strict] is not allowed");
  EXPECT_EQ(reason(R"({"to_new":"x"})"), "mapping update");
}

TEST_F(DocumentParserTest, AcknowledgedDocumentsNeverFail) {
  v1::WriteBatch batch;
  batch.set_origin(v1::HISTORY);
  batch.set_leave_unmapped(true);
  for (const char* source : {R"({"strict":{"x":1},"tag":"a"})", R"({"long":"abc","tag":"a"})", R"({".a":1,"tag":"a"})",
                             R"({"tag":"a","long":{"b":1},"strict":1,"_id":1})", R"({"n":1,"n.b":2,"tag":["a",{}]})",
                             R"({"other":1,"to_object":"x","new":{"x":[1]},"tag":"a"})"}) {
    auto* operation = batch.add_operations();
    operation->set_id(source);
    operation->set_source(source);
    operation->set_seq_no(batch.operations_size() - 1);
    operation->set_version(1);
  }
  v1::WriteBatchResult result = shard_.write(batch);
  EXPECT_FALSE(result.has_mapping_update());
  for (const auto& one : result.results()) EXPECT_EQ(one.failure().reason(), "");
  shard_.refresh();
  EXPECT_EQ(doc_freq("tag", "a"), 6u);
}

TEST_F(DocumentParserTest, FieldNamesMayLookLikeVariablesOfDynamicTemplates) {
  EXPECT_EQ(reason(R"({"templated {name}":"x"})"), "mapping update");
}

TEST_F(DocumentParserTest, ADynamicTemplateRepeatsANameOnlyWithinTheLimitOfNames) {
  EXPECT_EQ(reason("{\"repeated" + std::string(3000, 'n') + "\":\"x\"}").substr(0, 36),
            "Limit of total length of field names");
}

TEST_F(DocumentParserTest, StringsAreCopiedAndNullValuesApplied) {
  ASSERT_EQ(reason(R"({"text":"Red apple","tag":["short","too long"],"null":[null,"x"],"ip":"1.2.3.4"})"), "");
  shard_.refresh();
  EXPECT_EQ(doc_freq("all", "apple"), 1u);
  EXPECT_EQ(doc_freq("text", "red"), 1u);
  EXPECT_EQ(doc_freq("tag", "short"), 1u);
  EXPECT_EQ(doc_freq("tag", "too long"), 0u);
  EXPECT_EQ(doc_freq("_ignored", "tag"), 0u);
  EXPECT_EQ(doc_freq("null", "none"), 1u);
}

TEST_F(DocumentParserTest, DuplicateNamesInAnObjectFail) {
  EXPECT_EQ(reason(R"({"long":1,"tag":"a","long":2})"), "failed to parse");
  EXPECT_EQ(cause(R"({"long":1,"tag":"a","long":2})"), "Duplicate field 'long'");
  EXPECT_EQ(cause(R"({"a":{"b":1,"b":2}})"), "Duplicate field 'b'");
  EXPECT_EQ(reason(R"({"long":1,"loose":{"long":2}})"), "");
}

}  // namespace
}  // namespace diagon
