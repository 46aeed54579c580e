package dev.reknit.runtime.durable.format;

import dev.reknit.runtime.durable.pack.CheckpointHeader;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.Pack;
import dev.reknit.runtime.durable.pack.PackCursor;
import dev.reknit.runtime.durable.pack.PackEntry;
import dev.reknit.runtime.durable.pack.PackFinder;
import dev.reknit.runtime.durable.pack.PackLeases;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.durable.pack.Packs;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.DirectAccess;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records where a store keeps each object: in checkpoint files, in {@linkplain dev.reknit.runtime.durable packs}, and
 * in the journal after the packs. Building the index changes nothing in the store, and does no work for objects that
 * are only in packs. This class also lists the saved objects, and deletes obsolete files. A {@link Snapshot} is either
 * kind of file. Thread-safe once it is built.
 *
 * <p>A <i>tombstone</i> records the removal of an object. One in the journal hides the object's older files and pack
 * entries. The <i>log</i> is the journal. It refers to an object by a <i>number</i>, and to <i>name</i> that number is
 * to link it to the object's identity. The <i>directory</i> consists of journal records that list each object's
 * checkpoint files, and so reveals missing ones.
 */
public final class StoreIndex implements StoredClasses {
    private final Store store;

    /** The access to the store's files, which packs need; null if the store offers none. */
    private final @Nullable DirectAccess access;

    private final LogIndex log = new LogIndex();
    private final CheckpointIndex files = new CheckpointIndex();
    private final CheckpointDirectory directory = new CheckpointDirectory(log);
    private final FormerNameResolver resolver = new FormerNameResolver(this);

    /** Selects the current packs among the files, while the index is built. */
    private final PackFinder finder;

    /** Holds the current packs, and keeps replaced ones until their readers have finished. */
    private final PackLeases leases = new PackLeases();

    /** The files whose first record is unreadable, by file number. */
    private final Map<Long, StoreCorruptException> damaged = new LinkedHashMap<>();

    /** The files that are no part of the store any more, and have to be deleted before the log is pruned. */
    private final Queue<Snapshot> obsolete = new ConcurrentLinkedQueue<>();

    /** Whether {@link #build} has passed the journal records that the packs replace. */
    private boolean isPastPacks;

    public StoreIndex(Store store) {
        this.store = store;
        this.access = store.directAccess();
        this.finder = new PackFinder(store);
    }

    // ---- building

    /** Builds the index, and also passes each checkpoint file and each log record to the given consumers. */
    public StoreIndex build(Consumer<StoredCheckpoint> checkpoints, RecordReader records) {
        // Sort the files into checkpoints and packs, and open the current packs.
        store.snapshots().forEach(each -> readHead(each, checkpoints));
        Packs packs = finder.open();
        leases.install(packs);
        obsolete.addAll(finder.obsolete());
        // Read the whole journal.
        Map<Long, Identity> identitiesByNumber = packs.names(store);
        store.read(store.first(), (position, type, data) -> {
            if (position > packs.position()) {
                beginAfterPacks(packs, identitiesByNumber);
            }
            JournalRecord record = JournalRecord.read(position, type, data);
            // Packs replace only the records of objects. The index still needs the clean shutdowns (Run), and the
            // outcomes of transactions, which other stores may ask for.
            if (isPastPacks || record instanceof JournalRecord.Run || record instanceof JournalRecord.Transaction) {
                log.read(record);
            }
            finder.read(record);
            records.read(position, type, data.duplicate());
            directory.read(record);
            if (!isPastPacks && record instanceof JournalRecord.Directory) {
                // The packs cover these tombstones. A journal that is retained for backups can have millions.
                dropRemovedFiles();
                log.removed().clear();
            }
        });
        beginAfterPacks(packs, identitiesByNumber); // In case no record follows the packs.
        dropRemovedFiles(); // Applies the tombstones after the packs.
        // Name the numbers whose declarations were pruned, from the files and the directory.
        files.owners()
                .forEach(owner -> nameIfLogged(files.of(owner).get(0).header().number(), owner));
        directory.all().forEach((identity, entry) -> nameIfLogged(entry.number(), identity));
        return this;
    }

    private void readHead(Snapshot snapshot, Consumer<StoredCheckpoint> checkpoints) {
        try {
            store.readHead(snapshot, (number, type, data) -> {
                if (type == Pack.HEAD) {
                    finder.add(snapshot, data);
                } else {
                    StoredCheckpoint file = new StoredCheckpoint(snapshot, CheckpointHeader.read(data));
                    files.add(file);
                    checkpoints.accept(file);
                }
            });
        } catch (StoreCorruptException unreadable) {
            damaged.put(snapshot.number(), unreadable);
        }
    }

    /**
     * Drops the index of the records that the packs replace, and names the numbers that the packs list. Only the first
     * call has an effect.
     */
    private void beginAfterPacks(Packs packs, Map<Long, Identity> identitiesByNumber) {
        if (!isPastPacks && packs.position() > 0) {
            log.discardUpTo(packs.position(), _ -> false);
            identitiesByNumber.forEach((number, identity) -> log.name(number, identity.name(), identity.key()));
        }
        isPastPacks = true;
    }

    /** Marks the checkpoint files as obsolete that precede a tombstone of their object. */
    private void dropRemovedFiles() {
        log.removed().forEach((named, position) -> discard(files.takeBefore(Identity.of(named), position)));
    }

    /** Links a number in the journal to its identity, since the record that declared it may have been pruned. */
    private void nameIfLogged(long number, Identity identity) {
        if (log.find(number) != null) {
            LoggedObject _ = log.findOrName(number, identity.name(), identity.key());
        }
    }

    // ---- finding an object

    /**
     * Returns the checkpoint files that are missing, except for those that compaction has moved into packs. Also drops
     * such an object's entry from the {@link #directory} in memory, if the pack supersedes all its files.
     */
    public List<MissingCheckpoint> missingCheckpoints() {
        List<MissingCheckpoint> missing = new ArrayList<>();
        for (MissingCheckpoint each : MissingCheckpoint.in(directory, files, damaged.keySet())) {
            PackedObject packed = packedIfIntact(each.owner());
            CheckpointDirectory.Entry entry = directory.find(each.owner());
            // The pack's image, a whole state, supersedes the files with numbers up to packed.file(), but no later one.
            if (packed == null || packed.image() == null || each.newest() > packed.file()) {
                missing.add(each);
            } else if (entry != null && entry.newest() <= packed.file()) {
                directory.dropSuperseded(each.owner(), entry);
            }
        }
        return missing;
    }

    /** Returns the entry of an object in the current packs; null if there is none, or its block is damaged. */
    public @Nullable PackedObject packedIfIntact(Identity identity) {
        try {
            return packed(identity);
        } catch (StoreCorruptException unreadable) {
            return null;
        }
    }

    /** Returns the entry of an object in the current packs, or null. */
    public @Nullable PackedObject packed(Identity identity) {
        try (PackLeases.Lease lease = leases.acquire()) {
            return isRemoved(identity, lease.packs()) ? null : lease.packs().find(identity);
        }
    }

    /** Returns whether a tombstone in the log hides an object's entry in the given packs. */
    public boolean isRemoved(Identity identity, Packs packs) {
        return log.removed().getOrDefault(identity.inLog(), 0L) > packs.position();
    }

    /** Returns whether the store has anything under an identity. */
    public boolean has(Identity identity) {
        return log.numberOf(identity.name(), identity.key()) != 0
                || !files.of(identity).isEmpty()
                || directory.find(identity) != null
                || packed(identity) != null;
    }

    /** As {@link #has}, but false for an object that the journal only names, without a committed change. */
    public boolean hasState(Identity identity) {
        LoggedObject logged = log.find(log.numberOf(identity.name(), identity.key()));
        boolean hasLoggedChange = logged != null && (logged.lastCheckpoint() != 0 || logged.entries() > 0);
        if (hasLoggedChange || !files.of(identity).isEmpty() || directory.find(identity) != null) {
            return true;
        }
        PackedObject packed = packed(identity);
        // If the journal lacks the object's first records (it is not whole), those may have had changes.
        return packed != null ? !packed.isOnlyDeclared() : logged != null && !logged.isWhole();
    }

    /** Returns the sources of an object's state, which are valid while the packs are leased. */
    public ObjectSource source(Identity identity, Packs packs) {
        return source(identity, packs, packs::entry, access == null ? null : access.log());
    }

    /** Returns the sources of an object's state, using the given readers of the packs and the log. */
    public ObjectSource source(
            Identity identity,
            Packs packs,
            Function<Identity, @Nullable PackEntry> entries,
            DirectAccess.@Nullable LogRanges ranges) {
        PackEntry entry = isRemoved(identity, packs) ? null : entries.apply(identity);
        List<StoredCheckpoint> checkpoints = files.of(identity);
        // Add the files under the object's former names. The pack entry of a former name applies only if no entry other
        // than a tombstone was found yet.
        for (Identity each : resolver.aliases(identity)) {
            boolean hasStateInPack = entry != null && !entry.isTombstone();
            if (!hasStateInPack && !isRemoved(each, packs)) {
                entry = packs.entry(each);
            }
            checkpoints.addAll(files.of(each));
            checkpoints.sort(Comparator.comparingLong(StoredCheckpoint::number).reversed());
        }
        return new ObjectSource(
                this, identity, checkpoints, entry == null ? null : entry.decode(), packs.position(), ranges);
    }

    // ---- listing objects

    /**
     * Returns the saved objects that follow {@code previous}, in order, stopping at the limit or at the first object
     * that is not wanted. Skips damaged blocks.
     */
    public List<Identity> after(Identity previous, int limit, Predicate<Identity> wanted) {
        try (PackLeases.Lease lease = leases.acquire()) {
            NavigableSet<Identity> found = outsidePacks(previous, limit);
            // Each source supplies its first objects; the last statement cuts their union to the limit. An entry that
            // is only declared has no saved state.
            PackCursor cursor = new PackCursor(lease.packs().all(), damagedRange -> {}).seek(previous);
            int takenFromPacks = 0;
            PackEntry entry = cursor.next();
            while (entry != null && takenFromPacks < limit && wanted.test(entry.identity())) {
                if (isUnremoved(entry, lease.packs())
                        && !entry.identity().equals(previous)
                        && !Objects.requireNonNull(entry.decode()).isOnlyDeclared()) {
                    found.add(entry.identity());
                    takenFromPacks++;
                }
                entry = cursor.next();
            }
            return found.tailSet(previous, false).stream()
                    .takeWhile(wanted)
                    .limit(limit)
                    .toList();
        }
    }

    @Override
    public List<String> keys(String name, int limit) {
        return keysAfter(new Identity(name, null), limit);
    }

    /** Returns the keys of the first saved objects that follow {@code previous} and have the same name. */
    public List<String> keysAfter(Identity previous, int limit) {
        return after(previous, limit, each -> each.name().equals(previous.name())).stream()
                .map(each -> Objects.requireNonNull(each.key()))
                .toList();
    }

    /**
     * Returns the keys of the first objects that follow {@code previous}, have the same name, and may have pending
     * outbox messages.
     */
    public List<String> withMessages(Identity previous, int limit) {
        try (PackLeases.Lease lease = leases.acquire()) {
            NavigableSet<Identity> found = outsidePacks(previous, limit);
            found.addAll(lease.packs().withMessages(previous, limit));
            return found.tailSet(previous, false).stream()
                    .takeWhile(each -> each.name().equals(previous.name()))
                    .limit(limit)
                    .map(each -> Objects.requireNonNull(each.key()))
                    .toList();
        }
    }

    /**
     * Returns at least the first {@code limit} saved objects after {@code previous} in the journal, and all objects
     * with files or directory entries. The caller has to skip those up to {@code previous}.
     */
    private NavigableSet<Identity> outsidePacks(Identity previous, int limit) {
        NavigableSet<Identity> found = new TreeSet<>(Identity.ORDER);
        List<LogIndex.Named> page = log.after(previous.inLog(), limit);
        while (!page.isEmpty()) {
            page.stream().map(Identity::of).filter(this::mayHaveState).forEach(found::add);
            // The filter may have dropped objects, so read further pages until there are enough.
            page = found.size() < limit ? log.after(page.getLast(), limit) : List.of();
        }
        found.addAll(files.owners());
        found.addAll(directory.all().keySet());
        return found;
    }

    /** Returns whether an entry is neither a tombstone nor hidden by one. */
    private boolean isUnremoved(PackEntry entry, Packs packs) {
        return !entry.isTombstone() && !isRemoved(entry.identity(), packs);
    }

    /** Returns whether the store has an object, or a damaged block that may contain it. */
    public boolean mayHaveState(Identity identity) {
        try {
            return hasState(identity);
        } catch (StoreCorruptException damagedBlock) {
            return true;
        }
    }

    @Override
    public @Nullable Identity sample(String name) {
        Identity singleton = new Identity(name, null);
        return mayHaveState(singleton)
                ? singleton
                : after(singleton, 1, each -> each.name().equals(name)).stream()
                        .findFirst()
                        .orElse(null);
    }

    @Override
    public @Nullable Descriptor describe(String name) {
        Identity sample = sample(name);
        if (sample == null) {
            return null;
        }
        try (PackLeases.Lease lease = leases.acquire()) {
            return RootDescriptor.read(name, source(sample, lease.packs()), store);
        }
    }

    @Override
    public Set<String> names() {
        Set<String> names = new TreeSet<>();
        log.names((name, key) -> names.add(name));
        files.owners().forEach(each -> names.add(each.name()));
        directory.all().keySet().forEach(each -> names.add(each.name()));
        try (PackLeases.Lease lease = leases.acquire()) {
            PackCursor cursor = new PackCursor(lease.packs().all(), damagedRange -> {});
            for (PackEntry each = cursor.next(); each != null; each = cursor.next()) {
                if (isUnremoved(each, lease.packs())) {
                    names.add(each.identity().name());
                    // Skip the other keys of this class, by seeking to the least name that is greater.
                    cursor.seek(new Identity(each.identity().name() + '\0', null));
                }
            }
        }
        return names;
    }

    // ---- damaged and obsolete files

    /** Passes each current pack in which a reader has found a damaged block to a consumer. */
    public void forEachDamagedPack(BiConsumer<Snapshot, StoreCorruptException> to) {
        for (Pack each : leases.current().all()) {
            StoreCorruptException damage = each.blockDamage();
            if (damage != null) {
                to.accept(each.snapshot(), damage);
            }
        }
    }

    /**
     * Opens a new pack. If that fails, the pack is discarded: otherwise the next start would use it, but an erasure
     * would miss it.
     */
    public Pack open(Snapshot written) {
        try {
            return new Pack(Objects.requireNonNull(access), written);
        } catch (RuntimeException | Error unreadable) {
            obsolete.add(written);
            throw unreadable;
        }
    }

    /** Marks checkpoint files for deletion by {@link #deleteObsolete}. */
    public void discard(List<StoredCheckpoint> checkpoints) {
        checkpoints.forEach(each -> obsolete.add(each.snapshot()));
    }

    public void discard(Snapshot pack) {
        obsolete.add(pack);
    }

    /** Deletes the discarded files. Must not be called concurrently. */
    public void deleteObsolete() {
        for (Snapshot each = obsolete.peek(); each != null; each = obsolete.peek()) {
            store.deleteSnapshot(each);
            obsolete.remove();
        }
    }

    /** Returns the snapshots whose first records are damaged, by their numbers. */
    public Map<Long, StoreCorruptException> damaged() {
        return damaged;
    }

    // ---- accessors

    public Store store() {
        return store;
    }

    public @Nullable DirectAccess access() {
        return access;
    }

    public LogIndex log() {
        return log;
    }

    public CheckpointIndex files() {
        return files;
    }

    public CheckpointDirectory directory() {
        return directory;
    }

    public FormerNameResolver resolver() {
        return resolver;
    }

    public PackFinder finder() {
        return finder;
    }

    public PackLeases leases() {
        return leases;
    }
}
