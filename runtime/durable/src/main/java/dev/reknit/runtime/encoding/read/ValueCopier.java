package dev.reknit.runtime.encoding.read;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.encoding.stored.Refusal;
import dev.reknit.runtime.encoding.types.ClassTable;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.encoding.write.CallEncoding;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Copies and compares arguments and results through their encoding. Not thread-safe. */
public final class ValueCopier {
    /** A value is encoded as the only argument of an imaginary call. */
    private static final CallShape VALUE = CallShape.of("a copy", List.of("value"), List.of("Ljava/lang/Object;"));

    private final ClassTable classes = new ClassTable();
    private final CallEncoding encoding = new CallEncoding(classes);
    private final CallDecoding decoding;
    private int classesKnownToDecoder;

    /** Creates a copier for objects of the given types. */
    public ValueCopier(StateTypes types) {
        classes.allow(types);
        decoding = new CallDecoding(types);
    }

    /** Returns whether a value is immutable, and so needs no copy. */
    public static boolean isValue(@Nullable Object value) {
        return value instanceof String
                || value instanceof Long
                || value instanceof Integer
                || Serializers.isInline(value);
    }

    /**
     * Encodes a value and all objects reachable from it.
     *
     * @param leftOut selects objects to omit; an encoding that omits one cannot be decoded
     * @return null if the value cannot be saved
     */
    public byte @Nullable [] encode(@Nullable Object value, Predicate<Object> leftOut) {
        try {
            encoding.begin().putReference(value);
            int length = encoding.end((object, number) -> leftOut.test(object));
            return Arrays.copyOf(encoding.bytes(), length);
        } catch (Refusal | StateCaptureException refused) {
            return null;
        }
    }

    /** Returns a copy of the encoded value. */
    public @Nullable Object decode(byte[] bytes) {
        if (classesKnownToDecoder < classes.size()) {
            decoding.classes(classes.describe(classesKnownToDecoder));
            classesKnownToDecoder = classes.size();
        }
        return decoding.arguments(bytes, 0, bytes.length, VALUE, VALUE, Map.of())[0];
    }

    /**
     * Returns whether two unequal objects have the same contents. Objects that can be neither encoded nor compared,
     * such as streams, count as alike.
     */
    public boolean areAlike(Object one, Object other) {
        byte[] first = encode(one, _ -> false);
        byte[] second = encode(other, _ -> false);
        if (first != null || second != null) {
            return Arrays.equals(first, second);
        }
        if (one instanceof Collection<?> some && other instanceof Collection<?> others) {
            return areAlike(some, others);
        }
        if (one instanceof Map<?, ?> some && other instanceof Map<?, ?> others) {
            return areAlike(some.entrySet(), others.entrySet());
        }
        if (one instanceof Map.Entry<?, ?> entry && other instanceof Map.Entry<?, ?> that) {
            return areAlike(
                    Arrays.asList(entry.getKey(), entry.getValue()), Arrays.asList(that.getKey(), that.getValue()));
        }
        // The objects are known to be unequal, which proves nothing unless their class defines equals.
        return !Serializers.hasEquals(one.getClass());
    }

    private boolean areAlike(Collection<?> some, Collection<?> others) {
        if (some.size() != others.size()) {
            return false;
        }
        Iterator<?> next = others.iterator();
        for (Object each : some) {
            Object other = next.next();
            if (!Objects.equals(each, other) && (each == null || other == null || !areAlike(each, other))) {
                return false;
            }
        }
        return true;
    }
}
