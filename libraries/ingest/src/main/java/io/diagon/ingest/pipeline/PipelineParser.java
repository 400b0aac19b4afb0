package io.diagon.ingest.pipeline;

import io.diagon.error.SearchException;
import io.diagon.ingest.document.Values;
import io.diagon.ingest.pipeline.ProcessorStep.Condition;
import io.diagon.memory.RequestScope;
import io.diagon.protocol.script.Script;
import io.diagon.script.Scripts;
import io.diagon.script.runtime.JsonMaps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses the definitions of pipelines. All errors are found before a pipeline is stored.
 *
 * @param factories by type of processor
 */
public record PipelineParser(Map<String, Operation.Factory> factories, Scripts scripts) {
    /** Builds all processors. A missing or unknown option fails with PARSE. */
    public Pipeline parse(String id, Map<String, @Nullable Object> definition, OperationStats stats) {
        RequestScope.current().requireWorker();
        ProcessorOptions options = new ProcessorOptions(null, null, definition);
        var _ = options.optionalText("description");
        var _ = options.number("version", 0);
        List<ProcessorStep> steps = steps(options.list("processors"));
        List<@Nullable Object> handlers = options.optionalList("on_failure");
        List<ProcessorStep> onFailure = handlers == null ? List.of() : steps(handlers);
        options.requireAllRead("pipeline [" + id + "]");
        if (handlers != null && onFailure.isEmpty()) {
            throw options.error(null, "pipeline [" + id + "] cannot have an empty on_failure option defined");
        }
        return new Pipeline(id, steps, onFailure, stats);
    }

    /** Reports the errors of many processors, the first as the main one. */
    private List<ProcessorStep> steps(List<@Nullable Object> definitions) {
        List<ProcessorStep> steps = new ArrayList<>();
        List<SearchException> errors = new ArrayList<>();
        for (Object definition : definitions) {
            RequestScope.current().checkCancelled();
            if (!(definition instanceof Map<?, ?> byType)) {
                throw ProcessorOptions.error(null, null, "processors", "a processor has to be an object");
            }
            JsonMaps.cast(byType).forEach((type, options) -> {
                try {
                    steps.add(step(type, options));
                } catch (SearchException invalid) {
                    errors.add(invalid);
                }
            });
        }
        if (errors.isEmpty()) {
            return List.copyOf(steps);
        }
        SearchException first = errors.getFirst();
        throw errors.size() == 1
                ? first
                : new SearchException(first.toFailure().toBuilder()
                        .addAllSuppressed(errors.stream()
                                .skip(1)
                                .map(SearchException::toFailure)
                                .toList())
                        .build());
    }

    /** @param definition the options of the processor */
    public ProcessorStep step(String type, @Nullable Object definition) {
        Map<String, @Nullable Object> values =
                switch (definition) {
                    case null ->
                        throw ProcessorOptions.error(
                                type, null, null, "the config of processor [" + type + "] cannot be null");
                    case Map<?, ?> map -> JsonMaps.cast(map);
                    case String source when type.equals("script") -> Map.of("source", source);
                    default ->
                        throw ProcessorOptions.error(
                                type,
                                null,
                                null,
                                "property isn't a map, but of type [" + Values.typeName(definition) + "]");
                };
        ProcessorOptions general = new ProcessorOptions(null, null, values);
        String tag = general.optionalText("tag");
        String description = general.optionalText("description");
        boolean ignoresFailure = general.flag("ignore_failure", false);
        Object when = general.optional("if");
        Operation.Factory factory = factories.get(type);
        if (factory == null) {
            throw ProcessorOptions.error(type, tag, null, "No processor type exists with name [" + type + "]");
        }
        List<@Nullable Object> handlers = general.optionalList("on_failure");
        List<ProcessorStep> onFailure = handlers == null ? List.of() : steps(handlers);
        if (handlers != null && onFailure.isEmpty()) {
            throw ProcessorOptions.error(type, tag, "on_failure", "processors list cannot be empty");
        }
        try {
            ProcessorOptions own = general.of(type, tag);
            Operation operation = factory.create(own);
            own.requireAllRead("processor [" + type + "]");
            return new ProcessorStep(
                    type,
                    tag,
                    description,
                    when == null ? null : condition(when),
                    operation,
                    ignoresFailure,
                    onFailure,
                    new OperationStats());
        } catch (SearchException error) {
            throw ProcessorOptions.located(error, type, tag);
        }
    }

    private Condition condition(Object definition) {
        Map<String, @Nullable Object> values =
                switch (definition) {
                    case String source -> Map.of("source", source);
                    case Map<?, ?> map -> JsonMaps.cast(map);
                    default ->
                        throw ProcessorOptions.error(
                                "conditional",
                                null,
                                "script",
                                "property isn't a map or string, but of type [" + Values.typeName(definition) + "]");
                };
        Script script = new ProcessorOptions(null, null, values).script(Script.Context.PROCESSOR_CONDITIONAL);
        var _ = scripts.compile(script);
        return new Condition(script, scripts);
    }
}
