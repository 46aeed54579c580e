package dev.reknit.runtime.quorum;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The value of a register, with its recent history.
 *
 * @param changes the latest change of each recent writer, newest first; a retrying proposer uses these to find out
 *     whether its earlier attempt took effect
 */
record Value(List<Stamp> changes, byte[] bytes) {
    static final Value NONE = new Value(List.of(), new byte[0]);

    private static final int WRITERS = 128;

    /**
     * Identifies one change.
     *
     * @param writer the ID of the proposer, which makes one change at a time
     * @param id a random ID
     * @param version the number of changes up to and including this one
     */
    record Stamp(long writer, long id, long version) {
        private static final Stamp NONE = new Stamp(0, 0, 0);
    }

    /** Returns the value after a change by a writer, whose stamp replaces any earlier one of that writer. */
    Value next(long writer, long id, byte[] other) {
        List<Stamp> last = new ArrayList<>();
        last.add(new Stamp(writer, id, stamp().version + 1));
        changes.stream()
                .filter(each -> each.writer != writer)
                .limit(WRITERS - 1)
                .forEach(last::add);
        return new Value(last, other);
    }

    private Stamp stamp() {
        return changes.isEmpty() ? Stamp.NONE : changes.get(0);
    }

    boolean isSameAs(Value other) {
        return stamp().equals(other.stamp());
    }

    /**
     * Returns whether this value is known to be {@code other}, or to derive from it. {@code other} must be the latest
     * value that its writer has proposed.
     */
    boolean follows(Value other) {
        return changes.contains(other.stamp());
    }

    /** Whether so many writers have followed {@code other} that its stamp may have been dropped from the history. */
    boolean mayHaveForgotten(Value other) {
        return changes.size() == WRITERS && changes.get(WRITERS - 1).version > other.stamp().version;
    }

    void write(DataOutputStream out) throws IOException {
        out.writeInt(changes.size());
        for (Stamp each : changes) {
            out.writeLong(each.writer);
            out.writeLong(each.id);
            out.writeLong(each.version);
        }
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    static Value read(DataInputStream in) throws IOException {
        List<Stamp> changes = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            changes.add(new Stamp(in.readLong(), in.readLong(), in.readLong()));
        }
        return new Value(changes, in.readNBytes(in.readInt()));
    }
}
