package dev.reknit.runtime.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What comes of taking back entries: how much was put back, and what could not be. Used again and again. */
final class Rollback {
    /** Ends passes over tables whose keys have another hash each time. */
    private static final int MOST_PASSES = 100;

    private List<GraphSnapshot> snapshots = List.of();
    private List<RestoreFailure> damages = List.of();
    private int restored;

    /** Those of the snapshots that are made of touches, and must not get into the log. */
    private final Set<GraphSnapshot> ofTouches = Collections.newSetFromMap(new IdentityHashMap<>(0));

    private final List<Runnable> toLog = new ArrayList<>(0);
    private final Map<GraphSnapshot, Damaged> damaged = new IdentityHashMap<>(0);

    /** What could not be put back of a snapshot, and which of that no other entry can mend. */
    private record Damaged(List<RestoreFailure> all, List<RestoreFailure> lasting) {}

    /**
     * Begins.
     *
     * @param damages takes what could not be put back
     * @param snapshots takes what had been copied
     */
    void begin(List<RestoreFailure> damages, List<GraphSnapshot> snapshots) {
        this.damages = damages;
        this.snapshots = snapshots;
        restored = 0;
    }

    /** An entry was taken back. */
    void count() {
        restored++;
    }

    /** An entry could not be taken back. */
    void failed(Undo entry, Throwable failure) {
        damages.add(RestoreFailure.of(new ObjectPath(null, entry.toString()), failure));
    }

    /** The entry that is being taken back is what was copied at one time. */
    void restore(GraphSnapshot snapshot) {
        snapshots.add(snapshot);
        restored += snapshot.objects() - 1;
        List<RestoreFailure> found = snapshot.restore();
        damages.addAll(found);
        if (!found.isEmpty()) {
            damaged.put(snapshot, new Damaged(found, snapshot.independentDamages()));
        }
        for (Unsaved each : snapshot.unsaved()) {
            damages.add(RestoreFailure.of(each));
        }
    }

    /**
     * Restores the touches that are newer than all entries up to a mark.
     *
     * @param count how many of the list are not restored yet
     * @return how many are left
     */
    int restore(List<Touch> touched, int count, int mark) {
        int left = count;
        while (left > 0 && touched.get(left - 1).position >= mark) {
            left--;
        }
        if (left < count) {
            List<Saved<?, ?>> contents = new ArrayList<>();
            touched.subList(left, count).forEach(each -> contents.addAll(each.before));
            GraphSnapshot snapshot = new GraphSnapshot(contents, List.of(), 1); // The changed ones count as entries.
            ofTouches.add(snapshot);
            restore(snapshot);
        }
        return left;
    }

    /** Has tables find their keys again that were restored before their keys were. */
    void settle() {
        if (!damaged.isEmpty()) {
            restoreAgain();
        }
        boolean any = !snapshots.isEmpty();
        for (int pass = 0; any && pass < MOST_PASSES; pass++) {
            any = false;
            for (GraphSnapshot each : snapshots) {
                any |= each.settle();
            }
        }
    }

    /** A tree that was filled while its keys still had the fields of the failed call has another order, or fewer entries. Of several copies, the oldest counts. */
    private void restoreAgain() {
        Set<Object> older = Collections.newSetFromMap(new IdentityHashMap<>());
        for (int i = snapshots.size() - 1; i >= 0; i--) {
            GraphSnapshot each = snapshots.get(i);
            Damaged first = damaged.remove(each);
            if (first != null) {
                List<RestoreFailure> left = each.tablesBut(older).restore();
                damages.removeAll(first.all);
                damages.addAll(first.lasting);
                damages.addAll(left);
            }
            each.forEach(older::add);
        }
    }

    /** Ends, and lets go of everything. */
    void end() {
        if (!ofTouches.isEmpty()) {
            snapshots.removeIf(ofTouches::contains);
            ofTouches.clear();
        }
        if (!damaged.isEmpty()) {
            damaged.clear();
        }
        damages = List.of();
        snapshots = List.of();
    }

    /** As {@link UndoLog#logAgain}. */
    void logAgain(Runnable task) {
        toLog.add(task);
    }

    /** Runs those tasks, that of the oldest entry first. */
    void runLogging() {
        while (!toLog.isEmpty()) {
            toLog.remove(toLog.size() - 1).run();
        }
    }

    /** How many objects and changes were put back. */
    int restored() {
        return restored;
    }
}
