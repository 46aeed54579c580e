package dev.reknit.runtime.shipping;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.metrics.Catalogue;
import dev.reknit.runtime.metrics.MeterSet;
import dev.reknit.runtime.quorum.QuorumException;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.SharedFiles;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreFailedException;
import dev.reknit.runtime.time.Nanos;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The threads that ship one store to a site, and the methods that wait for them. Thread-safe.
 *
 * <p>Each job has a {@link Worker}, a thread that runs it in repeated <i>rounds</i>. The log worker ships the store by
 * its {@link Shipper}. The heartbeat, the lease, the backups and the sweeping of the site have their own workers, so
 * that none of them delays the log. A failed round is repeated; only {@link #fail} stops the store for good.
 *
 * <ol>
 *   <li>{@link #start} takes the quorum's lease, if one is configured, and waits for the first contact with the site.
 *   <li>Calls then pass {@link #awaitAcknowledgeable}, which waits for the lease and for the <i>loss limit</i>: the
 *       maximum age of an acknowledged record that the site lacks.
 *   <li>To close, {@link #settle} makes the final shipment, and {@link #stop} ends the threads. If the process is about
 *       to exit, {@link #resign} follows {@code settle} instead, and gives up the lease.
 * </ol>
 *
 * <p>Problems have three degrees: {@link #trouble} is a failed round, {@link #siteHangs} a round that does not end, and
 * {@link #failure} the end of the store. Only the last is permanent.
 */
final class Shipping implements ShippingListener {
    private static final Duration BACKUP_POLL = Duration.ofSeconds(5);

    /** The maximum time to wait for an unresponsive site, in an operation that can complete without the site. */
    private static final long OPTIONAL_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long POLL_MILLIS = 50;

    /** The value of {@code settings.maxLossNanos()} if calls never wait for the site. */
    private static final long NO_LOSS_LIMIT = Long.MAX_VALUE;

    private final String name;
    private final PinnedStore store;
    private final Site site;
    private final ShippingSettings settings;
    private final Environment environment;
    private final @Nullable StoreLease lease;
    private final ShippingGrant grant;
    private final Shipper shipper;
    /** Whether the store may be opened only if the site is reachable. */
    private final boolean needsSite;

    /**
     * The ages of the records that the site lacks. A shipment calls {@code depart} when it starts, and {@code arrive}
     * when it has succeeded.
     */
    private final Backlog backlog;

    private final MeterSet meters;

    // ---- Workers

    private final Worker logWorker;
    private final Worker heartbeat;
    /** The workers that sweep the site and ship backups. */
    private final List<Worker> maintenanceWorkers = new ArrayList<>();

    /** Renews the lease; null if none is configured, or it has not been taken yet. */
    private volatile @Nullable Worker renewal;

    /** All of the above. */
    private final List<Worker> workers = new CopyOnWriteArrayList<>();

    // ---- The condition of the site

    /** Completes with whether the first shipping round has reached the site. */
    private final CompletableFuture<Boolean> firstContact = new CompletableFuture<>();

    /** When {@link #progress} was last called. */
    private volatile long progressNanos = System.nanoTime();
    /** The failure of the last shipping round, which may be temporary; null after a success. */
    private volatile @Nullable Throwable trouble;

    /**
     * Whether a wait for the site has timed out. {@link #awaitOrNoteHang} sets this flag, and the end of a shipping
     * round clears it. While it is set, optional waits are skipped.
     */
    private volatile boolean siteHangs;

    // ---- The end of shipping

    /** Why the store has stopped for good; null while it works. */
    private volatile @Nullable StoreFailedException failure;

    /** Whether {@link #resign} has given up the lease, so that calls wait for the site instead. */
    private volatile boolean resigned;

    private volatile boolean closed;
    /** Whether {@link #settle} has run, so that the next heartbeat is marked as the last. */
    private volatile boolean isFinalShipmentOver;

    private Shipping(
            String name,
            PinnedStore store,
            Site site,
            ShippingSettings settings,
            Environment environment,
            @Nullable ClassLoader loader)
            throws IOException {
        this.name = name;
        this.store = store;
        this.site = site;
        this.settings = settings;
        this.environment = environment;
        Folder folder = Objects.requireNonNull(store.files());
        lease = settings.guard().exists() ? new StoreLease(settings.guard(), folder, loader) : null;
        grant = new ShippingGrant(
                site,
                folder,
                store.durable(),
                lease == null ? Terms.Guard.NONE : lease.guard(),
                settings.heartbeat(site),
                SystemTime.INSTANCE);
        grant.useKeys(settings.keys());
        if (settings.maxLossNanos() == 0) {
            grant.shipSynchronously();
        }
        shipper = new Shipper(store, site, grant, environment.clock(), settings.keys(), this);
        // With a loss limit, the site must be reachable at start. Otherwise each restart without the site would
        // increase the possible loss by that limit.
        needsSite = grant.isNew() || settings.maxLossNanos() != NO_LOSS_LIMIT;
        backlog = new Backlog(environment.clock());
        meters = new MeterSet(environment.metrics(), name);
        logWorker = worker("log", settings.pause(), this::ship, StoreCode.SHIPPING_INTERRUPTED);
        heartbeat = worker(
                "heartbeat",
                settings.heartbeat(site),
                () -> wakeLogWorkerUnless(shipper.beat(isFinalShipmentOver)),
                StoreCode.SHIPPING_INTERRUPTED);
    }

    /**
     * Starts shipping. A store that has reached the site before can be opened while the site is unreachable, provided
     * that calls do not depend on the site.
     *
     * @param site the site, which this object owns from now on
     * @throws StoreException if the store must not be used
     */
    static Shipping start(
            String name,
            PinnedStore store,
            Site site,
            ShippingSettings settings,
            Environment environment,
            @Nullable ClassLoader loader) {
        Runnable cleanUp = site::close; // Releases what has been acquired so far, if a step fails.
        try {
            Shipping shipping = new Shipping(name, store, site, settings, environment, loader);
            cleanUp = shipping::stop;
            shipping.start();
            cleanUp = () -> {};
            return shipping;
        } catch (IOException e) {
            throw new StoreException(
                    "The store in " + store + " cannot be shipped to " + site + ", and is not opened: " + e.getMessage()
                            + ".",
                    e);
        } finally {
            cleanUp.run();
        }
    }

    private void start() throws IOException {
        StoreLease configured = lease;
        if (configured != null) {
            takeLease(configured);
        }

        logWorker.start();
        boolean reached =
                awaitOrNoteHang(firstContact, needsSite ? settings.timeout().toNanos() : OPTIONAL_WAIT_NANOS);
        check();
        if (needsSite && !reached) {
            throw new IOException(describeTrouble(), trouble);
        }
        startMaintenance();
        meters.gauge(Catalogue.SHIP_LAG, () -> closed ? 0 : backlog.lagNanos());
        meters.gauge(Catalogue.SHIP_BEHIND, () -> closed ? 0 : Math.max(0, store.durable() - backlog.shipped()));
        environment.metrics().show(meters);
    }

    private void takeLease(StoreLease configured) throws IOException {
        IoThread.call(() -> {
            grant.check(); // A store that was taken over must not keep the lease from its successor.
            configured.take();
            return true;
        });
        Duration pause = settings.guard().length().dividedBy(3);
        renewal = worker("lease", pause, () -> renew(configured), StoreCode.SHIPPING_LEASE_RENEWAL_FAILED);
        renewal.start();
    }

    private void startMaintenance() {
        heartbeat.start();
        Sweeper sweeper = new Sweeper(site, settings.grace(), this);
        maintenanceWorkers.add(worker(
                "sweep",
                settings.heartbeat(site).multipliedBy(2),
                () -> wakeLogWorkerUnless(shipper.sweep(sweeper)),
                StoreCode.SHIPPING_CLEANUP_FAILED));
        if (settings.backups() != null) {
            BackupShipper backups = new BackupShipper(
                    settings.backups(), Objects.requireNonNull(store.files()), site, grant, settings, this);
            maintenanceWorkers.add(
                    worker("backups", BACKUP_POLL, () -> shipBackups(backups), StoreCode.SHIPPING_BACKUPS_FAILED));
            Instant started = environment.clock().instant();
            meters.gauge(Catalogue.BACKUP_OFFSITE_AGE, () -> closed ? 0 : ageSeconds(backups, started));
        }
        maintenanceWorkers.forEach(Worker::start);
    }

    /** Returns the age of the newest backup at the site, or the time since the start if none has been seen there. */
    private long ageSeconds(BackupShipper backups, Instant started) {
        Instant newest = Objects.requireNonNullElse(backups.newest(), started);
        return Duration.between(newest, environment.clock().instant()).toSeconds();
    }

    PinnedStore store() {
        return store;
    }

    // ---- The workers' rounds

    /**
     * Creates a worker, which is not started yet. A {@link StoreFailedException} of its job stops the store; other
     * failures are reported.
     */
    private Worker worker(String job, Duration pause, Worker.Job work, StoreCode onFailure) {
        Worker worker = new Worker("reknit-ship-" + job + " " + name, pause, work, why -> {
            if (why instanceof StoreFailedException ended) {
                fail(ended);
            } else if (!needsSite || firstContact.getNow(false)) { // Otherwise start() throws.
                if (why instanceof StoreCorruptException) {
                    localDamage(explain(why));
                }
                report(onFailure, explain(why));
            }
        });
        workers.add(worker);
        return worker;
    }

    /** Runs one round of the log worker. */
    private void ship() throws IOException {
        backlog.add(store.durable());
        try {
            shipper.connect();
            firstContact.complete(true);
            backlog.depart();
            if (shipper.ship()) {
                backlog.arrive(shipper.position());
                if (trouble != null) {
                    trouble = null;
                    environment.publish(StoreCode.SHIPPING_RESUMED.at(store, name, site));
                }
                signal();
            }
        } catch (StoreFailedException ended) {
            fail(ended);
        } catch (IOException | RuntimeException | Error e) {
            trouble = e;
            throw e;
        } finally {
            siteHangs = false;
            firstContact.complete(false); // Has no effect if this or an earlier round has completed it.
        }
    }

    private void shipBackups(BackupShipper backups) throws IOException {
        Terms.Term term = shipper.term();
        if (term != null) {
            backups.ship(term, environment.clock().instant().toEpochMilli());
        }
    }

    private void renew(StoreLease held) throws IOException {
        if (!held.renew()) {
            grant.check(); // Throws with a more precise message if the takeover is already visible at the site.
            throw rejection("another site has its lease");
        }
        signal();
    }

    /**
     * Starts a shipment early if a heartbeat or a sweep has found a problem, which that shipment repairs or reports.
     */
    private void wakeLogWorkerUnless(boolean siteIsIntact) {
        if (!siteIsIntact) {
            logWorker.wake();
        }
    }

    // ---- Waiting for the lease and the site

    /**
     * Waits until a locally durable record may be acknowledged.
     *
     * @throws StoreFailedException if that takes too long, or a standby has taken over
     */
    void awaitAcknowledgeable(long position) {
        backlog.add(position);
        if (!isLeaseSatisfied() || !isShippedEnough(position)) {
            awaitLeaseAndSite(position);
        }
        // A record that the site has is part of any takeover, so it is acknowledged even if shipping has failed since.
        if (position > backlog.shipped()) {
            check();
        }
    }

    private synchronized void awaitLeaseAndSite(long position) {
        long began = System.nanoTime();
        boolean interrupted = false;
        try {
            while (!isLeaseSatisfied() || !isShippedEnough(position)) {
                check();
                if (closed) {
                    throw new StoreException("The store in " + store + " is closed.", null);
                }
                boolean waitsForSite = isLeaseSatisfied();
                // A site that makes progress without failures may take any time.
                long waited = waitsForSite && trouble == null ? silentNanos(began) : System.nanoTime() - began;
                if (waited > settings.timeout().toNanos()) {
                    fail(waitedTooLong(waitsForSite));
                } else if (waitsForSite) {
                    logWorker.wake();
                }
                try {
                    wait(POLL_MILLIS);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Returns whether the loss limit allows a position to be acknowledged. After {@link #resign}, no loss is allowed.
     */
    private boolean isShippedEnough(long position) {
        long limit = resigned ? 0 : settings.maxLossNanos();
        return limit == NO_LOSS_LIMIT
                || position <= backlog.shipped()
                || (hasShippedOnce() && backlog.lagNanos() < limit);
    }

    /** Returns whether this run has completed a shipment. Until then, the age of the unshipped records is unknown. */
    private boolean hasShippedOnce() {
        return backlog.shipped() > 0;
    }

    /**
     * Returns whether calls need not wait for the lease: it is held, not configured, or given up by {@link #resign}.
     */
    private boolean isLeaseSatisfied() {
        return lease == null || lease.isHeld() || resigned;
    }

    private synchronized void signal() {
        notifyAll();
    }

    /** Returns an upper bound for the durable position: the shipped one if no loss is allowed, and otherwise none. */
    long safe() {
        return settings.maxLossNanos() == 0 ? backlog.shipped() : Long.MAX_VALUE;
    }

    /**
     * Ships the durable records, and waits as long as the site keeps responding. Returns whether the shipment
     * succeeded.
     */
    boolean catchUp() {
        return !siteHangs && awaitOrNoteHang(logWorker.round(), OPTIONAL_WAIT_NANOS);
    }

    /**
     * Waits for some work and returns its result. If the site makes no progress for the given time, sets {@link
     * #siteHangs} and returns false.
     */
    private boolean awaitOrNoteHang(CompletableFuture<Boolean> work, long nanos) {
        long began = System.nanoTime();
        while (!work.isDone() && silentNanos(began) < nanos) {
            work.copy()
                    .completeOnTimeout(false, nanos - silentNanos(began), TimeUnit.NANOSECONDS)
                    .join();
        }
        siteHangs |= !work.isDone();
        return work.getNow(false);
    }

    /** Returns the time since the given one or since the last progress at the site, whichever is shorter. */
    private long silentNanos(long since) {
        long now = System.nanoTime();
        return Math.min(now - since, now - progressNanos);
    }

    /**
     * Notes that the site has answered, which extends the waits for it. Aborts the calling job once the store is
     * closed.
     */
    @Override
    public void progress() throws IOException {
        if (closed) {
            throw new IOException("the store is closed");
        }
        progressNanos = System.nanoTime();
    }

    // ---- Erasing records

    /** Throws if the store has failed, or cannot record that the site must erase too. */
    void beforeErasure() {
        check();
        try {
            IoThread.call(() -> {
                grant.beginErasure();
                return true;
            });
        } catch (IOException e) {
            throw StoreException.on("Cannot erase records of the journal in " + store, e);
        }
    }

    /**
     * Ships right after an erasure, because the next erasure would abort a shipment that is still reading the files.
     * Does not wait for a site that is known to be unavailable.
     */
    void afterErasure() {
        if (trouble == null) {
            catchUp();
        }
    }

    // ---- Closing

    /**
     * Performs the final shipment, including backups, and removes the files from the site that were deleted locally.
     */
    void settle() {
        if (catchUp()) {
            maintenanceWorkers.stream()
                    .map(Worker::round)
                    .toList()
                    .forEach(each -> awaitOrNoteHang(each, OPTIONAL_WAIT_NANOS));
            catchUp(); // Replaces the objects that the sweep found damaged.
            store.pruneRest();
        } else if (failure == null) {
            report(StoreCode.SHIPPING_INCOMPLETE, describeTrouble());
        }
        isFinalShipmentOver = true;
        if (!siteHangs) {
            awaitOrNoteHang(heartbeat.round(), OPTIONAL_WAIT_NANOS);
        }
    }

    /**
     * Releases the lease, so that the next run need not wait for it to expire. Later calls wait for the site instead of
     * relying on the lease.
     */
    void resign() {
        Worker renewing = renewal;
        if (lease != null && renewing != null) {
            resigned = true;
            awaitOrNoteHang(renewing.stop(), OPTIONAL_WAIT_NANOS);
            lease.close();
        }
    }

    /** Stops the threads, and releases the lease. */
    void stop() {
        closed = true;
        workers.stream()
                .map(Worker::stop)
                .toList()
                .forEach(each -> awaitOrNoteHang(each, siteHangs ? 0 : OPTIONAL_WAIT_NANOS));
        if (lease != null) {
            lease.close();
        }
        site.close();
    }

    // ---- Failures and reports

    private synchronized void fail(StoreFailedException why) {
        if (failure == null) {
            failure = why;
            workers.forEach(Worker::stop);
            if (firstContact.isDone()) {
                report(StoreCode.SHIPPING_FAILED, String.valueOf(why.getMessage()));
            }
            notifyAll();
        }
    }

    /** Throws if the store has failed. */
    void check() {
        StoreFailedException why = failure;
        if (why != null) {
            throw new StoreFailedException(String.valueOf(why.getMessage()), why.getCause());
        }
    }

    @Nullable
    StoreFailedException failure() {
        return failure;
    }

    @Override
    public void localDamage(String reason) {
        report(StoreCode.SHIPPING_LOCAL_DAMAGE, reason);
    }

    @Override
    public void siteDamage(String reason) {
        report(StoreCode.SHIPPING_SITE_DAMAGE, reason);
    }

    @Override
    public void abandoned(String reason) {
        report(StoreCode.SHIPPING_HISTORY_ABANDONED, reason);
    }

    private StoreFailedException waitedTooLong(boolean waitsForSite) {
        return rejection("calls have waited " + Nanos.text(settings.timeout().toNanos()) + " for "
                + (waitsForSite ? site + ": " + describeTrouble() : "a majority of the quorum to renew its lease"));
    }

    private StoreFailedException rejection(String why) {
        return new StoreFailedException(
                "The store in " + store + " rejects writes: " + why
                        + ". It contains every acknowledged call; fix the cause, then open it again.",
                trouble);
    }

    private String describeTrouble() {
        Throwable why = trouble;
        return why == null ? "it does not answer" : explain(why);
    }

    private static String explain(Throwable why) {
        return why instanceof QuorumException ? String.valueOf(why.getMessage()) : SharedFiles.explain(why);
    }

    private void report(StoreCode code, String reason) {
        environment.publish(code.at(store, name, site, reason));
    }
}
