package dev.reknit.cli.inspect;

import dev.reknit.cli.exit.FailureText;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.durable.StoredStates;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.store.StoreView;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Reads each state of a store that fits in the heap. Not thread-safe. */
final class StateCheck {
    private static final int BATCH_OBJECTS = 10_000;

    private final Set<String> unreadable = new LinkedHashSet<>();
    private final List<String> tooLarge = new ArrayList<>();
    private final List<String> forks = new ArrayList<>();

    void run(StoreView store) {
        if (!fitsInHeap(() -> checkAll(store))) {
            tooLarge.add("the index of all states");
        }
    }

    private void checkAll(StoreView store) {
        StoredStates states = ObjectState.reader(store, PointInTime.NEWEST);
        states.forks()
                .forEach((object, position) -> forks.add(Texts.object(object) + ": the commit at position " + position
                        + " ignores an earlier one, so calls may be missing"));
        List<Identity> batch = new ArrayList<>();
        for (Iterator<StoredObject> all = StoreInventory.of(store).all().iterator(); all.hasNext(); ) {
            batch.add(all.next().identity());
            if (batch.size() == BATCH_OBJECTS || !all.hasNext()) {
                check(states, batch);
                batch.clear();
            }
        }
    }

    /** The stored size of a compressed state does not show its size in the heap, so a bisection finds large ones. */
    private void check(StoredStates states, List<Identity> batch) {
        if (fitsInHeap(() -> states.check(
                batch, (object, why) -> unreadable.add(Texts.object(object) + " cannot be read: " + why)))) {
            return;
        }
        if (batch.size() == 1) {
            tooLarge.add(Texts.object(batch.get(0)));
        } else {
            check(states, batch.subList(0, batch.size() / 2));
            check(states, batch.subList(batch.size() / 2, batch.size()));
        }
    }

    private static boolean fitsInHeap(Runnable read) {
        try {
            read.run();
            return true;
        } catch (OutOfMemoryError | RuntimeException failure) {
            if (FailureText.isOutOfMemory(failure)) {
                return false;
            }
            throw failure;
        }
    }

    List<String> unreadable() {
        return List.copyOf(unreadable);
    }

    List<String> tooLarge() {
        return List.copyOf(tooLarge);
    }

    List<String> forks() {
        return List.copyOf(forks);
    }
}
