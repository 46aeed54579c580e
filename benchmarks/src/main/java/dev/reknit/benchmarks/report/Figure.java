package dev.reknit.benchmarks.report;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * What one contender took for a call.
 *
 * @param nanos the median of the iterations
 * @param spread half of what lies between the slowest and the fastest
 * @param bytes allocated per call
 */
record Figure(double nanos, double spread, double bytes) {
    static Figure of(JsonNode result) {
        return of(List.of(result));
    }

    /** Of all iterations of several runs of one benchmark. */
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
