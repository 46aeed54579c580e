package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.Checksummed;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The files of a folder at one moment, and where at the site their bytes are.
 *
 * @param name of the index or tail that it ends with
 * @param position the last of the log
 * @param millis all that was acknowledged before this time is in it, by the clock of the first place
 */
record Manifest(ObjectName name, long position, long millis, SortedMap<String, ShippedFile> files) {
    /** Whoever can write to a site must not be able to lead a standby out of its folder. */
    static final Pattern PLAIN_NAME = Pattern.compile("\\w[\\w.-]*");

    Manifest with(Tail tail) {
        ObjectName next = name.next(ObjectName.TAIL);
        SortedMap<String, ShippedFile> more = new TreeMap<>(files);
        if (tail.records().length > 0) {
            more.computeIfPresent(tail.file(), (any, file) -> file.with(Extent.of(next, tail.records())));
        }
        return new Manifest(next, tail.position(), tail.millis(), more);
    }

    Set<String> objects() {
        Set<String> objects = new HashSet<>();
        files.values().forEach(file -> file.extents().forEach(each -> objects.add(each.object())));
        return objects;
    }

    byte[] bytes() {
        return Checksummed.write(out -> {
            out.writeLong(position);
            out.writeLong(millis);
            out.writeInt(files.size());
            for (Map.Entry<String, ShippedFile> file : files.entrySet()) {
                out.writeUTF(file.getKey());
                out.writeLong(file.getValue().size());
                out.writeInt(file.getValue().extents().size());
                for (Extent each : file.getValue().extents()) {
                    out.writeUTF(each.object());
                    out.writeInt(each.length());
                    out.writeLong(each.hash());
                }
            }
        });
    }

    static Manifest of(byte[] bytes, ObjectName name) throws IOException {
        DataInputStream in = Checksummed.read(bytes, name.toString());
        Manifest manifest = new Manifest(name, in.readLong(), in.readLong(), new TreeMap<>());
        for (int files = in.readInt(); files > 0; files--) {
            String file = plain(in.readUTF());
            long size = in.readLong();
            List<Extent> extents = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                extents.add(new Extent(plain(in.readUTF()), in.readInt(), in.readLong()));
            }
            manifest.files.put(file, new ShippedFile(size, extents));
        }
        return manifest;
    }

    private static String plain(String name) throws IOException {
        if (!PLAIN_NAME.matcher(name).matches()) {
            throw new IOException("an index names a file outside of its folder");
        }
        return name;
    }
}
