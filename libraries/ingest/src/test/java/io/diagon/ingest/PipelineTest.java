package io.diagon.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.diagon.error.SearchException;
import io.diagon.ingest.pipeline.Pipeline;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How pipelines go on after failures, and which definitions they reject. */
class PipelineTest {
    private static final String FAIL = "{'fail': {'message': 'no {{a}}', 'tag': 't'}}";
    private static final String DESCRIBE =
            "[{'set': {'field': 'e', 'value': '{{_ingest.on_failure_message}} {{_ingest.on_failure_processor_type}}"
                    + " {{_ingest.on_failure_processor_tag}} {{_ingest.on_failure_pipeline}}'}}]";

    private final PipelineRunner runner = new PipelineRunner();

    @Test
    void aFailureCanBeIgnoredOrHandled() {
        String set = ", {'set': {'field': 'b', 'value': 2}}";
        String ignored = "{'fail': {'message': 'no', 'ignore_failure': true}}";
        String handled = "{'fail': {'message': 'no {{a}}', 'tag': 't', 'on_failure': " + DESCRIBE + "}}";

        assertThat(runner.run(FAIL + set, "{'a': 1}")).isEqualTo("no 1");
        assertThat(runner.run(ignored + set, "{'a': 1}")).isEqualTo("{'a':1,'b':2}");
        assertThat(runner.run(handled + set, "{'a': 1}")).isEqualTo("{'a':1,'e':'no 1 fail t ','b':2}");
    }

    @Test
    void aPipelineCallsOthers() {
        runner.store("inner", "{'processors': [" + FAIL + "]}")
                .store("outer", "{'processors': [{'pipeline': {'name': 'inner'}}], 'on_failure': " + DESCRIBE + "}")
                .store("cycle", "{'processors': [{'pipeline': {'name': 'cycle'}}]}");

        assertThat(runner.run("{'pipeline': {'name': 'outer'}}", "{'a': 1}"))
                .isEqualTo("{'a':1,'e':'no 1 fail t inner'}");
        assertThat(runner.run("{'pipeline': {'name': 'cycle'}}", "{}")).isEqualTo("Cycle detected for pipeline: cycle");
        assertThat(runner.run("{'pipeline': {'name': 'x'}}", "{}"))
                .isEqualTo("Pipeline processor configured for non-existent pipeline [x]");
    }

    @Test
    void anEvictedPipelineIsParsedAgain() {
        IngestPipelines pipelines = runner.store("p", "{'processors': []}").pipelines();
        Pipeline first = pipelines.get("p");
        assertThat(pipelines.get("p")).isSameAs(first);

        pipelines.evict();

        assertThat(pipelines.used()).isEmpty();
        assertThat(pipelines.get("p")).isNotSameAs(first);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {}                                                              | [processors] required property is missing
        {'processors': [], 'x': 1}                                      \
        | pipeline [p] doesn't support one or more provided configuration parameters [x]
        {'processors': [], 'on_failure': []}                            \
        | pipeline [p] cannot have an empty on_failure option defined
        {'processors': [{'x': {}}]}                                     | No processor type exists with name [x]
        {'processors': [{'set': null}]}                                 | the config of processor [set] cannot be null
        {'processors': [{'set': []}]}                                   \
        | property isn't a map, but of type [java.util.ArrayList]
        {'processors': [{'set': {'value': 1}}]}                         | [field] required property is missing
        {'processors': [{'set': {'field': 1, 'value': 1}}]}             \
        | [field] property isn't a string, but of type [java.lang.Integer]
        {'processors': [{'set': {'field': 'a', 'value': 1, 'x': 1}}]}   \
        | processor [set] doesn't support one or more provided configuration parameters [x]
        {'processors': [{'set': {'field': 'a', 'value': 1, 'on_failure': []}}]} \
        | [on_failure] processors list cannot be empty
        {'processors': [{'set': {'field': '{{a', 'value': 1}}]}         | Improperly closed variable @[query-template:1]
        {'processors': [{'set': {'field': 'a', 'value': 1, 'if': 'x'}}]} | compile error
        {'processors': [{'script': {'source': 'x'}}]}                   | compile error
        {'processors': [{'script': 'x'}]}                               | compile error
        {'processors': [{'grok': {'field': 'a', 'patterns': ['%{X}']}}]} \
        | [patterns] Invalid regex pattern found in: [%{X}]. Unable to find pattern [X] in Grok's pattern dictionary
        {'processors': [{'convert': {'field': 'a', 'type': 'x'}}]}      \
        | [type] type [x] not supported, cannot convert field.
        """)
    void invalidDefinitionsAreRejected(String definition, String message) {
        assertThatThrownBy(() ->
                        runner.pipelines().call(() -> runner.pipelines().parse("p", PipelineRunner.map(definition))))
                .isInstanceOf(SearchException.class)
                .hasMessage(message);
    }

    @Test
    void theErrorsOfAllProcessorsAreReported() {
        String definition = "{'processors': [{'set': {'tag': 't'}}, {'trim': {}}]}";

        assertThatThrownBy(() ->
                        runner.pipelines().call(() -> runner.pipelines().parse("p", PipelineRunner.map(definition))))
                .isInstanceOfSatisfying(SearchException.class, error -> {
                    assertThat(error.toFailure().getDetailsMap())
                            .containsEntry("processor_type", "set")
                            .containsEntry("processor_tag", "t")
                            .containsEntry("property_name", "field");
                    assertThat(error.toFailure().getSuppressedList()).hasSize(1);
                });
    }

    /** A script engine whose scripts are the names of fields. */
    @Test
    void scriptsDecideAndChange() {
        PipelineRunner scripted = new PipelineRunner();
        String set = "{'set': {'field': 'b', 'value': 2, 'if': 'ctx.a'}}";

        assertThat(scripted.run(set, "{'a': true}")).isEqualTo("{'a':true,'b':2}");
        assertThat(scripted.run(set, "{'a': false}")).isEqualTo("{'a':false}");
        assertThat(scripted.run(
                        "{'script': {'source': 'ctx.remove(params.name)', 'params': {'name': 'a'}}}",
                        "{'a': 1, 'c': 2}"))
                .isEqualTo("{'c':2}");
    }
}
