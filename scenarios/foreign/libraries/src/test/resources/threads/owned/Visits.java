package com.acme;

import dev.reknit.*;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/** A caller that has copied the array of an owner before another thread's call changes that array. */
public class Visits {
    private final Counts counts = new Counts();

    @OwnsState
    static class Counts {
        /** The agent does not track a field of this access, so a caller copies the array when it begins. */
        final int[] byPage = new int[2];

        @Checkpointed
        void count(int page) { byPage[page]++; }
    }

    @Checkpointed
    void fail(Runnable work) {
        work.run();
        throw new IllegalStateException();
    }

    private void countOnOtherThread(int page) {
        CompletableFuture.runAsync(() -> counts.count(page)).join();
    }

    private void run(String name, Runnable work) {
        Arrays.fill(counts.byPage, 0);
        try {
            fail(work);
        } catch (IllegalStateException undone) {
            String outcome = undone.getSuppressed().length == 0 ? "undone " : "conflict ";
            System.out.println(name + ": " + outcome + Arrays.toString(counts.byPage));
        }
    }

    public static void main(String[] args) {
        Visits visits = new Visits();
        Counts counts = visits.counts;
        visits.run("other element", () -> {
            visits.countOnOtherThread(0);
            counts.count(1);
        });
        visits.run("same element, twice", () -> {
            visits.countOnOtherThread(0);
            counts.count(0);
            counts.count(0);
        });
        visits.run("other thread last", () -> {
            counts.count(1);
            visits.countOnOtherThread(0);
        });
        visits.run("own write first", () -> {
            counts.byPage[0]++;
            counts.count(0);
        });
        visits.run("own writes around", () -> {
            counts.byPage[0]++;
            counts.count(0);
            counts.byPage[1]++;
        });
    }
}
