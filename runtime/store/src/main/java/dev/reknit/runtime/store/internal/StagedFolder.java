package dev.reknit.runtime.store.internal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A view of a store as it will be after a repair. Reads go to the store, changes go to staged files, and
 * {@link #commit} applies all changes atomically. So a repair can be tried, verified and described before anything is
 * changed. Thread-safe.
 *
 * <p>A commit consists of renames, its <em>steps</em>: first each discarded file is moved aside, and then each staged
 * file gets its final name. The commit writes them into a file that is named like a first segment, but is not a valid
 * segment. Every release refuses to open the store while that file exists, and {@link #finishInterrupted} repeats the
 * steps after a crash.
 */
public final class StagedFolder implements Folder {
    /** The name of the file with the steps of an unfinished commit. */
    private static final String STEPS = "0".repeat(20) + ".log";
    /** The suffix of a discarded file that is kept. */
    private static final String KEPT_SUFFIX = ".damaged";
    /** The prefix of a discarded file that is deleted once the commit has finished. */
    private static final String REPLACED = StoreLayout.STAGED + "replaced-";

    private static final int CHUNK = 1 << 20;

    private final Folder store;
    private final Folder staging;

    /** The names of the files that the store had when this view was created. */
    @GuardedBy("this")
    private final Set<String> original = new TreeSet<>();

    /** The files of this view, by name. */
    private final SortedMap<String, Source> files = new TreeMap<>();

    /** The number of staged files so far, which makes their names unique. */
    @GuardedBy("this")
    private int created;

    /** The location of a file's bytes. It stays associated with the file when the file is renamed. */
    private static final class Source {
        private Folder folder;
        private String name;

        /** The name that this file has in the store, even after it is changed or renamed; null if it is new. */
        private final @Nullable String origin;

        /** Whether the bytes are in a staged file, which may be changed. Otherwise they are in the store or a copy. */
        private boolean isStaged;

        Source(Folder folder, String name, @Nullable String origin) {
            this.folder = folder;
            this.name = name;
            this.origin = origin;
        }
    }

    /**
     * Creates a view without changes, and deletes the staged files of earlier attempts.
     *
     * @param staging the folder that receives the changes; must be the store itself if they are to be committed
     */
    public StagedFolder(Folder store, Folder staging) throws IOException {
        this.store = store;
        this.staging = staging;
        deleteStaged(staging);
        for (String each : store.list()) {
            if (!isStagedName(each) && !each.endsWith(SmallFiles.UNFINISHED)) {
                original.add(each);
                files.put(each, new Source(store, each, each));
            }
        }
    }

    private static boolean isStagedName(String name) {
        return name.startsWith(StoreLayout.STAGED) && name.endsWith(SmallFiles.UNFINISHED);
    }

    /** Deletes all staged files. Must not be called while a commit is unfinished. */
    public static void deleteStaged(Folder staging) throws IOException {
        for (String each : staging.list()) {
            if (isStagedName(each)) {
                staging.delete(each);
            }
        }
    }

    /**
     * Adds or replaces a file with the file of the same name in another folder. That folder has to stay open until the
     * commit.
     */
    public synchronized void link(String name, Folder copy) throws IOException {
        deleteIfStaged(files.put(name, new Source(copy, name, null)));
    }

    // ---- committing

    /** Returns the data files of the store that are deleted or replaced, but not those that are changed in place. */
    public synchronized List<String> discarded() {
        return original.stream()
                .filter(each -> isData(each) && (!files.containsKey(each) || !each.equals(files.get(each).origin)))
                .toList();
    }

    /**
     * Returns whether a file holds data. This includes the segments that earlier releases kept for an unfinished
     * repair.
     */
    private static boolean isData(String name) {
        return StoreLayout.isData(name) || name.matches("\\d{20}\\.log");
    }

    /** Applies the changes to the store. Returns the new names of the {@link #discarded} files. */
    public synchronized List<String> commit() throws IOException {
        return commit(/* keepsDiscarded= */ true);
    }

    /** Applies the changes to the store, and deletes the {@link #discarded} files. */
    public synchronized void commitAndDelete() throws IOException {
        commit(/* keepsDiscarded= */ false);
    }

    private synchronized List<String> commit(boolean keepsDiscarded) throws IOException {
        if (staging != store) {
            throw new IllegalStateException("The changes are staged outside of " + store);
        }
        deleteReplaced(store);
        // Each line is one rename: the old name, a space, and the new name.
        StringBuilder steps = new StringBuilder();
        List<String> setAside = new ArrayList<>();
        for (String each : discarded()) {
            String aside = keepsDiscarded ? unusedKeptName(each) : REPLACED + each;
            setAside.add(aside);
            steps.append(each).append(' ').append(aside).append('\n');
        }
        for (Map.Entry<String, Source> each : files.entrySet()) {
            Source source = each.getValue();
            if (needsCommit(each.getKey(), source)) {
                stage(source);
                try (DataFile file = staging.open(source.name)) {
                    file.force();
                }
                steps.append(source.name).append(' ').append(each.getKey()).append('\n');
            }
        }
        store.sync();
        // Writing the steps is the commit point.
        byte[] text = steps.toString().getBytes(StandardCharsets.UTF_8);
        SmallFiles.replace(
                store,
                STEPS,
                ByteBuffer.allocate(Long.BYTES + text.length)
                        .putLong(StoreLayout.REPAIR_MAGIC)
                        .put(text)
                        .array());
        finishInterrupted(store);
        return setAside;
    }

    @GuardedBy("this")
    private String unusedKeptName(String name) {
        String kept = name + KEPT_SUFFIX;
        for (int i = 2; original.contains(kept); i++) {
            kept = name + KEPT_SUFFIX + i;
        }
        return kept;
    }

    /** Returns whether a file of this view is data or history, and is new, changed or renamed. */
    private static boolean needsCommit(String name, Source source) {
        boolean differsFromStore = source.isStaged || !name.equals(source.origin);
        return (isData(name) || StoreLayout.HISTORY.contains(name)) && differsFromStore;
    }

    /** Returns whether a commit has begun and not finished. */
    public static boolean isInterrupted(Folder store) throws IOException {
        return readSteps(store) != null;
    }

    /** Finishes a commit that has begun. Each step is a rename, and is skipped if it has already been done. */
    public static void finishInterrupted(Folder store) throws IOException {
        List<String> steps = readSteps(store);
        if (steps == null) {
            return;
        }
        Set<String> present = new HashSet<>(store.list());
        // All discarded files are durably moved aside before a staged file replaces any of them. If the new name
        // exists, that step is done, and the old name may already belong to the replacement.
        for (String each : steps) {
            String from = oldName(each);
            String to = newName(each);
            if (!isStagedName(from) && present.contains(from) && !present.contains(to)) {
                store.rename(from, to);
                if (!to.startsWith(REPLACED)) {
                    Environment.current().publish(StoreCode.REPAIR_FILE_QUARANTINED.at(store, from, to));
                }
            }
        }
        store.sync();
        for (String each : steps) {
            String from = oldName(each);
            if (isStagedName(from) && present.contains(from)) {
                store.rename(from, newName(each));
            }
        }
        store.sync();
        deleteStaged(store);
        // The journal's bounds are files that name its oldest and newest segment, which the commit may have changed. So
        // the old bounds are deleted before STEPS. The new ones follow it, since STEPS looks like a segment.
        StoreLayout.deleteBounds(store);
        store.delete(STEPS);
        store.sync();
        StoreLayout.resetBounds(store);
        deleteReplaced(store);
    }

    /** Reads the steps of an unfinished commit; null if there is none. */
    private static @Nullable List<String> readSteps(Folder store) throws IOException {
        byte[] bytes = SmallFiles.read(store, STEPS);
        if (bytes == null
                || bytes.length < Long.BYTES
                || ByteBuffer.wrap(bytes).getLong() != StoreLayout.REPAIR_MAGIC) {
            return null;
        }
        return new String(bytes, Long.BYTES, bytes.length - Long.BYTES, StandardCharsets.UTF_8)
                .lines()
                .toList();
    }

    private static String oldName(String step) {
        return step.substring(0, step.indexOf(' '));
    }

    private static String newName(String step) {
        return step.substring(step.indexOf(' ') + 1);
    }

    /** Must not be called while a commit is unfinished, since these files show which of its steps are done. */
    private static void deleteReplaced(Folder store) throws IOException {
        for (String each : store.list()) {
            if (each.startsWith(REPLACED)) {
                store.delete(each);
            }
        }
    }

    // ---- the view

    @Override
    public synchronized DataFile create(String name) throws IOException {
        if (files.containsKey(name)) {
            throw new FileAlreadyExistsException(name);
        }
        Source source = new Source(staging, allocateStagedName(), null);
        source.isStaged = true;
        DataFile file = staging.create(source.name);
        files.put(name, source);
        return file;
    }

    @GuardedBy("this")
    private String allocateStagedName() {
        return StoreLayout.STAGED + ++created + SmallFiles.UNFINISHED;
    }

    @Override
    public synchronized DataFile open(String name) throws IOException {
        Source source = source(name);
        DataFile file = source.folder.open(source.name);
        return source.isStaged ? file : new CopyOnWrite(source, file);
    }

    private Source source(String name) throws NoSuchFileException {
        Source source = files.get(name);
        if (source == null) {
            throw new NoSuchFileException(name);
        }
        return source;
    }

    /** Copies a file into the staging folder, unless it is already there. */
    private synchronized void stage(Source source) throws IOException {
        if (source.isStaged) {
            return;
        }
        String staged = allocateStagedName();
        try (DataFile from = source.folder.open(source.name);
                DataFile to = staging.create(staged)) {
            ByteBuffer bytes = ByteBuffer.allocate(CHUNK);
            for (long at = 0; from.read(at, bytes.clear()) > 0; at += CHUNK) {
                to.write(at, bytes.flip());
            }
        }
        source.folder = staging;
        source.name = staged;
        source.isStaged = true;
    }

    @Override
    public synchronized void rename(String from, String to) throws IOException {
        Source source = source(from);
        files.remove(from);
        deleteIfStaged(files.put(to, source));
    }

    @Override
    public synchronized void delete(String name) throws IOException {
        deleteIfStaged(source(name));
        files.remove(name);
    }

    private void deleteIfStaged(@Nullable Source source) throws IOException {
        if (source != null && source.isStaged) {
            staging.delete(source.name);
        }
    }

    @Override
    public synchronized List<String> list() {
        return new ArrayList<>(files.keySet());
    }

    /** Does nothing, because staged files need not be durable before the commit. */
    @Override
    public void sync() {}

    @Override
    public void close() {}

    @Override
    public String toString() {
        return store.toString();
    }

    /** A file of the store or of a copy, which is staged before its first change. */
    private final class CopyOnWrite implements DataFile {
        private final Source source;
        private DataFile file;
        private boolean isWritable;

        CopyOnWrite(Source source, DataFile file) {
            this.source = source;
            this.file = file;
        }

        private synchronized DataFile writable() throws IOException {
            if (!isWritable) {
                stage(source);
                file.close();
                file = staging.open(source.name);
                isWritable = true;
            }
            return file;
        }

        @Override
        public void write(long position, ByteBuffer data) throws IOException {
            writable().write(position, data);
        }

        @Override
        public void truncate(long size) throws IOException {
            writable().truncate(size);
        }

        @Override
        public synchronized int read(long position, ByteBuffer into) throws IOException {
            return file.read(position, into);
        }

        @Override
        public void force() {}

        @Override
        public synchronized long size() throws IOException {
            return file.size();
        }

        @Override
        public synchronized void close() throws IOException {
            file.close();
        }
    }
}
