package io.diagon.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Processors that change texts, lists and types. */
class ValueProcessorsTest {
    private final PipelineRunner runner = new PipelineRunner();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'uppercase': {'field': 'a'}}                                       | {'a':['x','y']}     | {'a':['X','Y']}
        {'uppercase': {'field': 'a'}}                                       | {'a':[1]}           \
        | value [1] of type [java.lang.Integer] in list field [a] cannot be cast to [java.lang.String]
        {'uppercase': {'field': 'a'}}                                       | {'a':null}          \
        | field [a] is null, cannot process it.
        {'uppercase': {'field': 'a'}}                                       | {}                  \
        | field [a] not present as part of path [a]
        {'uppercase': {'field': 'a', 'ignore_missing': true}}               | {}                  | {}
        {'lowercase': {'field': 'a', 'target_field': 'b'}}                  | {'a':'X'}           | {'a':'X','b':'x'}
        {'trim': {'field': 'a'}}                                            | {'a':' x '}         | {'a':'x'}
        {'bytes': {'field': 'a'}}                                           | {'a':'2kb'}         | {'a':2048}
        {'urldecode': {'field': 'a'}}                                       | {'a':'a%20b+c'}     | {'a':'a b c'}
        {'html_strip': {'field': 'a'}}                                      | {'a':'<b>x</b> &amp; y'} | {'a':'x & y'}
        {'gsub': {'field': 'a', 'pattern': '(\\\\d)-', 'replacement': '$1.'}} | {'a':'1-2-x'}     | {'a':'1.2.x'}
        {'gsub': {'field': 'a', 'pattern': '-', 'replacement': '..'}}       | {'a':'1-2-x'}       | {'a':'1..2..x'}
        {'convert': {'field': 'a', 'type': 'integer'}}                      | {'a':['1','0x10']}  | {'a':[1,16]}
        {'convert': {'field': 'a', 'type': 'integer'}}                      | {'a':'x'}           \
        | unable to convert [x] to integer
        {'convert': {'field': 'a', 'type': 'boolean'}}                      | {'a':'TRUE'}        | {'a':true}
        {'convert': {'field': 'a', 'type': 'boolean'}}                      | {'a':'no'}          \
        | [no] is not a boolean value, cannot convert to boolean
        {'convert': {'field': 'a', 'type': 'string'}}                       | {'a':1.5}           | {'a':'1.5'}
        {'convert': {'field': 'a', 'type': 'float'}}                        | {'a':'1.1'}         | {'a':1.1}
        {'convert': {'field': 'a', 'type': 'ip'}}                           | {'a':'::1'}         | {'a':'::1'}
        {'convert': {'field': 'a', 'type': 'ip'}}                           | {'a':'1.2.3'}       \
        | [1.2.3] is not a valid ipv4/ipv6 address
        {'convert': {'field': 'a', 'type': 'auto'}}                         \
        | {'a':['1','x','false','5000000000','1.5']} | {'a':[1,'x',false,5000000000,1.5]}
        {'split': {'field': 'a', 'separator': ','}}                         | {'a':'x,y,,'}       | {'a':['x','y']}
        {'split': {'field': 'a', 'separator': '\\\\s*,', 'preserve_trailing': true}} | {'a':'x ,y,'} \
        | {'a':['x','y','']}
        {'split': {'field': 'a', 'separator': ','}}                         | {'a':1}             \
        | field [a] of type [java.lang.Integer] cannot be cast to [java.lang.String]
        {'split_to_fields': {'field': 'a', 'separator': ',', 'target_fields': ['b', 'c', 'd']}} | {'a':'x,y'} \
        | {'a':'x,y','b':'x','c':'y'}
        {'join': {'field': 'a', 'separator': '-'}}                          | {'a':[1,'x']}       | {'a':'1-x'}
        {'join': {'field': 'a', 'separator': '-'}}                          | {'a':'x'}           \
        | field [a] of type [java.lang.String] cannot be cast to [java.util.List]
        {'sort': {'field': 'a', 'order': 'desc'}}                           | {'a':[1,3,2]}       | {'a':[3,2,1]}
        {'sort': {'field': 'a'}}                                            | {'a':[1,'x']}       \
        | cannot compare [java.lang.String] with [java.lang.Integer]
        {'foreach': {'field': 'a', 'processor': {'uppercase': {'field': '_ingest._value'}}}} | {'a':['x','y']} \
        | {'a':['X','Y']}
        {'foreach': {'field': 'a', 'processor': {'remove': {'field': '_ingest._value.b'}}}} | {'a':[{'b':1,'c':2}]} \
        | {'a':[{'c':2}]}
        {'foreach': {'field': 'a', 'processor': {'drop': {}}}}              | {'a':['x','y']}     | dropped
        {'foreach': {'field': 'a', 'processor': {'set': {'field': 'b', 'value': 1}}}} | {'a':[null]} \
        | {'a':[null],'b':1}
        {'csv': {'field': 'a', 'separator': ' ', 'trim': true, 'target_fields': ['b', 'c', 'd']}} | {'a':'x  y'} \
        | {'a':'x  y','b':'x','d':'y'}
        {'json': {'field': 'a'}}                                            | {'a':'{}'}          | {'a':{}}
        {'json': {'field': 'a'}}                                            | {'a':' '}           | {'a':null}
        {'json': {'field': 'a', 'add_to_root': true}}                       | {'a':'5'}           \
        | cannot add non-map fields to root of document
        """)
    void changeValues(String processors, String source, String expected) {
        assertThat(runner.run(processors, source)).isEqualTo(expected);
    }

    @Test
    @Tag("full")
    void aQuadraticExpressionReadsALongLine() {
        assertThat(runner.run(
                        "{'gsub': {'field': 'a', 'pattern': '.*ERROR', 'replacement': ''}}",
                        "{'a': '" + "a".repeat(8000) + "'}"))
                .contains("a".repeat(8000));
    }

    /** Without a limit, this expression takes years. */
    @Test
    void slowExpressionsAreStopped() {
        assertThat(runner.run(
                        "{'gsub': {'field': 'a', 'pattern': '(a+)+\\\\1?$', 'replacement': ''}}",
                        "{'a': '" + "a".repeat(60) + "!'}"))
                .endsWith("steps for one value");
        assertThat(runner.run("{'grok': {'field': 'a', 'patterns': ['^(a+)+$']}}", "{'a': '" + "a".repeat(60) + "!'}"))
                .contains("grok pattern matching was interrupted");
    }
}
