package dev.reknit.runtime.durable.format;

import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.encoding.stored.Descriptor;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The durable classes whose objects a store has, as far as the store knows them without the application. */
public interface StoredClasses {
    /** Returns the names of the classes that have saved objects. */
    Set<String> names();

    /** Returns the first keys of the objects with a stored name. */
    List<String> keys(String name, int limit);

    /** Returns one object with a stored name, preferably that without a key; null if there is none. */
    @Nullable
    Identity sample(String name);

    /**
     * Reads one object with a stored name, and returns the description of its class. If the object cannot be read, the
     * description has only that name. Returns null if there is no such object.
     */
    @Nullable
    Descriptor describe(String name);
}
