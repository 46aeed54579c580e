package dev.reknit.cli.repair;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.inspect.Checkpoint;
import dev.reknit.cli.inspect.Findings;
import dev.reknit.cli.inspect.PointInTime;
import dev.reknit.cli.inspect.SavedRuns;
import dev.reknit.cli.inspect.StoreInventory;
import dev.reknit.cli.location.Scratch;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.render.WorkProgress;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.durable.backup.StoreRestore;
import dev.reknit.runtime.durable.history.Moment;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreCopy;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.internal.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Restores a store of durable objects, or one of its objects, and verifies the result.
 *
 * @param backup the backup to restore; for a point-in-time restore, the newest one
 * @param at the point in time; null for the state in the backup
 * @param object selects the object; null for the whole store
 */
public record StoreRestoration(
        StoreRestore restore,
        Backup backup,
        @Nullable PointInTime at,
        @Nullable Predicate<Identity> object,
        @Nullable KeyProvider keys) {

    /**
     * The result of a restore.
     *
     * @param objects the restored objects; empty if the whole store was restored
     * @param warnings descriptions of changes that may be missing
     * @param lastCall the time of the newest call in the log, after a point-in-time restore of the whole store
     * @param pausesRuns whether the store is known to have workflow runs that wait for an operator
     */
    public record Done(
            long position,
            List<String> objects,
            List<String> warnings,
            @Nullable Instant lastCall,
            boolean pausesRuns) {}

    /** Restores into a temporary copy of the destination. */
    public Done rehearse(StoreLocation place, boolean replace, WorkProgress progress, Consumer<String> changes)
            throws IOException {
        List<Done> done = new ArrayList<>();
        Scratch.with(scratch -> {
            boolean exists = replace && place.isStore();
            try (Folder from = exists && (object != null || at != null) ? place.pin() : null) {
                if (from != null && object == null) {
                    restore.insteadOf(from);
                } else if (from != null) {
                    try (Folder to = DiskFolder.open(scratch)) {
                        StoreCopy.make(from, to);
                        History.of(from).saveIn(to);
                    }
                }
                done.add(run(new StoreLocation(scratch), progress));
            }
            changes.accept(
                    !exists
                            ? "create a store in " + place
                            : (object == null ? "replace the store in " : "replace these objects in ") + place);
        });
        return done.get(0);
    }

    private @Nullable Instant lastCall(Folder folder) {
        LongAccumulator millis = new LongAccumulator(Math::max, 0);
        try (StoreView store = StoreView.of(folder, keys)) {
            store.read(store.first(), JournalRecord.reader(record -> millis.accumulate(record.millis())));
        }
        return millis.get() == 0 ? null : Instant.ofEpochMilli(millis.get());
    }

    public Done run(StoreLocation place, WorkProgress progress) throws IOException {
        List<String> warnings = new ArrayList<>();
        try (Folder folder = progress.of(place.create())) {
            progress.announce("Checking the backup");
            List<Identity> objects = put(folder);
            Findings found = Findings.of(folder, keys);
            if (found.isDamaged()) {
                throw new CannotException("The restored store is damaged: "
                        + found.damage().get(0) + ". Try an earlier backup; to list them, run: reknit backups");
            }
            restore.uncertain()
                    .forEach(
                            each -> warnings.add(
                                    "A checkpoint of " + Texts.object(each)
                                            + " is in no backup: its journaled calls are there, other changes since the backup before may not be."));
            Instant reached = restore.reachedOnly();
            if (reached != null) {
                warnings.add("The moment was not reached: calls from " + Checkpoint.text(reached)
                        + " on may be missing. Back up the store first, or name its site with --site.");
            }
            if (restore.isAffectedByDeletion()) {
                warnings.add(
                        "An object was deleted near that moment, which erased its records: it may be absent, outdated or back.");
            }
            if (found.unknown() != null) {
                warnings.add("The checksums are right, but the objects were not checked. " + found.unknown());
            }
            return new Done(
                    found.verification().last(),
                    objects.stream().map(Texts::object).toList(),
                    warnings,
                    at != null && object == null && found.unknown() == null ? lastCall(folder) : null,
                    found.unknown() == null && pausesRuns(folder, place));
        }
    }

    private boolean pausesRuns(Folder folder, StoreLocation place) {
        try (StoreView store = StoreView.of(folder, keys)) {
            return new SavedRuns(store, StoreInventory.of(store), place).isPaused();
        } catch (CannotException runsAreUnreadable) {
            return false;
        }
    }

    private List<Identity> put(Folder folder) {
        Moment moment = at == null ? Moment.of(backup) : new Moment(at.end(), at.position());
        if (object != null) {
            return restore.one(object, moment, folder);
        }
        long _ = at == null ? restore.all(backup, folder) : restore.all(moment, folder);
        return List.of();
    }

    /** Rejects a target that is in use. A folder that holds anything other than a store is never emptied. */
    public static void checkIsFree(@Nullable Path folder, boolean replace) throws IOException {
        if (folder == null || !Files.exists(folder)) {
            return;
        }
        boolean isStore = new StoreLocation(folder).isStore();
        try (var files = Files.list(folder)) {
            if (files.anyMatch(each -> isStore
                            || !(each.endsWith(StoreLayout.LOST_AND_FOUND)
                                    || StoreLayout.isOwn("" + each.getFileName())))
                    && !(isStore && replace)) {
                throw new CannotException("There is something in " + folder + ". Name a new or empty folder"
                        + (isStore ? ", or give --replace." : "."));
            }
        }
    }
}
