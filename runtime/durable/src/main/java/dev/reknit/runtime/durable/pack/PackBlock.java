package dev.reknit.runtime.durable.pack;

import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries of one block of a {@link Pack}. An entry omits the object's name and its class descriptors if they
 * equal those of the preceding entry.
 */
final class PackBlock {
    private static final int HAS_KEY = 1;
    private static final int HAS_NAME = 2;
    private static final int HAS_CLASSES = 4;
    private static final int MAY_HAVE_MESSAGES = 8;

    private final ByteBuffer from;
    private int flags;
    private String name = "";

    // The offsets of the current entry's fields. A search skips many entries, and slices only the one that it returns.
    private int keyAt;
    private int classesAt = -1;
    private int bodyAt;

    PackBlock(ByteBuffer from) {
        this.from = from;
    }

    static void write(@Nullable PackEntry previous, PackEntry entry, PackBytes to) {
        String key = entry.identity().key();
        boolean hasName = previous == null
                || !previous.identity().name().equals(entry.identity().name());
        boolean hasClasses = previous == null || !previous.classes().equals(entry.classes());
        to.number((key == null ? 0 : HAS_KEY)
                | (hasName ? HAS_NAME : 0)
                | (hasClasses ? HAS_CLASSES : 0)
                | (entry.mayHaveMessages() ? MAY_HAVE_MESSAGES : 0));
        if (hasName) {
            to.text(entry.identity().name());
        }
        if (key != null) {
            to.text(key);
        }
        if (hasClasses) {
            to.bytes(entry.classes());
        }
        to.bytes(entry.body());
    }

    /** Returns the next entry; null at the end of the block. */
    @Nullable
    PackEntry next() {
        return advance() ? entry(new Identity(name, hasKey() ? PackBytes.decode(field(keyAt)) : null)) : null;
    }

    /** Returns the entry of an object; null if the rest of the block has none. */
    @Nullable
    PackEntry find(Identity identity) {
        String text = identity.key();
        ByteBuffer wanted = text == null ? null : PackBytes.encode(text);
        while (advance()) {
            if ((wanted == null ? !hasKey() : isKey(wanted)) && name.equals(identity.name())) {
                return entry(identity);
            }
        }
        return null;
    }

    /** Skips the remaining entries up to one that may have outbox messages, and returns whether there is one. */
    boolean restMayHaveMessages() {
        while (advance()) {
            if ((flags & MAY_HAVE_MESSAGES) != 0) {
                return true;
            }
        }
        return false;
    }

    /** Moves to the next entry, and returns false if there is none. */
    private boolean advance() {
        if (!from.hasRemaining()) {
            return false;
        }
        flags = PackBytes.count(from);
        name = (flags & HAS_NAME) == 0 ? name : PackBytes.decode(PackBytes.slice(from));
        keyAt = hasKey() ? skipField() : -1;
        classesAt = (flags & HAS_CLASSES) == 0 ? classesAt : skipField();
        bodyAt = skipField();
        return true;
    }

    private boolean hasKey() {
        return (flags & HAS_KEY) != 0;
    }

    private boolean isKey(ByteBuffer wanted) {
        if (!hasKey()) {
            return false;
        }
        int next = from.position();
        boolean same = PackBytes.count(from.position(keyAt)) == wanted.limit();
        for (int i = wanted.limit() - 1;
                same && i >= 0;
                i--) { // Compare backwards, since neighbouring keys differ at the end.
            same = from.get(from.position() + i) == wanted.get(i);
        }
        from.position(next);
        return same;
    }

    /** Skips a field, and returns its offset. */
    private int skipField() {
        int at = from.position();
        int length = PackBytes.count(from);
        Objects.checkFromIndexSize(0, length, from.remaining());
        from.position(from.position() + length);
        return at;
    }

    private ByteBuffer field(int at) {
        int next = from.position();
        ByteBuffer field = PackBytes.slice(from.position(at));
        from.position(next);
        return field;
    }

    private PackEntry entry(Identity identity) {
        ByteBuffer classes = classesAt < 0 ? PackEntry.EMPTY : field(classesAt);
        return new PackEntry(identity, (flags & MAY_HAVE_MESSAGES) != 0, classes, field(bodyAt));
    }
}
