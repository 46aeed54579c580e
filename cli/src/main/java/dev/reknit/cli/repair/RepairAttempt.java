package dev.reknit.cli.repair;

import dev.reknit.cli.exit.CannotException;
import dev.reknit.cli.inspect.Findings;
import dev.reknit.cli.location.RepositoryArguments;
import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.durable.backup.LostObjects;
import dev.reknit.runtime.durable.format.CheckpointDirectory;
import dev.reknit.runtime.durable.format.MissingCheckpoint;
import dev.reknit.runtime.durable.format.PackSalvage;
import dev.reknit.runtime.durable.format.StoreIndex;
import dev.reknit.runtime.durable.history.ErasedObjects;
import dev.reknit.runtime.durable.history.ObjectSalvage;
import dev.reknit.runtime.durable.pack.CheckpointHeader;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.Packs;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.shipping.Standby;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.Repair;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Snapshots;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.StoreVerification;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import dev.reknit.runtime.store.internal.History;
import dev.reknit.runtime.store.internal.StagedFolder;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stages one attempt to repair a store. It repairs first the journal, then the snapshots, and finally the objects whose
 * data is still incomplete. Attempts differ in the packs from which the journal continues. An instance can be used only
 * once.
 */
final class RepairAttempt {
    private static final int MAX_NAMED = 100;

    private final StagedFolder folder;
    private final List<GoodCopies.Copy> copies;
    private final @Nullable KeyProvider keys;
    private final boolean discardsOlder;
    private final String site;
    private final Map<Identity, Long> pendingRemovals;

    private final List<String> steps = new ArrayList<>();
    private final List<String> losses = new ArrayList<>();
    private final Map<String, Long> restored = new TreeMap<>();

    /**
     * The ranges of records that were lost through the current damage, as a map from the first to the last position of
     * each range.
     */
    private final NavigableMap<Long, Long> lostRecords = new TreeMap<>();

    private long weight;

    /** Whether some of the lost records are ones that packs replace. */
    private boolean losesMoments;

    /** The last position of the journal, before the repair appends its own records. */
    private long journalEnd;

    /** The position of the packs that the journal continues from, if those are not the store's own; else -1. */
    private long rolledBackTo = -1;

    RepairAttempt(StagedFolder folder, List<GoodCopies.Copy> copies, @Nullable KeyProvider keys, boolean discardsOlder)
            throws IOException {
        this.folder = folder;
        this.copies = copies;
        this.keys = keys;
        this.discardsOlder = discardsOlder;
        this.site = Standby.siteOf(folder);
        this.pendingRemovals = PendingRemovals.take(folder, RepositoryArguments.orNone(keys));
    }

    /** Plans a repair that keeps the store's own packs, and salvages the damaged packs that no copy can replace. */
    RepairPlan withOwnPacks() throws IOException {
        restoreFiles(0);
        StoreIndex index = index();
        if (PackSalvage.isNeeded(index, StoreVerification.of(folder, keys).snapshots())) {
            salvagePacks(index);
        }
        return finish();
    }

    /**
     * Drops the damaged pack and all newer packs. Returns null if the journal does not reach back to the remaining
     * packs.
     */
    @Nullable
    RepairPlan withEarlierPacks() throws IOException {
        restoreFiles(0);
        StoreIndex index = index();
        Set<String> flawed = flawedSnapshots(index);
        String oldest = Stream.concat(
                        index.finder().numbers().stream(),
                        Stream.of(index.finder().missingNewest()))
                .map(Snapshot::file)
                .filter(flawed::contains)
                .min(Comparator.naturalOrder())
                .orElse(null);
        if (oldest == null) {
            return null;
        }
        deletePacks(index, each -> each.compareTo(oldest) >= 0);
        steps.add("the journal replaces " + oldest + " and any newer pack");
        return finishRollback();
    }

    /**
     * Plans a repair that uses the packs and the older files of a copy. Returns null if the journal does not reach back
     * to these packs.
     */
    @Nullable
    RepairPlan withPacksOf(GoodCopies.Copy copy) throws IOException {
        List<String> files = copy.files().list().stream()
                .filter(StoreLayout::isData)
                .sorted()
                .toList();
        String firstSegment =
                files.stream().filter(StoreLayout::isSegment).findFirst().orElseThrow();
        if (!isJoined()) {
            return null;
        }
        restoreFiles(Long.parseLong(firstSegment.substring(0, firstSegment.indexOf('.'))));
        StoreIndex index = index();
        flawedSnapshots(index).forEach(each -> restored.putIfAbsent(each, copy.backup()));
        deletePacks(index, _ -> true);
        deleteDamagedSnapshots();
        Set<String> present = Set.copyOf(folder.list());
        for (String each : files) {
            if (!StoreLayout.isSegment(each) && !present.contains(each)) {
                folder.link(each, copy.files());
            }
        }
        steps.clear();
        reportIfUncertain(copy, "the restored data");
        steps.add(copy + " is restored, and continued by the store's own journal and checkpoints");
        return finishRollback();
    }

    /**
     * Returns whether the journal of any copy extends to the start of the store's journal. This check avoids staging a
     * gap that may be huge.
     */
    private boolean isJoined() {
        long first = StoreView.of(folder, keys).first();
        return copies.stream().anyMatch(each -> StoreView.of(each.files(), keys).durable() + 1 >= first);
    }

    private void restoreFiles(long journalFrom) throws IOException {
        for (Flaw each : StoreVerification.of(folder, keys).flaws()) {
            if (!StoreLayout.isSegment(each.file()) && StoreLayout.isData(each.file())) {
                Repair.correctHeader(folder, each.file());
                if (StoreLayout.verify(folder, each.file()) == null && each.offset() == 0) {
                    steps.add("the header of " + each.file() + " is corrected by its checksum");
                }
            }
        }
        repairJournal(journalFrom);
        // Repeat, because a restored file may build on another file that is missing too.
        Set<String> tried = new HashSet<>();
        for (boolean isChanged = !copies.isEmpty(); isChanged; ) {
            isChanged = false;
            StoreIndex index = index();
            for (String each : flawedSnapshots(index)) {
                isChanged |= tried.add(each) && restoreSnapshot(each, index);
            }
        }
    }

    private void repairJournal(long from) throws IOException {
        Repair.Journal journal = Repair.journal(
                folder, copies.stream().map(GoodCopies.Copy::files).toList(), from, keys);
        journalEnd = journal.last();
        lostRecords.putAll(journal.lost());
        for (String each : journal.files()) {
            GoodCopies.Copy copy = copyWith(each);
            if (copy != null) {
                restored.put(each, copy.backup());
                reportIfUncertain(copy, each);
            }
            steps.add(each + " is rewritten with its intact records" + (copy == null ? "" : ", and those in " + copy));
        }
        if (!journal.isEndKnown()) {

            lose(
                    1,
                    "the end of the journal is missing: any calls and removals after position " + journal.last()
                            + " are lost");
        }
    }

    private GoodCopies.@Nullable Copy copyWith(String file) throws IOException {
        for (GoodCopies.Copy each : copies) {
            if (each.files().list().contains(file)) {
                return each;
            }
        }
        return null;
    }

    private Set<String> flawedSnapshots(StoreIndex index) {
        return Stream.of(
                        StoreVerification.of(folder, keys).flaws(),
                        index.finder().missing(),
                        index.finder().lostBlocks(),
                        index.missingCheckpoints().stream()
                                .map(MissingCheckpoint::flaw)
                                .toList())
                .flatMap(List::stream)
                .map(Flaw::file)
                .filter(each -> !StoreLayout.isSegment(each))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean restoreSnapshot(String name, StoreIndex index) throws IOException {
        Identity owner = index.missingCheckpoints().stream()
                .filter(each -> each.flaw().file().equals(name))
                .map(MissingCheckpoint::owner)
                .findFirst()
                .orElse(null);
        boolean isPlaceholder = index.finder().lostBlocks().stream()
                .anyMatch(each -> each.file().equals(name));
        for (GoodCopies.Copy each : copies) {
            if (!isPlaceholder
                    && Repair.hasSameSnapshot(folder, each.files(), name)
                    && isExpected(owner, viewOf(each.files(), name), index)) {
                // Report the copy as uncertain only if the store has lost the snapshot's header. Otherwise that header
                // has been compared with the header in the copy.
                if (index.store().snapshots().stream()
                        .noneMatch(own -> Snapshot.file(own.number()).equals(name))) {
                    reportIfUncertain(each, owner == null ? name : name + " of " + Texts.object(owner));
                }
                folder.link(name, each.files());
                restored.put(name, each.backup());
                steps.add(name + " is intact in " + each);
                return true;
            }
        }
        return false;
    }

    private StoreView viewOf(Folder copy, String name) {
        Folder alone = new ForwardingFolder(copy) {
            @Override
            public List<String> list() {
                return List.of(name);
            }
        };
        return StoreView.of(alone, RepositoryArguments.orNone(keys));
    }

    /**
     * Returns whether a snapshot in a copy is the snapshot that the store's journal expects. The file name is not
     * sufficient, because the number of a deleted snapshot may be used again.
     */
    private static boolean isExpected(@Nullable Identity owner, StoreView alone, StoreIndex index) {
        Snapshot snapshot = alone.snapshots().get(0);
        if (owner == null) {
            return snapshot.number() != index.finder().missingNewest()
                    || snapshot.position() == index.finder().announcedPosition();
        }
        CheckpointDirectory.Entry entry = index.directory().find(owner);
        boolean[] matches = {false};
        alone.readHead(
                snapshot,
                (number, type, data) -> matches[0] =
                        type == CheckpointHeader.TYPE && isCheckpointOf(owner, entry, CheckpointHeader.read(data)));
        return matches[0];
    }

    /**
     * Returns whether a checkpoint header belongs to the owner. The keys must match, but the names may differ if the
     * class was renamed. A checkpoint of an earlier, removed object with the same key is recognized by its lower
     * number.
     */
    private static boolean isCheckpointOf(
            Identity owner, CheckpointDirectory.@Nullable Entry entry, CheckpointHeader header) {
        return Objects.equals(header.identity().key(), owner.key())
                && (entry == null
                        || !entry.formerNames().isEmpty()
                        || (header.identity().equals(owner) && header.number() >= entry.number()));
    }

    /** Deletes the selected packs. Any snapshot that cannot be recognized as a checkpoint is treated as a pack. */
    private void deletePacks(StoreIndex index, Predicate<String> which) throws IOException {
        Set<String> checkpoints = new HashSet<>();
        index.files()
                .owners()
                .forEach(owner ->
                        index.files().of(owner).forEach(each -> checkpoints.add(Snapshot.file(each.number()))));
        for (String each : folder.list()) {
            if (StoreLayout.isData(each)
                    && !StoreLayout.isSegment(each)
                    && !checkpoints.contains(each)
                    && which.test(each)) {
                folder.delete(each);
            }
        }
    }

    private void salvagePacks(StoreIndex index) throws IOException {
        PackSalvage salvage = new PackSalvage(index, !discardsOlder);
        steps.add("the intact blocks of the packs are written to a new pack, with a new index");
        salvage.lostRanges().forEach(each -> losses.add(Texts.plain(each)));
        weight += salvage.lostEntries();
        Set<Snapshot> replaced = new HashSet<>(salvage.replaced());
        List<String> named = new ArrayList<>();
        long[] uncertain = {0};
        salvage.forEachUncertain(identity -> {
            if (uncertain[0]++ < MAX_NAMED) {
                named.add(Texts.object(identity));
            }
            if (discardsOlder) {
                index.files().of(identity).forEach(each -> replaced.add(each.snapshot()));
            }
        });
        if (uncertain[0] > 0) {
            lose(
                    uncertain[0],
                    "the remaining data of " + uncertain[0] + (uncertain[0] == 1 ? " object" : " objects")
                            + " may be outdated, and is "
                            + (discardsOlder ? "discarded: " : "kept unless you pass --discard-older: ")
                            + String.join(", ", named) + (uncertain[0] > MAX_NAMED ? ", ..." : ""));
        }
        Snapshots.open(folder, StoreFiles.settings(folder, keys)).write(salvage.position(), salvage::write);
        for (Snapshot each : replaced) {
            folder.delete(Snapshot.file(each.number()));
        }
    }

    private @Nullable RepairPlan finishRollback() throws IOException {
        deleteDamagedSnapshots();
        StoreIndex index = index();
        if (!index.finder().missing().isEmpty() || !index.finder().lostBlocks().isEmpty()) {
            return null;
        }
        rolledBackTo = index.leases().current().position();
        // The dropped packs may have covered records that earlier damage has destroyed.
        lostRecords.putAll(Objects.requireNonNull(index.access())
                .lostRecords()
                .headMap(index.finder().announcedPosition(), true));
        return finish();
    }

    private RepairPlan finish() throws IOException {
        deleteDamagedSnapshots();
        markMissingStart();
        if (!copies.isEmpty() || rolledBackTo >= 0) {
            long unnumbered = ErasedObjects.eraseAgain(folder, keys);
            if (rolledBackTo >= 0 && unnumbered > rolledBackTo) {
                lose(
                        1,
                        "an object that had no journal records was deleted at position " + unnumbered
                                + "; if it is back, delete it again");
            }
        }
        List<Identity> lost;
        try (FolderStore store = FolderStore.open(folder, StoreFiles.settings(folder, keys))) {
            lost = salvageObjects(store);
        }
        if (!losses.isEmpty()) {
            // Lost positions may be used again, and the site has to retain its state from before the loss.
            History.of(folder)
                    .branch(History.Cause.REPAIR, journalEnd, Instant.EPOCH)
                    .saveIn(folder);
        }
        markMissingStart();
        Findings after = Findings.of(folder, keys);
        if (after.unknown() != null) {
            throw new CannotException("The repaired store cannot be verified: " + after.unknown());
        }
        return new RepairPlan(
                folder,
                steps,
                losses,
                lost,
                restored,
                after,
                after.isDamaged() ? Long.MAX_VALUE : weight,
                losesMoments,
                site);
    }

    private List<Identity> salvageObjects(Store store) {
        StoreIndex index = index(store);
        Packs packs = index.leases().current();
        // The number of objects that a gap affects is unknown, so its length serves as the estimate.
        lostRecords.forEach((first, last) -> {
            long from = Math.max(first, packs.position() + 1);
            losesMoments |= first < from;
            if (from <= last) {
                lose(
                        last - from + 1,
                        (from == last
                                        ? "the record at position " + last + " is"
                                        : "the records from position " + from + " to " + last + " are")
                                + " unreadable: the last changes of unknown objects, or their removals, may be lost");
            }
        });
        if (rolledBackTo >= 0) {
            index.deleteObsolete();
            packs.announce(store);
        }
        if (!pendingRemovals.isEmpty()) {
            PendingRemovals.apply(store, index, pendingRemovals);
        }
        Set<Identity> missingFiles = index(store).missingCheckpoints().stream()
                .map(MissingCheckpoint::owner)
                .collect(Collectors.toSet());
        ObjectSalvage.Result result = ObjectSalvage.run(store, Set.copyOf(LostObjects.in(store)), missingFiles);
        result.losses().forEach((identity, loss) -> lose(1, Texts.object(identity) + " " + loss));
        result.lost().stream()
                .limit(MAX_NAMED)
                .forEach(each -> lose(1, Texts.object(each) + " is lost, and starts from its initial state"));
        int more = result.lost().size() - MAX_NAMED;
        if (more > 0) {
            lose(more, more + " more are lost, and start from their initial states; --json lists all");
        }
        long nameless = countNameless(index.log());
        if (nameless > 0) {
            lose(
                    nameless,
                    (nameless == 1 ? "1 object is" : nameless + " objects are")
                            + " lost, and not named by any record that is left");
        }
        LostObjects.giveUp(store, result.lost());
        return result.lost();
    }

    /**
     * Counts the objects that no remaining record names, and that were created in a lost record or before the first
     * record.
     */
    private long countNameless(LogIndex log) {
        long count = 0;
        for (LoggedObject each : log.all()) {
            Map.Entry<Long, Long> range = lostRecords.floorEntry(each.number());
            boolean isCreationLost = range == null ? !lostRecords.isEmpty() : range.getValue() >= each.number();
            count += each.named() == null && each.entries() > 0 && isCreationLost ? 1 : 0;
        }
        return count;
    }

    private void deleteDamagedSnapshots() throws IOException {
        for (Flaw each : StoreVerification.of(folder, keys).flaws()) {
            if (!StoreLayout.isSegment(each.file())) {
                folder.delete(each.file());
            }
        }
    }

    /**
     * Marks the record before the first record of the journal as lost, if no snapshot accounts for the pruned part of
     * the journal.
     */
    private void markMissingStart() throws IOException {
        StoreVerification found = StoreVerification.of(folder);
        if (found.isDamaged() && !found.withPackedStart().isDamaged()) {
            repairJournal(found.first() - 1);
        }
    }

    private void reportIfUncertain(GoodCopies.Copy copy, String data) {
        if (!copy.isCertain()) {
            lose(
                    1,
                    data + " comes from " + copy + ", which may belong to a clone, or to a history that a restore has"
                            + " abandoned: check the objects");
        }
    }

    private void lose(long objects, String sentence) {
        weight += objects;
        losses.add(sentence);
    }

    private StoreIndex index() {
        return index(StoreView.of(folder, RepositoryArguments.orNone(keys)));
    }

    private static StoreIndex index(Store store) {
        return new StoreIndex(store).build(file -> {}, (position, type, data) -> {});
    }
}
