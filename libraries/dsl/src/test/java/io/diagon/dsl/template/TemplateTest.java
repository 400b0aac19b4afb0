package io.diagon.dsl.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TemplateTest {
    private static final Map<String, Object> MODEL =
            Map.of("a", "x\"y", "l", List.of("p", "q"), "m", Map.of("k", 1), "n", 5, "t", true, "e", "");

    /** The expected texts are those of OpenSearch. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', ignoreLeadingAndTrailingWhitespace = true, textBlock = """
        {{a}} {{{a}}} {{&a}}                | x\\"y x"y x"y
        {{l.0}} {{l.size}} {{l.7}}{{l}}     | p 2 {0=p, 1=q}
        {{m.k}} {{m}} {{x.y}}{{n}}          | 1 {k=1} 5
        {{#l}}<{{.}}>{{/l}}                 | <p><q>
        {{#m}}{{k}}{{n}}{{/m}}              | 15
        {{#t}}yes{{/t}}{{^t}}no{{/t}}       | yes
        {{#e}}yes{{/e}}{{^e}}no{{/e}}       | no
        {{#toJson}}m{{/toJson}}{{!ignored}} | {"k":1}
        {{#join}}l{{/join}}                 | p,q
        {{#join delimiter='; '}}l{{/join delimiter='; '}} | p; q
        {{=<% %>=}}{{n}}<%n%>               | {{n}}5
        {{#url}}{{{a}}}{{/url}}             | x%22y
        """)
    void rendersValues(String template, String expected) {
        assertThat(Template.parse(template).render(MODEL::get)).isEqualTo(expected);
    }

    @Test
    void malformedTemplatesAreRejected() {
        for (String template : List.of(
                "{{a",
                "{{#a}}",
                "{{#a}}{{/b}}",
                "{{/a}}",
                "{{>a}}",
                "{{}}",
                "{{#a}}".repeat(100_000),
                "{{#join}}{{a}}{{/join}}")) {
            assertThatThrownBy(() -> Template.parse(template)).as(template).hasMessageMatching("(?s).+");
        }
    }
}
