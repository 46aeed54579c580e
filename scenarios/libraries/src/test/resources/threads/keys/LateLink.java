package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import org.library.*;

/** A call walks over an unwoven graph, links a counter into it, and fails. */
public class LateLink {
    private final AtomicInteger visits = new AtomicInteger();
    private final Chain chain;

    LateLink(int size) { chain = new Chain(size); }

    @Checkpointed
    void audit(String write) {
        walk();
        if (write.equals("other's branch")) onOtherThread(() -> chain.open());
        chain.countWith(visits);
        walk();
        if (write.equals("other's visit")) onOtherThread(() -> visits.incrementAndGet());
        if (write.equals("own visit")) chain.branches().get(2).visit();
        throw new ArithmeticException();
    }

    private void walk() {
        for (Chain.Branch each : chain.branches()) each.sales();
    }

    private static void onOtherThread(Runnable task) { CompletableFuture.runAsync(task).join(); }

    public static void main(String[] args) throws Exception {
        List<String> lines = new ArrayList<>();
        for (String write : List.of("other's visit", "other's branch", "own visit")) {
            for (int size : new int[] {30, 200}) {
                LateLink office = new LateLink(size);
                try {
                    office.audit(write);
                } catch (ArithmeticException expected) {
                    lines.add(write + ", " + size + ": " + office.visits + " " + office.chain.branches().size());
                }
            }
        }
        lines.forEach(System.out::println);
    }
}
