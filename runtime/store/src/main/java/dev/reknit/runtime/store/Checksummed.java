package dev.reknit.runtime.store;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A small document that is read as a whole: one byte for the version of its format, the content, and a CRC32C of both.
 *
 * @hidden Internal; not part of the API.
 */
public final class Checksummed {
    private static final int VERSION = 1;

    private Checksummed() {}

    /** Writes the content. */
    @FunctionalInterface
    public interface Content {
        void write(DataOutputStream out) throws IOException;
    }

    /** Encodes a document. */
    public static byte[] write(Content content) {
        return write(VERSION, content);
    }

    /** Writes a document in a later version of its format, which earlier releases reject. */
    public static byte[] write(int version, Content content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(version);
            content.write(out);
            out.writeInt(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        byte[] all = bytes.toByteArray();
        return ByteBuffer.wrap(all)
                .putInt(all.length - Integer.BYTES, checksum(all))
                .array();
    }

    /**
     * Verifies a document, and returns its content.
     *
     * @param what a description of the document, for messages
     * @throws IOException if the document is damaged, or has a newer format
     */
    public static DataInputStream read(byte[] bytes, String what) throws IOException {
        return read(bytes, VERSION, what);
    }

    /** Reads a document of any version up to {@code newest}. The version is its first byte. */
    public static DataInputStream read(byte[] bytes, int newest, String what) throws IOException {
        int end = bytes.length - Integer.BYTES;
        if (end < 1 || ByteBuffer.wrap(bytes).getInt(end) != checksum(bytes)) {
            throw new IOException(what + " is damaged");
        }
        if (bytes[0] < VERSION || bytes[0] > newest) {
            throw new IOException(what + " is written in version " + bytes[0] + " of the format; use a newer Reknit");
        }
        return new DataInputStream(new ByteArrayInputStream(bytes, 1, end - 1));
    }

    private static int checksum(byte[] bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, bytes.length - Integer.BYTES);
        return (int) checksum.getValue();
    }
}
