package dev.reknit.runtime.durable.history;

import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.shipping.Standby;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.Repair;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.UnfinishedRestore;
import dev.reknit.runtime.store.internal.CopyInfo;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import dev.reknit.runtime.store.internal.History;
import dev.reknit.runtime.store.internal.JournalCopy;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the copies of a backed-up store (the <i>source</i>) whose journal a restore may append to the backups: in the
 * store's own folder, or at the site to which it is shipped. Clones of the store and unrelated stores are excluded.
 *
 * <p>A candidate is compared with the newest backup by two ids. The <i>store id</i> is common to a store and all its
 * clones, and so excludes unrelated stores. The <i>copy id</i> distinguishes a restored or copied store from its
 * original. It is empty for the original, and null if it is unknown. A <i>history</i> is a branch of the journal, which
 * each restore or takeover begins.
 *
 * <p>A copy has all calls that were acknowledged before its time {@code asOf}. That is {@link Instant#MAX} for a copy
 * that is known to be up to date, and {@link Instant#EPOCH} if nothing is known.
 */
public final class SourceCopies {
    private final BackupRepository backups;
    private final String source;
    private final BackupRepository.@Nullable Details newestBackup;

    public SourceCopies(BackupRepository backups, String source) {
        this.backups = backups;
        this.source = source;
        // Prefer the newest backup that has a store id. One that was made after the whole journal was lost has none.
        this.newestBackup = Archive.detailsOf(backups, source).stream()
                .reduce((one, later) -> later.storeId() == 0 && one.storeId() != 0 ? one : later)
                .orElse(null);
    }

    /** Returns those copies at a site that belong to the source. Skips a copy that cannot be read. */
    public List<JournalCopy> atSite(List<JournalCopy> states) throws IOException {
        List<JournalCopy> ofSource = new ArrayList<>();
        for (JournalCopy each : states) {
            try {
                if (hasSourceStoreId(each.files()) && mayHaveCopyId(each.info().copyId())) {
                    ofSource.add(each);
                }
            } catch (IOException | StoreException damaged) {
                // The restore reports it if the other copies do not reach its moment.
            }
        }
        return ofSource;
    }

    /** Returns the intact part of a closed store; null if the folder has no state of the source. */
    public @Nullable JournalCopy inFolder(Folder folder) throws IOException {
        // A note shows that a restore into the folder is unfinished.
        if (newestBackup == null || new UnfinishedRestore(folder).note() != null || !hasSourceStoreId(folder)) {
            return null;
        }
        String copyId = StoreLayout.copyId(folder);
        boolean hasSourcePath = newestBackup.path().equals(folder.toString());
        boolean isSourceItself =
                hasSourcePath && copyId.equals(newestBackup.info().copyId());
        // Any other folder counts only if the repository attributes it to the source. But at another path, a store with
        // its original history cannot be told from a copy of its files, and never counts.
        boolean mayBeSource = hasSourcePath || !History.of(folder).equals(History.ORIGINAL);
        boolean isSource =
                isSourceItself || (mayBeSource && backups.sourceOf(folder).equals(source));
        if (!isSource) {
            return null;
        }
        StoreView view = StoreView.of(folder, /* keys= */ null);
        if (view.durable() < view.first()) {
            return null; // The journal has no intact record.
        }
        Flaw flaw = view.flaw();
        // A torn last write was never acknowledged as durable. Other damage, or being a standby, may mean missing
        // calls.
        boolean isUpToDate = (flaw == null || flaw.kind() == Flaw.Kind.TORN)
                && StoreLayout.checkBounds(folder).isEmpty()
                && !folder.list().contains(FolderStore.STANDBY);
        return new JournalCopy(
                StoreFiles.until(ForwardingFolder.borrow(folder), view.durable()),
                new CopyInfo(History.of(folder), view.durable(), copyId, /* isRecorded= */ true),
                /* asOf= */ isUpToDate ? Instant.MAX : Instant.EPOCH);
    }

    /**
     * Returns the store's own copy, followed by those at its site. The own copy no longer counts as up to date if
     * another copy goes further, or if the store has a site that supplied no copy, since a standby may have taken over.
     */
    public List<JournalCopy> join(Folder folder, JournalCopy own, List<JournalCopy> atSite) {
        CopyInfo info = own.info();

        boolean mayBeStale = isBehind(info, Archive.detailsOf(backups, source), atSite)
                || (atSite.isEmpty() && !Standby.siteOf(folder).isEmpty());
        return Stream.concat(
                        Stream.of(mayBeStale ? new JournalCopy(own.files(), info, Instant.EPOCH) : own),
                        atSite.stream())
                .toList();
    }

    /**
     * Returns whether the copy that {@code info} describes lacks records of its history that a backup or another copy
     * has.
     */
    public static boolean isBehind(CopyInfo info, List<BackupRepository.Details> backups, List<JournalCopy> others) {
        return Stream.concat(
                        others.stream().map(JournalCopy::info), backups.stream().map(BackupRepository.Details::info))
                .anyMatch(each -> each.reachIn(info.history()) > info.lastRecord());
    }

    /** Returns whether a folder has the source's own store in any state, as opposed to a copy or another store. */
    public boolean isOriginalIn(Folder folder) throws IOException {
        return hasSourceStoreId(folder)
                && StoreLayout.copyId(folder)
                        .equals(Objects.requireNonNull(newestBackup).info().copyId());
    }

    /** Returns whether a folder has a store id that does not contradict that of the backups. An id of 0 is unknown. */
    private boolean hasSourceStoreId(Folder folder) throws IOException {
        long id = Repair.id(folder);
        return newestBackup != null && id != 0 && (id == newestBackup.storeId() || newestBackup.storeId() == 0);
    }

    private boolean mayHaveCopyId(@Nullable String copyId) {
        String sourceCopyId = Objects.requireNonNull(newestBackup).info().copyId();
        return sourceCopyId == null || copyId == null || sourceCopyId.equals(copyId);
    }

    /**
     * Returns the id that distinguishes the source from its clones. A restored store needs it to continue the backups.
     */
    public String copyId() {
        String copyId = newestBackup == null ? null : newestBackup.info().copyId();
        if (copyId == null) {
            throw new StoreException(
                    "Nothing was restored: an earlier release has made the backups of " + source
                            + " with a label or from a copy, so no other folder can continue them. Omit --continue.",
                    null);
        }
        return copyId;
    }
}
