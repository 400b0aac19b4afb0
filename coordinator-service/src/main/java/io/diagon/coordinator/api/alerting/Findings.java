package io.diagon.coordinator.api.alerting;

import com.google.common.collect.Lists;
import io.diagon.coordinator.core.access.Secrets;
import io.diagon.coordinator.core.jobs.Outbox;
import io.diagon.dsl.json.Json;
import io.diagon.protocol.jobs.Delivery;
import io.diagon.script.Scripts;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The documents that one run of a document monitor has found. Their ids follow from the documents, so a repeated run
 * gives the same ones.
 */
record Findings(StoredMonitor stored, DocumentScan.Result scan, long millis, Secrets secrets) {
    /** The members of an alert that only templates get. */
    static final List<String> OF_TEMPLATES = List.of("associated_queries", "sample_documents");

    private List<DocumentInput.Query> queriesOf(BitSet numbers) {
        return numbers.stream()
                .mapToObj(((DocumentInput) stored.monitor().input()).queries()::get)
                .toList();
    }

    private Json queriesAsJson(DocumentScan.Finding finding) {
        return Json.array(Lists.transform(queriesOf(finding.queries()), DocumentInput.Query::json));
    }

    private String idOf(DocumentScan.Finding finding) {
        return secrets.idOf(stored.id(), finding.key());
    }

    private static String documentOf(DocumentScan.Finding finding) {
        return finding.id() + '|' + finding.index().getName();
    }

    private static Json listOf(String text) {
        return Json.array(List.of(Json.of(text)));
    }

    /** {@code ctx.results[0]}: the documents by the id of each query. */
    Map<String, @Nullable Object> byQuery() {
        Map<String, List<String>> documents = new LinkedHashMap<>();
        ((DocumentInput) stored.monitor().input())
                .queries()
                .forEach(query -> documents.put(query.id(), new ArrayList<>()));
        for (DocumentScan.Finding finding : scan.findings()) {
            queriesOf(finding.queries())
                    .forEach(query ->
                            Objects.requireNonNull(documents.get(query.id())).add(documentOf(finding)));
        }
        return new LinkedHashMap<>(documents);
    }

    List<Evaluation.Match> select(TermExpression condition, Scripts scripts) {
        Map<BitSet, Boolean> known = new HashMap<>();
        return scan.findings().stream()
                .filter(each -> known.computeIfAbsent(
                        each.queries(), numbers -> condition.holds(DocumentInput.termsOf(queriesOf(numbers)), scripts)))
                .map(this::match)
                .toList();
    }

    private Evaluation.Match match(DocumentScan.Finding finding) {
        Json sample = Json.of(finding.index().getName())
                .under("_index")
                .with("_id", Json.of(finding.id()))
                .with("_source", finding.source().isEmpty() ? null : Json.parse(finding.source()));
        Json members = listOf(idOf(finding))
                .under("finding_ids")
                .with("related_doc_ids", listOf(documentOf(finding)))
                .with("found_time", Json.of(millis))
                .with("associated_queries", queriesAsJson(finding))
                .with("sample_documents", Json.array(List.of(sample)));
        return new Evaluation.Match(idOf(finding), members.toBytes());
    }

    /** @param reader the principal of the user of the run */
    List<Delivery> records(String reader) {
        return scan.findings().stream()
                .map(finding -> Delivery.newBuilder()
                        .setKey(idOf(finding))
                        .setChannel(Outbox.RECORDS)
                        .setSubject(idOf(finding))
                        .setIsFinding(true)
                        .setVersion(1)
                        .setRecord(Json.of(idOf(finding))
                                .under("id")
                                .with("related_doc_ids", listOf(finding.id()))
                                .with("monitor_id", Json.of(stored.id()))
                                .with("monitor_name", Json.of(stored.monitor().name()))
                                .with("index", Json.of(finding.index().getName()))
                                .with("queries", queriesAsJson(finding))
                                .with("timestamp", Json.of(millis))
                                .with(AlertRecords.READER, Json.of(reader))
                                .toBytes())
                        .build())
                .toList();
    }
}
