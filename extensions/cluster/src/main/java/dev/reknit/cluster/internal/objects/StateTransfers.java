package dev.reknit.cluster.internal.objects;

import dev.reknit.cluster.internal.calls.Reads;
import dev.reknit.cluster.internal.monitor.Monitor;
import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.cluster.internal.raft.Node;
import dev.reknit.cluster.internal.rpc.Connections;
import dev.reknit.cluster.internal.rpc.Futures;
import dev.reknit.cluster.internal.rpc.PeerService;
import dev.reknit.cluster.internal.rpc.Request;
import dev.reknit.cluster.internal.rpc.RequestException;
import dev.reknit.cluster.internal.state.Decisions;
import dev.reknit.cluster.internal.state.ObjectState;
import dev.reknit.cluster.internal.state.ReplicatedState;
import dev.reknit.runtime.store.ReplicatedStore.Saved;
import dev.reknit.runtime.store.SharedStore.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Copies the states of objects between members. Thread-safe. */
public final class StateTransfers {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration PING = Duration.ofSeconds(2);
    private static final String OPERATION = "A state transfer";
    private static final int MAX_OBJECTS = 500;

    /** The size limit of an answer. The object that crosses the limit is the last one in the answer. */
    private static final int MAX_BYTES = 8 << 20;

    private final Node node;
    private final ReplicatedState state;
    private final Connections connections;
    private final Reads reads;
    private final Monitor monitor;

    public StateTransfers(Node node, ReplicatedState state, Connections connections, Reads reads, Monitor monitor) {
        this.node = node;
        this.state = state;
        this.connections = connections;
        this.reads = reads;
        this.monitor = monitor;
    }

    /**
     * Registers the handlers for state requests. {@code compact} folds the calls of a passive object into its state, as
     * far as this member can by itself.
     */
    public void answer(PeerService service, Consumer<ObjectState> compact) {
        service.on(Request.STATES, from -> {
            reads.awaitNewest(OPERATION);
            return Wire.bytes(to -> {
                while (from.available() > 0 && to.size() < MAX_BYTES) {
                    Member object = Wire.readObject(from);
                    Optional.ofNullable(state.find(object)).ifPresent(compact);
                    Saved saved = state.transferable(object);
                    long atLeast = from.readLong();
                    boolean has = saved != null
                            && saved.index() >= atLeast
                            && (saved.index() > 0 || saved.later().isEmpty());
                    to.writeBoolean(has);
                    if (saved != null && has) {
                        Wire.write(new Saved(saved.state(), saved.index(), List.of()), to);
                    }
                }
            });
        });
    }

    /** Returns the other members, voters first. A listener may be the only one that has executed a call. */
    List<Peer> others() {
        return Stream.concat(node.peers().stream(), node.listeners().stream())
                .filter(each -> !each.name().equals(node.self().name()))
                .toList();
    }

    /**
     * Asks one member after the other for the objects that still need a state.
     *
     * @return false if a member that had to be asked did not answer
     */
    boolean copy(List<ObjectState> objects, List<Peer> sources, Predicate<ObjectState> needs) {
        boolean answered = true;
        for (Peer source : sources) {
            List<ObjectState> left =
                    objects.stream().filter(each -> state.test(each, needs)).toList();
            try {
                for (int at = 0; at < left.size(); ) {
                    for (Saved each : fetch(left.subList(at, Math.min(left.size(), at + MAX_OBJECTS)), source)) {
                        adopt(left.get(at++), each, needs);
                    }
                }
            } catch (RequestException away) {
                answered = false;
            }
        }
        return answered;
    }

    private void adopt(ObjectState object, @Nullable Saved saved, Predicate<ObjectState> needs) {
        if (saved == null) {
            return;
        }
        if (!reads.await(() ->
                node.machine().place() >= saved.index() && object.decisions().undecidedFrom() > saved.index())) {
            throw RequestException.retryable("this member lags");
        }
        boolean _ = state.test(object, each -> needs.test(each) && each.adopt(saved));
    }

    /**
     * Fetches the states of a prefix of {@code objects}, at least one. An element is null if the source cannot provide
     * that state.
     */
    private List<@Nullable Saved> fetch(List<ObjectState> objects, Peer source) {
        List<@Nullable Saved> states = new ArrayList<>();
        byte[] answer = askForStates(source, to -> {
            for (ObjectState each : objects) {
                Saved own = state.view(each).saved();
                boolean replaces = own.later().isEmpty() || each.repaired() != null;
                long gap = each.gap();
                Wire.write(each.object(), to);
                long first = replaces ? own.index() : own.later().get(0).index();
                to.writeLong(gap == Decisions.NONE ? first : gap);
            }
        });
        return Wire.read(answer, from -> {
            while (from.available() > 0) {
                states.add(from.readBoolean() ? Wire.readSaved(from, true) : null);
            }
            return states;
        });
    }

    /**
     * Sends a request, and waits for the answer. A large state takes long to transfer, so a stalled member is detected
     * by its missing reports.
     */
    private byte[] askForStates(Peer source, Wire.Writer content) {
        if (node.listeners().contains(source)) { // Ping a listener first, because only voters are polled continuously.
            var _ = Futures.join(connections.ask(source, Request.CLOCK, to -> {}, PING));
        }
        CompletableFuture<byte[]> answer = null;
        while (monitor.reaches(source) && !Thread.currentThread().isInterrupted()) {
            answer = answer == null ? connections.ask(source, Request.STATES, content, LIMIT) : answer;
            Futures.await(answer, TimeUnit.MILLISECONDS.toNanos(200));
            if (answer.isDone()) {
                return Futures.join(answer);
            }
        }
        throw RequestException.retryable("member " + source.name() + " is unreachable");
    }
}
