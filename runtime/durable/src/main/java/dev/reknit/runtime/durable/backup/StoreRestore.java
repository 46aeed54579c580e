package dev.reknit.runtime.durable.backup;

import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.format.RecordErasure;
import dev.reknit.runtime.durable.history.Archive;
import dev.reknit.runtime.durable.history.ArchiveSearch;
import dev.reknit.runtime.durable.history.ErasedObjects;
import dev.reknit.runtime.durable.history.Moment;
import dev.reknit.runtime.durable.history.ObjectHistory;
import dev.reknit.runtime.durable.history.ObjectHistory.Recipe;
import dev.reknit.runtime.durable.history.ObjectImport;
import dev.reknit.runtime.durable.history.SourceCopies;
import dev.reknit.runtime.durable.history.Timeline;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.shipping.Standby;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCopy;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.StoreVerification;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.UnfinishedRestore;
import dev.reknit.runtime.store.internal.History;
import dev.reknit.runtime.store.internal.JournalCopy;
import dev.reknit.runtime.store.internal.StagedFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Restores a store, or one of its objects, from backups while no application has it open. No application code runs.
 *
 * <p>The target is not modified until all replacement data has been read. From then until the restore is complete,
 * applications cannot open the store; an interrupted restore must be run again, with {@link #replacing}. Failures are
 * reported as {@link StoreException}. Not thread-safe.
 *
 * <p>A {@link History} is a branch of the journal; each restore begins a new one. A <i>site</i> is the target of log
 * shipping. An {@link Archive} has the files around the requested moment, and its {@link Timeline} gives each object a
 * {@link Recipe}: the checkpoints and records that make up its state at that moment.
 *
 * <p>The caller sets the options, calls {@code all} or {@link #one}, and then learns from {@link #reachedOnly},
 * {@link #uncertain} and {@link #isAffectedByDeletion} how exact the result is. A restore of the whole store to a
 * moment has these steps:
 *
 * <ol>
 *   <li>Find the last backup before the moment, and the journal that continues it.
 *   <li>Refuse if a needed record or checkpoint is lost, or if calls before the moment would be discarded.
 *   <li>Call the safeguard, and mark the target as an {@code UnfinishedRestore}, which keeps applications out.
 *   <li>Copy the files, with the journal cut off at the moment. Save the new history, and remove the marker.
 * </ol>
 *
 * <p>If the target's own journal is among the sources, the target cannot be cleared first. The new files are then
 * <i>staged</i>: written beside the old ones, verified, and exchanged for them.
 */
public final class StoreRestore {
    private static final int READ_BYTES = 1 << 20;
    private static final int MAX_NAMED = 10;

    // A journal is "as of" the time before which it has every call. Two such times have a special meaning.
    private static final Instant AS_OF_COMPLETE = Instant.MAX;
    private static final Instant AS_OF_UNKNOWN = Instant.EPOCH;

    /** Passed in place of the position of an object's deletion, so that all its records are erased. */
    private static final long ALL_RECORDS = Long.MAX_VALUE;

    private final BackupRepository backups;
    private final String source;
    private final @Nullable KeyProvider keys;

    // The options, which are described at their setters.

    private boolean mayReplace;
    private boolean alone;
    private boolean continuesSource;
    private boolean succeedsOriginal;
    private Safeguard safeguard = (target, next, files) -> {};

    /** The id that was passed to {@link #inHistory}, or null. */
    private @Nullable String declaredHistory;

    private List<JournalCopy> siteJournals = List.of();

    /** In a rehearsal, the store that the real restore would replace; otherwise null. */
    private @Nullable Folder rehearsedStore;

    // The findings of a restore.

    private final List<Identity> uncertain = new ArrayList<>();

    /** False if the deletion of an object may have erased records that the restored state needs. */
    private boolean isExact = true;

    /** The time up to which calls are restored, if that falls short of the requested moment; otherwise null. */
    private @Nullable Instant reachedOnly;

    /** Preserves the data that a restore is about to replace. */
    @FunctionalInterface
    public interface Safeguard {
        /**
         * Called before the target is modified. An exception ends the restore.
         *
         * @param next the history of the restored store; null if only objects are restored
         * @param files the files of the restored store, if they are those of one backup; otherwise null
         */
        @SuppressWarnings("exports")
        void beforeWrite(Folder target, @Nullable History next, @Nullable Folder files) throws IOException;
    }

    /**
     * Prepares a restore.
     *
     * @param source the original location of the store, as in {@link Backup#source}
     * @param keys the keys of an encrypted store; null if it is not encrypted
     */
    public StoreRestore(BackupRepository backups, String source, @Nullable KeyProvider keys) {
        this.backups = backups;
        this.source = source;
        this.keys = keys;
    }

    /** Sets whether the target may already contain a store. The default is false. */
    public StoreRestore replacing(boolean may) {
        mayReplace = may;
        return this;
    }

    /**
     * Sets whether a single object is restored without the objects that shared transactions with it, which can leave
     * those transactions half applied. The default is false.
     */
    public StoreRestore alone(boolean is) {
        alone = is;
        return this;
    }

    /**
     * Sets whether a store that is restored to another folder takes the place of its original entirely. It gets the id
     * of the original, and so continues the same series of backups. Implies {@link #succeeding}. The default is false.
     */
    public StoreRestore continuing(boolean does) {
        continuesSource = does;
        return this;
    }

    /**
     * Sets whether the history of a store in a new folder supersedes that of its original, so that it may take the
     * original's site. Unlike {@link #continuing}, this does not pass on the id. By default the store is a copy.
     */
    public StoreRestore succeeding(boolean does) {
        succeedsOriginal = does;
        return this;
    }

    /** Sets the safeguard. By default, replaced data is lost. */
    public StoreRestore guardedBy(Safeguard guard) {
        safeguard = guard;
        return this;
    }

    /** Selects the history of the moment by its id, or by {@code original}; null to select it by the moment. */
    public StoreRestore inHistory(@Nullable String id) {
        declaredHistory = id;
        return this;
    }

    /**
     * Makes the restored store replace the histories of a site, whose journals a point-in-time restore also uses. The
     * site has to stay open.
     */
    public StoreRestore using(Standby site) {
        siteJournals = site.histories();
        return this;
    }

    /** Lets a rehearsal use the journal of the store that the real restore would replace. That store is only read. */
    public StoreRestore insteadOf(Folder store) {
        rehearsedStore = store;
        return this;
    }

    /** Returns the time up to which calls are restored, if no journal reached the requested moment; otherwise null. */
    public @Nullable Instant reachedOnly() {
        return reachedOnly;
    }

    /**
     * Returns the restored objects that had a checkpoint which is in no backup. Their journaled calls are restored;
     * other changes since the preceding backup may be missing.
     */
    public List<Identity> uncertain() {
        return List.copyOf(uncertain);
    }

    /**
     * Returns whether an object that was deleted near the restored moment may be missing, be outdated, or have
     * reappeared.
     */
    public boolean isAffectedByDeletion() {
        return !isExact;
    }

    // ---- The whole store, from one backup

    /** Restores the whole store from a backup, and returns the last position of its journal. */
    public long all(Backup backup, Folder target) {
        return restoreFromBackup(backup, target, backup.begun());
    }

    private long restoreFromBackup(Backup backup, Folder target, Instant asOf) {
        BackupRepository.StoreState state = stateIn(backup);
        History history = Archive.detailsOf(backups, source).stream()
                .filter(each -> each.backup().equals(backup))
                .map(each -> each.info().history())
                .findFirst()
                .orElse(null);
        if (state == null || history == null) {
            throw Archive.nowhere(backups, source, Moment.of(backup), "it was deleted meanwhile");
        }
        try (Folder files = state.files()) {
            if (checkForStore(new UnfinishedRestore(target))) {
                refuseDamaged(backup, files);
            }
            String copyId = continuedCopyId();
            History restored = history.branch(cause(target), backup.position(), asOf, knownHistories(target));
            safeguard.beforeWrite(target, restored, files);
            finish(copy(files, target), restored, copyId);
            return backup.position();
        } catch (IOException e) {
            throw failure(target, e);
        }
    }

    /** Refuses to replace a store by a backup of a store that was already damaged when it was backed up. */
    private void refuseDamaged(Backup backup, Folder files) throws IOException {
        boolean isReadable = keys != null || !StoreFiles.isEncrypted(files);
        if (backup.hasDamagedStore()
                || StoreVerification.of(files).isDamaged()
                || (isReadable
                        && !new DurableCopyAudit().missingFiles(files, keys).isEmpty())) {
            throw new StoreException(
                    "The store in backup " + backup.number()
                            + " is damaged, so nothing was replaced. Choose an earlier backup, or restore this one to an empty folder and run reknit repair.",
                    null);
        }
    }

    // ---- The whole store, to a moment

    /**
     * Restores the whole store to a point in time, and returns the last position of its journal. The journal comes from
     * the backups, then from the store that is replaced, then from {@linkplain #using a site}.
     */
    public long all(Moment moment, Folder target) {
        try {
            // The store that is replaced, and its intact journal if it is recognized as the store that was backed up.
            Folder replaced = findReplacedStore(target);
            SourceCopies copies = new SourceCopies(backups, source);
            JournalCopy ownJournal = replaced == null ? null : copies.inFolder(replaced);
            // The journals that may continue the backups.
            List<JournalCopy> atSite = copies.atSite(siteJournals);
            List<JournalCopy> continuations =
                    replaced == null || ownJournal == null ? atSite : copies.join(replaced, ownJournal, atSite);
            ArchiveSearch search = new ArchiveSearch(backups, source, moment, keys);
            try (Archive archive = search.until(continuations, declaredHistory)) {
                // If the archive has nothing beyond one backup, that is restored as it is, without a timeline.
                Backup onlyBackup = archive.onlyBackup();
                Timeline timeline =
                        onlyBackup == null ? archive.timeline(/* following= */ null, /* only= */ null) : null;
                reachedOnly = earlyEnd(archive, timeline);
                boolean endsBeforeMoment = reachedOnly != null;
                // The replaced store may have the missing calls, unless its history began only after the moment.
                if (endsBeforeMoment && replaced != null && (ownJournal == null || search.hasBegun(ownJournal))) {
                    refuseToDiscard(replaced, ownJournal, archive);
                }
                if (timeline == null) {
                    return restoreFromBackup(Objects.requireNonNull(onlyBackup), target, asOf(moment, reachedOnly));
                }
                boolean mayReadTarget = ownJournal != null && rehearsedStore == null;
                return restoreFromTimeline(archive, timeline, target, mayReadTarget);
            }
        } catch (IOException e) {
            throw failure(target, e);
        }
    }

    /**
     * Returns the store that the restore replaces, or would replace in a rehearsal; null if there is none. First
     * completes an interrupted staged replacement of the target.
     */
    private @Nullable Folder findReplacedStore(Folder target) throws IOException {
        // In the middle of a staged replacement, its marker may be the only sign of the store.
        boolean hasStore = checkForStore(StagedFolder.isInterrupted(target) ? target : new UnfinishedRestore(target));
        if (hasStore) {
            StagedFolder.finishInterrupted(target);
        }
        if (rehearsedStore != null) {
            return rehearsedStore;
        }
        return hasStore ? target : null;
    }

    /** Returns the time before which the restored store has every call. */
    private static Instant asOf(Moment moment, @Nullable Instant reachedOnly) {
        // A time in the future must not vouch for calls that the original acknowledges after the restore.
        Instant time = Collections.min(List.of(moment.time(), Instant.now()));
        if (reachedOnly != null) {
            return reachedOnly;
        }
        return moment.isTime() ? time.truncatedTo(ChronoUnit.MILLIS).plusMillis(1) : AS_OF_UNKNOWN;
    }

    /** Refuses to replace a store that may have calls before the moment, which the restore could not reach. */
    private void refuseToDiscard(Folder replaced, @Nullable JournalCopy ownJournal, Archive archive) {
        boolean isDamaged = ownJournal != null && !ownJournal.asOf().equals(AS_OF_COMPLETE);
        if (isDamaged || StoreView.of(replaced, null).durable() > archive.view().durable()) {
            throw new StoreException(
                    "The backups reach only " + reachedOnly + ", and the store in " + replaced
                            + " has later records that cannot be joined to them, and would be lost. "
                            + (isDamaged
                                    ? "Repair it first, with reknit repair --from"
                                    : "Back it up first, with reknit backup")
                            + "; or choose a backup with --backup.",
                    null);
        }
    }

    /**
     * Writes the store as of a moment.
     *
     * @param mayReadTarget whether the target's own journal was offered to the archive as a source
     */
    private long restoreFromTimeline(Archive archive, Timeline timeline, Folder target, boolean mayReadTarget)
            throws IOException {
        requireComplete(archive, timeline);
        Folder files = StoreFiles.until(archive.state().history(), timeline.last(), needlessFiles(archive, timeline));
        isExact = !archive.lacksErasedRecords(timeline, /* only= */ null);
        History branched = archive.history()
                .branch(cause(target), timeline.last(), asOf(archive.moment(), reachedOnly), knownHistories(target));
        History history = isExact ? branched : branched.lackingErased();
        String copyId = continuedCopyId();
        safeguard.beforeWrite(target, history, /* files= */ null);
        if (mayReadTarget && archive.isJoined()) { // The archive reads from the target, which must stay intact.
            writeStaged(archive, timeline, files, target, history);
        } else {
            finish(write(archive, timeline, files, target), history, copyId);
        }
        return timeline.last();
    }

    /** Writes the new files beside the old ones, verifies them, and exchanges them in one atomic step. */
    private void writeStaged(Archive archive, Timeline timeline, Folder files, Folder target, History history)
            throws IOException {
        StagedFolder staged = new StagedFolder(/* store= */ target, /* staging= */ target);
        try {
            // The target is the store that was backed up, so it has the id of the source already.
            finish(write(archive, timeline, files, staged), history, /* copyId= */ null);
            StoreVerification.of(staged, keys).flaws().stream().findFirst().ifPresent(each -> {
                throw new StoreCorruptException(target.toString(), each);
            });
        } catch (IOException | RuntimeException e) {
            StagedFolder.deleteStaged(target);
            throw e;
        }
        new UnfinishedRestore(target).prepare();
        staged.commitAndDelete();
    }

    private UnfinishedRestore write(Archive archive, Timeline timeline, Folder files, Folder target)
            throws IOException {
        UnfinishedRestore folder = copy(files, target);
        // Packs and some checkpoints written after the backup are not restored, so the journal must not refer to them.
        StoreFiles.erase(
                folder,
                archive.from() + 1,
                keys,
                (position, type, data) -> RecordErasure.withoutFiles(JournalRecord.read(position, type, data)));
        eraseAbsent(timeline, archive.from(), folder);
        return folder;
    }

    /** Removes the objects that were declared but not yet saved at the moment, and those that were deleted by then. */
    private void eraseAbsent(Timeline timeline, long from, Folder folder) throws IOException {
        Map<Long, Long> neverSaved = new HashMap<>();
        for (ObjectHistory each : timeline.objects()) {
            long number = each.createdAs(timeline.last());
            if (number != 0 && !timeline.of(each.identity()).exists()) {
                neverSaved.put(number, ALL_RECORDS);
            }
        }
        if (!neverSaved.isEmpty()) {
            StoreFiles.erase(
                    folder, Collections.min(neverSaved.keySet()), keys, RecordErasure.ofObjects(Map.of(), neverSaved));
        }
        if (timeline.erasures().values().stream().anyMatch(each -> each > from && each <= timeline.last())) {
            ErasedObjects.eraseAgain(folder, keys);
        }
    }

    /** Returns the snapshot files that did not belong to the store at the restored point in time. */
    private Set<String> needlessFiles(Archive archive, Timeline timeline) throws IOException {
        // The checkpoints of later backups are needless, unless the state of an object builds on them.
        Set<String> needless = new HashSet<>(archive.state().history().list());
        archive.state().files().list().forEach(needless::remove);
        boolean hasAnyObjectExisted = false;
        for (ObjectHistory each : timeline.objects()) {
            Recipe recipe = timeline.of(each.identity());
            hasAnyObjectExisted |= recipe.exists() || each.isRemovedBy(timeline.last());
            if (recipe.exists()) {
                requireCheckpoints(recipe, archive.moment());
            }
            recipe.base().files().forEach(file -> needless.remove(Snapshot.file(file.number())));
            each.obsoleteAt(timeline.last()).forEach(file -> needless.add(Snapshot.file(file.number())));
        }
        // No backup precedes the moment, and the journal shows no object by then: the moment is too early.
        if (!hasAnyObjectExisted && archive.from() == 0 && archive.moment().isTime()) {
            throw Archive.nowhere(backups, source, archive.moment(), "their journal begins later");
        }
        return needless;
    }

    // ---- One object

    /**
     * Restores one object. In an existing store, other objects are unchanged, except its partners: each object that has
     * since shared a transaction with it is rolled back to just before that transaction, transitively. The point in
     * time may then be later than the newest backup. An empty folder becomes a store with only this object.
     *
     * @param wanted must match exactly one object
     * @return that object, followed by its partners
     */
    public List<Identity> one(Predicate<Identity> wanted, Moment moment, Folder target) {
        try {
            UnfinishedRestore folder = new UnfinishedRestore(target);
            ObjectImport writer = new ObjectImport(folder, keys, moment);
            // This may repeat an interrupted restore. A folder that has only its remains still counts as new. In an
            // existing store, a restore that has written all its records only has to be finished.
            boolean isNew = !checkForStore(folder) || writer.wasNew();
            List<Identity> alreadyWritten = isNew ? List.of() : writer.finishWritten(wanted);
            if (!alreadyWritten.isEmpty()) {
                return alreadyWritten;
            }
            // If the journal of an existing store continues the backups, the timeline covers both. Otherwise it covers
            // the backups and the site.
            Store existingStore = isNew ? null : StoreView.of(folder, keys);
            ArchiveSearch search = new ArchiveSearch(backups, source, moment, keys);
            Archive joined = existingStore == null ? null : findJoinedArchive(search, existingStore, target);
            try (Archive archive = joined != null ? joined : findArchiveWithSite(search)) {
                Store following = joined == null ? null : existingStore;
                Timeline timeline = archive.timeline(following, /* only= */ null);
                reachedOnly = earlyEnd(archive, timeline);
                requireComplete(archive, timeline);
                Identity identity = onlyMatch(timeline, wanted, moment);
                List<Recipe> recipes =
                        isNew || alone ? List.of(timeline.of(identity)) : timeline.withPartners(identity);
                recipes.forEach(each -> requireCheckpoints(each, moment));
                isExact = !archive.lacksErasedRecords(timeline, recipes);
                safeguard.beforeWrite(target, /* next= */ null, /* files= */ null);
                writer.write(
                        timeline.load(recipes),
                        StoreFiles.settings(isNew ? archive.state().files() : folder, keys),
                        isNew);
                return recipes.stream().map(each -> each.object().identity()).toList();
            }
        } catch (IOException e) {
            throw failure(target, e);
        }
    }

    /**
     * Returns the backups that an existing store continues. Finding the partners needs them, since it needs a journal
     * without a gap from the moment to the present. Returns null if there are none and the object is restored alone.
     */
    private @Nullable Archive findJoinedArchive(ArchiveSearch search, Store existingStore, Folder target)
            throws IOException {
        Archive joined = search.before(existingStore, declaredHistory);
        if (joined == null && !alone) {
            throw Timeline.refused(
                    "The object",
                    "the backups and the store in " + target
                            + " lack part of its journal since that moment, so its transaction partners are"
                            + " unknown. If it has none, pass --alone");
        }
        return joined;
    }

    private Archive findArchiveWithSite(ArchiveSearch search) throws IOException {
        return search.until(new SourceCopies(backups, source).atSite(siteJournals), declaredHistory);
    }

    private static Identity onlyMatch(Timeline timeline, Predicate<Identity> wanted, Moment moment) {
        if (!moment.isTime() && timeline.last() < moment.position()) {
            throw Timeline.refused(
                    "The object",
                    "the journal ends at position " + timeline.last() + ". Name an earlier one, or a time");
        }
        List<Identity> fitting = existing(timeline, wanted).limit(2).toList();
        if (fitting.size() == 1) {
            return fitting.get(0);
        }
        throw Timeline.refused(
                "The object",
                (fitting.isEmpty()
                        ? "it did not exist at that time. These did: " + listFirstFew(existing(timeline, _ -> true))
                        : "name one of " + listFirstFew(existing(timeline, wanted))));
    }

    private static Stream<Identity> existing(Timeline timeline, Predicate<Identity> wanted) {
        return timeline.identities(_ -> true)
                .filter(wanted.and(each -> timeline.of(each).exists()));
    }

    /** Lists the first few objects, for a message. */
    public static String some(List<Identity> objects) {
        return listFirstFew(objects.stream());
    }

    private static String listFirstFew(Stream<Identity> objects) {
        List<String> named = new ArrayList<>();
        long[] more = {0};
        objects.forEachOrdered(each -> {
            if (named.size() < MAX_NAMED) {
                named.add(each.toString());
            } else {
                more[0]++;
            }
        });
        if (named.isEmpty()) {
            return "none";
        }
        return String.join(", ", named) + (more[0] > 0 ? " and " + more[0] + " more" : "");
    }

    // ---- Steps that several kinds of restore share

    /** Returns the store in exactly one backup; null if that backup no longer exists. */
    private BackupRepository.@Nullable StoreState stateIn(Backup backup) {
        return backups.findStore(source, /* isBefore= */ backup::equals, /* isBehind= */ backup::equals);
    }

    /**
     * Returns whether a folder has a store, and throws if it has one that must not be replaced.
     *
     * @param folder usually the target as an {@code UnfinishedRestore}. That view hides the marker of an interrupted
     *     restore, which is named like a journal segment and would count as a store
     */
    private boolean checkForStore(Folder folder) throws IOException {
        boolean has = folder.list().stream().anyMatch(StoreLayout::isData);
        if (has && !mayReplace) {
            throw new StoreException(
                    "There is a store in " + folder + ". Name another folder, or pass --replace.", null);
        }
        return has;
    }

    /** Returns the time up to which an archive has all calls; null if it reaches the requested moment. */
    private static @Nullable Instant earlyEnd(Archive archive, @Nullable Timeline timeline) {
        boolean reaches = timeline == null ? archive.asOf().equals(AS_OF_COMPLETE) : archive.reachesMoment(timeline);
        Backup base = archive.state().base();
        if (reaches) {
            return null;
        }
        return Collections.max(List.of(archive.asOf(), base == null ? AS_OF_UNKNOWN : base.begun()));
    }

    /**
     * Refuses to restore to a moment if damage has destroyed journal records before that moment, unless the backup that
     * precedes the moment lacks those records too.
     */
    private void requireComplete(Archive archive, Timeline timeline) {
        NavigableMap<Long, Long> lost = new TreeMap<>(timeline.lostRecords().headMap(timeline.last(), true));
        lost.values().removeIf(each -> each <= timeline.packedUpTo());
        Backup base = archive.state().base();
        if (!lost.isEmpty() && base != null) {
            excludeLostInBackup(lost, base);
        }
        if (!lost.isEmpty()) {
            throw Archive.nowhere(
                    backups,
                    source,
                    archive.moment(),
                    "damage has destroyed the record at position " + lost.firstKey() + " of its journal");
        }
    }

    /** Removes the records that a backup lacks too from a map whose keys are the positions of lost records. */
    private void excludeLostInBackup(NavigableMap<Long, Long> lost, Backup backup) {
        BackupRepository.StoreState state = stateIn(backup);
        if (state == null) {
            return;
        }
        try (Folder files = state.files()) {
            StoreView store = StoreView.of(files, keys);
            lost.keySet().removeAll(store.directAccess().lostRecords().keySet());
        } catch (IOException e) {
            throw StoreException.on("Cannot read the backups in " + backups, e);
        }
    }

    /** Throws if a needed checkpoint is missing, and notes the object if its state is {@link #uncertain}. */
    private void requireCheckpoints(Recipe recipe, Moment moment) {
        if (!recipe.isKnown()) {
            throw Archive.nowhere(
                    backups,
                    source,
                    moment,
                    "a checkpoint of " + recipe.object().identity()
                            + " was written and pruned between two backups, which backup.every prevents");
        }
        if (!recipe.isCertain()) {
            uncertain.add(recipe.object().identity());
        }
    }

    /** Returns whether the new history supersedes the original's, or only begins a copy. */
    private History.Cause cause(Folder target) throws IOException {
        return continuesSource || succeedsOriginal || UnfinishedRestore.isInPlace(target)
                ? History.Cause.RESTORE
                : History.Cause.COPY;
    }

    /** Returns the histories of the backups, of the site, and of the target, which must not have been modified yet. */
    private List<History> knownHistories(Folder target) throws IOException {
        List<History> known = new ArrayList<>();
        Archive.detailsOf(backups, source).forEach(each -> known.add(each.info().history()));
        siteJournals.forEach(each -> known.add(each.info().history()));
        known.add(History.of(target));
        return known;
    }

    /** Returns the id by which backups recognize the original, if the restored store continues it; otherwise null. */
    private @Nullable String continuedCopyId() {
        return continuesSource ? new SourceCopies(backups, source).copyId() : null;
    }

    private UnfinishedRestore copy(Folder files, Folder target) throws IOException {
        UnfinishedRestore folder = new UnfinishedRestore(target);
        if (checkForStore(folder)) {
            readAll(files);
        }
        folder.begin(/* note= */ ""); // Writes the marker.
        folder.clear();
        StoreCopy.make(files, folder);
        return folder;
    }

    /** Reads all files in order to verify their chunks. */
    private static void readAll(Folder files) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(READ_BYTES);
        for (String each : files.list()) {
            try (DataFile file = files.open(each)) {
                for (long at = 0; at < file.size(); at += READ_BYTES) {
                    int _ = file.read(at, bytes.clear());
                }
            }
        }
    }

    private static void finish(UnfinishedRestore folder, History history, @Nullable String copyId) throws IOException {
        history.saveIn(folder);
        if (copyId != null) {
            StoreLayout.setCopyId(folder, copyId);
        }
        folder.finish();
    }

    private static StoreException failure(Folder target, IOException cause) {
        return StoreException.on("Cannot restore a store to " + target, cause);
    }
}
