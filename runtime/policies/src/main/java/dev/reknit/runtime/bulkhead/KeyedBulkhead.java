package dev.reknit.runtime.bulkhead;

import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.SlowPathSignal;
import dev.reknit.runtime.internal.AdmissionStack;
import dev.reknit.runtime.internal.AdmittedAttempt;
import dev.reknit.runtime.scope.CallScope;
import dev.reknit.runtime.scope.Keys;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Applies a bulkhead to each key or object. An attempt <i>pins</i> the key's compartment, which holds its permits, so
 * that the compartment is not removed while the attempt waits or runs.
 *
 * <p>Each pin is undone once. A {@link BulkheadLayer} unpins when it gives up the attempt's permit. This class unpins
 * on the fast path, and for an attempt that never got a permit.
 */
final class KeyedBulkhead implements Admission {
    private final BulkheadPolicy policy;
    private final CallScope scope;
    private final KeyedPermits keys;

    KeyedBulkhead(BulkheadPolicy policy, CallScope scope, KeyedPermits keys) {
        this.policy = policy;
        this.scope = scope;
        this.keys = keys;
    }

    @Override
    public long enter(@Nullable Object self, @Nullable Object key) {
        Object id = scope.key(self, scope.argument(key));
        // If the method modified the key, its permit could not be found again. For a mutable key, a layer remembers the
        // compartment instead.
        // The same holds for a tenant.
        if (Keys.isImmutable(id) && !scope.isByTenant()) {
            KeyedPermits.Compartment compartment = keys.pin(id);
            Permits permits = compartment.permits();
            long[] stack = AdmissionStack.ofThread();
            if (policy.isNested(stack, permits)) {
                compartment.unpin();
                return policy.enterNested(stack, permits);
            }
            int cell = permits.take();
            if (cell != StripedPermits.NONE) {
                long ticket = permits.ticket(cell);
                AdmissionStack.push(stack, permits.id);
                return ticket;
            }
            compartment.unpin();
        }
        throw SlowPathSignal.TAKEN;
    }

    @Override
    public boolean leave(long ticket, @Nullable Object self, @Nullable Object key) {
        KeyedPermits.Compartment compartment = keys.pinned(scope.key(self, key));
        boolean released = compartment.permits().leave(ticket);
        if (released) {
            compartment.unpin();
        }
        return released;
    }

    Layer around(Run run, long ticket) {
        return new PinningLayer(run, ticket);
    }

    private record Pinned(KeyedPermits.Compartment compartment, BulkheadLayer layer) {}

    /** Creates a {@link BulkheadLayer} for each attempt, since the compartment may be replaced between two attempts. */
    private final class PinningLayer implements Layer, AdmittedAttempt.Source {
        private final Run run;
        private @Nullable Pinned attempt;

        PinningLayer(Run run, long ticket) {
            this.run = run;
            if (ticket != NOT_ENTERED && ticket != LEFT) {
                Object key = scope.key(run.self(), scope.argumentOf(run));
                // The fast path has pinned the compartment, except for a nested call, whose ticket is QUIET.
                attempt = begin(ticket == QUIET ? keys.pin(key) : keys.pinned(key), ticket);
            }
        }

        private Pinned begin(KeyedPermits.Compartment compartment, long ticket) {
            return new Pinned(
                    compartment, new BulkheadLayer(policy, compartment.permits(), run, ticket, compartment::unpin));
        }

        @Override
        public @Nullable CompletionStage<?> before() {
            Pinned next = begin(keys.pin(scope.key(run.self(), scope.argumentOf(run))), NOT_ENTERED);
            try {
                CompletionStage<?> queued = next.layer.before();
                attempt = next;
                return queued;
            } catch (Throwable rejection) {
                next.compartment.unpin();
                throw rejection;
            }
        }

        @Override
        public CompletionStage<?> started(CompletionStage<?> stage) {
            Pinned running = attempt;
            return running == null ? stage : running.layer.started(stage);
        }

        @Override
        public long after() {
            Pinned ended = attempt;
            attempt = null;
            if (ended == null) {
                return PASS;
            }
            boolean hadPermit = ended.layer.endAndRelease();
            if (!hadPermit) {
                ended.compartment.unpin();
            }
            return PASS;
        }

        @Override
        public @Nullable Runnable abandoned() {
            Pinned ended = attempt;
            attempt = null;
            if (ended == null) {
                return null;
            }
            Runnable release = ended.layer.abandoned();
            boolean hadPermit = release != null;
            if (!hadPermit) {
                ended.compartment.unpin();
            }
            return release;
        }

        @Override
        public @Nullable AdmittedAttempt admitted() {
            Pinned running = attempt;
            return running == null ? null : running.layer.admitted();
        }
    }
}
