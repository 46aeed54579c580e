package com.acme;

import java.util.List;

/** Sums the receipts that it is given, and stores none of them. */
public interface Turnover {
    void addAll(List<Receipt> receipts);

    void addAllAtomically(List<Receipt> receipts);

    /** Makes a nested call for each receipt. */
    void addEach(List<Receipt> receipts);

    long total();

    /** A mutable class that is not woven. */
    final class Receipt {
        private long amount;

        public long amount() {
            return amount;
        }

        public Receipt withAmount(long amount) {
            this.amount = amount;
            return this;
        }
    }
}
