package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.CheckpointGate;

/**
 * Handles a call that is not {@code @Atomic}, but runs inside a database transaction. With {@code joinTransactions},
 * the call joins that transaction. Otherwise its changes survive a rollback of the database, which this class reports.
 * Thread-safe.
 */
public final class SurroundingTransactions implements Runnable {
    private final ObjectContext object;
    private final Deciders dataSources;

    public SurroundingTransactions(ObjectContext object) {
        this.object = object;
        this.dataSources = Deciders.of(object.store().environment());
    }

    /** Makes a call join the transaction of this thread, if there is one. */
    public void join(CheckpointGate method) {
        if (dataSources.size() > 0) {
            TransactionUnit.join(method);
        } else {
            report(StoreCode.JOIN_WITHOUT_DATA_SOURCE, method.site());
        }
    }

    /**
     * Notes that a call has changed the object without joining, so that a rollback of the database calls {@link #run}.
     */
    public void changedAlone() {
        dataSources.onRollback(this);
    }

    /** Reports a rollback that has left a change behind. */
    @Override
    public void run() {
        report(StoreCode.CHANGE_SURVIVED_ROLLBACK, object);
    }

    private void report(StoreCode code, Object culprit) {
        object.store()
                .reportOnce(
                        /* subject= */ code,
                        code,
                        culprit,
                        "reknit.store." + object.type().store() + ".joinTransactions");
    }
}
