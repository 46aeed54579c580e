package dev.reknit.runtime.durable.check;

import dev.reknit.runtime.durable.format.ObjectSource;
import dev.reknit.runtime.durable.format.StoreIndex;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.PackCursor;
import dev.reknit.runtime.durable.pack.Packs;
import dev.reknit.runtime.store.DirectAccess;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreVerification;
import dev.reknit.runtime.store.StoreView;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the objects of an intact store for a {@link RecoveryCheck}, through the index that recovery uses. The memory
 * that it needs grows with the journal, but not with the compacted data in
 * {@linkplain dev.reknit.runtime.durable packs}. Not thread-safe.
 *
 * <p>The visitor of {@link #forEach} calls {@link #source}, reads the object's data, and then calls {@link #release}.
 * Objects are visited in the order in which packs store them, so one cursor serves all of them. A renamed object is out
 * of that order, and is looked up separately.
 */
final class ReadOnlyStore implements AutoCloseable {
    private static final int PAGE = 10_000;

    /** A write in progress can look like damage, but only real damage looks the same each time. */
    private static final int MAX_VERIFICATIONS = 5;

    private final StoreView view;
    private final StoreIndex index;
    private final Packs packs;
    private final PackCursor ascendingCursor;
    private final DirectAccess.LogRanges log;

    /**
     * The identities that are not visited, because their data is read under another name: the former names of renamed
     * objects, and the new names to which {@link #source} has moved data.
     */
    private final Set<Identity> skippedNames = new HashSet<>();

    /** Indexes the files, which remain open. Throws {@link StoreCorruptException} if they are damaged. */
    ReadOnlyStore(Folder folder, @Nullable KeyProvider keys) {
        view = intact(folder, keys);
        index = new StoreIndex(view).build(file -> {}, (position, type, data) -> {});
        index.finder().missing().forEach(this::fail);
        index.finder().lostBlocks().forEach(this::fail);
        index.missingCheckpoints().forEach(each -> fail(each.flaw()));
        packs = index.leases().current();
        ascendingCursor = new PackCursor(packs.all());
        log = view.directAccess().log();
        index.directory()
                .all()
                .keySet()
                .forEach(each -> skippedNames.addAll(index.resolver().aliases(each)));
    }

    private static StoreView intact(Folder folder, @Nullable KeyProvider keys) {
        Flaw before = null;
        for (int i = 1; ; i++) {
            StoreView view = StoreView.of(ForwardingFolder.borrow(folder), keys);
            Flaw damage = Stream.concat(
                            Stream.ofNullable(view.flaw()), StoreVerification.of(folder, keys).flaws().stream())
                    .filter(each -> each.kind() == Flaw.Kind.DAMAGED)
                    .findFirst()
                    .orElse(null);
            if (damage == null) {
                return view;
            }
            view.close();
            if (damage.equals(before) || i == MAX_VERIFICATIONS) {
                throw new StoreCorruptException(view.toString(), damage);
            }
            before = damage;
        }
    }

    private void fail(Flaw flaw) {
        throw new StoreCorruptException(view.toString(), flaw);
    }

    /** Visits each saved object once, in order. */
    void forEach(Consumer<Identity> visitor) {
        List<Identity> page = index.after(new Identity("", null), PAGE, _ -> true);
        while (!page.isEmpty()) {
            page.stream().filter(each -> !skippedNames.contains(each)).forEach(visitor);
            if (packs.position() > 0) {
                // Reading a pack's entry adds its unmerged records to the index. Free that memory.
                index.log().discardUpTo(packs.position(), _ -> false);
            }
            page = index.after(page.getLast(), PAGE, _ -> true);
        }
        index.forEachDamagedPack((pack, damage) -> {
            throw damage;
        });
    }

    /**
     * Returns the data that recovery would find for the object that is being visited.
     *
     * @param own the identity of the object under the current name of its class
     * @return null if {@code visited} is a former name, and the object is also visited as {@code own}
     * @throws dev.reknit.StateRecoveryException if two of the names have unrelated states
     */
    @Nullable
    ObjectSource source(Identity visited, Identity own, List<String> formerNames) {
        boolean isRenamed = !own.equals(visited);
        if (isRenamed && index.hasState(own)) {
            return null;
        }
        // Move the data under the former names to the current name. If that name thereby gets a state, later pages
        // would list it, so it is skipped there.
        List<String> _ = index.resolver().begin(own, formerNames);
        if (isRenamed && index.hasState(own)) {
            skippedNames.add(own);
        }
        return index.source(own, packs, isRenamed ? packs::entry : ascendingCursor::find, Objects.requireNonNull(log));
    }

    /** Ends the reading of the data that {@link #source} has returned. */
    void release(Identity own) {
        index.resolver().forget(own);
    }

    StoreView view() {
        return view;
    }

    @Override
    public void close() {
        view.close();
    }
}
