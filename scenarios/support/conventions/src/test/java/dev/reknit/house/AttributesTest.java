package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.InUnit;
import dev.reknit.house.House.Source;
import dev.reknit.preset.Resilient;
import java.lang.annotation.Annotation;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The attribute tables on the policy pages list all attributes of the annotations, with their defaults. */
class AttributesTest {
    private static final Pattern PAGES = Pattern.compile("docs/(policies/.*|reference/.*|redundancy\\.md)");
    private static final Pattern TITLE = Pattern.compile("# `@(\\w+)`.*");
    private static final String TABLE = "| attribute | default |";
    private static final Pattern NAME = Pattern.compile("`(\\w+)`");
    private static final Map<ChronoUnit, String> UNITS =
            Map.of(ChronoUnit.MILLIS, "ms", ChronoUnit.SECONDS, "s", ChronoUnit.MINUTES, "minutes");

    @Test
    void tables_haveAllAttributesWithTheirDefaults() throws ReflectiveOperationException {
        List<String> wrong = new ArrayList<>();
        Set<String> checked = new HashSet<>();
        for (Source page : House.sources(".md")) {
            Matcher title = TITLE.matcher(page.lines().get(0));
            if (PAGES.matcher(page.path()).matches()
                    && title.matches()
                    && page.text().contains(TABLE)) {
                checked.add(title.group(1));
                Class<?> annotation = title.group(1).equals("Resilient")
                        ? Resilient.class
                        : Class.forName("dev.reknit." + title.group(1));
                check(page, annotation.asSubclass(Annotation.class), wrong);
            }
        }
        assertThat(checked)
                .contains("Retry", "Timeout", "CircuitBreaker", "RateLimit", "Bulkhead")
                .contains("Hedge", "Fallback", "Classify", "Redundant");
        assertThat(wrong).isEmpty();
    }

    private static void check(Source page, Class<? extends Annotation> annotation, List<String> wrong)
            throws ReflectiveOperationException {
        Set<String> missing = new HashSet<>();
        Map<String, Method> attributes = new HashMap<>();
        for (Method each : annotation.getDeclaredMethods()) {
            attributes.put(each.getName(), each);
            missing.add(each.getName());
        }
        boolean inTable = false;
        for (String line : page.lines()) {
            inTable = line.startsWith(TABLE) || inTable && line.startsWith("|");
            String[] cells = line.split(" *\\| *");
            if (!inTable || !cells[1].startsWith("`")) {
                continue;
            }
            List<String> names =
                    NAME.matcher(cells[1]).results().map(each -> each.group(1)).toList();
            missing.removeAll(names);
            if (!attributes.keySet().containsAll(names)) {
                wrong.add(page.path() + ": @" + annotation.getSimpleName() + " has not all of " + cells[1]);
            } else if (!cells[2].isEmpty() && !hasDefaults(cells[2], names, attributes)) {
                wrong.add(page.path() + ": " + cells[1] + " is not " + cells[2] + " by default");
            }
        }
        missing.forEach(each -> wrong.add(page.path() + " lacks " + each));
    }

    /**
     * Expects one value for each attribute. A number is shown with the attribute's own unit, in which users write other
     * values too.
     */
    private static boolean hasDefaults(String told, List<String> names, Map<String, Method> attributes)
            throws ReflectiveOperationException {
        List<String> own =
                names.stream().filter(each -> !isUnit(attributes, each)).toList();
        List<String> defaults = new ArrayList<>();
        for (String each : own) {
            Method attribute = attributes.get(each);
            InUnit unit = attribute.getAnnotation(InUnit.class);
            String number = text(attribute.getDefaultValue());
            defaults.add(
                    unit == null || !names.contains(unit.value())
                            ? number
                            : number + " "
                                    + UNITS.get(attributes.get(unit.value()).getDefaultValue()));
        }
        return told.replaceAll("(\\d),(\\d)", "$1$2")
                .replaceAll(" \\(off\\)|`|\\.0\\b", "")
                .equals(String.join(", ", defaults));
    }

    private static boolean isUnit(Map<String, Method> attributes, String name) {
        return attributes.get(name).getReturnType() == ChronoUnit.class;
    }

    private static String text(Object value) {
        if (value.getClass().isArray()) {
            return Array.getLength(value) == 0 ? "none" : text(Array.get(value, 0));
        }
        if (value instanceof Class<?> type) {
            return type.getSimpleName().equals("None") ? "none" : type.getSimpleName();
        }
        String text = value.toString().replaceAll("\\.0$", "");
        return text.isEmpty() ? "none" : text;
    }
}
