package dev.reknit.cluster.internal.calls;

import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.rpc.RequestException;
import dev.reknit.cluster.internal.state.LeaseTable;
import dev.reknit.runtime.lock.LeaseStore;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Keeps the leases of locks and leader elections in the cluster's log. {@link LeaseTable} has the rules. */
public final class ClusterLeaseStore implements LeaseStore {
    /**
     * The name prefix of the additional lease that represents a minimum hold time. A lease is used so that members of
     * earlier versions can apply the log.
     */
    private static final String HOLD = "hold ";

    private final String holder;
    private final Duration length;
    private final LeaseTable table;
    private final Calls calls;
    private final Reads reads;

    public ClusterLeaseStore(String member, Duration length, LeaseTable table, Calls calls, Reads reads) {
        this.holder =
                "member " + member + ", process " + ProcessHandle.current().pid();
        this.length = length;
        this.table = table;
        this.calls = calls;
        this.reads = reads;
        calls.fence(true);
    }

    @Override
    public Duration length() {
        return length;
    }

    @Override
    public LeaseStore.Answer take(String name) {
        return take(name, 0);
    }

    @Override
    public LeaseStore.Answer take(String name, long above) {
        RequestException.translate(() -> reads.awaitNewest(name));
        LeaseTable.Held held = table.find(name);
        LeaseTable.Held hold = table.find(HOLD + name);
        if (hold != null && !isOver(hold)) {
            return new LeaseStore.Answer(0, hold.taken().holder());
        }
        UUID request = UUID.randomUUID();
        if (held == null || held.hasExpired(System.nanoTime())) {
            long over = held == null ? 0 : held.renewed();
            held = after(name, new Command.Take(name, request, holder, length.toNanos(), over, calls.millis(), above));
        }
        return held == null
                ? new LeaseStore.Answer(0, "another member")
                : new LeaseStore.Answer(
                        held.taken().request().equals(request) ? held.token() : 0,
                        held.taken().holder());
    }

    @Override
    public boolean renew(String name, long token) {
        LeaseTable.Held held = after(name, new Command.Hold(name, token, true));
        return held != null && held.token() == token;
    }

    @Override
    public boolean renew(String name, long token, Duration minHold) {
        boolean held = renew(name, token);
        if (held && !minHold.isZero()) {
            table.all().stream()
                    .filter(each -> each.taken().name().startsWith(HOLD) && isOver(each))
                    .limit(2)
                    .forEach(each -> release(each.taken().name(), each.token()));
            LeaseTable.Held before = table.find(HOLD + name);
            var _ = after(
                    name,
                    new Command.Take(
                            HOLD + name,
                            UUID.randomUUID(),
                            holder,
                            minHold.toNanos(),
                            before == null ? 0 : before.renewed(),
                            calls.millis(),
                            0));
        }
        return held;
    }

    /**
     * Returns whether a hold time has elapsed. Uses the time of day, because a restarted member would otherwise start
     * every hold time again.
     */
    private boolean isOver(LeaseTable.Held hold) {
        return calls.millis() - hold.taken().millis()
                >= TimeUnit.NANOSECONDS.toMillis(hold.taken().lengthNanos());
    }

    @Override
    public void release(String name, long token) {
        RequestException.translate(() -> calls.append(new Command.Hold(name, token, false), name));
    }

    private LeaseTable.@Nullable Held after(String name, Command command) {
        RequestException.translate(() -> reads.await(calls.append(command, name), name));
        return table.find(name);
    }

    @Override
    public String toString() {
        return "the cluster of " + holder;
    }

    @Override
    public void close() {
        calls.fence(false);
    }
}
