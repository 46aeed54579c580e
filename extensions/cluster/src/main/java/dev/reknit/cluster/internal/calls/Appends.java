package dev.reknit.cluster.internal.calls;

import dev.reknit.cluster.internal.calls.ForwardedCalls.Forwarded;
import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.protocol.Answer;
import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Committed;
import dev.reknit.cluster.internal.protocol.Protocol;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.cluster.internal.raft.Node;
import dev.reknit.cluster.internal.rpc.PeerService;
import dev.reknit.cluster.internal.rpc.Request;
import dev.reknit.cluster.internal.rpc.RequestException;
import dev.reknit.cluster.internal.state.LiveReplica;
import dev.reknit.cluster.internal.state.ReplicatedState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The leader's side of {@link Calls}: appends the commands of all members, and answers them. Thread-safe. */
public final class Appends {
    private final ClusterSettings settings;
    private final Node node;
    private final ReplicatedState state;
    private final PendingCalls pending;
    private final ClockExchange clock;

    public Appends(
            ClusterSettings settings, Node node, ReplicatedState state, PendingCalls pending, ClockExchange clock) {
        this.settings = settings;
        this.node = node;
        this.state = state;
        this.pending = pending;
        this.clock = clock;
    }

    public void answer(PeerService service) {
        service.onLater(Request.SUBMIT, from -> submit(stamped(Wire.readRest(from))));
        service.on(Request.COMMITTED, from -> Wire.bytes(node.commitIndex()::write));
    }

    private Command stamped(byte[] command) {
        if (!state.isFormed(settings)) {
            throw RequestException.retryable("the first start needs all members");
        }
        node.checkLeads();
        if (!clock.isReady()) {
            throw RequestException.retryable("the leader has not compared its clock with the others yet");
        }
        // The leader adds each call's UUID secret, since a lagging caller may not know that the protocol was upgraded.
        return Command.read(command).stamped(clock.millis(), state.protocol() >= Protocol.UUID_SECRETS);
    }

    private CompletableFuture<byte[]> submit(Command command) {
        List<Command> parts = command instanceof Command.Batch batch ? batch.commands() : List.of(command);
        List<@Nullable Forwarded> forwarded = new ArrayList<>();
        for (Command each : parts) {
            forwarded.add(
                    each instanceof Command.Call call && state.protocol() >= Protocol.OUTCOMES
                            ? pending.arrived(call)
                            : null);
        }
        return CompletableFuture.completedFuture(command.encoded())
                .thenCompose(node::append)
                .thenCompose(answer -> forwarded.stream().allMatch(each -> each == null)
                        ? CompletableFuture.completedFuture(reply(node.commitIndex(), answer))
                        : decided(Answer.read(answer), parts, forwarded))
                .whenComplete((reply, failure) -> forwarded.forEach(each -> {
                    if (each != null) {
                        each.end(Wire.NOTHING);
                    }
                }));
    }

    private CompletableFuture<byte[]> decided(
            Answer appended, List<Command> parts, List<@Nullable Forwarded> forwarded) {
        List<CompletableFuture<byte[]>> results = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            Forwarded waiting = forwarded.get(i);
            // The limit leaves the answer a second before the sender's request times out.
            results.add(
                    waiting != null && parts.get(i) instanceof Command.Call call
                            ? waiting.result(() -> isWorkingOn(call), settings.electionTimeout())
                            : CompletableFuture.completedFuture(Wire.NOTHING));
        }
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> {
                    List<byte[]> all =
                            results.stream().map(CompletableFuture::join).toList();
                    Committed committed = node.commitIndex();
                    if (committed.index() < appended.index()) {
                        throw RequestException.of(new IllegalStateException("the leader has stopped"));
                    }
                    // The commit index includes the decisions, which the caller's next read has to see.
                    Answer answer = new Answer(committed.index(), all.size() == 1 ? all.get(0) : Answer.joined(all));
                    return reply(committed, answer.bytes());
                });
    }

    private boolean isWorkingOn(Command.Call call) {
        LiveReplica instance = state.instances().get(call.object());
        return instance != null && instance.isAdvancing();
    }

    private static byte[] reply(Committed committed, byte[] answer) {
        return Wire.bytes(to -> {
            committed.write(to);
            to.write(answer);
        });
    }
}
