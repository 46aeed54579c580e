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
 */
public final class SourceCopies {
    private final BackupRepository backups;
    private final String source;
    private final BackupRepository.@Nullable Details newest;

    public SourceCopies(BackupRepository backups, String source) {
        this.backups = backups;
        this.source = source;
        // A backup that was made after the whole journal was lost has no store id.
        this.newest = Archive.detailsOf(backups, source).stream()
                .reduce((one, later) -> later.storeId() == 0 && one.storeId() != 0 ? one : later)
                .orElse(null);
    }

    /** Returns the states of a site that belong to the source. Skips a state that cannot be read. */
    public List<JournalCopy> atSite(List<JournalCopy> states) throws IOException {
        List<JournalCopy> own = new ArrayList<>();
        for (JournalCopy each : states) {
            try {
                if (hasId(each.files()) && mayHaveCopyId(each.info().copyId())) {
                    own.add(each);
                }
            } catch (IOException | StoreException damaged) {
                // The restore reports it if the other copies do not reach its moment.
            }
        }
        return own;
    }

    /** Returns the intact part of a closed store; null if the folder has no state of the source. */
    public @Nullable JournalCopy inFolder(Folder folder) throws IOException {
        if (newest == null || new UnfinishedRestore(folder).note() != null || !hasId(folder)) {
            return null;
        }
        String copyId = StoreLayout.copyId(folder);
        boolean isAtItsPath = newest.path().equals(folder.toString())
                && copyId.equals(newest.info().copyId());
        // At another path, a store with its original history cannot be told from a copy of its files.
        boolean mayBeIt =
                newest.path().equals(folder.toString()) || !History.of(folder).equals(History.ORIGINAL);
        if (!isAtItsPath && !(mayBeIt && backups.sourceOf(folder).equals(source))) {
            return null;
        }
        StoreView view = StoreView.of(folder, null);
        if (view.durable() < view.first()) {
            return null;
        }
        Flaw flaw = view.flaw();
        boolean isWhole = (flaw == null || flaw.kind() == Flaw.Kind.TORN)
                && StoreLayout.checkBounds(folder).isEmpty()
                && !folder.list().contains(FolderStore.STANDBY);
        return new JournalCopy(
                StoreFiles.until(ForwardingFolder.borrow(folder), view.durable()),
                new CopyInfo(History.of(folder), view.durable(), copyId, true),
                isWhole ? Instant.MAX : Instant.EPOCH);
    }

    /**
     * Returns the copies that may continue the backups. The store's own state shows that no call followed its last only
     * if no other copy goes further, and its site has been asked about a takeover.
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

    /** Returns whether a backup or another copy has later records of a copy's history. */
    public static boolean isBehind(CopyInfo info, List<BackupRepository.Details> backups, List<JournalCopy> others) {
        return Stream.concat(
                        others.stream().map(JournalCopy::info), backups.stream().map(BackupRepository.Details::info))
                .anyMatch(each -> each.reachIn(info.history()) > info.lastRecord());
    }

    /** Returns whether a folder has the source's own store in any state, as opposed to a copy or another store. */
    public boolean isOriginalIn(Folder folder) throws IOException {
        return hasId(folder)
                && StoreLayout.copyId(folder)
                        .equals(Objects.requireNonNull(newest).info().copyId());
    }

    private boolean hasId(Folder folder) throws IOException {
        long id = Repair.id(folder);
        return newest != null && id != 0 && (id == newest.storeId() || newest.storeId() == 0);
    }

    private boolean mayHaveCopyId(@Nullable String copyId) {
        String own = Objects.requireNonNull(newest).info().copyId();
        return own == null || copyId == null || own.equals(copyId);
    }

    /** Returns the copy id with which a restored store continues the source. */
    public String copyId() {
        String copyId = newest == null ? null : newest.info().copyId();
        if (copyId == null) {
            throw new StoreException(
                    "Nothing was restored: an earlier release has made the backups of " + source
                            + " with a label or from a copy, so no other folder can continue them. Omit --continue.",
                    null);
        }
        return copyId;
    }
}
