package dev.reknit.workflow.internal.engine;

import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.execution.Operation;
import dev.reknit.workflow.internal.store.RunStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a workflow that has no runs in a store, if the store has runs that no workflow reads. It may be their
 * workflow under a new name, which would leave them unfinished, or repeat them for the same keys. Thread-safe.
 *
 * <p>The first record of a run names the class of its workflow. If no run of a name does, only the application can show
 * that the workflow still exists, by serving it before the new workflow starts a run.
 */
final class UnclaimedRuns {
    /** The number of runs of a name that are searched for the name of a class. */
    private static final int SAMPLES = 8;

    private final Engine engine;
    private final Operation operation;

    /** The stored names whose class is unknown, and that were not served at the last check; null before the first. */
    private volatile @Nullable List<String> unknown;

    UnclaimedRuns(Engine engine, Operation operation) {
        this.engine = engine;
        this.operation = operation;
    }

    /**
     * Checks the workflow, unless that has been done.
     *
     * @throws StateRecoveryException if the class of a stored workflow no longer has it
     */
    void check() {
        if (unknown == null) {
            unknown = findUnknown();
        }
    }

    private List<String> findUnknown() {
        RunStore store = engine.store;
        List<String> constants = operation.enumKeys();
        List<StoredRun> own = store.list(
                operation.name(), /* state= */ null, "", "", constants.isEmpty() ? 1 : constants.size() + SAMPLES);
        Set<String> accepted = Stores.of(engine.environment)
                .acceptedLosses(operation.workflow().store(), operation.values.loader);
        if (!own.isEmpty()) {
            List<String> keys = own.stream().map(StoredRun::key).toList();
            if (!keys.containsAll(constants) && !constants.containsAll(keys) && !accepted.contains(operation.name())) {
                throw rejectionOfKey(
                        keys.stream().filter(each -> !constants.contains(each)).toList());
            }
            return List.of();
        }
        List<String> candidates = store.counts().stream()
                // An ended run matters only for its key.
                .filter(each -> operation.hasKey() || !each.state().hasEnded())
                .map(RunStore.Count::name)
                .distinct()
                .filter(each -> !isServed(each) && !accepted.contains(each))
                .toList();
        List<String> withoutClass = new ArrayList<>();
        for (String each : candidates) {
            Set<String> classes = classesOf(store, each);
            if (classes.isEmpty()) {
                withoutClass.add(each);
            } else if (classes.stream().noneMatch(type -> declares(type, each, operation.values.loader))) {
                throw rejection(each);
            }
        }
        return withoutClass;
    }

    /** Also throws if a stored workflow of an unknown class is still not served. */
    void checkUnserved() {
        check();
        List<String> names = Objects.requireNonNull(unknown);
        if (!names.isEmpty()) {
            for (String each : names) {
                if (!isServed(each)) {
                    throw rejection(each);
                }
            }
            unknown = List.of();
        }
    }

    private boolean isServed(String name) {
        return engine.served.values().stream()
                .anyMatch(each -> each.operation.name().equals(name));
    }

    private static Set<String> classesOf(RunStore store, String name) {
        return store.list(name, /* state= */ null, "", "", SAMPLES).stream()
                .flatMap(run -> store.index().records(run).stream().limit(1))
                .map(StoredRecord::name)
                .filter(each -> !each.isEmpty())
                .collect(Collectors.toSet());
    }

    /** Returns whether a class exists, and declares the workflow with a name. */
    private static boolean declares(String className, String name, @Nullable ClassLoader loader) {
        try {
            return Stream.of(Class.forName(className, false, loader).getDeclaredMethods())
                    .anyMatch(each -> name.equals(Operation.workflowName(each)));
        } catch (ClassNotFoundException gone) {
            return false;
        } catch (LinkageError existsButUnloadable) {
            return true;
        }
    }

    private StateRecoveryException rejectionOfKey(List<String> lost) {
        String store = operation.workflow().store();
        return new StateRecoveryException(
                "The runs of " + operation.name() + " with the keys " + lost + " in store " + store + " would not be"
                        + " found, since their enum has no such constants. Restore the former names. To continue"
                        + " without those runs, set reknit.store." + store + ".acceptLoss = " + operation.name(),
                null);
    }

    private StateRecoveryException rejection(String stored) {
        String store = operation.workflow().store();
        return new StateRecoveryException(
                "The workflow " + operation.name() + " is new to store " + store + ", which has runs of " + stored
                        + " that no workflow reads. If it was renamed or moved, keep the stored name with"
                        + " @Workflow(name = \"" + stored + "\"). If " + stored + " still exists, serve it first."
                        + " To continue without those runs, set reknit.store." + store + ".acceptLoss = " + stored,
                null);
    }
}
