package io.diagon.monitoring;

import io.diagon.testing.Repository;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A Grafana dashboard of the chart. */
record Dashboard(String file, JsonNode json) {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    /** All dashboards, with the overview first. */
    static List<Dashboard> all() {
        return Repository.files(Repository.CHART.resolve("dashboards"), ".json").stream()
                .map(Dashboard::read)
                .sorted(Comparator.comparing(board -> !board.file().equals("overview.json")))
                .toList();
    }

    private static Dashboard read(Path file) {
        return new Dashboard(file.getFileName().toString(), JSON.readTree(Repository.read(file)));
    }

    String title() {
        return json.get("title").asString();
    }

    List<Panel> panels() {
        List<Panel> panels = new ArrayList<>();
        json.get("panels").forEach(panel -> panels.add(new Panel(this, panel)));
        return panels;
    }

    /** All panels but the row titles. */
    List<Panel> charts() {
        return panels().stream().filter(panel -> !panel.type().equals("row")).toList();
    }

    @Override
    public String toString() {
        return file;
    }

    /** A panel and its queries. */
    record Panel(Dashboard dashboard, JsonNode json) {
        /** @param legend format of the series' names */
        record Target(String expression, String legend, boolean instant) {}

        int id() {
            return json.get("id").asInt();
        }

        String type() {
            return json.get("type").asString();
        }

        String title() {
            return json.get("title").asString();
        }

        String unit() {
            return json.at("/fieldConfig/defaults/unit").asString("");
        }

        List<Target> targets() {
            List<Target> targets = new ArrayList<>();
            json.at("/targets")
                    .forEach(target -> targets.add(new Target(
                            target.get("expr").asString(),
                            target.path("legendFormat").asString(""),
                            target.path("instant").asBoolean(false))));
            return targets;
        }

        boolean overlaps(Panel other) {
            return left() < other.left() + other.width()
                    && other.left() < left() + width()
                    && top() < other.top() + other.height()
                    && other.top() < top() + height();
        }

        int left() {
            return json.at("/gridPos/x").asInt();
        }

        int top() {
            return json.at("/gridPos/y").asInt();
        }

        int width() {
            return json.at("/gridPos/w").asInt();
        }

        int height() {
            return json.at("/gridPos/h").asInt();
        }

        @Override
        public String toString() {
            return dashboard + ": " + title();
        }
    }
}
