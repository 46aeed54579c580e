package dev.reknit.benchmarks.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A table with a row for each case and a column for each contender. The baseline columns that are named in the
 * constructor come first, then Reknit's, then those of other libraries.
 */
final class Grid {
    private final Map<String, Map<String, String>> rows = new LinkedHashMap<>();
    private final List<String> limits;
    private final Set<String> columns = new LinkedHashSet<>();

    Grid(String... limits) {
        this.limits = List.of(limits);
    }

    /** Sets the text of a cell, unless the cell already has a text. */
    void put(String row, String column, String cell) {
        columns.add(column);
        rows.computeIfAbsent(row, any -> new LinkedHashMap<>()).putIfAbsent(column, cell);
    }

    boolean isEmpty() {
        return rows.isEmpty();
    }

    String markdown(String corner) {
        Set<String> ordered = new LinkedHashSet<>(limits);
        ordered.retainAll(columns);
        columns.stream().filter(each -> each.equals(Java.OURS)).forEach(ordered::add);
        columns.stream().filter(each -> each.startsWith(Java.OURS)).forEach(ordered::add);
        ordered.addAll(columns);
        StringBuilder table = new StringBuilder(Markdown.row(cells(corner, ordered)))
                .append("|---|")
                .append("--:|".repeat(ordered.size()))
                .append('\n');
        rows.forEach((title, cells) -> table.append(Markdown.row(cells(
                title,
                ordered.stream().map(each -> cells.getOrDefault(each, "")).toList()))));
        return table.toString();
    }

    private static Object[] cells(String first, Iterable<String> others) {
        List<Object> cells = new ArrayList<>(List.of(first));
        others.forEach(cells::add);
        return cells.toArray();
    }
}
