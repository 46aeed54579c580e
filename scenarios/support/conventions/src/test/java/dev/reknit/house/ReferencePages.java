package dev.reknit.house;

import dev.reknit.house.House.Source;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The properties, commands, defaults and limits of a manual. The {@code ReferenceTest} of each release compares these
 * tables with its code, so comparing two manuals compares two releases.
 */
final class ReferencePages {
    private static final Pattern NAME = Pattern.compile("`([^` ]+)[^`]*`");

    /** The start of an item's name, for each section whose tables list names. */
    private static final Map<String, String> SECTIONS = Map.of(
            "Process", "property ",
            "Declarations", "property ",
            "Stores", "property ",
            "Backups", "property backup.",
            "Log shipping", "property ship.",
            "Workflows", "property workflows.",
            "Locks", "property locks.",
            "Databases", "property jdbc.",
            "Commands", "command ");

    /** The items, each with its default if it is an attribute. */
    private final Map<String, String> items = new TreeMap<>();

    private final Map<String, Long> limits = new TreeMap<>();

    ReferencePages(List<Source> manual) {
        for (Source page : manual) {
            if (page.path().matches("docs/reference/(properties|cli|limits)\\.md")) {
                String section = "";
                for (String line : page.lines()) {
                    if (line.startsWith("## ")) {
                        section = line.substring(3);
                    } else if (line.startsWith("| ")) {
                        addRow(page.name(), section, line.substring(2).split(" ?\\| ?", -1));
                    }
                }
            }
        }
    }

    private void addRow(String page, String section, String[] cells) {
        if (page.equals("limits.md")) {
            if (cells[1].matches("[\\d,]+")) {
                limits.put("limit " + cells[0], Long.parseLong(cells[1].replace(",", "")));
            }
        } else if (SECTIONS.containsKey(section)) {
            NAME.matcher(cells[0]).results().forEach(each -> items.put(SECTIONS.get(section) + each.group(1), ""));
        } else if (section.equals("Attributes of the state annotations") && cells[0].startsWith("`")) {
            items.put("default " + cells[0].replace("`", ""), cells[2].startsWith("`") ? cells[2] : "");
        }
    }

    /** Returns the items that a later manual lacks, whose default it has changed or whose limit it has lowered. */
    Map<String, String> brokenIn(ReferencePages later) {
        Map<String, String> broken = new TreeMap<>();
        items.forEach((item, value) -> {
            if (!later.items.containsKey(item)) {
                broken.put(item, "the manual no longer lists it");
            } else if (!later.items.get(item).equals(value)) {
                broken.put(item, "was " + value + ", and is " + later.items.get(item));
            }
        });
        limits.forEach((item, limit) -> {
            if (later.limits.getOrDefault(item, limit) < limit) {
                broken.put(item, "was " + limit + ", and is " + later.limits.get(item));
            }
        });
        return broken;
    }
}
