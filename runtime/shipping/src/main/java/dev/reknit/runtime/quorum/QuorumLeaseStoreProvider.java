package dev.reknit.runtime.quorum;

import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.Values;
import dev.reknit.runtime.internal.Locations;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.runtime.lock.LeaseStoreProvider;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps locks and leaders in a quorum, as {@code docs/operate/disaster-recovery.md} says.
 *
 * @hidden Internal; not part of the API.
 */
public final class QuorumLeaseStoreProvider implements LeaseStoreProvider {
    private static final String MEMBERS = "members";
    private static final String LEASE = "lease";

    /** For {@link java.util.ServiceLoader}. */
    public QuorumLeaseStoreProvider() {}

    @Override
    public String type() {
        return "quorum";
    }

    @Override
    public Set<String> words() {
        return Set.of(MEMBERS, LEASE);
    }

    @Override
    public LeaseStore open(Map<String, String> settings, @Nullable ClassLoader loader) {
        Duration length = Values.duration(
                new Setting("reknit.locks." + LEASE, settings.getOrDefault(LEASE, "10s"), "configuration"));
        try {
            return open(settings.getOrDefault(MEMBERS, ""), length, loader);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("reknit.locks.members and .lease: " + e.getMessage(), e);
        }
    }

    /**
     * Opens the leases of a quorum. Requests time out early enough to leave time for another renewal.
     *
     * @param members the comma-separated addresses of the members
     * @throws IllegalArgumentException if an address or the length is not allowed
     */
    public static LeaseStore open(String members, Duration length, @Nullable ClassLoader loader) {
        long timeout = Math.min(Quorum.PATIENCE.toMillis(), Math.max(1, length.toMillis() / 3));
        return Quorum.open(Locations.split(members), Duration.ofMillis(timeout), loader)
                .leases(length);
    }
}
