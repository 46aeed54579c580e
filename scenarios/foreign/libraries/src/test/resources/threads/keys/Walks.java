package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import java.util.function.*;
import org.library.*;

/** Calls that walk over an unwoven graph and fail. The counter is watched only once a call reads it. */
public class Walks {
    /** Gives a call the partner without a read of its field. */
    private static Chain unread;

    private static String kind;

    private final List<AtomicInteger> counters = new ArrayList<>(List.of(new AtomicInteger()));
    private final Chain watched;
    private final Chain watchedPartner = kind.equals("owned") ? null : new Chain(1);
    @OwnsState private final Chain owned;
    @OwnsState private final Chain ownedPartner = kind.equals("owned") ? new Chain.Locking(1) : null;

    /** Shows that the class is written for several threads, so that a rollback looks for their writes. */
    private volatile boolean isOpen;

    Walks(int size, String kind) {
        watched = kind.equals("plain") ? new Chain(size) : kind.equals("undeclared") ? new Chain.Locking(size) : null;
        owned = kind.equals("owned") ? new Chain.Locking(size) : null;
    }

    private Chain chain() { return owned == null ? watched : owned; }

    private Chain partner() { return owned == null ? watchedPartner : ownedPartner; }

    @Checkpointed
    void fail(Consumer<Walks> work) {
        work.accept(this);
        throw new ArithmeticException();
    }

    void attempt(Consumer<Walks> work) {
        try {
            fail(work);
        } catch (ArithmeticException expected) {
            // The caller compares the state.
        }
    }

    int total() {
        int total = 0;
        for (Chain.Branch each : chain().branches()) total += each.sales();
        return total;
    }

    void sellAll() {
        for (Chain.Branch each : chain().branches()) each.sell();
    }

    void refer(Chain other) {
        total();
        Chain.Branch branch = chain().branches().get(2);
        branch.partner(other);
        branch.refer();
        branch.partner(null);
    }

    void link() { chain().countWith(counters.get(0)); }

    private static void onOtherThread(Runnable task) { CompletableFuture.runAsync(task).join(); }

    /** Prints the distinct results of many instances, whose identity hash codes differ. */
    private static void print(String name, Consumer<Walks> work) {
        Set<String> results = new TreeSet<>();
        for (int i = 0; i < 40; i++) {
            Walks walks = new Walks(i % 4 == 0 ? 100 : 3, kind);
            unread = walks.partner();
            walks.attempt(work);
            results.add(walks.total() + walks.partner().branches().get(0).sales() + " sales, " + walks.counters.get(0) + " visits");
        }
        System.out.println(name + ": " + results);
    }

    public static void main(String[] args) {
        kind = args[0];
        print("own sales", it -> it.sellAll());
        print("nested", it -> {
            it.sellAll();
            it.attempt(same -> same.sellAll());
            assert it.total() == it.chain().branches().size();
        });
        print("own sales and visit", it -> {
            it.sellAll();
            it.link();
            it.chain().branches().get(2).visit();
        });
        print("unread partner", it -> it.refer(unread));
        print("partner with a counter", it -> {
            it.refer(it.partner());
            it.partner().countWith(it.counters.get(0));
        });
        if (kind.equals("owned")) return; // The declaration rules out other threads in the chain.
        print("other's visit", it -> {
            it.total();
            it.link();
            it.total();
            onOtherThread(() -> it.counters.get(0).incrementAndGet());
        });
        print("other's sale", it -> {
            it.total();
            it.link();
            onOtherThread(() -> it.chain().branches().get(0).sell());
        });
    }
}
