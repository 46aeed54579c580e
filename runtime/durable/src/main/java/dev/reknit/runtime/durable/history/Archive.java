package dev.reknit.runtime.durable.history;

import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.internal.History;
import java.io.IOException;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The backed-up files of a store, starting with its <i>base</i>: the last backup before the moment that is to be
 * restored. The journal runs from the end of the base ({@link #from}) to the end of the {@code view}. The moment's last
 * position, which a {@link #timeline} finds, lies in between, and not beyond {@code limit}.
 *
 * @param state the files, in the two selections of {@link #baseAndJournal} and {@link #allFiles}
 * @param view a read-only store over all files
 * @param history the branch of the journal that they belong to; each restore begins a new one
 * @param limit the last position that can belong to the moment; later records are of another history
 * @param asOf the files have all calls before this time; {@link Instant#MAX} if they are known to reach the moment, and
 *     {@link Instant#EPOCH} if nothing is known
 */
public record Archive(
        BackupRepository.StoreState state, StoreView view, Moment moment, History history, long limit, Instant asOf)
        implements AutoCloseable {

    /** Opens files that are not known to reach the moment. */
    static Archive of(BackupRepository.StoreState state, Moment moment, History history, @Nullable KeyProvider keys) {
        StoreView view = StoreView.of(state.history(), keys);
        Flaw flaw = view.flaw();
        if (flaw != null && flaw.kind() == Flaw.Kind.DAMAGED) {
            throw new StoreCorruptException(view.toString(), flaw);
        }
        return new Archive(state, view, moment, history, /* limit= */ Long.MAX_VALUE, /* asOf= */ Instant.EPOCH);
    }

    /** Returns the checkpoints of the base, and the journal from there on. */
    private Folder baseAndJournal() {
        return state.files();
    }

    /** Returns the same files, and the checkpoints of later backups. */
    private Folder allFiles() {
        return state.history();
    }

    /** Returns a copy with the given {@code limit} and {@code asOf}. */
    Archive reaching(long position, Instant time) {
        return new Archive(state, view, moment, history, position, time);
    }

    /**
     * Returns whether the files have everything up to the moment. Either that was known when they were found, or their
     * {@link #timeline} ends before they do, which shows that they have a record from after the moment.
     */
    public boolean reachesMoment(Timeline timeline) {
        return asOf.equals(Instant.MAX) || timeline.last() < Math.min(limit, view.durable());
    }

    /**
     * Returns whether an erasure after the moment may have removed records that lead up to it. The journal records such
     * an erasure, unless a restore has cut that record off; then the history of the restored store does.
     *
     * @param restored the objects that are restored; null for all
     */
    public boolean lacksErasedRecords(Timeline timeline, @Nullable List<ObjectHistory.Recipe> restored) {
        return hasLaterErasure(timeline, restored) || hasErasureInLaterBranch(timeline.last());
    }

    /** Returns whether the journal shows the erasure of a restored object that may have existed at the moment. */
    private boolean hasLaterErasure(Timeline timeline, @Nullable List<ObjectHistory.Recipe> restored) {
        long last = timeline.last();
        for (Map.Entry<Long, Long> each : timeline.erasures().entrySet()) {
            long number = each.getKey(); // Also the position of the object's creation; 0 if it is unknown.
            long removedAt = each.getValue();
            boolean mayHaveExisted = number == 0 || (number <= last && removedAt > last);
            if (removedAt > from() && mayHaveExisted && isRestored(number, restored)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isRestored(long number, @Nullable List<ObjectHistory.Recipe> restored) {
        return restored == null
                || restored.stream().anyMatch(each -> each.object().numbers().contains(number));
    }

    /**
     * Returns whether records after the base are needed, and a branch that begins at or after the moment has inherited
     * a journal from which records were erased.
     */
    private boolean hasErasureInLaterBranch(long last) {
        // A time selects a history, and the branches after that one begin at the limit or later.
        long firstLaterBranch = moment.isTime() ? limit : last;
        return last > from()
                && history.branches().stream()
                        .anyMatch(each -> each.lacksErased() && each.position() >= firstLaterBranch);
    }

    /** Returns whether some of the files come from another copy than a backup. */
    public boolean isJoined() {
        return baseAndJournal() instanceof JoinedFolder;
    }

    /** Returns the base if the moment is a time, and the files have nothing more than the base; otherwise null. */
    public @Nullable Backup onlyBackup() throws IOException {
        Backup base = state.base();
        boolean isAll = base != null
                && moment.isTime()
                && view.durable() == base.position()
                && allFiles().list().equals(baseAndJournal().list());
        return isAll ? base : null;
    }

    /**
     * Returns whether a store's journal is a continuation of these files. Compares the records, because neither copying
     * a store's files nor a restore by an earlier release begins a new history.
     *
     * @param last the position up to which records are compared
     */
    boolean leadsTo(Store store, long last) {
        long first = Math.max(store.first(), view.first());
        // There is nothing to compare if the store ends too early, which rules it out, or if the two have no record in
        // common, which is accepted.
        if (store.durable() < last || first > last) {
            return store.durable() >= last;
        }
        // Compare only the records that the store still has, since it may have erased some. Skip the records about
        // checkpoints, since restores rewrite them.
        BitSet compared = new BitSet();
        CRC32C ofStore = new CRC32C();
        CRC32C ofArchive = new CRC32C();
        store.read(first, (position, type, data) -> {
            if (position <= last && isNeverRewritten(JournalRecord.read(position, type, data))) {
                compared.set(Math.toIntExact(position - first));
                ofStore.update(data);
            }
        });
        view.read(first, (position, type, data) -> {
            if (compared.get(Math.toIntExact(position - first))) {
                ofArchive.update(data);
            }
        });
        return ofArchive.getValue() == ofStore.getValue();
    }

    private static boolean isNeverRewritten(JournalRecord record) {
        return record instanceof JournalRecord.Commit redo
                ? !redo.commit().has(CommitRecord.PARTLY_ERASED)
                : !(record instanceof JournalRecord.Directory);
    }

    /** Returns the last position of the backup before the moment. */
    public long from() {
        Backup base = state.base();
        return base == null ? 0 : base.position();
    }

    /**
     * Returns the timeline of these files, followed by that of the store {@code following} if it is not null.
     * If {@code only} is not null, only that object is indexed.
     */
    public Timeline timeline(@Nullable Store following, @Nullable Identity only) throws IOException {
        return new Timeline(
                following == null ? List.of(view) : List.of(view, following),
                moment,
                Set.copyOf(baseAndJournal().list()),
                from(),
                only,
                limit);
    }

    @Override
    public void close() throws IOException {
        baseAndJournal().close();
    }

    /** Returns the backups of a store, oldest first. */
    public static List<Backup> backupsOf(BackupRepository backups, String source) {
        return detailsOf(backups, source).stream()
                .map(BackupRepository.Details::backup)
                .toList();
    }

    /** Describes the backups of a store, oldest first. */
    public static List<BackupRepository.Details> detailsOf(BackupRepository backups, String source) {
        return backups.details().stream()
                .filter(each ->
                        each.backup().isStore() && each.backup().source().equals(source))
                .toList();
    }

    /** Returns the failure for a moment that the backups cannot reach. */
    public static StoreException nowhere(BackupRepository backups, String source, Moment moment, String why) {
        String before = backupsOf(backups, source).stream()
                .filter(moment::isBefore) // Despite its name, true for a backup that precedes the moment.
                .reduce((one, later) -> later)
                .map(each -> " The last backup before is " + each.number() + ", of " + each.ended() + ".")
                .orElse("");
        return new StoreException(
                "The backups in " + backups + " do not have the store of " + source + " as it was then: " + why + "."
                        + before + " Name another time or a backup; to list them, run: reknit backups " + backups,
                null);
    }
}
