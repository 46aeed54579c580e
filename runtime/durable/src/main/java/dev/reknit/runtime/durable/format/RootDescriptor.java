package dev.reknit.runtime.durable.format;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import java.util.List;

/** Reads the stored description of a durable object's own class, without creating any object. Not thread-safe. */
public final class RootDescriptor {
    private StoredGraph graph = new StoredGraph();

    private RootDescriptor() {}

    /** Returns the description of a class of which only the stored name is known. */
    public static Descriptor unknown(String name) {
        return Descriptor.of(Kind.OBJECT, List.of(new Shape(name, List.of(), List.of())));
    }

    /** Returns {@link #unknown} if the object is damaged, or has only commands. */
    static Descriptor read(String name, ObjectSource source, Store store) {
        RootDescriptor reader = new RootDescriptor();
        try {
            RecoveryRule.Base base = source.base();
            source.read(base, reader::add);
            LoggedCheckpoints newer =
                    new LoggedCheckpoints(source.logged(), base, () -> reader.graph = new StoredGraph(), reader::add);
            newer.read(source, store);
            return base.hasState() || newer.isAny()
                    ? reader.graph.typeOf(reader.graph.slot(newer.isAny() ? newer.root() : base.root())).descriptor
                    : unknown(name);
        } catch (StoreCorruptException | StateReadException damaged) {
            return unknown(name); // The damage must not keep other classes from starting.
        }
    }

    private void add(int type, byte[] record) {
        if (type != EncodedRecords.CLUSTER_CALL) {
            graph.record(type, record);
        }
    }
}
