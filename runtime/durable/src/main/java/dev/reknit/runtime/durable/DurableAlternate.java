package dev.reknit.runtime.durable;

import dev.reknit.LockTimeoutException;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.StandInScope;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.journal.commands.JournalGate;
import dev.reknit.runtime.journal.commands.JournalOwner;
import dev.reknit.runtime.state.AlternateScope;
import dev.reknit.runtime.state.HeldLocks;
import dev.reknit.runtime.state.UndoLog;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/**
 * Gives an alternate the guarantees of the journaled or atomic method that it replaces: its changes are rolled back if
 * it fails, and durable when it returns.
 *
 * <p>The alternate of a journaled method is committed by an empty journaled call at its end, whose record includes all
 * earlier changes. It does not run within that call, so it may delegate to a journaled method of another object.
 */
final class DurableAlternate implements StandInScope {
    static StandInScope create() {
        return new DurableAlternate();
    }

    @Override
    public Invoker around(MethodHandles.Lookup lookup, Method method, Invoker alternate) {
        String descriptor = GuardedMethod.descriptor(method);
        JournalGate gate = JournalGate.create(lookup, method.getName(), descriptor);
        return AlternateScope.around(lookup, method, alternate, (self, result) -> save(gate, self, result));
    }

    @Override
    public Invoker aroundAtomic(
            MethodHandles.Lookup lookup, Method method, Invoker alternate, Site site, boolean locks) {
        AtomicGate gate = AtomicGate.ofAlternate(lookup, method.getName(), GuardedMethod.descriptor(method), site);
        return (self, arguments) -> {
            AtomicGate.AtomicCall call =
                    locks ? openLocked(gate, site, self, arguments) : gate.openUnlocked(self, arguments);
            Object result;
            try {
                result = alternate.invoke(self, arguments);
            } catch (Throwable failure) {
                call.failed(failure);
                throw failure;
            }
            call.succeeded(result);
            return result;
        };
    }

    private static AtomicGate.AtomicCall openLocked(
            AtomicGate gate, Site alternate, @Nullable Object self, @Nullable Object[] arguments) {
        try {
            return gate.open(self, arguments);
        } catch (LockTimeoutException lockedOut) {
            throw new LockTimeoutException(lockedOut.getMessage() + ". Its alternate " + alternate
                    + " may change state, so it needs the same locks; if it only reads, make it a @Fallback method");
        }
    }

    private static void save(JournalGate gate, Object self, @Nullable Object result) {
        JournalOwner owner = JournalOwner.of(self);
        if (owner != null && owner.effects() != null) {
            gate.begin(self).succeeded(result);
        } else if (owner != null && HeldLocks.current() == null && !JournalOwner.isInCall()) {
            // The object logs calls, and the replay of an entry would run the method instead of its alternate.
            UndoLog.afterScopes(() -> Checkpoints.checkpoint(self));
        }
    }
}
