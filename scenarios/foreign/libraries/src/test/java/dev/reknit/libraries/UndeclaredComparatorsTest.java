package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.libraries.Program.Way;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Comparators and clocks of top-level classes, which are not woven because no field declares them, survive recovery.
 * The tests replace comments such as {@code MORE} in the source by code.
 *
 * <p>The shop prints the size and first element of its collections, once if they all agree, then the keys of its map
 * and the time of its clock.
 */
@Tag("integration")
class UndeclaredComparatorsTest {
    private static final String MAIN = "com.acme.Shop";

    private static final String BY = """
            package com.acme;
            public class By implements Comparator<String> {
                public static final By I = new By();
                public int compare(String a, String b) { return b.compareTo(a); }
            }

            class Flip implements Comparator<String> {
                private final Comparator<String> order;
                Flip(Comparator<String> order) { this.order = order; }
                public int compare(String a, String b) { return order.compare(b, a); }
            }

            class Noon extends java.time.Clock {
                public java.time.Instant instant() { return java.time.Instant.ofEpochSecond(43_200); }
                public java.time.ZoneId getZone() { return java.time.ZoneOffset.UTC; }
                public java.time.Clock withZone(java.time.ZoneId zone) { return this; }
            }""";

    private static final String SHOP = """
            package com.acme;
            @Checkpointed
            public class Shop {
                static final Comparator<String> ORDER = new By();
                final Comparator<String> order = new By();
                final TreeSet<String> set = new TreeSet<>(new By());
                TreeSet<String> assignable = new TreeSet<>(new By());
                Map<String, Integer> map = new TreeMap<>(new By());
                PriorityQueue<String> queue = new PriorityQueue<>(new By());
                Set<String> byField = new TreeSet<>(order);
                Set<String> byConstant = new TreeSet<>(ORDER);
                Set<String> flipped = new TreeSet<>(new Flip((a, b) -> a.compareTo(b)));
                Set<String> twice = new TreeSet<>(Collections.reverseOrder(new Flip(new By())).reversed().reversed());
                Set<String> ordering = new TreeSet<>(com.google.common.collect.Ordering.from(new By()));
                final List<Shelf> shelves = new ArrayList<>();
                java.time.Clock clock = new Noon();
                // MORE

                static class Shelf {
                    final Set<String> names = new TreeSet<>(new By());
                }

                List<Collection<String>> all() {
                    List<Collection<String>> all = new ArrayList<>(
                            List.of(set, assignable, queue, byField, byConstant, flipped, twice, ordering));
                    shelves.forEach(each -> all.add(each.names));
                    // ALL
                    return all;
                }

                @Journaled void add(String name) {
                    if (shelves.isEmpty()) shelves.add(new Shelf());
                    all().forEach(each -> each.add(name));
                    map.put(name, 1);
                }

                public static void main(String[] arguments) {
                    // FIRST
                    Shop shop = new Shop();
                    shop.add(arguments[0]);
                    if (arguments.length > 1) dev.reknit.runtime.durable.Checkpoints.checkpoint(shop);
                    System.out.println(shop.all().stream().map(each -> each.size() + each.iterator().next())
                            .distinct().toList() + " " + shop.map.keySet() + " " + shop.clock.millis());
                    Runtime.getRuntime().halt(0);
                }
            }""";

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void newStore_keepsTheOrders_alsoOnceTheClassIsWoven(Way way) throws Exception {
        String shop = SHOP.replace("// MORE", """
                        final com.google.common.collect.Multimap<String, String> index =
                                com.google.common.collect.TreeMultimap.create(new By(), new By());
                        final List<Set<String>> late = new ArrayList<>();
                        // MORE
                        """)
                .replace("// ALL", "all.addAll(late); all.add(index.get(\"k\"));")
                .replace("shelves.add(new Shelf());", "{ shelves.add(new Shelf()); late.add(new TreeSet<>(By.I)); }");
        Project project = new Project(way, folder).module(BY, shop);

        assertThat(project.problems()).isEmpty();
        assertThat(project.run(MAIN, "a")).containsExactly("[1a] [a] 43200000");
        assertThat(project.run(MAIN, "b", "checkpoint")).containsExactly("[2b] [b, a] 43200000");
        assertThat(project.log()).doesNotContain("WARN");
        assertThat(new Project(way, folder)
                        .module(BY, shop.replace("// MORE", "By by; Flip flip;"))
                        .run(MAIN, "c"))
                .containsExactly("[3c] [c, b, a] 43200000");
    }

    /** The release ran this program with the argument {@code a}, after it had used another durable class. */
    @ParameterizedTest
    @EnumSource
    @SlowExcept(2)
    void storeOfTheRelease_opensAndTakesCheckpoints(Way way) throws Exception {
        EarlierStoresTest.unpack("965233e2-comparators", folder);
        Project project = new Project(way, folder).module(BY, SHOP);

        assertThat(project.run(MAIN, "b", "checkpoint")).containsExactly("[2b] [b, a] 43200000");
        assertThat(project.run(MAIN, "c")).containsExactly("[3c] [c, b, a] 43200000");
        assertThat(project.log()).doesNotContain("WARN");
    }

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void storeOfTheRelease_keepsTheOrders_ifItsWrappersAreWovenAfterACall(Way way) throws Exception {
        EarlierStoresTest.unpack("965233e2-comparators", folder);

        assertThat(new Project(way, folder).module(BY, SHOP).run(MAIN, "b")).containsExactly("[2b] [b, a] 43200000");
        assertThat(new Project(way, folder)
                        .module(BY, SHOP.replace("// MORE", "By by; Flip flip;"))
                        .run(MAIN, "c"))
                .containsExactly("[3c] [c, b, a] 43200000");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            BUILD | (a, b) -> b.compareTo(a), (a, b) -> a.compareTo(b) | new Down(), (a, b) -> a.compareTo(b)
            AGENT | new Down(), (a, b) -> a.compareTo(b)               | new Down(), new Up()
            """)
    @SlowExcept(1)
    void comparatorThatBecomesSaveable_isNotMistakenForAnotherOfItsField(Way way, String before, String after)
            throws Exception {
        String shop = """
                package com.acme;
                import com.google.common.collect.*;
                @Checkpointed
                public class Shop {
                    Multimap<String, String> index = TreeMultimap.create(%s);

                    static class Up implements Comparator<String> {
                        public int compare(String a, String b) { return a.compareTo(b); }
                    }

                    static class Down implements Comparator<String> {
                        public int compare(String a, String b) { return b.compareTo(a); }
                    }

                    @Journaled Object add(String key) { index.put(key, key); return index.keySet().toString(); }

                    public static void main(String[] arguments) {
                        try {
                            System.out.println(new Shop().add(arguments[0]));
                        } catch (StateRecoveryException rejected) {
                            System.out.println(rejected.getMessage());
                        }
                        Runtime.getRuntime().halt(0);
                    }
                }""";
        Project former = new Project(way, folder).module(shop.formatted(before));
        assertThat(former.run(MAIN, "a")).containsExactly("[a]");

        assertThat(new Project(way, folder).module(shop.formatted(after)).run(MAIN, "b"))
                .containsExactly("[b, a]");
        assertThat(former.run(MAIN, "c")).containsExactly("[c, b, a]");
    }

    @ParameterizedTest
    @EnumSource
    @SlowExcept(2)
    void mutableComparatorsAndOtherConstants_areRejectedUntilAFieldDeclaresThem(Way way) throws Exception {
        String parts = """
                package com.acme;
                class Ranks implements Comparator<String> {
                    final List<String> seen = new ArrayList<>();
                    public int compare(String a, String b) { return seen.indexOf(b) - seen.indexOf(a); }
                }

                final class Idle { static final Idle I = new Idle(); }""";
        String shop = """
                package com.acme;
                @Checkpointed
                public class Shop {
                    TreeSet<String> set = new TreeSet<>(new Ranks());
                    // RANKS

                    @Journaled Object add(String name) {
                        ((Ranks) set.comparator()).seen.add(name);
                        set.add(name);
                        return set.toString();
                    }

                    @Checkpointed static class Modes {
                        final List<Object> modes = new ArrayList<>();
                        // IDLE
                        @Journaled Object add() { modes.add(Idle.I); return modes.get(0) == Idle.I; }
                    }

                    static void print(java.util.function.Supplier<Object> call) {
                        try {
                            System.out.println(call.get());
                        } catch (StateCaptureException rejected) {
                            System.out.println(rejected.getMessage());
                        }
                    }

                    public static void main(String[] arguments) {
                        print(() -> new Shop().add(arguments[0]));
                        print(() -> new Modes().add());
                        Runtime.getRuntime().halt(0);
                    }
                }""";
        assertThat(new Project(way, folder).module(parts, shop).runDespiteErrors(MAIN, "a"))
                .hasSize(2)
                .allMatch(each -> each.contains("declare a field as that class"));

        Project declared = new Project(way, folder)
                .module(parts, shop.replace("// RANKS", "Ranks ranks;").replace("// IDLE", "Idle idle;"));
        assertThat(declared.run(MAIN, "a")).containsExactly("[a]", "true");
        assertThat(declared.run(MAIN, "b")).containsExactly("[b, a]", "true");
    }
}
