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

    private final List<AtomicInteger> counters = new ArrayList<>(List.of(new AtomicInteger()));
    private final Chain chain;
    private final Chain partner = new Chain(1);

    Walks(int size) { chain = new Chain(size); }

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
        for (Chain.Branch each : chain.branches()) total += each.sales();
        return total;
    }

    void sellAll() {
        for (Chain.Branch each : chain.branches()) each.sell();
    }

    void refer(Chain other) {
        total();
        Chain.Branch branch = chain.branches().get(2);
        branch.partner(other);
        branch.refer();
        branch.partner(null);
    }

    void link() { chain.countWith(counters.get(0)); }

    private static void onOtherThread(Runnable task) { CompletableFuture.runAsync(task).join(); }

    /** Prints the distinct results of many instances, whose identity hash codes differ. */
    private static void print(String name, Consumer<Walks> work) {
        Set<String> results = new TreeSet<>();
        for (int i = 0; i < 40; i++) {
            Walks walks = new Walks(i % 4 == 0 ? 100 : 3);
            unread = walks.partner;
            walks.attempt(work);
            results.add(walks.total() + walks.partner.branches().get(0).sales() + " sales, " + walks.counters.get(0) + " visits");
        }
        System.out.println(name + ": " + results);
    }

    public static void main(String[] args) {
        print("own sales", it -> it.sellAll());
        print("nested", it -> {
            it.sellAll();
            it.attempt(same -> same.sellAll());
            assert it.total() == it.chain.branches().size();
        });
        print("own sales and visit", it -> {
            it.sellAll();
            it.link();
            it.chain.branches().get(2).visit();
        });
        print("unread partner", it -> it.refer(unread));
        print("partner with a counter", it -> {
            it.refer(it.partner);
            it.partner.countWith(it.counters.get(0));
        });
        print("other's visit", it -> {
            it.total();
            it.link();
            it.total();
            onOtherThread(() -> it.counters.get(0).incrementAndGet());
        });
        print("other's sale", it -> {
            it.total();
            it.link();
            onOtherThread(() -> it.chain.branches().get(0).sell());
        });
    }
}
