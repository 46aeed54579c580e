package dev.reknit.cli.repair;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.location.RepositoryArguments;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.backup.BackupTarget;
import dev.reknit.runtime.shipping.Standby;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.Repair;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.internal.CopyInfo;
import dev.reknit.runtime.store.internal.History;
import dev.reknit.runtime.store.internal.JournalCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The copies of a store in a repository or at a site, which are found by the store's id, wherever its folder is now. A
 * copy is used only if all its data belongs to the store's {@link History}.
 */
public final class GoodCopies implements AutoCloseable {
    /**
     * The maximum number of complete copies to use. Older backups share most chunks with the newest ones, and rarely
     * contain additional data.
     */
    private static final int MAX_COMPLETE = 3;

    private final List<Copy> copies = new ArrayList<>();
    private @Nullable BackupRepository repository;
    private @Nullable Standby site;

    /**
     * One copy of the store.
     *
     * @param backup the number of the backup; 0 for the shipped store
     * @param isComplete false for a backup of a store that was already damaged
     * @param isCertain false if the copy may belong to a clone, or to an abandoned history that has no id. Such a
     *     copy has different data under the same file names, which can be detected only where the journals overlap
     */
    record Copy(long backup, Folder files, boolean isComplete, boolean isCertain) {
        @Override
        public String toString() {
            return backup == 0 ? "the shipped store" : "backup " + backup;
        }
    }

    private GoodCopies() {}

    /** Opens the copies of a store; there are none if the target is null. */
    public static GoodCopies open(@Nullable BackupTarget target, Folder store, @Nullable KeyProvider keys)
            throws IOException {
        GoodCopies found = new GoodCopies();
        try {
            if (target != null) {
                found.addAll(target, store, keys);
            }
            return found;
        } catch (IOException | RuntimeException e) {
            found.close();
            throw e;
        }
    }

    private void addAll(BackupTarget target, Folder store, @Nullable KeyProvider keys) throws IOException {
        site = target.site();
        for (JournalCopy each : site == null ? List.<JournalCopy>of() : site.histories()) {
            if (copies.isEmpty() && mayLeadTo(each.info(), store)) {
                add(new Copy(0, each.files(), true, hasKnownHistory(each.info(), store)), store);
            }
        }
        try {
            repository = RepositoryArguments.openToRead(target, keys);
            addBackups(repository, store);
        } catch (CannotException | StoreException noBackups) {
            if (copies.isEmpty()) {
                throw noBackups;
            }
        }
        if (copies.isEmpty()) {
            throw new CannotException("There is no copy of the store in " + Texts.plain(store.toString()) + " in "
                    + target + ": none has its id and its history. To list the backups, run: reknit backups "
                    + Texts.argument(target.toString()));
        }
    }

    private void addBackups(BackupRepository backups, Folder store) throws IOException {
        List<BackupRepository.Details> all = new ArrayList<>(candidates(backups, store));
        Set<String> own = ownSources(backups, all, store);
        // All copies must share the history of the first copy, so the store's own backups are tried before those of a
        // clone.
        all.sort(Comparator.comparing(each -> own.contains(each.backup().source())));
        for (int i = all.size() - 1;
                i >= 0 && copies.stream().filter(Copy::isComplete).count() < MAX_COMPLETE;
                i--) {
            Backup backup = all.get(i).backup();
            if (!mayLeadTo(all.get(i).info(), store)) {
                continue;
            }
            boolean isCertain =
                    own.contains(backup.source()) && hasKnownHistory(all.get(i).info(), store);
            try {
                BackupRepository.StoreState state = backups.findStore(backup.source(), backup::equals, backup::equals);
                if (state != null) {
                    add(new Copy(backup.number(), state.files(), !backup.hasDamagedStore(), isCertain), store);
                }
            } catch (StoreException damaged) {
                // Skip this unreadable backup; an older backup may still be readable.
            }
        }
    }

    private static boolean mayLeadTo(CopyInfo copy, Folder store) throws IOException {
        return History.isUnknown(store) || copy.leadsTo(History.of(store));
    }

    /** Returns whether no restore without an id can lie between a copy and the store. */
    private static boolean hasKnownHistory(CopyInfo copy, Folder store) throws IOException {
        return !History.isUnknown(store)
                && (copy.isRecorded() || History.of(store).equals(History.ORIGINAL));
    }

    /** Returns the sources that are the store itself rather than its clones; empty if that is unknown. */
    private static Set<String> ownSources(BackupRepository backups, List<BackupRepository.Details> all, Folder store) {
        Set<String> sources = sources(all.stream());
        if (sources.size() <= 1) {
            return sources;
        }
        String own = backups.sourceOf(store);
        return sources.contains(own)
                ? Set.of(own)
                : sources(all.stream().filter(each -> each.path().equals(store.toString())));
    }

    private static Set<String> sources(Stream<BackupRepository.Details> backups) {
        return backups.map(each -> each.backup().source()).collect(Collectors.toSet());
    }

    /**
     * Returns the backups that may belong to a store, selected by the store's id. A store without any readable segment
     * has no id. Its backups are then selected by its path, unless the repository contains only one store.
     */
    private static List<BackupRepository.Details> candidates(BackupRepository backups, Folder store)
            throws IOException {
        long id = Repair.id(store);
        // A backup that was made after the whole journal was lost has no store id, and counts as a separate source.
        List<BackupRepository.Details> all = backups.details().stream()
                .filter(each -> each.backup().isStore() && !each.backup().isOfReplacedStore())
                .filter(each -> each.storeId() != 0 || !each.backup().hasDamagedStore())
                .toList();
        if (id != 0) {
            return all.stream()
                    .filter(each -> each.storeId() == id || each.storeId() == 0)
                    .toList();
        }
        List<BackupRepository.Details> here = all.stream()
                .filter(each -> each.path().equals(store.toString()))
                .toList();
        List<BackupRepository.Details> likely = here.isEmpty() ? all : here;
        return sources(likely.stream()).size() == 1 ? likely : List.of();
    }

    private void add(Copy copy, Folder store) throws IOException {
        boolean isUsable = false;
        try {
            isUsable = Repair.id(copy.files) != 0
                    && Repair.haveSameHistory(store, copy.files)
                    && (copies.isEmpty() || Repair.haveSameHistory(copies.getLast().files, copy.files));
        } finally {
            if (isUsable) {
                copies.add(new Copy(copy.backup, copy.files, copy.isComplete, copy.isCertain || isProven(copy, store)));
            } else {
                copy.files.close();
            }
        }
    }

    /**
     * Returns whether the records of a copy were compared with the records of the store, or of a copy that certainly
     * belongs to the store.
     */
    private boolean isProven(Copy copy, Folder store) throws IOException {
        Copy previous = copies.isEmpty() ? null : copies.getLast();
        return shareSegment(store, copy.files)
                || (previous != null && previous.isCertain && shareSegment(previous.files, copy.files));
    }

    private static boolean shareSegment(Folder one, Folder other) throws IOException {
        return one.list().stream().filter(StoreLayout::isSegment).anyMatch(Set.copyOf(other.list())::contains);
    }

    /** Returns the copies, newest first, with the store's own copies before those of other sources. */
    List<Copy> all() {
        return copies;
    }

    @Override
    public void close() throws IOException {
        try (BackupRepository backups = repository;
                Standby shipped = site) {
            for (Copy each : copies) {
                each.files.close();
            }
        }
    }

    /** Throws if a folder belongs to a member of a replicated group, since the members repair each other. */
    public static void refuseReplica(@Nullable Path folder) {
        if (folder != null && Files.isRegularFile(folder.resolve("member")) && !new StoreLocation(folder).isStore()) {
            throw new CannotException(
                    folder + " belongs to a member of a replicated group. Start that: it checks its files, and"
                            + " replaces damaged data from the other members.");
        }
    }
}
