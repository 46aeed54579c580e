package dev.reknit.cli.console;

import dev.reknit.runtime.view.GuardedView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Pattern;

/** The rates of each method over the last 15 minutes, from successive readings of its counters. Thread-safe. */
final class ConsoleRates {
    private static final long WINDOW_MILLIS = TimeUnit.MINUTES.toMillis(15);

    /** A column of the charts, and the meters that add up to it. */
    private enum Series {
        CALLS("ft.invocations.total\\{"),
        FAILURES("ft.invocations.total\\{.*result=\"exceptionThrown\""),
        FALLBACKS("ft.invocations.total\\{.*fallback=\"applied\""),
        RETRIES("ft.retry.retries.total\\{"),
        REJECTIONS("ft.\\w+.calls.total\\{.*Result=\"(rejected|circuitBreakerOpen)\"");

        private final Pattern meters;

        Series(String meters) {
            this.meters = Pattern.compile(meters);
        }

        long total(GuardedView method) {
            return method.numbers().entrySet().stream()
                    .filter(each -> meters.matcher(each.getKey()).lookingAt())
                    .mapToLong(Map.Entry::getValue)
                    .sum();
        }
    }

    private static final int WIDTH = Series.values().length;

    /** The rates at one time. Each method's series starts at that method's offset. */
    private record Sample(long millis, float[] rates) {
        double rate(int index) {
            return index < rates.length ? Math.round(rates[index] * 100d) / 100d : 0;
        }
    }

    /**
     * The offset of each method's series within a sample, by method name. The empty name stands for all methods
     * together.
     */
    private final Map<String, Integer> offsets = new HashMap<>(Map.of("", 0));

    private final Deque<Sample> samples = new ArrayDeque<>();
    private long[] totals = {};
    private long readAt = Long.MAX_VALUE;

    static String id(GuardedView method) {
        return method.type() + "." + method.method();
    }

    synchronized void add(long millis, List<GuardedView> methods) {
        methods.forEach(each -> offsets.putIfAbsent(id(each), offsets.size() * WIDTH));
        long[] now = new long[offsets.size() * WIDTH];
        for (GuardedView method : methods) {
            for (Series each : Series.values()) {
                now[offset(id(method)) + each.ordinal()] += each.total(method);
            }
        }
        if (millis > readAt) {
            float[] rates = new float[now.length];
            for (int i = WIDTH; i < now.length; i++) {
                rates[i] = Math.max(0, now[i] - (i < totals.length ? totals[i] : 0)) * 1000f / (millis - readAt);
                rates[i % WIDTH] += rates[i];
            }
            samples.add(new Sample(millis, rates));
        }
        samples.removeIf(each -> each.millis < millis - WINDOW_MILLIS || each.millis > millis);
        totals = now;
        readAt = millis;
    }

    private int offset(String method) {
        return offsets.getOrDefault(method, offsets.size() * WIDTH);
    }

    /** Returns the columns of a method's charts, with {@code time} in epoch seconds. */
    synchronized Map<String, List<Double>> history(String method) {
        Map<String, List<Double>> columns = bySeries(
                method, index -> samples.stream().map(each -> each.rate(index)).toList());
        columns.put("time", samples.stream().map(each -> each.millis / 1000d).toList());
        return columns;
    }

    /** Returns the mean rates of the last ten samples, which are steady enough to read and sort by. */
    synchronized Map<String, Double> recent(String method) {
        List<Sample> last =
                samples.stream().skip(Math.max(0, samples.size() - 10)).toList();
        return bySeries(
                method,
                index -> last.stream()
                        .mapToDouble(each -> each.rate(index))
                        .average()
                        .orElse(0));
    }

    private <T> Map<String, T> bySeries(String method, IntFunction<T> value) {
        Map<String, T> values = new LinkedHashMap<>();
        for (Series each : Series.values()) {
            values.put(each.name().toLowerCase(Locale.ROOT), value.apply(offset(method) + each.ordinal()));
        }
        return values;
    }
}
