package dev.reknit.runtime.durable.monitor;

import dev.reknit.runtime.durable.BackupSchedule;
import dev.reknit.runtime.durable.CheckpointStatus;
import dev.reknit.runtime.durable.StoreMXBean;
import dev.reknit.runtime.durable.backup.BackupExtension;
import dev.reknit.runtime.durable.checkpoint.CheckpointReason;
import dev.reknit.runtime.durable.compaction.Compactor;
import dev.reknit.runtime.durable.context.CheckpointWriter;
import dev.reknit.runtime.durable.context.ObjectMetrics;
import dev.reknit.runtime.durable.context.StoreExtension;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.event.ErrorStream;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.jmx.DescribedBean;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.view.StoreView;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.MBeanOperationInfo;
import javax.management.MBeanParameterInfo;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/** Exposes a store through JMX. */
public final class StoreBean implements StoreMXBean {
    private final DurableStore store;

    public StoreBean(DurableStore store) {
        this.store = store;
    }

    /**
     * Registers a store with the platform MBean server, unless the system property {@code reknit/jmx/enabled} is
     * {@code false}.
     */
    static void register(DurableStore store) {
        if (store.isClosed()
                || SourceProbe.IN_NATIVE_IMAGE
                || "false".equalsIgnoreCase(System.getProperty("reknit/jmx/enabled"))) {
            return;
        }
        try {
            new StoreBean(store).registerWith(ManagementFactory.getPlatformMBeanServer());
            // Also register the runtime's bean, which exposes events and meters.
            store.environment().shown(StoreBean.class);
        } catch (JMException | RuntimeException failure) {
            ErrorStream.print(RuntimeCode.MBEAN_REGISTRATION_FAILED.with(store, failure));
        } catch (LinkageError withoutManagement) {
            // Without the management module, there are no JMX clients either.
        }
    }

    /** Registers this bean until its store is closed, since the bean keeps the store's indexes in memory. */
    public ObjectName registerWith(MBeanServer server) throws JMException {
        ObjectName name = new ObjectName("dev.reknit:type=Store,name=" + ObjectName.quote(store.toString()));
        if (server.isRegistered(name)) {
            server.unregisterMBean(name); // Another class loader or test context has a store with this name.
        }
        Registered bean = new Registered(this, server, name);
        server.registerMBean(bean, name);
        store.context().extend(bean);
        if (store.isClosed()) {
            bean.closed(); // The store may have been closed before it was extended.
        }
        return name;
    }

    /** The bean in a server. It adds the names and descriptions of parameters for JMX clients. */
    private static final class Registered extends DescribedBean implements StoreExtension {
        private final MBeanServer server;
        private final ObjectName name;
        private volatile boolean isRemoved;

        Registered(StoreBean bean, MBeanServer server, ObjectName name) {
            super(bean, StoreMXBean.class);
            this.server = server;
            this.name = name;
        }

        @Override
        public void postDeregister() {
            super.postDeregister();
            isRemoved = true;
        }

        @Override
        public void closed() {
            try {
                if (!isRemoved) {
                    server.unregisterMBean(name);
                }
            } catch (InstanceNotFoundException gone) {
                // Another thread has just removed it.
            } catch (JMException | RuntimeException failure) {
                ErrorStream.print(RuntimeCode.MBEAN_REMOVAL_FAILED.with(name, failure));
            }
        }

        @Override
        protected String getParameterName(MBeanOperationInfo operation, MBeanParameterInfo parameter, int sequence) {
            return "object";
        }

        @Override
        protected String getDescription(MBeanOperationInfo operation, MBeanParameterInfo parameter, int sequence) {
            return "A name from the attribute Objects";
        }
    }

    StoreView view(String name) {
        return new StoreView(
                name,
                getWhere(),
                isEnded(),
                List.of(getObjects()),
                getUnsaved(),
                getCheckpoints(),
                getFailedCheckpoints(),
                getLongestPauseNanos(),
                getSafePosition());
    }

    @Override
    public String getWhere() {
        return store.storage().toString();
    }

    @Override
    public @Nullable String getOutage() {
        return store.storage().outage();
    }

    @Override
    public boolean isEnded() {
        return !store.storage().isStandby() && store.storage().failure() != null;
    }

    @Override
    public String[] getObjects() {
        return store.durables().stream().map(DurableObject::toString).sorted().toArray(String[]::new);
    }

    @Override
    public long getUnsaved() {
        return sum(ObjectMetrics::changes);
    }

    @Override
    public long getCheckpoints() {
        return sum(ObjectMetrics::checkpoints);
    }

    @Override
    public long getFailedCheckpoints() {
        return sum(ObjectMetrics::failures);
    }

    private long sum(ToLongFunction<ObjectMetrics> part) {
        return store.durables().stream()
                .map(each -> each.context().metrics())
                .mapToLong(part)
                .sum();
    }

    @Override
    public long getLongestPauseNanos() {
        return store.durables().stream()
                .mapToLong(each -> each.context().metrics().longestPauseNanos())
                .max()
                .orElse(0);
    }

    @Override
    public long getFailures() {
        return store.context().failureHistory().failures();
    }

    @Override
    public long getSafePosition() {
        return store.storage().durable();
    }

    @Override
    public Map<String, String> status(String object) {
        CheckpointStatus status = CheckpointStatus.of(find(object));
        Map<String, String> values = new LinkedHashMap<>();
        values.put("state", status.state());
        values.put("unsaved", String.valueOf(status.unsaved()));
        values.put("checkpoints", String.valueOf(status.checkpoints()));
        values.put("failed", String.valueOf(status.failed()));
        values.put("position", String.valueOf(status.position()));
        values.put("longestPauseNanos", String.valueOf(status.longestPauseNanos()));
        CheckpointStatus.Written last = status.last();
        if (last != null) {
            values.put("last", last.time().toString());
            values.put("lastFull", String.valueOf(last.full()));
            values.put("lastBytes", String.valueOf(last.bytes()));
            values.put("lastPauseNanos", String.valueOf(last.pauseNanos()));
        }
        return values;
    }

    @Override
    public void checkpoint(String object) {
        CheckpointWriter.join(find(object).checkpointer().request(CheckpointReason.ASKED, /* evenIfUnchanged= */ true));
    }

    @Override
    public int checkpointAll() {
        return DurableStore.checkpointAll(store.durables());
    }

    @Override
    public long compact() {
        try {
            return Compactor.of(store).compactFully();
        } catch (StoreException e) {
            // Throw a JDK exception, since a JMX client may lack the class of the original exception.
            throw new IllegalStateException(e.getMessage());
        }
    }

    @Override
    public String getBackupTarget() {
        BackupSchedule backups = BackupExtension.scheduleOf(store.context());
        return backups == null ? "" : backups.target().absolute();
    }

    @Override
    public String getBackupFailure() {
        BackupSchedule backups = BackupExtension.scheduleOf(store.context());
        return backups == null ? "" : backups.lastFailure();
    }

    @Override
    public long backUp() {
        BackupSchedule backups = BackupExtension.scheduleOf(store.context());
        if (backups == null) {
            throw new IllegalStateException("This store has no backup target; set reknit.store.<name>.backup.to");
        }
        return backups.backUp().number();
    }

    private DurableObject find(String object) {
        List<DurableObject> alive = store.durables();
        for (DurableObject each : alive) {
            if (each.toString().equals(object)) {
                return each;
            }
        }
        throw new IllegalArgumentException("object = " + object + "; allowed: " + alive);
    }
}
