package dev.reknit.runtime.durable.format;

import dev.reknit.runtime.durable.pack.PackedObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which stored data makes up the state of an object. Recovery, compaction, restores, verification and the tools
 * all follow this rule:
 *
 * <ol>
 *   <li>The {@linkplain #base base} is the newest checkpoint file that is neither superseded by the object's pack entry
 *       nor rolled back, and whose chain of increments is readable. Without one, it is the whole state (<i>image</i>)
 *       in the pack entry, or else the empty state, if the journal reaches back to the object's creation.
 *   <li>The committed changes and whole states after the base follow in the order of the journal; each takes one
 *       {@link Step}.
 *   <li>The commands after the last of those are replayed. Only the application can do that.
 * </ol>
 */
public final class RecoveryRule {
    private RecoveryRule() {}

    /**
     * The state from which the journal continues.
     *
     * @param files a full checkpoint and its increments, oldest first; empty if no file is usable
     * @param packed the object's entry in a pack, or null
     */
    public record Base(
            List<StoredCheckpoint> files, @Nullable PackedObject packed) {
        /** Returns the newest of the files, or null. */
        public @Nullable StoredCheckpoint file() {
            return files.isEmpty() ? null : files.getLast();
        }

        /** Returns the image that takes the place of files, or null. */
        public PackedObject.@Nullable Image image() {
            return packed == null || !files.isEmpty() ? null : packed.image();
        }

        /** Returns false if the object starts from its constructor, or from a whole state in the journal. */
        public boolean hasState() {
            return !files.isEmpty() || image() != null;
        }

        /** Returns the position of the last record whose effect is in this state; 0 if there is no state. */
        public long position() {
            StoredCheckpoint file = file();
            return file != null ? file.position() : packed != null && packed.image() != null ? packed.floor() : 0;
        }

        /**
         * Returns whether this is a state at position 0, as older releases wrote for a new object of a shared
         * store. The changes that follow it build on position 0, which otherwise denotes a whole state, so only
         * {@link LoggedState#isSelfContained} tells the two apart.
         */
        public boolean precedesJournal() {
            return hasState() && position() == 0;
        }

        /** Returns the part number of the durable object itself; 0 if there is no state. */
        public long root() {
            StoredCheckpoint file = file();
            PackedObject.Image image = image();
            return file != null ? file.header().root() : image != null ? image.root() : 0;
        }

        /** Returns the hash of the commands that the state includes. */
        public long hash() {
            StoredCheckpoint file = file();
            PackedObject.Image image = image();
            return file != null ? file.header().hash() : image != null ? image.hash() : 0;
        }

        /**
         * Returns whether the object can be recovered from this base. {@code journalHasCreation} is consulted only if
         * there is neither a file nor a pack entry.
         */
        public boolean isSufficient(BooleanSupplier journalHasCreation) {
            return !files.isEmpty() || (packed != null ? packed.isSelfContained() : journalHasCreation.getAsBoolean());
        }
    }

    /**
     * Chooses the base of an object.
     *
     * @param newestFirst the object's checkpoint files
     * @param isValid tests whether a file belongs to the requested point in time, and contains no change that was
     *     rolled back
     * @param isReadable tries to read a chain of files; it is not called again once it has returned true
     */
    public static Base base(
            List<StoredCheckpoint> newestFirst,
            @Nullable PackedObject packed,
            Predicate<StoredCheckpoint> isValid,
            Predicate<List<StoredCheckpoint>> isReadable) {
        for (StoredCheckpoint each : newestFirst) {
            if ((packed == null || packed.acceptsFile(each.snapshot())) && isValid.test(each)) {
                List<StoredCheckpoint> chain = chain(newestFirst, each);
                if (chain != null && isReadable.test(chain)) {
                    return new Base(chain, packed);
                }
            }
        }
        return new Base(List.of(), packed);
    }

    /**
     * Returns the full checkpoint that a file builds on, the increments between, and the file; null if one is missing.
     */
    public static @Nullable List<StoredCheckpoint> chain(List<StoredCheckpoint> newestFirst, StoredCheckpoint last) {
        List<StoredCheckpoint> chain = new ArrayList<>(List.of(last));
        long base = last.header().base();
        for (int i = 0; i < newestFirst.size() && base != 0; i++) {
            if (newestFirst.get(i).number() == base) {
                chain.add(newestFirst.get(i));
                base = newestFirst.get(i).header().base();
            }
        }
        Collections.reverse(chain);
        return base == 0 ? chain : null;
    }

    /** The effect of a {@link LoggedState} on the state that precedes it. */
    public enum Step {
        /** The record is a whole state, which replaces the earlier one and closes any gap. */
        REPLACE,
        /** The record has all changes since a position that the state has reached. */
        APPLY,
        /** The record builds on a later state than the one reached, so a checkpoint is damaged or missing. */
        GAP;

        /** Returns the step of a logged state with the given base, for a state that has reached a position. */
        public static Step of(long base, long reached) {
            return base == 0 ? REPLACE : base <= reached ? APPLY : GAP;
        }
    }
}
