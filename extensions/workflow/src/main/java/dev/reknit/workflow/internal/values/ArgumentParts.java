package dev.reknit.workflow.internal.values;

import dev.reknit.Checkpointed;
import dev.reknit.FormerNames;
import dev.reknit.runtime.encoding.types.FieldsSerializer;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.internal.Holders;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.codecs.JdkCodecs;
import dev.reknit.runtime.state.codecs.SavedContents;
import dev.reknit.runtime.state.codecs.TypeRules;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.StringWriter;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.Formatter;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data that the arguments of a step lead to, as it is before the step. Each object has a <em>label</em>, a hash of
 * its path from the arguments, by which a replay in another process finds it. A path consists of field names, indexes,
 * and the keys of hash tables, so it does not depend on the order of such a table.
 *
 * <p>Services are not followed: beans, ephemeral and durable objects, the receivers, the unwoven objects in their
 * fields, and any object in a constant or in a final field of the workflow's receiver.
 */
final class ArgumentParts {
    private static final Object[] NONE = {};

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            boolean isCode = isCode(type);
            return Failures.fields(
                            type,
                            each -> isCode ? !isEnclosingInstance(type, each) : !FieldsSerializer.isDropped(each, type))
                    .stream()
                    .sorted(Comparator.comparing(ArgumentParts::firstName))
                    .toList();
        }
    };

    final Map<Object, Long> labels = new IdentityHashMap<>(4);

    /** Each cell follows the one through which its object was reached. */
    final List<Cell> cells = new ArrayList<>();

    /** A hash of the name of each field that was read. */
    final Set<Integer> fields = new HashSet<>();

    private final Values values;
    private final List<Object> receivers;
    private final List<Part> found = new ArrayList<>();
    private @Nullable Map<Object, Boolean> services;

    /** An object that is <em>captured</em> if its path leads through a lambda or an anonymous class. */
    record Part(Object object, long label, boolean isCaptured) {}

    /**
     * A field, the contents of a container, or the value of a mutable JDK object.
     *
     * @param field null unless the cell is one
     * @param write null if a change can only be detected
     * @param hash of the values in {@code before}, without the objects that have cells of their own
     * @param hasFixedOrder whether {@code before} has the same order in every process
     */
    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    record Cell(
            Part holder,
            long label,
            @Nullable Field field,
            Supplier<@Nullable Object[]> read,
            @Nullable Consumer<@Nullable Object[]> write,
            @Nullable Object[] before,
            Supplier<Long> hash,
            boolean hasFixedOrder) {}

    ArgumentParts(@Nullable Object[] arguments, Values values, List<Object> receivers) {
        this.values = values;
        this.receivers = receivers;
        for (int i = 0; i < arguments.length; i++) {
            reach(arguments[i], i + 1, /* isCaptured= */ false);
        }
        for (int i = 0; i < found.size(); i++) {
            try {
                examine(found.get(i));
            } catch (RuntimeException | LinkageError unreadable) {
                // Data of the body can be read. This is a service that another thread changes, or that loads lazily.
            }
        }
    }

    /** Returns an encoding that also allows the unwoven classes among the arguments, which may not be declared. */
    Values encoding() {
        return cells.stream()
                .filter(each -> each.field != null)
                .<Class<?>>map(each -> each.holder.object.getClass())
                .distinct()
                .filter(each -> CapturableTypes.isLibrary(each) && !isCode(each))
                .reduce(values, Values::within, (one, other) -> other);
    }

    private void reach(@Nullable Object object, long label, boolean isCaptured) {
        if (object != null && !Serializers.isInline(object) && labels.putIfAbsent(object, label) == null) {
            found.add(new Part(object, label, isCaptured));
        }
    }

    @SuppressWarnings("unchecked") // A container gets back only what the step has put into it.
    private void examine(Part part) {
        Object object = part.object;
        Class<?> type = object.getClass();
        boolean isContainer = object instanceof Collection<?> || object instanceof Map<?, ?>;
        if (SaveableSerializer.isInjected(object)
                || type.isAnnotationPresent(Checkpointed.class)
                || services().getOrDefault(object, false)) {
            return;
        }
        if (hasFields(object, isContainer)) {
            boolean hasHiddenState = !isContainer && HiddenState.isInSerializedForm(type);
            Class<?> multimap = hasHiddenState ? Multimaps.interfaceOf(type) : null;
            if (multimap != null) {
                examineMultimap(part, multimap);
                return;
            }
            examineFields(new Part(object, part.label, part.isCaptured || isCode(type)));
            if (hasHiddenState) {
                watch(part, () -> HiddenState.serializedForm(object));
            }
        }
        if (object instanceof Map<?, ?> map) {
            add(part, null, () -> entries(map), all -> refill((Map<@Nullable Object, @Nullable Object>) map, all));
        } else if (object instanceof Collection<?> all) {
            add(
                    part,
                    null,
                    () -> inFixedOrder(all, all.toArray()),
                    now -> refill((Collection<@Nullable Object>) all, now));
        } else if (object instanceof Object[] array) {
            add(part, null, array::clone, all -> System.arraycopy(all, 0, array, 0, array.length));
        } else if (object instanceof AtomicReference<?> any) {
            AtomicReference<@Nullable Object> reference = (AtomicReference<@Nullable Object>) any;
            add(part, null, () -> one(reference.get()), all -> reference.set(all[0]));
        } else if (object instanceof Map.Entry<?, ?> any && StateTypes.isPlatform(type)) {
            Map.Entry<?, @Nullable Object> entry = (Map.Entry<?, @Nullable Object>) any;
            add(
                    part,
                    null,
                    () -> new @Nullable Object[] {entry.getKey(), entry.getValue()},
                    all -> entry.setValue(all[1]));
        } else if (Holders.includes(type)) {
            reach(Holders.valueOf(object), Fingerprint.mix(part.label, 0), part.isCaptured);
        } else if (object instanceof StringWriter writer) {
            reach(writer.getBuffer(), Fingerprint.mix(part.label, 0), part.isCaptured);
        } else if (type == ByteArrayInputStream.class) {
            examinePosition(part, (ByteArrayInputStream) object);
        } else if (type == ByteArrayOutputStream.class) {
            examineBytes(part, (ByteArrayOutputStream) object);
        } else if (object instanceof Formatter formatter) {
            reach(formatter.out(), Fingerprint.mix(part.label, 0), part.isCaptured);
        } else if (object instanceof BitSet || StateTypes.isPlatform(type) || isTrackedCursor(object)) {
            examineValue(part);
        } else {
            examineIfOpaque(part);
        }
    }

    /** Woven code gets Reknit's collections in place of the JDK's, and so their iterators. */
    private static boolean isTrackedCursor(Object object) {
        return HiddenState.isCursor(object)
                && object.getClass().getPackageName().startsWith(TrackedCollection.class.getPackageName());
    }

    /** The fields of a library's collection are left out, since its contents are read through its interface. */
    private boolean hasFields(Object object, boolean isContainer) {
        Class<?> type = object.getClass();
        if (StateTypes.isPlatform(type) || !CapturableTypes.isData(type) || isTrackedCursor(object)) {
            return false;
        }
        if (type.isRecord() || isCode(type) || Serializers.isCollectionSubclass(type)) {
            return true;
        }
        return object instanceof Saveable
                || (!isContainer
                        && CapturableTypes.hasLibraryState(type)
                        && !services().containsKey(object));
    }

    /**
     * Returns the receivers and the objects in their fields, and whether each is certain to be no data of the body. The
     * body may have created the receiver of a step, and have given it data.
     */
    private Map<Object, Boolean> services() {
        if (services == null) {
            services = new IdentityHashMap<>();
            for (Object receiver : receivers) {
                services.put(receiver, true);
                try {
                    addFields(receiver, /* isServed= */ receiver == receivers.get(0), services);
                } catch (LinkageError absentLibrary) {
                    // The fields of the class cannot be listed.
                }
            }
        }
        return services;
    }

    private static void addFields(Object receiver, boolean isServed, Map<Object, Boolean> services) {
        for (Class<?> level : FieldsSerializer.levels(receiver instanceof Class<?> type ? type : receiver.getClass())) {
            for (Field each : ClassFields.declaredBy(level)) {
                boolean isStatic = Modifier.isStatic(each.getModifiers());
                if ((isStatic || level.isInstance(receiver)) && each.trySetAccessible()) {
                    boolean predatesBody = (isStatic || isServed) && Modifier.isFinal(each.getModifiers());
                    services.merge(Instances.get(each, receiver), predatesBody, Boolean::logicalOr);
                }
            }
        }
    }

    private void examineFields(Part part) {
        for (Field each : FIELDS.get(part.object.getClass())) {
            fields.add(firstName(each).hashCode());
            add(
                    part,
                    each,
                    () -> one(Instances.get(each, part.object)),
                    all -> Instances.set(each, part.object, all[0]));
        }
    }

    /** The cell of a primitive array, a date or the like is empty until the object changes, and then has a copy. */
    private void examineValue(Part part) {
        Object object = part.object;
        Supplier<String> text = HiddenState.textOf(object);
        if (text != null) {
            watch(part, text);
            return;
        }
        if (HiddenState.isCursor(object)) {
            assumeChanged(part);
            return;
        }
        Class<?> type = object instanceof BitSet ? BitSet.class : object.getClass();
        var codec = type.isArray()
                ? JdkCodecs.array(type)
                : Objects.requireNonNull(TypeRules.find(type)).codec();
        SavedContents<?, ?> saved = codec == null ? null : SavedContents.read(codec, object, /* isPart= */ false);
        if (codec != null && saved != null) {
            long hash = Fingerprint.of(one(object)).value();
            Consumer<@Nullable Object[]> write = all -> {
                Object copy = Objects.requireNonNull(all[0]);
                SavedContents<?, ?> next =
                        saved.with(Objects.requireNonNull(Objects.requireNonNull(SavedContents.read(codec, copy, true))
                                .contents()));
                next.write();
                if (copy == object || next.failure() != null) {
                    throw new IllegalStateException("a " + object.getClass().getName() + " cannot be restored");
                }
            };
            Supplier<@Nullable Object[]> read = () -> saved.isUnchanged() ? NONE : one(values.copy(object));
            cells.add(new Cell(part, part.label, null, read, write, NONE, () -> hash, true));
        } else if (codec == null) {
            examineIfOpaque(part);
        }
    }

    private void examineIfOpaque(Part part) {
        if (!HiddenState.isOpaque(part.object) || services().containsKey(part.object)) {
            return;
        }
        Supplier<String> text = HiddenState.textOfOpaque(part.object);
        if (text == null) {
            assumeChanged(part);
            return;
        }
        try {
            watch(part, text);
        } catch (RuntimeException unreadable) {
            assumeChanged(part);
        }
    }

    /** Adds a cell that cannot be written, and always counts as changed. */
    private void assumeChanged(Part part) {
        cells.add(new Cell(part, part.label, null, () -> one(true), null, NONE, () -> 0L, true));
    }

    /** The cell has the number of remaining bytes. Only an advance can be repeated, since the mark cannot be read. */
    private void examinePosition(Part part, ByteArrayInputStream stream) {
        add(part, null, () -> one(stream.available()), all -> {
            int advance = stream.available() - (Integer) Objects.requireNonNull(all[0]);
            if (stream.skip(advance) != advance) {
                throw new IllegalStateException("a ByteArrayInputStream cannot be moved back");
            }
        });
    }

    private void examineBytes(Part part, ByteArrayOutputStream stream) {
        byte[] before = stream.toByteArray();
        Supplier<@Nullable Object[]> read = () -> {
            byte[] now = stream.toByteArray();
            return Arrays.equals(now, before) ? NONE : one(now);
        };
        Consumer<@Nullable Object[]> write = all -> {
            stream.reset();
            stream.writeBytes((byte[]) Objects.requireNonNull(all[0]));
        };
        cells.add(new Cell(part, part.label, null, read, write, NONE, () -> (long) Arrays.hashCode(before), true));
    }

    /** The order of a multimap may depend on its process, so its labels and its hash ignore the order. */
    private void examineMultimap(Part part, Class<?> api) {
        Supplier<@Nullable Object[]> read = () -> Multimaps.entries(api, part.object);
        @Nullable Object[] before = read.get();
        long sum = 0;
        for (int i = 0; i < before.length; i += 2) {
            long place = Fingerprint.mix(hashOfKey(before[i]), hashOfKey(before[i + 1]));
            sum += place;
            reach(before[i], Fingerprint.mix(part.label, place), part.isCaptured);
            reach(before[i + 1], Fingerprint.mix(part.label, place + 1), part.isCaptured);
        }
        long hash = sum;
        Consumer<@Nullable Object[]> write = all -> Multimaps.refill(api, part.object, all);
        cells.add(new Cell(part, part.label, null, read, write, before, () -> hash, /* hasFixedOrder= */ false));
    }

    /** Adds a cell that cannot be written, and is empty until a text of its object changes. */
    private void watch(Part part, Supplier<String> text) {
        String before = text.get();
        Supplier<@Nullable Object[]> read = () -> text.get().equals(before) ? NONE : one(true);
        cells.add(new Cell(part, part.label, null, read, null, NONE, () -> Fingerprint.hashText(before), true));
    }

    private void add(
            Part holder, @Nullable Field field, Supplier<@Nullable Object[]> read, Consumer<@Nullable Object[]> write) {
        long label =
                field == null ? holder.label : Fingerprint.mix(holder.label, Fingerprint.hashText(firstName(field)));
        @Nullable Object[] before = read.get();
        Supplier<Long> hash = () -> Fingerprint.of(Stream.of(before)
                        .map(each -> labels.containsKey(each) ? null : each)
                        .toArray())
                .value();
        cells.add(new Cell(holder, label, field, read, write, before, hash, /* hasFixedOrder= */ true));
        boolean isByKey = field == null && TableOrder.isHashed(holder.object);
        int width = holder.object instanceof Map<?, ?> ? 2 : 1;
        for (int i = 0; i < before.length; i++) {
            if (!Serializers.isInline(before[i])) {
                long place = isByKey ? hashOfKey(before[i - i % width]) + i % width : i;
                reach(before[i], Fingerprint.mix(label, place), holder.isCaptured);
            }
        }
    }

    // ---- Containers

    /** Returns keys and values in turn. */
    private @Nullable Object[] entries(Map<?, ?> map) {
        return Stream.of(inFixedOrder(map, map.entrySet().toArray()))
                .map(each -> (Map.Entry<?, ?>) Objects.requireNonNull(each))
                .flatMap(each -> Stream.<@Nullable Object>of(each.getKey(), each.getValue()))
                .toArray();
    }

    /** Sorts the elements or entries of a hash table, whose own order depends on its process and its capacity. */
    private @Nullable Object[] inFixedOrder(Object container, @Nullable Object[] contents) {
        record Keyed(long hash, @Nullable Object content) {}
        return !TableOrder.isHashed(container)
                ? contents
                : Stream.of(contents)
                        .map(each -> new Keyed(
                                hashOfKey(
                                        container instanceof Map<?, ?> && each instanceof Map.Entry<?, ?> entry
                                                ? entry.getKey()
                                                : each),
                                each))
                        .sorted(Comparator.comparingLong(Keyed::hash))
                        .map(Keyed::content)
                        .toArray();
    }

    private long hashOfKey(@Nullable Object key) {
        try {
            return key instanceof String text ? Fingerprint.hashText(text) : Fingerprint.ofDecoded(one(key), values);
        } catch (RuntimeException notData) {
            return 0;
        }
    }

    private static void refill(Map<@Nullable Object, @Nullable Object> map, @Nullable Object[] entries) {
        map.clear();
        for (int i = 0; i < entries.length; i += 2) {
            map.put(entries[i], entries[i + 1]);
        }
    }

    private static void refill(Collection<@Nullable Object> collection, @Nullable Object[] elements) {
        List<@Nullable Object> all = Arrays.asList(elements);
        if (collection instanceof List<@Nullable Object> list && list.size() == all.size()) { // Its size may be fixed.
            var next = all.iterator();
            list.replaceAll(_ -> next.next());
        } else {
            collection.clear();
            collection.addAll(all);
        }
    }

    private static @Nullable Object[] one(@Nullable Object value) {
        return new @Nullable Object[] {value};
    }

    // ---- Fields

    private static boolean isCode(Class<?> type) {
        return type.isHidden() || type.isAnonymousClass();
    }

    /** The object whose method has created a lambda or an anonymous class is its owner, and not captured data. */
    private static boolean isEnclosingInstance(Class<?> code, Field field) {
        return field.getType() == code.getEnclosingClass()
                || code.getName().startsWith(field.getType().getName() + "$$Lambda");
    }

    /** Returns a name that survives renames. */
    private static String firstName(Field field) {
        FormerNames former = field.getAnnotation(FormerNames.class);
        return former == null || former.value().length == 0 ? field.getName() : former.value()[0];
    }
}
