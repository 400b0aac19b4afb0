package io.diagon.coordinator.api.cat;

import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.index.Wildcards;
import io.diagon.memory.RequestScope;
import io.diagon.text.HumanReadable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;

/** The table of a {@code _cat} response: all its columns and rows, before the request selects and sorts them. */
final class CatTable {
    private static final long CELL_BYTES = 96;

    /**
     * A column of a table.
     *
     * @param aliases shorter names that a request can also use
     * @param alignedRight whether the text is aligned to the right
     * @param shownByDefault whether the column is shown if the request does not select columns
     */
    record Column(String name, List<String> aliases, boolean alignedRight, boolean shownByDefault, String description) {
        /** @param aliases joined by commas */
        static Column text(String name, String aliases, String description) {
            return new Column(name, split(aliases), false, true, description);
        }

        /** @param aliases joined by commas */
        static Column number(String name, String aliases, String description) {
            return new Column(name, split(aliases), true, true, description);
        }

        Column hidden() {
            return new Column(name, aliases, alignedRight, false, description);
        }

        private static List<String> split(String aliases) {
            return aliases.isEmpty() ? List.of() : List.of(aliases.split(",", -1));
        }

        boolean isCalled(String other) {
            return name.equals(other) || aliases.contains(other);
        }
    }

    /**
     * A value in a table.
     *
     * @param sortKey the number that the cell is sorted by; NaN if it is sorted by its text
     */
    record Cell(String text, double sortKey, Unit unit) implements Comparable<Cell> {
        /** The unit of the sort key. */
        enum Unit {
            NONE,
            BYTES,
            MILLIS
        }

        static final Cell EMPTY = new Cell("", Double.NaN);

        /** An empty text in JSON, where {@link #EMPTY} is null. */
        static final Cell BLANK = new Cell("", 0);

        Cell(String text, double sortKey) {
            this(text, sortKey, Unit.NONE);
        }

        static Cell of(String text) {
            return new Cell(text, Double.NaN);
        }

        static Cell of(long number) {
            return new Cell(Long.toString(number), number);
        }

        static Cell bytes(long bytes) {
            return new Cell(HumanReadable.bytes(bytes), bytes, Unit.BYTES);
        }

        static Cell duration(long millis) {
            return new Cell(HumanReadable.duration(millis), millis, Unit.MILLIS);
        }

        /** The sum of two integers with the same unit. */
        Cell plus(Cell other) {
            long sum = (long) (sortKey + other.sortKey);
            return switch (unit) {
                case NONE -> of(sum);
                case BYTES -> bytes(sum);
                case MILLIS -> duration(sum);
            };
        }

        static Cell time(long millis) {
            return millis == 0 ? EMPTY : of(HumanReadable.time(millis));
        }

        /** Returns 100 % if the whole is empty. */
        static Cell percent(long part, long whole) {
            double percent = whole <= 0 ? 100 : 100.0 * part / whole;
            return new Cell(String.format(Locale.ROOT, "%.1f%%", percent), percent);
        }

        private Cell inUnits(String bytes, String time) {
            return switch (unit) {
                case NONE -> this;
                case BYTES -> new Cell(HumanReadable.bytes((long) sortKey, bytes), sortKey);
                case MILLIS -> new Cell(HumanReadable.duration((long) sortKey, time), sortKey);
            };
        }

        /** The time of day in UTC. */
        static Cell timeOfDay(long epochSecond) {
            long second = Math.floorMod(epochSecond, 86_400L);
            return of(String.format(Locale.ROOT, "%02d:%02d:%02d", second / 3600, second / 60 % 60, second % 60));
        }

        @Override
        public int compareTo(Cell other) {
            boolean numbers = !Double.isNaN(sortKey) && !Double.isNaN(other.sortKey);
            return numbers ? Double.compare(sortKey, other.sortKey) : text.compareTo(other.text);
        }
    }

    /**
     * A column that the response shows.
     *
     * @param header the name or the alias that the request used
     */
    record SelectedColumn(int position, String header) {}

    private final List<Column> columns;
    private final boolean withPrimaries;
    private final List<List<Cell>> rows = new ArrayList<>();

    CatTable(List<Column> columns) {
        this(columns, false);
    }

    /** @param withPrimaries whether a request that names a column also gets the column with the prefix {@code pri.} */
    CatTable(List<Column> columns, boolean withPrimaries) {
        this.withPrimaries = withPrimaries;
        this.columns = List.copyOf(columns);
    }

    /** @param row one cell for each column, in the order of the columns */
    void add(List<Cell> row) {
        if (row.size() != columns.size()) {
            throw new IllegalArgumentException("a row of " + row.size() + " cells for " + columns.size() + " columns");
        }
        RequestScope.current().spend(CELL_BYTES * row.size());
        rows.add(List.copyOf(row));
    }

    /** Writes sizes and durations as whole numbers in these units. An empty unit keeps the most readable one. */
    void setUnits(String bytes, String time) {
        rows.replaceAll(
                row -> row.stream().map(cell -> cell.inUnits(bytes, time)).toList());
    }

    /** @param names column names, aliases or patterns; empty for the default columns */
    List<SelectedColumn> select(List<String> names) {
        Set<SelectedColumn> selected = new LinkedHashSet<>();
        if (names.isEmpty()) {
            for (int i = 0; i < columns.size(); i++) {
                if (columns.get(i).shownByDefault()) {
                    selected.add(new SelectedColumn(i, columns.get(i).name()));
                }
            }
        }
        for (String name : names) {
            for (int i = 0; i < columns.size(); i++) {
                Column column = columns.get(i);
                if (Wildcards.isPattern(name) ? Wildcards.matches(name, column.name()) : column.isCalled(name)) {
                    selected.add(new SelectedColumn(i, Wildcards.isPattern(name) ? column.name() : name));
                }
                if (withPrimaries && column.isCalled(name)) {
                    position("pri." + column.name())
                            .ifPresent(primaries -> selected.add(new SelectedColumn(primaries, "pri." + name)));
                }
            }
        }
        return List.copyOf(selected);
    }

    /**
     * @param keys column names, with {@code :desc} for descending order. Later keys order rows that are equal by the
     *     earlier ones.
     */
    void sort(List<String> keys) {
        Comparator<List<Cell>> order = (_, _) -> 0;
        BitSet used = new BitSet();
        for (String key : keys) {
            int colon = key.lastIndexOf(':');
            String name = colon < 0 ? key : key.substring(0, colon);
            int position = position(name)
                    .orElseThrow(() -> new SearchException(
                            ErrorCode.UNSUPPORTED_OPERATION, "Unable to sort by unknown sort key `" + name + "`"));
            Comparator<List<Cell>> byColumn = Comparator.comparing(row -> row.get(position));
            byColumn = colon >= 0 && key.substring(colon + 1).equals("desc") ? byColumn.reversed() : byColumn;
            order = used.get(position) ? order : order.thenComparing(byColumn);
            used.set(position);
        }
        rows.sort(order);
    }

    List<List<Cell>> rows() {
        return rows;
    }

    private OptionalInt position(String name) {
        return IntStream.range(0, columns.size())
                .filter(i -> columns.get(i).isCalled(name))
                .findFirst();
    }

    List<Column> columns() {
        return columns;
    }
}
