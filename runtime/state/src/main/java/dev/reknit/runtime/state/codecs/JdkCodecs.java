package dev.reknit.runtime.state.codecs;

import dev.reknit.runtime.internal.Holders;
import dev.reknit.runtime.state.ArrayLog;
import dev.reknit.runtime.state.codecs.ElementsCodec.Asks;
import dev.reknit.runtime.state.codecs.TypeRules.Reach;
import java.lang.reflect.Array;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The codecs for the JDK's mutable classes, each with the names of its classes. They use public methods only, because
 * the JDK's modules are closed to reflection. A codec is created on first use, since together they link some 70
 * lambdas. The {@link Reach} says whether a codec also applies to subtypes: to none, to those in the JDK, or to all.
 */
public enum JdkCodecs {
    // The first two are for arrays, which are not looked up by name.
    OBJECTS(Reach.EXACT, ""),
    PRIMITIVES(Reach.EXACT, ""),
    LIST(Reach.EXACT, """
            java.util.ArrayList java.util.LinkedList java.util.Vector java.util.Stack
            java.util.concurrent.CopyOnWriteArrayList java.util.Collections$SynchronizedList
            java.util.Collections$SynchronizedRandomAccessList java.util.Collections$CheckedList
            java.util.Collections$CheckedRandomAccessList
            """),
    QUEUE(Reach.EXACT, """
            java.util.ArrayDeque java.util.concurrent.ConcurrentLinkedQueue
            java.util.concurrent.ConcurrentLinkedDeque java.util.concurrent.LinkedBlockingQueue
            java.util.concurrent.LinkedBlockingDeque java.util.concurrent.ArrayBlockingQueue
            java.util.concurrent.LinkedTransferQueue java.util.concurrent.SynchronousQueue
            """),
    LIFO_QUEUE(Reach.EXACT, "java.util.Collections$AsLIFOQueue"),
    ORDERED(Reach.EXACT, """
            java.util.PriorityQueue java.util.concurrent.PriorityBlockingQueue java.util.concurrent.DelayQueue
            java.util.TreeSet java.util.concurrent.ConcurrentSkipListSet
            java.util.concurrent.CopyOnWriteArraySet java.util.Collections$SynchronizedSortedSet
            java.util.Collections$SynchronizedNavigableSet java.util.Collections$CheckedSortedSet
            java.util.Collections$CheckedNavigableSet
            """),
    HASHED(Reach.EXACT, """
            java.util.HashSet java.util.LinkedHashSet java.util.Collections$SetFromMap
            java.util.Collections$SynchronizedCollection java.util.Collections$SynchronizedSet
            java.util.Collections$CheckedCollection java.util.Collections$CheckedQueue
            java.util.Collections$CheckedSet
            """),
    MAP(Reach.EXACT, """
            java.util.HashMap java.util.LinkedHashMap java.util.Hashtable java.util.Properties java.util.WeakHashMap
            java.util.IdentityHashMap java.util.EnumMap java.util.TreeMap
            java.util.concurrent.ConcurrentHashMap java.util.concurrent.ConcurrentSkipListMap
            java.util.Collections$SynchronizedMap java.util.Collections$SynchronizedSortedMap
            java.util.Collections$SynchronizedNavigableMap java.util.Collections$CheckedMap
            java.util.Collections$CheckedSortedMap java.util.Collections$CheckedNavigableMap
            """),
    ENUM_SET(Reach.ALL, "java.util.EnumSet"),
    HOLDER(Reach.EXACT, "java.util.Optional"),
    KEY_SET(Reach.EXACT, "java.util.concurrent.ConcurrentHashMap$KeySetView"),
    IMMUTABLE_ENTRY(Reach.EXACT, "java.util.KeyValueHolder java.util.AbstractMap$SimpleImmutableEntry"),
    SIMPLE_ENTRY(Reach.EXACT, "java.util.AbstractMap$SimpleEntry"),
    ARRAY_AS_LIST(Reach.EXACT, "java.util.Arrays$ArrayList"),
    OTHER_COLLECTION(Reach.JDK, "java.util.Collection"),
    OTHER_MAP(Reach.JDK, "java.util.Map"),
    OTHER_ENTRY(Reach.JDK, "java.util.Map$Entry"),
    ATOMIC_BOOLEAN(Reach.EXACT, "java.util.concurrent.atomic.AtomicBoolean"),
    ATOMIC_INTEGER(Reach.EXACT, "java.util.concurrent.atomic.AtomicInteger"),
    ATOMIC_LONG(Reach.EXACT, "java.util.concurrent.atomic.AtomicLong"),
    ATOMIC_INTEGER_ARRAY(Reach.EXACT, "java.util.concurrent.atomic.AtomicIntegerArray"),
    ATOMIC_LONG_ARRAY(Reach.EXACT, "java.util.concurrent.atomic.AtomicLongArray"),
    ATOMIC_REFERENCE(Reach.EXACT, "java.util.concurrent.atomic.AtomicReference"),
    ATOMIC_REFERENCE_ARRAY(Reach.EXACT, "java.util.concurrent.atomic.AtomicReferenceArray"),
    ATOMIC_MARKABLE_REFERENCE(Reach.EXACT, "java.util.concurrent.atomic.AtomicMarkableReference"),
    ATOMIC_STAMPED_REFERENCE(Reach.EXACT, "java.util.concurrent.atomic.AtomicStampedReference"),
    LONG_ADDER(Reach.EXACT, "java.util.concurrent.atomic.LongAdder"),
    DOUBLE_ADDER(Reach.EXACT, "java.util.concurrent.atomic.DoubleAdder"),
    STRING_BUILDER(Reach.EXACT, "java.lang.StringBuilder"),
    STRING_BUFFER(Reach.EXACT, "java.lang.StringBuffer"),
    BIT_SET(Reach.EXACT, "java.util.BitSet"),
    TIMESTAMP(Reach.EXACT, "java.sql.Timestamp"),
    DATE(Reach.EXACT, "java.util.Date java.sql.Date java.sql.Time"),
    CALENDAR(Reach.ALL, "java.util.Calendar"),
    RANDOM(Reach.EXACT, "java.util.Random"),
    BUFFER(Reach.ALL, """
            java.nio.ByteBuffer java.nio.CharBuffer java.nio.ShortBuffer java.nio.IntBuffer java.nio.LongBuffer
            java.nio.FloatBuffer java.nio.DoubleBuffer
            """);

    private final Reach reach;
    private final String names;

    @SuppressWarnings("ImmutableEnumChecker") // A cache; a race creates an equivalent codec.
    private volatile @Nullable Codec<?, ?> codec;

    JdkCodecs(Reach reach, String names) {
        this.reach = reach;
        this.names = names;
    }

    /** Returns the codec of an array class. */
    public static Codec<?, ?> array(Class<?> type) {
        return (type.getComponentType().isPrimitive() ? PRIMITIVES : OBJECTS).codec();
    }

    Reach reach() {
        return reach;
    }

    /** Returns the names of the classes, separated by white space. */
    String names() {
        return names;
    }

    public Codec<?, ?> codec() {
        Codec<?, ?> known = codec;
        if (known == null) {
            known = create();
            codec = known;
        }
        return known;
    }

    private Codec<?, ?> create() {
        return switch (this) {
            case OBJECTS ->
                ElementsCodec.<@Nullable Object[]>slots(
                        Object[]::clone, (array, saved) -> System.arraycopy(saved, 0, array, 0, saved.length));
            case PRIMITIVES ->
                new ValueCodec<Object, Object>(
                        ArrayLog::copyOf,
                        Objects::deepEquals,
                        (array, saved) -> System.arraycopy(saved, 0, array, 0, Array.getLength(saved)));
            case LIST -> ElementsCodec.list();
            case QUEUE -> ElementsCodec.collection(Asks.NOTHING);
            case LIFO_QUEUE ->
                ElementsCodec.<Collection<@Nullable Object>>slots(Collection::toArray, JdkCodecs::pushAll);
            case ORDERED -> ElementsCodec.collection(Asks.ORDER);
            case HASHED -> ElementsCodec.collection(Asks.HASH);
            case MAP -> MapCodec.map();
            case ENUM_SET -> ElementsCodec.collection(Asks.NOTHING);
            case HOLDER -> ElementsCodec.<Object>holder(Holders::valueOf);
            case KEY_SET ->
                ElementsCodec.<ConcurrentHashMap.KeySetView<?, ?>>holder(ConcurrentHashMap.KeySetView::getMap);
            case IMMUTABLE_ENTRY -> ElementsCodec.<Map.Entry<?, ?>>slots(JdkCodecs::keyAndValue, (entry, _) -> {});
            case ARRAY_AS_LIST -> ElementsCodec.<List<@Nullable Object>>slots(List::toArray, JdkCodecs::setAll);
            case OTHER_COLLECTION -> ElementsCodec.view();
            case OTHER_MAP -> MapCodec.view();
            case SIMPLE_ENTRY, OTHER_ENTRY ->
                ElementsCodec.<Map.Entry<?, @Nullable Object>>slots(
                        JdkCodecs::keyAndValue, (entry, saved) -> entry.setValue(saved[1]));
            case ATOMIC_BOOLEAN -> JdkValues.atomicBoolean();
            case ATOMIC_INTEGER -> JdkValues.atomicInteger();
            case ATOMIC_LONG -> JdkValues.atomicLong();
            case ATOMIC_INTEGER_ARRAY -> JdkValues.atomicIntegerArray();
            case ATOMIC_LONG_ARRAY -> JdkValues.atomicLongArray();
            case ATOMIC_REFERENCE -> JdkValues.atomicReference();
            case ATOMIC_REFERENCE_ARRAY -> JdkValues.atomicReferenceArray();
            case ATOMIC_MARKABLE_REFERENCE -> JdkValues.atomicMarkableReference();
            case ATOMIC_STAMPED_REFERENCE -> JdkValues.atomicStampedReference();
            case LONG_ADDER -> JdkValues.longAdder();
            case DOUBLE_ADDER -> JdkValues.doubleAdder();
            case STRING_BUILDER -> JdkValues.stringBuilder();
            case STRING_BUFFER -> JdkValues.stringBuffer();
            case BIT_SET -> JdkValues.bitSet();
            case TIMESTAMP -> JdkValues.timestamp();
            case DATE -> JdkValues.date();
            case CALENDAR -> JdkValues.calendar();
            case RANDOM -> JdkValues.random();
            case BUFFER -> JdkValues.buffer();
        };
    }

    private static @Nullable Object[] keyAndValue(Map.Entry<?, ?> entry) {
        return new @Nullable Object[] {entry.getKey(), entry.getValue()};
    }

    private static void pushAll(Collection<@Nullable Object> stack, @Nullable Object[] saved) {
        stack.clear();
        for (int i = saved.length - 1; i >= 0; i--) {
            stack.add(saved[i]);
        }
    }

    private static void setAll(List<@Nullable Object> list, @Nullable Object[] saved) {
        for (int i = 0; i < saved.length; i++) {
            list.set(i, saved[i]);
        }
    }
}
