package dev.reknit.benchmarks.report;

import java.util.Comparator;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** One row of the report: the class of a benchmark, its parameters and the number of threads. */
record Case(String benchmark, boolean trace, boolean fails, String option, int threads) {
    private static final List<String> BENCHMARKS = List.of(
            "Retry",
            "Fallback",
            "RetryFallback",
            "Breaker",
            "BreakerRecording",
            "Bulkhead",
            "RateLimit",
            "KeyedLimit",
            "Timeout",
            "Stack",
            "StageStack",
            "ManyRetries",
            "ManyStacks",
            "Counted",
            "Option",
            "Disabled",
            "RetryFailing",
            "FirstCall");

    /** The order of the table's rows. */
    static final Comparator<Case> ORDER = Comparator.<Case, Integer>comparing(
                    each -> BENCHMARKS.indexOf(each.benchmark))
            .thenComparing(Case::threads)
            .thenComparing(Case::trace)
            .thenComparing(Case::fails)
            .thenComparing(Case::option);

    static Case of(JsonNode result) {
        return new Case(
                result.get("benchmark").asString().replaceFirst(".*\\.(\\w+)Benchmark\\..*", "$1"),
                result.at("/params/trace").asBoolean(),
                result.at("/params/fails").asBoolean(),
                result.at("/params/option").asString(),
                result.get("threads").asInt());
    }

    /** Returns the title of the row. */
    String title() {
        String title = switch (benchmark) {
            case "Retry" -> "retry";
            case "Fallback" -> "fallback";
            case "RetryFallback" -> "retry and fallback";
            case "Breaker" -> "breaker, clean window";
            case "BreakerRecording" -> "breaker, recording";
            case "Bulkhead" -> "bulkhead";
            case "RateLimit" -> "rate limit";
            case "KeyedLimit" -> "rate limit for each key";
            case "Timeout" -> "timeout";
            case "Stack" -> "retry, breaker and bulkhead";
            case "StageStack" -> "retry, breaker and bulkhead, complete stage";
            case "Counted" -> "retry, breaker and bulkhead, metrics exported";
            case "Option" -> option.equals("hedge") ? option : "retry, breaker and bulkhead, " + option;
            case "ManyRetries" -> "retry, 16 call sites by turns";
            case "ManyStacks" -> "retry, breaker and bulkhead, 16 call sites by turns";
            case "Disabled" -> "all switched off";
            case "RetryFailing" -> "one failure " + (trace ? "with" : "without") + " stack trace";
            case "FirstCall" -> "first call, " + (fails ? "fails once" : "succeeds");
            default -> benchmark;
        };
        return threads == 1 ? title : title + ", " + threads + " threads";
    }

    /** Returns whether the allocation figure includes the definition of classes. */
    boolean definesClasses() {
        return benchmark.equals("FirstCall");
    }
}
