package dev.reknit.runtime.reliability;

import dev.reknit.runtime.reliability.Estimate.Range;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The estimates of several subjects. For a pool, it includes the availability expected if its instances fail
 * independently.
 *
 * @param all the observations
 * @param confidence the confidence level, between 0 and 1
 * @param hours the period for which the probability of no failure is estimated
 */
public record ReliabilityReport(List<Lifetimes> all, double confidence, double hours) {
    /** A table with a line for each subject. */
    public String text() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of(
                "SUBJECT",
                "FAILURES",
                "MTBF",
                BigDecimal.valueOf(confidence)
                                .movePointRight(2)
                                .round(MathContext.DECIMAL32)
                                .stripTrailingZeros()
                                .toPlainString()
                        + " % BETWEEN",
                "MTTR",
                "AVAILABLE",
                "EXPECTED",
                "R(" + ReliabilityPlot.time(hours) + ")"));
        boolean hasTooFewFailures = false;
        for (Lifetimes each : all) {
            Estimate estimate = each.estimate(confidence);
            hasTooFewFailures |= !estimate.isTelling();
            rows.add(row(each, estimate));
        }
        return aligned(rows)
                + (hasTooFewFailures ? "* Fewer than three failures: only the bounds are meaningful.\n" : "");
    }

    private List<String> row(Lifetimes subject, Estimate estimate) {
        Range between = estimate.hoursBetweenFailures();

        return List.of(
                subject.subject() + (estimate.isTelling() ? "" : " *"),
                Long.toString(subject.failures()),
                ReliabilityPlot.time(between.value()),
                ReliabilityPlot.time(between.low()) + " and " + ReliabilityPlot.time(between.high()),
                ReliabilityPlot.time(estimate.hoursToRepair().value()),
                percent(estimate.availability().value()),
                subject.members() == 0 ? "" : percent(expected(subject)),
                percent(estimate.reliability(hours).value()));
    }

    /** Returns the availability that a pool would have if its instances failed independently. */
    private double expected(Lifetimes pool) {
        double[] instances = all.stream()
                .filter(each -> each.subject().startsWith(pool.subject() + "/"))
                .mapToDouble(each -> each.estimate(confidence).availability().value())
                .toArray();
        return Structure.atLeast(pool.needed(), instances);
    }

    /** Formats a fraction as a percentage, with enough decimals to show all leading nines of a fraction below 1. */
    private static String percent(double share) {
        int decimals = share < 1 ? (int) Math.ceil(-Math.log10(100 * (1 - share)) - 1e-6) : 0;
        return Double.isNaN(share)
                ? "-"
                : String.format(Locale.ROOT, "%." + Math.max(2, Math.min(decimals, 9)) + "f %%", 100 * share);
    }

    /**
     * Formats rows as a table. The first column is left-aligned, the others are right-aligned, and columns are
     * separated by two spaces.
     */
    private static String aligned(List<List<String>> rows) {
        int[] widths = new int[rows.get(0).size()];
        rows.forEach(row ->
                Arrays.setAll(widths, i -> Math.max(widths[i], row.get(i).length())));
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            for (int i = 0; i < row.size(); i++) {

                String blanks = " ".repeat(widths[i] - row.get(i).length());
                text.append(i == 0 ? row.get(i) + blanks : "  " + blanks + row.get(i));
            }
            text.append('\n');
        }
        return text.toString();
    }

    /** Returns all estimates by subject, for JSON output. Unknown and infinite values are omitted. */
    public Map<String, Object> values() {
        Map<String, Object> bySubject = new LinkedHashMap<>();
        for (Lifetimes each : all) {
            Estimate estimate = each.estimate(confidence);
            Map<String, Object> values = new LinkedHashMap<>();
            values.put("failures", each.failures());
            values.put("upNanos", each.upNanos());
            values.put("repairs", each.repairs());
            values.put("downNanos", each.downNanos());
            values.put("isTelling", estimate.isTelling());
            if (each.members() > 0 && !Double.isNaN(expected(each))) {
                values.put("expectedAvailability", expected(each));
            }
            values.put("failuresPerHour", finite(estimate.failuresPerHour()));
            values.put("hoursBetweenFailures", finite(estimate.hoursBetweenFailures()));
            values.put("hoursToRepair", finite(estimate.hoursToRepair()));
            values.put("availability", finite(estimate.availability()));
            values.put("reliability", finite(estimate.reliability(hours)));
            bySubject.put(each.subject(), values);
        }
        return bySubject;
    }

    private static Map<String, Double> finite(Range range) {
        Map<String, Double> values = new LinkedHashMap<>();
        values.put("low", range.low());
        values.put("value", range.value());
        values.put("high", range.high());
        values.values().removeIf(each -> !Double.isFinite(each));
        return values;
    }
}
