package dev.reknit.benchmarks.store;

import com.arjuna.ats.arjuna.AtomicAction;
import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.arjPropertyManager;
import com.arjuna.ats.arjuna.coordinator.ActionStatus;
import com.arjuna.ats.arjuna.objectstore.StoreManager;
import com.arjuna.ats.internal.arjuna.objectstore.ShadowNoFileLockStore;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import java.nio.file.Path;
import org.jboss.stm.Container;
import org.jboss.stm.annotations.Transactional;
import org.jboss.stm.annotations.WriteLock;

/** Two persistent objects in Narayana's software transactional memory. Its object store fsyncs by default. */
final class NarayanaLedger implements Ledger {
    private final Balance one;
    private final Balance other;

    /** Narayana reads its folder only once in a process. */
    private static final Path FOLDER = Path.of("target", "store", "narayana").toAbsolutePath();

    NarayanaLedger() {
        arjPropertyManager.getCoordinatorEnvironmentBean().setTransactionStatusManagerEnable(false);
        onDisk(arjPropertyManager.getObjectStoreEnvironmentBean());
        onDisk(BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, "communicationStore"));
        onDisk(BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, "stateStore"));
        StoreManager.shutdown(); // Other benchmarks in this process may have configured an in-memory store.
        Container<Balance> accounts = new Container<>("accounts", Container.TYPE.PERSISTENT, Container.MODEL.EXCLUSIVE);
        one = accounts.create(new SavedBalance());
        other = accounts.create(new SavedBalance());
    }

    private static void onDisk(ObjectStoreEnvironmentBean store) {
        store.setObjectStoreType(ShadowNoFileLockStore.class.getName());
        store.setObjectStoreDir(FOLDER.toString());
    }

    /** The interface that Narayana proxies. */
    @Transactional
    public interface Balance {
        /** Adds to the balance. */
        void add(long cents);
    }

    /** The implementation behind the proxy. */
    public static final class SavedBalance implements Balance {
        private long cents;

        @Override
        @WriteLock
        public void add(long more) {
            cents += more;
        }

        @Override
        public String toString() {
            return Long.toString(cents);
        }
    }

    @Override
    public void deposit(long cents) {
        inTransaction(() -> one.add(cents));
    }

    @Override
    public void transfer(long cents) {
        inTransaction(() -> {
            one.add(-cents);
            other.add(cents);
        });
    }

    private static void inTransaction(Runnable body) {
        AtomicAction transaction = new AtomicAction();
        transaction.begin();
        body.run();
        int status = transaction.commit();
        if (status != ActionStatus.COMMITTED) {
            throw new IllegalStateException("status " + status);
        }
    }

    @Override
    public void close() {}
}
