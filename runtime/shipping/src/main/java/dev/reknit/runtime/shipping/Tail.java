package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.Checksummed;
import java.io.DataInputStream;
import java.io.IOException;

/**
 * What the last segment of the log has gained since the shipment before. Without bytes it says that nothing has happened.
 *
 * @param position as in a {@link Manifest}, and so the time
 */
record Tail(long position, long millis, String file, byte[] records) {
    byte[] bytes() {
        return Checksummed.write(out -> {
            out.writeLong(position);
            out.writeLong(millis);
            out.writeUTF(file);
            out.write(records);
        });
    }

    static Tail of(byte[] bytes, String name) throws IOException {
        DataInputStream in = Checksummed.read(bytes, name);
        return new Tail(in.readLong(), in.readLong(), in.readUTF(), in.readAllBytes());
    }
}
