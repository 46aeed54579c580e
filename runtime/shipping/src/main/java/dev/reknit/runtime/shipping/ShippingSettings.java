package dev.reknit.runtime.shipping;

import dev.reknit.runtime.internal.Location;
import dev.reknit.runtime.internal.Locations;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreSettings;
import dev.reknit.runtime.time.Nanos;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings {@code reknit.store.<name>.ship.…} ({@code docs/operate/disaster-recovery.md}).
 *
 * @param every the longest pause between shipments
 * @param maxLossNanos the maximum age of an acknowledged record that the site lacks; {@link Long#MAX_VALUE} if calls
 *     never wait
 * @param timeout how long a call waits for the site or the lease before the store fails
 * @param guard the quorum whose lease the store needs, if any
 * @param backups the folder of the store's backups; null if it has none, or they are remote
 * @param grace how long the site retains superseded states
 * @param heartbeat zero for the default of the site
 */
record ShippingSettings(
        Duration every,
        long maxLossNanos,
        Duration timeout,
        Terms.Guard guard,
        @Nullable Path backups,
        Duration grace,
        Duration heartbeat,
        @Nullable KeyProvider keys) {
    static final String TO = "to";
    private static final String QUORUM = "quorum";

    private static final String EVERY = "every";
    private static final String MAX_LOSS = "maxLoss";
    private static final String TIMEOUT = "timeout";
    private static final String LEASE = "lease";
    private static final String GRACE = "grace";
    private static final String HEARTBEAT = "heartbeat";
    static final String RESTORE_ON_START = "restoreOnStart";
    private static final Duration LONGEST = Duration.ofHours(24);

    /** The names of all shipping properties. */
    static final Set<String> WORDS =
            Set.of(TO, EVERY, MAX_LOSS, TIMEOUT, QUORUM, LEASE, GRACE, HEARTBEAT, RESTORE_ON_START);

    /** Reads the properties below {@code ship}. {@code store} has those of the store as a whole. */
    static ShippingSettings of(StoreSettings ship, StoreSettings store) {
        String backups = store.textOfPart("backup.to");
        String members = ship.text(QUORUM, "");
        Duration lease = within(ship, LEASE, Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofHours(1));
        long maxLoss = parseMaxLoss(ship, /* hasQuorum= */ !members.isEmpty());
        return new ShippingSettings(
                within(ship, EVERY, Duration.ofSeconds(1), Duration.ofMillis(1), LONGEST),
                maxLoss,
                within(ship, TIMEOUT, Duration.ofSeconds(30), Duration.ofSeconds(1), LONGEST),
                members.isEmpty() ? Terms.Guard.NONE : new Terms.Guard(members, lease),
                !backups.isEmpty() && Locations.parse(backups) instanceof Location.Local local ? local.path() : null,
                within(ship, GRACE, LONGEST, Duration.ZERO, Duration.ofDays(365)),
                ship.text(HEARTBEAT, "").isEmpty()
                        ? Duration.ZERO
                        : within(ship, HEARTBEAT, Duration.ZERO, Duration.ofMillis(100), Duration.ofHours(1)),
                FolderStoreSettings.of(store).keys());
    }

    /** Returns the loss limit. By default there is none, but with a quorum no loss is allowed. */
    private static long parseMaxLoss(StoreSettings settings, boolean hasQuorum) {
        String loss = settings.text(MAX_LOSS, "");
        if (loss.isEmpty() && !hasQuorum) {
            return Long.MAX_VALUE;
        }
        return loss.equals("0")
                ? 0
                : within(settings, MAX_LOSS, /* otherwise= */ Duration.ZERO, Duration.ZERO, LONGEST)
                        .toNanos();
    }

    /** Reads a duration, or takes the default {@code otherwise}, and rejects one outside of the given bounds. */
    private static Duration within(
            StoreSettings settings, String property, Duration otherwise, Duration least, Duration most) {
        Duration value = settings.duration(property, otherwise);
        if (value.compareTo(least) < 0 || value.compareTo(most) > 0) {
            throw settings.refused(
                    property, "allowed: " + Nanos.text(least.toNanos()) + " to " + Nanos.text(most.toNanos()));
        }
        return value;
    }

    /** Returns the pause between shipments, which is short enough that calls need not wait while the site responds. */
    Duration pause() {
        return maxLossNanos == 0
                ? every
                : Duration.ofNanos(Math.min(every.toNanos(), Math.max(1_000_000, maxLossNanos / 2)));
    }

    Duration heartbeat(Site site) {
        return heartbeat.isZero() ? defaultHeartbeat(site) : heartbeat;
    }

    /**
     * Returns the default heartbeat interval. It is longer for a server than for a folder, because requests to a server
     * may cost money.
     */
    static Duration defaultHeartbeat(Site site) {
        return Duration.ofSeconds(site instanceof FolderSite ? 2 : 30);
    }
}
