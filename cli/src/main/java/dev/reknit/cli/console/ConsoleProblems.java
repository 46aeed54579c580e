package dev.reknit.cli.console;

import dev.reknit.cli.process.Members;
import dev.reknit.runtime.store.MemberStatus;
import dev.reknit.runtime.view.BreakerView;
import dev.reknit.runtime.view.GuardedView;
import dev.reknit.runtime.view.PoolView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the current errors and warnings for the overview page. The thresholds are the same as in the Prometheus
 * alert rules.
 */
final class ConsoleProblems {
    static final Duration OLD_BACKUP = Duration.ofHours(26);
    private static final Duration SHIPPING_LAG = Duration.ofMinutes(1);

    private final Set<ConsoleJson> errors = new LinkedHashSet<>();
    private final Set<ConsoleJson> warnings = new LinkedHashSet<>();
    private final List<String> unchecked = new ArrayList<>();
    private boolean isChecking;

    /** Notes a source whose first reading must have ended before the absence of problems means anything. */
    void await(ConsolePoller<?> source) {
        isChecking |= source.value() == null && source.failure() == null;
    }

    boolean isChecking() {
        return isChecking;
    }

    /** Notes something that the console cannot read with its options. */
    void skip(String sentence) {
        unchecked.add(sentence);
    }

    List<String> unchecked() {
        return unchecked;
    }

    void error(String page, String title, String detail, @Nullable String command) {
        errors.add(problem("error", page, title, detail).verbatim("command", command));
    }

    void warning(String page, String title, String detail) {
        warnings.add(problem("warning", page, title, detail));
    }

    private static ConsoleJson problem(String level, String page, String title, String detail) {
        return new ConsoleJson()
                .with("level", level)
                .with("page", page)
                .with("title", title)
                .with("detail", detail);
    }

    List<ConsoleJson> all() {
        return Stream.concat(errors.stream(), warnings.stream()).toList();
    }

    void add(ConsoleProgram program) {
        ConsoleReading reading = program.reading();
        program.pollers().forEach(this::await);
        reading.rejectedSettings()
                .forEach((place, reason) ->
                        error("methods", "The settings of " + place + " are rejected", reason, null));
        for (String each : program.closedWorkflowStores()) {
            warning("workflows", "Store " + each + " no longer executes workflows", "Its runs are shown as last read.");
        }
        addStores(reading);
        addBackups(reading);
        addClusters(program);
        program.runProblems().values().forEach(this::addRuns);
        String unreadable = program.runsFailure();
        if (unreadable != null && program.outage() == null) {
            warning("workflows", "The runs cannot be read", unreadable);
        }
        for (BreakerView each : reading.view().breakers()) {
            String title = "Breaker " + each.name() + " is " + words(each.state());
            if (each.state().equals("OPEN") && each.halfOpenInMillis() == 0) {
                warning("methods", "Breaker " + each.name() + " awaits a trial call", "Its delay has passed.");
            } else if (each.state().equals("OPEN") || each.state().equals("FORCED_OPEN")) {
                String detail = "Failed calls: " + each.failures() + ". Rejected calls: " + each.rejected() + ".";
                error("methods", title, detail, ConsoleLivePages.breakerCommand(program, each));
            } else if (!each.state().equals("CLOSED")) {
                warning("methods", title, "");
            }
        }
        reading.view().pools().forEach(this::addPool);
        Function<GuardedView, String> names = ConsoleLivePages.names(reading.view());
        for (GuardedView each : reading.view().methods()) {
            Map<String, Double> rates = program.rates().recent(ConsoleRates.id(each));
            double failures = rates.getOrDefault("failures", 0d);
            if (failures > 0) {
                warning(
                        "methods",
                        "Calls of " + names.apply(each) + " fail",
                        String.format(
                                Locale.ROOT, "%.1f of %.1f calls per second throw.", failures, rates.get("calls")));
            }
        }
    }

    void addRuns(List<RunProblems.Problem> found) {
        for (RunProblems.Problem each : found) {
            (each.isError() ? errors : warnings)
                    .add(problem(each.isError() ? "error" : "warning", "workflows", each.title(), each.detail())
                            .verbatim("parameters", each.link()));
        }
    }

    private void addPool(PoolView pool) {
        List<String> out = pool.members().stream()
                .filter(each -> each.state() != PoolView.State.IN_USE)
                .map(each -> each.name() + " is " + words(each.state().name()) + ".")
                .toList();
        int size = pool.members().size();
        String title = "Pool " + pool.field() + " has " + (size - out.size()) + " of " + size + " members in use";
        if (!out.isEmpty() && out.size() == size) {
            error("pools", title, String.join(" ", out), null);
        } else if (!out.isEmpty()) {
            warning("pools", title, String.join(" ", out));
        }
    }

    void addStores(ConsoleReading reading) {
        for (var each : reading.view().stores()) {
            if (each.ended()) {
                error(
                        "objects",
                        "Store " + each.name() + " has failed",
                        "It rejects writes until it is reopened.",
                        null);
            } else if (each.failedCheckpoints() > 0) {
                warning(
                        "objects",
                        "Checkpoints of store " + each.name() + " have failed",
                        "Failures since the start: " + each.failedCheckpoints() + ".");
            }
        }
        where(reading, "ft.store.unavailable", value -> value > 0)
                .forEach(store -> error(
                        "objects",
                        "Store " + store + " is unavailable",
                        "It resumes when its database is back.",
                        null));
        where(reading, "ft.quorum.member.up", value -> value == 0)
                .forEach(member -> warning("backups", "Quorum member " + member + " is unavailable", ""));
        reading.view().atomics().stream()
                .filter(each -> each.inDoubt() > 0)
                .forEach(each -> error(
                        "methods",
                        "Transactions of " + each.name() + " are in doubt",
                        "The next start resolves them.",
                        null));
    }

    void addBackups(ConsoleReading reading) {
        reading.gauge("ft.backup.age").forEach((store, seconds) -> {
            if (!reading.backupFailure(store).isEmpty()) {
                error("backups", "The last backup of store " + store + " failed", reading.backupFailure(store), null);
            }
            backupAge("store " + store, Duration.ofSeconds(seconds));
        });
        reading.gauge("ft.backup.offsite.age")
                .forEach((store, seconds) -> backupAge("store " + store + " off site", Duration.ofSeconds(seconds)));
        where(reading, "ft.store.ship.lag", nanos -> nanos > SHIPPING_LAG.toNanos())
                .forEach(store ->
                        warning("backups", "The standby site of store " + store + " lags by more than a minute", ""));
    }

    void backupAge(String source, Duration age) {
        if (age.compareTo(OLD_BACKUP) > 0) {
            warning("backups", "No good backup of " + source + " for " + age.toHours() + " hours", "");
        }
    }

    private void addClusters(ConsoleProgram program) {
        String failure = program.clusters().outage();
        if (failure != null && program.outage() == null) {
            warning("cluster", "The cluster's status cannot be read", failure);
        }
        Map<String, List<MemberStatus>> clusters =
                Objects.requireNonNullElse(program.clusters().value(), Map.of());
        clusters.forEach((store, members) -> {
            if (members.stream().noneMatch(each -> each.role() == MemberStatus.Role.LEADER)) {
                error("cluster", "Cluster " + store + " has no leader", "Calls need a majority of its members.", null);
            }
            members.stream()
                    .filter(each -> !Members.isHealthy(each))
                    .forEach(each -> warning(
                            "cluster",
                            "Member " + each.name() + " of cluster " + store + " needs attention",
                            words(each.role().name()) + (each.problem().isEmpty() ? "" : ": " + each.problem())));
        });
    }

    private static Stream<String> where(ConsoleReading reading, String gauge, LongPredicate test) {
        return reading.gauge(gauge).entrySet().stream()
                .filter(each -> test.test(each.getValue()))
                .map(Map.Entry::getKey);
    }

    private static String words(String constant) {
        return constant.toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
