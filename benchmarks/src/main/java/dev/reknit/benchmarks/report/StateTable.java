package dev.reknit.benchmarks.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;

/** The table of JMH results on the cost of change tracking and rollback. */
final class StateTable {
    private final SortedMap<StateCase, Map<String, List<JsonNode>>> cases = new TreeMap<>(StateCase.ORDER);
    private final Set<String> options = new LinkedHashSet<>();

    void add(JsonNode result, Java java) {
        java.contender(contender(result.at("/params/by").asString()))
                .ifPresent(by -> cases.computeIfAbsent(StateCase.of(result), any -> new LinkedHashMap<>())
                        .computeIfAbsent(by, any -> new ArrayList<>())
                        .add(result));
        StreamSupport.stream(result.at("/jvmArgs").spliterator(), false)
                .map(JsonNode::asString)
                .filter(each -> each.startsWith("-X"))
                .forEach(options::add);
    }

    boolean isEmpty() {
        return cases.isEmpty();
    }

    /** Returns the JVM options of the runs, such as the choice of collector. */
    String options() {
        return options.isEmpty()
                ? ""
                : options.stream().map(each -> "`" + each + "`").collect(Collectors.joining(" ", ", ", ""));
    }

    String markdown() {
        Grid grid = new Grid("plain", "by hand");
        cases.forEach((measured, contenders) ->
                contenders.forEach((by, runs) -> grid.put(measured.title(), by, Markdown.time(Figure.of(runs)))));
        return grid.markdown("time");
    }

    /** Returns the nanoseconds that ten changes and their rollback take, by contender and number of entries. */
    Map<String, SortedMap<Integer, Double>> sizes() {
        Map<String, SortedMap<Integer, Double>> sizes = new LinkedHashMap<>();
        cases.forEach((measured, contenders) -> {
            if (measured.isOfSizes()) {
                contenders.forEach((by, runs) -> sizes.computeIfAbsent(by, any -> new TreeMap<>())
                        .put(measured.entries(), Figure.of(runs).nanos()));
            }
        });
        return sizes;
    }

    private static String contender(String by) {
        return switch (by) {
            case "Plain" -> "plain";
            case "ByHand" -> "by hand";
            case "ReknitQuiet" -> "Reknit, not logged";
            case "Kryo" -> "Kryo copy";
            case "Fory" -> "Fory copy";
            case "JavaSerialization" -> "Java serialization";
            case "Narayana" -> "Narayana STM";
            default -> by;
        };
    }
}
