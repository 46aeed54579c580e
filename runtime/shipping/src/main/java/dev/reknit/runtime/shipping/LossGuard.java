package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.ReadFolder;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.internal.CopyAudit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Prevents the loss of a local file from being shipped to the site. While a store is open, only its own deletions are
 * shipped. After it has been closed, a missing file may have been deleted or lost, so the first shipment is audited: a
 * file that the store still needs stays at the site, and if the site lacks it too, nothing is shipped.
 */
final class LossGuard {
    private final Folder folder;
    private final Upload upload;
    private final @Nullable KeyProvider keys;

    /** Whether an audit has found no file missing locally, so that later shipments need none. */
    private boolean isComplete;

    LossGuard(Folder folder, Upload upload, @Nullable KeyProvider keys) {
        this.folder = folder;
        this.upload = upload;
        this.keys = keys;
    }

    /**
     * Returns the local files, plus the site's copies of files that were lost locally.
     *
     * @param local the local files, starting with the oldest <i>segment</i>, a file of the journal
     * @throws StoreCorruptException if the store could not be restored from the result
     */
    List<StoreFiles.Part> complete(List<StoreFiles.Part> local, PinnedStore.Pin pin) throws IOException {
        if (isComplete) {
            return local;
        }
        Map<String, StoreFiles.Part> parts = new TreeMap<>();
        local.forEach(each -> parts.put(each.name(), each));
        // After an erasure, the site must not keep earlier segments, which may have the erased records.
        if (!upload.followsErasure()) {
            lostSegments(local.get(0).name())
                    .forEach(each -> parts.put(each, upload.substitute(each, "the file is missing")));
        }
        // The audit must not see the records that the running store has appended since it was pinned.
        boolean hasNoRecords = pin.position() < pin.first();
        Folder pinned = hasNoRecords ? folder : StoreFiles.until(folder, pin.position());
        // The view lists the live key set, so each audit sees the substitutes so far, which may need further files.
        Folder view = new View(parts.keySet(), pinned);
        for (List<Flaw> missing = audit(view); !missing.isEmpty(); missing = audit(view)) {
            for (Flaw each : missing) {
                if (parts.containsKey(each.file()) || !upload.names().contains(each.file())) {
                    throw new StoreCorruptException(folder.toString(), each);
                }
                parts.put(each.file(), upload.substitute(each.file(), each.text()));
            }
        }
        isComplete = parts.size() == local.size(); // No substitute was added.
        return List.copyOf(parts.values());
    }

    /**
     * Returns the segments before {@code oldest} that were lost, and that the site has. Normally the store prunes a
     * segment only after the site has dropped it. On a full disk it prunes earlier, and notes up to which segment;
     * those were not lost.
     */
    private List<String> lostSegments(String oldest) throws IOException {
        Predicate<String> isEarlier = each -> StoreLayout.isSegment(each) && each.compareTo(oldest) < 0;
        // The site's earlier segments lead up to the local journal only if it has the oldest local one too.
        boolean continuesSite =
                upload.names().contains(oldest) && folder.list().stream().noneMatch(isEarlier);
        String prunedBefore = StoreLayout.prunedBefore(folder);
        Predicate<String> isLost = isEarlier.and(each -> each.compareTo(prunedBefore) >= 0);
        return continuesSite ? upload.names().stream().filter(isLost).toList() : List.of();
    }

    private List<Flaw> audit(Folder view) {
        try {
            return CopyAudit.all().stream()
                    .flatMap(each -> each.missingFiles(view, keys).stream())
                    .toList();
        } catch (StoreException e) {
            // Damage has its own exception, and an I/O failure has a cause.
            if (e instanceof StoreCorruptException || e.getCause() != null) {
                throw e;
            }
            // Otherwise the audit cannot read the store, because the application has bound it with its own encryption
            // keys. The grace period still protects the files at the site.
            return List.of();
        }
    }

    /** A view of the store as it will exist at the site after the shipment. */
    private final class View extends ReadFolder {
        private final Set<String> names;
        private final Folder local;

        View(Set<String> names, Folder local) {
            this.names = names;
            this.local = local;
        }

        @Override
        public List<String> list() {
            return new ArrayList<>(names);
        }

        @Override
        public DataFile open(String name) throws IOException {
            return upload.open(name, local);
        }

        @Override
        public String toString() {
            return folder.toString();
        }
    }
}
