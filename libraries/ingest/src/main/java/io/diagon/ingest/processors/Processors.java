package io.diagon.ingest.processors;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.ingest.document.FieldPath;
import io.diagon.ingest.document.IngestDocument;
import io.diagon.ingest.pipeline.FieldName;
import io.diagon.ingest.pipeline.Operation;
import io.diagon.ingest.pipeline.Pipeline;
import io.diagon.ingest.pipeline.PipelineCall;
import io.diagon.ingest.pipeline.PipelineParser;
import io.diagon.ingest.pipeline.ProcessorOptions;
import io.diagon.protocol.script.Script;
import io.diagon.script.Scripts;
import io.diagon.script.wasm.WasmCall;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** All types of processors. */
public final class Processors {
    private Processors() {}

    /**
     * The parser of pipelines with these types.
     *
     * @param pipelines finds a pipeline by its id, for processors that call it
     */
    public static PipelineParser parser(
            Function<String, @Nullable Pipeline> pipelines,
            Scripts scripts,
            TextEmbedder embeddings,
            ProcessorFiles files) {
        Map<String, Operation.Factory> factories = new TreeMap<>();
        PipelineParser parser = new PipelineParser(factories, scripts);
        factories.put("acl_routing", RoutingOperations::byAccess);
        factories.put("append", FieldOperations::append);
        factories.put("attachment", new Attachments(files.attachmentModule())::parse);
        factories.put("bytes", TextOperations::bytes);
        factories.put("community_id", CommunityId::new);
        factories.put("convert", ValueOperations::convert);
        factories.put("copy", FieldOperations::copy);
        factories.put("csv", CsvLine::new);
        factories.put("date", DateOperations::date);
        factories.put("date_index_name", DateOperations::dateIndexName);
        factories.put("dissect", Patterns::dissect);
        factories.put("dot_expander", FieldOperations::expandDots);
        factories.put("drop", options -> IngestDocument::drop);
        factories.put("fail", Processors::fail);
        factories.put("fingerprint", Fingerprint::new);
        factories.put("foreach", options -> ListOperations.forEach(options, parser));
        factories.put("geoip", new GeoIp(files.geoipDirectory())::parse);
        factories.put("grok", Patterns::grok);
        factories.put("gsub", TextOperations::replace);
        factories.put("hierarchical_routing", RoutingOperations::byHierarchy);
        factories.put("html_strip", TextOperations::stripHtml);
        factories.put("join", ListOperations::join);
        factories.put("json", ValueOperations::json);
        factories.put("kv", KeyValues::new);
        factories.put("lowercase", TextOperations::lowercase);
        factories.put("pipeline", options -> new PipelineCall(options.field("name"), pipelines));
        factories.put("remove", RemoveOperations::remove);
        factories.put("remove_by_pattern", RemoveOperations::removeByPattern);
        factories.put("rename", FieldOperations::rename);
        factories.put("script", options -> script(options, scripts));
        factories.put("set", FieldOperations::set);
        factories.put("sort", ListOperations::sort);
        factories.put("split", ListOperations::split);
        factories.put("split_to_fields", ListOperations::splitToFields);
        factories.put("temporal_routing", RoutingOperations::byTime);
        factories.put("text_chunking", TextChunking::new);
        factories.put("text_embedding", options -> new TextEmbedding(options, embeddings));
        factories.put("trim", TextOperations::trim);
        factories.put("udf", options -> udf(options, scripts));
        factories.put("uppercase", TextOperations::uppercase);
        factories.put("urldecode", TextOperations::decodeUrl);
        factories.put("user_agent", new UserAgents(files.userAgentDirectory())::parse);
        return parser;
    }

    private static Operation fail(ProcessorOptions options) {
        FieldName message = options.field("message");
        return document -> {
            throw new SearchException(ErrorCode.FAIL_PROCESSOR, message.render(document));
        };
    }

    /** The script changes a copy, so that nothing has changed if it fails. */
    private static Operation script(ProcessorOptions options, Scripts scripts) {
        Script script = options.script(Script.Context.INGEST);
        var _ = scripts.compile(script);
        return document -> {
            Map<String, @Nullable Object> fields =
                    scripts.change(script, document.copy().fields());
            document.fields().clear();
            document.fields().putAll(fields);
        };
    }

    /** Each document gets a new instance of the module, so that its result does not depend on other documents. */
    private static Operation udf(ProcessorOptions options, Scripts scripts) {
        Script function = Script.newBuilder().setUdf(options.text("name")).build();
        Map<String, @Nullable Object> parameters =
                Objects.requireNonNullElse(options.optionalMap("parameters"), Map.of());
        FieldPath target = FieldPath.parse(options.text("target_field"));
        boolean ignoresMissing = options.flag("ignore_missing", false);
        var _ = scripts.function(function).signature().bind(parameters);
        return document -> {
            Object result = new WasmCall(scripts.function(function), parameters).evaluate(document::valueOrNull);
            if (result != null) {
                document.set(target, result);
            } else if (!ignoresMissing) {
                throw SearchException.invalid("the document lacks a field of function [" + function.getUdf() + "]");
            }
        };
    }
}
