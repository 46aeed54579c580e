package dev.reknit.runtime.durable.backup;

import dev.reknit.runtime.durable.BackupSchedule;
import dev.reknit.runtime.durable.context.StoreContext;
import dev.reknit.runtime.durable.context.StoreExtension;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import org.jspecify.annotations.Nullable;

/** Makes the last scheduled backup when a store is closed or the JVM exits. */
public final class BackupExtension implements StoreExtension {
    private final BackupSchedule schedule;

    private BackupExtension(BackupSchedule schedule) {
        this.schedule = schedule;
    }

    /** Starts the backups of a store, if any are configured. */
    public static void install(DurableStore store, @Nullable ClassLoader loader) {
        BackupSchedule schedule = BackupSchedule.of(store.toString(), store, loader);
        if (schedule != null) {
            store.context().extend(new BackupExtension(schedule));
        }
    }

    /** Returns null if a store has no backup target. */
    public static @Nullable BackupSchedule scheduleOf(StoreContext store) {
        BackupExtension backups = store.extension(BackupExtension.class);
        return backups == null ? null : backups.schedule;
    }

    @Override
    public void exited() {
        schedule.end();
    }

    @Override
    public void closed() {
        schedule.close();
    }
}
