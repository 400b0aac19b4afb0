package io.diagon.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.LocalDate;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Processors that read fields from a text, and hashes of fields. */
class ParsingProcessorsTest {
    private final PipelineRunner runner = new PipelineRunner();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'grok': {'field': 'a', 'patterns': ['%{IP:ip} %{NUMBER:n:int}']}}  | {'a':'1.2.3.4 55'}  \
        | {'a':'1.2.3.4 55','ip':'1.2.3.4','n':55}
        {'grok': {'field': 'a', 'patterns': ['%{X:x}'], 'pattern_definitions': {'X': '[xy]+'}}} | {'a':'-xy'} \
        | {'a':'-xy','x':'xy'}
        {'grok': {'field': 'a', 'patterns': ['%{IP:ip}']}}                  | {'a':'x'}           \
        | Provided Grok expressions do not match field value: [x]
        {'dissect': {'field': 'a', 'pattern': '%{b} %{c}'}}                 | {'a':'x y'}         \
        | {'a':'x y','b':'x','c':'y'}
        {'kv': {'field': 'a', 'field_split': ' ', 'value_split': '='}}      | {'a':'x=1 y=2 x=3'} \
        | {'a':'x=1 y=2 x=3','x':['1','3'],'y':'2'}
        {'kv': {'field': 'a', 'field_split': ' ', 'value_split': '=', 'target_field': 't', 'prefix': 'p_', \
        'exclude_keys': ['y'], 'strip_brackets': true}} | {'a':'x=(1) y=2'} | {'a':'x=(1) y=2','t':{'p_x':'1'}}
        {'kv': {'field': 'a', 'field_split': ' ', 'value_split': '='}}      | {'a':'x'}           \
        | field [a] does not contain value_split [=]
        {'csv': {'field': 'a', 'target_fields': ['x', 'y', 'z']}}           | {'a':'1,,3'}        \
        | {'a':'1,,3','x':'1','z':'3'}
        {'csv': {'field': 'a', 'target_fields': ['x', 'y'], 'empty_value': 0, 'trim': true, 'separator': ';'}} \
        | {'a':' 1 ; ;'} | {'a':' 1 ; ;','x':'1','y':0}
        {'csv': {'field': 'a', 'target_fields': ['x', 'y'], 'quote': '+'}}  | {'a':'+1,++2+,3'}   \
        | {'a':'+1,++2+,3','x':'1,+2','y':'3'}
        {'csv': {'field': 'a', 'target_fields': ['x'], 'quote': '+'}}       | {'a':'+1'}          | Unmatched quote
        {'date': {'field': 'a', 'formats': ['ISO8601']}}                    | {'a':'2020-05-01T10:00:00+02:00'} \
        | {'a':'2020-05-01T10:00:00+02:00','@timestamp':'2020-05-01T08:00:00.000Z'}
        {'date': {'field': 'a', 'formats': ['dd/MM/yyyy'], 'timezone': 'Europe/Amsterdam', 'target_field': 'a'}} \
        | {'a':'12/06/2010'} | {'a':'2010-06-12T00:00:00.000+02:00'}
        {'date': {'field': 'a', 'formats': ['dd MMM yyyy'], \
        'locale': 'fr', 'target_field': 'a', 'output_format': 'yyyy'}} | {'a':'12 juin 2010'} | {'a':'2010'}
        {'date': {'field': 'a', 'formats': ['UNIX'], 'target_field': 'a'}}  | {'a':1.5}           \
        | {'a':'1970-01-01T00:00:01.500Z'}
        {'date': {'field': 'a', 'formats': ['UNIX_MS'], 'target_field': 'a'}} | {'a':'1500'}      \
        | {'a':'1970-01-01T00:00:01.500Z'}
        {'date': {'field': 'a', 'formats': ['TAI64N'], 'target_field': 'a'}} | {'a':'4000000050d506482dbdf024'} \
        | {'a':'2012-12-22T01:00:46.767Z'}
        {'date': {'field': 'a', 'formats': ['yyyy']}}                       | {'a':'x'}           \
        | unable to parse date [x]
        {'fingerprint': {'fields': ['b', 'a']}}                             | {'a':1,'b':'x'}     \
        | {'a':1,'b':'x','fingerprint':'SHA-1@2.16.0:2wyuvK9TREHbTrXUm1BfOObA5+M='}
        """)
    void addFields(String processors, String source, String expected) {
        assertThat(runner.run(processors, source)).isEqualTo(expected);
    }

    @Test
    void aDateBecomesThePartOfAnIndexName() {
        String processor = "{'date_index_name': {'field': 'a', 'index_name_prefix': 'x-', 'date_rounding': 'M',"
                + " 'date_formats': ['yyyy-MM-dd']}}";

        assertThat(runner.run(processor, "{'a': '2016-04-25'}"))
                .endsWith("'_index':'<x-{2016-04-25||/M{yyyy-MM-dd|UTC}}>'}");
    }

    @Test
    void aDateWithoutAYearIsOfThisYear() {
        String date =
                runner.run("{'date': {'field': 'a', 'formats': ['dd/MM'], 'target_field': 'a'}}", "{'a': '12/06'}");

        assertThat(date).isEqualTo("{'a':'" + LocalDate.now(ZoneOffset.UTC).getYear() + "-06-12T00:00:00.000Z'}");
    }

    @Test
    void userAgentsAreRecognised() {
        assertThat(runner.run(
                        "{'user_agent': {'field': 'a', 'properties': ['name', 'version', 'os', 'device']}}",
                        "{'a': 'Mozilla/5.0 (Macintosh; Intel Mac OS X 10_9_2) AppleWebKit/537.36 (KHTML, like Gecko)"
                                + " Chrome/33.0.1750.149 Safari/537.36'}"))
                .endsWith("'user_agent':{'name':'Chrome','version':'33.0.1750.149',"
                        + "'os':{'name':'Mac OS X','version':'10.9.2','full':'Mac OS X 10.9.2'},"
                        + "'device':{'name':'Mac'}}}");
    }
}
