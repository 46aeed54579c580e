package dev.reknit.runtime.durable.pack;

import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.store.SharedStore.Member;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a durable object in its store.
 *
 * @param name the stored name of its class
 * @param key distinguishes it from other objects with that name; null if it is the only one
 */
public record Identity(String name, @Nullable String key) {
    /** The record flag which indicates that a key follows the name. */
    static final int HAS_KEY = 1;

    /** Orders identities by name, then by key, as they are ordered in packs. */
    public static final Comparator<Identity> ORDER =
            (one, other) -> LogIndex.compare(one.name, one.key, other.name, other.key);

    /** Returns an identity with the same key and another name. */
    public Identity named(String other) {
        return new Identity(other, key);
    }

    public static Identity of(LogIndex.Named named) {
        return new Identity(named.name(), named.key());
    }

    /** Converts this to the type that the journal's index uses. */
    public LogIndex.Named inLog() {
        return new LogIndex.Named(name, key);
    }

    /** Converts this to the type that shared and replicated stores use. */
    public Member member() {
        return new Member(name, key);
    }

    /** Returns the flag that the caller has to store, and to pass to {@link #read}. */
    public int flag() {
        return key == null ? 0 : HAS_KEY;
    }

    public void write(ByteBuffer to) {
        putText(to, name);
        if (key != null) {
            putText(to, key);
        }
    }

    public static Identity read(ByteBuffer from, int flags) {
        return new Identity(text(from), (flags & HAS_KEY) == 0 ? null : text(from));
    }

    public static void putText(ByteBuffer to, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        to.putInt(bytes.length);
        to.put(bytes);
    }

    public static String text(ByteBuffer from) {
        byte[] bytes = new byte[from.getInt()];
        from.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    // Written by hand, since the generated methods take 20 ms to link.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Identity that && name.equals(that.name) && Objects.equals(key, that.key);
    }

    @Override
    public int hashCode() {
        return 31 * name.hashCode() + Objects.hashCode(key);
    }

    /** Returns the name and key, such as {@code OrderBook "main"}. */
    @Override
    public String toString() {
        return key == null ? name : name + " \"" + key + "\"";
    }
}
