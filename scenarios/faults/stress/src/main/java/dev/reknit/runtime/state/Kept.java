package dev.reknit.runtime.state;

/**
 * A hand-written equivalent of a woven object, with one data field and the mark that change tracking uses. All
 * instances share one {@code ChangeTracker}.
 */
public class Kept implements Marked {
    static final ChangeTracker KEEPER = new ChangeTracker() {
        @Override
        protected void notified(Marked object) {
            ((Kept) object).told = true;
        }
    };

    volatile boolean told;
    int field;
    private volatile long mark;

    /** Writes the field in the same way as woven code. */
    final void write(int value) {
        field = value;
        if (mark < 0) {
            ChangeTracker.written(this);
        }
    }

    @Override
    public final long reknit$mark() {
        return mark;
    }

    @Override
    public final void reknit$mark(long now) {
        mark = now;
    }
}
