package dev.reknit.cli.repair;

import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.durable.format.PackSalvage;
import dev.reknit.runtime.durable.format.StoreIndex;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Repair;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Snapshots;
import dev.reknit.runtime.store.Verification;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The step of {@code reknit repair} that salvages damaged packs, before any file is discarded. */
public final class PackRepair {
    private static final int MOST_NAMED = 100;

    private final PackSalvage salvage;
    private final List<String> losses = new ArrayList<>();
    private final Set<String> discarded = new TreeSet<>();
    private long uncertain;

    public PackRepair(StoreIndex index, boolean keepsOlder) {
        salvage = new PackSalvage(index, keepsOlder);
        salvage.lostRanges().forEach(each -> losses.add(Texts.plain(each)));
        if (losses.isEmpty()) {
            return;
        }
        salvage.replaced().forEach(each -> discarded.add(Snapshot.file(each.number())));
        List<String> named = new ArrayList<>();
        salvage.forEachUncertain(identity -> {
            if (uncertain++ < MOST_NAMED) {
                named.add(Texts.object(identity));
            }
            if (!keepsOlder) {
                index.files().of(identity).forEach(each -> discarded.add(Snapshot.file(each.number())));
            }
        });
        if (uncertain > 0) {
            losses.add("the remaining data of " + uncertain + (uncertain == 1 ? " object" : " objects")
                    + " may be outdated or precede a removal, and is "
                    + (keepsOlder ? "kept: " : "discarded unless you pass --keep-older: ")
                    + String.join(", ", named) + (uncertain > MOST_NAMED ? ", ..." : ""));
        }
    }

    public List<String> losses() {
        return losses;
    }

    /** Plans the whole repair. The new pack determines how much of a damaged journal is needed. */
    public Repair.Plan plan(Folder folder, Verification found) {
        List<Snapshot> intact = new ArrayList<>(found.snapshots());
        intact.add(new Snapshot(0, salvage.position(), Instant.EPOCH, 0));
        Repair.Plan rest = Repair.plan(folder, new Verification(found.first(), found.last(), intact, found.flaws()));
        return new Repair.Plan(
                rest.first(),
                rest.last(),
                Stream.concat(discarded.stream(), rest.files().stream())
                        .distinct()
                        .toList());
    }

    /** Writes the new pack, and then repairs the rest. */
    public Repair.Report run(Folder folder, FolderStoreSettings settings) {
        Snapshot unused = Snapshots.open(folder, settings).write(salvage.position(), salvage::write);
        return Repair.of(folder, discarded);
    }
}
