package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.Program.Way;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sorted sets that share a comparator with a field of another object. */
@Tag("integration")
class CopiedOrdersTest {
    @TempDir
    Path folder;

    @Test
    void setOfAnotherObject_keepsItsOrder_whenTheComparatorIsEditedOrTheConstructorsDiffer() throws Exception {
        String source = """
                package com.acme;
                public class Main {
                    public static void main(String[] arguments) {
                        Game darts = new Game("darts"), golf = new Game("golf");
                        if (golf.alike.isEmpty()) { darts.fill(); golf.copy(darts); }
                        System.out.println(golf.alike + " " + golf.reversed);
                    }
                }
                @Checkpointed class Game {
                    @Key final String name;
                    TreeSet<Integer> alike, reversed;
                    Game(String name) {
                        this.name = name;
                        alike = new TreeSet<>(by().reversed() /* EDIT */);
                        reversed = new TreeSet<>(name.equals("golf") ? by() : by().reversed());
                    }
                    Comparator<Integer> by() { return Comparator.comparingInt(Math::abs); }
                    @Journaled void fill() {
                        alike.addAll(List.of(1, 2)); reversed.addAll(alike);
                    }
                    @Journaled void copy(Game from) {
                        alike = new TreeSet<>(from.alike);
                        reversed = new TreeSet<>(from.reversed);
                    }
                }
                """;
        assertThat(run(source)).containsExactly("[2, 1] [2, 1]");
        assertThat(run(source.replace("/* EDIT */", ".thenComparing(each -> each)")))
                .containsExactly("[2, 1] [2, 1]");
    }

    @Test
    void nameOfTheField_comesFirst_sinceTheLastReleaseReadsNoOther() throws Exception {
        run("""
                package com.acme;
                @Checkpointed public class Main {
                    static final Comparator<Integer> ORDER = Comparator.<Integer>comparingInt(Math::abs).reversed();
                    TreeSet<Integer> own = new TreeSet<>(ORDER), other;
                    @Journaled void add() { other = new TreeSet<>(ORDER); }
                    public static void main(String[] arguments) { new Main().add(); Runtime.getRuntime().halt(0); }
                }
                """);

        StringBuilder stored = new StringBuilder();
        for (Path each : Program.files(folder.resolve("reknit-store"))) {
            stored.append(Files.readString(each, StandardCharsets.ISO_8859_1));
        }
        assertThat(stored.toString().replaceAll("[^\\w-]", "").contains("ORDER-1"))
                .as("the constant is the second name, whose index is a string")
                .isTrue();
    }

    @Test
    void linkedParts_areRecoveredWithLinearAllocation() throws Exception {
        String source = """
                package com.acme;
                public class Main {
                    public static void main(String[] arguments) {
                        var threads = (com.sun.management.ThreadMXBean) java.lang.management.ManagementFactory.getThreadMXBean();
                        new Node();
                        Chain chain = new Chain();
                        System.out.println(threads.getCurrentThreadAllocatedBytes() >> 20);
                        if (chain.first == null) chain.fill();
                    }
                }
                class Inbox {
                    Node owner;
                    final TreeSet<Integer> due;
                    Inbox(Node owner, Comparator<Integer> by) { this.owner = owner; due = new TreeSet<>(by); }
                }
                class Node {
                    static final Comparator<Integer> BY = (a, b) -> a - b;
                    Node next;
                    final Inbox inbox = new Inbox(this, BY);
                }
                @Checkpointed class Chain {
                    Node first;
                    @Journaled void fill() {
                        for (int i = 0; i < 2000; i++) { Node added = new Node(); added.next = first; first = added; }
                    }
                }
                """;
        run(source);

        assertThat(Integer.parseInt(run(source).get(0))).as("megabytes").isLessThan(200);
    }

    private List<String> run(String source) throws Exception {
        return new Project(Way.BUILD, folder).unverified().module(source).runDespiteErrors("com.acme.Main");
    }
}
