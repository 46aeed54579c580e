package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.StoreFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Writes one cargo to a site during one term. What the site has of a file is not sent again, also after a failure or a
 * restart. For one thread.
 */
final class Upload {
    /** An extent that is smaller is sent again with what follows it, so that a segment does not end up in thousands. */
    static final int SMALL = 256 << 10;

    private static final int LARGEST = 4 << 20;

    private final Site site;
    private final Runnable progress;
    private final Map<String, ShippedFile> sent = new HashMap<>();

    /** Those of them that are known to be of the files as they are now. */
    private final Set<String> compared = new HashSet<>();

    private ObjectName last;

    /**
     * Goes on from what the site has.
     *
     * @param progress is run for each object that was written
     */
    Upload(Site site, String cargo, long token, Runnable progress) throws IOException {
        this.site = site;
        this.progress = progress;
        last = new ObjectName(cargo, token, 0, ObjectName.INDEX);
        Manifest there = new Download(site, cargo).latestIfWhole();
        if (there != null) {
            sent.putAll(there.files());
            forgetMissing();
        }
    }

    /** Looks which objects the site has lost. */
    void forgetMissing() throws IOException {
        Set<String> objects = Set.copyOf(site.list());
        sent.replaceAll((name, file) -> new ShippedFile(
                file.size(),
                file.extents().stream()
                        .takeWhile(each -> objects.contains(each.object()))
                        .toList()));
    }

    /** Has files be compared with what was sent, since they may have changed otherwise than by growing. */
    void distrust(Predicate<String> names) {
        compared.removeIf(names);
    }

    ShippedFile sent(String name) {
        return sent.getOrDefault(name, ShippedFile.EMPTY);
    }

    /** Sends what is missing of some files. Nobody reads it before it is in an index. */
    SortedMap<String, ShippedFile> send(Folder folder, List<StoreFiles.Part> parts) throws IOException {
        SortedMap<String, ShippedFile> files = new TreeMap<>();
        for (StoreFiles.Part each : parts) {
            if (!compared.contains(each.name()) || sent(each.name()).end() != each.end()) {
                try (DataFile file = folder.open(each.name())) {
                    send(each, file);
                }
            }
            files.put(each.name(), sent(each.name()));
        }
        return files;
    }

    private void send(StoreFiles.Part part, DataFile file) throws IOException {
        List<Extent> extents = new ArrayList<>();
        long end = 0;
        for (Extent each : sent(part.name()).extents()) {
            long next = end + each.length();
            boolean fits = next == part.end() || next < part.end() && each.length() >= SMALL;
            if (!fits || !compared.contains(part.name()) && !each.isIn(file, end)) {
                break;
            }
            extents.add(each);
            end = next;
        }
        sent.put(part.name(), new ShippedFile(part.bytes(), extents));
        compared.add(part.name());
        while (end < part.end()) {
            byte[] bytes = Extent.read(file, end, (int) Math.min(LARGEST, part.end() - end));
            extents.add(Extent.of(write(ObjectName.DATA, bytes), bytes));
            end += bytes.length;
        }
    }

    Manifest index(long position, long millis, SortedMap<String, ShippedFile> files) throws IOException {
        Manifest manifest = new Manifest(last.next(ObjectName.INDEX), position, millis, files);
        write(ObjectName.INDEX, manifest.bytes());
        sent.keySet().retainAll(files.keySet());
        compared.retainAll(files.keySet());
        return manifest;
    }

    /** Only right after an index or a tail that was written without a failure. */
    void tail(Tail tail) throws IOException {
        write(ObjectName.TAIL, tail.bytes());
    }

    private ObjectName write(String kind, byte[] bytes) throws IOException {
        last = last.next(kind);
        if (!Terms.create(site, last.toString(), bytes)) {
            throw new IOException("something else has written " + last + "; give each store a place of its own");
        }
        progress.run();
        return last;
    }

    /**
     * Deletes what an index has made needless. Any thread may, at any later time: no index after it has any of that.
     *
     * @param index one that was {@linkplain Tenure#confirm confirmed}
     * @return whether the site has all that the index needs
     */
    static boolean sweep(Site site, Manifest index) throws IOException {
        Set<String> needed = index.objects();
        needed.add(index.name().toString());
        List<ObjectName> needless = new ArrayList<>();
        for (ObjectName each : ObjectName.list(site, index.name().cargo())) {
            if (!needed.remove(each.toString()) && ObjectName.ORDER.compare(each, index.name()) < 0) {
                needless.add(each);
            }
        }
        if (!needed.isEmpty()) {
            return false;
        }
        for (ObjectName each : needless) {
            site.delete(each.toString());
        }
        return true;
    }
}
