package dev.reknit.runtime.state;

import dev.reknit.runtime.internal.UnconfirmedCommit;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Commits an outermost call to its shared stores, and rolls it back unless the commit is confirmed. For one thread.
 *
 * <p>A <i>new entity</i> is an object that the call may add to a state, such as an order to which it gives an id. If it
 * kept that id after a failed commit, a repetition could replace another order. If it lost the id although the commit
 * was stored, a repetition would add it twice. So while the outcome is unknown, only the stored parts are rolled back,
 * and the new entities follow once the commit is known to be lost.
 */
final class SharedCommit {
    /** The copies of the untracked new entities, each with those of the untracked objects in its fields. */
    private final Map<Object, List<Saved<?, ?>>> newEntities = new IdentityHashMap<>(2);

    void copyIfNewEntity(Object object, Residence.Completion call) {
        if (newEntities.containsKey(object)
                || !call.mayStore(object.getClass())
                || call.hasPart(object)
                || !PartOwners.unlocked(object).isEmpty()) {
            return;
        }
        List<Saved<?, ?>> contents = new ArrayList<>(2);
        UndoLog paused = UndoLog.pause();
        try {
            new Wrappers().offer(object, each -> {
                boolean isSkipped = each != object
                        && (call.hasPart(each)
                                || newEntities.containsKey(each)
                                || !PartOwners.unlocked(each).isEmpty());
                if (!isSkipped) {
                    copy(each, PartLayout.of(each).forWalk(each).codecs(), contents);
                    newEntities.put(each, each == object ? contents : List.of());
                }
                return isSkipped;
            });
        } finally {
            UndoLog.resume(paused);
        }
    }

    private static void copy(Object object, List<Codec<?, ?>> codecs, List<Saved<?, ?>> to) {
        for (Codec<?, ?> codec : codecs) {
            Saved<?, ?> contents = Touch.read(codec, object, /* isPart= */ false);
            if (contents != null) {
                to.add(contents);
            }
        }
    }

    /** Called as the outermost scope ends, after its listeners have received the changes. */
    static void end(LogScope scope, Residence.Completion call, boolean isUndone) {
        try {
            if (!isUndone) {
                call.commit(scope.log);
            }
        } catch (Throwable failure) {
            try {
                scope.log
                        .touches()
                        .sharedCommit()
                        .rollBack(scope, Objects.requireNonNull(call.unconfirmed(isUndone)), failure);
            } catch (Throwable broken) {
                RestoreFailure.attach(failure, broken);
            }
            throw failure;
        }
        UnconfirmedCommit ofTransaction = call.unconfirmed(isUndone);
        if (ofTransaction != null && isUndone) {
            restore(scope.log.touches().sharedCommit().copiesOfEntities(ofTransaction));
        } else if (ofTransaction != null) {
            scope.log.touches().sharedCommit().rollBack(scope, ofTransaction, /* failure= */ null);
        }
    }

    private void rollBack(LogScope scope, UnconfirmedCommit commit, @Nullable Throwable failure) {
        List<Saved<?, ?>> before = copiesOfEntities(commit);
        // A receiver in another kind of store has committed there already.
        boolean hasOwnStore = scope.listener() != null
                && InstanceLock.of(Objects.requireNonNull(scope.receiver())).residence() == null;
        if (failure != null && !commit.mayBeStored() && !hasOwnStore) {
            scope.undoUnconfirmed(failure);
            restore(before);
            return;
        }
        List<Saved<?, ?>> written = new ArrayList<>();
        List<Saved<?, ?>> after = new ArrayList<>();
        List<Object> others = commit.writtenBesideParts();
        UndoLog.apart(() -> {
            for (Object each : others) {
                if (commit.isEntity(each)) {
                    copy(each, codecsOf(each, scope), written);
                } else {
                    scope.log.rollback().spared.add(each);
                }
            }
            before.forEach(each -> after.add(each.copyAgain()));
        });
        scope.check = null; // It would expect a complete rollback.
        scope.undoUnconfirmed(/* failure= */ null);
        restore(before);
        if (failure == null || commit.mayBeStored()) {
            after.addAll(written);
            redoUntilLost(after, commit);
        }
    }

    private static void redoUntilLost(List<Saved<?, ?>> after, UnconfirmedCommit commit) {
        List<Saved<?, ?>> before = new ArrayList<>(after);
        UndoLog.apart(() -> before.replaceAll(Saved::copyAgain));
        restore(after);
        Object[] owners = after.stream().map(each -> ownerOf(each.object())).toArray();
        commit.ifLost(() -> {
            for (int i = after.size() - 1; i >= 0; i--) {
                Object owner = ownerOf(after.get(i).object());
                if (!after.get(i).isUnchanged() || (owner != null && owner != owners[i])) {
                    before.remove(i); // The application has changed this object since, or stored it elsewhere.
                }
            }
            restore(before);
        });
    }

    private static @Nullable Object ownerOf(Object object) {
        return object instanceof Marked ? Keeper.of(object) : PartOwners.newest(object);
    }

    private static List<Codec<?, ?>> codecsOf(Object object, LogScope scope) {
        return object instanceof TrackedCollection
                ? Objects.requireNonNull(scope.plan)
                        .layouts()
                        .ofReceiver(object.getClass())
                        .parts()
                : PartLayout.of(object).codecs();
    }

    private List<Saved<?, ?>> copiesOfEntities(UnconfirmedCommit commit) {
        return newEntities.entrySet().stream()
                .filter(each -> commit.isEntity(each.getKey()))
                .flatMap(each -> each.getValue().stream())
                .toList();
    }

    private static void restore(List<Saved<?, ?>> contents) {
        if (!contents.isEmpty()) {
            UndoLog.apart(new GraphSnapshot(contents, List.of(), contents.size())::restore);
        }
    }
}
