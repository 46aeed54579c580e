package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.internal.Parallel;
import dev.reknit.runtime.store.internal.SmallFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes shipped files into a folder. A shipped file consists of <i>extents</i>, which are ranges of the site's
 * objects, up to its {@code end()}, followed by zeros up to its {@code size()}. The caller calls {@link #plan} for each
 * file, and then {@link #run}. Each object is downloaded once, several at a time, and fsyncs are batched.
 */
final class FileAssembly implements AutoCloseable {
    private static final int ZEROS_PER_WRITE = 1 << 20;

    /** The size of the objects that are downloaded together. */
    private static final long WINDOW_BYTES = Math.min(16 << 20, ObjectCache.CAPACITY - (4 << 20));

    private static final int FILES_PER_BATCH = 128;

    private final Folder folder;
    /** The names of the files that the folder had at the start. */
    private final Set<String> existing;

    private final Download download;
    private final Map<String, List<Write>> byObject = new LinkedHashMap<>();
    private final Map<Target, DataFile> open = new ConcurrentHashMap<>();
    private final List<Target> complete = new ArrayList<>();

    private record Write(Target target, long position, Extent extent) {}

    /** A file to assemble. A new one gets a temporary name until it is durable; an existing one is updated in place. */
    private final class Target {
        final String name;
        /** The name under which the file is written. */
        final String workingName;

        final ShippedFile wanted;

        /** Whether the zeros must be written, because the local file is not known to have them already. */
        final boolean needsPadding;

        /** The number of extents that remain to be written. */
        int missing;

        Target(String name, ShippedFile wanted, @Nullable ShippedFile before) {
            this.name = name;
            this.wanted = wanted;
            workingName = existing.contains(name) ? name : name + SmallFiles.UNFINISHED;
            needsPadding = before == null || before.end() > wanted.end() || before.size() != wanted.size();
        }
    }

    FileAssembly(Folder folder, Set<String> existing, Download download) {
        this.folder = folder;
        this.existing = existing;
        this.download = download;
    }

    /**
     * Finds the extents that a local file lacks. The file's previous shipped state is taken into account if it is
     * known.
     */
    void plan(String name, ShippedFile wanted, @Nullable ShippedFile before) throws IOException {
        Target target = new Target(name, wanted, before);
        Set<Extent> extentsBefore = before == null ? Set.of() : Set.copyOf(before.extents());
        try (DataFile file = existing.contains(target.workingName) ? folder.open(target.workingName) : null) {
            long at = 0;
            for (Extent each : wanted.extents()) {
                if (file == null || (!extentsBefore.contains(each) && !each.isIn(file, at))) {
                    byObject.computeIfAbsent(each.object(), _ -> new ArrayList<>())
                            .add(new Write(target, at, each));
                    target.missing++;
                }
                at += each.length();
            }
        }
        completeIfWritten(target);
    }

    /** Downloads and writes the extents that {@link #plan} has found missing. */
    void run() throws IOException {
        Iterator<List<Write>> objects = byObject.values().iterator();
        while (objects.hasNext()) {
            List<Write> window = new ArrayList<>();
            for (long bytes = 0; bytes < WINDOW_BYTES && objects.hasNext(); ) {
                window.addAll(objects.next());
                bytes += window.getLast().extent.objectBytes();
            }
            // Prefetch the objects into the download's cache.
            Parallel.map(
                    window.stream().map(each -> each.extent.object()).distinct().toList(),
                    Parallel.TRANSFERS,
                    download::object);
            for (Write each : window) {
                ByteBuffer bytes = ByteBuffer.wrap(download.fetch(each.extent));
                openOnce(each.target).write(each.position, bytes);
                each.target.missing--;
                completeIfWritten(each.target);
            }
        }
        publish();
    }

    private DataFile openOnce(Target target) throws IOException {
        DataFile file = open.get(target);
        if (file == null) {
            file = existing.contains(target.workingName)
                    ? folder.open(target.workingName)
                    : folder.create(target.workingName);
            open.put(target, file);
        }
        return file;
    }

    private void completeIfWritten(Target target) throws IOException {
        if (target.missing > 0) {
            return;
        }
        DataFile file = openOnce(target);
        if (target.needsPadding) {
            long size = target.wanted.size();
            for (long at = target.wanted.end(); at < size; at += ZEROS_PER_WRITE) {
                file.write(at, ByteBuffer.allocate((int) Math.min(ZEROS_PER_WRITE, size - at)));
            }
            file.truncate(size);
        }
        complete.add(target);
        if (complete.size() >= FILES_PER_BATCH) {
            publish();
        }
    }

    /** Fsyncs and closes the complete files, and gives the new ones their final names. */
    private void publish() throws IOException {
        Parallel.map(complete, folder instanceof DiskFolder ? Parallel.FSYNCS : 1, each -> {
            try (DataFile file = Objects.requireNonNull(open.remove(each))) {
                file.force();
            }
            return true;
        });
        for (Target each : complete) {
            if (!each.workingName.equals(each.name)) {
                folder.rename(each.workingName, each.name);
            }
        }
        complete.clear();
    }

    @Override
    public void close() throws IOException {
        for (DataFile each : open.values()) {
            each.close();
        }
    }
}
