package dev.reknit.runtime.shipping;

import dev.reknit.runtime.shipping.PinnedStore.Pin;
import dev.reknit.runtime.shipping.Terms.Term;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.LogCursor;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreFailedException;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.runtime.time.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Ships successive states of a store to a site. Each shipment leaves a crash-consistent copy there, so ordinary
 * recovery can open it. Files are shipped byte for byte, so encrypted data stays encrypted.
 *
 * <p>Most shipments are a {@link Tail} with the changes. After a failure, and when tails have piled up, a {@link
 * Manifest} of all files, the <i>index</i>, begins a new generation. An unchanged store causes no request.
 *
 * <p>This class starts no threads. One thread ships, a second may sweep, and a third may send heartbeats.
 *
 * <p>{@link #ship()} begins a <i>term</i>, the period in which this primary may write to the site, unless it has one.
 * It <i>pins</i> the durable state, so that its files stay, sends it, and confirms the term. An <i>erasure</i> of
 * records invalidates the pin, and the next shipment then writes an index.
 */
final class Shipper {

    private final PinnedStore store;
    private final Folder folder;
    private final Site site;
    private final ShippingGrant grant;
    private final Clock clock;
    private final ShippingListener listener;
    private final @Nullable KeyProvider keys;
    /** Set if a heartbeat fails or a sweep finds damage, so that the next shipment confirms the term first. */
    private final AtomicBoolean mustConfirmTerm = new AtomicBoolean();
    /** The objects that sweeps have found missing or damaged, which the next shipment replaces. */
    private final AtomicReference<Set<String>> lost = new AtomicReference<>(Set.of());

    private volatile @Nullable Term term;
    /** The generation that the site is confirmed to have, for sweeps; null before the first of a term. */
    private volatile Upload.@Nullable Generation generation;

    // ---- Used only by the thread that ships

    /**
     * Keeps files at the site that were lost locally. Created with {@link #upload}, by the first shipment of a term.
     */
    private @Nullable LossGuard lossGuard;

    private @Nullable Upload upload;
    /** Finds how far the journal's files, the <i>segments</i>, are filled. */
    private LogCursor cursor;
    /** The store's count of erasures in the latest pin that a shipment has used. */
    private long erasures;

    /** The journal position that the site is confirmed to have. */
    private long position;

    /** The state that the site has; null if that is unknown. */
    private @Nullable Shipped lastShipped;

    private record Shipped(Pin pin, String firstSegment) {}

    Shipper(
            PinnedStore store,
            Site site,
            ShippingGrant grant,
            Clock clock,
            @Nullable KeyProvider keys,
            ShippingListener listener) {
        this.store = store;
        this.folder = Objects.requireNonNull(store.files());
        this.site = site;
        this.grant = grant;
        this.clock = clock;
        this.keys = keys;
        this.listener = listener;
        cursor = new LogCursor(folder);
    }

    /**
     * Returns the current term, and begins one if necessary.
     *
     * @throws StoreFailedException if the store must stop, for example after a takeover
     */
    Term connect() throws IOException {
        Term currentTerm = term;
        if (currentTerm == null) {
            generation = null;
            upload = null;
            currentTerm = grant.begin(listener);
            term = currentTerm;
        }
        return currentTerm;
    }

    /**
     * Ships everything that is durable in the store now.
     *
     * @return false if records were erased meanwhile, so that the call must be repeated
     * @throws StoreFailedException if the store must stop, for example after a takeover
     */
    boolean ship() throws IOException {
        Term currentTerm = connect();
        long millis = clock.instant().toEpochMilli();
        Pin pin = store.pin();
        if (pin == null) {
            return false;
        }
        try {
            shipPinned(currentTerm, pin, millis);
            store.shipped(pin);
            return true;
        } catch (StoreFailedException ended) {
            throw ended;
        } catch (IOException | StoreException e) {
            if (store.holds(pin)) {
                throw e;
            }
            return false; // The failure may be due to an erasure, which has changed the files.
        } finally {
            store.unpin();
        }
    }

    private void shipPinned(Term currentTerm, Pin pin, long millis) throws IOException {
        Shipped before = lastShipped;
        lastShipped = null; // Stays unknown if this shipment fails.
        if (mustConfirmTerm.getAndSet(false) || before == null) {
            confirm(currentTerm); // A request may have failed because the site was taken over, or is gone.
        }
        if (upload == null) {
            upload = new Upload(site, folder, ObjectName.STORE, currentTerm.token(), grant.history(), listener);
            lossGuard = new LossGuard(folder, upload, keys);
            if (grant.hasUnshippedErasure()) {
                upload.erased();
            }
        }
        Set<String> lostObjects = lost.getAndSet(Set.of());
        upload.markLost(lostObjects);
        if (pin.erasures() != erasures) {
            erasures = pin.erasures();
            cursor = new LogCursor(folder);
            upload.erased();
            before = null; // The erasure has rewritten files, so the state at the site is no basis for a tail.
        }
        boolean isUnchanged = before != null && before.pin.equals(pin) && lostObjects.isEmpty();
        lastShipped = isUnchanged ? before : send(currentTerm, upload, before, pin, millis);
        position = pin.position();
        grant.shipped(position, millis);
        grant.shippedErasures(pin.erasures());
    }

    /**
     * Ships a pinned state as an index or a tail. {@code before} is the state to which a tail could be added; null at
     * first, and after a failure or an erasure.
     */
    private Shipped send(Term currentTerm, Upload to, @Nullable Shipped before, Pin pin, long millis)
            throws IOException {
        if (before == null) {
            to.distrustUnsent(); // Verifies again the files that an earlier shipment has failed to deliver.
        }
        List<StoreFiles.Part> localSegments = cursor.advance(pin.first(), pin.position());
        List<StoreFiles.Part> verifiedSegments = to.verify(localSegments);
        Shipped shipped = new Shipped(pin, verifiedSegments.get(0).name());
        boolean onlyLogGrew = before != null
                && before.firstSegment.equals(shipped.firstSegment)
                && before.pin.snapshots().equals(pin.snapshots())
                && !to.needsIndex();
        // allFiles verifies the segments itself, so it needs them as they are locally, not as they are at the site.
        List<StoreFiles.Part> parts = onlyLogGrew ? verifiedSegments : allFiles(to, localSegments, pin);
        Upload.Generation nextGeneration = generation;
        if (before == null || to.needsIndex()) {
            nextGeneration = to.index(pin.position(), millis, parts, () -> {
                checkHolds(pin);
                // Confirm the term first, because writing an index would make an empty mount point look like the site.
                confirm(currentTerm);
            });
        } else {
            Set<String> deleted = new TreeSet<>(onlyLogGrew ? Set.of() : to.names());
            parts.forEach(each -> deleted.remove(each.name()));
            to.tail(pin.position(), millis, parts, List.copyOf(deleted), () -> checkHolds(pin));
        }
        confirm(currentTerm); // The shipment counts only if no takeover has begun before it was written.
        generation = nextGeneration;
        return shipped;
    }

    /** Verifies the local segments and the pinned snapshots, and adds the files that only the site still has. */
    private List<StoreFiles.Part> allFiles(Upload to, List<StoreFiles.Part> localSegments, Pin pin) throws IOException {
        List<StoreFiles.Part> parts = new ArrayList<>(localSegments);
        for (Snapshot each : pin.snapshots()) {
            parts.add(new StoreFiles.Part(
                    Snapshot.file(each.number()), each.bytes(), /* end= */ each.bytes(), /* next= */ 0));
        }
        return Objects.requireNonNull(lossGuard).complete(to.verify(parts), pin);
    }

    private void checkHolds(Pin pin) throws IOException {
        if (!store.holds(pin)) {
            throw new IOException("records were erased while they were read");
        }
    }

    /** Throws if the term no longer holds, and then drops it, so that the next shipment begins another. */
    private void confirm(Term currentTerm) throws IOException {
        if (!grant.confirm(currentTerm)) {
            term = null;
            position = 0;
            throw new IOException(ShippingGrant.GONE);
        }
    }

    /** Returns the journal position that the site is confirmed to have. */
    long position() {
        return position;
    }

    /** Returns the current term; null before the site has been reached. */
    @Nullable
    Term term() {
        return term;
    }

    /**
     * Sweeps the site. Returns false if the sweep found missing or damaged objects, which the next shipment must
     * replace.
     */
    boolean sweep(Sweeper sweeper) throws IOException {
        Upload.Generation confirmed = generation;
        Set<String> found = confirmed == null
                ? Set.of()
                : sweeper.sweep(confirmed, clock.instant().toEpochMilli());
        if (!found.isEmpty()) {
            mustConfirmTerm.set(true);
            lost.updateAndGet(
                    known -> Stream.concat(known.stream(), found.stream()).collect(Collectors.toSet()));
        }
        return found.isEmpty();
    }

    /** Sends a heartbeat. Returns false if sending failed; the next shipment then finds and reports the cause. */
    boolean beat(boolean isLast) {
        Term currentTerm = term;
        boolean isSent;
        try {
            isSent = currentTerm == null || grant.beat(currentTerm, isLast);
        } catch (IOException e) {
            isSent = false;
        }
        mustConfirmTerm.compareAndSet(false, !isSent); // Sets the flag after a failure, and never clears it.
        return isSent;
    }
}
