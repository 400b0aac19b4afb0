package io.diagon.migration.destination;

import io.diagon.client.Document;
import io.diagon.client.Response;
import io.diagon.migration.metadata.Kind;
import io.diagon.migration.metadata.MigrationFailure;
import io.diagon.migration.source.Sources;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.core.io.JsonStringEncoder;
import tools.jackson.databind.JsonNode;

/**
 * Writes documents to one index of Diagon, with their ids, routings and versions. A repeated write has no effect. The
 * operations between two flushes are for different documents. One thread uses it.
 */
public final class BulkWriter {
    private static final int MAX_BYTES = 4 << 20;
    private static final int MAX_OPERATIONS = 5000;
    private static final int MAX_PRINTED_REJECTIONS = 10;
    private static final AtomicLong REJECTIONS = new AtomicLong();

    /** A document without a source is a deletion. */
    private final List<Document> pending = new ArrayList<>();

    /** The documents that Diagon has rejected in this flush. */
    private final List<Document> outdated = new ArrayList<>();

    private final Target target;
    private final String index;
    private final Runnable beforeFlush;
    private long pendingBytes;
    private long created;
    private long rejected;

    public BulkWriter(Target target, String index) {
        this(target, index, () -> {});
    }

    /** @param beforeFlush makes durable what must be so before these documents */
    public BulkWriter(Target target, String index, Runnable beforeFlush) {
        this.beforeFlush = beforeFlush;
        this.target = target;
        this.index = index;
    }

    /** Returns the document with its source as it is sent. A negative version is not sent. */
    public Document index(Document document) {
        if (document.source().length == 0) {
            throw new MigrationFailure("the document [" + document.id() + "] of [" + index + "] has no _source");
        }
        Document line = new Document(
                index,
                document.id(),
                document.routing(),
                document.version(),
                document.seqNo(),
                Sources.toLine(document.source()));
        add(line);
        return line;
    }

    /** Queues a deletion by id and routing, without a version check. It flushes first if the batch is full. */
    public void delete(Document document) {
        add(deletion(document));
    }

    private Document deletion(Document document) {
        return new Document(index, document.id(), document.routing(), -1, -1, new byte[0]);
    }

    private void add(Document operation) {
        if (pendingBytes + operation.source().length > MAX_BYTES || pending.size() == MAX_OPERATIONS) {
            flush();
        }
        pending.add(operation);
        pendingBytes += operation.source().length;
    }

    /** Returns when Diagon has acknowledged or rejected all operations. */
    public void flush() {
        beforeFlush.run();
        // The old cluster is right. It has a lower version if it has deleted the document and created it again.
        List<Document> conflicts = write(pending);
        write(conflicts.stream().map(this::deletion).toList());
        write(conflicts).forEach(document -> reject(document, "Diagon has a higher version"));
        // An earlier version would hide the rejection from the comparison of counts.
        write(outdated.stream().map(this::deletion).toList());
        outdated.clear();
        pending.clear();
        pendingBytes = 0;
    }

    /** The number of documents that were new in Diagon. */
    public long created() {
        return created;
    }

    /** The number of operations that Diagon has rejected, over all flushes of this writer. */
    public long rejected() {
        return rejected;
    }

    /** Returns the documents with a version conflict. */
    private List<Document> write(List<Document> operations) {
        List<Document> conflicts = new ArrayList<>();
        List<Document> open = new ArrayList<>(operations);
        String reason = open.isEmpty()
                ? ""
                : target.diagon().retries().until(() -> attempt(open, conflicts), _ -> open.isEmpty());
        if (!open.isEmpty()) {
            throw new MigrationFailure("Diagon does not take documents of [" + index + "]: " + reason);
        }
        return conflicts;
    }

    /** Leaves the documents in {@code open} that need another attempt, and returns the reason of the last one. */
    private String attempt(List<Document> open, List<Document> conflicts) {
        JsonNode items = target.diagon()
                .call(
                        "POST",
                        Kind.INDEX.path(index) + "/_bulk?pipeline=_none&filter_path=items.*.status,items.*.error",
                        body(open))
                .path("items");
        List<Document> again = new ArrayList<>();
        String reason = "";
        for (int i = 0; i < open.size(); i++) {
            JsonNode item = items.required(i).values().iterator().next();
            int status = item.path("status").asInt();
            if (!item.has("error")) {
                created += status == 201 ? 1 : 0;
            } else if (status == 409) {
                conflicts.add(open.get(i));
            } else if (status == 400 && !item.at("/error/type").asString("").equals("index_closed_exception")) {
                reject(open.get(i), Response.reason(item.path("error")));
                if (open.get(i).source().length > 0) {
                    outdated.add(open.get(i));
                }
            } else {
                again.add(open.get(i));
                reason = Response.reason(item.path("error"));
                if (status == 403) {
                    throw new MigrationFailure("Diagon refuses writes to [" + index + "]: " + reason);
                }
            }
        }
        open.clear();
        open.addAll(again);
        return reason;
    }

    private static byte[] body(List<Document> operations) {
        ByteArrayOutputStream body = new ByteArrayOutputStream(
                operations.stream().mapToInt(each -> each.source().length + 128).sum());
        for (Document operation : operations) {
            boolean isDeletion = operation.source().length == 0;
            StringBuilder action = new StringBuilder(isDeletion ? "{\"delete\":{\"_id\":\"" : "{\"index\":{\"_id\":\"");
            JsonStringEncoder.getInstance().quoteAsString(operation.id(), action);
            if (!operation.routing().isEmpty()) {
                JsonStringEncoder.getInstance().quoteAsString(operation.routing(), action.append("\",\"routing\":\""));
            }
            action.append('"');
            if (operation.version() >= 0) {
                action.append(",\"version_type\":\"external_gte\",\"version\":").append(operation.version());
            }
            body.writeBytes(action.append("}}\n").toString().getBytes(StandardCharsets.UTF_8));
            if (!isDeletion) {
                body.writeBytes(operation.source());
                body.write('\n');
            }
        }
        return body.toByteArray();
    }

    private void reject(Document document, String reason) {
        rejected++;
        Path file = target.journal().sibling(".rejected");
        if (REJECTIONS.incrementAndGet() <= MAX_PRINTED_REJECTIONS) {
            System.out.printf(
                    "Diagon rejects the document [%s] of [%s]: %s. %s lists all such documents.%n",
                    document.id(), index, reason, file);
        }
        Object line = Map.of("index", index, "id", document.id(), "routing", document.routing(), "reason", reason);
        try {
            Files.writeString(
                    file,
                    Response.JSON.writeValueAsString(line) + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
