package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import org.library.*;

/** A call walks over an unwoven graph, links a counter into it, and fails. */
public class LateLink {
    private final AtomicInteger visits = new AtomicInteger();
    private final Chain watched;
    @OwnsState private final Chain owned;

    /** Shows that the class is written for several threads, so that a rollback looks for their writes. */
    private volatile boolean isOpen;

    LateLink(int size, String kind) {
        watched = kind.equals("plain") ? new Chain(size) : kind.equals("undeclared") ? new Chain.Locking(size) : null;
        owned = kind.equals("owned") ? new Chain.Locking(size) : null;
    }

    private Chain chain() { return owned == null ? watched : owned; }

    @Checkpointed
    void audit(String write) {
        walk();
        if (write.equals("other's branch")) onOtherThread(() -> chain().open());
        chain().countWith(visits);
        walk();
        if (write.equals("other's visit")) onOtherThread(() -> visits.incrementAndGet());
        if (write.equals("own visit")) chain().branches().get(2).visit();
        throw new ArithmeticException();
    }

    private void walk() {
        for (Chain.Branch each : chain().branches()) each.sales();
    }

    private static void onOtherThread(Runnable task) { CompletableFuture.runAsync(task).join(); }

    public static void main(String[] args) throws Exception {
        List<String> lines = new ArrayList<>();
        for (String write : List.of("other's visit", "other's branch", "own visit")) {
            if (write.startsWith("other's") && args[0].equals("owned")) continue; // The declaration rules them out.
            for (int size : new int[] {30, 200}) {
                LateLink office = new LateLink(size, args[0]);
                try {
                    office.audit(write);
                } catch (ArithmeticException expected) {
                    lines.add(write + ", " + size + ": " + office.visits + " " + office.chain().branches().size());
                }
            }
        }
        lines.forEach(System.out::println);
    }
}
