package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.DataFile;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A range of a file, and the site object that holds it.
 *
 * @param offset its offset in the object, or in the payload of a tail
 * @param hash the first eight bytes of its SHA-256
 * @param objectBytes the size of the object, which may bundle ranges of several files
 */
record Extent(String object, int offset, int length, long hash, int objectBytes) {
    /** Names are restricted, so that write access to a site cannot make a standby write outside its folder. */
    private static final Pattern PLAIN_NAME = Pattern.compile("\\w[\\w.-]*");

    static Extent of(String object, byte[] bytes) {
        return new Extent(object, 0, bytes.length, hash(bytes), bytes.length);
    }

    /** Extracts this extent from its object. Returns null if those bytes are damaged. */
    byte @Nullable [] in(byte[] whole) {
        byte[] bytes = offset + length > whole.length ? null : Arrays.copyOfRange(whole, offset, offset + length);
        return bytes != null && matches(bytes) ? bytes : null;
    }

    static void writeAll(DataOutputStream out, List<Extent> extents) throws IOException {
        out.writeInt(extents.size());
        for (Extent each : extents) {
            out.writeUTF(each.object);
            out.writeInt(each.length);
            out.writeLong(each.hash);
            out.writeInt(each.offset);
            out.writeInt(each.objectBytes);
        }
    }

    static List<Extent> readAll(DataInputStream in, int version) throws IOException {
        List<Extent> extents = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            String object = readName(in);
            int length = in.readInt();
            long hash = in.readLong();
            extents.add(
                    version == 1
                            ? new Extent(object, 0, length, hash, length)
                            : new Extent(object, in.readInt(), length, hash, in.readInt()));
        }
        return extents;
    }

    static String readName(DataInputStream in) throws IOException {
        String name = in.readUTF();
        if (!PLAIN_NAME.matcher(name).matches()) {
            throw new IOException("an index names a file outside of its folder");
        }
        return name;
    }

    boolean matches(byte[] bytes) {
        return bytes.length == length && hash(bytes) == hash;
    }

    /** Returns whether a file has this extent's bytes at an offset. */
    boolean isIn(DataFile file, long offset) throws IOException {
        return offset + length <= file.size() && matches(read(file, offset, length));
    }

    static byte[] read(DataFile file, long offset, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        if (length > 0 && file.read(offset, bytes) < length) {
            throw new IOException("a file became shorter while it was read");
        }
        return bytes.array();
    }

    static long hash(byte[] bytes) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(bytes))
                    .getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("each Java has SHA-256", e);
        }
    }
}
