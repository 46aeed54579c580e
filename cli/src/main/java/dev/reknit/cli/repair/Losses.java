package dev.reknit.cli.repair;

import dev.reknit.cli.inspect.Checkpoint;
import dev.reknit.cli.inspect.Holdings;
import dev.reknit.cli.inspect.StoredObject;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.format.DirectoryItem;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.journal.Declaration;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.Repair;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.Verification;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What a repair takes from each object, as far as what can be read of the store tells. */
public final class Losses {
    private final Repair.Plan plan;
    private final Set<Long> whole = new HashSet<>();
    private final Holdings holdings;
    private final Map<Long, Identity> names = new HashMap<>();
    private final Map<Identity, NavigableSet<Long>> calls =
            new TreeMap<>(Comparator.comparing(Identity::name).thenComparing(each -> String.valueOf(each.key())));
    private final Map<Identity, Long> births = new HashMap<>();
    private final Set<Long> marked = new HashSet<>();

    /** The positions of the tombstones that the repair discards. */
    private final Map<Identity, Long> removals = new TreeMap<>(Identity.ORDER);

    /** {@code pending} has the removals of an interrupted repair. */
    public Losses(
            StoreView store, Holdings holdings, Verification found, Repair.Plan plan, Map<Identity, Long> pending) {
        this.plan = plan;
        this.holdings = holdings;
        found.snapshots().stream().map(Snapshot::number).forEach(whole::add);
        store.readAll(JournalRecord.reader(this::note));
        pending.forEach((identity, position) -> removals.merge(identity, position, Math::max));
    }

    /** In sentences; empty if no object loses anything that is known. {@link PackRepair} covers damaged packs. */
    public List<String> sentences() {
        if (!holdings.index().finder().missing().isEmpty()) {
            return List.of();
        }
        Set<Identity> objects = new TreeSet<>(Identity.ORDER);
        objects.addAll(holdings.unpacked());
        objects.addAll(calls.keySet());
        removed().keySet().forEach(objects::remove);
        return objects.stream()
                .filter(each -> !holdings.isInDamagedBlock(each))
                .map(each -> of(holdings.object(each)))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Returns the objects that have to be removed again, with the positions of their discarded tombstones. */
    public Map<Identity, Long> removed() {
        return removals.entrySet().stream()
                .filter(each -> !isCreatedAfter(each.getKey(), each.getValue()))
                .filter(each -> holdings.index().files().of(each.getKey()).stream()
                        .allMatch(file -> file.position() < each.getValue()))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private boolean isCreatedAfter(Identity identity, long position) {
        long birth = births.getOrDefault(identity, 0L);
        return birth > position && isKept(birth);
    }

    private void note(JournalRecord record) {
        long position = record.position();
        if (position <= holdings.packs().position()) {
            return;
        }
        if (record instanceof JournalRecord.Declared declared) {
            Declaration declaration = declared.declaration();
            Identity identity = new Identity(declaration.name(), declaration.key());
            names.put(declared.object(), identity);
            calls.computeIfAbsent(identity, any -> new TreeSet<>());
            if (declared.isCreation()) {
                births.put(identity, position);
            }
        } else if (record instanceof JournalRecord.Abort abort) {
            marked.add(abort.target());
        }
        for (DirectoryItem each : DirectoryItem.in(record)) {
            if (each.isRemoval()) {
                calls.remove(each.identity());
                births.remove(each.identity());
                if (!isKept(position)) {
                    removals.put(each.identity(), position);
                }
            }
        }
        record.calledObjects()
                .mapToObj(this::identity)
                .filter(Objects::nonNull)
                .forEach(each ->
                        calls.computeIfAbsent(each, any -> new TreeSet<>()).add(position));
    }

    private @Nullable Identity identity(long number) {
        Identity declared = names.get(number);
        return declared == null ? holdings.named(number) : declared;
    }

    private @Nullable String of(StoredObject holding) {
        Checkpoint base = base(holding);
        Long birth = births.get(holding.identity());
        PackedObject packed = holding.packed();
        boolean fromPack = packed != null && packed.isSelfContained();
        boolean fromBirth = birth != null && isKept(birth);
        NavigableSet<Long> known = calls.getOrDefault(holding.identity(), new TreeSet<>());
        boolean anyKept = known.stream().anyMatch(this::isKept);
        if (base == null && !fromBirth && !fromPack) {
            return "no intact checkpoint of " + holding + " is left, nor its first call: "
                    + (anyKept
                            ? "it cannot be recovered, and its constructor will throw"
                            : "it will start from its initial state");
        }
        NavigableSet<Long> needed = base == null ? known : known.tailSet(base.position(), false);
        List<Long> lost = needed.stream()
                .filter(each -> !isKept(each) && !marked.contains(each))
                .toList();
        List<Checkpoint> usable = usable(holding);
        boolean older = !usable.isEmpty() && !usable.get(usable.size() - 1).equals(base);
        String from = base != null ? "checkpoint " + base.number() : fromPack ? "its packed state" : "its first call";
        if (lost.isEmpty()) {
            return older
                    ? holding + " continues from " + from
                            + ", with the calls after it: it loses nothing that is journaled"
                    : null;
        }
        String them = lost.size() == 1
                ? "the call at " + lost.get(0)
                : lost.size() + " calls, from " + lost.get(0) + " to " + lost.get(lost.size() - 1);
        boolean gap = needed.stream().anyMatch(each -> isKept(each) && each > lost.get(0));
        return gap
                ? holding + " loses " + them
                        + ", which later calls build on: it cannot be recovered, and its constructor will throw"
                : holding + " loses " + them + "; it continues from " + from;
    }

    private static List<Checkpoint> usable(StoredObject holding) {
        PackedObject packed = holding.packed();
        return holding.checkpoints().stream()
                .filter(each -> packed == null || packed.continues(each.snapshot()))
                .toList();
    }

    private @Nullable Checkpoint base(StoredObject holding) {
        List<Checkpoint> all = usable(holding);
        for (int i = all.size() - 1; i >= 0; i--) {
            if (isWhole(holding, all.get(i))) {
                return all.get(i);
            }
        }
        return null;
    }

    private boolean isWhole(StoredObject holding, Checkpoint checkpoint) {
        if (!whole.contains(checkpoint.number())) {
            return false;
        }
        long base = checkpoint.header().base();
        return base == 0
                || holding.checkpoints().stream().anyMatch(each -> each.number() == base && isWhole(holding, each));
    }

    private boolean isKept(long position) {
        return position >= plan.first() && position <= plan.last();
    }
}
