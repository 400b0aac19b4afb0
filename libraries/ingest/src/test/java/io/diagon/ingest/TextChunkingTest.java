package io.diagon.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.error.SearchException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextChunkingTest {
    private final PipelineRunner runner = new PipelineRunner();

    private String chunk(String algorithm, String text) {
        return runner.run(
                "{'text_chunking': {'field_map': {'t': 't'}, 'algorithm': {" + algorithm + "}}}",
                "{'t': " + text + "}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        'fixed_token_length': {'token_limit': 2}                            | '(a b), c-d e.' | ['(a b), ','c-d ','e.']
        'fixed_token_length': {'token_limit': 2, 'overlap_rate': 0.5}       | 'a b c d'       | ['a b ','b c ','c d']
        'fixed_token_length': {'token_limit': 1, 'tokenizer': 'whitespace'} | 'a-b c'         | ['a-b ','c']
        'fixed_token_length': {}                                            | '...'           | []
        'fixed_char_length': {'char_limit': 4, 'overlap_rate': '0.3'}       | 'abcdefgh'      | ['abcd','defg','gh']
        'fixed_char_length': {'char_limit': 1, 'max_chunk_limit': 3}        | ['abc','','de'] | ['a','bc','de']
        'fixed_char_length': {'char_limit': 1, 'max_chunk_limit': 1}        | ['abc','de']    | ['abc','de']
        'delimiter': {'delimiter': '.', 'max_chunk_limit': -1}              | 'a..b.'         | ['a.','.','b.']
        'delimiter': {}                                                     | null            | []
        """)
    void eachAlgorithmKeepsAllCharacters(String algorithm, String text, String chunks) {
        assertThat(chunk(algorithm, text)).isEqualTo("{'t':" + chunks + "}");
    }

    @Test
    void aTargetIsBesideItsSource() {
        String processor = "{'text_chunking': {'field_map': {'a': {'t': 'c'}}, 'ignore_missing': true}}";
        assertThat(runner.run(processor, "{'a': [{'t': 'x'}, {}]}")).isEqualTo("{'a':[{'t':'x','c':['x']},{}]}");
        assertThat(runner.run(processor, "{'a': {'t': [1]}}")).contains("neither a string");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'other': {}",
                "'delimiter': {'delimiter': ''}",
                "'fixed_char_length': {'char_limit': 0}",
                "'fixed_char_length': {'overlap_rate': 1}",
                "'fixed_token_length': {'tokenizer': 'ngram'}"
            })
    void invalidParametersAreRefused(String algorithm) {
        assertThatThrownBy(() -> chunk(algorithm, "'a'")).isInstanceOf(SearchException.class);
    }
}
