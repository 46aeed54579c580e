package dev.reknit.cluster.internal.monitor;

import dev.reknit.NoQuorumException;
import dev.reknit.OutcomeUnknownException;
import dev.reknit.cluster.ClusterCode;
import dev.reknit.cluster.ClusterEvent;
import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.protocol.Messages;
import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.cluster.internal.protocol.Report;
import dev.reknit.cluster.internal.state.ObjectState;
import dev.reknit.cluster.internal.state.ReplicatedState;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Condition;
import dev.reknit.runtime.event.Notice;
import dev.reknit.runtime.metrics.ClusterMeters;
import dev.reknit.runtime.store.MemberStatus;
import dev.reknit.runtime.store.SharedStore.Member;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Publishes a member's events and meters, and records why the member is out of service. Thread-safe. */
public final class Monitor {
    /** An outage is reported after this many election timeouts without a majority. */
    private static final int OUTAGE = 3;

    private final ClusterSettings settings;
    private final String store;
    private final String member;
    private final Environment environment;
    private final ClusterMeters meters;
    private final AtomicReference<String> outOfServiceReason = new AtomicReference<>("");
    private final Map<Condition, String> troubles = new ConcurrentHashMap<>();

    /** The latest reports of the members. */
    private volatile List<Report> reports = List.of();

    private volatile IntSupplier stopped = () -> 0;
    private volatile BooleanSupplier healthy = () -> false;
    private volatile BooleanSupplier ready = () -> false;
    private volatile boolean quorum;
    private volatile String ignoredMembers = "";
    private long quorumNanos;
    private boolean outage;

    public Monitor(ClusterSettings settings, Environment environment) {
        this.settings = settings;
        this.store = settings.name();
        this.member = settings.self();
        this.environment = environment;
        this.meters = ClusterMeters.of(environment.metrics(), store, this::read);
    }

    /** Supplies the gauges with their sources: the health, the readiness and the number of stopped objects. */
    public void watch(ReplicatedState state, BooleanSupplier isHealthy, BooleanSupplier isReady) {
        healthy = isHealthy;
        ready = isReady;
        stopped = () -> state.problems(settings.timeout().toNanos()).size();
    }

    private long read(ClusterMeters.Reading what) {
        return switch (what) {
            case HEALTHY -> healthy.getAsBoolean() ? 1 : 0;
            case READY -> ready.getAsBoolean() ? 1 : 0;
            case QUORUM -> quorum ? 1 : 0;
            case LEADER -> own(each -> each.role() == MemberStatus.Role.LEADER ? 1 : 0);
            case TERM -> own(MemberStatus::term);
            case LAG -> own(MemberStatus::lag);
            case REACHABLE -> reports.stream().filter(Report::answers).count();
            case UNREACHABLE -> unreachable().count();
            case STOPPED -> stopped.getAsInt();
        };
    }

    public Map<String, Long> meters() {
        return meters.set().values();
    }

    public static List<MemberStatus> statuses(List<Report> all) {
        long furthest = all.stream().mapToLong(Report::place).max().orElse(0);
        return all.stream()
                .map(each -> new MemberStatus(
                        each.peer().name(),
                        each.peer().address(),
                        each.peer().isListener() ? MemberStatus.Role.LISTENER : each.role(),
                        each.term(),
                        each.place(),
                        each.answers() ? furthest - each.place() : -1,
                        each.problem()))
                .toList();
    }

    private long own(ToLongFunction<MemberStatus> what) {
        return statuses(reports).stream()
                .filter(each -> each.name().equals(member))
                .mapToLong(what)
                .sum();
    }

    private Stream<Report> unreachable() {
        return reports.stream().filter(each -> !each.answers());
    }

    /** Returns whether a member has answered the latest poll. */
    public boolean reaches(Peer peer) {
        return unreachable().noneMatch(each -> each.peer().name().equals(peer.name()));
    }

    /** Records the result of a poll, and reports an outage. */
    public synchronized void recordPoll(List<Report> all, boolean hasQuorum) {
        boolean first = reports.isEmpty();
        reports = all;
        quorum = hasQuorum;
        if (hasQuorum || first || !outOfServiceReason().isEmpty()) {
            quorumNanos = System.nanoTime();
            outage = false;
        } else if (!outage
                && System.nanoTime() - quorumNanos
                        > OUTAGE * settings.electionTimeout().toNanos()) {
            outage = true;
            meters.outages().increment();
            environment.publish(new ClusterEvent.WithoutLeader(store, member));
        }
    }

    public synchronized boolean hasOutage() {
        return outage;
    }

    /** Reports a configured member list that contradicts the membership in the Raft log. */
    public void compareMembers(List<Peer> recorded) {
        Map<String, String> addresses = new TreeMap<>();
        recorded.forEach(each -> addresses.put(each.name(), each.address()));
        if (!addresses.equals(settings.members()) && !addresses.isEmpty()) {
            ignoredMembers = ". It uses the recorded members " + addresses + ", not the configured "
                    + settings.members() + ". If all addresses have changed, see reknit recover --help";
            reportProblem(ClusterCode.CLUSTER_MEMBER_LIST_IGNORED.with(settings.members(), addresses));
        }
    }

    public boolean hasQuorum() {
        return quorum;
    }

    public void close() {
        environment.metrics().hide(store::equals);
        reports = List.of();
        quorum = false;
        stopped = () -> 0;
    }

    /** Returns why this member is out of service; empty if it is not. */
    public String outOfServiceReason() {
        return Objects.requireNonNull(outOfServiceReason.get());
    }

    /** Returns the known reasons for a missing majority, as the end of a message. */
    public String advice() {
        String out = outOfServiceReason();
        return (out.isEmpty()
                        ? "Check that the other members are running and reachable"
                        : "It is out of service: " + out)
                + unreachable()
                        .map(each -> ". " + each.peer() + " is unreachable: " + each.problem())
                        .collect(Collectors.joining())
                + ignoredMembers;
    }

    public void admitted() {
        outOfServiceReason.set("");
    }

    /** Notes that this member is out of service, and will join without an operator. */
    public void waiting(String why) {
        if ("".equals(outOfServiceReason.getAndSet(why))) {
            environment.publish(new ClusterEvent.Waiting(store, member));
        }
    }

    /** Reports that this member is out of service, and needs an operator. */
    public void out(ClusterCode code, String why) {
        outOfServiceReason.set(why);
        reportProblem(code.with(why));
    }

    public String cannotWrite(String failure) {
        return "it cannot write to " + settings.folder() + " (" + failure
                + "). Free disk space or repair the disk; it then rejoins by itself";
    }

    public void storageFailed(String failure) {
        outOfServiceReason.set(cannotWrite(failure));
        reportProblem(ClusterCode.CLUSTER_STORAGE_FAILED.with(settings.folder(), failure));
    }

    public void storageRecovered() {
        outOfServiceReason.set("");
        resolved(ClusterCode.CLUSTER_STORAGE_FAILED);
        inform(ClusterCode.CLUSTER_STORAGE_RECOVERED, settings.folder());
    }

    /** Publishes a change that needs no operator. */
    public void inform(ClusterCode code, Object... values) {
        environment.publish(
                new ClusterEvent.Renewed(store, member, code.with(values).text()));
    }

    /** Marks a problem as resolved, so that its next occurrence is published again. */
    public void resolved(ClusterCode code) {
        troubles.remove(code);
    }

    /** Publishes a notice, unless its text equals that of the previous notice with the same code. */
    public void reportProblem(Notice notice) {
        String what = notice.text();
        if (!what.equals(troubles.put(notice.condition(), what))) {
            environment.publish(new ClusterEvent.Troubled(store, member, what));
        }
    }

    /** Counts a call; {@code failure} is null if it returned. */
    public void called(@Nullable Throwable failure) {
        if (failure instanceof OutcomeUnknownException) {
            meters.unknown().increment();
        } else {
            (failure instanceof NoQuorumException ? meters.refused() : meters.answered()).increment();
        }
    }

    public void elected(String leader) {
        meters.elections().increment();
        environment.publish(new ClusterEvent.Elected(store, member, leader));
    }

    public void installed(long index) {
        meters.installs().increment();
        environment.publish(new ClusterEvent.Installed(store, member, index));
    }

    public void stuck(ObjectState.Stuck stuck) {
        environment.publish(new ClusterEvent.Stuck(store, member, Messages.text(stuck.object()), stuck.toString()));
    }

    public void skipped(Member object, long index) {
        environment.publish(new ClusterEvent.Skipped(store, member, Messages.text(object), index));
    }

    public void diverged(Member object, long after, long before) {
        environment.publish(new ClusterEvent.Diverged(store, member, Messages.text(object), after, before));
    }

    public void repaired(Member object, Peer from) {
        meters.repairs().increment();
        inform(ClusterCode.CLUSTER_OBJECT_REPAIRED, Messages.text(object), from.name());
    }

    public void rebuilt(String why, Path aside) {
        meters.repairs().increment();
        inform(ClusterCode.CLUSTER_MEMBER_REBUILT, why, aside);
    }
}
