package io.diagon.benchmarks.scale;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** An SVG with one panel for each class: its speed-up by the number of data nodes, beside the ideal one. */
final class SpeedUpPlot {
    private static final int COLUMNS = 4;
    private static final int PANEL_WIDTH = 220;
    private static final int PANEL_HEIGHT = 190;
    private static final int AXIS_WIDTH = 170;
    private static final int AXIS_HEIGHT = 120;

    private final List<Integer> nodes;
    private final List<String> panels = new ArrayList<>();

    SpeedUpPlot(List<Integer> nodes) {
        this.nodes = nodes;
    }

    /** @param speedUps one for each number of nodes */
    void add(String name, List<Double> speedUps) {
        double top = Math.max(nodes.getLast(), Collections.max(speedUps));
        StringBuilder line = new StringBuilder();
        StringBuilder labels = new StringBuilder();
        for (int i = 0; i < nodes.size(); i++) {
            int x = AXIS_WIDTH * nodes.get(i) / nodes.getLast();
            long y = -Math.round(AXIS_HEIGHT * speedUps.get(i) / top);
            line.append(x).append(',').append(y).append(' ');
            labels.append(String.format(Locale.ROOT, """
                    <text x="%1$d" y="15">%2$d</text><text x="%1$d" y="%3$d" dy="-7" fill="#1565c0">%4$.1f</text>
                    """, x, nodes.get(i), y, speedUps.get(i)));
        }
        panels.add(String.format(
                Locale.ROOT,
                """
                <g transform="translate(%1$d %2$d)">
                <text y="-%4$d" dy="-22" text-anchor="start" font-weight="bold">%5$s</text>
                <path d="M0 -%4$dV0H%3$d" fill="none" stroke="#555"/>
                <path d="M0 0L%3$d -%6$.0f" stroke="#aaa" stroke-dasharray="4"/>
                <polyline points="%7$s" fill="none" stroke="#1565c0" stroke-width="2"/>
                %8$s</g>
                """,
                panels.size() % COLUMNS * PANEL_WIDTH + 20,
                (panels.size() / COLUMNS + 1) * PANEL_HEIGHT,
                AXIS_WIDTH,
                AXIS_HEIGHT,
                name,
                AXIS_HEIGHT * nodes.getLast() / top,
                line,
                labels));
    }

    void write(Path file) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.writeString(
                file,
                String.format(
                        Locale.ROOT,
                        """
                <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" font-family="sans-serif" font-size="12" \
                text-anchor="middle">
                <rect width="100%%" height="100%%" fill="white"/>
                <text x="50%%" y="18">Speed-up by the number of data nodes. The dashed line is the ideal.</text>
                %s</svg>
                """,
                        COLUMNS * PANEL_WIDTH,
                        Math.ceilDiv(panels.size(), COLUMNS) * PANEL_HEIGHT + 30,
                        String.join("", panels)));
    }
}
