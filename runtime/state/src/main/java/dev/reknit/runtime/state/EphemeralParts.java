package dev.reknit.runtime.state;

import static dev.reknit.runtime.state.IdentitySets.emptied;
import static dev.reknit.runtime.state.IdentitySets.newSet;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.state.copy.GraphSnapshot;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a rollback from restoring the objects that the type of an ephemeral field mentions: arrays, collections within
 * a collection, and objects of classes that are tracked only because they are nested, with their own arrays and
 * collections. A write does not show the field from which its object came, so the call notes its reads of such fields.
 * The field may also be an index into the state, so a changed object is spared only if a {@link StateSearch} does not
 * find it. Each undo log has one instance, which serves one outermost call at a time.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class EphemeralParts {
    private static final int MAX_REUSED = 16;

    /** The values that were read. */
    private Set<Object> values = newSet();

    /** Those of final fields. */
    private Set<Object> finals = newSet();

    /** The nested classes that the types of those fields mention. */
    private Set<Class<?>> classes = newSet();

    /** The holders of those fields, and the receivers of the calls that have read them. */
    private Set<@Nullable Object> roots = newSet();

    /** The objects that the latest rollback has spared. */
    private Set<Object> spared = Set.of();

    private @Nullable Object lastValue;
    private @Nullable Object lastHolder;

    EphemeralParts() {}

    /** Called after a read of an ephemeral field. {@code log} is null outside of calls. */
    public static void read(Object holder, @Nullable Object value, boolean isFinal, @Nullable UndoLog log) {
        if (log == null || value == null) {
            return;
        }
        EphemeralParts parts = log.arrays().ephemeral;
        if (parts.lastValue != value || parts.lastHolder != holder) {
            parts.lastValue = value;
            parts.lastHolder = holder;
            parts.values.add(value);
            if (isFinal) {
                parts.finals.add(value);
            }
            parts.roots.add(holder);
            parts.roots.add(log.scopes().innermost().receiver());
        }
    }

    /** Called after {@link #read}, for each nested class that the field's type mentions and the state does not. */
    public static void mention(Class<?> nested, @Nullable UndoLog log) {
        if (log != null && log.arrays().ephemeral.lastValue != null) {
            log.arrays().ephemeral.classes.add(nested);
        }
    }

    /** Has the rollback of the innermost scope spare the objects to which only ephemeral fields lead. */
    void spare(LogScope scope) {
        UndoLog log = scope.log;
        // Within a replayed call, the result must be that which an earlier release has produced.
        if (lastValue == null || log.scopes().isWithinReplayedCall(scope)) {
            return;
        }
        UndoLog paused = UndoLog.pause();
        try {
            spared = withoutState(mentionedAmong(changedIn(scope)), log);
            if (!spared.isEmpty()) {
                log.rollback().spared.addAll(spared);
                log.invalidateStamps(); // They must not outlive the entries that are not undone.
            }
        } catch (RuntimeException | LinkageError | VirtualMachineError unreadable) {
            spared = Set.of(); // The rollback must run, and then restores those objects too.
        } finally {
            UndoLog.resume(paused);
        }
    }

    /** Returns whether the running rollback leaves an object alone, so that it can have no conflict. */
    boolean isSpared(Object object) {
        return spared.contains(object);
    }

    private static Set<Object> changedIn(LogScope scope) {
        Set<Object> changed = newSet();
        for (EntryCursor entry = new EntryCursor(scope.log, scope.start()); entry.next(); ) {
            Object target = entry.target();
            if (target instanceof GraphSnapshot snapshot) {
                snapshot.contents().stream()
                        .filter(each -> !each.isUnchanged())
                        .forEach(each -> changed.add(each.object()));
            } else if (target != null) {
                changed.add(target);
            }
        }
        return changed;
    }

    private Set<Object> mentionedAmong(Set<Object> changed) {
        Set<Object> found = newSet();
        Set<Object> seen = newSet();
        Deque<Object> pending = new ArrayDeque<>(values);
        // A library's container, such as a ring buffer, is not searched.
        changed.stream().filter(this::isOfMentionedClass).forEach(pending::add);
        for (Object next = pending.poll(); next != null; next = pending.poll()) {
            boolean isContainer = next instanceof Object[]
                    || next instanceof Collection
                    || next instanceof Map
                    || isOfMentionedClass(next);
            if (next instanceof Marked marked && (!isContainer || ChangeTracker.hasNumber(marked))) {
                continue; // An entity, or a part of a durable object.
            }
            if (changed.contains(next)) {
                found.add(next);
            }
            if (isContainer && seen.add(next)) {
                CarriedObjects.forEachReferenced(next, each -> {
                    if (each != null) {
                        pending.add(each);
                    }
                });
            }
        }
        return found;
    }

    private Set<Object> withoutState(Set<Object> mentioned, UndoLog log) {
        Set<Object> others = newSet();
        Set<Object> doubtful = newSet();
        mentioned.forEach(each -> (Missed.OBJECTS.contains(each) ? others : doubtful).add(each));
        if (!doubtful.isEmpty()) {
            for (int i = 0; i < log.depth(); i++) {
                roots.add(log.scope(i).receiver());
            }
            LibraryParts.searchFor(doubtful, log).removeReachable(roots);
            doubtful.stream().filter(finals::contains).forEach(Missed.OBJECTS::add);
            others.addAll(doubtful);
        }
        return others;
    }

    /** An object with a lock has checkpointed methods of its own, so it is state. */
    private boolean isOfMentionedClass(Object object) {
        return classes.contains(object.getClass())
                && !(object instanceof Tracked tracked && tracked.reknit$lock() != null);
    }

    /** Drops all references, after the outermost scope. */
    void clear() {
        if (lastValue != null) {
            lastValue = null;
            lastHolder = null;
            spared = Set.of();
            values = emptied(values, MAX_REUSED);
            finals = emptied(finals, MAX_REUSED);
            classes = emptied(classes, MAX_REUSED);
            roots = emptied(roots, MAX_REUSED);
        }
    }

    /** The objects of final fields that a search has not found. Their declaration stands without a second search. */
    private static final class Missed {
        static final Set<Object> OBJECTS = Collections.newSetFromMap(Caffeine.newBuilder()
                .weakKeys()
                .executor(Runnable::run)
                .<Object, Boolean>build()
                .asMap());
    }
}
