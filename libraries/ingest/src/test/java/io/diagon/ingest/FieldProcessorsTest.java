package io.diagon.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Processors that set, add, copy, rename and remove fields. */
class FieldProcessorsTest {
    private final PipelineRunner runner = new PipelineRunner();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'set': {'field': 'a.b', 'value': [1]}}                                 | {}                     \
        | {'a':{'b':[1]}}
        {'set': {'field': 'a', 'value': '{{b}} {{{b}}}'}}                       | {'b':'x\\ty'}          \
        | {'b':'x\\ty','a':'x\\\\ty x\\ty'}
        {'set': {'field': 'a', 'value': 1, 'override': false}}                  | {'a':2}                | {'a':2}
        {'set': {'field': 'a', 'value': 1, 'override': false}}                  | {'a':null}             | {'a':1}
        {'set': {'field': 'a', 'value': '{{b}}', 'ignore_empty_value': true}}   | {'a':2}                | {'a':2}
        {'set': {'field': 'a.0', 'value': 1}}                                   | {'a':[5,6]}            | {'a':[1,6]}
        {'set': {'field': 'a.2', 'value': 1}}                                   | {'a':[5,6]}            \
        | [2] is out of bounds for array with length [2] as part of path [a.2]
        {'set': {'field': 'a.b', 'value': 1}}                                   | {'a':'x'}              \
        | cannot set [b] with parent object of type [java.lang.String] as part of path [a.b]
        {'set': {'field': '{{a}}', 'value': {'{{a}}': '{{a}}'}}}                | {'a':'x'}              \
        | {'a':'x','x':{'x':'x'}}
        {'append': {'field': 'a', 'value': 1}}                                  | {}                     | {'a':[1]}
        {'append': {'field': 'a', 'value': [2, 3]}}                             | {'a':1}                | {'a':[1,2,3]}
        {'append': {'field': 'a', 'value': [2, 1], 'allow_duplicates': false}}  | {'a':1}                | {'a':[1,2]}
        {'append': {'field': 'a', 'value': 1, 'allow_duplicates': false}}       | {'a':1}                | {'a':1}
        {'copy': {'source_field': 'a', 'target_field': 'b.c'}}                  | {'a':1}                \
        | {'a':1,'b':{'c':1}}
        {'copy': {'source_field': 'a', 'target_field': 'b'}}                    | {'a':1,'b':2}          \
        | target field [b] already exists
        {'copy': {'source_field': 'a', 'target_field': 'a'}}                    | {'a':1}                \
        | source field path and target field path cannot be same
        {'copy': {'source_field': 'a', 'target_field': 'b', 'override_target': true, 'remove_source': true}} \
        | {'a':1,'b':2} | {'b':1}
        {'copy': {'source_field': 'a', 'target_field': 'b'}}                    | {}                     \
        | source field [a] doesn't exist
        {'copy': {'source_field': 'a', 'target_field': 'b', 'ignore_missing': true}} | {}                | {}
        {'rename': {'field': 'a', 'target_field': 'b'}}                         | {'a':1}                | {'b':1}
        {'rename': {'field': 'a', 'target_field': 'b'}}                         | {'a':1,'b':2}          \
        | field [b] already exists
        {'rename': {'field': 'a', 'target_field': 'b', 'override_target': true}} | {'a':1,'b':2}         | {'b':1}
        {'rename': {'field': 'a', 'target_field': 'b'}}                         | {}                     \
        | field [a] doesn't exist
        {'rename': {'field': 'a', 'target_field': 'b', 'ignore_missing': true}} | {}                     | {}
        {'remove': {'field': ['a', 'b.c']}}                                     | {'a':1,'b':{'c':2}}    | {'b':{}}
        {'remove': {'field': 'a'}}                                              | {}                     \
        | field [a] doesn't exist
        {'remove': {'field': 'a', 'ignore_missing': true}}                      | {}                     | {}
        {'remove': {'field': '_index'}}                                         | {'_index':'i'}         \
        | cannot remove metadata field [_index]
        {'remove': {'exclude_field': 'a'}}                                      | {'_id':1,'a':1,'b':2}  \
        | {'_id':1,'a':1}
        {'remove_by_pattern': {'field_pattern': ['a*', 'x']}}                   | {'_id':1,'ab':1,'b':2} \
        | {'_id':1,'b':2}
        {'remove_by_pattern': {'exclude_field_pattern': 'a*'}}                  | {'_id':1,'ab':1,'b':2} \
        | {'_id':1,'ab':1}
        {'dot_expander': {'field': 'a.b'}}                                      | {'a.b':1}              | {'a':{'b':1}}
        {'dot_expander': {'field': 'a.b'}}                                      | {'a.b':1,'a':{'b':2}}  \
        | {'a':{'b':[2,1]}}
        {'dot_expander': {'field': 'a.b'}}                                      | {'a.b':1,'a':3}        \
        | cannot expend [a.b], because [a] is not an object field, but a value field
        {'dot_expander': {'field': 'a.b', 'path': 'o'}}                         | {'o':{'a.b':1}}        \
        | {'o':{'a':{'b':1}}}
        """)
    void changeFields(String processors, String source, String expected) {
        assertThat(runner.run(processors, source)).isEqualTo(expected);
    }
}
