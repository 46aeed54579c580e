package dev.reknit.cli.repair;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.location.KnownCopies;
import dev.reknit.cli.location.RepositoryArguments;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.backup.BackupRepository.Details;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.durable.backup.DurableCopyAudit;
import dev.reknit.runtime.durable.backup.StoreRestore;
import dev.reknit.runtime.durable.history.Archive;
import dev.reknit.runtime.durable.history.SourceCopies;
import dev.reknit.runtime.shipping.Standby;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.ReadOnlyFolder;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.UnfinishedRestore;
import dev.reknit.runtime.store.internal.CopyInfo;
import dev.reknit.runtime.store.internal.History;
import dev.reknit.runtime.store.internal.JournalCopy;
import dev.reknit.runtime.store.internal.StagedFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes a restore reversible. Before the destination is modified, this class backs up the store there, and the calls
 * that the restored store will abandon at its site. It also records how far the restore has seen each history, since
 * the next start abandons nothing beyond that.
 */
public final class ReplacedStores {
    private static final int CHUNK = 1 << 20;

    private final BackupRepository backups;
    private final BackupTarget repository;
    private final RepositoryArguments arguments;
    private final boolean keeps;
    private final Consumer<String> report;
    private final List<Long> kept = new ArrayList<>();

    /**
     * Prepares the safeguards of one command.
     *
     * @param backups the backups at {@code repository}, open for reading
     * @param keeps whether backups are written
     */
    public ReplacedStores(
            BackupRepository backups,
            BackupTarget repository,
            RepositoryArguments arguments,
            boolean keeps,
            Consumer<String> report) {
        this.backups = backups;
        this.repository = repository;
        this.arguments = arguments;
        this.keeps = keeps;
        this.report = report;
    }

    /** Returns the numbers of the backups that have the replaced data. */
    public List<Long> kept() {
        return List.copyOf(kept);
    }

    /**
     * Returns the safeguard for the restore of a store.
     *
     * @param shipped the last state of each history at the site, newest first
     * @param isDeclared whether the operator has declared the restored store the successor of its original
     */
    public StoreRestore.Safeguard of(String source, List<JournalCopy> shipped, boolean isDeclared) {
        return (target, next, files) -> {
            StagedFolder.finishInterrupted(target);
            SourceCopies copies = new SourceCopies(backups, source);
            List<JournalCopy> atSite = copies.atSite(shipped);
            CopyInfo own =
                    hasStore(target) && !losesNothing(target, next, files) ? keepStore(target, source, atSite) : null;
            if (next == null) {
                return;
            }
            List<CopyInfo> seen = new ArrayList<>();
            if (isDeclared || copies.isOriginalIn(target)) {
                Archive.detailsOf(backups, source).forEach(each -> seen.add(each.info()));
                List<JournalCopy> states = isDeclared ? shipped : atSite;
                states.forEach(each -> seen.add(each.info()));
                if (!states.isEmpty() && isAbandoned(states.get(0).info(), next, own)) {
                    keepShipped(target, atSite.contains(states.get(0)) ? source : null, states.get(0), next);
                } else {
                    keepNewestBackup(target, source, next, own);
                }
            }
            if (isDeclared || UnfinishedRestore.isInPlace(target)) {
                Standby.recordSeen(target, end(target), seen);
            }
        };
    }

    /** Safeguards the stores that a restore of files replaces or deletes below a folder. */
    public void beforeFiles(Backup backup, String path, Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return;
        }
        Path root = folder.toRealPath();
        List<Path> stores = new ArrayList<>();
        findStores(root, stores);
        if (backup.isStore() && path.isEmpty()) {
            stores.remove(root);
        }
        if (stores.isEmpty()) {
            return;
        }
        Set<String> changed = new HashSet<>();
        backups.preview(backup, path, folder, true, (verb, file) -> changed.add(file));
        List<BackupRepository.Item> items = backups.files(backup, path);
        for (Path each : stores) {
            boolean isChanged = dataFiles(new ReadOnlyFolder(each)).stream()
                    .anyMatch(name -> changed.contains("" + each.resolve(name)));
            Path inBackup = root.resolve(items.get(0).path()).resolve(root.relativize(each));
            if (isChanged
                    || items.stream()
                            .anyMatch(item -> item.type().equals("store")
                                    && inBackup.equals(root.resolve(item.path()).getParent()))) {
                try (Folder store = DiskFolder.open(each)) {
                    StagedFolder.finishInterrupted(store);
                    if (isChanged && hasStore(store)) {
                        keepStore(store, backups.sourceOf(store), List.of());
                    }
                    Standby.recordSeen(store, end(store), List.of());
                }
            }
        }
    }

    private static void findStores(Path folder, List<Path> found) throws IOException {
        if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS) || !Files.isReadable(folder)) {
            return;
        }
        if (StoreLayout.isStore(folder)) {
            found.add(folder);
        }
        try (DirectoryStream<Path> children = Files.newDirectoryStream(folder)) {
            for (Path each : children) {
                findStores(each, found);
            }
        }
    }

    /** Returns false after an interrupted restore too, which has kept the store already. */
    private static boolean hasStore(Folder target) throws IOException {
        return !dataFiles(target).isEmpty() && new UnfinishedRestore(target).note() == null;
    }

    private static long end(Folder target) throws IOException {
        return hasStore(target) ? StoreView.of(target, null).durable() : 0;
    }

    /**
     * Returns whether a store, apart from later restarts, equals the restored backup, or is the result of a restore to
     * an earlier moment.
     */
    private boolean losesNothing(Folder target, @Nullable History next, @Nullable Folder files) throws IOException {
        if (next == null) {
            return false;
        }
        History own = History.of(target);
        if (!own.branches().isEmpty() && start(own) <= next.sharedWith(own) && endsAt(target, start(own))) {
            return true;
        }
        return files != null && endsAt(target, start(next)) && areEqual(StoreFiles.until(target, start(next)), files);
    }

    private static long start(History history) {
        return history.branches().getLast().position();
    }

    private boolean endsAt(Folder store, long position) {
        StoreView view = StoreView.of(store, arguments.keys());
        try {
            return view.flaw() == null
                    && view.first() <= position
                    && position <= view.durable()
                    && view.snapshots().stream().allMatch(each -> each.position() <= position)
                    && !new DurableCopyAudit().hasChangesAfter(position, store, arguments.keys());
        } catch (CannotException | StoreException lacksAKey) {
            return false;
        }
    }

    private static boolean areEqual(Folder one, Folder other) throws IOException {
        if (!dataFiles(one).equals(dataFiles(other))) {
            return false;
        }
        ByteBuffer here = ByteBuffer.allocate(CHUNK);
        ByteBuffer there = ByteBuffer.allocate(CHUNK);
        for (String each : dataFiles(one)) {
            try (DataFile first = one.open(each);
                    DataFile second = other.open(each)) {
                for (long at = 0; at < first.size(); at += CHUNK) {
                    if (first.read(at, here.clear()) != second.read(at, there.clear())
                            || !here.flip().equals(there.flip())) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    private static List<String> dataFiles(Folder folder) throws IOException {
        return folder.list().stream().filter(StoreLayout::isData).sorted().toList();
    }

    /** Backs up the store at the destination, and describes it if it is an intact state of the source. */
    private @Nullable CopyInfo keepStore(Folder target, String source, List<JournalCopy> atSite) throws IOException {
        JournalCopy own = new SourceCopies(backups, source).inFolder(target);
        CopyInfo info = own != null && own.asOf().equals(Instant.MAX) ? own.info() : null;
        boolean continues = info != null && !SourceCopies.isBehind(info, Archive.detailsOf(backups, source), atSite);
        // A copy is kept too, because one that was restored without --continue may be in production by now.
        boolean isCopy =
                !StoreLayout.copyId(target).isEmpty() && !new SourceCopies(backups, source).isOriginalIn(target);
        String advice =
                isCopy ? "If it is only a test copy, add --discard, which writes nothing to the repository. " : "";
        try {
            keep(
                    target,
                    "The replaced store of " + Texts.plain("" + target),
                    advice,
                    writer -> writer.backUpReplaced(target, continues ? source : null, null));
        } catch (CannotException | StoreException | UncheckedIOException e) {
            throw new CannotException(
                    "Nothing was restored, because the store in " + target + " cannot be backed up first. " + advice
                            + e.getMessage() + (isCopy ? "" : " To replace it for good, add --discard."));
        }
        return info;
    }

    /** Returns whether a copy has records that both the restored store and the replaced one lack. */
    private static boolean isAbandoned(CopyInfo copy, History next, @Nullable CopyInfo own) {
        return !copy.leadsTo(next) && (own == null || own.reachIn(copy.history()) < copy.lastRecord());
    }

    private void keepShipped(Folder target, @Nullable String source, JournalCopy state, History next)
            throws IOException {
        reportAbandoned(
                target,
                "The state at the site",
                state.info(),
                next,
                "ship.grace has passed or an object is erased",
                writer -> writer.backUpReplaced(state.files(), source, state.info()));
    }

    /** After a lost disk, the newest backup is the only copy of the calls after the restored moment. */
    private void keepNewestBackup(Folder target, String source, History next, @Nullable CopyInfo own)
            throws IOException {
        Details newest = Archive.detailsOf(backups, source).stream()
                .filter(each -> !each.backup().isOfReplacedStore())
                .reduce((one, later) -> later)
                .orElse(null);
        if (newest != null && newest.backup().name().isEmpty() && isAbandoned(newest.info(), next, own)) {
            reportAbandoned(
                    target,
                    "The newest backup",
                    newest.info(),
                    next,
                    "retention deletes it",
                    writer -> writer.name(newest.backup(), "former-store"));
        }
    }

    /** Reports abandoned records, and keeps them if possible. The restore itself does not delete them. */
    private void reportAbandoned(
            Folder target,
            String copy,
            CopyInfo info,
            History next,
            String expiry,
            Function<BackupRepository, Backup> backup)
            throws IOException {
        report.accept(copy + " has the records from position " + (info.reachIn(next) + 1) + " to " + info.lastRecord()
                + ", which the restored store abandons.");
        String limit = "They stay there only until " + expiry + ".";
        if (!keeps) {
            report.accept(limit);
        } else if (backups.details().stream()
                .noneMatch(
                        each -> each.backup().isOfReplacedStore() && each.info().equals(info))) {
            try {
                keep(target, copy, "", backup);
            } catch (CannotException | StoreException | UncheckedIOException e) {
                report.accept(limit + " " + Texts.plain("" + e.getMessage()));
            }
        }
    }

    private void keep(Folder target, String subject, String advice, Function<BackupRepository, Backup> backup)
            throws IOException {
        if (!keeps) {
            return;
        }
        BackupTarget place = writableFor(target);
        try (BackupRepository writer = arguments.extend(place)) {
            long number = backup.apply(writer).number();
            kept.add(number);
            report.accept(subject + " is kept as backup " + number + " in " + place + ". " + advice
                    + "Restore it with --backup " + number + ", or delete it with reknit forget.");
        }
    }

    /** Shipped backups are read-only, so a restore from a site uses the folder that the store was backed up to. */
    private BackupTarget writableFor(Folder target) throws IOException {
        String known = KnownCopies.of(target).repository();
        return RepositoryArguments.hasRepository(repository) || !KnownCopies.isFolder(known)
                ? repository
                : new BackupTarget(known, null);
    }
}
