package dev.reknit.runtime.durable;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.backup.BackupRepository.Details;
import dev.reknit.runtime.backup.Predecessor;
import dev.reknit.runtime.backup.RepositoryCache;
import dev.reknit.runtime.backup.Retention;
import dev.reknit.runtime.backup.Throttle;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.durable.backup.KnownRepository;
import dev.reknit.runtime.durable.backup.StoreBackups;
import dev.reknit.runtime.durable.history.Archive;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.internal.LocationException;
import dev.reknit.runtime.internal.OperatingSystem;
import dev.reknit.runtime.metrics.BackupMeters;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.SharedFiles;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.store.internal.History;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Backs up a store on the schedule in {@code reknit.store.<name>.backup.…} ({@code docs/state/backup.md}). The journal
 * since the last backup is retained until the next backup has copied it. Together the backups therefore contain the
 * whole journal, and the store can be restored to any moment. Thread-safe.
 *
 * <p>A schedule goes through these steps:
 *
 * <ol>
 *   <li>Opening the store creates it. With a period ({@code every}), the whole journal is retained at first, since the
 *       repository has not been read yet.
 *   <li>A timer calls {@link #run}, which makes a backup unless the repository has a recent one. The period therefore
 *       continues across restarts. The journal up to that backup may then be pruned.
 *   <li>At shutdown, {@link #end} may make a last backup, and {@link #close} stops the timer.
 * </ol>
 *
 * <p>A replicated store has no journal of its own, so each backup reads a temporary <i>copy</i> of its objects ({@link
 * #ofCopies}). No journal is retained then, and the position and history of a copy are not compared with those of
 * earlier backups.
 *
 * <p>The application may request a backup at any time. The monitor {@code targetLock} keeps backups from overlapping.
 *
 * @hidden Internal; not part of the API.
 */
public final class BackupSchedule {
    private static final String PART = "backup";
    private static final String TO = "to";
    private static final String EVERY = "every";
    private static final String KEEP = "keep";
    private static final String ON_SHUTDOWN = "onShutdown";
    private static final String MAX_RATE = "maxRate";
    private static final String PER_HOST = "perHost";

    /** The names of all backup properties. The manual's test reads this field. */
    private static final Set<String> WORDS = Set.of(TO, EVERY, KEEP, ON_SHUTDOWN, MAX_RATE, PER_HOST);

    private static final int DEFAULT_MIB_PER_SECOND = 6;
    private static final long UNLIMITED_RATE = 0;

    /** A position that no backup exceeds. */
    private static final long NEVER_EXCEEDED = Long.MAX_VALUE;

    /**
     * The delay after a failure, and before the first check for a due backup, which keeps that check out of start-up.
     */
    private static final Duration SOON = Duration.ofSeconds(10);

    /** One lock for each target, so that the stores that share it take turns. */
    private static final Map<String, Object> TARGET_LOCKS = new ConcurrentHashMap<>();

    private final String name;
    private final Environment environment;
    private final Supplier<Store> source;

    /** Whether {@link #source} creates a temporary copy each time, which must be closed. */
    private final boolean backsUpCopies;

    private final BackupTarget target;
    private final Object targetLock;
    private final @Nullable KeyProvider keys;

    /** The period of the schedule; null if backups are made only on request or at shutdown. */
    private final @Nullable Duration every;

    private final @Nullable Retention keep;
    private final boolean onShutdown;
    private final long bytesPerSecond;
    private final BackupMeters meters;
    private final RepositoryCache cache = new RepositoryCache();

    /** When the last backup of an undamaged store ended; until one is known, when the store was opened. */
    private volatile Instant lastCompleteBackup;

    private volatile String lastFailure = "";

    /** The end of the journal when the store was opened; {@link #NEVER_EXCEEDED} for temporary copies. */
    private final long positionAtOpening;
    /** Whether the repository has been opened once, and {@link #protectBackupOfFormerStore} has examined it. */
    private volatile boolean hasUsedRepository;

    private final Instant opened;

    /** Whether the application is shutting down, and waits for the backup. */
    private volatile boolean isShuttingDown;

    private volatile boolean closed;
    private volatile @Nullable Cancellable timer;

    private BackupSchedule(
            StoreSettings settings,
            Environment environment,
            Supplier<Store> source,
            boolean backsUpCopies,
            @Nullable KeyProvider keys) {
        this.name = settings.name();
        this.environment = environment;
        this.source = source;
        this.backsUpCopies = backsUpCopies;
        this.keys = keys;
        this.target = parseTarget(settings);
        this.targetLock = TARGET_LOCKS.computeIfAbsent(target.absolute(), _ -> new Object());
        Duration period = settings.duration(EVERY, Duration.ZERO);
        this.every = period.isZero() ? null : period;
        this.keep = retention(settings);
        this.onShutdown = settings.flag(ON_SHUTDOWN, false);
        this.bytesPerSecond = bytesPerSecond(settings);
        this.opened = environment.clock().instant();
        this.lastCompleteBackup = opened;
        this.positionAtOpening = backsUpCopies ? NEVER_EXCEEDED : source.get().durable();
        this.meters = new BackupMeters(environment.metrics(), name, this::ageSeconds);
        if (target.path() == null) {
            meters.offSite(this::ageSeconds);
        }
    }

    private long ageSeconds() {
        return closed ? 0 : since(lastCompleteBackup).toSeconds();
    }

    /**
     * Checks the backup settings of a store that has a target.
     *
     * @throws IllegalArgumentException if a setting is not allowed
     */
    public static void validate(StoreSettings own) {
        StoreSettings settings = own.part(PART, WORDS);
        parseTarget(settings);
        retention(settings);
        bytesPerSecond(settings);
        settings.duration(EVERY, Duration.ZERO);
        settings.flag(ON_SHUTDOWN, false);
        settings.flag(PER_HOST, false);
    }

    /** Throws if the repository has backups of a store whose place a new one may be about to take. */
    public static void checkNew(StoreSettings own, String location, Stores stores) {
        StoreSettings settings = own.part(PART, WORDS);
        BackupTarget target = parseTarget(settings);
        String prefix = "reknit.store." + own.name() + "." + PART + ".";
        String refusal = "Store " + own.name() + " is not created in " + location + ": ";
        Predecessor.Found found;
        try (Folder files = target.readIfExists()) {
            if (files == null) {
                return;
            }
            found = Predecessor.newestBackups(
                    files,
                    FolderStoreSettings.of(own).keys(),
                    location,
                    settings.flag(PER_HOST, false),
                    stores.neighbours(own.name(), own.loader()).ids());
        } catch (IOException | StoreException unreadable) {
            throw new StoreException(
                    refusal + target + " may have backups of a former store there, and cannot be read: "
                            + unreadable.getMessage() + ". Mount the store's volume, make the repository readable,"
                            + " or correct " + prefix + TO,
                    unreadable);
        }
        Set<String> accepted = stores.acceptedLosses(own.name(), own.loader());
        List<String> unread = found.elsewhere().stream()
                .map(Backup::source)
                .filter(each -> !accepted.contains(each))
                .toList();
        Backup last = found.here();
        if (last == null && !unread.isEmpty()) {
            throw new StoreException(
                    refusal + target + " has backups of " + String.join(", ", unread) + ", which this application does"
                            + " not use. If the store was there, set reknit.store." + own.name() + ".folder or its URL"
                            + " to that location, or move the store. To begin without that data, set reknit.store."
                            + own.name() + ".acceptLoss = " + String.join(", ", unread),
                    null);
        }
        if (last != null) {
            throw new StoreException(
                    refusal + target + " has backup " + last.number() + " of a former store there, made at "
                            + last.ended() + ". Mount its volume, or restore it: reknit restore "
                            + OperatingSystem.shellArgument(target.toString()) + " --of "
                            + OperatingSystem.shellArgument(last.source()) + " --to "
                            + OperatingSystem.shellArgument(location) + " --continue. To begin empty on purpose, set "
                            + prefix + TO + " to another repository. If each host has its own store at this path, set "
                            + prefix + PER_HOST + " = on",
                    null);
        }
    }

    private static long bytesPerSecond(StoreSettings settings) {
        return (long) settings.number(MAX_RATE, 0, 1 << 20, DEFAULT_MIB_PER_SECOND) << 20;
    }

    private static BackupTarget parseTarget(StoreSettings settings) {
        try {
            return new BackupTarget(settings.text(TO, ""), settings.loader());
        } catch (IllegalArgumentException e) {
            throw settings.refused(
                    TO, e instanceof LocationException location ? location.reason() : "" + e.getMessage());
        }
    }

    private static @Nullable Retention retention(StoreSettings settings) {
        String rules = settings.text(KEEP, "");
        try {
            return rules.isEmpty() ? null : Retention.of(rules);
        } catch (IllegalArgumentException e) {
            throw settings.refused(KEEP, "" + e.getMessage());
        }
    }

    /**
     * Starts the schedule of a store that has no journal of its own to back up, such as a replicated one.
     *
     * @param copy writes all objects into a new store, always at the same location; that store is closed after the
     *     backup
     * @return null if no backups are configured
     * @throws IllegalArgumentException if a setting is not allowed
     */
    public static @Nullable BackupSchedule ofCopies(
            String name, Environment environment, @Nullable ClassLoader loader, Supplier<Store> copy) {
        return start(name, environment, loader, copy, /* backsUpCopies= */ true);
    }

    /** Starts the schedule of an ordinary store. Returns null if no backups are configured. */
    public static @Nullable BackupSchedule of(String name, DurableStore store, @Nullable ClassLoader loader) {
        return start(name, store.environment(), loader, store::storage, /* backsUpCopies= */ false);
    }

    private static @Nullable BackupSchedule start(
            String name,
            Environment environment,
            @Nullable ClassLoader loader,
            Supplier<Store> source,
            boolean backsUpCopies) {
        Stores stores = Stores.of(environment);
        StoreSettings settings = stores.part(name, PART, WORDS, loader);
        if (settings.text(TO, "").isEmpty()) {
            return null;
        }
        KeyProvider keys = FolderStoreSettings.of(stores.settings(name, loader)).keys();
        BackupSchedule schedule = new BackupSchedule(settings, environment, source, backsUpCopies, keys);
        Backups.schedules(environment).put(name, schedule);
        if (schedule.every != null) {
            schedule.retainJournalFrom(0);
            schedule.runIn(soon(schedule.every));
        }
        return schedule;
    }

    private static Duration soon(Duration period) {
        return period.compareTo(SOON) < 0 ? period : SOON;
    }

    /**
     * Backs up a closed store, which has no running schedule, if its settings retain the journal for backups. Returns
     * the first position that the next backup needs: {@code Long.MAX_VALUE} without such settings, and 0 if the store
     * is damaged or the backup fails. A failure is also reported.
     */
    public static long releaseJournal(Folder store, StoreSettings own, @Nullable KeyProvider keys) {
        Environment environment = Environment.current();
        StoreSettings settings = own.part(PART, WORDS);
        if (settings.text(TO, "").isEmpty()
                || settings.duration(EVERY, Duration.ZERO).isZero()) {
            return Long.MAX_VALUE;
        }
        BackupTarget target = parseTarget(settings);
        String knownId = new KnownRepository(store, /* isTemporary= */ false, target).id();
        try (BackupRepository backups =
                target.write(keys, environment.clock()::instant, BackupTarget.LOCK_WAIT, knownId)) {
            Backup backup = backups.backUpStore(store, BackupOptions.DEFAULTS);
            return backup.hasDamagedStore() ? 0 : backup.position() + 1;
        } catch (StoreException failure) {
            environment.publish(StoreCode.BACKUP_FAILED.at(store, own.name(), target, failure));
            return 0;
        }
    }

    // ---- Making backups

    private void runIn(Duration delay) {
        timer = Daemons.schedule(environment.scheduler(), delay.toNanos(), this::run);
    }

    private void run() {
        synchronized (targetLock) {
            Duration period = every;
            if (closed || period == null) {
                return;
            }
            Duration next = soon(period); // Applies after a failure.
            try {
                Backup newest = backUpUnlessRecent(BackupOptions.DEFAULTS, period);
                next = period.minus(since(newest.ended()));
            } catch (RuntimeException | Error failure) {
                report(failure);
            }
            runIn(next.isNegative() ? Duration.ZERO : next);
        }
    }

    /**
     * Makes a backup now.
     *
     * @throws dev.reknit.runtime.store.StoreException if it fails; earlier backups stay intact
     */
    public Backup backUp() {
        return backUp(BackupOptions.DEFAULTS);
    }

    Backup backUp(BackupOptions options) {
        return backUpUnlessRecent(options, Duration.ZERO);
    }

    /** Returns the newest backup if it is younger than {@code maxAge}, and otherwise makes a new one. */
    private Backup backUpUnlessRecent(BackupOptions options, Duration maxAge) {
        synchronized (targetLock) {
            try (Store copy = backsUpCopies ? source.get() : null) {
                Store store = copy == null ? source.get() : copy;
                // The store remembers the id of its repository, so that a missing or replaced one is noticed.
                KnownRepository known = new KnownRepository(StoreBackups.files(store), backsUpCopies, target);
                try (BackupRepository backups = target.write(
                        keys, environment.clock()::instant, BackupTarget.LOCK_WAIT, known.id(), this::cached)) {
                    // The repository recognizes a store by its id, unless there is a label. Each copy has a new id.
                    backups.labelSources(backsUpCopies ? "replica" : "");
                    Backup backup = backUpInRepository(backups, store, known, options, maxAge);
                    lastFailure = "";
                    return backup;
                }
            } catch (RuntimeException | Error failure) {
                lastFailure = Objects.toString(failure.getMessage(), failure.toString());
                meters.failed();
                throw failure;
            }
        }
    }

    /** Retention must see the names that other processes give to backups, and it limits their number anyway. */
    private Folder cached(Folder repository) {
        return keep == null ? cache.attach(repository, keys, environment.clock().instant()) : repository;
    }

    /**
     * Makes a backup in the open repository if one is due, lets the journal up to it be pruned, and applies retention.
     */
    private Backup backUpInRepository(
            BackupRepository backups, Store store, KnownRepository known, BackupOptions options, Duration maxAge) {
        List<Details> own = Archive.detailsOf(backups, backups.sourceOf(StoreBackups.files(store))).stream()
                .filter(each -> !each.backup().isOfReplacedStore())
                .toList();
        own.forEach(each -> noteIfComplete(each.backup()));
        if (!hasUsedRepository) {
            protectBackupOfFormerStore(backups, store, own);
            hasUsedRepository = true;
        }
        boolean isDue = own.isEmpty() || !isRecent(newest(own), store, maxAge);
        Backup backup = isDue ? write(backups, store, options) : newest(own).backup();
        noteIfComplete(backup);
        retainJournalFrom(backup.position() + 1);
        if (store.failure() == null) { // This writes a file, so a failed store is left alone.
            known.remember(backups.id());
        }
        if (isDue && keep != null) {
            List<Backup> _ = backups.keep(keep, backup.source()); // Deletes the expired backups.
        }
        if (isDue && backup.hasDamagedStore()) {
            throw new StoreException(
                    "Backup " + backup.number() + " is incomplete, because the store in " + store + " is damaged: "
                            + backup.missed()
                            + ". The last complete backups are kept. Stop the application and run reknit repair --from.",
                    null);
        }
        return backup;
    }

    private static Details newest(List<Details> backups) {
        return backups.getLast();
    }

    private void noteIfComplete(Backup backup) {
        if (!backup.hasDamagedStore()) {
            lastCompleteBackup = backup.ended();
        }
    }

    /**
     * Protects the last backup from retention, by naming it, if it was ahead of the store when that was opened. For
     * example, the store's volume was reverted to a snapshot, so the backup may be the only copy of the former state. A
     * store that a restore or takeover has set back deliberately needs no such protection.
     *
     * @param own the backups of this store; if there are none, those made of the same path on this host are examined
     */
    private void protectBackupOfFormerStore(BackupRepository backups, Store store, List<Details> own) {
        List<String> hosts = List.of("", SharedFiles.thisHost()); // Backups of early releases name no host.
        List<Details> candidates = own.isEmpty() ? backupsOfSamePath(backups, store, hosts) : own;
        if (candidates.isEmpty()) {
            return;
        }
        Details newest = newest(candidates);
        if (history(store).supersedes(newest.info().history())) {
            return; // The store was set back deliberately.
        }
        Backup last = newest.backup();
        if (last.position() > positionAtOpening && !last.ended().isAfter(opened)) {
            Backup kept = last.name().isEmpty() ? backups.name(last, "former-store") : last;
            environment.publish(StoreCode.BACKUP_AHEAD_OF_STORE.at(store, name, target, kept.number(), kept.name()));
        }
    }

    private static List<Details> backupsOfSamePath(BackupRepository backups, Store store, List<String> hosts) {
        return backups.details().stream()
                .filter(each -> !each.backup().isOfReplacedStore())
                .filter(each -> each.path().equals(String.valueOf(store.files())) && hosts.contains(each.host()))
                .toList();
    }

    private static History history(Store store) {
        try {
            return History.of(StoreBackups.files(store));
        } catch (IOException e) {
            throw StoreException.on("Cannot read the history of the store in " + store, e);
        }
    }

    /**
     * Returns whether a backup makes a new one unnecessary. Besides being younger than {@code maxAge}, it must be a
     * past state of this store: neither ahead of its journal, nor of another history, as one from before a restore is.
     */
    private boolean isRecent(Details last, Store store, Duration maxAge) {
        Duration age = since(last.backup().ended());
        if (age.isNegative() || age.compareTo(maxAge) >= 0) {
            return false;
        }
        return backsUpCopies
                || (last.backup().position() <= store.durable()
                        && last.info().history().id() == history(store).id());
    }

    private Backup write(BackupRepository backups, Store store, BackupOptions options) {
        long begun = environment.clock().nanoTime();
        BackupOptions throttled = options.withProgress(options.progress().andThen(throttle(store)));
        BackupOptions reporting = throttled.withProblems(options.problems()
                .andThen(problem ->
                        environment.publish(StoreCode.BACKUP_FOUND_DAMAGE.at(store, name, target, problem))));
        Backup made = StoreBackups.backUp(backups, store, reporting);
        if (!made.hasDamagedStore()) {
            meters.written(environment.clock().nanoTime() - begun, made.stored());
        }
        return made;
    }

    /**
     * Returns a throttle that limits the backup's rate only while calls are being written, and for at most half a
     * period, because backups must not fall behind the journal.
     */
    private Throttle throttle(Store store) {
        AtomicLong seen = new AtomicLong(store.durable());
        AtomicReference<Instant> lastWrite = new AtomicReference<>(Instant.EPOCH);
        Instant begun = environment.clock().instant();
        return new Throttle(
                () -> {
                    long position = store.durable();
                    if (seen.getAndSet(position) != position) {
                        lastWrite.set(environment.clock().instant());
                    }
                    return mustHurry(begun) || isIdleSince(Objects.requireNonNull(lastWrite.get()))
                            ? UNLIMITED_RATE
                            : bytesPerSecond;
                },
                SystemTime.INSTANCE);
    }

    private boolean mustHurry(Instant begun) {
        return isShuttingDown || (every != null && since(begun).compareTo(every.dividedBy(2)) > 0);
    }

    /** The store counts as idle after a second without a write. */
    private boolean isIdleSince(Instant lastWrite) {
        return since(lastWrite).toSeconds() > 0;
    }

    private void retainJournalFrom(long from) {
        if (every != null && !backsUpCopies) {
            Stores.of(environment).keepLog(name, from);
        }
    }

    private void report(Throwable failure) {
        environment.publish(StoreCode.BACKUP_FAILED.at(backsUpCopies ? name : source.get(), name, target, failure));
    }

    private Duration since(Instant time) {
        return Duration.between(time, environment.clock().instant());
    }

    // ---- Access, and shutdown

    /** Reads the backups, between two runs of the schedule. */
    public <T> T using(Function<BackupRepository, T> reader) {
        synchronized (targetLock) {
            try (BackupRepository backups = BackupRepository.open(target.read(""), keys)) {
                return reader.apply(backups);
            }
        }
    }

    public BackupTarget target() {
        return target;
    }

    /** Returns why the last backup failed; empty if it did not fail. */
    public String lastFailure() {
        return lastFailure;
    }

    public @Nullable KeyProvider keys() {
        return keys;
    }

    /** Called at shutdown, after the last checkpoints are written. */
    public void end() {
        isShuttingDown = true;
        Duration maxAge = maxAgeAtShutdown();
        if (maxAge != null && !closed) {
            try {
                Backup _ = backUpUnlessRecent(BackupOptions.DEFAULTS, maxAge);
            } catch (RuntimeException failure) {
                report(failure);
            }
        }
    }

    /** Returns the age of the newest backup from which a shutdown makes another; null if it makes none. */
    private @Nullable Duration maxAgeAtShutdown() {
        if (onShutdown) {
            return Duration.ZERO;
        }
        // If the application has not run long enough for a scheduled backup, make any overdue backup now.
        return hasUsedRepository ? null : every;
    }

    /** Called before the store is closed. Waits for a running backup. */
    public void close() {
        end();
        synchronized (targetLock) {
            closed = true;
            Cancellable pending = timer;
            if (pending != null) {
                pending.cancel();
            }
        }
        Backups.schedules(environment).remove(name, this);
    }

    @Override
    public String toString() {
        return "backups in " + target + " of " + meters;
    }
}
