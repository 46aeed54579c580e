package dev.reknit.runtime.durable;

/** A mutable part of durable objects, with identity equality. */
public final class Box {
    private long count;

    public Box(long count) {
        this.count = count;
    }

    public void count(long now) {
        count = now;
    }

    public long count() {
        return count;
    }

    @Override
    public String toString() {
        return "box " + count;
    }
}
