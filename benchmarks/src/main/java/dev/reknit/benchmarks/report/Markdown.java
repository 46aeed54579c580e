package dev.reknit.benchmarks.report;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats figures for Markdown tables. */
final class Markdown {
    /** The smallest relative spread that is shown. */
    private static final double LARGE = 0.25;

    private Markdown() {}

    static String row(Object... cells) {
        return List.of(cells).stream().map(Object::toString).collect(Collectors.joining(" | ", "| ", " |\n"));
    }

    /** Formats a number with three significant digits. */
    static String number(double value) {
        int decimals = value < 10 ? 2 : value < 100 ? 1 : 0;
        return String.format(Locale.ROOT, "%,." + decimals + "f", value);
    }

    /** Formats nanoseconds without a unit, and with the spread if that is large. */
    static String nanos(Figure figure) {
        return number(figure.nanos()) + spread(figure, 1);
    }

    /** Formats a time with a suitable unit, and with the spread if that is large. */
    static String time(Figure figure) {
        double unit = figure.nanos() < 1_000 ? 1 : figure.nanos() < 1_000_000 ? 1_000 : 1_000_000;
        String name = unit == 1 ? " ns" : unit == 1_000 ? " µs" : " ms";
        return number(figure.nanos() / unit) + spread(figure, unit) + name;
    }

    /** Formats a rate per second. */
    static String rate(Figure figure) {
        return String.format(Locale.ROOT, "%,.0f", figure.nanos()) + spread(figure, 1);
    }

    private static String spread(Figure figure, double unit) {
        return figure.spread() < LARGE * figure.nanos() ? "" : " ± " + number(figure.spread() / unit);
    }

    static double median(List<? extends Number> values) {
        List<Double> sorted = values.stream().map(Number::doubleValue).sorted().toList();
        int middle = sorted.size() / 2;
        return sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
    }
}
