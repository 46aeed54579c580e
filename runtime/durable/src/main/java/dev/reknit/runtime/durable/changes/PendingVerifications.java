package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.encoding.SecondLook;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.Verification;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds the last journal record and checkpoint file of an object until their bytes have been
 * {@linkplain SecondLook compared} with the live {@linkplain dev.reknit.runtime.durable parts}. Tracking of a part
 * starts when it is encoded, so both the barrier and the encoding can miss a write that another thread makes at that
 * moment. Guarded by the object's lock, unless stated otherwise.
 */
final class PendingVerifications {
    private final PendingChanges pending;
    private final StateBinding binding;
    private final BiConsumer<Object, @Nullable Object> foundKey;
    private final Predicate<Object> isKnownChanged;

    /** The check of the last journal record, which completes before the next record is encoded. */
    private @Nullable SecondLook ofRecord;

    private volatile @Nullable SecondLook ofFile;

    PendingVerifications(PendingChanges pending, StateBinding binding) {
        this.pending = pending;
        this.binding = binding;
        this.foundKey = pending::found;
        this.isKnownChanged = each -> pending.changed().has(each);
    }

    void setRecord(SecondLook comparison) {
        ofRecord = comparison;
    }

    /** Sets the comparison for a file; null if the file was not written after all. */
    void setFile(@Nullable SecondLook comparison) {
        ofFile = comparison;
    }

    /** Returns whether the last file still has to be verified. Called by any thread. */
    boolean hasFile() {
        return ofFile != null;
    }

    /**
     * Verifies the last record and up to a number of bytes of the last file, and notifies the listener of differences.
     *
     * @return whether nothing is left to verify
     */
    boolean advance(long fileBytes) {
        verifyRecord(pending.foundOutside);
        verifyFile(fileBytes, pending.foundOutside);
        return !hasFile();
    }

    /** Passes the parts that differ from the last record to a consumer. */
    void verifyRecord(Consumer<Object> found) {
        SecondLook comparison = ofRecord;
        if (comparison != null) {
            ofRecord = null;
            if (Verification.allowsFallbacks(binding.object().store().environment())) {
                comparison.lookAtKeys(foundKey); // Compares the map and set entries that were encoded one by one.
                comparison.goOn(Long.MAX_VALUE, isKnownChanged, found);
            } else {
                verifyUntracked(comparison, found);
            }
        }
    }

    /**
     * Verifies only the untracked parts. Used with {@code reknit/verify=strict}, which has to expose a missing write
     * barrier; comparing a tracked part here would save the write, and so hide that defect.
     */
    private void verifyUntracked(SecondLook comparison, Consumer<Object> found) {
        comparison.lookAtKeys((collection, key) -> {});
        comparison.goOn(Long.MAX_VALUE, isKnownChanged, each -> {
            if (CopyRules.isCopied(each)) {
                found.accept(each);
            }
        });
    }

    /**
     * Passes the parts that differ from the last file to a consumer, except the parts that have been written to the
     * journal since.
     */
    void verifyFile(long bytes, Consumer<Object> found) {
        SecondLook comparison = ofFile;
        if (comparison != null) {
            comparison.lookAtKeys((collection, key) -> {
                if (!pending.logged().has(collection, key)) {
                    pending.found(collection, key);
                }
            });
            comparison.goOn(bytes, pending::isChangedSinceFile, found);
            ofFile = comparison.isDone() ? null : comparison;
        }
    }
}
