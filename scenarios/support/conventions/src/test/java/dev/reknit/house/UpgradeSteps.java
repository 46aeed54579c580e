package dev.reknit.house;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The deliberate breaks that {@code CHANGELOG.md} lists, each as a comment in the table row of its step. See
 * {@code docs/contribute/releasing.md}.
 */
final class UpgradeSteps {
    private static final Pattern BREAK = Pattern.compile("<!-- breaks (.+?) -->");

    /** A row with three cells, none of which is empty. */
    private static final Pattern STEP = Pattern.compile("(\\| *[^| ][^|]*){3}\\|");

    private final Set<String> listed = new TreeSet<>();
    private final List<String> withoutStep = new ArrayList<>();

    /** Reads the guide. Only the section of the given release has the steps that lead to this build. */
    UpgradeSteps(String guide, String release) {
        String heading = "";
        for (String line : guide.lines().toList()) {
            heading = line.startsWith("## ") ? line : heading;
            String visible =
                    BREAK.matcher(line).replaceAll("").replace("\\|", "").strip();
            boolean isStep = heading.equals("## From " + release)
                    && STEP.matcher(visible).matches();
            BREAK.matcher(line).results().forEach(each -> (isStep ? listed : withoutStep).add(each.group(1)));
        }
        withoutStep.replaceAll(each -> each + " is not in a row with a step under \"From " + release + "\"");
    }

    /**
     * Compares the list with the broken items, in both directions. japicmp does that for the items of the API.
     *
     * @param broken the failure of each item
     */
    List<String> differences(Map<String, String> broken) {
        List<String> differences = new ArrayList<>(withoutStep);
        broken.forEach((item, failure) -> {
            if (!listed.contains(item)) {
                differences.add("restore it, or add <!-- breaks " + item + " --> to its upgrade step: " + failure);
            }
        });
        listed.stream()
                .filter(each -> !each.startsWith("api ") && !broken.containsKey(each))
                .forEach(each -> differences.add(each + " is listed, but is not broken"));
        return differences;
    }
}
