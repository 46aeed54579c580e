package dev.reknit.runtime.durable.monitor;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.context.StoreExtension;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.runtime.view.StoreView;
import dev.reknit.runtime.view.ViewContributor;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Publishes an open store for monitoring: as a {@link StoreView} in its environment, and as a JMX bean. */
public final class StoreMonitor implements StoreExtension, ViewContributor {
    /** The bean is registered after this delay, so that a short-lived application does not load JMX. */
    private static final long BEAN_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final DurableStore store;

    private StoreMonitor(DurableStore store) {
        this.store = store;
    }

    public static void install(DurableStore store) {
        StoreMonitor monitor = new StoreMonitor(store);
        Environment environment = store.context().environment();
        store.context().extend(monitor);
        environment.states().replaceNamed(store.toString(), StoreMonitor.class, monitor);
        if (environment == Environment.system()) {
            var _ = SystemTime.scheduleUpkeep(
                    environment.scheduler(), BEAN_DELAY_NANOS, () -> StoreBean.register(store));
        }
    }

    @Override
    public List<StoreView> views(String called, Clock clock) {
        return List.of(new StoreBean(store).view(store.toString()));
    }

    @Override
    public void closed() {
        store.context().environment().states().removeNamed(store.toString(), StoreMonitor.class, this);
    }
}
