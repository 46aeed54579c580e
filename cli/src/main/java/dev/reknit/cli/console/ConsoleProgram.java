package dev.reknit.cli.console;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.process.LiveProcess;
import dev.reknit.cli.render.RunTexts;
import dev.reknit.console.Query;
import dev.reknit.console.Secrets;
import dev.reknit.runtime.internal.Locations;
import dev.reknit.runtime.jmx.ReknitMXBean;
import dev.reknit.runtime.store.ClusterMXBean;
import dev.reknit.runtime.store.MemberStatus;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.view.StoreView;
import dev.reknit.workflow.internal.store.RunReader;
import java.io.IOException;
import java.lang.reflect.UndeclaredThrowableException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import org.jspecify.annotations.Nullable;

/** Watches a running application, and keeps its last readings after it has ended. Thread-safe. */
public final class ConsoleProgram implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final int UNRESPONSIVE_SECONDS = 5;
    private static final int MAX_EVENTS = 1_000;

    private final long pid;
    private final Optional<ProcessHandle> handle;
    private final LiveProcess process;
    private final Map<String, String> properties;
    private final ConsoleRates rates = new ConsoleRates();
    private final Deque<Event> events = new ConcurrentLinkedDeque<>();
    private final RunProblems.Compensated compensated = new RunProblems.Compensated();
    private final Thread onExit = new Thread(this::detach);
    private final ConsolePoller<ConsoleReading> readings;
    private final ConsolePoller<Map<String, List<MemberStatus>>> clusters;
    private final ConsolePoller<Map<String, List<RunProblems.Problem>>> runProblems;
    private volatile Map<String, ? extends RunReader> workflows = Map.of();
    private volatile Map<String, List<RunProblems.Problem>> lastRunProblems = Map.of();
    private volatile @Nullable Instant readAt;
    private volatile boolean stopping;
    private long lastEvent;
    private boolean enabledCounting;
    private boolean detached;

    /** A masked line of the log, and the qualified name of its method, which may be empty. */
    record Event(String method, String line) {}

    public ConsoleProgram(long pid) throws IOException {
        this.pid = pid;
        handle = ProcessHandle.of(pid);
        process = LiveProcess.of(pid);
        properties = process.systemProperties();
        readings = new ConsolePoller<>(INTERVAL, () -> remotely(this::read));
        clusters = new ConsolePoller<>(INTERVAL, () -> remotely(this::readClusters));
        runProblems = new ConsolePoller<>(INTERVAL, () -> remotely(this::readRunProblems));
        Runtime.getRuntime().addShutdownHook(onExit);
    }

    private <T> T remotely(Callable<T> reading) throws Exception {
        if (hasEnded()) { // The port of the ended process may belong to another process by now.
            throw new CannotException("The process has ended.");
        }
        try {
            return reading.call();
        } catch (UndeclaredThrowableException | IOException failure) {
            if (failure.getCause() instanceof InstanceNotFoundException) {
                throw new CannotException("It is closing a store, or shutting Reknit down.");
            }
            throw new CannotException(
                    failure.getCause() instanceof JMException
                            ? "It runs an older Reknit than the console needs. Use: reknit status " + pid
                            : "The connection was lost.");
        }
    }

    private ConsoleReading read() throws IOException {
        ReknitMXBean runtime = process.proxies("Runtime", ReknitMXBean.class).values().stream()
                .findFirst()
                .orElseThrow(
                        () -> new CannotException(
                                readAt != null
                                        ? "It has shut Reknit down."
                                        : "It publishes no data yet. Reknit starts to once a store is"
                                                + " open or a method needs its policies, unless -Dreknit/jmx/enabled=false is set."));
        ConsoleReading reading = ConsoleReading.of(process, runtime);
        // Asked after the reading, which lacks the stores that a shutdown hook has closed.
        if (runtime.stopping()) {
            stopping = true;
            if (readAt != null) {
                throw new CannotException("It is stopping.");
            }
        }
        Instant now = Instant.now();
        rates.add(now.toEpochMilli(), reading.view().methods());
        countSuccesses();
        String[] lines = runtime.eventsWithMethodsAfter(lastEvent);
        lastEvent = Long.parseLong(lines[0]);
        Stream.of(lines)
                .skip(1)
                .map(each -> each.split("\t", 2))
                .forEach(each -> events.addFirst(new Event(each[0], Secrets.mask(each[1]))));
        for (int size = events.size(); size > MAX_EVENTS; size--) {
            events.removeLast();
        }
        readAt = now;
        return reading;
    }

    /**
     * Enables the counting of successful calls. This is repeated with each reading, because another command may disable
     * the counting when it exits.
     */
    private synchronized void countSuccesses() throws IOException {
        enabledCounting |= !detached && process.countSuccesses(true);
    }

    private Map<String, List<MemberStatus>> readClusters() throws IOException {
        Map<String, List<MemberStatus>> members = new TreeMap<>();
        process.proxies("Cluster", ClusterMXBean.class).forEach((store, bean) -> members.put(store, bean.getMembers()));
        return members;
    }

    private Map<String, List<RunProblems.Problem>> readRunProblems() throws IOException {
        workflows = process.workflows();
        // A store that is closing has no bean, but still has its problems.
        Map<String, List<RunProblems.Problem>> problems = new TreeMap<>(lastRunProblems);
        workflows.forEach((store, runs) -> problems.put(store, RunProblems.of(runs, store, compensated)));
        lastRunProblems = problems;
        return problems;
    }

    /** Returns the stores that may have runs. A process that is stopping may no longer tell which ones do. */
    List<String> workflowStores() {
        return runProblems().isEmpty() && stopping
                ? reading().view().stores().stream().map(StoreView::name).toList()
                : List.copyOf(runProblems().keySet());
    }

    List<String> closedWorkflowStores() {
        return runProblems().keySet().stream()
                .filter(each -> !workflows.containsKey(each))
                .toList();
    }

    List<ConsolePoller<?>> pollers() {
        return List.of(readings, clusters, runProblems);
    }

    /** Returns the problems of each store that has workflows. */
    Map<String, List<RunProblems.Problem>> runProblems() {
        return lastRunProblems;
    }

    /** Returns why the runs cannot be read; null if they can. */
    @Nullable
    String runsFailure() {
        return runProblems.outage();
    }

    /** Answers a request of the workflow page, unless the process is known not to respond. */
    ConsoleJson runs(Query query) {
        String outage = outage();
        RunReader runs = workflows.get(query.text("store"));
        if ((outage != null && !stopping) || runs == null) {
            throw new CannotException(Objects.requireNonNullElse(outage, "The store executes no workflows."));
        }
        String prefix = RunTexts.commandPrefix(pid, workflows.size() > 1 ? query.text("store") : null);
        return ConsoleRuns.page(runs, query, prefix).with("isLive", true);
    }

    long pid() {
        return pid;
    }

    /**
     * Returns the simple name of the main class or jar. The arguments are omitted, because they may contain secrets.
     */
    String name() {
        String main = properties.getOrDefault("sun.java.command", "").split(" ", 2)[0];
        return main.replaceFirst(main.endsWith(".jar") ? ".*[/\\\\]" : ".*[./\\\\]", "");
    }

    Path workingDirectory() {
        return Locations.path(properties.getOrDefault("user.dir", "."));
    }

    /** Returns whether the process has ended, or has begun to. */
    boolean isStopped() {
        return stopping || hasEnded();
    }

    boolean hasEnded() {
        return handle.isPresent() && !handle.get().isAlive();
    }

    /** Returns why the readings are not current; null if they are. */
    @Nullable
    String outage() {
        String failure = readings.failure();
        if (hasEnded()) {
            return "Process " + pid + " has ended.";
        } else if (stopping) {
            return "Process " + pid + " is stopping.";
        } else if (readings.busySeconds() >= UNRESPONSIVE_SECONDS) {
            return "Process " + pid + " does not respond. It may be paused or overloaded.";
        }
        return failure == null ? null : "Process " + pid + " cannot be read. " + failure;
    }

    /** Returns the time of the last reading; null before the first. */
    @Nullable
    Instant readAt() {
        return readings.value() == null ? null : readAt;
    }

    ConsoleReading reading() {
        return Objects.requireNonNullElse(readings.value(), ConsoleReading.EMPTY);
    }

    ConsolePoller<Map<String, List<MemberStatus>>> clusters() {
        return clusters;
    }

    ConsoleRates rates() {
        return rates;
    }

    /** Returns the latest events, newest first. */
    Stream<Event> events() {
        return events.stream();
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(onExit);
        detach();
    }

    /**
     * Stops polling and disconnects. The wait is limited, so that a frozen application cannot keep the console from
     * exiting.
     */
    private void detach() {
        readings.close();
        clusters.close();
        runProblems.close();
        if (!hasEnded()) {
            CompletableFuture.runAsync(
                            this::disconnect,
                            task -> Daemons.create("reknit-disconnect", task).start())
                    .completeOnTimeout(null, UNRESPONSIVE_SECONDS, TimeUnit.SECONDS)
                    .join();
        }
    }

    private synchronized void disconnect() {
        detached = true;
        try (process) {
            if (enabledCounting) {
                process.countSuccesses(false);
            }
        } catch (IOException ended) {
            // The process has ended, so there is no setting to restore.
        }
    }
}
