package dev.reknit.runtime.state;

/** An object as the weaver leaves it, with a field and a mark; and one keeper for all. */
public class Kept implements Marked {
    static final Keeper KEEPER = new Keeper() {
        @Override
        protected void told(Marked object) {
            ((Kept) object).told = true;
        }
    };

    volatile boolean told;
    int field;
    private volatile long mark;

    /** As woven code writes. */
    final void write(int value) {
        field = value;
        if (mark < 0) {
            Keeper.written(this);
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
