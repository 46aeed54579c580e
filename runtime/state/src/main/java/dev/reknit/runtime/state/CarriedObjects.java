package dev.reknit.runtime.state;

import dev.reknit.runtime.internal.ObjectWalk;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.state.codecs.Codec;
import dev.reknit.runtime.state.codecs.FollowedFields;
import dev.reknit.runtime.state.codecs.InternalsCodec;
import dev.reknit.runtime.state.codecs.PartLayout;
import dev.reknit.runtime.state.codecs.SavedContents;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the new objects that an exception carries to the caller, such as a list of validation errors.
 *
 * @hidden Internal; not part of the API.
 */
public final class CarriedObjects {
    /** The number of other objects that are searched, such as records and views. One may lead to the whole state. */
    private static final int MAX_OTHERS = 1 << 16;

    private CarriedObjects() {}

    /** Returns the mutable values in the fields of an exception, its causes and those that it has suppressed. */
    public static List<Object> roots(Throwable failure) {
        List<Object> roots = new ArrayList<>(0);
        ObjectWalk failures = new ObjectWalk(/* expectedSize= */ 2);
        failures.accept(failure);
        while (failures.next() instanceof Throwable each) {
            failures.acceptContents(each.getSuppressed());
            failures.accept(each.getCause());
            for (Field field : Wrappers.FIELDS.get(each.getClass())) {
                try {
                    Object value = FollowedFields.mayLeadToPart(field) ? field.get(each) : null;
                    if (value != null) {
                        roots.add(value);
                    }
                } catch (IllegalAccessException impossible) {
                    throw new AssertionError(impossible);
                }
            }
        }
        return roots;
    }

    /** Returns the new objects that the roots lead to. The search ends at tracked objects that are not new. */
    public static Set<Object> from(List<Object> roots, Predicate<Marked> isNew) {
        Set<Object> found = Collections.newSetFromMap(new IdentityHashMap<>(2));
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>(2));
        Deque<Object> pending = new ArrayDeque<>(roots);
        Consumer<@Nullable Object> queueing = each -> {
            if (each != null && !PartLayout.of(each).codecs().isEmpty() && seen.add(each)) {
                pending.add(each);
            }
        };
        int others = 0;
        for (Object next = pending.poll(); next != null; next = pending.poll()) {
            if (next instanceof Marked marked ? !(isNew.test(marked) && found.add(next)) : ++others > MAX_OTHERS) {
                continue;
            }
            forEachReferenced(next, queueing);
        }
        return found;
    }

    /** Enumerates the objects that an object refers to, or wraps. Returns false if some of them cannot be read. */
    public static boolean forEachReferenced(Object object, Consumer<@Nullable Object> to) {
        if (isUnwrapped(object)) {
            WrappedObjects.of(object).forEach(to);
        }
        boolean isComplete = true;
        for (Codec<?, ?> each : PartLayout.of(object).codecs()) {
            if (each != InternalsCodec.INSTANCE) {
                SavedContents<?, ?> contents = SavedContents.read(each, object, /* isPart= */ false);
                isComplete &= contents != null;
                if (contents != null) {
                    contents.references(Codec.References.to(to));
                }
            }
        }
        return isComplete;
    }

    /** In a native image, serialization fails on an element without metadata. The codecs show those elements anyway. */
    private static boolean isUnwrapped(Object object) {
        String name = object.getClass().getName();
        return object.getClass().getNestHost() == Collections.class
                && object instanceof Serializable
                && !(SourceProbe.IN_NATIVE_IMAGE && (name.contains("$Singleton") || name.endsWith("$CopiesList")));
    }
}
