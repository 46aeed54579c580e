package dev.reknit.workflow.internal.values;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.runtime.encoding.StateCodec;
import dev.reknit.runtime.encoding.types.ArraySerializer;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.workflow.internal.StoredRecord;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A hash of arguments that is the same in every process, whatever the order of sets and maps. Objects that are not
 * data, such as services, do not count.
 *
 * <p>The records of a step begin with it instead of the arguments, so that a replay detects a call with other
 * arguments. Adding a field to an argument's class changes the hash too, but must not block the unfinished runs. The
 * two further hashes let {@link #matches} recognize that case.
 *
 * @param value the hash of the arguments' contents
 * @param classes a hash of the names of the application's classes among them
 * @param fields a hash of the names of their fields, or of the versions of their codecs
 */
public record Fingerprint(long value, int classes, int fields) {
    public static final int BYTES = StoredRecord.FINGERPRINT_BYTES;

    private static final int MAX_DEPTH = 32;

    /** The hash of each unsigned byte value, which spares an array a string for each element. */
    private static final long[] OF_BYTE = IntStream.range(0, 1 << Byte.SIZE)
            .mapToLong(i -> hashText(Byte.toString((byte) i)))
            .toArray();

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return Failures.fields(type).stream()
                    .filter(each -> !each.isAnnotationPresent(Ephemeral.class))
                    .toList();
        }
    };

    /** Reads the fingerprint at the start of a payload. */
    public static Fingerprint in(byte[] payload) {
        ByteBuffer stored = ByteBuffer.wrap(payload);
        return new Fingerprint(stored.getLong(), stored.getInt(), stored.getInt());
    }

    public static Fingerprint of(@Nullable Object[] arguments) {
        Walk walk = new Walk(_ -> 0);
        return new Fingerprint(walk.hash(arguments, 0), walk.classes.keySet().hashCode(), walk.classes.hashCode());
    }

    /**
     * Hashes decoded arguments, for comparison within one process. All decoded arguments are data, so an argument
     * without visible parts is hashed by its encoding.
     */
    public static long ofDecoded(@Nullable Object[] arguments, Values values) {
        return new Walk(each ->
                        hashText(new String(values.encode(each, Fingerprint::normalize), StandardCharsets.ISO_8859_1)))
                .hash(arguments, 0);
    }

    /** Makes an array equal to the one that is decoded from the start record of an earlier release. */
    private static Object normalize(Object part) {
        return part instanceof Object[] array ? ArraySerializer.withFormerType(array) : part;
    }

    /**
     * Returns whether this fingerprint equals the one at the start of a payload. Also returns true if the same classes
     * now have different fields, since the hashes are then not comparable.
     */
    public boolean matches(byte[] payload) {
        ByteBuffer stored = ByteBuffer.wrap(payload);
        return stored.getLong() == value || (stored.getInt() == classes && stored.getInt() != fields);
    }

    public byte[] followedBy(byte[] rest) {
        return ByteBuffer.allocate(BYTES + rest.length)
                .putLong(value)
                .putInt(classes)
                .putInt(fields)
                .put(rest)
                .array();
    }

    static long mix(long hash, long next) {
        long mixed = (hash + 1) * 0x9E3779B97F4A7C15L + next;
        mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
        return mixed ^ (mixed >>> 27);
    }

    static long hashText(String text) {
        long hash = 1;
        for (int i = 0; i < text.length(); i++) {
            hash = mix(hash, text.charAt(i));
        }
        return hash;
    }

    /** One traversal of the arguments, which hashes their contents and notes their classes. */
    private static final class Walk {
        /** By name, the hash of the field names of each class whose fields were read, and each codec's version. */
        final Map<String, Integer> classes = new HashMap<>();

        /**
         * The hashes of visited objects, kept for each depth, so that the hash of a cycle does not depend on where the
         * cycle was entered first.
         */
        private final Map<Object, AtDepth> known = new IdentityHashMap<>();

        private record AtDepth(
                int depth, long hash, @Nullable AtDepth next) {}

        /** Hashes an object whose parts this traversal does not read, such as a service. */
        private final ToLongFunction<Object> hashOfOpaque;

        Walk(ToLongFunction<Object> hashOfOpaque) {
            this.hashOfOpaque = hashOfOpaque;
        }

        long hash(@Nullable Object value, int depth) {
            if (value == null || depth == MAX_DEPTH) {
                return 0;
            } else if (value instanceof Enum<?> constant) {
                return hashText(constant.name());
            } else if (value instanceof java.util.Date date) {
                return date.getTime();
            } else if (value instanceof Pattern pattern) {
                return mix(hashText(pattern.pattern()), pattern.flags());
            } else if (isHashedAsString(value)) {
                return hashText(value.toString());
            }
            for (AtDepth each = known.get(value); each != null; each = each.next) {
                if (each.depth == depth) {
                    return each.hash;
                }
            }
            long hash = mix(2, ofParts(value, depth + 1));
            known.put(value, new AtDepth(depth, hash, known.get(value)));
            return hash;
        }

        /** Returns whether a value is one of the JDK's simple values, which are hashed by their strings. */
        private static boolean isHashedAsString(Object value) {
            if (value instanceof Path) {
                return true;
            }
            String name = value.getClass().getName();
            if (!name.startsWith("java.")) {
                return false;
            }
            boolean isPrimitiveOptional = name.startsWith("java.util.Optional") && !(value instanceof Optional<?>);
            return value instanceof Comparable<?>
                    || value instanceof Number
                    || value instanceof AtomicBoolean
                    || value instanceof Locale
                    || value instanceof java.util.Currency
                    || value instanceof java.util.BitSet
                    || name.startsWith("java.time.")
                    || isPrimitiveOptional;
        }

        /**
         * Hashes the parts of an object. Ordered parts are mixed in turn; others are summed, so their order is lost.
         */
        private long ofParts(Object value, int depth) {
            Class<?> type = value.getClass();
            if (value instanceof Optional<?> optional) {
                return hash(optional.orElse(null), depth);
            } else if (value instanceof AtomicReference<?> reference) {
                return hash(reference.get(), depth);
            } else if (value instanceof Map.Entry<?, ?> entry && type.getName().startsWith("java.")) {
                return mix(hash(entry.getKey(), depth), hash(entry.getValue(), depth));
            } else if (value instanceof Map<?, ?> map) {
                return map.entrySet().stream()
                        .mapToLong(each -> mix(hash(each.getKey(), depth), hash(each.getValue(), depth)))
                        .sum();
            } else if (value instanceof Collection<?> all) {
                var hashes = all.stream().mapToLong(each -> hash(each, depth));
                return all instanceof List<?> || all instanceof Deque<?>
                        ? hashes.reduce(1, Fingerprint::mix)
                        : hashes.sum();
            } else if (value instanceof byte[] bytes && depth < MAX_DEPTH) {
                return IntStream.range(0, bytes.length)
                        .mapToLong(i -> OF_BYTE[Byte.toUnsignedInt(bytes[i])])
                        .reduce(1, Fingerprint::mix);
            } else if (type.isArray()) {
                return IntStream.range(0, Array.getLength(value))
                        .mapToLong(i -> hash(Array.get(value, i), depth))
                        .reduce(1, Fingerprint::mix);
            }
            StateCodec<?> codec = StateTypes.codecOf(type);
            if (codec != null) {
                classes.put(codec.name(), codec.version());
                return hash(parts(codec, value), depth);
            }
            return type.isRecord() || (value instanceof Saveable && !type.isAnnotationPresent(Checkpointed.class))
                    ? ofFields(value, depth)
                    : hashOfOpaque.applyAsLong(value);
        }

        private static <T> List<@Nullable Object> parts(StateCodec<T> codec, Object value) {
            return codec.parts(codec.type().cast(value));
        }

        private long ofFields(Object value, int depth) {
            long sum = 0;
            int names = 0;
            for (Field each : FIELDS.get(value.getClass())) {
                names += each.getName().hashCode();
                sum += mix(each.getName().hashCode(), hash(Instances.get(each, value), depth));
            }
            classes.put(value.getClass().getName(), names);
            return sum;
        }
    }
}
