package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.internal.Holders;
import dev.reknit.runtime.state.ChangedKey;
import dev.reknit.runtime.state.ChangedObjects;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.StateRoots;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoGroup;
import dev.reknit.runtime.state.UndoLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.RandomAccess;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The saved parts that a committing call has received as arguments. Its caller may have changed them by reflection, as
 * a JSON mapper does. So each is compared with its saved fields. Those that differ, and those that the call stores, are
 * audited with all parts behind them. If the call has changed nothing, all are. Guarded by the object's lock.
 */
final class GivenParts implements LongConsumer, ChangedObjects {
    private static final Set<Class<?>> KNOWN = Set.of(
            ArrayList.class,
            HashSet.class,
            LinkedHashSet.class,
            TreeSet.class,
            Arrays.asList().getClass());

    private final ObjectTable table;
    private final ArrayList<Marked> parts = new ArrayList<>(0);

    /** The numbers of the {@link #parts}, sorted. */
    private long[] numbers = new long[4];

    /** The indexes of the {@link #numbers} that the call has stored. */
    private final BitSet stored = new BitSet();

    /** Whether the undo log has an entry for anything. */
    private boolean hasWritten;

    GivenParts(ObjectTable table) {
        this.table = table;
    }

    /** Implements {@link CommitView#given}. */
    boolean add(UndoLog log, int from, boolean commits, ReflectedWrites audit, PendingChanges pending) {
        parts.clear();
        stored.clear();
        addAll(StateRoots.arguments(log));
        if (parts.isEmpty()) {
            return false;
        }
        Arrays.sort(numbers, 0, parts.size());
        hasWritten = false;
        log.changedSince(from, this);
        List<Object> edited = findEdited(audit);
        for (int i = 0; i < edited.size(); i++) {
            pending.found.accept(edited.get(i));
        }
        if (!commits && edited.isEmpty()) {
            parts.clear();
        }
        return !edited.isEmpty();
    }

    /** Adds the saved parts among arguments, and among the elements of those that are known containers. */
    private void addAll(List<Object> arguments) {
        UndoLog paused = UndoLog.pause();
        try {
            for (int i = 0; i < arguments.size(); i++) {
                switch (arguments.get(i)) {
                    case Object[] array -> addElements(Arrays.asList(array));
                    case List<?> list when isKnown(list) -> addElements(list);
                    case Set<?> set when isKnown(set) -> set.forEach(this::add);
                    case Object other -> add(Holders.includes(other.getClass()) ? Holders.valueOf(other) : other);
                }
            }
        } finally {
            UndoLog.resume(paused);
        }
    }

    /** Any other collection may load its elements when it is read. */
    private static boolean isKnown(Collection<?> collection) {
        return collection instanceof TrackedCollection
                || collection.getClass().getName().startsWith("java.util.ImmutableCollections$")
                || collection.getClass().getName().startsWith("com.google.common.collect.")
                || KNOWN.contains(collection.getClass());
    }

    private void addElements(List<?> list) {
        for (int i = 0; list instanceof RandomAccess && i < list.size() && list.get(i) instanceof Marked; i++) {
            add(list.get(i));
        }
    }

    /** Returns the unreported changes behind the parts whose own fields have one. */
    private List<Object> findEdited(ReflectedWrites audit) {
        List<Object> differing = List.of();
        for (int i = 0; i < parts.size(); i++) {
            if (audit.isChangedUnnoticed(parts.get(i))) {
                differing = differing.isEmpty() ? new ArrayList<>() : differing;
                differing.add(parts.get(i));
            }
        }
        return differing.isEmpty() ? differing : audit.findBehind(differing);
    }

    private void add(@Nullable Object object) {
        // The commit compares an untracked part by other means.
        if (object instanceof Marked part
                && !CopyRules.isCopied(part)
                && table.isSaved(part)
                && !SaveableSerializer.isOwner(part)) {
            if (parts.size() == numbers.length) {
                numbers = Arrays.copyOf(numbers, 2 * numbers.length);
            }
            numbers[parts.size()] = table.number(part);
            parts.add(part);
        }
    }

    /** Returns the receiver of the numbers that the next record refers to; null if there are no parts. */
    @Nullable
    LongConsumer beginRecord() {
        return parts.isEmpty() ? null : this;
    }

    @Override
    public void changed(Object object) {
        hasWritten = true;
    }

    /** A set that already has an element gets no reference to it in the record. */
    @Override
    public void changed(Object collection, @Nullable Object key) {
        hasWritten = true;
        if (collection instanceof Set
                && (key instanceof ChangedKey changed ? changed.key() : key) instanceof Marked part) {
            accept(table.number(part));
        }
    }

    @Override
    public void changedMutableKey(Object collection, Object key) {
        changed(collection, key);
    }

    @Override
    public void copied(UndoGroup all) {
        // A copy is a precaution, and the record shows any change.
    }

    @Override
    public void accept(long referred) {
        int index = Arrays.binarySearch(numbers, 0, parts.size(), referred);
        if (index >= 0) {
            stored.set(index);
        }
    }

    /** Returns the changed parts that an encoded record lacks, and forgets the given ones. */
    List<Object> takeEdits(EncodedCheckpoint record, ReflectedWrites audit) {
        List<Object> toAudit = takeStored(!hasWritten || record.records().chunkBytes() == 0);
        boolean hasWholeState = record.base() == 0;
        return toAudit.isEmpty() || hasWholeState ? List.of() : audit.findBehind(toAudit);
    }

    private List<Object> takeStored(boolean hasChangedNothing) {
        List<Object> found =
                parts.isEmpty() || (stored.isEmpty() && !hasChangedNothing) ? List.of() : new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            int index = Arrays.binarySearch(numbers, 0, parts.size(), table.number(parts.get(i)));
            if (hasChangedNothing || (index >= 0 && stored.get(index))) {
                found.add(parts.get(i));
            }
        }
        parts.clear();
        return found;
    }
}
