package dev.reknit.cli.inspect;

import dev.reknit.cli.text.Texts;
import dev.reknit.runtime.durable.format.DirectoryItem;
import dev.reknit.runtime.durable.format.StoreIndex;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.durable.pack.Packs;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.journal.records.Declaration;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.journal.records.TransactionRecord;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All objects of a store. Its checkpoint files and log are indexed in memory, and its packs are read on demand. */
public final class StoreInventory {
    private final StoreIndex index;
    private final NavigableSet<Identity> unpacked = new TreeSet<>(Identity.ORDER);
    private final Set<Identity> renamed = new HashSet<>();
    private final Set<String> skipped = new LinkedHashSet<>();
    private final Map<Long, Identity> names = new HashMap<>();
    private final Map<Long, Long> marks = new HashMap<>();
    private final Map<Long, Checkpoint> byNumber = new HashMap<>();
    private final Map<UUID, TransactionRecord> inDoubt = new LinkedHashMap<>();

    /**
     * The names in all files and declarations, once {@link #named} has needed that of a removed object. {@link #names}
     * omits those, since a journal that is retained for backups can have millions.
     */
    private @Nullable Map<Long, Identity> declaredNames;

    private boolean hasRemovals;
    private boolean hasPackedNames;

    private StoreInventory(Store store) {
        index = new StoreIndex(store);
    }

    /** Indexes the objects of a store. Snapshots with damaged heads are skipped. */
    public static StoreInventory of(Store store) {
        StoreInventory inventory = new StoreInventory(store);
        StoreIndex index = inventory.index.build(inventory::add, JournalRecord.reader(inventory::note));
        inventory.packs().names(store).forEach(inventory.names::putIfAbsent);
        inventory.unpacked.addAll(index.files().owners());
        index.log().names((name, key) -> inventory.unpacked.add(new Identity(name, key)));
        index.directory()
                .all()
                .keySet()
                .forEach(each -> inventory.renamed.addAll(index.resolver().aliases(each)));
        return inventory;
    }

    /** Like {@link #of(Store)}, and optionally includes the objects that were removed since the last compaction. */
    public static StoreInventory of(Store store, boolean includesRemoved) {
        StoreInventory inventory = of(store);
        if (includesRemoved) {
            inventory.index.log().removed().keySet().forEach(each -> inventory.unpacked.add(Identity.of(each)));
        }
        return inventory;
    }

    private void note(JournalRecord record) {
        if (record instanceof JournalRecord.Declared declared) {
            names.put(declared.object(), identityOf(declared));
        } else if (record instanceof JournalRecord.Directory) {
            for (DirectoryItem each : DirectoryItem.in(record)) {
                if (each.isRemoval() && !each.isErasure()) {
                    Objects.requireNonNullElse(each.numbers(), List.<Long>of()).forEach(this::forgetName);
                }
            }
        } else if (record instanceof JournalRecord.Abort abort) {
            marks.put(abort.target(), abort.position());
        } else if (record instanceof JournalRecord.Transaction outcome) {
            TransactionRecord transaction = outcome.transaction();
            if (transaction.kind() == TransactionRecord.Kind.PREPARED) {
                inDoubt.put(transaction.id(), transaction);
            } else {
                inDoubt.remove(transaction.id());
            }
        }
    }

    private static Identity identityOf(JournalRecord.Declared declared) {
        Declaration declaration = declared.declaration();
        return new Identity(declaration.name().intern(), declaration.key());
    }

    private void forgetName(long number) {
        hasRemovals |= names.remove(number) != null;
    }

    private Map<Long, Identity> declaredNames() {
        if (declaredNames == null) {
            Map<Long, Identity> all = new HashMap<>();
            byNumber.values()
                    .forEach(each ->
                            all.put(each.header().number(), each.header().identity()));
            index.store().read(index.store().first(), JournalRecord.reader(record -> {
                if (record instanceof JournalRecord.Declared declared) {
                    all.put(declared.object(), identityOf(declared));
                }
            }));
            declaredNames = all;
        }
        return declaredNames;
    }

    private void add(StoredCheckpoint file) {
        byNumber.put(file.number(), new Checkpoint(file.snapshot(), file.header()));
        names.put(file.header().number(), file.owner());
    }

    public StoreIndex index() {
        return index;
    }

    public Packs packs() {
        return index.leases().current();
    }

    /** Returns the names of the classes. */
    public Set<String> names() {
        requirePacks();
        Set<String> all = index.names();
        unpacked.forEach(each -> all.add(each.name()));
        return all;
    }

    /**
     * Returns a lazy stream of all objects, sorted by name and then by key. The stream skips damaged blocks, which
     * {@link #damage} then reports.
     */
    public Stream<StoredObject> all() {
        return from(new Identity("", null));
    }

    /** Like {@link #all}, but starts after the given identity, or at the beginning if the identity is null. */
    Stream<StoredObject> after(@Nullable Identity previous) {
        return previous == null
                ? all()
                : from(previous).dropWhile(each -> each.identity().equals(previous));
    }

    /** Like {@link #all}, but starts at the given identity. */
    public Stream<StoredObject> from(Identity first) {
        requirePacks();
        ObjectCursor cursor = new ObjectCursor(this, unpacked, first, skipped::add);
        return Stream.iterate(cursor.next(), Objects::nonNull, _ -> cursor.next());
    }

    /** Throws if a pack is missing, because any entry in the remaining packs may then be outdated. */
    private void requirePacks() {
        List<Flaw> missing = index.finder().missing();
        if (!missing.isEmpty()) {
            throw new StoreCorruptException(index.store().toString(), missing.get(0));
        }
    }

    /** Describes the damaged blocks that were skipped so far; null if there were none. */
    @Nullable
    public String damage() {
        return skipped.isEmpty()
                ? null
                : "A pack is damaged, and its objects " + Texts.plain(String.join(", and ", skipped))
                        + " are not shown. See: reknit verify";
    }

    /** Returns whether the log has removed or renamed the object that is stored in the packs under an identity. */
    boolean isSuperseded(Identity identity) {
        return index.isRemoved(identity, packs()) || renamed.contains(identity);
    }

    public boolean isInDamagedBlock(Identity identity) {
        try {
            PackedObject _ = index.packed(identity);
            return false;
        } catch (StoreCorruptException damaged) {
            return true;
        }
    }

    public StoredObject object(Identity identity) {
        return object(identity, index.packedIfIntact(identity));
    }

    public StoredObject object(Identity identity, @Nullable PackedObject entry) {
        PackedObject packed = entry;
        for (Identity each : index.resolver().aliases(identity)) {
            packed = packed == null ? index.packedIfIntact(each) : packed;
        }
        List<Checkpoint> files = new ArrayList<>();
        index.files().of(identity).forEach(each -> files.add(0, new Checkpoint(each.snapshot(), each.header())));
        LogIndex log = index.log();
        return new StoredObject(
                identity.name(),
                identity.key(),
                files,
                log.find(log.numberOf(identity.name(), identity.key())),
                packed);
    }

    /** Passes to a reader the records of an object that are stored in a pack and are no longer in the log. */
    public void readCarried(PackedObject object, RecordReader to) {
        boolean isNamed = names.containsKey(object.number());
        object.read(0, JournalRecord.reader(this::note));
        names.put(object.number(), object.identity());
        object.read(0, (position, type, data) -> {
            if (position < index.store().first()) {
                to.read(position, type, data);
            }
        });
        if (!isNamed) {
            names.remove(object.number());
        }
    }

    @Nullable
    Checkpoint checkpoint(long number) {
        return byNumber.get(number);
    }

    /** Reports the atomic calls on the given objects whose outcome is not recorded in this store. */
    public void reportDoubts(List<StoredObject> objects, PrintWriter to) {
        for (TransactionRecord transaction : inDoubt.values()) {
            List<Identity> changed = transaction.parts().stream()
                    .map(each -> identity(each.object()))
                    .toList();
            objects.stream()
                    .filter(each -> changed.contains(each.identity()))
                    .forEach(each -> to.println(each + ": " + Texts.plain(transaction.method())
                            + " is in doubt, and not included. See: reknit in-doubt"));
        }
    }

    /**
     * Like {@link #named}, but returns a placeholder identity such as {@code object 12} if no object with the number is
     * known.
     */
    Identity identity(long number) {
        return Objects.requireNonNullElseGet(named(number), () -> new Identity("object " + number, null));
    }

    /**
     * Returns the identity of the object that has the given number in the journal; null if no remaining record names
     * the object.
     */
    @Nullable
    public Identity named(long number) {
        if (!names.containsKey(number) && hasRemovals && declaredNames().containsKey(number)) {
            return declaredNames().get(number);
        }
        if (!names.containsKey(number) && !hasPackedNames && !packs().all().isEmpty()) {
            // The journal may still have records of an object after the record that names it was pruned. Take the
            // missing names from the packs, once.
            hasPackedNames = true;
            LogIndex whole = new LogIndex();
            index.store().read(index.store().first(), whole);
            packs().forEachIntact(each -> {
                if (whole.find(each.number()) != null) {
                    names.putIfAbsent(each.number(), each.identity());
                }
            });
        }
        return names.get(number);
    }

    /** Returns the position of the abort record of a call; null if the call was not aborted. */
    @Nullable
    Long mark(long call) {
        return marks.get(call);
    }

    /** Counts the committed calls on an object after a position, including atomic calls that changed it. */
    public long calls(Store store, StoredObject holding, long after) {
        LoggedObject logged = holding.logged();
        long[] calls = {0};
        if (logged != null && logged.last() > after) {
            store.read(Math.max(store.first(), after + 1), (position, type, data) -> {
                if (mark(position) == null
                        && JournalRecord.read(position, type, data)
                                .calledObjects()
                                .anyMatch(each -> each == logged.number())) {
                    calls[0]++;
                }
            });
        }
        return calls[0];
    }
}
