package dev.reknit.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** A page of the manual, or one of its sections. */
record Page(String text) {
    static final Path ROOT = Path.of("..", "..", "..");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    static Page of(String name) {
        try {
            return new Page(
                    String.join("\n", Files.readAllLines(ROOT.resolve("docs").resolve(name))) + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a second-level section with its subsections. */
    Page section(String heading) {
        int start = text.indexOf("\n## " + heading + "\n");
        assertThat(start).as("the heading %s", heading).isNotNegative();
        int end = text.indexOf("\n## ", start + 1);
        return new Page(text.substring(start, end < 0 ? text.length() : end));
    }

    /** Returns the cells of all table rows. */
    List<List<String>> rows() {
        return text.lines()
                .filter(each -> each.startsWith("| "))
                .map(each -> List.of(each.substring(2).split(" ?\\| ?", -1)))
                .toList();
    }

    /** Returns the distinct code spans in the first column of all tables. */
    List<String> names() {
        return rows().stream()
                .flatMap(row -> CODE.matcher(row.get(0)).results())
                .map(each -> each.group(1))
                .distinct()
                .toList();
    }
}
