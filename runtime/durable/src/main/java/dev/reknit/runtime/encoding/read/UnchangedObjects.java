package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.jdk.ImmutableCollectionSerializers;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.stored.ValueSkipper;
import dev.reknit.runtime.encoding.types.ConstantSerializer;
import dev.reknit.runtime.encoding.types.Conversion;
import dev.reknit.runtime.encoding.types.FieldsSerializer;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.encoding.types.ResolvedClass;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.internal.ObjectWalk;
import dev.reknit.runtime.state.VerificationMode;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the immutable objects that a constructor has put into a final field, if they have the saved data. Such an object
 * may be a constant that the store has as a copy. All references to that copy then get the constant, so a map finds it
 * as a key. An object with other data is not kept, so an edited constant changes no stored object. Not thread-safe.
 *
 * <p>This concerns the objects that a copy cannot stand for: named constants, and objects without {@code equals}. They
 * may be anywhere within the fixed value of the field. So the saved objects are paired by class and data, parts before
 * their holders.
 */
final class UnchangedObjects {
    private final ObjectLoader loader;
    private final StoredGraph stored;
    private final FixedParts fixed;

    /** The constructed objects that already represent a saved one. */
    private final Set<Object> paired;

    /** The constants that the store refers to by name; null until needed. */
    private @Nullable Set<String> storedNames;

    UnchangedObjects(ObjectLoader loader, FixedParts fixed, Set<Object> paired) {
        this.loader = loader;
        this.stored = loader.stored();
        this.fixed = fixed;
        this.paired = paired;
    }

    /** Binds the unchanged objects in the value of one field. Creates saved objects, so all others must be paired. */
    void keep(int savedSlot, Object constructed) {
        Map<Serializer, List<Object>> byClass = candidatesIn(constructed);
        if (byClass.isEmpty()) {
            return;
        }
        Map<StoredClass, Map<List<@Nullable Object>, List<Object>>> indexes = new HashMap<>();
        BitSet visited = new BitSet();
        FinalFields.deepestFirst(stored, savedSlot, slot -> !visited.get(slot) && isUnboundAndFixed(slot), slot -> {
            visited.set(slot);
            StoredClass type = stored.typeOf(slot);
            Serializer serializer = ResolvedClass.of(type).serializer(loader.types());
            List<Object> ofClass = byClass.get(serializer);
            Map<Field, @Nullable Object> saved = ofClass == null ? null : read(slot, serializer);
            if (ofClass != null && saved != null) {
                List<Object> alike = indexes.computeIfAbsent(type, _ -> index(ofClass, saved.keySet()))
                        .getOrDefault(key(saved.keySet(), saved::get), List.of());
                if (alike.size() == 1) {
                    bindIfUnchanged(slot, alike.get(0), saved);
                }
            }
        });
    }

    private boolean isUnboundAndFixed(int slot) {
        return stored.slots().objects[slot] == null
                && stored.typeOf(slot).descriptor.isFixed();
    }

    private void bindIfUnchanged(int slot, Object existing, Map<Field, @Nullable Object> saved) {
        // In a cycle of final fields, reading the values has created the object itself.
        if (stored.slots().objects[slot] != null
                || paired.contains(existing)
                || !saved.keySet().stream().allMatch(each -> isSame(Instances.get(each, existing), saved.get(each)))) {
            return;
        }
        String name = ConstantSerializer.qualifiedName(existing);
        if (name != null && storedNames().contains(name)) {
            return; // The store tells the constant from this object.
        }
        loader.bindConstructed(slot, existing);
        paired.add(existing);
        if (name != null || ResolvedClass.of(stored.typeOf(slot)).mapping() != null) {
            loader.noteDiffersFromStored(); // Later records have a name or other fields instead.
        }
    }

    /** Applies both tests, since {@code equals} may ignore data, and a deep comparison ignores lambdas. */
    private static boolean isSame(@Nullable Object constructed, @Nullable Object saved) {
        if (constructed == saved || constructed == null || saved == null) {
            return constructed == saved;
        }
        try {
            return constructed.equals(saved)
                    && (saved instanceof String || VerificationMode.isSame(constructed, saved));
        } catch (RuntimeException incomplete) {
            return false; // The saved object may still need its AfterRecovery method.
        }
    }

    // ---- the constructed objects

    /** Returns the objects within a fixed value that may be kept, by the serializer of their class. */
    private Map<Serializer, List<Object>> candidatesIn(Object constructed) {
        Map<Serializer, List<Object>> byClass = new IdentityHashMap<>(1);
        ObjectWalk walk = ObjectWalk.from(constructed, UnchangedObjects::isFixedPart);
        while (walk.next() instanceof Object each) {
            Serializer serializer = Serializers.of(each.getClass());
            if (isSavedByFields(serializer) && needsIdentity(each)) {
                byClass.computeIfAbsent(serializer, _ -> new ArrayList<>(1)).add(each);
            }
            partsOf(each, serializer).forEach(walk);
        }
        return byClass;
    }

    private static boolean isFixedPart(Object object) {
        Serializer serializer = Serializers.of(object.getClass());
        Descriptor type = serializer.descriptor();
        boolean isElsewhere = serializer instanceof SaveableSerializer woven && woven.isDurableClass();
        return !type.kind().inline && type.isFixed() && !isElsewhere && !SaveableSerializer.isInjected(object);
    }

    private static boolean isSavedByFields(Serializer serializer) {
        return serializer instanceof SaveableSerializer || serializer instanceof FieldsSerializer;
    }

    /** A reload of a shared object keeps its unchanged parts by their numbers, which a named constant lacks. */
    private boolean needsIdentity(Object object) {
        return ConstantSerializer.qualifiedName(object) != null
                || (loader.reuse == null && !Serializers.hasEquals(object.getClass()));
    }

    private static List<@Nullable Object> partsOf(Object holder, Serializer serializer) {
        List<@Nullable Object> parts = new ArrayList<>();
        if (isSavedByFields(serializer) || serializer.descriptor().kind() == Kind.RECORD) {
            for (int i = 0; i < serializer.descriptor().fields().size(); i++) {
                parts.add(Instances.get(serializer.field(i), holder));
            }
        } else if (holder instanceof Optional<?> optional) {
            parts.add(optional.orElse(null));
        } else if (serializer instanceof ImmutableCollectionSerializers && holder instanceof Collection<?> elements) {
            parts.addAll(elements);
        } else if (serializer instanceof ImmutableCollectionSerializers && holder instanceof Map<?, ?> entries) {
            parts.addAll(entries.keySet());
            parts.addAll(entries.values());
        }
        return parts;
    }

    private static Map<List<@Nullable Object>, List<Object>> index(List<Object> objects, Set<Field> fields) {
        Map<List<@Nullable Object>, List<Object>> index = new HashMap<>();
        for (Object each : objects) {
            index.computeIfAbsent(key(fields, field -> Instances.get(field, each)), _ -> new ArrayList<>(1))
                    .add(each);
        }
        return index;
    }

    /** Returns the values of some fields, with null for each that the application's code would have to hash. */
    private static List<@Nullable Object> key(Set<Field> fields, Function<Field, @Nullable Object> valueOf) {
        List<@Nullable Object> key = new ArrayList<>(fields.size());
        for (Field each : fields) {
            Object value = valueOf.apply(each);
            key.add(value != null && hasHashOfJdk(value) ? value : null);
        }
        return key;
    }

    private static boolean hasHashOfJdk(Object value) {
        Class<?> type = value.getClass();
        return value instanceof Enum
                || (StateTypes.isPlatform(type) ? Serializers.isInline(value) : !Serializers.hasEquals(type));
    }

    // ---- the saved objects

    /** Reads the fields of a saved object. Returns null if it can change, or its class has no place for a value. */
    private @Nullable Map<Field, @Nullable Object> read(int slot, Serializer serializer) {
        if (fixed.reachesMutable(stored.slots().number(slot)) || (loader.reuse != null && loader.reuse.keeps(slot))) {
            return null;
        }
        StoredClass type = stored.typeOf(slot);
        Map<Field, @Nullable Object> values = new LinkedHashMap<>();
        FinalFields.forEach(serializer, type, stored.atFields(slot), loader, (field, saved, in) -> {
            String now = field.getType().descriptorString();
            if (field.getType().isPrimitive() || now.equals(saved.type())) {
                values.put(field, Conversion.to(Conversion.letter(now), in.boxed(saved.letter()), saved));
            }
        });
        return values.size() == type.fields().size() ? values : null;
    }

    private Set<String> storedNames() {
        if (storedNames == null) {
            Set<String> names = new HashSet<>();
            StateReader text = new StateReader(loader);
            ValueSkipper scan = new ValueSkipper(stored::stored, (type, in) -> {
                if (!type.fields().isEmpty() && ConstantSerializer.isOf(type)) {
                    text.enter(in.bytes, in.at, in.end, /* slotOfObject= */ -1);
                    names.add(ConstantSerializer.qualify(type.name(), String.valueOf(text.boxed('L'))));
                }
            });
            for (int slot = 0; slot < stored.slots().count(); slot++) {
                if (stored.slots().classes[slot] != 0) {
                    scan.object(stored, slot, _ -> {});
                }
            }
            storedNames = names;
        }
        return storedNames;
    }
}
