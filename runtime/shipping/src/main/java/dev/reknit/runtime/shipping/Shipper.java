package dev.reknit.runtime.shipping;

import dev.reknit.runtime.shipping.PinnedStore.Pin;
import dev.reknit.runtime.shipping.Terms.Term;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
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
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Ships a store, one moment after the other. Each shipment leaves at the site what a crash could have left at the first
 * place, so recovery needs nothing new. Bytes go as they are in the files: what is encrypted stays so.
 *
 * <p>Mostly only the log has grown, and one small {@link Tail} is sent. When files have come or gone, after a failure,
 * and after a hundred tails, the missing bytes are sent and then a {@link Manifest}, which replaces all before it.
 *
 * <p>Has no threads and never waits. One thread ships, and another may sweep.
 */
final class Shipper {
    private static final int MOST_TAILS = 100;

    /** How often the site is told that nothing has happened, so that it knows how much it may lack. */
    private static final long HEARTBEAT_MILLIS = 10_000;

    private final PinnedStore store;
    private final Folder folder;
    private final Site site;
    private final Tenure tenure;
    private final Clock clock;
    private final Runnable progress;
    private final AtomicBoolean incomplete = new AtomicBoolean();
    private volatile @Nullable Term term;
    private volatile @Nullable Manifest index;
    private @Nullable Upload upload;
    private LogCursor cursor;
    private long erasures;
    private long position;

    /** What the site has; null if that is not known. */
    private @Nullable Shipped last;

    private record Shipped(Pin pin, StoreFiles.Part segment, long millis, int tails) {}

    Shipper(PinnedStore store, Site site, Tenure tenure, Clock clock, Runnable progress) {
        this.store = store;
        this.folder = Objects.requireNonNull(store.files());
        this.site = site;
        this.tenure = tenure;
        this.clock = clock;
        this.progress = progress;
        cursor = new LogCursor(folder);
    }

    /**
     * Begins a term, unless it has one.
     *
     * @throws StoreFailedException if the store has to end
     */
    Term connect() throws IOException {
        Term own = term;
        if (own == null) {
            index = null;
            upload = null;
            own = tenure.begin();
            term = own;
        }
        return own;
    }

    /**
     * Ships all that is safe in the store now.
     *
     * @return false if records were erased meanwhile, so that it has to be done again
     * @throws StoreFailedException if the store has to end
     */
    boolean ship() throws IOException {
        Term own = connect();
        long millis = clock.instant().toEpochMilli();
        Pin pin = store.pin();
        if (pin == null) {
            return false;
        }
        try {
            ship(own, pin, millis);
            store.shipped(pin);
            return true;
        } catch (StoreFailedException ended) {
            throw ended;
        } catch (IOException | StoreException e) {
            if (store.holds(pin)) {
                throw e;
            }
            return false;
        } finally {
            store.unpin();
        }
    }

    private void ship(Term own, Pin pin, long millis) throws IOException {
        Shipped before = last;
        last = null;
        if (before == null) {
            confirm(own); // What has failed may have done so because the site is another's, or gone.
        }
        Upload to = upload == null ? new Upload(site, ObjectName.STORE, own.token(), progress) : upload;
        upload = to;
        if (incomplete.getAndSet(false)) {
            to.forgetMissing();
            before = null;
        }
        if (pin.erasures() != erasures) {
            erasures = pin.erasures();
            cursor = new LogCursor(folder);
            to.distrust(each -> each.endsWith(".log"));
            before = null;
        }
        List<StoreFiles.Part> log = cursor.advance(pin.first(), pin.position());
        StoreFiles.Part segment = log.get(log.size() - 1);
        if (before != null && before.pin.equals(pin) && Math.abs(millis - before.millis) < HEARTBEAT_MILLIS) {
            confirm(own);
            last = before;
        } else if (before != null && isTail(before, pin, segment)) {
            shipTail(to, pin, millis, segment, before.segment.end());
            confirm(own);
            last = new Shipped(pin, segment, millis, before.tails + 1);
        } else {
            Manifest written = shipIndex(to, pin, millis, log);
            confirm(own);
            index = written;
            last = new Shipped(pin, segment, millis, 0);
        }
        position = pin.position();
    }

    private static boolean isTail(Shipped before, Pin pin, StoreFiles.Part segment) {
        return before.tails < MOST_TAILS
                && before.pin.first() == pin.first()
                && before.pin.snapshots().equals(pin.snapshots())
                && before.segment.name().equals(segment.name())
                && segment.end() - before.segment.end() < Upload.SMALL;
    }

    private void shipTail(Upload to, Pin pin, long millis, StoreFiles.Part segment, long from) throws IOException {
        try (DataFile file = folder.open(segment.name())) {
            byte[] records = Extent.read(file, from, (int) (segment.end() - from));
            checkHolds(pin);
            to.tail(new Tail(pin.position(), millis, segment.name(), records));
        }
    }

    private Manifest shipIndex(Upload to, Pin pin, long millis, List<StoreFiles.Part> log) throws IOException {
        List<StoreFiles.Part> parts = new ArrayList<>(log);
        for (Snapshot each : pin.snapshots()) {
            parts.add(new StoreFiles.Part(Snapshot.file(each.number()), each.bytes(), each.bytes(), 0));
        }
        SortedMap<String, ShippedFile> files = to.send(folder, parts);
        checkHolds(pin);
        return to.index(pin.position(), millis, files);
    }

    private void checkHolds(Pin pin) throws IOException {
        if (!store.holds(pin)) {
            throw new IOException("records were erased while they were read");
        }
    }

    private void confirm(Term own) throws IOException {
        if (!tenure.confirm(own)) {
            term = null;
            position = 0;
            throw new IOException(Tenure.GONE);
        }
    }

    /** Up to where the site has the log, for certain. */
    long position() {
        return position;
    }

    /** Null before the site was reached. */
    @Nullable
    Term term() {
        return term;
    }

    /** Deletes at the site what is needless, and has the next shipment replace what is missing. */
    void sweep() throws IOException {
        Manifest confirmed = index;
        if (confirmed != null && !Upload.sweep(site, confirmed)) {
            incomplete.set(true);
        }
    }
}
