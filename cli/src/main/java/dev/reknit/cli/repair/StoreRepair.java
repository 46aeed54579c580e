package dev.reknit.cli.repair;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.location.Scratch;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.UnfinishedRestore;
import dev.reknit.runtime.store.internal.StagedFolder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Chooses how to repair a store. It stages each {@link RepairAttempt} in the following order, and chooses the first
 * attempt that loses nothing, or else the attempt that loses least:
 *
 * <ol>
 *   <li>Keep the store's own packs, and add the files and records that are intact in its copies.
 *   <li>Use only the packs that precede the damaged pack, if the journal still reaches back to them.
 *   <li>Restore each complete copy, newest first, and apply the journal up to the store's last record.
 * </ol>
 */
public final class StoreRepair {
    private final Folder store;
    private final GoodCopies copies;
    private final @Nullable KeyProvider keys;
    private final boolean discardsOlder;

    /**
     * Creates a repair. Unless {@code discardsOlder} is true, the objects of a lost block continue from their older
     * states.
     */
    public StoreRepair(Folder store, GoodCopies copies, @Nullable KeyProvider keys, boolean discardsOlder) {
        this.store = store;
        this.copies = copies;
        this.keys = keys;
        this.discardsOlder = discardsOlder;
    }

    /** Plans the repair in a temporary folder. The result cannot be committed. */
    public RepairPlan preview() throws IOException {
        List<RepairPlan> plan = new ArrayList<>();
        Scratch.with(scratch -> {
            try (Folder staging = DiskFolder.open(scratch)) {
                plan.add(stage(staging));
            }
        });
        return plan.get(0);
    }

    /**
     * Plans the repair, and stages its changes in a folder. The plan can be committed only if that folder is the
     * store's own folder.
     */
    public RepairPlan stage(Folder staging) throws IOException {
        if (new UnfinishedRestore(store).note() != null) {
            throw new CannotException("A restore or repair of " + store + " was interrupted. Run it again first.");
        }
        try {
            return choose(staging);
        } catch (CannotException noKeys) {
            StagedFolder.deleteStaged(staging);
            throw new CannotException("Nothing was changed. " + noKeys.getMessage());
        } catch (IOException | RuntimeException e) {
            StagedFolder.deleteStaged(staging);
            throw e;
        }
    }

    private RepairPlan choose(Folder staging) throws IOException {
        RepairPlan best = attempt(staging).withOwnPacks();
        List<Rollback> rollbacks = new ArrayList<>(List.<Rollback>of(RepairAttempt::withEarlierPacks));
        copies.all().stream()
                .filter(GoodCopies.Copy::isComplete)
                .forEach(each -> rollbacks.add(attempt -> attempt.withPacksOf(each)));
        Rollback chosen = RepairAttempt::withOwnPacks;
        for (Rollback each : rollbacks) {
            if (best.isLossless()) {
                return best;
            }
            RepairPlan plan = tryRollback(each, staging);
            if (plan != null && plan.weight() < best.weight()) {
                best = plan;
                chosen = each;
            }
        }
        // Stage the best attempt again, because each attempt has replaced the staged files of the previous attempt.
        return best.isLossless() ? best : Objects.requireNonNull(chosen.run(attempt(staging)));
    }

    private @Nullable RepairPlan tryRollback(Rollback rollback, Folder staging) throws IOException {
        try {
            return rollback.run(attempt(staging));
        } catch (StoreCorruptException copyDoesNotFit) {
            return null;
        }
    }

    private RepairAttempt attempt(Folder staging) throws IOException {
        return new RepairAttempt(new StagedFolder(store, staging), copies.all(), keys, discardsOlder);
    }

    private interface Rollback {
        @Nullable
        RepairPlan run(RepairAttempt attempt) throws IOException;
    }
}
