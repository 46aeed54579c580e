package dev.reknit.runtime.state;

import static dev.reknit.runtime.state.IdentitySets.emptied;
import static dev.reknit.runtime.state.IdentitySets.newSet;

import dev.reknit.runtime.state.codecs.Codec;
import dev.reknit.runtime.state.codecs.Libraries;
import dev.reknit.runtime.state.codecs.SynchronizedViews;
import dev.reknit.runtime.state.copy.GraphSnapshot;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which changes of a woven library a rollback undoes: those of the objects that the call would have copied if
 * the library were not woven. Each undo log has one instance, which serves one outermost call at a time.
 *
 * <p><b>Idea.</b> A woven library logs every write of the calling thread, also to its objects in static and ephemeral
 * fields, and to those that other libraries use. So the call notes its <i>roots</i>, the objects at which a copy would
 * have begun. A rollback spares each object of a library that no root leads to.
 *
 * <p><b>Cost.</b> Finding that out takes a {@link StateSearch}. To avoid it, the call also notes the references that
 * the library reads. If they lead from the roots to all changed objects, as they do unless the call has used a handle
 * or an object outside the state, nothing is searched. These notes are bounded, and never decide the result.
 */
final class LibraryParts {
    /** The number of references that a call notes, with their holders. A longer call can afford a search. */
    private static final int MAX_READS = 1 << 13;

    private static final int MAX_REUSED = 32;

    private final UndoLog log;

    /** Pairs of a holder and the value that was read from it. */
    private @Nullable Object[] reads = new Object[64];

    private int readsEnd;
    private Set<Object> roots = newSet();

    /** The arrays and untracked objects that a library was the first to log or copy. They do not show their origin. */
    private Set<Object> unmarked = newSet();

    /** The objects that the latest rollback has spared. */
    private Set<Object> spared = Set.of();

    // One-entry caches.
    private @Nullable Object lastRoot;
    private @Nullable Object lastArray;

    LibraryParts(UndoLog log) {
        this.log = log;
    }

    // ---- during the call

    /** Notes an object that the application's code has read, or that a tracked collection returns. */
    void read(@Nullable Object holder, Object value, boolean isCopied) {
        if (holder != null
                && (holder instanceof Object[] ? unmarked.contains(holder) : CopyRules.isOfWovenLibrary(holder))) {
            noteRead(holder, value, isCopied);
        } else if (value != lastRoot && (isCopied || CopyRules.isOfWovenLibrary(value))) {
            roots.add(value);
            lastRoot = value;
        }
    }

    /** Notes a value that a library has read, and copies it if it is untracked. An array logs its elements instead. */
    void readByLibrary(Object holder, Object value) {
        if (value instanceof Marked || value.getClass().isArray()) {
            noteRead(holder, value, /* isCopied= */ false);
        }
        if (!value.getClass().isArray() && CopyRules.isCopied(value) && !isLeftOut(holder, value)) {
            noteRead(holder, value, /* isCopied= */ true);
            log.scopes().innermost().copyOnRead(value, holder);
        }
    }

    /** A copy of the unwoven library would skip a transient resource, and would not see the stream of a new parser. */
    private boolean isLeftOut(Object holder, Object value) {
        boolean isRefused = CapturableTypes.isRefused(value.getClass());
        return (isRefused
                        && holder instanceof Marked marked
                        && log.newObjects.isBornSince(log.scopeEpoch(), marked.reknit$birth()))
                || ((isRefused || Libraries.isResource(value)) && Libraries.holdsInTransientField(holder, value));
    }

    private void noteRead(Object holder, Object value, boolean isCopied) {
        Object target = isCopied ? SynchronizedViews.unwrap(value) : value;
        if (isCopied && target == value && !log.scopes().innermost().hasCopied(value)) {
            unmarked.add(value);
        }
        if (readsEnd == 2 * MAX_READS || (readsEnd > 0 && reads[readsEnd - 1] == target)) {
            return;
        }
        if (readsEnd == reads.length) {
            reads = Arrays.copyOf(reads, 2 * readsEnd);
        }
        reads[readsEnd++] = holder;
        reads[readsEnd++] = target;
    }

    /** Called before a library logs an array. One that the application has logged is always rolled back. */
    void writing(@Nullable Object array) {
        if (array != lastArray && array != null && !log.arrays().isLogged(array)) {
            unmarked.add(array);
        }
        lastArray = array;
    }

    /** Drops all references, after the outermost scope. */
    void clear() {
        Arrays.fill(reads, 0, readsEnd, null);
        readsEnd = 0;
        roots = emptied(roots, MAX_REUSED);
        unmarked = emptied(unmarked, MAX_REUSED);
        spared = Set.of();
        lastRoot = null;
        lastArray = null;
    }

    // ---- rollback

    /** Has the rollback of the innermost scope spare the library's objects that are not state. */
    void spareOthers(LogScope scope) {
        UndoLog paused = UndoLog.pause();
        try {
            spared = findOthers(scope);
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

    private Set<Object> findOthers(LogScope scope) {
        Set<Object> read = readFromRoots();
        Set<Object> doubtful = newSet();
        Set<Object> others = newSet();
        for (EntryCursor entry = new EntryCursor(log, scope.start()); entry.next(); ) {
            Object changed = entry.target();
            if (changed instanceof GraphSnapshot copy) {
                Object root = copy.unsaved().isEmpty() || copy.root() != null
                        ? copy.root()
                        : copy.unsaved().get(0).object();
                if (root != null && isOfLibrary(root) && !read.contains(root)) {
                    copy.contents().stream()
                            .filter(each -> !each.isUnchanged())
                            .forEach(each -> doubtful.add(each.object()));
                    copy.unsaved().forEach(each -> doubtful.add(each.object()));
                }
            } else if (changed != null && isOfLibrary(changed)) {
                if (log.newObjects.isBornSince(log.scopeEpoch(), entry.birth())) {
                    others.add(changed); // It keeps its contents, as a new object of an unwoven library does.
                } else if (!read.contains(changed)) {
                    doubtful.add(changed);
                }
            }
        }
        doubtful.removeAll(others);
        for (int i = 0; i <= scope.depth; i++) {
            read.add(log.scope(i).receiver());
        }
        if (!doubtful.isEmpty()) {
            searchFor(doubtful, log).removeReachable(read);
        }
        others.addAll(doubtful);
        return others;
    }

    /** Prepares a search that also follows the old references in a log. */
    static StateSearch searchFor(Set<Object> sought, UndoLog log) {
        StateSearch search = new StateSearch(sought);
        for (EntryCursor entry = new EntryCursor(log, 0); entry.next(); ) {
            Object changed = entry.target();
            if (changed instanceof GraphSnapshot snapshot) {
                snapshot.contents()
                        .forEach(each -> each.references(Codec.References.to(search.oldValuesOf(each.object())::add)));
            } else if (changed != null) {
                search.oldValuesOf(changed).addAll(entry.values());
            }
        }
        return search;
    }

    private boolean isOfLibrary(Object object) {
        return unmarked.contains(object) || CopyRules.isOfWovenLibrary(object);
    }

    /** Returns the roots, and the objects to which the noted references lead from them. */
    private Set<Object> readFromRoots() {
        Set<Object> found = newSet();
        found.addAll(roots);
        for (int i = 0; i < readsEnd; i += 2) {
            if (found.contains(reads[i])) {
                found.add(reads[i + 1]);
            }
        }
        return found;
    }
}
