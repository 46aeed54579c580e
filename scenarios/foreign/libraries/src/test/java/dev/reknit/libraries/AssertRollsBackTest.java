package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.libraries.Program.Way;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The testkit's assertion accepts exact rollbacks, and names the fault of all others. */
@Tag("integration")
class AssertRollsBackTest {
    private static final String CHECK = """
            package org.tests;
            public class Check {
                public static void of(String name, dev.reknit.testkit.Rollbacks.Call call) {
                    try {
                        dev.reknit.testkit.Rollbacks.assertRollsBack(call);
                        System.out.println(name + ": passes");
                    } catch (AssertionError failed) {
                        System.out.println(name + ": " + failed.getMessage().split("[.] ")[0]);
                    }
                }
            }""";

    private static final String PART = """
            package org.parts;
            public class Prices implements java.io.Serializable {
                private final Map<String, Integer> byName = new HashMap<>();
                private transient int lookups;
                public void set(String name, int price) { byName.put(name, price); lookups++; }
                @Override public String toString() { return byName + " " + lookups; }
            }""";

    /** Like a library, it keeps data in a transient field that its serialized form writes. */
    private static final String TALLY = """
            package org.parts;
            public class Tally implements java.io.Serializable {
                private transient int count;
                public void add() { count++; }
                private void writeObject(java.io.ObjectOutputStream out) throws java.io.IOException {
                    out.writeInt(count);
                }
            }""";

    private static final String CALLS = """
            package com.acme;
            import org.tests.Check;
            public class Main {
                public static void main(String[] args) {
                    Cart cart = new Cart();
                    cart.add("tea");
                    Check.of("plain", () -> cart.add("jam"));
                    Check.of("after a getter", () -> cart.addElsewhere(cart.size()));
                    Check.of("selected failures", () -> cart.selective());
                    Check.of("policies", () -> cart.guarded());
                    Check.of("in a stage", () -> CompletableFuture.completedFuture("jam").thenAccept(cart::add).join());
                    Check.of("argument", () -> cart.move(new int[1]));
                    Check.of("transient size", new Bag()::fill);
                    Check.of("transient data", new Votes()::vote);
                    Check.of("unwoven", () -> new ArrayList<>().add(1));
                    Check.of("other thread", () -> CompletableFuture.runAsync(() -> new Cart().add("x")).join());
                    Check.of("query", cart::size);
                    Check.of("own failure", () -> cart.add(null));
                    System.out.println(cart.items + " " + cart.attempts);
                    cart.add("oil"); // No trial remains.

                    new Effects().add();
                    new Commands().add();
                    dev.reknit.runtime.Reknit.shutdown();
                    Effects[] effects = {null};
                    Commands[] commands = {null};
                    Check.of("effects", () -> (effects[0] = new Effects()).add());
                    Check.of("commands", () -> (commands[0] = new Commands()).add());
                    Check.of("atomic", () -> Effects.twice(effects[0]));
                    Check.of("durable part", () -> cart.use(effects[0]));
                    effects[0].add();
                    commands[0].add();
                    dev.reknit.runtime.Reknit.shutdown();
                    System.out.println(new Effects().count() + " " + new Commands().count());
                }
            }
            class Cart {
                final List<String> items = new ArrayList<>();
                private final org.parts.Prices prices = new org.parts.Prices();
                private final Date changed = new Date(0);
                private transient String text = "";
                private int elsewhere;
                @Ephemeral int attempts;
                @Checkpointed void add(String item) {
                    items.add(item);
                    if (item == null) throw new NullPointerException();
                    prices.set(item, item.length());
                    changed.setTime(items.size());
                    text = items.toString();
                }
                @Checkpointed int size() { return items.size(); }
                @Checkpointed void addElsewhere(int amount) {
                    CompletableFuture.runAsync(() -> List.of(this).getFirst().elsewhere += amount).join();
                }
                @Checkpointed(restoreOn = java.io.IOException.class) void selective() { items.clear(); }
                @Retry @Timeout(60_000) @Fallback(fallbackMethod = "skip") @Checkpointed
                void guarded() { attempts++; add("jam"); }
                void skip() {}
                @Checkpointed(arguments = true) void move(int[] to) { to[0]++; }
                @Checkpointed void use(Effects other) { other.add(); }
            }
            class Bag extends AbstractCollection<String> {
                private final List<String> items = new ArrayList<>();
                private transient int size;
                @Checkpointed void fill() { items.add("tea"); size++; }
                @Override public Iterator<String> iterator() { return items.iterator(); }
                @Override public int size() { return size; }
            }
            class Votes {
                private final org.parts.Tally tally = new org.parts.Tally();
                @Checkpointed void vote() { tally.add(); }
            }
            @Checkpointed class Effects {
                private int count;
                @Journaled void add() { count++; }
                int count() { return count; }
                @Atomic static void twice(Effects one) { one.add(); one.add(); }
            }
            @Checkpointed(journal = JournalMode.CALLS) class Commands {
                private int count;
                @Journaled void add() { count++; }
                int count() { return count; }
            }""";

    private static final String MAPS = """
            package com.acme;
            import com.google.common.collect.*;
            import org.eclipse.collections.impl.map.mutable.UnifiedMap;
            import org.tests.Check;
            public class Main {
                public static void main(String[] args) {
                    Check.of("eclipse", new Tags()::tag);
                    Check.of("bimap", new Names()::name);
                    Check.of("multimap", new Links()::link);
                }
            }
            class Tags {
                private final UnifiedMap<String, String> map = new UnifiedMap<>();
                @Checkpointed void tag() { map.put("page", "new"); }
            }
            class Names {
                private final HashBiMap<String, String> map = HashBiMap.create();
                @Checkpointed void name() { map.put("page", "new"); }
            }
            class Links {
                private final ArrayListMultimap<String, String> map = ArrayListMultimap.create();
                @Checkpointed void link() { map.put("page", "new"); }
            }""";

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void callsOfEachKind_passOnlyIfTheyAreRestored(Way way) throws Exception {
        Project project = new Project(way, folder).unverified().module(CHECK).module(true, PART, TALLY);

        assertThat(project.module(CALLS).run("com.acme.Main"))
                .containsExactly(
                        "plain: passes",
                        "after a getter: Cart.addElsewhere(int) is not rolled back: Cart.elsewhere is 1 after the"
                                + " rollback, but was 0 before the call",
                        "selected failures: passes",
                        "policies: passes",
                        "in a stage: passes",
                        "argument: passes",
                        "transient size: passes",
                        "transient data: passes",
                        "unwoven: No checkpointed call ran on this thread",
                        "other thread: No checkpointed call ran on this thread",
                        "query: No checkpointed call changed its state, so there was nothing to roll back",
                        "own failure: The call threw java.lang.NullPointerException before its end",
                        "[tea] 1",
                        "effects: passes",
                        "commands: passes",
                        "atomic: passes",
                        "durable part: passes",
                        "2 2");
    }

    @Test
    void copiedMapsOfLibraries_pass() throws Exception {
        Project project = new Project(Way.AGENT, folder).unverified().module(CHECK);

        assertThat(project.module(MAPS).run("com.acme.Main"))
                .containsExactly("eclipse: passes", "bimap: passes", "multimap: passes");
    }

    @Test
    void mapsThatTheOptionStateSelects_pass() throws Exception {
        // These classes only add their packages to the agent's option.
        Project project = new Project(Way.AGENT, folder)
                .unverified()
                .module(CHECK)
                .module(
                        true,
                        "package org.eclipse.collections; class Eclipse {}",
                        "package com.google.common.collect; class Guava {}");

        assertThat(project.module(MAPS).run("com.acme.Main"))
                .containsExactly("eclipse: passes", "bimap: passes", "multimap: passes");
    }
}
