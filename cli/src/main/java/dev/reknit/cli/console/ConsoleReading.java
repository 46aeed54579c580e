package dev.reknit.cli.console;

import dev.reknit.cli.process.LiveProcess;
import dev.reknit.runtime.jmx.ReknitMXBean;
import dev.reknit.runtime.reliability.Lifetimes;
import dev.reknit.runtime.view.AtomicView;
import dev.reknit.runtime.view.GuardedView;
import dev.reknit.runtime.view.ProgramView;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The state of an application at one moment.
 *
 * @param meters the meters of stores, backups and quorums, by name and tags
 * @param operable the breakers that {@code reknit breaker} accepts
 * @param backupTargets the backup target of each store
 * @param backupFailures for each store, why its last backup failed; empty if it did not fail, and absent if the outcome
 *     is unknown
 * @param rejectedSettings why settings are not in effect, by their key, method, field or file
 */
record ConsoleReading(
        ProgramView view,
        Map<String, Long> meters,
        List<Lifetimes> lifetimes,
        Set<String> operable,
        Map<String, String> backupTargets,
        Map<String, String> backupFailures,
        Map<String, String> rejectedSettings) {
    static final ConsoleReading EMPTY = new ConsoleReading(
            ProgramView.of(List.of(), List.of()), Map.of(), List.of(), Set.of(), Map.of(), Map.of(), Map.of());

    /** The package of the workflow engine, whose classes are woven too. */
    private static final String ENGINE = "dev.reknit.workflow.internal.";

    private static final Pattern ENGINE_ATOMICS =
            Pattern.compile("(.*\\.)?(RunShard\\.change|(Start|Staging)Slot\\.locked|StepUnit\\.run)\\b.*");

    static ConsoleReading of(LiveProcess process, ReknitMXBean runtime) throws IOException {
        Map<String, String> targets = new TreeMap<>();
        Map<String, String> failures = new TreeMap<>();
        process.beans("Store", "BackupTarget", "BackupFailure").forEach((store, values) -> {
            if (!values.get(0).isEmpty()) {
                targets.put(store, values.get(0));
                failures.put(store, values.get(1));
            }
        });
        return new ConsoleReading(
                withoutInternals(runtime.view()),
                runtime.meterValues(new String[] {"ft.store.", "ft.backup.", "ft.quorum."}),
                process.lifetimes(null).stream()
                        .filter(each -> !each.subject().startsWith(ENGINE))
                        .toList(),
                process.beans("CircuitBreaker").keySet(),
                targets,
                failures,
                runtime.rejectedSettings());
    }

    private static ProgramView withoutInternals(ProgramView view) {
        List<GuardedView> methods = view.methods().stream()
                .filter(each -> !each.type().startsWith(ENGINE))
                .map(each -> new GuardedView(
                        each.type(),
                        each.method(),
                        each.policies().stream()
                                .filter(policy -> !policy.name().equals("StepAttempt"))
                                .toList(),
                        each.numbers(),
                        each.disabled(),
                        each.declaringType()))
                .toList();
        List<AtomicView> atomics = view.atomics().stream()
                .filter(each -> each.inDoubt() > 0
                        || !ENGINE_ATOMICS.matcher(each.name()).matches())
                .toList();
        return new ProgramView(
                methods, view.breakers(), view.bulkheads(), view.rateLimits(), view.pools(), atomics, view.stores());
    }

    /** Returns the values of a meter by the value of its only tag. */
    Map<String, Long> gauge(String name) {
        Map<String, Long> values = new TreeMap<>();
        meters.forEach((meter, value) -> {
            if (meter.startsWith(name + "{")) {
                values.put(meter.substring(meter.indexOf('"') + 1, meter.lastIndexOf('"')), value);
            }
        });
        return values;
    }

    long backupRuns(String store, String result) {
        return meters.getOrDefault("ft.backup.runs.total{store=\"" + store + "\",result=\"" + result + "\"}", 0L);
    }

    /** Returns why the backups of a store fail; empty if they do not. */
    String backupFailure(String store) {
        boolean allFailed = backupRuns(store, "failed") > 0 && backupRuns(store, "written") == 0;
        return backupFailures.getOrDefault(store, allFailed ? "No backup has succeeded since the start." : "");
    }
}
