package dev.reknit.runtime.durable;

/** An object that can be changed and that durable ones hold. Equal only to itself. */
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
