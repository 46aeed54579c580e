package dev.reknit.cli.copy;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.inspect.Findings;
import dev.reknit.cli.inspect.StoreInventory;
import dev.reknit.cli.inspect.StoredObject;
import dev.reknit.cli.location.Scratch;
import dev.reknit.cli.location.StoreArguments;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.cli.render.WorkProgress;
import dev.reknit.runtime.durable.history.WholeObject;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.StoreCopy;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import dev.reknit.runtime.store.internal.History;
import dev.reknit.runtime.store.internal.SharedStoreLocator;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies one store. The target becomes usable in one last step, after it has been read back and verified. So a copy
 * that has crashed can be repeated: it starts over, or finds the finished copy. The source is only read.
 *
 * @param keys null if none were given
 * @param isMove whether the copy replaces the source, which must then be out of use
 */
public record Copier(
        StoreLocation source,
        StoreLocation target,
        @Nullable KeyProvider keys,
        boolean isMove,
        WorkProgress progress) {
    /**
     * A finished copy.
     *
     * @param isNew false if the target already had this copy
     * @param files the verification of its files; null for a shared store
     * @param inventory its contents; null if the files of the source were copied
     */
    public record Result(
            boolean isNew,
            @Nullable Findings files,
            @Nullable Inventory inventory) {}

    /** Makes the copy. It is a shared store if {@code shared} is true, or if the target is one already. */
    public Result copy(boolean shared) throws IOException {
        Path from = source.pathIfAny();
        Path to = target.pathIfAny();
        if (shared && (to != null || target.sharedObject() != null)) {
            throw new CannotException(target + " cannot be a shared store. With --shared, name a database URL, followed"
                    + " by #NAME unless the store is named default.");
        }
        if (source.text().equals(target.text())
                || (from != null
                        && to != null
                        && Files.exists(from)
                        && Files.exists(to)
                        && Files.isSameFile(from, to))) {
            throw UnsharedTarget.notFree(target);
        }
        if (source.isShared()) {
            checkUnused();
            try (SharedStoreLocator.Transaction transaction = source.readShared()) {
                return convert(new StoreContents.Shared(source, transaction, keys), shared || target.isShared());
            }
        }
        try (Folder files = source.openToRead()) {
            checkUnused();
            if (!shared && !target.isShared()) {
                return copyFiles(files);
            }
            if (from == null) {
                return convertThroughDisk(files);
            }
        }
        try (Folder files = source.pin()) {
            return convert(new StoreContents.Unshared(source, files, keys), true);
        }
    }

    /** Converts a temporary copy of an unshared database store, whose files may change while they are read. */
    private Result convertThroughDisk(Folder from) throws IOException {
        List<Result> result = new ArrayList<>(1);
        Scratch.with(path -> {
            try (Folder files = DiskFolder.open(path)) {
                StoreCopy.make(from, progress.of(files));
                setResumesRuns(files, resumesRuns(from));
                Folder named = new ForwardingFolder(files) {
                    @Override
                    public String toString() {
                        return from.toString();
                    }
                };
                result.add(convert(new StoreContents.Unshared(source, named, keys), true));
            }
        });
        return result.get(0);
    }

    private void checkUnused() throws IOException {
        String user = isMove ? source.user() : null;
        if (user != null) {
            throw new CannotException("Nothing was moved: " + source + " is in use by " + user + ". Stop the"
                    + " application first, or leave out --move to copy the calls that it has acknowledged so far.");
        }
    }

    private Result copyFiles(Folder from) throws IOException {
        Member object = target.sharedObject();
        if (object != null) {
            checkHasOnly(from, new Identity(object.name(), object.key()));
        }
        try (UnsharedTarget to = new UnsharedTarget(target)) {
            if (!to.isFree()) {
                if (StoreLayout.id(from) != StoreLayout.id(to.existing())) {
                    throw UnsharedTarget.notFree(target);
                }
                recognize(
                        new StoreContents.Unshared(source, from, keys),
                        new StoreContents.Unshared(target, to.existing(), keys));
                return new Result(false, Findings.of(to.existing(), keys), null);
            }
            Instant begun = Instant.ofEpochMilli(System.currentTimeMillis());
            Folder files = to.begin();
            Folder counted = progress.of(files);
            StoreCopy.make(from, counted);
            Findings found = Findings.of(counted, keys);
            if (found.isDamaged()) {
                throw StoreContents.damaged(source, found.damage().get(0));
            }
            History.of(from)
                    .branch(History.Cause.COPY, found.verification().last(), begun)
                    .saveIn(files);
            setResumesRuns(files, isMove && resumesRuns(from));
            checkUnused();
            to.finish();
            return new Result(true, found, null);
        }
    }

    /** Rejects files that the application could not read as those of one object of a shared store. */
    private void checkHasOnly(Folder files, Identity object) {
        StoreInventory storeInventory = StoreInventory.of(StoreArguments.view(ForwardingFolder.borrow(files), keys));
        if (!storeInventory.packs().all().isEmpty()
                || !storeInventory
                        .all()
                        .limit(2)
                        .map(StoredObject::identity)
                        .toList()
                        .equals(List.of(object))) {
            throw wholeStoreAsObject();
        }
    }

    private CannotException wholeStoreAsObject() {
        return new CannotException("Nothing was copied: " + target + " is one object of a shared store, and " + source
                + " is not a copy of that object. To copy all objects, name only the store after the #.");
    }

    private Result convert(StoreContents from, boolean toShared) throws IOException {
        if (target.sharedObject() != null) {
            throw wholeStoreAsObject();
        }
        FolderStoreSettings settings = keys != null && from.isEncrypted()
                ? FolderStoreSettings.DEFAULTS.withKeys(keys)
                : FolderStoreSettings.DEFAULTS;
        return toShared ? toShared(from, settings) : toUnshared(from, settings);
    }

    private Result toShared(StoreContents from, FolderStoreSettings settings) throws IOException {
        try (SharedStoreLocator.Transaction transaction = target.writeShared()) {
            if (transaction == null) {
                throw UnsharedTarget.notFree(target);
            }
            StoreContents.Shared copy = new StoreContents.Shared(target, transaction, keys);
            if (!transaction.objects().isEmpty()
                    || !Inventory.of(copy, () -> {}).isEmpty()) {
                return new Result(false, null, recognize(from, copy));
            }
            Inventory expected = new Inventory();
            copyObjects(
                    from,
                    expected,
                    each -> transaction.add(
                            each.identity().member(), new PreparedObject(each, settings), each.mayHaveMessages()));
            from.copyRunsTo(new Both(expected, copy.runs(settings.keys()), () -> pauses(expected)));
            Inventory found = verify(expected, copy);
            transaction.commit();
            return new Result(true, null, found);
        }
    }

    private Result toUnshared(StoreContents from, FolderStoreSettings settings) throws IOException {
        try (UnsharedTarget to = new UnsharedTarget(target)) {
            if (!to.isFree()) {
                Inventory found = recognize(from, new StoreContents.Unshared(target, to.existing(), keys));
                return new Result(false, Findings.of(to.existing(), keys), found);
            }
            Folder files = to.begin();
            Inventory expected = new Inventory();
            try (UnsharedWriter writer = new UnsharedWriter(files, settings)) {
                copyObjects(from, expected, writer::add);
                writer.writeRuns(runs -> from.copyRunsTo(new Both(expected, runs, expected::isPaused)));
            }
            StoreLayout.setCopyId(files, ""); // The journal is new, so the store is an original.
            setResumesRuns(files, isMove);
            Inventory found = verify(expected, new StoreContents.Unshared(target, files, keys));
            Findings checked = Findings.of(files, keys);
            to.finish();
            return new Result(true, checked, found);
        }
    }

    private void copyObjects(StoreContents from, Inventory expected, Consumer<WholeObject> to) {
        Runnable copied = progress.counting("copied", 0);
        from.forEachObject(each -> {
            expected.add(each);
            to.accept(each);
            copied.run();
        });
    }

    /** Returns whether the next start resumes the unfinished workflow runs, instead of pausing them. */
    private static boolean resumesRuns(Folder files) throws IOException {
        return files.list().contains(StoreLayout.WORKFLOWS);
    }

    private static void setResumesRuns(Folder files, boolean resumes) throws IOException {
        boolean exists = resumesRuns(files);
        if (resumes && !exists) {
            try (DataFile marker = files.create(StoreLayout.WORKFLOWS)) {
                marker.force();
            }
        } else if (!resumes && exists) {
            files.delete(StoreLayout.WORKFLOWS);
        }
    }

    /** Returns whether the runs of the copy are paused. Unless the store moves, the source may execute them too. */
    private boolean pauses(Inventory ofSource) {
        return ofSource.isPaused() || (!isMove && ofSource.unfinishedRuns() > 0);
    }

    private Inventory verify(Inventory expected, StoreContents copy) throws IOException {
        Inventory found = Inventory.of(copy, progress.counting("verified", expected.objects()));
        if (!found.hasSameData(expected)) {
            throw new CannotException("Nothing was copied: the data that was read back from " + target
                    + " differs from the data that was written. Check its disk or database, and try again.");
        }
        checkUnused();
        return found;
    }

    /** Returns the contents of a target that already has this copy; rejects any other target. */
    private Inventory recognize(StoreContents from, StoreContents existing) {
        try {
            Inventory found = Inventory.of(existing, progress.counting("found in the target", 0));
            Inventory expected = Inventory.of(from, progress.counting("compared", found.objects()));
            if (found.hasSameData(expected) && (found.unfinishedRuns() == 0 || found.isPaused() == pauses(expected))) {
                return found;
            }
        } catch (CannotException | StoreException unreadable) {
            // A store that cannot be compared does not count as a copy.
        }
        throw UnsharedTarget.notFree(target);
    }

    /** Passes the runs of the source to its inventory and to the copy. */
    private record Both(Inventory inventory, RunStore.Sink copy, BooleanSupplier pauses) implements RunStore.Sink {
        @Override
        public void add(StoredRun run, List<StoredRecord> history) {
            inventory.add(run, history);
            copy.add(run, history);
        }

        @Override
        public void add(RunStore.Message message) {
            inventory.add(message);
            copy.add(message);
        }

        @Override
        public void finish(boolean paused) {
            inventory.finish(paused);
            copy.finish(pauses.getAsBoolean());
        }
    }
}
