package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.internal.Parallel;
import dev.reknit.runtime.store.internal.RemoteFolder;
import dev.reknit.runtime.store.internal.SmallFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/**
 * A backup repository at a site. Each file is one object of the same name, so the repository can be copied to a folder
 * and back. A new file stays on the heap until it has its final name.
 */
final class SiteFolder implements RemoteFolder {
    /** The maximum number of concurrent uploads. */
    private static final int MAX_UPLOADS = 3;

    private final Site site;

    /** Null if the repository is only read. */
    private final @Nullable SiteLock lock;

    private final ObjectCache<SiteFile.Range, FutureTask<byte[]>> cache = new ObjectCache<>();
    private final Map<String, Draft> drafts = new HashMap<>();
    /** The uploads that have not been awaited yet, by file name, oldest first. */
    private final Map<String, FutureTask<Boolean>> uploads = new LinkedHashMap<>();

    /**
     * The cached sizes of the site's objects. A writer lists the site only once, because no other process changes the
     * site while the writer holds the lock.
     */
    private @Nullable Map<String, Long> sizes;

    SiteFolder(Site site, @Nullable SiteLock lock) {
        this.site = site;
        this.lock = lock;
    }

    /**
     * Returns {@link #sizes}, and lists the site if they are not cached. A writer then also deletes unfinished uploads.
     */
    private Map<String, Long> sizes() throws IOException {
        if (sizes == null) {
            Map<String, Long> found = new HashMap<>();
            for (Map.Entry<String, Long> each : site.sizes().entrySet()) {
                if (BackupFile.isStored(each.getKey())) {
                    found.put(each.getKey(), each.getValue());
                } else if (lock != null && each.getKey().matches("\\d{20}\\.(pack|backup)\\..*\\.tmp")) {
                    site.delete(each.getKey()); // This object was left behind by an interrupted upload.
                }
            }
            sizes = found;
        }
        return sizes;
    }

    @Override
    public synchronized List<String> list() throws IOException {
        if (lock == null) { // A reader lists the site each time, since a writer may have changed it.
            Map<String, Long> before = sizes;
            sizes = null;
            if (!sizes().equals(before)) {
                cache.clear();
            }
        }
        SortedSet<String> names = new TreeSet<>(sizes().keySet());
        names.addAll(drafts.keySet());
        return new ArrayList<>(names);
    }

    @Override
    public synchronized DataFile create(String name) throws IOException {
        if (sizes().containsKey(name) || drafts.containsKey(name)) {
            throw new FileAlreadyExistsException(name);
        }
        Draft draft = new Draft(name);
        drafts.put(name, draft);
        return draft;
    }

    @Override
    public synchronized DataFile open(String name) throws IOException {
        if (uploads.containsKey(name)) {
            awaitUploads(0);
        }
        Long size = sizes().get(name);
        if (size == null) {
            throw new NoSuchFileException(name);
        }
        return new SiteFile(site, name, size, cache);
    }

    /**
     * Uploads a file under its new name. Packs are uploaded in the background. Any other file waits for the earlier
     * uploads and for its own, so it never appears at the site before the packs that it refers to.
     */
    @Override
    public synchronized void rename(String from, String to) throws IOException {
        Draft draft = drafts.remove(from);
        byte[] bytes = draft == null ? site.read(from) : Arrays.copyOf(draft.bytes, draft.size);
        if (bytes == null) {
            throw new NoSuchFileException(from);
        }
        boolean isPack = from.equals(BackupFile.PACK.unborn()); // The temporary name of a new pack.
        awaitUploads(isPack ? MAX_UPLOADS - 1 : 0); // A pack needs only room for one more upload.
        checkLock();
        boolean exists = sizes().put(to, (long) bytes.length) != null;
        uploads.put(to, IoThread.begin(() -> upload(to, bytes, exists)));
        awaitUploads(isPack ? MAX_UPLOADS : 0); // Any other file waits for its own upload.
        if (draft == null) {
            delete(from); // An existing object is renamed by copying it.
        }
    }

    private boolean upload(String name, byte[] bytes, boolean exists) throws IOException {
        // Terms.create also succeeds if a repeated request finds the object that it has written itself.
        if (exists) {
            cache.clear();
            site.replace(name, bytes);
        } else if (!Terms.create(site, name, bytes)) {
            throw new IOException("another process has written " + name + "; run it again");
        }
        return true;
    }

    /**
     * Waits for the oldest uploads, until at most the given number remain. If one fails, waits for all, and forgets the
     * cached sizes, which count every upload as successful.
     */
    private void awaitUploads(int remaining) throws IOException {
        try {
            var oldest = uploads.values().iterator();
            while (uploads.size() > remaining) {
                IoThread.await(oldest.next());
                oldest.remove();
            }
        } catch (IOException e) {
            List<FutureTask<Boolean>> rest = List.copyOf(uploads.values());
            uploads.clear();
            sizes = null;
            Parallel.awaitAll(rest);
            throw e;
        }
    }

    private void checkLock() throws IOException {
        if (lock == null) {
            throw new IOException("it is open for reading only");
        }
        lock.check();
    }

    @Override
    public synchronized void delete(String name) throws IOException {
        if (drafts.remove(name) == null) {
            awaitUploads(0);
            checkLock();
            site.delete(name);
            sizes().remove(name);
            cache.clear();
        }
    }

    @Override
    public void sync() {}

    @Override
    public synchronized void close() throws IOException {
        try (site;
                lock) {
            awaitUploads(0);
        }
    }

    @Override
    public String toString() {
        return site.toString();
    }

    /** A new file on the heap. It is uploaded when it is renamed, or closed under a name that is not temporary. */
    private final class Draft implements DataFile {
        private final String name;
        private byte[] bytes = {};
        private int size;

        Draft(String name) {
            this.name = name;
        }

        @Override
        public synchronized void write(long position, ByteBuffer data) {
            size = Math.max(size, Math.toIntExact(position + data.remaining()));
            if (size > bytes.length) {
                bytes = Arrays.copyOf(bytes, size + size / 2);
            }
            data.get(bytes, (int) position, data.remaining());
        }

        @Override
        public synchronized int read(long position, ByteBuffer into) {
            int from = (int) Math.min(position, size);
            int length = Math.min(into.remaining(), size - from);
            into.put(bytes, from, length);
            return length;
        }

        @Override
        public void force() {}

        @Override
        public synchronized void truncate(long end) {
            size = (int) Math.min(size, end);
            bytes = Arrays.copyOf(bytes, size);
        }

        @Override
        public synchronized long size() {
            return size;
        }

        @Override
        public void close() throws IOException {
            if (!name.endsWith(SmallFiles.UNFINISHED)) {
                rename(name, name); // Uploads the file, which already has its final name.
            }
        }
    }
}
