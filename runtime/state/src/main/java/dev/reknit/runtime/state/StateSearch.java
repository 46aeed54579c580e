package dev.reknit.runtime.state;

import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.state.codecs.Codec;
import dev.reknit.runtime.state.codecs.FollowedFields;
import dev.reknit.runtime.state.codecs.Libraries;
import dev.reknit.runtime.state.codecs.PartLayout;
import dev.reknit.runtime.state.codecs.TypeRules;
import dev.reknit.runtime.state.copy.GraphSnapshot;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Searches for objects that belong to the state now, or have belonged to it during the outermost call. It therefore
 * follows the present references of each object, and the old ones in the undo log. Used once, while the log is paused.
 */
final class StateSearch {
    private static final Set<String> PACKAGES_OF_ENTRIES =
            Set.of(UndoLog.class.getPackageName() + ".collections", UndoLog.class.getPackageName() + ".keys");

    /** A container of up to this size does not wait for the other objects. */
    private static final int SMALL = 16;

    private static final ClassValue<Fields> FIELDS = new ClassCache<>() {
        @Override
        protected Fields computeValue(Class<?> type) {
            return Fields.of(type);
        }
    };

    /**
     * The fields of a class that a rollback restores, and that may lead to a mutable object.
     *
     * @param areAll whether the objects of the class refer to no further ones, so that their codecs are not needed
     */
    private record Fields(List<Field> followed, boolean areAll) {
        static Fields of(Class<?> type) {
            List<Field> followed = new ArrayList<>();
            if (type.isArray() || type.isHidden() || TypeRules.find(type) != null || isOfCollections(type)) {
                return new Fields(followed, /* areAll= */ false);
            }
            Class<?> each = GeneratedClasses.bean(type);
            for (; !TypeRules.isJdk(each); each = each.getSuperclass()) {
                for (Field field : Libraries.referenceFields(each)) {
                    if (Libraries.role(field, type).isRolledBack() && FollowedFields.mayLeadToPart(field)) {
                        followed.add(field);
                    }
                }
            }
            return new Fields(followed, each == Object.class && Marked.class.isAssignableFrom(type));
        }
    }

    /** By changed object, the values of its entries and copies. */
    private final Map<Object, List<@Nullable Object>> oldValues = new IdentityHashMap<>();

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Object> pending = new ArrayDeque<>();

    /** The arrays and collections that wait, the smallest first. They come last, since one may hold most of the state. */
    private final Queue<Container> containers = new PriorityQueue<>(Comparator.comparingInt(Container::size));

    private record Container(Object object, int size) {}

    /** The objects that have not been found so far. */
    private final Set<Object> sought;

    private StateSearch(Set<Object> sought) {
        this.sought = sought;
    }

    /** Prepares a search that knows the old values in a log. */
    static StateSearch withOldValues(Set<Object> sought, UndoLog log) {
        StateSearch search = new StateSearch(sought);
        for (EntryCursor entry = new EntryCursor(log, 0); entry.next(); ) {
            Object target = entry.target();
            if (target instanceof GraphSnapshot snapshot) {
                snapshot.contents()
                        .forEach(each -> each.references(Codec.References.to(search.oldValuesOf(each.object())::add)));
            } else if (target != null) {
                search.oldValuesOf(target).addAll(entry.values());
            }
        }
        return search;
    }

    /** Implements {@link StateRoots#forEachReplaced}. */
    static void forEachReplaced(UndoLog log, int from, BiConsumer<Marked, Marked> to) {
        for (EntryCursor entry = new EntryCursor(log, from); entry.next(); ) {
            if (entry.target() instanceof Marked holder) {
                Consumer<@Nullable Object> report = value -> {
                    if (value instanceof Marked old && old != holder) {
                        to.accept(holder, old);
                    }
                };
                for (Object each : entry.values()) {
                    if (each != null && isOfEntry(each)) {
                        forEachField(each, report);
                    } else {
                        report.accept(each);
                    }
                }
            }
        }
    }

    private List<@Nullable Object> oldValuesOf(Object changed) {
        return oldValues.computeIfAbsent(changed, _ -> new ArrayList<>());
    }

    /**
     * Removes the sought objects that the roots lead to. Ends as soon as it has found all of them.
     *
     * @throws IllegalStateException if an object cannot be read
     */
    void removeReachable(Collection<? extends @Nullable Object> roots) {
        for (Object each : roots) {
            if (each instanceof Enum && seen.add(each)) { // Any other constant is global, like a static field.
                pending.add(each);
            }
            add(each);
        }
        while (!sought.isEmpty() && !(pending.isEmpty() && containers.isEmpty())) {
            addReferenced(pending.isEmpty() ? containers.remove().object : pending.remove());
        }
    }

    private void addReferenced(Object object) {
        oldValues.getOrDefault(object, List.of()).forEach(this::add);
        Fields fields = FIELDS.get(object.getClass());
        for (int i = 0; i < fields.followed.size(); i++) {
            add(Libraries.valueOf(fields.followed.get(i), object));
        }
        if (isOfEntry(object)) {
            forEachField(object, this::add);
        } else if (!fields.areAll && !CarriedObjects.forEachReferenced(object, this::add)) {
            throw new IllegalStateException("cannot read a " + object.getClass().getName());
        }
    }

    private void add(@Nullable Object object) {
        if (object == null || object instanceof String || object instanceof Enum) {
            return;
        }
        sought.remove(object);
        Fields fields = FIELDS.get(object.getClass());
        boolean mayRefer = !fields.followed.isEmpty()
                || (!fields.areAll
                        && !(object.getClass().isArray() && !(object instanceof Object[]))
                        && (object instanceof Marked
                                || !PartLayout.of(object).codecs().isEmpty()
                                || isOfEntry(object)));
        if (mayRefer && seen.add(object)) {
            int size = sizeOf(object);
            boolean _ = size > SMALL ? containers.add(new Container(object, size)) : pending.add(object);
        }
    }

    /** Returns the size of an array or a tracked collection; 0 for any other object. */
    private static int sizeOf(Object object) {
        return switch (object) {
            case Object[] array -> array.length;
            case Collection<?> all when object instanceof TrackedCollection -> all.size();
            case Map<?, ?> map when object instanceof TrackedCollection -> map.size();
            default -> 0;
        };
    }

    /** Returns whether an object is internal to a tracked collection, and may hold the old values of an entry. */
    private static boolean isOfEntry(Object object) {
        return !(object instanceof Marked) && !object.getClass().isArray() && isOfCollections(object.getClass());
    }

    private static boolean isOfCollections(Class<?> type) {
        return PACKAGES_OF_ENTRIES.contains(type.getPackageName());
    }

    private static void forEachField(Object object, Consumer<@Nullable Object> to) {
        for (Field field : ClassFields.of(object.getClass())) {
            if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
                to.accept(Libraries.valueOf(field, object));
            }
        }
    }
}
