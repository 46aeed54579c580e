package dev.reknit.benchmarks.store;

/** A value in the map of a {@link Warehouse}. It has the same fields as a {@link Parcel}, but is woven. */
final class Crate {
    private final long id;
    private final String receiver;
    private final long grams;
    private final int state;

    Crate(long id, String receiver, long grams, int state) {
        this.id = id;
        this.receiver = receiver;
        this.grams = grams;
        this.state = state;
    }

    /** Returns a hash of all fields. */
    long hash() {
        return (id * 31 + receiver.hashCode()) * 31 + grams * 31 + state;
    }
}
