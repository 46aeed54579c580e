package dev.reknit.cluster.internal.calls;

import dev.reknit.cluster.ClusterCode;
import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.monitor.Monitor;
import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.cluster.internal.raft.Node;
import dev.reknit.cluster.internal.rpc.Connections;
import dev.reknit.cluster.internal.rpc.PeerService;
import dev.reknit.cluster.internal.rpc.Request;
import dev.reknit.cluster.internal.state.ReplicatedState;
import dev.reknit.runtime.Environment;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Reads the clocks of the other members into a {@link ClusterClock}, and reports if this member's clock is wrong. */
public final class ClockExchange {
    /**
     * The number of consecutive skewed rounds before the skew is reported. A single reading can be wrong after a
     * process pause.
     */
    private static final int ROUNDS_UNTIL_REPORT = 3;

    private final ClusterSettings settings;
    private final Node node;
    private final Connections connections;
    private final Monitor monitor;
    private final LongSupplier wall;
    private final ClusterClock clock;
    private final Set<String> answered = ConcurrentHashMap.newKeySet();
    private volatile boolean ready;
    private long skewedRounds;

    public ClockExchange(
            ClusterSettings settings, Node node, ReplicatedState state, Connections connections, Monitor monitor) {
        this.settings = settings;
        this.node = node;
        this.connections = connections;
        this.monitor = monitor;
        this.wall = Environment.current()
                .part(ClusterClock.Wall.class, _ -> new ClusterClock.Wall(System::currentTimeMillis))
                .millis();
        this.clock = new ClusterClock(wall, ClockExchange::monotonicMillis, state::millis);
    }

    private static long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    public void answer(PeerService service) {
        service.on(Request.CLOCK, from -> Wire.bytes(to -> to.writeLong(wall.getAsLong())));
    }

    /** As {@link ClusterClock#millis}. */
    long millis() {
        return clock.millis();
    }

    /**
     * Returns whether the clocks of a majority of the members have been read. Called only after the cluster has formed.
     */
    boolean isReady() {
        if (!ready) {
            ready = answered.size() >= node.peers().size() / 2;
        }
        return ready;
    }

    /**
     * Starts a round of clock readings without waiting for the answers, and returns whether any member has ever
     * answered. Not thread-safe.
     */
    public boolean exchange() {
        long skew = wall.getAsLong() - clock.millis();
        skewedRounds = Math.abs(skew) > ClusterClock.TOLERANCE_MILLIS ? skewedRounds + 1 : 0;
        if (skewedRounds == ROUNDS_UNTIL_REPORT) {
            monitor.reportProblem(ClusterCode.CLUSTER_CLOCK_SKEWED.with(skew));
        }
        List<Peer> peers = node.peers();
        if (!peers.isEmpty()) {
            clock.retain(peers.stream().map(Peer::name).toList());
        }
        peers.stream().filter(each -> !each.name().equals(settings.self())).forEach(this::ask);
        return !answered.isEmpty();
    }

    private void ask(Peer peer) {
        long sent = monotonicMillis();
        var _ = connections
                .ask(peer, Request.CLOCK, to -> {}, settings.answerTimeout())
                .whenComplete((answer, failure) -> {
                    if (failure == null) {
                        clock.read(peer.name(), ByteBuffer.wrap(answer).getLong(), monotonicMillis() - sent);
                        answered.add(peer.name());
                    }
                });
    }
}
