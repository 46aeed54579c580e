package dev.reknit.cluster;

import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.SettingException;
import dev.reknit.runtime.config.Values;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.runtime.lock.LeaseStoreProvider;
import dev.reknit.runtime.store.Stores;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes a cluster the lock store for {@code @Locked} and {@code @LeaderOnly}: {@code reknit.locks.type = cluster}.
 *
 * @hidden Internal; not part of the API.
 */
public final class ClusterLeaseStoreProvider implements LeaseStoreProvider {
    private static final String STORE = "store";
    private static final String LEASE = "lease";

    /** For {@link java.util.ServiceLoader}. */
    public ClusterLeaseStoreProvider() {}

    @Override
    public String type() {
        return ClusterSettings.TYPE;
    }

    @Override
    public Set<String> words() {
        return Set.of(STORE, LEASE);
    }

    @Override
    public @Nullable LeaseStore openWithStore(
            String store, Map<String, String> settings, @Nullable ClassLoader loader) {
        Map<String, String> all = new HashMap<>(settings);
        all.put(STORE, store);
        return open(all, loader);
    }

    @Override
    public @Nullable LeaseStore open(Map<String, String> settings, @Nullable ClassLoader loader) {
        Setting lease = new Setting("reknit.locks." + LEASE, settings.getOrDefault(LEASE, "10s"), "the configuration");
        Duration length = Values.duration(lease);
        if (length.compareTo(Duration.ofSeconds(1)) < 0 || length.compareTo(Duration.ofHours(1)) > 0) {
            throw new SettingException(lease, "allowed: 1s to 1h");
        }
        String name = settings.getOrDefault(STORE, Stores.DEFAULT);
        Stores stores = Stores.of(Environment.current());
        if (!stores.settings(name, loader).text("type", "").equals(type())) {
            throw new IllegalArgumentException(
                    "reknit.locks.type = cluster, but store " + name + " is not a cluster. Set reknit.store." + name
                            + ".type = cluster, or select another with reknit.locks.store");
        }
        return stores.replicated(name, loader) instanceof ClusterStore store ? store.leases(length) : null;
    }
}
