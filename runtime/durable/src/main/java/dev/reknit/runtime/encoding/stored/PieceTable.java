package dev.reknit.runtime.encoding.stored;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@linkplain dev.reknit.runtime.encoding edits} to the encoded body of a collection or array: its fields,
 * followed by its elements. Needs no application class. Not thread-safe.
 *
 * <p>The elements are ranges of blocks in a randomized search tree, so a splice takes expected logarithmic time at any
 * position. When the pieces take more memory than the body, they are copied into one block again, which is amortized
 * constant time for each byte of an edit.
 *
 * <p>A <i>block</i> is an indexed run of encoded elements: those of the body, or those that one splice has added. A
 * <i>piece</i> is a range of one block. An edit consists of the collection's fields, its new size, and splices; a
 * splice has an index, the number of removed elements, and the bytes of the added ones.
 */
public final class PieceTable {
    /** The approximate heap that one splice takes, in bytes. */
    private static final int SPLICE_BYTES = 160;

    private final Descriptor type;
    private final ValueSkipper valueSkipper;

    /** The body before the edits in the tree. */
    private byte[] body;

    /** The elements of that body; null until they are needed, since most collections are never edited. */
    private @Nullable ElementBlock block;

    /** The encoded fields of the last edit. */
    private byte[] fields = {};
    /** The tree of the current elements; null if there are none, or the body is not yet indexed. */
    private @Nullable Piece root;
    /** The approximate heap that the edits in the tree take; 0 if {@link #body} is up to date. */
    private long editBytes;

    /** Receives each splice before it is applied. */
    public interface Observer {
        void splice(int index, ByteInput removed, ByteInput added);
    }

    /** Creates a table. The body is not copied, and primitive elements are overwritten in it. */
    public PieceTable(byte[] body, Descriptor type, ValueSkipper valueSkipper) {
        this.body = body;
        this.type = type;
        this.valueSkipper = valueSkipper;
    }

    /** Returns the revision to assume for a body if no entry declares its revision. */
    public static int firstRevision(byte[] body) {
        CRC32C checksum = new CRC32C();
        checksum.update(body);
        return (int) checksum.getValue();
    }

    /** Returns the length of the body in bytes. */
    public long length() {
        return isBodyCurrent() ? body.length : fields.length + length(root);
    }

    /**
     * Applies an edit. The array is not copied.
     *
     * @throws StateReadException if the edit does not match the body; the table is then unusable
     */
    public void apply(byte[] edit, @Nullable Observer observer) {
        ElementBlock bodyElements = indexedBody();
        ByteInput in = new ByteInput(edit, 0, edit.length);
        valueSkipper.fields(type, in, /* numbers= */ null);
        fields = Arrays.copyOf(edit, in.at);
        int size = in.count();
        boolean hasOtherFields = !Arrays.equals(fields, 0, fields.length, body, 0, bodyElements.offset(0));
        if (hasOtherFields) {
            editBytes++; // Marks the body as out of date, even if no splice follows.
        }
        while (!in.atEnd()) {
            splice(in, bodyElements, observer);
        }
        if (!isBodyCurrent()) {
            editBytes += edit.length;
        }
        if (size != size(root)) {
            throw in.damaged("an edit of a " + type.name() + " leaves " + size(root) + " elements, not " + size);
        }
        if (editBytes > length()) {
            compact();
        }
    }

    /** Reads and applies one splice. */
    private void splice(ByteInput in, ElementBlock bodyElements, @Nullable Observer observer) {
        int index = in.count();
        int removed = in.count();
        if (removed > size(root) - index) {
            throw in.damaged("a splice of " + removed + " elements at index " + index + " of " + size(root));
        }
        int from = in.skipBlock(); // The added elements are between this offset and in.at.
        if (observer != null) {
            ByteArrayOutputStream old = new ByteArrayOutputStream();
            copy(root, index, index + removed, old::write);
            observer.splice(
                    index, new ByteInput(old.toByteArray(), 0, old.size()), new ByteInput(in.bytes, from, in.at));
        }
        int addedBytes = in.at - from;
        // Primitives, which have a fixed width, are overwritten in place if they replace equally many others.
        if (isBodyCurrent() && bodyElements.width > 0 && addedBytes == removed * bodyElements.width) {
            System.arraycopy(in.bytes, from, body, bodyElements.offset(index), addedBytes);
            return;
        }
        editBytes += SPLICE_BYTES;
        ElementBlock added = new ElementBlock(new ByteInput(in.bytes, from, in.at), type.contents(), valueSkipper);
        Halves halves = split(root, index);
        root = join(join(halves.left, leaf(added, 0, added.count)), split(halves.right, removed).right);
    }

    private boolean isBodyCurrent() {
        return editBytes == 0;
    }

    /** Returns the fields of the collection, as the last edit has set them. */
    public ByteInput fields() {
        return new ByteInput(fields, 0, fields.length);
    }

    /** Returns the whole body. */
    public byte[] body() {
        if (!isBodyCurrent()) {
            compact();
        }
        return body;
    }

    /** Returns all elements in one block, whose bytes are the whole body. */
    public ElementBlock flatten() {
        if (!isBodyCurrent()) {
            compact();
        }
        return indexedBody();
    }

    /**
     * Returns the end offsets of the chunks in which the {@linkplain #flatten flat} body is stored; at least one. A
     * chunk has whole elements, and about {@link RecordOutput#LONG} bytes.
     */
    public List<Integer> cuts() {
        ElementBlock bodyElements = flatten();
        if (type.name().equals("java.util.BitSet")) {
            return List.of(bodyElements.bytes.length); // A BitSet is read in one piece.
        }
        List<Integer> ends = new ArrayList<>();
        int index = 0;
        do {
            index = bodyElements.indexAfter(index, RecordOutput.LONG);
            ends.add(bodyElements.offset(index));
        } while (index < bodyElements.count);
        return ends;
    }

    /** Returns the elements of {@link #body}. The first call indexes them, and starts the tree with one piece. */
    private ElementBlock indexedBody() {
        ElementBlock bodyElements = block;
        if (bodyElements == null) {
            ByteInput in = new ByteInput(body, 0, body.length);
            valueSkipper.fields(type, in, /* numbers= */ null);
            bodyElements = new ElementBlock(in, type.contents(), valueSkipper);
            root = leaf(bodyElements, 0, bodyElements.count);
            block = bodyElements;
        }
        return bodyElements;
    }

    /** Copies the fields and all pieces into a new body, and discards the tree. */
    private void compact() {
        ByteBuffer to = ByteBuffer.allocate(Math.toIntExact(length())).put(fields);
        copy(root, 0, size(root), to::put);
        body = to.array();
        block = null;
        root = null;
        editBytes = 0;
    }

    private interface ByteSink {
        void put(byte[] bytes, int from, int length);
    }

    /** Copies the elements of a tree that are within a range of indexes. */
    private static void copy(@Nullable Piece tree, int from, int end, ByteSink to) {
        if (tree == null || end <= 0 || from >= tree.size) {
            return;
        }
        copy(tree.left, from, end, to);
        int before = size(tree.left);
        int count = tree.end - tree.from;
        int first = tree.block.offset(tree.from + Math.max(0, Math.min(count, from - before)));
        int last = tree.block.offset(tree.from + Math.max(0, Math.min(count, end - before)));
        to.put(tree.block.bytes, first, last - first);
        copy(tree.right, from - before - count, end - before - count, to);
    }

    /** A node of the tree: a range of elements in a block, together with the totals of the node's subtree. */
    private static final class Piece {
        final ElementBlock block;
        final int from;
        final int end;
        private @Nullable Piece left;
        private @Nullable Piece right;
        int pieces; // The number of nodes.
        int size; // In elements.
        long length; // In bytes.

        Piece(ElementBlock block, int from, int end) {
            this.block = block;
            this.from = from;
            this.end = end;
        }

        int ownLength() {
            return block.offset(end) - block.offset(from);
        }

        Piece setChildren(@Nullable Piece before, @Nullable Piece after) {
            left = before;
            right = after;
            pieces = (before == null ? 0 : before.pieces) + 1 + (after == null ? 0 : after.pieces);
            size = size(before) + end - from + size(after);
            length = length(before) + ownLength() + length(after);
            return this;
        }
    }

    private record Halves(@Nullable Piece left, @Nullable Piece right) {}

    private static @Nullable Piece leaf(ElementBlock block, int from, int end) {
        return from == end ? null : new Piece(block, from, end).setChildren(null, null);
    }

    private static int size(@Nullable Piece tree) {
        return tree == null ? 0 : tree.size;
    }

    private static long length(@Nullable Piece tree) {
        return tree == null ? 0 : tree.length;
    }

    /** Splits a tree before the element at an index. */
    private static Halves split(@Nullable Piece tree, int index) {
        if (tree == null || index == 0) {
            return new Halves(null, tree);
        }
        int within = index - size(tree.left);
        if (within <= 0) {
            Halves halves = split(tree.left, index);
            return new Halves(halves.left, tree.setChildren(halves.right, tree.right));
        }
        if (within >= tree.end - tree.from) {
            Halves halves = split(tree.right, within - (tree.end - tree.from));
            return new Halves(tree.setChildren(tree.left, halves.left), halves.right);
        }
        return new Halves(
                join(tree.left, leaf(tree.block, tree.from, tree.from + within)),
                join(leaf(tree.block, tree.from + within, tree.end), tree.right));
    }

    private static @Nullable Piece join(@Nullable Piece left, @Nullable Piece right) {
        if (left == null || right == null) {
            return left == null ? right : left;
        }
        // Choosing the root with a probability proportional to the number of pieces keeps the tree balanced.
        return ThreadLocalRandom.current().nextInt(left.pieces + right.pieces) < left.pieces
                ? left.setChildren(left.left, join(left.right, right))
                : right.setChildren(join(left, right.left), right.right);
    }
}
