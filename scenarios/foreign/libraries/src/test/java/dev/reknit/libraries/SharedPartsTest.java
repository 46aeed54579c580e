package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.libraries.Program.Way;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two durable objects may share a part only if nothing that it leads to can change. */
@Tag("integration")
class SharedPartsTest {
    private static final String PROGRAM = """
            package com.acme.app;
            import com.google.common.collect.ImmutableList;
            import dev.reknit.runtime.durable.Checkpoints;
            public class Sharing {
                static final class Money { final java.math.BigDecimal amount = java.math.BigDecimal.TEN; }
                static final class Price { final Money money = new Money(); }
                static final class Tags { final List<String> all = List.of("a"); }
                static final class Prices { final Map<String, Price> all = Map.of("a", new Price()); }
                static final class Note { final Optional<String> text = Optional.of("a"); }
                static final class Names { final ImmutableList<String> all = ImmutableList.of("a", "b"); }
                static final class Counter { int count; }
                static final class Counters { final List<Counter> all = List.of(new Counter()); }
                static final class Bytes { final byte[] all = {1}; }
                static final class Blob { final Optional<Bytes> bytes = Optional.of(new Bytes()); }
                @Checkpointed static class Box {
                    @Key final String name;
                    final List<Object> parts = new ArrayList<>();
                    int seen;
                    Tags tags; Prices prices; Note note; Names names; Counters counters; Blob blob;
                    Box(String name) { this.name = name; }
                    @Journaled void add(Object part) { parts.add(part); }
                    @Journaled void scan() { for (Object each : parts) { seen++; } }
                    @Journaled void raise() { for (Object each : parts) { ((Counters) each).all.get(0).count++; } }
                }
                @Atomic static void share(Box one, Box other, Object part) { one.add(part); other.add(part); }
                @Atomic static void scan(Box box) { box.scan(); }
                @Atomic static void scan(Box one, Box other) { one.scan(); other.scan(); }
                @Atomic static void raise(Box box) { box.raise(); }
                static Box box(String name) { return Checkpoints.get(Box.class, name); }
                static String outcome(Runnable calls) {
                    try { calls.run(); return "ok"; } catch (RefusedCallException e) { return "rejected"; }
                }
                public static void main(String[] arguments) {
                    for (Object part : List.of(
                            new Price(), new Tags(), new Prices(), new Note(), new Names(), new Counters(), new Blob())) {
                        String name = part.getClass().getSimpleName();
                        Box one = box(name + 1), other = box(name + 2);
                        String outcome = outcome(() -> { share(one, other, part); scan(one); scan(other); scan(one, other); });
                        System.out.println(name + " " + outcome + " " + one.seen + " " + other.seen);
                    }
                    Box one = box("one"), other = box("other");
                    Counters counters = new Counters();
                    one.add(counters);
                    other.add(counters);
                    Checkpoints.checkpoint(one);
                    Checkpoints.checkpoint(other);
                    System.out.println("change " + outcome(() -> raise(one)) + " " + counters.all.get(0).count);
                    Runtime.getRuntime().halt(0);
                }
            }
            """;

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource(names = {"BUILD", "AGENT"})
    @SlowExcept(1)
    void onlyImmutableParts_areSharedAndReadByAtomicCalls(Way way) throws Exception {
        Project project = new Project(way, folder).module(PROGRAM);

        assertThat(project.run("com.acme.app.Sharing"))
                .containsExactly(
                        "Price ok 2 2",
                        "Tags ok 2 2",
                        "Prices ok 2 2",
                        "Note ok 2 2",
                        "Names ok 2 2",
                        "Counters rejected 0 0",
                        "Blob rejected 0 0",
                        "change rejected 0");
        assertThat(project.run("com.acme.app.Sharing")).contains("Prices ok 6 6", "Names ok 6 6");
    }
}
