package dev.reknit.benchmarks.report;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;

/**
 * One row of the report on stores.
 *
 * @param method the benchmark method, if the class has several
 * @param entries the number of entries read or written; 0 if not applicable
 */
record StoreCase(String benchmark, String method, int threads, int entries) {
    private static final List<String> BENCHMARKS =
            List.of("Append", "Async", "Lag", "Transfer", "Replay", "ReplayCold", "Snapshot", "Encode", "Object");

    /** The methods of the benchmarks that have several, in the order of the table. */
    private static final List<String> METHODS = List.of(
            "one",
            "two",
            "write",
            "load",
            "call",
            "increment",
            "incrementPause",
            "merged",
            "full",
            "fullPause",
            "recover",
            "replay");

    /** The order of the table's rows. */
    static final Comparator<StoreCase> ORDER = Comparator.<StoreCase, Integer>comparing(
                    each -> BENCHMARKS.indexOf(each.benchmark))
            .thenComparing(each -> METHODS.indexOf(each.method))
            .thenComparing(StoreCase::threads)
            .thenComparing(StoreCase::entries);

    /** The number of entries of the cases that the table shows. Other sizes appear only in plots. */
    private static final int MILLION = 1_000_000;

    static boolean isOne(JsonNode result) {
        return result.get("benchmark").asString().matches(".*\\.Store\\w+Benchmark\\..*");
    }

    static StoreCase of(JsonNode result) {
        String[] name = result.get("benchmark").asString().split("\\.");
        return new StoreCase(
                name[name.length - 2].replaceFirst("Store(\\w+?)(Slow|Large)?Benchmark", "$1"),
                name[name.length - 1],
                result.get("threads").asInt(),
                result.at("/params/entries").asInt());
    }

    /** Returns whether the figures are calls per second instead of nanoseconds. */
    boolean isRate() {
        return benchmark.equals("Append") || benchmark.equals("Async");
    }

    /** Returns whether the case appears only in a plot, and not in the table. */
    boolean isOnlyDrawn() {
        return entries > 0 && entries != MILLION;
    }

    /** Returns the title of the row. */
    String title() {
        return switch (benchmark) {
            case "Append" -> "durable appends in a second, " + callers();
            case "Async" -> "appends in a second that nobody waits for, " + callers();
            case "Lag" -> "time until such a record is durable";
            case "Transfer" ->
                method.equals("one") ? "one account changed, and synced" : "two accounts changed together, and synced";
            case "Replay" -> String.format(Locale.ROOT, "replay of %,d records, warm", entries);
            case "ReplayCold" -> String.format(Locale.ROOT, "opening with %,d records, cold", entries);
            case "Object" -> ofObject();
            case "Encode" -> "encoding of a call's arguments";
            default ->
                String.format(
                        Locale.ROOT,
                        method.equals("write")
                                ? "snapshot of %,d entries, written and synced"
                                : "snapshot of %,d entries, loaded",
                        entries);
        };
    }

    private String ofObject() {
        String text = switch (method) {
            case "call" -> "journaled call that puts into a map, and does not wait for the disk";
            case "increment" -> "checkpoint of 1,000 changes in %,d entries, until durable";
            case "incrementPause" -> "how long calls wait for it";
            case "merged" -> "the one checkpoint in 33 that is merged with those before it";
            case "full" -> "first checkpoint of %,d entries, until durable";
            case "fullPause" -> "how long calls wait for the first checkpoint";
            case "recover" -> "object constructed from a checkpoint of %,d entries";
            default -> "object constructed by replaying %,d journaled calls";
        };
        return String.format(Locale.ROOT, text, entries);
    }

    private String callers() {
        return threads == 1 ? "1 thread" : threads + " threads";
    }
}
