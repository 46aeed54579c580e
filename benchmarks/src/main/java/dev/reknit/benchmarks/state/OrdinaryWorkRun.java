package dev.reknit.benchmarks.state;

import com.sun.management.ThreadMXBean;
import dev.reknit.Checkpointed;
import dev.reknit.Durability;
import dev.reknit.Journaled;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/**
 * Measures an import, a report, a validation and short calls, as the thread's CPU time and allocation in the fastest
 * round. This file depends only on the annotations, so the source launcher can run the same code unwoven.
 */
public final class OrdinaryWorkRun {
    private static final int ROWS = 10_000;
    private static final int MIN_ROUNDS = 50;
    private static final int ARTICLES = 64;
    private static final long NANOS_PER_CASE = Long.getLong("millis", 1_000) * 1_000_000;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private OrdinaryWorkRun() {}

    record Sale(String article, String customer, BigDecimal price) {}

    static class Shop {
        private final Map<String, Integer> sold = new HashMap<>();
        private final List<Sale> sales = new ArrayList<>();

        Shop() {
            for (int i = 0; i < ROWS; i++) {
                sales.add(new Sale("article " + i % ARTICLES, "customer " + i, BigDecimal.valueOf(i, 2)));
            }
        }

        int importAll(List<String> lines) {
            for (String line : lines) {
                int comma = line.indexOf(',');
                List<String> cells = new ArrayList<>();
                cells.add(line.substring(0, comma));
                cells.add(line.substring(comma + 1));
                sold.merge(cells.get(0), Integer.valueOf(cells.get(1)), Integer::sum);
            }
            return sold.size();
        }

        int report() {
            Map<String, BigDecimal> revenue = new HashMap<>();
            for (Sale each : sales) {
                revenue.merge(each.article(), each.price(), BigDecimal::add);
            }
            return revenue.size();
        }

        int validate(List<String> lines) {
            Set<String> seen = new HashSet<>();
            List<String> problems = new ArrayList<>();
            for (String line : lines) {
                if (line.isBlank() || !seen.add(line)) {
                    problems.add(line);
                }
            }
            return problems.size();
        }

        @Checkpointed
        int checkpointed(IntSupplier work) {
            return work.getAsInt();
        }
    }

    @Checkpointed(recoverFinals = true)
    static final class DurableShop extends Shop {
        @Journaled(durability = Durability.ASYNC)
        int journaled(IntSupplier work) {
            return work.getAsInt();
        }
    }

    static final class Counter {
        private int count;

        int set() {
            return ++count;
        }

        @Checkpointed
        int empty() {
            return 0;
        }

        @Checkpointed
        int write() {
            return ++count;
        }

        @Checkpointed
        int nested(Counter other) {
            return other.write();
        }
    }

    static final class Ids {
        private final AtomicLong last = new AtomicLong();

        @Checkpointed
        int next() {
            return (int) last.incrementAndGet();
        }
    }

    /** Runs the groups of cases that the arguments name: plain, checkpointed, durable or calls. */
    public static void main(String[] arguments) {
        for (String group : arguments) {
            if (group.equals("calls")) {
                measureCalls();
            } else {
                measureWork(group);
            }
        }
    }

    private static void measureWork(String group) {
        List<String> lines = IntStream.range(0, ROWS)
                .mapToObj(i -> "article " + i % ARTICLES + "," + i % 100)
                .toList();
        Shop shop = group.equals("durable") ? new DurableShop() : new Shop();
        measure("import, " + group, 1, within(group, shop, () -> shop.importAll(lines)));
        measure("report, " + group, 1, within(group, shop, shop::report));
        measure("validation, " + group, 1, within(group, shop, () -> shop.validate(lines)));
    }

    private static IntSupplier within(String group, Shop shop, IntSupplier work) {
        return switch (group) {
            case "plain" -> work;
            case "checkpointed" -> () -> shop.checkpointed(work);
            case "durable" -> () -> ((DurableShop) shop).journaled(work);
            default -> throw new IllegalArgumentException(group + " is not plain, checkpointed, durable or calls");
        };
    }

    private static void measureCalls() {
        Counter counter = new Counter();
        Counter other = new Counter();
        measure("empty call", ROWS, counter::empty);
        measure("call that writes a field", ROWS, counter::write);
        measure("nested call on another object", ROWS, () -> counter.nested(other));
        measure("call that changes an AtomicLong", ROWS, new Ids()::next);
        measure("setter outside of calls", ROWS, counter::set);
    }

    /** Prints the cost of one row or call. A round has {@value #ROWS} of them. */
    private static void measure(String name, int calls, IntSupplier work) {
        long nanos = Long.MAX_VALUE;
        long bytes = Long.MAX_VALUE;
        long end = THREADS.getCurrentThreadCpuTime() + NANOS_PER_CASE;
        for (int round = 0; round < MIN_ROUNDS || THREADS.getCurrentThreadCpuTime() < end; round++) {
            long allocated = THREADS.getCurrentThreadAllocatedBytes();
            long start = THREADS.getCurrentThreadCpuTime();
            int unused = repeat(calls, work);
            nanos = Math.min(nanos, THREADS.getCurrentThreadCpuTime() - start);
            bytes = Math.min(bytes, THREADS.getCurrentThreadAllocatedBytes() - allocated);
        }
        System.out.printf(Locale.ROOT, "%-32s %7.1f ns %5d B%n", name, (double) nanos / ROWS, bytes / ROWS);
    }

    private static int repeat(int calls, IntSupplier work) {
        int sum = 0;
        for (int i = 0; i < calls; i++) {
            sum += work.getAsInt();
        }
        return sum;
    }
}
