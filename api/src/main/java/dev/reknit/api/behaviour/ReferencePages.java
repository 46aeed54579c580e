package dev.reknit.api.behaviour;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The properties, commands, defaults and limits in the manual of a checkout. The {@code ReferenceTest} of each checkout
 * compares these tables with its code, so comparing two manuals compares two releases, without their private names.
 */
final class ReferencePages {
    private static final Pattern NAME = Pattern.compile("`([^` ]+)[^`]*`");
    private static final String NAMED_SECTIONS = "Stores|Backups|Log shipping|Locks|Process|Databases|Commands";

    private final Set<String> entries = new TreeSet<>();
    private final Map<String, Long> limits = new TreeMap<>();

    ReferencePages(Path checkout) throws IOException {
        for (String page : List.of("properties.md", "cli.md", "limits.md")) {
            String section = "";
            for (String line : Files.readAllLines(find(checkout, page))) {
                if (line.startsWith("## ")) {
                    section = line.substring(3);
                } else if (line.startsWith("| ")) {
                    addRow(page, section, line.substring(2).split(" ?\\| ?", -1));
                }
            }
        }
    }

    /** Up to 0.1.0-M10, these pages are at the top of the manual. */
    private static Path find(Path checkout, String page) {
        Path file = checkout.resolve("docs/reference").resolve(page);
        return Files.exists(file) ? file : checkout.resolve("docs").resolve(page);
    }

    private void addRow(String page, String section, String[] cells) {
        if (page.equals("limits.md")) {
            if (cells[1].matches("[\\d,]+")) {
                limits.put(cells[0], Long.parseLong(cells[1].replace(",", "")));
            }
        } else if (section.matches(NAMED_SECTIONS)) {
            NAME.matcher(cells[0]).results().forEach(each -> entries.add(each.group(1) + " under " + section));
        } else if (section.equals("Attributes of the state annotations") && cells[0].startsWith("`")) {
            entries.add(cells[0] + (cells[2].startsWith("`") ? " with the default " + cells[2] : " without a default"));
        }
    }

    /** Returns a message for each entry that a later manual lacks, and for each limit that it has lowered. */
    List<String> lostIn(ReferencePages later) {
        List<String> lost = new ArrayList<>();
        entries.stream()
                .filter(each -> !later.entries.contains(each))
                .forEach(each -> lost.add("The manual no longer lists " + each + "."));
        limits.forEach((quantity, limit) -> {
            if (later.limits.getOrDefault(quantity, limit) < limit) {
                lost.add("The limit of " + quantity + " is now below " + limit + ".");
            }
        });
        return lost;
    }
}
