package dev.reknit.runtime.reliability;

import dev.reknit.runtime.reliability.Estimate.Range;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * R(t) of one subject with its bounds, as an SVG picture.
 *
 * @hidden Internal; not part of the API.
 */
public final class ReliabilityPlot {
    private static final int WIDTH = 640;
    private static final int HEIGHT = 360;
    private static final int LEFT = 60;
    private static final int TOP = 50;
    private static final int BOTTOM = 50;
    private static final int POINTS = 100;

    private final Estimate estimate;
    private final double hours;

    private ReliabilityPlot(Estimate estimate, double hours) {
        this.estimate = estimate;
        this.hours = hours;
    }

    /**
     * Draws the plot.
     *
     * @param hours the end of the time axis
     */
    public static String svg(Estimate estimate, double hours) {
        return new ReliabilityPlot(estimate, hours).draw();
    }

    private String draw() {
        StringBuilder svg = new StringBuilder();
        svg.append(String.format(
                Locale.ROOT,
                "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" font-family=\"sans-serif\""
                        + " font-size=\"12\">%n<rect width=\"100%%\" height=\"100%%\" fill=\"white\"/>%n",
                WIDTH,
                HEIGHT));
        text(svg, LEFT, 18, "start", escaped(estimate.seen().subject()));
        text(svg, LEFT, 36, "start", "R(t): the probability of running for time t without a failure");
        for (int i = 0; i <= 4; i++) {
            double share = i / 4.0;
            line(svg, share);
            text(svg, LEFT - 8, y(share) + 4, "end", String.format(Locale.ROOT, "%.2f", share));
            text(svg, x(share * hours), HEIGHT - BOTTOM + 18, "middle", time(share * hours));
        }
        svg.append("<path fill=\"#4477aa\" fill-opacity=\"0.2\" d=\"M");
        append(svg, Range::high, false);
        append(svg, Range::low, true);
        svg.append("Z\"/>\n<path fill=\"none\" stroke=\"#4477aa\" stroke-width=\"2\" d=\"M");
        append(svg, Range::value, false);
        svg.append("\"/>\n");
        text(svg, LEFT, HEIGHT - 10, "start", caption());
        return svg.append("</svg>\n").toString();
    }

    private String caption() {
        long failures = estimate.seen().failures();
        return String.format(
                Locale.ROOT,
                "%d failure%s; the band holds the true value with %.0f %%%s",
                failures,
                failures == 1 ? "" : "s",
                100 * estimate.confidence(),
                estimate.isTelling() ? "" : "; too few failures for an estimate");
    }

    /** Appends the points of R(t) for one bound of the failure rate; from right to left if {@code back} is set. */
    private void append(StringBuilder svg, ToDoubleFunction<Range> bound, boolean back) {
        double rate = bound.applyAsDouble(estimate.failuresPerHour());
        for (int i = 0; i <= POINTS; i++) {
            double at = hours * (back ? POINTS - i : i) / POINTS;
            svg.append(String.format(Locale.ROOT, "%.1f,%.1f ", x(at), y(Math.exp(-rate * at))));
        }
    }

    private double x(double at) {
        return LEFT + (WIDTH - LEFT - 30) * at / hours;
    }

    private double y(double share) {
        return HEIGHT - BOTTOM - (HEIGHT - BOTTOM - TOP) * share;
    }

    private void line(StringBuilder svg, double share) {
        svg.append(String.format(
                Locale.ROOT,
                "<line x1=\"%d\" x2=\"%d\" y1=\"%.1f\" y2=\"%.1f\" stroke=\"#dddddd\"/>%n",
                LEFT,
                WIDTH - 30,
                y(share),
                y(share)));
    }

    private static void text(StringBuilder svg, double x, double y, String anchor, String text) {
        svg.append(String.format(
                Locale.ROOT, "<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\">%s</text>%n", x, y, anchor, text));
    }

    private static String escaped(String text) {
        return text.replaceAll("\\p{Cntrl}", " ")
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;");
    }

    /** Formats a duration in the largest unit of which there is at least one. */
    public static String time(double hours) {
        if (Double.isNaN(hours)) {
            return "-";
        } else if (Double.isInfinite(hours)) {
            return "∞";
        } else if (hours > 0 && hours * 3600 < 0.1) {
            return digits(hours * 3_600_000) + " ms";
        } else if (hours * 60 < 1) {
            return digits(hours * 3600) + " s";
        } else if (hours < 1) {
            return digits(hours * 60) + " min";
        }
        return hours < 48 ? digits(hours) + " h" : digits(hours / 24) + " d";
    }

    private static String digits(double value) {
        return String.format(Locale.ROOT, value < 10 ? "%.2f" : value < 100 ? "%.1f" : "%.0f", value);
    }
}
