package dev.reknit.runtime.durable.history;

import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.StoreBackups.Moment;
import dev.reknit.runtime.journal.CommitRecord;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreView;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The backed-up files of a store, starting with the last backup before a given moment.
 *
 * @param view a read-only store over those files
 */
public record Archive(BackupRepository.StoreState state, StoreView view, Moment moment) implements AutoCloseable {

    /**
     * Finds the files up to a moment. For a time after the newest backup, they end with that backup.
     *
     * @throws StoreException if the backups do not cover the moment
     */
    public static Archive until(BackupRepository backups, String source, Moment moment, @Nullable KeyProvider keys) {
        List<Backup> all = backupsOf(backups, source);
        BackupRepository.StoreState state = backups.findStore(source, moment::isBefore, moment::isBehind);
        if (state == null && moment.isTime() && !all.isEmpty() && all.stream().noneMatch(moment::isBehind)) {
            state = backups.findStore(source, moment::isBefore, all.get(all.size() - 1)::equals);
        }
        if (state == null) {
            throw nowhere(
                    backups,
                    source,
                    moment,
                    all.isEmpty()
                            ? "there is no backup of it"
                            : "the journal between the preceding backup and that moment is incomplete");
        }
        return of(state, moment, keys);
    }

    /**
     * Finds the backed-up files that a store's own journal continues. Returns null if a part of the journal is in
     * neither the backups nor the store.
     */
    public static @Nullable Archive before(
            Store store, BackupRepository backups, String source, Moment moment, @Nullable KeyProvider keys)
            throws IOException {
        List<Backup> all = backupsOf(backups, source);
        for (int i = all.size() - 1; i >= 0 && all.get(i).position() + 1 >= store.first(); i--) {
            BackupRepository.StoreState state = backups.findStore(source, moment::isBefore, all.get(i)::equals);
            if (state == null) {
                return null;
            }
            Archive archive = of(state, moment, keys);
            if (archive.leadsTo(store)) {
                return archive;
            }
            archive.close();
            if (moment.isBefore(all.get(i))) {
                return null;
            }
        }
        return null;
    }

    private static Archive of(BackupRepository.StoreState state, Moment moment, @Nullable KeyProvider keys) {
        StoreView view = StoreView.of(state.history(), keys);
        Flaw flaw = view.flaw();
        if (flaw != null && flaw.kind() == Flaw.Kind.DAMAGED) {
            throw new StoreCorruptException(view.toString(), flaw);
        }
        return new Archive(state, view, moment);
    }

    /**
     * Returns whether a store's journal is a continuation of these files. A store that was restored or recreated is
     * not: it has different records at the same positions.
     */
    private boolean leadsTo(Store store) {
        long from = Math.max(store.first(), view.first());
        if (store.durable() < view.durable() || from > view.durable()) {
            return store.durable() >= view.durable();
        }
        // Compare only the records that the store still has, since it may have erased some. Skip the records about
        // checkpoints, since restores rewrite them.
        BitSet compared = new BitSet();
        CRC32C there = new CRC32C();
        CRC32C here = new CRC32C();
        store.read(from, (position, type, data) -> {
            if (position <= view.durable() && isNeverRewritten(JournalRecord.read(position, type, data))) {
                compared.set(Math.toIntExact(position - from));
                there.update(data);
            }
        });
        view.read(from, (position, type, data) -> {
            if (compared.get(Math.toIntExact(position - from))) {
                here.update(data);
            }
        });
        return here.getValue() == there.getValue();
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
     * {@code only} is as in {@link Timeline}.
     */
    public Timeline timeline(@Nullable Store following, @Nullable Identity only) throws IOException {
        return new Timeline(
                following == null ? List.of(view) : List.of(view, following),
                moment,
                Set.copyOf(state.files().list()),
                from(),
                only);
    }

    @Override
    public void close() throws IOException {
        state.files().close();
    }

    /** Returns the backups of a store, oldest first. */
    public static List<Backup> backupsOf(BackupRepository backups, String source) {
        return backups.details().stream()
                .map(BackupRepository.Details::backup)
                .filter(each -> each.isStore() && each.source().equals(source))
                .toList();
    }

    /** Returns the failure for a moment that the backups cannot reach. */
    public static StoreException nowhere(BackupRepository backups, String source, Moment moment, String why) {
        String before = backupsOf(backups, source).stream()
                .filter(moment::isBefore)
                .reduce((one, later) -> later)
                .map(each -> " The last backup before is " + each.number() + ", of " + each.ended() + ".")
                .orElse("");
        return new StoreException(
                "The backups in " + backups + " do not have the store of " + source + " as it was then: " + why + "."
                        + before + " Name another time or a backup; to list them, run: reknit backups " + backups,
                null);
    }
}
