package dev.reknit.runtime.backup;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/**
 * Writes the file list of a backup. The list is itself chunked, so that its unchanged parts are shared with the
 * previous backup. Its tail is stored in the manifest.
 */
final class EntryWriter {
    private final PackWriter packs;
    private final List<ChunkId> pieces = new ArrayList<>();

    /** The chunks that were submitted, but are not stored yet. */
    private final Deque<byte[]> waiting = new ArrayDeque<>();

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final DataOutputStream out = new DataOutputStream(bytes);

    EntryWriter(PackWriter packs) {
        this.packs = packs;
    }

    void add(Entry entry) throws IOException {
        entry.write(out);
        if (bytes.size() >= 4 * Chunker.LISTS.maxBytes()) {
            cut();
        }
    }

    private void cut() throws IOException {
        byte[] all = bytes.toByteArray();
        int at = 0;
        while (all.length - at >= Chunker.LISTS.maxBytes()) {
            byte[] piece = Arrays.copyOfRange(all, at, at + Chunker.LISTS.cut(all, at, all.length));
            at += piece.length;
            waiting.add(piece);
            packs.add(piece, id -> {
                waiting.remove();
                pieces.add(id);
            });
        }
        bytes.reset();
        bytes.write(all, at, all.length - at);
    }

    /** Returns the stored chunks of the list. */
    List<ChunkId> pieces() {
        return pieces;
    }

    /** Returns the tail of the encoded file list: the bytes that are not in a stored chunk. */
    byte[] rest() {
        ByteArrayOutputStream rest = new ByteArrayOutputStream();
        waiting.forEach(rest::writeBytes);
        rest.writeBytes(bytes.toByteArray());
        return rest.toByteArray();
    }
}
