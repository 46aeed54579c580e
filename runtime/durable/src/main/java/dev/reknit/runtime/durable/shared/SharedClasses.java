package dev.reknit.runtime.durable.shared;

import dev.reknit.runtime.durable.format.RootDescriptor;
import dev.reknit.runtime.durable.format.StoreIndex;
import dev.reknit.runtime.durable.format.StoredClasses;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The classes of a shared store. Reads the objects of other processes without disturbing them. Thread-safe. */
public record SharedClasses(VersionedStore store) implements StoredClasses {
    @Override
    public Set<String> names() {
        Set<String> names = new TreeSet<>();
        store.samples().forEach(each -> names.add(each.name()));
        return names;
    }

    @Override
    public List<String> keys(String name, int limit) {
        return store.keys(name, /* after= */ null, limit);
    }

    @Override
    public @Nullable Identity sample(String name) {
        return store.samples().stream()
                .filter(each -> each.name().equals(name))
                .map(each -> new Identity(name, each.key()))
                .findFirst()
                .orElse(null);
    }

    @Override
    public @Nullable Descriptor describe(String name) {
        for (Member each : store.samples()) {
            if (each.name().equals(name)) {
                try (Store files = store.peek(each)) {
                    Descriptor found = files == null ? null : describe(name, files);
                    return found != null ? found : RootDescriptor.unknown(name);
                }
            }
        }
        return null;
    }

    /** Returns the index of a store that is only read. */
    public static StoreIndex index(Store files) {
        return new StoreIndex(files).build(file -> {}, (position, type, data) -> {});
    }

    private static @Nullable Descriptor describe(String name, Store files) {
        try {
            return index(files).describe(name);
        } catch (StoreException unreadable) {
            return null; // A damaged object, or the key of another application, must not keep this class from starting.
        }
    }
}
