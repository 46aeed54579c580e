package dev.reknit.benchmarks.report;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/** The table of call costs from JMH: nanoseconds, and allocated bytes where they were measured. */
final class CallTable {
    private final SortedMap<Case, Map<String, Figure>> cases = new TreeMap<>(Case.ORDER);

    void add(JsonNode result, Java java) {
        java.contender(contender(result.at("/params/by").asString()))
                .ifPresent(by -> cases.computeIfAbsent(Case.of(result), any -> new LinkedHashMap<>())
                        .put(by, Figure.of(result)));
    }

    boolean isEmpty() {
        return cases.isEmpty();
    }

    String markdown() {
        Grid grid = new Grid("unguarded", "by hand");
        cases.forEach((measured, figures) -> figures.forEach((by, figure) -> grid.put(
                measured.title(), by, Markdown.nanos(figure) + (measured.definesClasses() ? "" : bytes(figure)))));
        return grid.markdown("ns for a call / bytes");
    }

    private static String bytes(Figure figure) {
        long bytes = Math.round(figure.bytes());
        return bytes == 0 ? "" : " / " + bytes;
    }

    private static String contender(String by) {
        return switch (by) {
            case "ByHand" -> "by hand";
            case "Plain", "Unguarded" -> "unguarded";
            case "Guard" -> "Reknit's `Guard`";
            case "ReknitResilient" -> "Reknit's `@Resilient`";
            case "ReknitAspectJ" -> "Reknit by AspectJ";
            case "AspectJ" -> "jcabi";
            default -> by;
        };
    }
}
