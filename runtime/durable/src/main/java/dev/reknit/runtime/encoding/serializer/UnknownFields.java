package dev.reknit.runtime.encoding.serializer;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The saved values of fields that an object's class no longer has. They are kept as long as the object lives, and are
 * saved with it again, so that a version of the application without a field preserves it for a version that has it.
 * Thread-safe.
 */
public final class UnknownFields {
    private static final class Retained {
        // The cache is in a holder class so that Caffeine is loaded only if it is needed.
        static final Cache<Object, UnknownFields> CACHE =
                Caffeine.newBuilder().weakKeys().build();
    }

    private static final Map<Key, Serializer> EXTENDED_SERIALIZERS = new ConcurrentHashMap<>();

    /** Whether any object has had unknown fields. While this is false, the cache lookup is skipped. */
    private static volatile boolean anyAffected;

    /**
     * Whether any object of a class has had unknown fields. The cache lookup allocates, so it is skipped for all other
     * classes.
     */
    private static final ClassValue<AtomicBoolean> AFFECTED = new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> type) {
            return new AtomicBoolean();
        }
    };

    private final List<Kept> fields;
    private final @Nullable Object[] values;

    private UnknownFields(List<Kept> fields, @Nullable Object[] values) {
        this.fields = fields;
        this.values = values;
    }

    /** A stored field, with the name of the class that declared it. */
    public record Kept(String level, Shape.Field field) {}

    private record Key(Serializer serializer, List<Kept> fields) {}

    public static void keep(Object object, List<Kept> fields, @Nullable Object[] values) {
        AFFECTED.get(object.getClass()).set(true);
        anyAffected = true;
        Retained.CACHE.put(object, new UnknownFields(fields, values));
    }

    /** Returns the serializer for an object: that of its class, or an extended one if the object has unknown fields. */
    static Serializer serializer(Serializer serializer, Object object) {
        if (!anyAffected || !AFFECTED.get(object.getClass()).get()) {
            return serializer;
        }
        UnknownFields kept = Retained.CACHE.getIfPresent(object);
        return kept == null
                ? serializer
                : EXTENDED_SERIALIZERS.computeIfAbsent(new Key(serializer, kept.fields), Extended::new);
    }

    /** Writes the fields of a class, followed by the unknown ones. */
    private static final class Extended extends Serializer {
        private final Serializer serializer;

        Extended(Key key) {
            super(key.serializer.type(), key.serializer.shapes(), extend(key.serializer.descriptor(), key.fields));
            serializer = key.serializer;
        }

        /**
         * Appends the unknown fields as extra levels (classes of the hierarchy), named after the classes that declared
         * them, so that versions with those fields find them. They follow the level of the class itself, which shows later versions that the fields were removed before.
         */
        private static Descriptor extend(Descriptor own, List<Kept> more) {
            List<Shape> levels = new ArrayList<>(own.levels());
            for (Kept each : more) {
                Shape last = levels.getLast();
                List<Shape.Field> fields = new ArrayList<>();
                if (levels.size() > own.levels().size() && last.name().equals(each.level())) {
                    fields.addAll(levels.removeLast().fields());
                }
                fields.add(new Shape.Field(each.field().name(), each.field().type(), /* isFinal= */ false));
                levels.add(new Shape(each.level(), List.of(), List.copyOf(fields)));
            }
            if (!levels.getLast().name().equals(own.name())) {
                levels.add(new Shape(own.name(), List.of(), List.of())); // The last level names the class.
            }
            Contents contents = own.kind() == Kind.OBJECT ? own.contents() : Contents.NONE;
            return new Descriptor(own.kind(), List.copyOf(levels), contents, 0, List.of());
        }

        @Override
        public void write(Object object, StateWriter to) {
            if (descriptor().contents() == Contents.NONE) {
                serializer.write(object, to);
            } else {
                serializer.writeFields(object, /* size= */ 0, to);
            }
            UnknownFields kept = Retained.CACHE.getIfPresent(object);
            for (int i = 0; kept != null && i < kept.values.length; i++) {
                UnknownSerializer.put(kept.fields.get(i).field().letter(), kept.values[i], to);
            }
            serializer.writeContents(object, to);
        }

        @Override
        public Object make(StateReader from) {
            return serializer.make(from);
        }
    }
}
