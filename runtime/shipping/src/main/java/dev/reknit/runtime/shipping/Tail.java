package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.Checksummed;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The changes since the previous shipment: files that were created, grew or were deleted.
 *
 * @param position the last journal position; this and {@code millis} have the same meaning as in a {@link Manifest}
 * @param appended the new extents of each file, with the file's size
 * @param payload the bytes of the extents that are stored in the tail itself, which saves a request for small shipments
 */
record Tail(long position, long millis, List<String> deleted, Map<String, ShippedFile> appended, byte[] payload) {
    void applyTo(Map<String, ShippedFile> files) {
        deleted.forEach(files::remove);
        appended.forEach((name, more) -> files.merge(
                name,
                more,
                (before, after) -> new ShippedFile(
                        Math.max(before.size(), after.size()),
                        Stream.concat(before.extents().stream(), after.extents().stream())
                                .toList())));
    }

    byte[] bytes() {
        return Checksummed.write(Manifest.VERSION, out -> {
            out.writeLong(position);
            out.writeLong(millis);
            out.writeInt(deleted.size());
            for (String each : deleted) {
                out.writeUTF(each);
            }
            Manifest.writeFiles(out, appended);
            out.write(payload);
        });
    }

    static Tail of(byte[] bytes, String name) throws IOException {
        DataInputStream in = Checksummed.read(bytes, Manifest.VERSION, name);
        long position = in.readLong();
        long millis = in.readLong();
        if (bytes[0] == 1) {
            String segment = Extent.readName(in);
            byte[] records = in.readAllBytes();
            List<Extent> extents = records.length == 0 ? List.of() : List.of(Extent.of(name, records));
            return new Tail(position, millis, List.of(), Map.of(segment, new ShippedFile(0, extents)), records);
        }
        List<String> deleted = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            deleted.add(in.readUTF());
        }
        return new Tail(position, millis, deleted, Manifest.readFiles(in, bytes[0]), in.readAllBytes());
    }
}
