package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.durable.checkpoint.CheckpointReason;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.encoding.Audit;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.HeldLocks;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Says when one state has an {@link Audit} for what reflection has written. A checkpoint takes the place of the calls before it, so each ought to have
 * one; but that takes as long as the state is large. So it has one if that is cheap, if it is the last, or if the state is <i>suspect</i>: the weaver has
 * seen that its methods lead to reflection, or an audit of any object of its class has found something. Otherwise a thread of the store makes up for it later, piece by piece,
 * and the program is told that it is so.
 *
 * <p>For whoever has the object's lock, but for what says otherwise.
 */
public final class ReflectedWrites {
    /** So much {@linkplain Audit#work work} is cheap beside a record of the log. */
    private static final long TINY = 1 << 13;

    /** And so much beside a file: some 10,000 objects. */
    private static final long SMALL = 1 << 21;

    private static final long ALL = Long.MAX_VALUE;
    private static final long PIECE = 1 << 17;
    private static final long FIRST_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long LONGEST_DELAY_NANOS = TimeUnit.HOURS.toNanos(1);

    private final UnsavedState state;

    /** That of the last audit, or less if that was given up. */
    private long work;

    /** How many calls the journal had written at the last audit that was made in one piece. */
    private long calls = -1;

    /** Is doubled by each audit in pieces: the largest collection is read in one, and calls wait for that. */
    private long delayNanos = FIRST_DELAY_NANOS;

    private @Nullable Cancellable timer;

    private boolean toldUncompared;

    ReflectedWrites(UnsavedState state) {
        this.state = state;
    }

    /**
     * A checkpoint in a file is about to be taken.
     *
     * @param last whether the object is given up then
     */
    void beforeFile(boolean last) {
        if (isSuspect() || state.allowsFallbacks()) {
            auditNowOrLater(last || isSuspect() ? ALL : SMALL, this::convict);
        }
    }

    /** One in the log is. A scope may be open of whose writes nobody knows yet, so what is found proves nothing. */
    void beforeLogged() {
        boolean isOnlyCall = state.durable().effects() != null && !state.isOnlyHere() && HeldLocks.current() == null;
        if (isSuspect() || (calls != state.durable().calls().count() && !isOnlyCall && state.allowsFallbacks())) {
            auditNowOrLater(isSuspect() ? ALL : TINY, state::found);
        }
    }

    /**
     * As {@link #beforeFile} for any thread, where nothing is known to have changed. Does not wait for a long call.
     *
     * @return whether there is something to save after all
     */
    public boolean findsAny(boolean last) {
        DurableObject durable = state.durable();
        return durable.state() == ObjectState.READY
                && !durable.lock().isHeldByCurrentThread()
                && durable.betweenCalls(() -> {
                    beforeFile(last);
                    return state.mayHaveChanged();
                });
    }

    /** Audits the whole state, at any cost. */
    void auditNow(Consumer<Object> found) {
        auditNowOrLater(ALL, found);
    }

    /** Whether each checkpoint has an audit. */
    public boolean isSuspect() {
        return state.durable().type().reflects() || foundIn() != null;
    }

    private @Nullable String foundIn() {
        return state.durable().store().reflected().get(state.durable().type().type());
    }

    private void auditNowOrLater(long most, Consumer<Object> found) {
        Object self = state.durable().object();
        if (self == null || state.isAllChanged()) {
            return;
        }
        if (work > most || !audit(self, most, found)) {
            if (state.hasCheckpoint()) {
                tellUncompared();
                later();
            }
        } else if (work > (foundIn() == null ? SMALL : TINY) && isSuspect()) {
            tell();
        }
    }

    private boolean audit(Object self, long most, Consumer<Object> found) {
        Audit audit = new Audit(state.table(), self);
        boolean done = goOn(audit, ALL, most, found);
        work = done ? audit.work() : most + 1;
        calls = done ? state.durable().calls().count() : calls;
        return done;
    }

    /** Whether it is done. Prints are of the checkpoints before until those have had their second looks, of which so many bytes are made. */
    private boolean goOn(Audit audit, long bytes, long most, Consumer<Object> found) {
        return state.unmarked().read(() -> {
            if (!state.looks().goOn(bytes)) {
                return false;
            }
            audit.goOn(most, each -> {
                if (!state.isKnownToBeChanged(each)) {
                    found.accept(each);
                }
            });
            return audit.isDone();
        });
    }

    private void convict(Object object) {
        DurableObject durable = state.durable();
        if (state.table().isSaved(object) && !(object instanceof TrackedCollection)) {
            durable.store()
                    .reflected()
                    .putIfAbsent(durable.type().type(), object.getClass().getSimpleName());
        }
        state.found(object);
    }

    private void tell() {
        DurableObject durable = state.durable();
        if (durable.store().isFirst(List.of(durable.type().type(), ReflectedWrites.class))) {
            String type = durable.type().type().getName();
            if (durable.type().reflects()) {
                durable.store().report(StoreCode.REFLECTIVE_WRITE_POSSIBLE, type);
            } else {
                durable.store().report(StoreCode.REFLECTIVE_WRITE_DETECTED, type, foundIn());
            }
        }
    }

    private void tellUncompared() {
        DurableObject durable = state.durable();
        DurableStore store = durable.store();
        if (!toldUncompared && store.isFirst(List.of(durable.type().type(), CheckpointEvent.Uncompared.class))) {
            store.environment().publish(new CheckpointEvent.Uncompared(durable.toString(), store.toString()));
        }
        toldUncompared = true;
    }

    // ---- in pieces

    /** The timer does not keep the object: one that nobody refers to is let go within seconds. */
    private synchronized void later() {
        if (timer == null && state.durable().state() == ObjectState.READY) {
            WeakReference<ReflectedWrites> weak = new WeakReference<>(this);
            DurableStore store = state.durable().store();
            try {
                timer = store.environment().scheduler().schedule(delayNanos, () -> begin(weak.get()));
            } catch (Throwable noTimer) {
                store.failed(state.durable(), noTimer);
            }
        }
    }

    private static void begin(@Nullable ReflectedWrites writes) {
        if (writes != null) {
            writes.elapsed();
            writes.submit(null);
        }
    }

    /** A checkpoint from now on may come behind what is looked at first. */
    private synchronized void elapsed() {
        timer = null;
        delayNanos = Math.min(LONGEST_DELAY_NANOS, 2 * delayNanos);
    }

    /** Each piece is a task of its own, so that checkpoints come in between. Called by any thread. */
    private void submit(@Nullable Audit begun) {
        var unused = state.durable().store().submit(() -> {
            if (!state.durable().betweenCalls(() -> piece(begun))) {
                later();
            }
        });
    }

    private boolean piece(@Nullable Audit begun) {
        DurableObject durable = state.durable();
        Object self = durable.object();
        if (self == null || !durable.saves() || durable.unsaved() != state || state.isAllChanged()) {
            return true;
        }
        Audit audit = begun == null ? new Audit(state.table(), self) : begun;
        boolean done = goOn(audit, PIECE, PIECE, this::convict);
        if (isSuspect()) { // That has an audit of its own.
            var unused = durable.request(CheckpointReason.LEFT_ALONE, false);
        } else if (done) {
            work = audit.work();
        } else {
            submit(audit);
        }
        return true;
    }

    /** Nothing of the object is saved from now on. Called by any thread. */
    public synchronized void end() {
        if (timer != null) {
            timer.cancel();
        }
    }
}
