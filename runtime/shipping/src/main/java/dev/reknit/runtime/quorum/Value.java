package dev.reknit.runtime.quorum;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * What a register has.
 *
 * @param changes the last one of each recent writer, newest first; by these a proposer that tries again learns whether
 *     its earlier attempt came through
 */
record Value(List<Stamp> changes, byte[] bytes) {
    static final Value NONE = new Value(List.of(), new byte[0]);

    private static final int WRITERS = 128;

    /**
     * One change.
     *
     * @param writer makes one change at a time
     * @param id drawn at random
     * @param version how many changes there were with this one
     */
    record Stamp(long writer, long id, long version) {
        private static final Stamp NONE = new Stamp(0, 0, 0);
    }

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

    /** Whether this is a writer's last value, or is known to be made of it. */
    boolean follows(Value other) {
        return changes.contains(other.stamp());
    }

    /** Whether so many have written since that it would not be known. */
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
