package dev.reknit.runtime.state;

import static dev.reknit.runtime.state.IdentitySets.newSet;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The <i>roots</i> of one thread's running calls, at which their state begins: the receivers of these calls and of the
 * nested calls that have changed something, the arguments that they restore, and the entities that they have received.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class StateRoots {
    /** The number of a scope's roots from which duplicates are removed. */
    private static final int MIN_COMPACTED = 256;

    private final UndoLog log;

    /** The roots of all open scopes, the outermost first, without the receivers of those scopes. */
    private final ArrayList<Object> roots = new ArrayList<>();

    /** The arguments of nested calls that declare {@code arguments = false}. */
    private final ArrayList<Object> unrestored = new ArrayList<>(0);

    /** The entities and lists that the calls have received as arguments, until a commit takes them. */
    private final ArrayList<Object> arguments = new ArrayList<>(0);

    /** For each open scope, its first index in each of the two lists. */
    private int[] starts = new int[8];

    private int compactedFrom = MIN_COMPACTED;

    /** The end of the roots that were last handed over. No hand-over filters them again, so recursion stays linear. */
    private int filteredEnd;

    StateRoots(UndoLog log) {
        this.log = log;
    }

    /** An object of a woven library is no entity, so that weaving the library changes no result. */
    static boolean isEntity(@Nullable Object object) {
        return object instanceof Tracked && !CopyRules.isOfWovenLibrary(object);
    }

    // ---- barriers

    /** Called on entry to a checkpointed method. A tracked argument is an entity. */
    public static void argument(@Nullable Object argument, UndoLog log) {
        if (argument != null && isEntity(argument)) {
            log.roots.add(argument);
        }
        container(argument, log); // It may be a part, or the collection of a library.
    }

    /** Called on entry to a checkpointed method, for a container whose elements the call may store. */
    public static void container(@Nullable Object argument, UndoLog log) {
        if (argument != null) {
            log.roots.addArgument(argument);
        }
    }

    /** Notes an argument for the next commit, unless it has never been saved. */
    void addArgument(Object argument) {
        boolean mayBeSaved = argument instanceof Marked part && !(argument instanceof Collection)
                ? part.reknit$mark() != 0
                : argument instanceof Collection || argument instanceof Object[] || argument instanceof Optional;
        if (mayBeSaved && (arguments.isEmpty() || arguments.getLast() != argument)) {
            arguments.add(argument);
        }
    }

    /** Returns the noted arguments. A commit empties the list. */
    public static List<Object> arguments(UndoLog log) {
        return log.roots.arguments;
    }

    /**
     * Called on entry to a checkpointed method, for a parameter whose class occurs in the state of the receiver. Copies
     * an untracked argument, since only the rollback finds out whether the state has it. A durable object knows its
     * parts.
     */
    public static void possiblePart(@Nullable Object argument, UndoLog log) {
        LogScope scope = log.scopes().innermost();
        if (argument != null
                && scope.receiver() != null
                && CopyRules.needsCopy(argument)
                && !CopyingScope.isImmutableRecord(argument)
                && scope.listener() == null
                && !scope.hasCopied(argument)
                && !scope.hasTouched(argument)
                && !log.newObjects.mayBeReplayed()) {
            scope.copyPossiblePart(argument);
        }
    }

    /** Called on entry to a method with {@code arguments = false}, whose caller may have created the argument. */
    public static void unrestored(@Nullable Object argument, UndoLog log) {
        if (argument != null && log.depth() > 1) {
            log.roots.unrestored.add(argument);
        }
    }

    /** Called when the code of a class with checkpointed methods has received an entity, or an array of them. */
    public static void received(@Nullable Object object, Class<?> receiver, @Nullable UndoLog log) {
        if (log != null
                && object != null
                && (isEntity(object) || object instanceof Object[])
                && !log.roots.isNewSince(log.scopeEpoch(), object)) {
            Object self = log.scopes().innermost().actsFor();
            if (self == null || receiver.isInstance(self)) { // Otherwise that class only serves another one.
                log.roots.add(object);
            }
        }
    }

    /** The same, for code that has no log at hand. */
    public static void received(@Nullable Object object, Class<?> receiver) {
        received(object, receiver, UndoLog.current());
    }

    // ---- scopes

    /** Adds a root to the innermost scope. */
    void add(@Nullable Object root) {
        int start = starts[2 * log.depth() - 2];
        if (root != null && (roots.size() == start || roots.getLast() != root)) {
            roots.add(root);
            compact(start);
        }
    }

    private void compact(int start) {
        if (roots.size() - start >= compactedFrom) {
            Set<Object> seen = newSet();
            roots.subList(start, roots.size()).removeIf(each -> !seen.add(each));
            compactedFrom = Math.max(compactedFrom, 2 * seen.size());
        }
    }

    void opening(int depth) {
        if (2 * depth == starts.length) {
            starts = Arrays.copyOf(starts, 2 * starts.length);
        }
        starts[2 * depth] = roots.size();
        starts[2 * depth + 1] = unrestored.size();
    }

    /** Passes the roots of a nested scope that leaves entries to the enclosing scope, except for new objects. */
    void handOver(LogScope scope) {
        int start = starts[2 * scope.depth];
        boolean hasEntries = log.endPosition() != scope.start();
        int kept = hasEntries ? Math.clamp(filteredEnd, start, roots.size()) : start;
        for (int i = kept; hasEntries && i < roots.size(); i++) {
            if (!isNewSince(log.scopes().epochOf(0), roots.get(i))) {
                roots.set(kept++, roots.get(i));
            }
        }
        truncate(roots, kept);
        filteredEnd = kept > start ? kept : Math.min(filteredEnd, start);
        truncate(unrestored, starts[2 * scope.depth + 1]);
        Object receiver = scope.receiver();
        if (hasEntries
                && receiver != null
                && receiver != log.scope(scope.depth - 1).receiver()) {
            roots.add(receiver);
        }
        compact(starts[2 * scope.depth - 2]);
    }

    private static void truncate(List<Object> list, int size) {
        while (list.size() > size) {
            list.removeLast();
        }
    }

    private boolean isNewSince(long epoch, Object object) {
        return object instanceof Marked marked && log.newObjects.isBornSince(epoch, marked.reknit$birth());
    }

    /** Drops all references, after the outermost scope. */
    void clear() {
        roots.clear();
        unrestored.clear();
        arguments.clear();
        filteredEnd = 0;
        compactedFrom = MIN_COMPACTED;
    }

    // ---- rollback

    /** Passes on each tracked object that the entries from a position on have written, with its tracked old values. */
    public static void forEachReplaced(UndoLog log, int from, BiConsumer<Marked, Marked> to) {
        StateSearch.forEachReplaced(log, from, to);
    }

    /** Returns all roots, with the objects that a transaction has locked. */
    Set<Object> all() {
        Set<Object> all = newSet();
        all.addAll(roots);
        for (int i = 0; i < log.depth(); i++) {
            Object receiver = log.scope(i).receiver();
            if (receiver != null) {
                all.add(receiver);
            }
        }
        HeldLocks transaction = log.transaction();
        if (transaction != null) {
            all.addAll(transaction.lockedObjects());
        }
        return all;
    }

    /** Returns whether a scope has an argument whose changes must stay, unless it belongs to the state. */
    boolean isUnrestored(Object argument, LogScope scope) {
        for (int i = starts[2 * scope.depth + 1]; i < unrestored.size(); i++) {
            if (unrestored.get(i) == argument) {
                return true;
            }
        }
        return false;
    }
}
