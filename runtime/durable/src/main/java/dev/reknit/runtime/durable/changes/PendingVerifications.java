package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.encoding.write.EncodingVerifier;
import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.VerificationMode;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the last journal record and checkpoint file of an object: compares their bytes with the live
 * {@linkplain dev.reknit.runtime.durable parts}. This closes a race. If another thread writes a new part just as it is
 * encoded, the write can come too late for the bytes, and too early for the tracking that the encoding starts.
 *
 * <p>An {@link EncodingVerifier} makes the comparison. Its {@code verifyKeys} compares the entries of maps and sets
 * that were saved one by one; those that differ always go straight to the {@link PendingChanges}. Its {@code goOn}
 * compares whole parts; those that differ go to the caller's consumer {@code found}. That is {@code pending.found} if a
 * save follows anyway, or {@code pending.foundOutside}, which also arranges a save.
 *
 * <p>Guarded by the object's lock, unless stated otherwise.
 */
final class PendingVerifications {
    private final PendingChanges pending;
    private final StateBinding binding;
    private final BiConsumer<Object, @Nullable Object> foundKey;
    private final Predicate<Object> isKnownChanged;

    /** The check of the last journal record, which completes before the next record is encoded. */
    private @Nullable EncodingVerifier ofRecord;

    /** The check of the last file, which proceeds in steps because a file can be large. */
    private volatile @Nullable EncodingVerifier ofFile;

    PendingVerifications(PendingChanges pending, StateBinding binding) {
        this.pending = pending;
        this.binding = binding;
        this.foundKey = pending::found;
        this.isKnownChanged = each -> pending.changed().has(each);
    }

    void setRecord(EncodingVerifier comparison) {
        ofRecord = comparison;
    }

    /** Sets the comparison for a file; null if the file was not written after all. */
    void setFile(@Nullable EncodingVerifier comparison) {
        ofFile = comparison;
    }

    /** Returns whether the last file still has to be verified. Called by any thread. */
    boolean hasFile() {
        return ofFile != null;
    }

    /**
     * Verifies the last record and up to a number of bytes of the last file, and arranges a save if they differ.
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
        EncodingVerifier comparison = ofRecord;
        if (comparison != null) {
            ofRecord = null;
            boolean isStrict =
                    !VerificationMode.allowsFallbacks(binding.object().store().environment());
            if (isStrict) {
                verifyUntracked(comparison, found);
            } else {
                comparison.verifyKeys(foundKey);
                comparison.goOn(/* bytes= */ Long.MAX_VALUE, isKnownChanged, found);
            }
        }
    }

    /**
     * Verifies only the untracked parts. The mode {@code reknit/verify=strict} checks each commit to expose a
     * missing write barrier. Reporting a tracked part here would save the write, and so hide that defect.
     */
    private void verifyUntracked(EncodingVerifier comparison, Consumer<Object> found) {
        comparison.verifyKeys((collection, key) -> {}); // Discards the entries, since their collections are tracked.
        comparison.goOn(Long.MAX_VALUE, isKnownChanged, each -> {
            if (CopyRules.isCopied(each)) { // The part is untracked.
                found.accept(each);
            }
        });
    }

    /**
     * Passes the parts that differ from the last file to a consumer. Skips those that are known to have changed since
     * the file was encoded, as they are expected to differ.
     */
    void verifyFile(long bytes, Consumer<Object> found) {
        EncodingVerifier comparison = ofFile;
        if (comparison != null) {
            comparison.verifyKeys((collection, key) -> {
                if (!pending.onlyInJournal().has(collection, key)) {
                    pending.found(collection, key);
                }
            });
            comparison.goOn(bytes, pending::isChangedSinceFile, found);
            ofFile = comparison.isDone() ? null : comparison;
        }
    }
}
