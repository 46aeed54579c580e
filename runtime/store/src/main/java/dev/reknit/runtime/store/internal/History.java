package dev.reknit.runtime.store.internal;

import dev.reknit.runtime.store.Checksummed;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreLayout;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The ancestry of a store's journal, like a timeline of PostgreSQL. A restore, a takeover and a copy reuse positions
 * and file names that another copy of the store may have used for other data. So each of them begins a <em>branch</em>
 * with a random id, which is also the id of the history that ends with that branch. Two copies have the same records up
 * to the position at which their histories part. Immutable.
 *
 * <p>A branch <em>replaces</em> its ancestors, and the other histories that its operation has found in copies of the
 * store. Together they are its {@link #predecessors}. It <em>supersedes</em> a predecessor if it is <em>promoted</em>,
 * that is, if it comes from a restore or takeover instead of a mere copy.
 *
 * <p>A store without branches has the id 0. A copy that was made without Reknit, such as a volume snapshot, keeps the
 * id of its original; only a comparison of their records can distinguish the two.
 *
 * <p>The store's folder has the history in two identical files, so that the loss of one is harmless. Backups and sites
 * have it in their manifests, where it can be read without the store's keys.
 *
 * @param branches oldest first; each is the parent of the next, and their positions do not decrease
 */
public record History(List<Branch> branches) {
    /** The history of a store that was never restored, taken over or copied. */
    public static final History ORIGINAL = new History(List.of());

    /** Older branches are forgotten, and their copies then count as unrelated. */
    private static final int MAX_BRANCHES = 1_000;

    /** A branch forgets the oldest of the histories that it replaces, and no longer supersedes them. */
    private static final int MAX_REPLACED = 1_000;

    /** The operation that began a branch. The ordinal is stored. */
    public enum Cause {
        RESTORE,
        TAKEOVER,
        /** A repair that has lost data. */
        REPAIR,
        COPY
    }

    /**
     * One branch.
     *
     * @param position the last position that it shares with its parent
     * @param asOf it has all calls that were acknowledged before this time; the epoch if that is unknown
     * @param began the time at which it became the store's history, by the clock of one host; only for selecting the
     *     history of a moment
     * @param lacksErased whether it lacks some of the shared records, because the parent has erased them later
     * @param replaced the ids of the histories that it replaces, besides its ancestors and those that they replace
     */
    public record Branch(
            long id,
            long parent,
            long position,
            Instant asOf,
            Instant began,
            Cause cause,
            boolean lacksErased,
            List<Long> replaced) {}

    public long id() {
        return branches.isEmpty() ? 0 : last().id;
    }

    /** Returns the time at which this history became the store's; {@link Instant#MIN} for the original. */
    public Instant began() {
        return branches.isEmpty() ? Instant.MIN : last().began;
    }

    private Branch last() {
        return branches.getLast();
    }

    // ---- deriving a history

    /** Returns a new history that has the records of this one up to a position. */
    public History branch(Cause cause, long position, Instant asOf) {
        return branch(cause, position, asOf, List.of());
    }

    /**
     * Returns a new history that has the records of this one up to a position, and also replaces other histories.
     *
     * @param others the histories that the operation has found in copies of the store, the most recent last
     */
    public History branch(Cause cause, long position, Instant asOf, Collection<History> others) {
        // Branches that began after the position are no ancestors of the new history.
        List<Branch> kept = new ArrayList<>(branches);
        long parent = id();
        while (!kept.isEmpty() && kept.getLast().position > position) {
            parent = kept.removeLast().parent;
        }
        // The new branch lists only the replaced histories that do not follow from its ancestry.
        Set<Long> replaced = idsWithPredecessors(others);
        replaced.removeAll(new History(kept).predecessors());
        replaced.remove(parent);
        long id = new SplittableRandom().nextLong() | 1; // Never 0, the id of the original.
        kept.add(new Branch(
                id,
                parent,
                position,
                asOf,
                nextBeginning(),
                cause,
                /* lacksErased= */ false,
                newest(List.copyOf(replaced), MAX_REPLACED)));
        return new History(newest(kept, MAX_BRANCHES));
    }

    /** Returns the ids of this history and of others, each after its {@link #predecessors}. */
    private Set<Long> idsWithPredecessors(Collection<History> others) {
        Set<Long> ids = predecessors();
        ids.add(id());
        for (History each : others) {
            ids.addAll(each.predecessors());
            ids.add(each.id());
        }
        return ids;
    }

    private static <T> List<T> newest(List<T> all, int limit) {
        return List.copyOf(all.subList(Math.max(0, all.size() - limit), all.size()));
    }

    /** Returns a new set with the ids of the ancestors, and of the histories that this one or an ancestor replaces. */
    public Set<Long> predecessors() {
        Set<Long> ids = new LinkedHashSet<>();
        for (Branch each : branches) {
            ids.add(each.parent);
            ids.addAll(each.replaced);
        }
        return ids;
    }

    /** Returns this history with the present as its beginning. It must have a branch. */
    public History beginningNow() {
        return withLast(nextBeginning(), last().lacksErased);
    }

    /** Returns this history with a last branch that {@linkplain Branch#lacksErased lacks erased records}. */
    public History lackingErased() {
        return withLast(last().began, /* lacksErased= */ true);
    }

    private History withLast(Instant began, boolean lacksErased) {
        Branch last = last();
        List<Branch> all = new ArrayList<>(branches.subList(0, branches.size() - 1));
        all.add(new Branch(
                last.id, last.parent, last.position, last.asOf, began, last.cause, lacksErased, last.replaced));
        return new History(List.copyOf(all));
    }

    /** Returns the present, or the moment after this history began if the clock is behind the one that dated it. */
    private Instant nextBeginning() {
        Instant now = Instant.ofEpochMilli(System.currentTimeMillis());
        return now.isAfter(began()) ? now : began().plusMillis(1);
    }

    // ---- comparing histories

    /** Returns the ancestors of this history and the history itself, oldest first. */
    public List<History> lineage() {
        List<History> all = new ArrayList<>();
        for (int i = 0; i <= branches.size(); i++) {
            all.add(new History(branches.subList(0, i)));
        }
        return all;
    }

    /** Returns the branch with which this history leaves an ancestor; null if the other history is no ancestor. */
    public @Nullable Branch leaving(History ancestor) {
        return branches.stream()
                .filter(each -> each.parent == ancestor.id())
                .findFirst()
                .orElse(null);
    }

    /** Returns the last position at which two histories have the same record; the maximum if they are equal. */
    public long sharedWith(History other) {
        // Each common ancestor is shared up to the position at which the first of the two has left it.
        Map<Long, Long> others = other.ends();
        long shared = 0;
        for (Map.Entry<Long, Long> each : ends().entrySet()) {
            shared = Math.max(shared, Math.min(each.getValue(), others.getOrDefault(each.getKey(), 0L)));
        }
        return shared;
    }

    /** Returns, by id, the last position that this history has of itself and of each ancestor. */
    private Map<Long, Long> ends() {
        Map<Long, Long> ends = new HashMap<>(Map.of(id(), Long.MAX_VALUE));
        branches.forEach(each -> ends.put(each.parent, each.position));
        return ends;
    }

    /** Returns whether a restore or a takeover has deliberately put this history in the place of another. */
    public boolean supersedes(History other) {
        return isPromotedSince(other.id()) && predecessors().contains(other.id());
    }

    /** Returns whether this history comes from a restore or takeover that the history with the given id lacks. */
    public boolean isPromotedSince(long id) {
        for (int i = branches.size() - 1; i >= 0 && branches.get(i).id != id; i--) {
            // The latest branch that is not a repair decides: a copy of a restored store is again a mere copy.
            Cause cause = branches.get(i).cause;
            if (cause != Cause.REPAIR) {
                return cause != Cause.COPY;
            }
        }
        return false;
    }

    // ---- the stored form

    /** Returns the history of the store in a folder; {@link #ORIGINAL} also if it {@linkplain #isUnknown is unknown}. */
    public static History of(Folder folder) throws IOException {
        for (String each : StoreLayout.HISTORY) {
            History found = read(folder, each);
            if (found != null) {
                return found;
            }
        }
        return ORIGINAL;
    }

    /**
     * Returns whether a store has been restored or copied, but has no record of its history: an earlier release has
     * written it, or both files are lost.
     */
    public static boolean isUnknown(Folder folder) throws IOException {
        return folder.list().contains(StoreLayout.COPY_ID) && of(folder).equals(ORIGINAL);
    }

    /** Returns null if the file is missing or damaged. */
    private static @Nullable History read(Folder folder, String name) throws IOException {
        byte[] bytes = SmallFiles.read(folder, name);
        try {
            return bytes == null ? null : read(Checksummed.read(bytes, name));
        } catch (IOException damaged) {
            return null;
        }
    }

    /** Durably makes this the history of a store. */
    public void saveIn(Folder folder) throws IOException {
        for (String each : StoreLayout.HISTORY) {
            if (branches.isEmpty()) { // The original history has no files.
                if (folder.list().contains(each)) {
                    folder.delete(each);
                    folder.sync();
                }
            } else if (!equals(read(folder, each))) {
                SmallFiles.replace(folder, each, Checksummed.write(this::write));
            }
        }
    }

    public void write(DataOutputStream out) throws IOException {
        out.writeInt(branches.size());
        for (Branch each : branches) {
            out.writeLong(each.id);
            out.writeLong(each.parent);
            out.writeLong(each.position);
            out.writeLong(each.asOf.toEpochMilli());
            out.writeLong(each.began.toEpochMilli());
            out.writeByte(each.cause.ordinal());
            out.writeBoolean(each.lacksErased);
            out.writeInt(each.replaced.size());
            for (long id : each.replaced) {
                out.writeLong(id);
            }
        }
    }

    public static History read(DataInputStream in) throws IOException {
        List<Branch> branches = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            branches.add(new Branch(
                    in.readLong(),
                    in.readLong(),
                    in.readLong(),
                    Instant.ofEpochMilli(in.readLong()),
                    Instant.ofEpochMilli(in.readLong()),
                    Cause.values()[in.readByte()],
                    in.readBoolean(),
                    readIds(in)));
        }
        return new History(List.copyOf(branches));
    }

    private static List<Long> readIds(DataInputStream in) throws IOException {
        List<Long> ids = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            ids.add(in.readLong());
        }
        return List.copyOf(ids);
    }

    /** Returns the id as commands print it: empty for the original. */
    @Override
    public String toString() {
        return branches.isEmpty() ? "" : HexFormat.of().toHexDigits(id());
    }
}
