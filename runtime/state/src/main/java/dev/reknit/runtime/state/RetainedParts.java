package dev.reknit.runtime.state;

import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.internal.Holders;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.state.codecs.FollowedFields;
import dev.reknit.runtime.state.codecs.ImageTypes;
import dev.reknit.runtime.state.codecs.PartLayout;
import dev.reknit.runtime.state.codecs.TypeRules;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Searches a library object for references into the state of a durable object. For example, a histogram may retain an
 * array that is a {@linkplain dev.reknit.runtime.state part} of the state, and write to it whenever it is called. That
 * array must be copied before such a call.
 *
 * <p>A service may lead to the whole application, so the search is breadth-first and bounded. It reads only fields and
 * plain collections, so it runs no application code and takes no lock. A collection that exceeds the bound is read only
 * if one of its first elements is an untracked part, such as an array or date of the state.
 *
 * @hidden Internal; not part of the API.
 */
public final class RetainedParts {
    /** The <i>budget</i> of a search: the number of references that it follows. */
    private static final int MAX_REFERENCES = 128;
    /** How many of the first elements of an oversized collection are tested. */
    private static final int SAMPLE = 16;

    /** The collections whose iteration runs no application code. */
    private static final Set<Class<?>> PLAIN = Set.of(
            ArrayList.class,
            LinkedList.class,
            ArrayDeque.class,
            CopyOnWriteArrayList.class,
            HashSet.class,
            LinkedHashSet.class,
            HashMap.class,
            LinkedHashMap.class,
            TreeMap.class,
            EnumMap.class,
            ConcurrentHashMap.class);

    private static final ClassValue<References> REFERENCES = new ClassCache<>() {
        @Override
        protected References computeValue(Class<?> type) {
            return References.of(type);
        }
    };

    private final List<StateParts> states;
    /** The queue of the breadth-first search, including the objects that have been visited. */
    private final List<Object> reached = new ArrayList<>();

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>(MAX_REFERENCES));
    /** How many more references the search may follow. */
    private int budget = MAX_REFERENCES;

    private RetainedParts(List<StateParts> states) {
        this.states = states;
    }

    /**
     * The kind of a class. It is computed once per class, since a failing {@code instanceof} with an interface is slow.
     */
    private enum Kind {
        /** Immutable, or never state. */
        VALUE,
        /** Has a mark, which shows whose part it is. Includes the tracked collections. */
        WOVEN,
        /** A class of the JDK, an array or a proxy. Its fields are closed, so it is read through known methods. */
        OF_JDK,
        /** Any other class. Only its fields are read, since its methods are the code of a library or service. */
        UNWOVEN;

        static Kind of(Class<?> type) {
            if (Enum.class.isAssignableFrom(type) || FollowedFields.isValue(type)) {
                return VALUE;
            }
            if (Marked.class.isAssignableFrom(type)) {
                return WOVEN;
            }
            return type.isArray() || TypeRules.isJdk(type) || Holders.includes(type) || Proxy.isProxyClass(type)
                    ? OF_JDK
                    : UNWOVEN;
        }
    }

    /** The fields of a class that may lead to a part. */
    private record References(Kind kind, List<Field> ofInstances, List<Field> ofClass) {
        static References of(Class<?> type) {
            References found = new References(Kind.of(type), new ArrayList<>(), new ArrayList<>());
            try {
                for (Field field : ClassFields.of(type, References::isSearched)) {
                    if (FollowedFields.mayLeadToPart(field)
                            && !field.getName().startsWith("reknit$")
                            && field.trySetAccessible()) {
                        (Modifier.isStatic(field.getModifiers()) ? found.ofClass : found.ofInstances).add(field);
                    }
                }
            } catch (LinkageError missing) {
                // Ignored: the type of a field belongs to an optional dependency that is missing.
            }
            return found;
        }

        /** Collections are read by their methods. Class loaders and loggers are infrastructure, and are left out. */
        private static boolean isSearched(Class<?> type) {
            return !TypeRules.isJdk(type)
                    && !TrackedCollection.class.isAssignableFrom(type)
                    && !ClassLoader.class.isAssignableFrom(type)
                    && !type.getName().endsWith("Logger");
        }
    }

    /**
     * Returns whether a search of a holder can find any part. The holder is an object, or a class if its static fields
     * are to be searched.
     */
    public static boolean mayBeIn(Object holder) {
        return holder instanceof Class
                || holder instanceof Proxy
                || isUnreadable(holder.getClass())
                || !REFERENCES.get(holder.getClass()).ofInstances().isEmpty();
    }

    /**
     * Returns the parts that a bounded search finds from a holder. The search does not enter durable objects, because
     * their methods have barriers.
     */
    public static List<Object> in(Object holder, List<StateParts> states) {
        if (isUnreadable(holder instanceof Class<?> type ? type : holder.getClass())) {
            return List.of(ImageTypes.ANY_PART);
        }
        RetainedParts search = new RetainedParts(states);
        if (holder instanceof Class<?> type) {
            search.queueFields(REFERENCES.get(type).ofClass(), null);
        } else {
            search.queueContents(holder);
        }
        List<Object> parts = new ArrayList<>();
        for (int i = 0; i < search.reached.size(); i++) {
            search.visit(search.reached.get(i), parts);
        }
        return parts;
    }

    /** Adds an object to the result if it is a part, and queues the objects behind it as its {@link Kind} allows. */
    private void visit(Object object, List<Object> parts) {
        References references = REFERENCES.get(object.getClass());
        if (references.kind() == Kind.VALUE || !seen.add(object)) {
            return;
        }
        // A buffer or a view of the JDK stands for the array or the collection that it writes to.
        Object storage = references.kind() == Kind.OF_JDK ? StoredViews.storage(object) : object;
        boolean isPart = StateParts.isKnown(states, storage);
        if (isPart) {
            parts.add(storage);
        }
        if (isUnreadable(object.getClass())) {
            parts.add(ImageTypes.ANY_PART);
        } else if (references.kind() == Kind.UNWOVEN) {
            queueFields(references.ofInstances(), object);
        } else if (budget > 0 && (references.kind() == Kind.OF_JDK || shouldEnter(object, isPart))) {
            queueContents(storage);
        }
    }

    private static boolean isUnreadable(Class<?> type) {
        return SourceProbe.IN_NATIVE_IMAGE && ImageTypes.isUnreadable(type);
    }

    /** The search enters neither a durable object, nor an object that belongs to another state. */
    private static boolean shouldEnter(Object woven, boolean isPart) {
        return !InstanceLock.isDurable(woven) && (isPart || ChangeTracker.of(woven) == null);
    }

    /** Queues the objects to which an object refers: its elements, its value, or its fields. */
    private void queueContents(Object object) {
        if (object instanceof Object[] array) {
            queueElements(object, Arrays.asList(array));
        } else if (object instanceof Collection<?> all && isPlain(all)) {
            queueElements(object, all);
        } else if (object instanceof Map<?, ?> map && isPlain(map)) {
            queueElements(object, map.values());
        } else if (object instanceof AtomicReference<?> reference) {
            queue(reference.get());
        } else if (Holders.includes(object.getClass())) {
            queue(Holders.valueOf(object));
        } else if (Proxy.isProxyClass(object.getClass())) {
            queue(Proxy.getInvocationHandler(object));
        } else {
            queueFields(REFERENCES.get(object.getClass()).ofInstances(), object);
        }
    }

    private static boolean isPlain(Object collection) {
        return collection instanceof TrackedCollection
                || PLAIN.contains(collection.getClass())
                || collection.getClass().getName().startsWith("java.util.ImmutableCollections");
    }

    /**
     * Queues all elements if the budget suffices. Otherwise it queues only the untracked parts among them, beyond the
     * budget, and none if the collection is itself a part, which is then in the result already.
     */
    private void queueElements(Object container, Collection<?> elements) {
        try {
            if (elements.size() <= budget) {
                for (Iterator<?> each = elements.iterator(); budget > 0 && each.hasNext(); ) {
                    queue(each.next());
                }
            } else if (!StateParts.isKnown(states, container) && startsWithUntrackedPart(elements)) {
                for (Object each : elements) {
                    if (isUntrackedPart(each)) {
                        reached.add(each);
                    }
                }
            }
        } catch (RuntimeException changing) {
            // Another thread is changing the service's collection; skip the remaining elements.
        }
    }

    private boolean startsWithUntrackedPart(Collection<?> elements) {
        Iterator<?> each = elements.iterator();
        for (int i = 0; i < SAMPLE && each.hasNext(); i++) {
            if (isUntrackedPart(each.next())) {
                return true;
            }
        }
        return false;
    }

    private boolean isUntrackedPart(@Nullable Object object) {
        return object != null
                && PartLayout.of(object).role() == PartLayout.Role.MUTABLE
                && StateParts.isKnown(states, object);
    }

    private void queueFields(List<Field> fields, @Nullable Object object) {
        try {
            for (int i = 0; i < fields.size() && budget > 0; i++) {
                queue(fields.get(i).get(object));
            }
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private void queue(@Nullable Object reference) {
        if (reference != null) {
            budget--;
            if (budget >= 0) {
                reached.add(reference);
            }
        }
    }
}
