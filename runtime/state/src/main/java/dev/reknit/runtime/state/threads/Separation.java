package dev.reknit.runtime.state.threads;

import dev.reknit.runtime.state.CommitListener;
import dev.reknit.runtime.state.EntryCursor;
import dev.reknit.runtime.state.FieldWriters;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.LogScope;
import dev.reknit.runtime.state.Touch;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.codecs.SavedContents;
import dev.reknit.runtime.state.copy.GraphSnapshot;
import dev.reknit.runtime.state.copy.RestoreFailure;
import dev.reknit.runtime.state.threads.LockSections.Section;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Separates the writes of a failed call from those of other threads, before its rollback. Where both have written the
 * same location, there is a <i>conflict</i>: the location keeps its value, and so does everything that the call has
 * written under the same lock. A nested call therefore stays whole or is undone whole.
 *
 * <p>Conflicts are known from three sources: the {@link WriteHistory} of each lock that the call has released,
 * {@link FieldWriters}, and the watches of {@link CallUses}.
 */
public final class Separation {
    /** False if a rollback also undoes the writes of other threads. */
    public static final boolean IS_ON =
            !"all".equals(System.getProperty("reknit/rollbackScope", "own").strip());

    private final UndoLog log;
    private final LogScope scope;
    private final List<Section> sections;
    private final CopySeparation copies;
    private final RollbackLocks locks = new RollbackLocks();
    private final Map<WriteHistory, LaterWrites> later = new HashMap<>();
    private final Set<Object> changedUnderLock = Collections.newSetFromMap(new IdentityHashMap<>(0));

    /** The locks of the sections that have something to undo. */
    private final Set<Object> needed = Collections.newSetFromMap(new IdentityHashMap<>(2));

    /** The locks whose sections stay. */
    private final Set<@Nullable Object> keptLocks = Collections.newSetFromMap(new IdentityHashMap<>(0));

    final Set<Section> keptSections = new HashSet<>();

    /** The positions of the entries that are not undone. */
    final BitSet keptEntries = new BitSet();

    Separation(LogScope scope, List<Section> sections) {
        this.log = scope.log;
        this.scope = scope;
        this.sections = sections;
        this.copies = new CopySeparation(log, scope.start());
        sections.forEach(each -> changedUnderLock.addAll(each.changedCopies));
    }

    /** Runs a rollback under the locks of the sections that have something to undo. */
    void underLocks(Runnable rollback) {
        UndoLog paused = UndoLog.pause();
        try {
            forEachInSection((section, entry) -> {
                if (entry.changed() instanceof GraphSnapshot snapshot) {
                    snapshot.forEachCopy(copy -> {
                        Object object = copy.get(0).object();
                        boolean isWatched = snapshot.watchedAt != 0
                                && WriteEvidence.of(log).uses.find(object) != null;
                        if (!isWatched && SavedContents.differs(copy)) {
                            needed.add(section.lock);
                        }
                    });
                } else if (entry.changed() != null) {
                    needed.add(section.lock);
                }
            });
            sections.stream().filter(each -> !each.changedCopies.isEmpty()).forEach(each -> needed.add(each.lock));
        } finally {
            UndoLog.resume(paused);
        }

        sections.stream()
                .filter(each -> each.monitor != null && needed.contains(each.lock))
                .forEach(each -> needed.add(each.monitor));
        locks.run(needed, holdsApplicationLock(), rollback);
    }

    private boolean holdsApplicationLock() {
        for (int i = 0; !needed.isEmpty() && i <= scope.depth; i++) {
            Object receiver = log.scope(i).receiver();
            if (receiver != null && Thread.holdsLock(receiver)) {
                return true;
            }
        }
        return WriteEvidence.of(log).sections.heldCount() > 0;
    }

    /** Visits each entry once for each section that contains it. Sections nest, and are ordered by their ends. */
    private void forEachInSection(BiConsumer<Section, EntryCursor> visitor) {
        List<Section> around = new ArrayList<>();
        int next = sections.size() - 1;
        for (EntryCursor entry = new EntryCursor(log, scope.start()); !sections.isEmpty() && entry.next(); ) {
            while (next >= 0 && sections.get(next).to > entry.position()) {
                around.add(sections.get(next--));
            }
            int position = entry.position();
            around.removeIf(each -> each.from > position);
            for (Section each : around) {
                visitor.accept(each, entry);
            }
        }
    }

    /** Decides which entries and copies stay, and reverts the separated changes. The log is paused. */
    void decide(List<RestoreFailure> failures, List<Touch> touched) {
        for (Section each : sections) { // The first section in a history has its lowest version.
            if (each.history != null) {
                later.computeIfAbsent(each.history, history -> history.ofOtherThreads(each.version));
            }
        }
        copies.decide(failures, touched);
        forEachInSection(this::examine);
        sections.forEach(this::examineChangedCopies);
        examineNewObjects();
        for (int before = 0; before != keptLocks.size(); ) {
            before = keptLocks.size();
            sections.forEach(this::keepIfAffected);
            sections.forEach(this::keepIfAffected); // Inner sections come first, and depend on the outer ones.
        }
        copies.revert(failures);

        if (!keptEntries.isEmpty() && !touched.isEmpty()) {
            touched.removeIf(each -> keptEntries.get(each.position));
        }
    }

    private void examine(Section section, EntryCursor entry) {
        LaterWrites others = laterWrites(section);
        Object object = entry.changed();
        Object owner = contestedOwner(section, others);
        if (owner != null && hasOwnWrite(entry, others, section.version)) {
            conflict(section, owner);
        }
        if (object instanceof GraphSnapshot snapshot) {
            snapshot.forEach(each -> examineCopy(each, section, others));
        } else if (object != null
                && (isOverwritten(entry, others, section.version) || hasFieldConflict(entry, object))) {
            conflict(section, object);
            if (!entry.isOfFields()) {
                keptEntries.set(entry.position());
            }
        }
    }

    /**
     * Returns the receiver of a section if it owns its state, and another thread's call has changed it since. The two
     * calls need not share a location: undoing a new node would drop the child that the other call has given it.
     */
    private @Nullable Object contestedOwner(Section section, LaterWrites others) {
        return others.hasNone(section.version) || keptLocks.contains(section.lock) ? null : section.owner;
    }

    /** A copy may also have changed after its section, through a handle that the call has returned. */
    private boolean hasOwnWrite(EntryCursor entry, LaterWrites others, long version) {
        List<LoggedWrite> writes = new ArrayList<>(1);
        if (entry.changed() instanceof GraphSnapshot snapshot) {
            LoggedWrite.addChanged(snapshot, log, writes);
            writes.removeIf(each -> others.has(each.object(), Undo.WHOLE, version));
        } else {
            LoggedWrite.addTo(writes, entry, log);
        }
        return !writes.isEmpty();
    }

    private boolean hasFieldConflict(EntryCursor entry, Object object) {
        entry.select();
        return entry.isOfFields()
                && ThreadTraits.hasUseBarriers(object.getClass())
                && WriteEvidence.of(log).fieldWriters.undo(/* inspects= */ true) != null;
    }

    private boolean isOverwritten(EntryCursor entry, LaterWrites others, long version) {
        if (others.hasNone(version)) {
            return false;
        }
        List<LoggedWrite> writes = new ArrayList<>(1);
        LoggedWrite.addTo(writes, entry, log);
        for (LoggedWrite each : writes) {
            Object value = valueOf(each);
            // Undoing an insertion would also drop what another thread has written into the inserted value.
            if (others.has(each.object(), each.key(), version)
                    || (value != null && others.has(value, Undo.WHOLE, version))) {
                return true;
            }
        }
        return false;
    }

    private static @Nullable Object valueOf(LoggedWrite write) {
        // Reading a linked map may reorder it.
        boolean isReadable = write.key() != Undo.WHOLE && !(write.object() instanceof LinkedHashMap);
        try {
            return isReadable && write.object() instanceof Map<?, ?> map ? map.get(write.key()) : null;
        } catch (RuntimeException rejectedKey) {
            return null;
        }
    }

    private void examineCopy(Object object, Section section, LaterWrites others) {
        if (copies.separating(object) == null && others.has(object, Undo.WHOLE, section.version)) {
            copies.keep(object);
            if (changedUnderLock.contains(object)) {
                conflict(section, object);
            }
        } else if (!needed.contains(section.lock) && copies.isFirstCopiedFrom(object, section.from)) {
            copies.keep(object); // A call that begins at this moment may change it.
        }
    }

    private void examineChangedCopies(Section section) {
        LaterWrites others = laterWrites(section);
        Object owner = contestedOwner(section, others);
        if (owner != null && !section.changedCopies.isEmpty()) {
            conflict(section, owner);
        }
        for (Object each : section.changedCopies) {
            WatchedObject watched = copies.separating(each);
            List<Object> keys = watched == null ? List.of() : watched.changedKeys(0);
            boolean isOverwritten = keys.isEmpty()
                    ? others.has(each, Undo.WHOLE, section.version)
                    : keys.stream().anyMatch(key -> others.has(each, key, section.version));
            if (isOverwritten || copies.hasConflict(each)) {
                copies.keep(each);
                conflict(section, each);
            }
        }
    }

    /** The rollback would drop an object that the call has created, with all that other threads have written to it. */
    private void examineNewObjects() {
        Set<@Nullable WriteHistory> examined = new HashSet<>();
        for (Section section : sections) {
            if (examined.add(section.history)) {
                for (LoggedWrite each : laterWrites(section).all()) {
                    if (log.newObjects.isBornSince(log.scopeEpoch(), each.creation())) {
                        conflict(section, each.object());
                    }
                }
            }
        }
    }

    private LaterWrites laterWrites(Section section) {
        LaterWrites others =
                section.history == null ? new LaterWrites(0) : Objects.requireNonNull(later.get(section.history));
        if (locks.missing.containsKey(section.lock)) {
            UndoLog waiting = locks.missing.get(section.lock);
            if (waiting == null) {
                others.addUnknown();
            } else {
                locks.missing.remove(section.lock);
                others.add(LoggedWrite.since(waiting, 0), Long.MAX_VALUE);
            }
        }
        return others;
    }

    private void conflict(Section section, Object object) {
        log.rollback().conflict(object, null);
        // The application's lock may enclose half of a transaction or of a durable call, which must not stay.
        if (section.lock instanceof InstanceLock
                || (log.transaction() == null && !log.isWithin(CommitListener.class))) {
            keptLocks.add(section.lock);
        }
    }

    private void keepIfAffected(Section section) {
        boolean isWithinKept = section.from < section.to && keptEntries.nextClearBit(section.from) >= section.to;
        if ((isWithinKept || keptLocks.contains(section.lock)) && keptSections.add(section)) {
            keptLocks.add(section.lock);
            keptEntries.set(section.from, section.to);
            section.changedCopies.forEach(copies::keep);
        }
    }

    CopySeparation copies() {
        return copies;
    }
}
