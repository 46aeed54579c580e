package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.BackupFileReader;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import dev.reknit.runtime.store.internal.RemoteFolder;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The finished manifests and the indexes of the packs of a remote repository, which a schedule keeps between its
 * backups so that it downloads only the new ones. Each is read again in its {@linkplain VerificationRotation turn}, so
 * that damage is found. Another process may have named a cached backup, so no deletion may rely on this cache.
 *
 * @hidden Internal; not part of the API.
 */
public final class RepositoryCache {
    private final Map<String, Entry> byName = new ConcurrentSkipListMap<>();
    private Instant lastUse = Instant.EPOCH;

    private record Entry(long size, SoftReference<Object> content) {}

    /** Creates an empty cache. */
    public RepositoryCache() {}

    /** Returns a view of a locked repository that uses this cache, or the folder itself if it is local. */
    public Folder attach(Folder folder, @Nullable KeyProvider keys, Instant now) {
        if (!(folder instanceof RemoteFolder)) {
            return folder;
        }
        Set<String> names = sameRepository(folder, keys);
        byName.keySet()
                .removeIf(each -> !names.contains(each) || VerificationRotation.isDue(each.hashCode(), lastUse, now));
        lastUse = now;
        return new View(folder, this);
    }

    /** Returns the files of a repository, or none unless it still has the newest manifest that this cache has. */
    private Set<String> sameRepository(Folder folder, @Nullable KeyProvider keys) {
        Manifest newest = null;
        for (Entry each : byName.values()) {
            newest = each.content.get() instanceof Manifest manifest ? manifest : newest;
        }
        if (newest == null) {
            return Set.of();
        }
        try (BackupFileReader file = BackupFileReader.open(folder, BackupFile.BACKUP, newest.number(), keys)) {
            Manifest stored = Manifest.read(newest.number(), file.last(), file.keyId());
            boolean isSame = stored.origin().repository() == newest.origin().repository()
                    && stored.backup().equals(newest.backup())
                    && stored.key().equals(newest.key());
            return isSame ? Set.copyOf(folder.list()) : Set.of();
        } catch (IOException | RuntimeException reportedByTheBackup) {
            return Set.of();
        }
    }

    /** Returns the cached content of a file; null if the folder has no cache, or the file has another size now. */
    static @Nullable Object get(Folder folder, String name) throws IOException {
        Entry entry = folder instanceof View view ? view.cache.byName.get(name) : null;
        if (entry == null) {
            return null;
        }
        try (DataFile file = folder.open(name)) {
            return file.size() == entry.size ? entry.content.get() : null;
        }
    }

    /** Returns whether {@link #put} has an effect. */
    static boolean isUsedBy(Folder folder) {
        return folder instanceof View;
    }

    static void put(Folder folder, String name, long size, Object content) {
        if (folder instanceof View view) {
            view.cache.byName.put(name, new Entry(size, new SoftReference<>(content)));
        }
    }

    private static final class View extends ForwardingFolder implements RemoteFolder {
        private final RepositoryCache cache;

        View(Folder folder, RepositoryCache cache) {
            super(folder);
            this.cache = cache;
        }

        @Override
        public void rename(String from, String to) throws IOException {
            cache.byName.remove(to);
            super.rename(from, to);
        }

        @Override
        public void delete(String name) throws IOException {
            cache.byName.remove(name);
            super.delete(name);
        }
    }
}
