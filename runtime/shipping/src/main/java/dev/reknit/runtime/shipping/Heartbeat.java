package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.Checksummed;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.time.Clock;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The site object {@code alive-TOKEN}, which the holder of a <i>term</i> keeps rewriting. A term is one period in which
 * a primary ships, and is numbered by its token. The heartbeat shows that the holder is alive, contains a copy of the
 * term in case the term's own object expires, and reveals whether the newest shipments were lost.
 *
 * @param place identifies the holder's folder, as opposed to a copy of that folder
 * @param sentMillis when the heartbeat was sent, by the holder's clock
 * @param position the position up to which the site is known to have the log
 * @param asOfMillis a time before which no record after {@code position} was acknowledged
 * @param isLast whether the holder has shut down cleanly
 * @param letsRunsResume whether a takeover is no worse for workflow runs than a crash: no call is acknowledged before
 *     the site has it, and the holder's own runs need no approval after a restore
 * @param copyId the result of {@link StoreLayout#copyId}, so that a successor counts as the same source of backups
 */
record Heartbeat(
        Terms.Term term,
        String place,
        long sentMillis,
        Duration interval,
        long position,
        long asOfMillis,
        boolean isLast,
        boolean letsRunsResume,
        String copyId) {
    static final String PREFIX = "alive-";

    /** The heartbeat interval of holders that write no heartbeat object, and send empty tails instead. */
    static final Duration OF_TAILS = Duration.ofSeconds(10);

    private static final Duration LATENESS = Duration.ofSeconds(5);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    void send(Site site) throws IOException {
        site.replace(PREFIX + term.token(), Checksummed.write(out -> {
            term.write(out);
            out.writeUTF(place);
            out.writeLong(sentMillis);
            out.writeLong(interval.toMillis());
            out.writeLong(position);
            out.writeLong(asOfMillis);
            out.writeBoolean(isLast);
            out.writeBoolean(letsRunsResume);
            out.writeUTF(copyId);
        }));
    }

    /** Reads the heartbeat of a token. Returns null if it is missing or damaged. */
    static @Nullable Heartbeat read(Site site, long token) throws IOException {
        byte[] bytes = site.read(PREFIX + token);
        if (bytes == null) {
            return null;
        }
        try {
            DataInputStream in = Checksummed.read(bytes, PREFIX + token);
            return new Heartbeat(
                    Terms.Term.read(token, in),
                    /* place= */ in.readUTF(),
                    /* sentMillis= */ in.readLong(),
                    /* interval= */ Duration.ofMillis(in.readLong()),
                    /* position= */ in.readLong(),
                    /* asOfMillis= */ in.readLong(),
                    /* isLast= */ in.readBoolean(),
                    // The heartbeat of an earlier release may end before either of the remaining fields.
                    /* letsRunsResume= */ in.available() > 0 && in.readBoolean(),
                    /* copyId= */ in.available() > 0 ? in.readUTF() : "");
        } catch (IOException damaged) {
            return null;
        }
    }

    /** Returns the heartbeat of a token, or else of the latest term before it that has one; null if there is none. */
    static @Nullable Heartbeat latest(Site site, long token) throws IOException {
        for (long each : Terms.tokens(site.list(), PREFIX).headSet(token, true).descendingSet()) {
            Heartbeat beat = read(site, each);
            if (beat != null) {
                return beat;
            }
        }
        return null;
    }

    /** Watches the site until the holder of a term shows a sign of life, or has clearly missed a heartbeat. */
    static boolean isAlive(Site site, long token, Clock clock, ShippingListener listener) throws IOException {
        Heartbeat initial = read(site, token);
        Duration interval = initial == null ? ShippingSettings.defaultHeartbeat(site) : initial.interval;
        // A holder without a heartbeat object may send tails instead, so any new object is then a sign of life.
        Duration longestInterval = initial == null ? Collections.max(List.of(interval, OF_TAILS)) : interval;
        Duration maxSilence = longestInterval.multipliedBy(3).dividedBy(2).plus(LATENESS);
        if (initial != null && initial.isLast) {
            return false;
        }
        // Wait for a change. The age of the heartbeat proves nothing, since the clocks of the two hosts may differ.
        Set<String> initialObjects = initial == null ? Set.copyOf(site.list()) : Set.of();
        for (long began = clock.nanoTime(); clock.nanoTime() - began < maxSilence.toNanos(); ) {
            listener.progress();
            RetryingSite.pause(clock, POLL_NANOS);
            Heartbeat current = read(site, token);
            if (current != null && !current.equals(initial)) {
                return !current.isLast;
            }
            if (initial == null && !initialObjects.containsAll(site.list())) {
                return true;
            }
        }
        return false;
    }
}
