package org.library;

import java.util.*;
import java.util.concurrent.atomic.*;

/** Unwoven objects that refer to their parent, which has no thread-safe member until it is given a counter. */
public class Chain {
    private final List<Branch> branches = new ArrayList<>();
    private AtomicInteger visits;

    public static class Branch {
        private Chain chain;
        private int sales;
        private Chain partner;

        public int sales() { return sales; }

        public void sell() { sales++; }

        public void partner(Chain other) { partner = other; }

        public void refer() { partner.branches.get(0).sell(); }

        public void visit() { chain.visits.incrementAndGet(); }
    }

    /** Is thread-safe, so its field needs a declaration. */
    public static class Locking extends Chain {
        public Locking(int size) { super(size); }

        @Override
        public synchronized void open() { super.open(); }
    }

    public Chain(int size) {
        while (branches.size() < size) open();
    }

    public void open() {
        Branch opened = new Branch();
        opened.chain = this;
        branches.add(opened);
    }

    public List<Branch> branches() { return branches; }

    public void countWith(AtomicInteger counter) { visits = counter; }
}
