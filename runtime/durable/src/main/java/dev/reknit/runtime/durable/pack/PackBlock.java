package dev.reknit.runtime.durable.pack;

import dev.reknit.runtime.durable.Identity;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the entries of one block of a pack. An entry omits the name and the classes of the one before it. */
final class PackBlock {
    private static final int HAS_KEY = 1;
    private static final int HAS_NAME = 2;
    private static final int HAS_CLASSES = 4;
    private static final int MAY_HAVE_MESSAGES = 8;

    private final ByteBuffer from;
    private int flags;
    private String name = "";
    private @Nullable ByteBuffer key;
    private ByteBuffer classes = PackEntry.EMPTY;
    private ByteBuffer body = PackEntry.EMPTY;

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

    /** Returns null at the end. */
    @Nullable
    PackEntry next() {
        return advance() ? entry(new Identity(name, key == null ? null : PackBytes.decode(key))) : null;
    }

    /** Returns null if the rest of the block has no entry of an object. */
    @Nullable
    PackEntry find(Identity identity) {
        String text = identity.key();
        ByteBuffer wanted = text == null ? null : PackBytes.encode(text);
        while (advance()) {
            if (Objects.equals(key, wanted) && name.equals(identity.name())) {
                return entry(identity);
            }
        }
        return null;
    }

    private boolean advance() {
        if (!from.hasRemaining()) {
            return false;
        }
        flags = PackBytes.count(from);
        name = (flags & HAS_NAME) == 0 ? name : PackBytes.decode(PackBytes.slice(from));
        key = (flags & HAS_KEY) == 0 ? null : PackBytes.slice(from);
        classes = (flags & HAS_CLASSES) == 0 ? classes : PackBytes.slice(from);
        body = PackBytes.slice(from);
        return true;
    }

    private PackEntry entry(Identity identity) {
        return new PackEntry(identity, (flags & MAY_HAVE_MESSAGES) != 0, classes, body);
    }
}
