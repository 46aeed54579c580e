package dev.reknit.runtime.encoding;

import dev.reknit.runtime.state.Additions;
import dev.reknit.runtime.state.Digest;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.WrittenValues;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A hash of the values that a call writes, which is the same when the call does the same in another process. For whoever has the lock of the state.
 *
 * <p>It has the fields of the objects that were changed, or of copied ones how they were, the elements that arrays of the state got, what its changed dates and
 * builders of texts hold, and what collections were given. It follows
 * what is new there through woven objects, records and unmodifiable collections, three woven objects far. It is a sum, so that neither the order of a hash
 * table counts, nor the names of fields, nor a field that was added and is 0.
 *
 * <p>A false alarm would keep a program from starting, so the hash says when it cannot tell. It is {@linkplain #UNKNOWN unknown} if the call has met
 * a part of another state, or more than {@value #MOST} values. It also has the number of writes that were told. That is another where only one of two
 * processes has a collection that tells of them, or a checkpoint with the array; nothing is compared then. Of a call that is run again,
 * it also says whether it has {@linkplain #isWhole all} that was written.
 *
 * @hidden Internal; not part of the API.
 */
public final class WrittenHash implements WrittenValues {
    /** In the place of a hash. */
    public static final long UNKNOWN = 0;

    /** How many bits a hash has: those of the values, and below them those of the count. */
    public static final int BITS = 40;

    private static final int COUNT_BITS = 16;
    private static final long COUNT = (1L << COUNT_BITS) - 1;

    /** What the write of an element counts, so that one less of these and one more of a collection do not make the same count. */
    private static final int OF_ARRAY = 251;

    /** The same for what is looked at in the end. */
    private static final int OF_LATER = 2;

    /** The same for an object that was copied. */
    private static final int OF_COPIED = 4_099;

    /** Counts once if fields were copied, which another way of weaving may log. */
    private static final int OF_COPIED_FIELDS = 16_411;

    /** What a copied field counts whose object no checkpoint has: the call may have made it, and another process may not copy it then. */
    private static final int OF_UNSAVED_FIELD = 1_021;

    private static final int MOST = 10_000;

    /** What a step into a woven object takes of the depth; one into something immutable takes 1. */
    private static final int STEP = 3;

    private static final int DEPTH = 3 * STEP;

    /** With more elements, an unmodifiable collection is taken to be an old one. */
    private static final int MOST_ELEMENTS = 32;

    /** The same for one that a stream or a library has made. */
    private static final int MOST_ELEMENTS_OF_PLAIN = 256;

    private static final Set<Class<?>> ATOMICS = Set.of(AtomicInteger.class, AtomicLong.class, AtomicReference.class);

    private static final long SOMETHING = 1;

    private final ObjectTable table;
    private final FieldSum fields;

    /** What collections were given, and the call may still change: it counts as it is in the end, when copied collections are looked at, too. */
    private final List<Object> later = new ArrayList<>();

    private long sum;
    private int writes;

    /** How many more values are looked at; negative if the hash is unknown. */
    private int left;

    private boolean whole;
    private boolean unsteadyOrder;
    private boolean anyCopiedFields;

    private @Nullable HashedClass lastClass;

    WrittenHash(ObjectTable table) {
        this.table = table;
        this.fields = new FieldSum(this, table);
    }

    ObjectTable table() {
        return table;
    }

    /** Whether two hashes of a call say that it has written other values. */
    public static boolean differ(long one, long other) {
        return areComparable(one, other) && one != other;
    }

    /** Whether they could say so. */
    public static boolean areComparable(long one, long other) {
        return one != UNKNOWN && other != UNKNOWN && (one & COUNT) == (other & COUNT);
    }

    /**
     * Another call begins.
     *
     * @param again whether it is run again; of others, nobody asks {@link #isWhole}, which takes time to find out
     */
    public void begin(boolean again) {
        end();
        whole = again;
        sum = 0;
        writes = 0;
        anyCopiedFields = false;
        left = MOST;
    }

    /** Nobody asks for the {@link #value} of the call: lets go of its objects. */
    public void end() {
        if (!later.isEmpty()) {
            later.clear();
        }
    }

    /** The hash of what was told since the call began. */
    public long value() {
        for (int i = 0; i < later.size(); i++) {
            add(--left < 0 ? 0 : ofObject(later.get(i), DEPTH), OF_LATER);
        }
        end();
        return left < 0
                ? UNKNOWN
                : (Digest.mix(1, sum) >>> (Long.SIZE - BITS + COUNT_BITS) | 1) << COUNT_BITS | (writes & COUNT);
    }

    /** Once the {@link #value} was asked for, it is also about all that is new behind what was told. */
    @Override
    public boolean isWhole() {
        return whole;
    }

    @Override
    public void passedOver() {
        whole = false;
    }

    /** The same values may go to other objects then, and the sum would not show it. */
    @Override
    public void metUnsteadyOrder() {
        whole = false;
        unsteadyOrder = true;
    }

    /** Whether a call has {@linkplain #metUnsteadyOrder met such an order} since this was last asked. */
    public boolean takeUnsteadyOrder() {
        boolean met = unsteadyOrder;
        unsteadyOrder = false;
        return met;
    }

    /** What an object holds does not count. It need not if a checkpoint has it, or it tells of its changes itself. */
    private void passOver(Object value) {
        if (whole && !Digest.tells(value) && !(value instanceof TrackedCollection) && !table.isKnown(value)) {
            whole = false;
        }
    }

    @Override
    public void given(@Nullable Object value) {
        if (value == null || Digest.tells(value)) {
            left--;
            add(Digest.of(value), 1);
        } else if (later.size() < MOST) {
            later.add(value);
        } else {
            left = -1;
        }
    }

    /** With what an iteration order decides, the same values may go to other keys. */
    @Override
    public void mapped(@Nullable Object key, @Nullable Object value) {
        given(value);
        if (value != null && Digest.tells(value) && key != null && Digest.tells(key)) {
            add(Digest.mix(Digest.of(key), Digest.of(value)), 1);
        }
    }

    @Override
    public void fields(Object holder, @Nullable Object[] before, int from, int to) {
        HashedClass type = classOf(holder);
        if (type.isWoven && --left >= 0 && isOwn(holder, type)) {
            add(fields.ofChanging((Saveable) holder, DEPTH, before, from, to), 1);
        }
    }

    /** Others may be made for a moment, such as those of a message for the log. */
    @Override
    public boolean follows(Object array) {
        return left >= 0 && table.isKnown(array);
    }

    /** Not what is made for several threads: nobody can tell who has changed that. */
    @Override
    public boolean followsCopied(Object object) {
        Class<?> type = object.getClass();
        return (type == StringBuilder.class || type == StringBuffer.class || type == Date.class) && follows(object);
    }

    @Override
    public void changed(Object copied) {
        add(copied instanceof CharSequence ? copied.toString().hashCode() : copied.hashCode(), OF_COPIED);
    }

    @Override
    public boolean followsFields(Object holder) {
        if (left < 0 || !classOf(holder).isWoven) {
            return false;
        }
        writes += anyCopiedFields ? 0 : OF_COPIED_FIELDS;
        anyCopiedFields = true;
        return true;
    }

    /** Adds the difference, which is 0 for an equal value: in another process the two may be one object. */
    @Override
    public void replaced(Object holder, @Nullable Object old, @Nullable Object now) {
        if (isOwn(holder, classOf(holder))) {
            long before = old != null && keepsIdentity(old) ? ofOld(old) : ofField(old);
            long difference = spread(ofField(now)) - spread(before);
            sum += difference;
            writes += difference == 0 || table.isSaved(holder) ? 0 : OF_UNSAVED_FIELD;
        }
    }

    /** A number has the same hash when its field was widened. */
    private long ofField(@Nullable Object value) {
        if (value instanceof Integer || value instanceof Long || value instanceof Short || value instanceof Byte) {
            return ((Number) value).longValue();
        }
        return value instanceof Float || value instanceof Double
                ? Double.doubleToLongBits(((Number) value).doubleValue())
                : of(value, DEPTH);
    }

    /** What can be changed is the same object again after a recovery; a record may be an equal one. */
    static boolean keepsIdentity(Object value) {
        return value instanceof Saveable
                || value instanceof Date
                || value.getClass().isArray()
                || Additions.isPlainCollection(value)
                || ATOMICS.contains(value.getClass());
    }

    @Override
    public void element(int index, @Nullable Object reference, long bits) {
        add(Digest.mix(Digest.mix(1, index), bits + of(reference, DEPTH)), OF_ARRAY);
    }

    private HashedClass classOf(Object object) {
        HashedClass type = lastClass;
        if (type == null || !type.isOf(object)) {
            type = HashedClass.of(object);
            lastClass = type;
        }
        return type;
    }

    private void add(long hash, int count) {
        writes += count;
        sum += spread(hash + 1);
    }

    /** Of one value, and what it leads to within a depth. */
    long of(@Nullable Object value, int depth) {
        if (--left < 0 || value == null) {
            return 0;
        }
        long plain = Digest.of(value);
        if (plain == SOMETHING && depth <= 0) {
            passOver(value);
        }
        return plain != SOMETHING || depth <= 0 ? plain : ofObject(value, depth);
    }

    /** Of what a field has referred to before the call. */
    long ofOld(Object value) {
        return --left < 0 ? 0 : Digest.of(value);
    }

    private long ofObject(Object value, int depth) {
        HashedClass type = classOf(value);
        if (type.components.length > 0) {
            return SOMETHING + ofComponents(value, type.components, depth - 1);
        }
        if (type.isWoven) {
            boolean isOwner = type.hasLock && SaveableSerializer.listener(value) instanceof StateOwner;
            return SOMETHING + (!isOwner && isOwn(value, type) ? fields.ofAll((Saveable) value, depth - STEP) : 0);
        }
        return SOMETHING + (depth == DEPTH ? ofWritten(value) : ofContents(value, depth - 1));
    }

    /** These count only where the call itself has put them: others may have been changed without a word. */
    private long ofWritten(Object value) {
        if (Additions.isPlainCollection(value) || (ATOMICS.contains(value.getClass()) && !table.isKnown(value))) {
            writes += OF_COPIED; // Another process may have one in its place that tells of its changes.
            return ofPlain(value);
        }
        if (value instanceof byte[] bytes && bytes.length <= MOST) {
            return Arrays.hashCode(bytes);
        } else if (value instanceof int[] numbers && numbers.length <= MOST) {
            return Arrays.hashCode(numbers);
        } else if (value instanceof long[] numbers && numbers.length <= MOST) {
            return Arrays.hashCode(numbers);
        } else if (value instanceof double[] numbers && numbers.length <= MOST) {
            return Arrays.hashCode(numbers);
        }
        return value.getClass() == Date.class ? value.hashCode() : ofContents(value, DEPTH - 1);
    }

    private long ofPlain(Object value) {
        if (value instanceof AtomicReference<?> reference) {
            return of(reference.get(), DEPTH - 1);
        }
        if (value instanceof Number number) {
            return number.longValue();
        }
        try {
            return ofElements(value, MOST_ELEMENTS_OF_PLAIN, DEPTH - 1);
        } catch (ConcurrentModificationException byAnotherThread) {
            left = -1;
            return 0;
        }
    }

    /** Reading other collections may run code of the program, or have the call copy their elements. */
    private long ofContents(Object value, int depth) {
        if (value instanceof Optional<?> optional) {
            return of(optional.orElse(null), depth);
        }
        if (value.getClass().getName().startsWith("java.util.ImmutableCollections$")) {
            return ofElements(value, MOST_ELEMENTS, depth);
        }
        passOver(value);
        return 0;
    }

    private long ofElements(Object value, int most, int depth) {
        long contents = 0;
        if (value instanceof Collection<?> all && all.size() <= most) {
            for (Object each : all) {
                contents += spread(of(each, depth));
            }
        } else if (value instanceof Map<?, ?> all && all.size() <= most) {
            for (Map.Entry<?, ?> each : all.entrySet()) {
                contents += Digest.mix(Digest.mix(1, of(each.getKey(), depth)), of(each.getValue(), depth));
            }
        } else {
            passOver(value);
        }
        return contents;
    }

    private long ofComponents(Object record, Field[] components, int depth) {
        long hash = 0;
        try {
            for (Field each : components) {
                hash += spread(each.getType().isPrimitive() ? bits(each, record) : of(each.get(record), depth));
            }
        } catch (IllegalAccessException impossible) {
            throw new AssertionError("the fields were made accessible", impossible);
        }
        return hash;
    }

    /** Makes a value a term of a sum, 0 for 0. A third of the work of {@link Digest#mix}, which the sum goes through in the end. */
    static long spread(long value) {
        long product = value * 0x9E3779B97F4A7C15L;
        return product ^ product >>> 29;
    }

    private static long bits(Field field, Object holder) throws IllegalAccessException {
        Class<?> type = field.getType();
        if (type == boolean.class) {
            return field.getBoolean(holder) ? 1 : 0;
        }
        return type == double.class || type == float.class
                ? Double.doubleToLongBits(field.getDouble(holder))
                : field.getLong(holder);
    }

    /** Whether this state is told when others change an object. If not, a call that is run again may meet other values, and the hash is unknown. */
    private boolean isOwn(Object woven, HashedClass type) {
        if (type.isMarked
                && (((Marked) woven).reknit$mark() == 0 || table.keeper().keeps((Marked) woven))) {
            return true;
        }
        left = -1;
        return false;
    }
}
