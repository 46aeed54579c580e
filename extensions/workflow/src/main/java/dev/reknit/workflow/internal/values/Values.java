package dev.reknit.workflow.internal.values;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.encoding.compare.StateNode;
import dev.reknit.runtime.encoding.compare.StateTree;
import dev.reknit.runtime.encoding.read.CallDecoding;
import dev.reknit.runtime.encoding.read.CallShape;
import dev.reknit.runtime.encoding.stored.RecordSink;
import dev.reknit.runtime.encoding.types.ClassTable;
import dev.reknit.runtime.encoding.types.Difference;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.encoding.write.CallEncoding;
import dev.reknit.runtime.journal.WorkflowHooks;
import dev.reknit.workflow.WorkflowException;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the arguments and results of one method, each with the descriptions of its classes. The bytes have the length
 * of those descriptions, the descriptions, and the value; null has no bytes at all. Thread-safe.
 *
 * <p>A body may call a step for each element of a set or map, so a decoded value must iterate in the same order in
 * every process. Encoding therefore replaces hash tables by linked ones ({@link TableOrder}). While a body decodes a
 * value, {@code Set.copyOf} and {@code Map.copyOf} in the constructors of woven Java records keep that order too. If a
 * trial decoding shows that an order is lost nevertheless, encoding logs a warning once.
 */
public final class Values {
    private static final int MAX_BYTES = 1 << 20;

    /** A value is encoded like a journaled call that has it as its only argument. */
    static final CallShape VALUE = CallShape.of("a recorded value", List.of("value"), List.of("Ljava/lang/Object;"));

    private static final CallEncoding.Known NONE_EXISTS = (object, number) -> false;

    /** Whether the current thread executes a body whose decoding keeps the order. {@code StepOrder} sets it once. */
    private static volatile BooleanSupplier threadKeepsOrder = () -> false;

    public final @Nullable ClassLoader loader;
    private final StateTypes types;
    private final List<Type> declared;
    /** Whether a declared type names a table such as {@code ConcurrentHashMap}, which no linked one can replace. */
    private final boolean declaresUnlinked;

    private final Map<Class<?>, Values> extended = new ConcurrentHashMap<>();
    private volatile boolean hasWarnedOfOrder;

    /** Encodes only the JDK's types, so it needs no class of the application. */
    public static final Values PLAIN = new Values(null, Stream.empty());

    /** A null that has bytes, unlike any encoded result. Earlier releases read it as null too. */
    private static final byte[] VOID = PLAIN.write(null, NONE_EXISTS, UnaryOperator.identity(), MAX_BYTES);

    public Values(Method method) {
        this(
                method.getDeclaringClass().getClassLoader(),
                Stream.concat(Stream.of(method.getGenericReturnType()), Stream.of(method.getGenericParameterTypes())));
    }

    public Values(@Nullable ClassLoader loader, Stream<Type> declared) {
        this.loader = loader;
        this.declared = declared.toList();
        declaresUnlinked = this.declared.stream().map(Type::getTypeName).anyMatch(TableOrder::namesUnlinked);
        List<String> names = this.declared.stream()
                .flatMap(each -> Stream.of(each.getTypeName().split("[<>,?\\[\\] ]+")))
                .filter(each -> !each.startsWith("java."))
                .toList();
        types = StateTypes.of(loader, names, (type, key) -> {
            throw new IllegalArgumentException("a " + type.getName() + " is a durable object; use its key instead");
        });
    }

    /** Sets the condition under which a decoded Java record keeps the order of the sets and maps that it copies. */
    public static void keepOrderIf(BooleanSupplier condition) {
        threadKeepsOrder = condition;
    }

    /** Returns an encoding that also allows a class, such as an exception, and the types that its fields declare. */
    Values within(Class<?> type) {
        return extended.computeIfAbsent(
                type, _ -> new Values(loader, Stream.concat(declared.stream(), Stream.of(type))));
    }

    /** Returns the result of a {@code void} step. */
    public static byte[] ofVoid() {
        return VOID.clone();
    }

    public static boolean isVoid(byte[] bytes, int from) {
        return Arrays.equals(bytes, from, bytes.length, VOID, 0, VOID.length);
    }

    public byte[] encode(@Nullable Object value) {
        return encode(value, UnaryOperator.identity());
    }

    /** Encodes a value, with a substitute for each object that it refers to. */
    public byte[] encode(@Nullable Object value, UnaryOperator<Object> substitute) {
        if (value == null) {
            return new byte[0];
        }
        TableOrder order = new TableOrder(declaresUnlinked);
        byte[] bytes = write(value, NONE_EXISTS, each -> order.apply(substitute.apply(each)));
        if (order.mayBeLost() && !hasWarnedOfOrder && hasUnorderedTable(bytes, 0, /* keepsOrder= */ true)) {
            hasWarnedOfOrder = true;
            String names = declared.stream().map(Type::getTypeName).collect(Collectors.joining(", "));
            Environment.current().publish(WorkflowCode.WORKFLOW_ORDER_NOT_RECORDED.with(names));
        }
        return bytes;
    }

    /**
     * Returns whether a decoded value has a set or map whose order differs between processes.
     *
     * @param keepsOrder whether the constructors of woven Java records keep the order of the sets and maps they copy
     */
    public boolean hasUnorderedTable(byte[] bytes, int from, boolean keepsOrder) {
        AtomicBoolean found = new AtomicBoolean();
        try {
            // Encodes the value again only to visit each of its objects.
            write(Objects.requireNonNull(decode(bytes, from, keepsOrder, Map.of())), NONE_EXISTS, each -> {
                found.compareAndSet(false, TableOrder.isUnordered(each));
                return each;
            });
        } catch (RuntimeException unreadable) {
            // The caller that needs the value reports this failure.
        }
        return found.get();
    }

    /** Encodes an array without the objects that will exist when it is decoded. */
    byte[] encodeBeside(Object[] value, CallEncoding.Known existing) {
        return write(value, existing, new TableOrder(declaresUnlinked));
    }

    /** Reverses {@link #encodeBeside}, given the omitted objects by their numbers. */
    Object[] decodeBeside(byte[] bytes, Map<Integer, Object> existing) {
        return (Object[]) Objects.requireNonNull(decode(bytes, 0, threadKeepsOrder.getAsBoolean(), existing));
    }

    /**
     * Encodes an array of encodings and numbers. Each encoding has been within the size limit, so the whole has none.
     */
    static byte[] pack(Object[] parts) {
        return PLAIN.write(parts, NONE_EXISTS, UnaryOperator.identity(), Integer.MAX_VALUE);
    }

    private byte[] write(Object value, CallEncoding.Known existing, UnaryOperator<Object> substitute) {
        return write(value, existing, substitute, MAX_BYTES);
    }

    private byte[] write(
            @Nullable Object value, CallEncoding.Known existing, UnaryOperator<Object> substitute, int maxBytes) {
        ClassTable classes = new ClassTable();
        classes.allow(types);
        CallEncoding encoding = new CallEncoding(classes);
        encoding.begin().putReference(value);
        int length = encoding.end(existing, substitute);
        if (length > maxBytes) {
            throw new IllegalArgumentException("a value of " + length + " bytes exceeds the limit of " + maxBytes
                    + "; store it elsewhere, and use its key");
        }
        byte[] described = classes.describe(/* from= */ 0);
        return ByteBuffer.allocate(Integer.BYTES + described.length + length)
                .putInt(described.length)
                .put(described)
                .put(encoding.bytes(), 0, length)
                .array();
    }

    public @Nullable Object decode(byte[] bytes, int from) {
        return decode(bytes, from, threadKeepsOrder.getAsBoolean(), Map.of());
    }

    private @Nullable Object decode(byte[] bytes, int from, boolean keepsOrder, Map<Integer, Object> existing) {
        if (from == bytes.length) {
            return null;
        }
        int valueOffset = from + Integer.BYTES + ByteBuffer.wrap(bytes).getInt(from);
        CallDecoding decoding = new CallDecoding(types);
        decoding.classes(Arrays.copyOfRange(bytes, from + Integer.BYTES, valueOffset));
        // Woven constructors of Java records read this setting of the thread.
        boolean before = WorkflowHooks.keepOrder(keepsOrder);
        try {
            Object value = decoding.arguments(
                            bytes, valueOffset, bytes.length, /* stored= */ VALUE, /* today= */ VALUE, existing)[0];
            List<Difference> renames = decoding.renames();
            if (!renames.isEmpty()) {
                throw new Loss(renames.get(0).text() + " Otherwise keep the old field while runs need it");
            }
            return value;
        } finally {
            WorkflowHooks.keepOrder(before);
        }
    }

    /** Returns the descriptions of the classes in an encoded value. */
    public static byte[] classesIn(byte[] bytes) {
        return Arrays.copyOfRange(
                bytes, Integer.BYTES, Integer.BYTES + ByteBuffer.wrap(bytes).getInt());
    }

    /** Reads a value without its classes into an empty tree, which then resolves the references of the result. */
    public static StateNode inspect(byte[] bytes, StateTree tree) {
        if (bytes.length == 0) {
            return new StateNode.Value("null", null);
        }
        int valueOffset = Integer.BYTES + ByteBuffer.wrap(bytes).getInt();
        tree.record(RecordSink.CLASSES, Arrays.copyOfRange(bytes, Integer.BYTES, valueOffset));
        return Objects.requireNonNull(
                tree.arguments(Arrays.copyOfRange(bytes, valueOffset, bytes.length), VALUE, Map.of())
                        .get("value"));
    }

    /** Throws a {@link ClassCastException} unless a value has a type, with the elements of collections and maps. */
    public static void checkType(@Nullable Object value, Type type) {
        if (type instanceof Class<?> plain) {
            Object _ = GuardedMethod.boxed(plain).cast(value);
        } else if (type instanceof WildcardType wildcard) {
            checkType(value, wildcard.getUpperBounds()[0]);
        } else if (type instanceof ParameterizedType generic) {
            checkType(value, generic.getRawType());
            Type[] of = generic.getActualTypeArguments();
            if (value instanceof Optional<?> optional) {
                checkType(optional.orElse(null), of[0]);
            } else if (value instanceof Collection<?> elements && of.length == 1) {
                elements.forEach(each -> checkType(each, of[0]));
            } else if (value instanceof Map<?, ?> map && of.length == 2) {
                map.keySet().forEach(each -> checkType(each, of[0]));
                map.values().forEach(each -> checkType(each, of[1]));
            }
        }
    }

    public Object[] decodeArray(byte[] bytes, int from) {
        return (Object[]) Objects.requireNonNull(decode(bytes, from));
    }

    /**
     * Returns why a result cannot be encoded. Rewords the encoder's message, which refers to every value as an
     * argument.
     */
    public static String problemOfResult(RuntimeException failure) {
        return String.valueOf(failure.getMessage()).replaceFirst("^An argument (.*); pass data$", "it $1; return data");
    }

    /** Reports that decoding would lose a recorded value. The message names only classes and fields. */
    public static final class Loss extends IllegalStateException {
        private static final long serialVersionUID = 1;

        private Loss(String message) {
            super(message);
        }

        /** Returns the exception for a caller of the API, given the value as the subject of a sentence. */
        public WorkflowException toPublic(String value) {
            return new WorkflowException(value + " cannot be read. " + getMessage(), this);
        }
    }

    /** Returns a deep copy, or the value itself if it is not data. */
    public @Nullable Object copy(@Nullable Object value) {
        try {
            return decode(encode(value), 0);
        } catch (RuntimeException notData) {
            return value;
        }
    }
}
