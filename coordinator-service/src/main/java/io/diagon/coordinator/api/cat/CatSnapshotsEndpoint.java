package io.diagon.coordinator.api.cat;

import io.diagon.cluster.Snapshots;
import io.diagon.coordinator.api.cat.CatTable.Cell;
import io.diagon.coordinator.api.cat.CatTable.Column;
import io.diagon.coordinator.api.snapshot.RepositoryClient;
import io.diagon.coordinator.core.access.Action;
import io.diagon.coordinator.http.Parameter;
import io.diagon.coordinator.http.RestEndpoint;
import io.diagon.coordinator.http.RestRequest;
import io.diagon.coordinator.http.RestResponse;
import io.diagon.coordinator.http.RestRoutes;
import io.diagon.protocol.snapshot.Snapshot;
import java.util.List;
import org.springframework.stereotype.Component;

/** {@code _cat/repositories} and {@code _cat/snapshots}. */
@Component
final class CatSnapshotsEndpoint implements RestEndpoint {
    private static final Parameter<List<String>> REPOSITORY = Parameter.list("repository");

    private static final List<Column> COLUMNS = List.of(
            Column.text("id", "snapshot", "unique snapshot"),
            Column.number("status", "s", "snapshot state"),
            Column.text("start_epoch", "ste,startEpoch", "start time in seconds since 1970-01-01 00:00:00"),
            Column.text("start_time", "sti,startTime", "start time in HH:MM:SS"),
            Column.text("end_epoch", "ete,endEpoch", "end time in seconds since 1970-01-01 00:00:00"),
            Column.text("end_time", "eti,endTime", "end time in HH:MM:SS"),
            Column.number("duration", "dur", "duration"),
            Column.number("indices", "i", "number of indices"),
            Column.number("successful_shards", "ss", "number of successful shards"),
            Column.number("failed_shards", "fs", "number of failed shards"),
            Column.number("total_shards", "ts", "number of total shards"),
            Column.text("reason", "r", "reason for failures").hidden());

    private final RepositoryClient repositories;

    CatSnapshotsEndpoint(RepositoryClient repositories) {
        this.repositories = repositories;
    }

    @Override
    public void register(RestRoutes routes) {
        routes.get("/_cat/repositories", Action.GET_REPOSITORY, this::repositories, CatResponse.PARAMETERS);
        for (String path : List.of("/_cat/snapshots", "/_cat/snapshots/{repository}")) {
            routes.get(
                    path,
                    Action.GET_SNAPSHOT,
                    this::snapshots,
                    CatResponse.PARAMETERS,
                    REPOSITORY,
                    Parameter.withoutEffect(
                            "ignore_unavailable", "The request names no snapshots that could be missing."));
        }
    }

    private RestResponse repositories(RestRequest request) {
        CatTable table = new CatTable(List.of(
                Column.text("id", "repoId", "unique repository id"), Column.number("type", "t", "repository type")));
        repositories
                .matching(List.of())
                .forEach(
                        repository -> table.add(List.of(Cell.of(repository.getName()), Cell.of(repository.getType()))));
        return CatResponse.of(request, table);
    }

    private RestResponse snapshots(RestRequest request) {
        CatTable table = new CatTable(COLUMNS);
        if (!request.get(CatResponse.HELP, false)) {
            repositories
                    .matching(request.list(REPOSITORY))
                    .forEach(repository -> repositories.headers(repository.getName()).stream()
                            .flatMap(header -> repositories.whole(repository.getName(), header).stream())
                            .forEach(snapshot -> table.add(row(snapshot))));
        }
        return CatResponse.of(request, table);
    }

    private static List<Cell> row(Snapshot snapshot) {
        long start = snapshot.getStartMillis();
        long end = snapshot.getEndMillis();
        return List.of(
                Cell.of(snapshot.getName()),
                Cell.of(snapshot.getState().name()),
                Cell.of(start / 1000),
                Cell.timeOfDay(start / 1000),
                Cell.of(end / 1000),
                Cell.timeOfDay(end / 1000),
                Cell.duration(Math.max(
                        0,
                        (snapshot.getState() == Snapshot.State.IN_PROGRESS ? System.currentTimeMillis() : end)
                                - start)),
                Cell.of(snapshot.getIndicesCount()),
                Cell.of(Snapshots.shards(snapshot)
                        .filter(shard -> !shard.getManifest().isEmpty())
                        .count()),
                Cell.of(Snapshots.shards(snapshot)
                        .filter(shard -> !shard.getFailure().isEmpty())
                        .count()),
                Cell.of(Snapshots.shards(snapshot).count()),
                Cell.of(snapshot.getReason()));
    }
}
