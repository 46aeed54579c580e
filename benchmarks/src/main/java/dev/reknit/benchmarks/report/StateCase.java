package dev.reknit.benchmarks.report;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;

/**
 * One row of the report on rollback.
 *
 * @param scopes in the benchmark of writes outside of scopes, whether and where the process has opened scopes
 */
record StateCase(String benchmark, String method, String scopes, int entries, int changes) {
    private static final List<String> BENCHMARKS = List.of("Outside", "Scope", "Write", "Commit", "Rollback", "Size");
    private static final List<String> METHODS =
            List.of("setter", "loop", "array", "nothing", "oneWrite", "first", "again", "puts");
    private static final List<String> SCOPES = List.of("never", "before", "elsewhere");

    /** The order of the table's rows: writes outside of scopes, then small cases, then large ones. */
    static final Comparator<StateCase> ORDER = Comparator.<StateCase, Integer>comparing(
                    each -> BENCHMARKS.indexOf(each.benchmark))
            .thenComparing(each -> METHODS.indexOf(each.method))
            .thenComparing(each -> SCOPES.indexOf(each.scopes))
            .thenComparing(StateCase::entries)
            .thenComparing(StateCase::changes);

    /** The number of changes in the cases that compare sizes. */
    private static final int FEW = 10;

    static boolean isOne(JsonNode result) {
        return result.get("benchmark").asString().matches(".*\\.State\\w+Benchmark\\..*");
    }

    static StateCase of(JsonNode result) {
        String[] name = result.get("benchmark").asString().split("\\.");
        return new StateCase(
                name[name.length - 2].replaceFirst("State(\\w+?)(Copied)?Benchmark", "$1"),
                name[name.length - 1],
                result.at("/params/scopes").asString(),
                result.at("/params/entries").asInt(),
                result.at("/params/changes").asInt(FEW));
    }

    boolean isOfSizes() {
        return benchmark.equals("Size");
    }

    /** Returns the title of the row. */
    String title() {
        return switch (benchmark) {
            case "Outside" -> outside() + where();
            case "Scope" ->
                method.equals("nothing") ? "scope around nothing, committed" : "scope around one write, rolled back";
            case "Write" ->
                method.equals("first") ? "first write of an object in a scope" : "repeated write in a scope";
            default ->
                String.format(
                        Locale.ROOT,
                        "%,d puts into %,d entries, %s",
                        changes,
                        entries,
                        benchmark.equals("Commit") ? "committed" : "rolled back");
        };
    }

    private String outside() {
        return switch (method) {
            case "setter" -> "write of a field by a setter";
            case "loop" -> "write of a field in a loop over objects";
            default -> "write of an array's element in a loop";
        };
    }

    private String where() {
        return switch (scopes) {
            case "never" -> ", no scope yet";
            case "before" -> ", scopes before";
            default -> ", another thread in a scope";
        };
    }
}
