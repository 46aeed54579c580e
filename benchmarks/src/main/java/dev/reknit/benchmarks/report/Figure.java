package dev.reknit.benchmarks.report;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * The cost of one call for one contender.
 *
 * @param nanos the median of the iterations
 * @param spread half the difference between the slowest and the fastest iteration
 * @param bytes allocated per call
 */
record Figure(double nanos, double spread, double bytes) {
    static Figure of(JsonNode result) {
        return of(List.of(result));
    }

    /** Combines the iterations of several runs of one benchmark. */
    static Figure of(List<JsonNode> results) {
        List<Double> iterations = new ArrayList<>();
        for (JsonNode result : results) {
            result.at("/primaryMetric/rawData").forEach(fork -> fork.forEach(each -> iterations.add(each.asDouble())));
        }
        double spread = (Collections.max(iterations) - Collections.min(iterations)) / 2;
        double bytes =
                results.get(0).at("/secondaryMetrics/gc.alloc.rate.norm/score").asDouble();
        return new Figure(Markdown.median(iterations), spread, bytes);
    }
}
