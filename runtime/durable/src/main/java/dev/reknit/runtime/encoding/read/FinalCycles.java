package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.types.FieldsSerializer;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds cycles of final fields, such as that of an object and its inner-class object. A final field that refers back
 * to an object under construction is left null, and is set as soon as that object exists. Both objects must be saved
 * field by field. Not thread-safe.
 */
final class FinalCycles {
    /** A final field of the object in the slot {@code holder}. */
    private record Link(int holder, Field field) {}

    private final ObjectLoader loader;
    private final StoredGraph stored;

    /** The fields that are still null, by the slot that they refer to. */
    private final Map<Integer, List<Link>> open = new HashMap<>(0);

    FinalCycles(ObjectLoader loader, StoredGraph stored) {
        this.loader = loader;
        this.stored = stored;
    }

    /** Returns the exception for an object whose creation needs that object itself. */
    static StateReadException unresolvable(StoredClass type) {
        return new StateReadException("The saved state has an object of the class " + type.descriptor.name()
                + " in a reference cycle that cannot be rebuilt: it consists of final fields, components of"
                + " records, or elements of Set.of and keys of Map.of. Make one of the fields not final.");
    }

    /** Returns whether the stored final fields form a cycle through an object, as do those that are still final. */
    boolean contains(int slot) {
        return FinalFields.isInCycle(loader, slot, /* asDeclared= */ false)
                && FinalFields.isInCycle(loader, slot, /* asDeclared= */ true);
    }

    /** Postpones the reference to an object under construction that was just read. Returns false if it cannot. */
    boolean postpone(int target) {
        int holder = loader.reader.leave().slot();
        if (holder < 0 || !hasFields(holder) || !hasFields(target)) {
            return false;
        }
        int end = loader.reader.at;
        List<Link> found = new ArrayList<>(1);
        StoredClass type = stored.typeOf(holder);
        FinalFields.forEach(loader.serializer(type), type, stored.atFields(holder), loader, (field, saved, in) -> {
            // A reference within an inline value, such as an Optional, matches no field.
            if (saved.letter() == 'L' && in.isAtObject() && stored.slot(in.objectNumber()) == target && in.at == end) {
                found.add(new Link(holder, field));
            }
        });
        return !found.isEmpty()
                && open.computeIfAbsent(target, _ -> new ArrayList<>()).addAll(found);
    }

    private boolean hasFields(int slot) {
        Serializer serializer = loader.serializer(loader.typeOf(slot));
        return serializer instanceof SaveableSerializer || serializer instanceof FieldsSerializer;
    }

    /** Sets the fields that refer to an object that has just been created. */
    void close(int target, Object made) {
        List<Link> links = open.isEmpty() ? null : open.remove(target);
        if (links != null) {
            @Nullable Object[] objects = stored.slots().objects;
            links.forEach(each -> Instances.set(each.field, Objects.requireNonNull(objects[each.holder]), made));
        }
    }

    /** Throws if a field is still null, which an {@linkplain EagerObjects eager object} must not see. */
    void checkClosed() {
        if (!open.isEmpty()) {
            throw unresolvable(stored.typeOf(open.keySet().iterator().next()));
        }
    }

    void clear() {
        open.clear();
    }
}
