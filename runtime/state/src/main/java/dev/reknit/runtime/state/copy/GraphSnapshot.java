package dev.reknit.runtime.state.copy;

import dev.reknit.runtime.state.Additions;
import dev.reknit.runtime.state.Rollback;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoGroup;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.WrittenValues;
import dev.reknit.runtime.state.codecs.PartLayout;
import dev.reknit.runtime.state.codecs.SavedContents;
import java.util.ArrayList;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of an object graph that can be restored in place.
 *
 * <p><b>Idea.</b> No object is replaced. The <i>contents</i> of every reachable mutable object are saved, with plain
 * references to other objects, and are restored by writing them back into the same object. This preserves identity,
 * aliases and cycles, and references held elsewhere stay valid. Immutable values are shared. A {@code Codec} saves one
 * family of types, and a {@link CaptureLayout} lists the codecs of a class.
 *
 * <p><b>Order of restoring.</b> Fields, arrays, lists and queues are <i>independent</i>: they can be written without
 * calling other objects. Hash tables and trees, <i>tables</i> for short, are <i>dependent</i>. Inserting into one calls
 * the key's {@code hashCode} or comparison, which may depend on anything reachable from the key: fields that the failed
 * call changed, and other hash tables that are not restored yet. The graph does not reveal the right order, since
 * {@code equals} and {@code hashCode} use only a part of it, and the whole is usually cyclic (a child refers to its
 * parent, which holds it in a set). So restoring iterates to a fixed point: a pass examines all objects, the
 * independent ones first, and writes those that do not match their saved contents. Passes
 * repeat until one writes nothing. A table matches when it has the saved entries <i>and</i> finds each of them. Passes
 * alternate between reverse and forward order of discovery, so tables that are nested in either order are correct after
 * two passes.
 *
 * <p><b>Termination.</b> If {@code hashCode} terminates, the relation "the hash of a key of A depends on the contents
 * of B" has no cycles. So at least one of the tables that a pass writes depends on none of the others, and is correct
 * after that pass, unless it cannot be restored at all. If two successive passes write the same tables, each of them
 * cannot be restored, or depends on one that cannot. Those are reported, and everything else is correct. Restoring
 * calls the overridden mutators of an application's collections; the next pass undoes their side effects.
 *
 * <p>As a consequence, unchanged objects are not written: a map that the call only read keeps its table, and iterators
 * over it stay valid. A table that could not find one of its keys when the snapshot was taken is refilled. If two keys
 * have become equal by then, one is dropped, and this is reported.
 *
 * <p><b>Cost.</b> Taking and restoring need time and memory proportional to the state, not to the change (n log n for
 * trees). So snapshots serve for objects that cannot log their changes, and as the reference implementation against
 * which the undo log is tested.
 *
 * <p><b>Not covered:</b>
 *
 * <ul>
 *   <li>Threads that change the objects meanwhile. {@code CopySeparation} leaves such objects out.
 *   <li>Objects that are reachable only through a lambda, a proxy, a weak reference or an excluded field.
 *   <li>Irreversible effects, such as bytes sent.
 *   <li>Iterators and sublists of a collection that had to be written: they throw
 *       {@link java.util.ConcurrentModificationException}.
 *   <li>A collection that is reachable only through an unmodifiable view: its elements are restored, and a change of
 *       the collection itself is reported.
 *   <li>The iteration order of a hash table that had to grow, which is unspecified anyway.
 * </ul>
 */
public final class GraphSnapshot extends UndoGroup {
    /**
     * Limits the number of restore passes, in case a key returns a different hash code each time. No known case needs
     * more than four passes.
     */
    private static final int MAX_PASSES = 100;

    private final List<SavedContents<?, ?>> independent;

    /** The tables, at first in reverse order of discovery. {@link #restore} reverses the list between its passes. */
    private final List<SavedContents<?, ?>> dependent;

    private final List<Unsaved> unsaved;
    private final int objects;

    /** All contents, with those of one object next to each other. */
    private final List<SavedContents<?, ?>> all;

    /** The time at which {@code CallUses} began to watch the objects; 0 if it does not. */
    public long watchedAt;

    /** Contains those of the objects that a field declares as its holder's data; null if there are none. */
    public @Nullable Set<Object> owned;

    public GraphSnapshot(List<SavedContents<?, ?>> inOrderOfDiscovery, List<Unsaved> unsaved, int objects) {
        this.unsaved = unsaved;
        this.objects = objects;
        this.all = inOrderOfDiscovery;
        int tables = 0;
        for (int i = 0; i < all.size(); i++) {
            tables += all.get(i).dependsOnOthers() ? 1 : 0;
        }
        this.independent = tables == 0 ? all : new ArrayList<>(all.size() - tables);
        this.dependent = tables == 0 ? Collections.emptyList() : new ArrayList<>(tables);
        for (int i = 0; tables > 0 && i < all.size(); i++) {
            (all.get(i).dependsOnOthers() ? dependent : independent).add(all.get(i));
        }
        Collections.reverse(dependent);
    }

    /** Enumerates the objects whose contents were saved. */
    @Override
    public void forEach(Consumer<Object> to) {
        for (int i = 0; i < independent.size(); i++) {
            to.accept(independent.get(i).object());
        }
        for (int i = 0; i < dependent.size(); i++) {
            to.accept(dependent.get(i).object());
        }
    }

    /** Returns all contents, in order of discovery. */
    public List<SavedContents<?, ?>> contents() {
        return all;
    }

    /** Enumerates the contents of each object. */
    public void forEachCopy(Consumer<List<SavedContents<?, ?>>> to) {
        int from = 0;
        for (int i = 1; i <= all.size(); i++) {
            if (i == all.size() || all.get(i).object() != all.get(from).object()) {
                to.accept(all.size() == 1 ? all : all.subList(from, i));
                from = i;
            }
        }
    }

    /** Returns the object that was saved first; null if there is none. */
    public @Nullable Object root() {
        return all.isEmpty() ? null : all.get(0).object();
    }

    /** Returns the contents of a root that has only one codec, as a tracked collection does. */
    public SavedContents<?, ?> rootContents() {
        return all.get(0);
    }

    /** Returns this snapshot without its {@link #rootContents}. */
    public GraphSnapshot withoutRoot() {
        GraphSnapshot rest = new GraphSnapshot(all.subList(1, all.size()), unsaved, objects);
        rest.watchedAt = watchedAt;
        return rest;
    }

    /** Returns this snapshot without some objects. */
    public GraphSnapshot without(Set<Object> left) {
        return left.isEmpty()
                ? this
                : new GraphSnapshot(
                        all.stream()
                                .filter(each -> !left.contains(each.object()))
                                .toList(),
                        unsaved,
                        objects);
    }

    /** Compares outside of any scope, because a comparison may run application code. */
    @Override
    public void forEachChanged(Consumer<Object> to) {
        UndoLog.apart(() -> Stream.concat(independent.stream(), dependent.stream())
                .filter(each -> !each.isUnsaved() && !each.isUnchanged())
                .forEach(each -> to.accept(each.object())));
    }

    /**
     * Reports changed objects, the new values of their fields, and additions to collections, for the hash that checks a
     * replay. Runs no application code.
     */
    public void reportChanged(WrittenValues to) {
        for (SavedContents<?, ?> each : independent) {
            if (to.followsCopied(each.object()) && !each.isUnchanged()) {
                to.changed(each.object());
            }
            each.reportReplaced(to);
            Additions.report(each, to);
        }
        for (SavedContents<?, ?> each : dependent) {
            Additions.report(each, to);
        }
    }

    /** How many objects were saved. */
    public int objects() {
        return objects;
    }

    /** Returns whether the snapshot contains no objects, saved or unsaved. */
    public boolean isEmpty() {
        return objects == 0 && unsaved.isEmpty();
    }

    /** Returns the objects that could not be saved. */
    public List<Unsaved> unsaved() {
        return unsaved;
    }

    /**
     * Returns the version of this restored snapshot that the enclosing scope can inherit. Tracked collections, arrays
     * and woven objects may have logged changes before they were copied. The rollback has undone those too, so their
     * copies are out of date: the collections are left out, and the others are copied again.
     */
    public GraphSnapshot withoutLogged() {
        List<SavedContents<?, ?>> contents = new ArrayList<>(all);
        boolean differs = contents.removeIf(each -> each.object() instanceof TrackedCollection) || contents.isEmpty();
        for (int i = 0; i < contents.size(); i++) {
            Object object = contents.get(i).object();
            if (object instanceof Tracked || object.getClass().isArray()) {
                contents.set(i, contents.get(i).copyAgain());
                differs = true;
            }
        }
        GraphSnapshot inherited = differs ? new GraphSnapshot(contents, unsaved, contents.size()) : this;
        inherited.watchedAt = watchedAt;
        return inherited;
    }

    /** Returns whether the set contains every object of this snapshot. */
    public boolean isWithin(Set<Object> objects) {
        return isWithin(objects, independent)
                && isWithin(objects, dependent)
                && unsaved.stream().allMatch(each -> objects.contains(each.object()));
    }

    private static boolean isWithin(Set<Object> objects, List<SavedContents<?, ?>> all) {
        for (SavedContents<?, ?> each : all) {
            if (!objects.contains(each.object())) {
                return false;
            }
        }
        return true;
    }

    /** Restores all objects, and returns the failures. */
    public List<RestoreFailure> restore() {
        Set<SavedContents<?, ?>> writtenInLastPass = Set.of();
        for (int pass = 0; pass < MAX_PASSES; pass++) {
            Set<SavedContents<?, ?>> written = new HashSet<>();
            restoreChanged(independent, written);
            restoreChanged(dependent, written);
            if (written.isEmpty()) {
                return List.of();
            }
            if (written.equals(writtenInLastPass)) {
                break;
            }
            writtenInLastPass = written;
            Collections.reverse(dependent);
        }
        // Restore the independent objects once more, since the last pass may have changed them by calling overridden
        // mutators.
        restoreChanged(independent, new HashSet<>());
        return failures();
    }

    /** Rehashes the tables whose keys another snapshot restored later. Returns whether any table needed that. */
    public boolean rehashIfNeeded() {
        boolean any = false;
        for (SavedContents<?, ?> each : dependent) {
            any |= each.rehashIfNeeded();
        }
        return any;
    }

    /**
     * Returns a snapshot of only the tables, except those in the given set. If {@link #restore} has failed,
     * {@link Rollback} tries them again once it has restored their keys from the undo log.
     */
    public GraphSnapshot dependentExcept(Set<Object> others) {
        return new GraphSnapshot(
                dependent.stream()
                        .filter(each -> !others.contains(each.object()))
                        .toList(),
                List.of(),
                0);
    }

    /** Returns the failures of {@link #restore} that such a retry of the tables cannot fix. */
    public List<RestoreFailure> independentFailures() {
        return new GraphSnapshot(independent, List.of(), 0).failures();
    }

    private List<RestoreFailure> failures() {
        List<RestoreFailure> failures = new ArrayList<>();
        for (List<SavedContents<?, ?>> each : List.of(independent, dependent)) {
            for (SavedContents<?, ?> saved : each) {
                // A sublist has no contents of its own, and is invalid once its list has been restored.
                if (!saved.isUnchanged()
                        && !(saved.failure() instanceof ConcurrentModificationException
                                && PartLayout.of(saved.object()).role() == PartLayout.Role.CONTAINER)) {
                    failures.add(RestoreFailure.of(saved.place(), saved.failure()));
                }
            }
        }
        return failures;
    }

    private static void restoreChanged(List<SavedContents<?, ?>> all, Set<SavedContents<?, ?>> written) {
        for (SavedContents<?, ?> each : all) {
            if (!each.isUnchanged()) {
                each.write();
                written.add(each);
            }
        }
    }
}
