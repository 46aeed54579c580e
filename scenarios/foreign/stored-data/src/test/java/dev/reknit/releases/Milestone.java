package dev.reknit.releases;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A line of {@code api/releases.txt}. */
record Milestone(int number, String commit, int storeFormat) {
    static final Path CHECKOUT = Path.of("../../..");

    private static final Pattern LINE = Pattern.compile("(\\d+) +([0-9a-f]{7,}) +(\\d+)");

    static List<Milestone> all() throws IOException {
        List<Milestone> all = new ArrayList<>();
        for (String line : Files.readAllLines(CHECKOUT.resolve("api/releases.txt"))) {
            Matcher columns = LINE.matcher(line);
            if (columns.matches()) {
                all.add(new Milestone(
                        Integer.parseInt(columns.group(1)), columns.group(2), Integer.parseInt(columns.group(3))));
            } else if (!line.startsWith("#")) {
                throw new IOException("api/releases.txt: expected 'NUMBER COMMIT FORMAT', but found: " + line);
            }
        }
        return all;
    }

    String version() {
        return "0.1.0-M" + number;
    }
}
