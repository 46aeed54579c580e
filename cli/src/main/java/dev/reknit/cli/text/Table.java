package dev.reknit.cli.text;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** A text table with a header. Its columns are aligned, and separated by two spaces. */
public final class Table {
    private final List<List<String>> rows = new ArrayList<>();
    private final List<Boolean> numeric = new ArrayList<>();
    private final List<Integer> widths = new ArrayList<>();

    /** Creates a table. A column whose name begins with {@code >} is numeric, and is right-aligned. */
    public Table(String... columns) {
        List<String> header = new ArrayList<>();
        for (String each : columns) {
            boolean right = each.startsWith(">");
            numeric.add(right);
            widths.add(0);
            header.add(right ? each.substring(1) : each);
        }
        rows.add(header);
    }

    public void add(String... cells) {
        rows.add(List.of(cells));
    }

    /** Prints the rows that were added since the last time. Columns never get narrower. */
    public void print(PrintWriter out) {
        for (int column = 0; column < numeric.size(); column++) {
            int index = column;
            widths.set(
                    column,
                    rows.stream()
                            .mapToInt(each -> Texts.columns(each.get(index)))
                            .reduce(widths.get(column), Math::max));
        }
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int column = 0; column < row.size(); column++) {
                String blanks = " ".repeat(widths.get(column) - Texts.columns(row.get(column)));
                line.append(numeric.get(column) ? blanks + row.get(column) : row.get(column) + blanks)
                        .append("  ");
            }
            out.println(line.toString().stripTrailing());
        }
        rows.clear();
    }
}
