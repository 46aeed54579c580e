package dev.reknit.cli.command;

import dev.reknit.cli.inspect.SavedRuns;
import dev.reknit.cli.inspect.StoreInventory;
import dev.reknit.cli.location.ApplicationClasses;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.runtime.durable.check.CheckReport;
import dev.reknit.runtime.encoding.read.CallDecoding;
import dev.reknit.runtime.encoding.types.Difference;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.workflow.internal.operator.RunViews;
import dev.reknit.workflow.internal.store.RunReader;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Address;
import dev.reknit.workflow.internal.values.Values;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/** Finds renamed workflows, and renamed fields in the values of unfinished runs and in unread messages, for {@code reknit check}. */
record RunsCheck(ApplicationClasses build, CheckReport report) {
    /** Checks an unshared store. It is read twice, so that the values of ended runs are not retained. */
    void check(StoreView view, StoreLocation place) {
        StoreInventory inventory = StoreInventory.of(view);
        SavedRuns runs = new SavedRuns(view, inventory, place);
        checkNames(runs);
        Set<Address> open = unfinished(runs);
        if (!open.isEmpty()) {
            check(
                    SavedRuns.withValues(view, inventory, place, (name, key) -> open.contains(new Address(name, key))),
                    open);
        }
    }

    void check(RunReader runs) {
        checkNames(runs);
        check(runs, unfinished(runs));
    }

    private void checkNames(RunReader runs) {
        runs.counts().stream()
                .map(RunStore.Count::name)
                .distinct()
                .filter(each -> !build.workflows().contains(each))
                .forEach(each -> report.add(new Difference(
                        Difference.Effect.UNCLAIMED,
                        each,
                        "No workflow has the name of these runs. If it was renamed or moved, give it"
                                + " @Workflow(name = \"" + each + "\").")));
    }

    private void check(RunReader runs, Set<Address> open) {
        open.stream()
                .flatMap(each -> Stream.concat(
                        runs.values(each.name(), each.key()).stream().map(RunReader.Recorded::value),
                        runs.pending(each.name(), each.key(), true).stream().map(RunReader.Pending::value)))
                .filter(each -> each.length > 0)
                .map(each -> ByteBuffer.wrap(Values.classesIn(each)))
                .distinct()
                .forEach(each -> CallDecoding.renames(each.array(), build).forEach(report::add));
    }

    private static Set<Address> unfinished(RunReader runs) {
        Set<Address> open = new HashSet<>(runs.recipients());
        RunViews.all(runs)
                .filter(each -> !each.state().hasEnded())
                .forEach(each -> open.add(new Address(each.name(), each.key())));
        return open;
    }
}
