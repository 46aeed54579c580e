package dev.reknit.combined;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** While another thread holds the object, the alternates of an atomic method run if they only read values. */
class ReadingAlternatesTest {
    private static final String SHOP = """
            package generated;
            import dev.reknit.*;
            import java.util.*;
            import java.util.concurrent.*;
            import java.util.concurrent.atomic.*;
            import java.util.function.*;
            import java.util.stream.*;
            public class NAME implements Callable<String> {
                enum Size { SMALL, LARGE }
                record Offer(String name, List<String> lines) {}
                record Price(long cents, Size size) {}
                static class Item {
                    private int left = 3;
                    int left() { return left; }
                    int take() { return left--; }
                }
                static final UnaryOperator<Object> REMOTE = each -> each;
                private final List<String> lines = new ArrayList<>(List.of("b", "a"));
                private final Map<String, Item> items = new HashMap<>(Map.of("tea", new Item()));
                private final Map<String, Price> prices = new HashMap<>();
                private final List<Offer> offers = List.of(new Offer("", lines));
                private final List<List<String>> pages = List.of(lines);
                private final AtomicLong total = new AtomicLong();
                private final long[] days = {2, 1};
                private Size size = Size.SMALL;
                private long sold;
                @Checkpointed void hold(Runnable meanwhile) { meanwhile.run(); }
                @Atomic(lockTimeout = 1, lockTimeoutUnit = java.time.temporal.ChronoUnit.MILLIS)
                @Redundant(alternates = "other")
                Object buy(Item item) { throw new AssertionError(); }
                private Object other(Item item) { BODY }
                private String attempt() {
                    try {
                        buy(new Item());
                        return "answered";
                    } catch (AllInstancesFailedException lockedOut) {
                        return lockedOut.getCause().getMessage().contains("@Fallback") ? "advised" : "failed";
                    }
                }
                public String call() throws Exception {
                    var outcome = new FutureTask<>(this::attempt);
                    hold(() -> CompletableFuture.runAsync(outcome, task -> new Thread(task).start()).join());
                    return outcome.get();
                }
            }
            """;

    private static final String READERS = """
            return "busy";
            return lines.size() + " " + lines.get(0) + item.left();
            return items.containsKey("tea") && !items.isEmpty();
            return total.get();
            return prices.getOrDefault(sold > 0 ? "tea" : "jam", new Price(0, size)).cents();
            return switch (size) { case SMALL -> size.name(); default -> size; };
            var copy = new ArrayList<>(List.copyOf(lines)); copy.add("c"); return copy;
            """;

    private static final String WRITERS = """
            return sold++;
            return days[0]++;
            return item.take();
            return total.getAndIncrement();
            return items.get("tea").take();
            return offers.get(0).lines().add("c");
            return pages.get(0).add("c");
            return Map.copyOf(items).get("tea").take();
            List<String> to; return (to = lines).isEmpty() || to.add("c");
            return prices.put("tea", prices.get("jam"));
            return new ArrayList<>(items.values()).get(0).take();
            return new Offer("", lines).lines().add("c");
            return (sold == 0 ? lines : new ArrayList<String>()).add("c");
            List<String> to = new ArrayList<>(); for (int i = 0; i < 2; i++) { to.add("c"); to = lines; } return to;
            List<String> to = null; try { to = lines; to.get(9); to = null; } finally { return to.add("c"); }
            var each = lines.iterator(); each.next(); each.remove(); return "";
            List.of("c").forEach(lines::add); return "";
            items.values().forEach(new Consumer<Item>() { public void accept(Item each) { each.take(); } }); return "";
            return Stream.of("c").collect(Collectors.toCollection(() -> lines));
            Collections.sort(lines); return "";
            System.arraycopy(new long[2], 0, days, 0, 2); return "";
            return REMOTE.apply(lines);
            return REMOTE.apply(new Offer("", lines));
            """;

    @TempDir
    Path folder;

    @Test
    void readers_answer() throws Exception {
        expect(READERS.lines().toList(), "answered");
    }

    @Test
    void writers_doNotRun() throws Exception {
        expect(WRITERS.lines().toList(), "advised");
    }

    private void expect(List<String> bodies, String expected) throws Exception {
        Map<String, String> sources = new HashMap<>();
        for (int i = 0; i < bodies.size(); i++) {
            sources.put("Shop" + i, SHOP.replace("NAME", "Shop" + i).replace("BODY", bodies.get(i)));
        }
        Map<String, Object> outcomes = new HashMap<>();
        try (Batch batch = Batch.of(sources, folder)) {
            for (int i = 0; i < bodies.size(); i++) {
                Object shop = batch.load("Shop" + i).getConstructor().newInstance();
                outcomes.put(bodies.get(i), ((Callable<?>) shop).call());
            }
        }
        outcomes.values().removeIf(expected::equals);
        assertThat(outcomes).isEmpty();
    }
}
