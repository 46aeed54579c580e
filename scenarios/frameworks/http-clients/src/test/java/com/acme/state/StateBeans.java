package com.acme.state;

import dev.reknit.Checkpointed;

/** Beans with state, outside the package that the starter scans for the other tests. */
public final class StateBeans {
    private StateBeans() {}

    /** Needs a rollback. */
    public static class Cart {
        @Checkpointed
        void add() {}
    }

    /** Needs a store. */
    @Checkpointed
    public static class Ledger {}
}
