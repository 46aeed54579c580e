package dev.reknit.benchmarks.store;

import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.UndoLog;
import java.io.Serializable;
import java.util.HashMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A typical small object, as the value of the stored map. It implements by hand the members that the weaver would add.
 */
public final class Parcel implements Tracked, Marked, Saveable, Serializable {
    static final String reknit$state = """
            dev.reknit.benchmarks.store.Parcel
            =id J
            =receiver Ljava/lang/String;
            ~grams J
            ~state I""";

    private static final String reknit$copied = "";
    private static final long serialVersionUID = 1;

    private transient volatile long reknit$mark;

    final long id;
    final String receiver;
    long grams;
    int state;

    Parcel(long id, String receiver, long grams, int state) {
        this.id = id;
        this.receiver = receiver;
        this.grams = grams;
        this.state = state;
    }

    Parcel(StateReader from) {
        from.constructing(this);
        id = from.takeLong();
        receiver = (String) Objects.requireNonNull(from.takeReference());
    }

    @Override
    public long reknit$mark() {
        return reknit$mark;
    }

    @Override
    public void reknit$mark(long mark) {
        reknit$mark = mark;
    }

    @Override
    public void reknit$undo(int level, long stamp, UndoLog log) {}

    @Override
    public void reknit$reach(UndoLog log) {}

    @Override
    public @Nullable InstanceLock reknit$lock() {
        return null;
    }

    @Override
    public void reknit$lock(@Nullable InstanceLock lock) {}

    @Override
    public void reknit$saveFinal(StateWriter to) {
        to.putLong(id);
        to.putReference(receiver);
    }

    @Override
    public void reknit$save(StateWriter to) {
        to.putLong(grams);
        to.putInt(state);
    }

    @Override
    public void reknit$load(StateReader from) {
        grams = from.takeLong();
        state = from.takeInt();
    }

    @Override
    public void reknit$refill(StateReader from) {
        from.takeLong();
        from.refill(receiver);
    }

    /** Returns a map of parcels with the keys 0, 1, 2 and so on. */
    public static HashMap<Long, Parcel> map(int entries) {
        HashMap<Long, Parcel> parcels = new HashMap<>();
        for (long id = 0; id < entries; id++) {
            parcels.put(id, new Parcel(id, "receiver " + id % 100_000, id * 31 % 20_000, (int) (id % 7)));
        }
        return parcels;
    }

    /** Returns a hash of all fields, to verify that the parcel was read back correctly. */
    public long hash() {
        return (id * 31 + receiver.hashCode()) * 31 + grams * 31 + state;
    }
}
