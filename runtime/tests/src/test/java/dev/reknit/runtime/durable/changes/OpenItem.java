package dev.reknit.runtime.durable.changes;

/** An entity in its own file, whose fields any class can write. */
class OpenItem {
    public long count;
    public final StringBuilder notes = new StringBuilder();

    void edit() {
        count++;
        notes.append('x');
    }

    @Override
    public String toString() {
        return count + " " + notes;
    }
}
