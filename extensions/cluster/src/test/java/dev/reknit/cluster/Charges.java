package dev.reknit.cluster;

/** A till, as all class loaders know it. */
public interface Charges {
    /** The kinds of journaled method. */
    enum Signature {
        VOID,
        INT,
        STRING,
        RECORD,
        NESTED
    }

    void charge(Signature signature, int cents, int coupon);

    /** Reads the total, and runs a task while the object is locked. */
    int total(Runnable meanwhile);

    default int total() {
        return total(() -> {});
    }
}
