package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.encoding.types.StateOwner;
import dev.reknit.runtime.state.Additions;
import dev.reknit.runtime.state.Digest;
import dev.reknit.runtime.state.InstanceLock;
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
 * A hash of the values that a journaled call writes. It is equal in another process if the call is deterministic. The
 * caller holds the lock of the state.
 *
 * <p>The hash covers the fields of changed objects (for an object that was <i>copied</i> for rollback, the difference
 * from the copy), the elements assigned to arrays of the state, the contents of changed dates and string builders, and
 * the values added to collections. It follows new objects through woven objects, records and unmodifiable collections,
 * up to three woven objects deep. It is a sum, so it does not depend on the order of hash tables, on field names, or on
 * an added field whose value is 0.
 *
 * <p>A false mismatch would prevent the application from starting, so the hash can be inconclusive. It is {@linkplain
 * #UNKNOWN unknown} if the call touched an object of another state, or more than {@value #MAX_VALUES} values. It also
 * includes the number of reported writes. That number differs if only one of two processes has a tracked collection, or
 * a checkpoint with an array, and such hashes are not compared. For a replayed call, {@link #isWhole} says whether the
 * hash covers all writes.
 *
 * <p>So each reported write can affect three results. It adds its value to {@link #sum}, and its <i>weight</i> to
 * {@link #writeCount}. If the contents of a value are skipped, it clears {@link #coversAllWrites}. Each value also uses
 * up some of the {@link #budget}, and the hash is unknown once that is negative.
 *
 * <p>One instance serves all calls on a state, one at a time:
 *
 * <ol>
 *   <li>{@link #begin} resets it.
 *   <li>While the call runs, tracked collections report their additions to {@link #given} and {@link #mapped}.
 *   <li>After the call, the undo log reports the written fields, array elements and copied objects. For arrays and
 *       copies, it first asks a {@code follows} method whether they count.
 *   <li>{@link #value} returns the result. If the call has failed, {@link #end} is called instead.
 * </ol>
 *
 * <p>{@code Digest.tells} is true of a value that is hashed directly, such as a string or a number. A <i>plain</i>
 * collection is an ordinary JDK collection that is neither thread-safe nor tracked.
 */
public final class WrittenHash implements WrittenValues {
    /** The value of an inconclusive hash. */
    public static final long UNKNOWN = 0;

    /** The width of a hash in bits. The upper bits hash the values, and the lower ones hold the write count. */
    public static final int BITS = 40;

    private static final int COUNT_BITS = 16;
    private static final int VALUE_BITS = BITS - COUNT_BITS;
    private static final long COUNT_MASK = (1L << COUNT_BITS) - 1;

    /**
     * The weight of an array write in the count; an ordinary write has the weight 1. The weights are unrelated numbers,
     * so that one more write of one kind and one less of another still change the count.
     */
    private static final int ARRAY_WEIGHT = 251;

    /** The weight of an object that is hashed at the end of the call. */
    private static final int DEFERRED_WEIGHT = 2;

    /** The weight of an untracked object that is hashed by its contents: a copied one, or a plain container. */
    private static final int COPIED_WEIGHT = 4_099;

    /** Added once if any fields were copied, since another weaving mode may record them in the undo log instead. */
    private static final int COPIED_FIELDS_WEIGHT = 16_411;

    /**
     * The weight of a copied field of an unsaved object. The call may have created the object, in which case another
     * process may not copy it.
     */
    private static final int UNSAVED_FIELD_WEIGHT = 1_021;

    private static final int MAX_VALUES = 10_000;

    /** The depth that entering a woven object consumes. Entering an immutable object consumes 1. */
    private static final int WOVEN_DEPTH_COST = 3;

    private static final int MAX_DEPTH = 3 * WOVEN_DEPTH_COST;

    /** A larger unmodifiable collection is assumed to predate the call, and its elements are not hashed. */
    private static final int MAX_ELEMENTS = 32;

    /**
     * The size limit that replaces {@link #MAX_ELEMENTS} for a plain collection, such as one from a stream or a
     * library.
     */
    private static final int MAX_ELEMENTS_OF_PLAIN = 256;

    private static final Set<Class<?>> ATOMICS = Set.of(AtomicInteger.class, AtomicLong.class, AtomicReference.class);

    /** The result of {@link Digest#of} for an object that it does not hash by value (see {@link Digest#tells}). */
    private static final long OPAQUE = 1;

    private final ObjectTable table;
    private final FieldSum fieldSum;

    /**
     * The objects added to collections, which the call may still change. They are hashed at the end of the call, like
     * copied collections.
     */
    private final List<Object> deferred = new ArrayList<>();

    /** The sum of the hashes of the written values. It becomes the upper bits of the result. */
    private long sum;

    /** The sum of the weights of the writes. It shows whether two processes have observed the call in the same way. */
    private int writeCount;

    /** The remaining budget of values; negative if the hash is unknown. */
    private int budget;

    /** Whether this call is a replay, and the hash has omitted none of its writes so far. */
    private boolean coversAllWrites;

    /** Whether {@link #metUnsteadyOrder} was called since the last {@link #takeUnsteadyOrder}. */
    private boolean unsteadyOrder;
    /** Whether {@link #COPIED_FIELDS_WEIGHT} was added for this call. */
    private boolean anyCopiedFields;

    /** Caches the last result of {@link #classOf}. */
    private @Nullable HashedClass lastClass;

    WrittenHash(ObjectTable table) {
        this.table = table;
        this.fieldSum = new FieldSum(this, table);
    }

    public ObjectTable table() {
        return table;
    }

    /** Returns whether two hashes of a call prove that it wrote different values. */
    public static boolean differ(long one, long other) {
        return areComparable(one, other) && one != other;
    }

    /** Returns whether both hashes are known and have the same write count. */
    public static boolean areComparable(long one, long other) {
        return one != UNKNOWN && other != UNKNOWN && (one & COUNT_MASK) == (other & COUNT_MASK);
    }

    // ---- the hash of one call

    /**
     * Starts the hash of a new call.
     *
     * @param isReplay whether the call is replayed; only then is {@link #isWhole} computed, which takes time
     */
    public void begin(boolean isReplay) {
        end();
        coversAllWrites = isReplay;
        sum = 0;
        writeCount = 0;
        anyCopiedFields = false;
        budget = MAX_VALUES;
    }

    /** Releases the objects of a call whose {@link #value} is not needed. */
    public void end() {
        if (!deferred.isEmpty()) {
            deferred.clear();
        }
    }

    /** Returns the hash of the writes reported since {@link #begin}. */
    public long value() {
        for (int i = 0; i < deferred.size(); i++) {
            add(spendBudget() ? ofObject(deferred.get(i), MAX_DEPTH) : 0, DEFERRED_WEIGHT);
        }
        end();
        if (isUnknown()) {
            return UNKNOWN;
        }
        // One bit is always set, so that no hash equals UNKNOWN.
        long ofValues = (Digest.mix(1, sum) >>> (Long.SIZE - VALUE_BITS)) | 1;
        return (ofValues << COUNT_BITS) | (writeCount & COUNT_MASK);
    }

    private void add(long hash, int weight) {
        writeCount += weight;
        sum += spread(hash + 1); // The 1 makes a write of the value 0 count.
    }

    /**
     * Scrambles a value into a term of the sum, and maps 0 to 0. It costs a third of {@link Digest#mix}, which is
     * applied to the total.
     */
    public static long spread(long value) {
        long product = value * 0x9E3779B97F4A7C15L;
        return product ^ product >>> 29;
    }

    /** Counts one value against the {@link #budget}. Returns false if the hash is unknown, now or already. */
    private boolean spendBudget() {
        return --budget >= 0;
    }

    private boolean isUnknown() {
        return budget < 0;
    }

    private void markUnknown() {
        budget = -1;
    }

    // ---- whether the hash covers all writes

    /**
     * Returns whether the hash covers all writes. After {@link #value}, that includes the new objects reachable from
     * them.
     */
    @Override
    public boolean isWhole() {
        return coversAllWrites;
    }

    /** Notes a change that the hash does not cover. */
    @Override
    public void passedOver() {
        coversAllWrites = false;
    }

    /**
     * Notes that the call iterated in an unspecified order. A replay may then assign the same values to different
     * objects, which a sum does not detect.
     */
    @Override
    public void metUnsteadyOrder() {
        coversAllWrites = false;
        unsteadyOrder = true;
    }

    /** Returns whether {@link #metUnsteadyOrder} was called since the last call of this method. */
    public boolean takeUnsteadyOrder() {
        boolean met = unsteadyOrder;
        unsteadyOrder = false;
        return met;
    }

    /**
     * Skips the contents of an object. The hash remains complete if a checkpoint contains the object, or if the object
     * reports its own changes.
     */
    private void skipContents(Object value) {
        if (coversAllWrites && !Digest.tells(value) && !(value instanceof TrackedCollection) && !table.isKnown(value)) {
            coversAllWrites = false;
        }
    }

    // ---- the additions that collections report

    /** Hashes an element, key or value that the call adds to a collection. */
    @Override
    public void given(@Nullable Object value) {
        if (value == null || Digest.tells(value)) {
            budget--; // As in spendBudget(); value() checks the result.
            add(Digest.of(value), 1);
        } else if (deferred.size() < MAX_VALUES) {
            deferred.add(value);
        } else {
            markUnknown();
        }
    }

    /** Hashes a value together with its key, since iteration order may assign the same values to different keys. */
    @Override
    public void mapped(@Nullable Object key, @Nullable Object value) {
        given(value);
        if (value != null && Digest.tells(value) && key != null && Digest.tells(key)) {
            add(Digest.mix(Digest.of(key), Digest.of(value)), 1);
        }
    }

    // ---- the writes that the undo log reports

    /** Hashes a written object. The given range of {@code before} has the old references of its fields. */
    @Override
    public void fields(Object holder, @Nullable Object[] before, int from, int to) {
        HashedClass type = classOf(holder);
        if (type.isWoven && spendBudget() && isOwnedElseMarkUnknown(holder, type)) {
            add(fieldSum.ofChanging((Saveable) holder, MAX_DEPTH, before, from, to), 1);
        }
    }

    /**
     * Returns whether writes to an array are hashed. Only arrays of the state are, since other arrays may be temporary,
     * such as the arguments of a log message.
     */
    @Override
    public boolean follows(Object array) {
        return !isUnknown() && table.isKnown(array);
    }

    /** Hashes a write to an array element, whose value is a reference or the bits of a primitive. */
    @Override
    public void element(int index, @Nullable Object reference, long bits) {
        add(Digest.mix(Digest.mix(1, index), bits + of(reference, MAX_DEPTH)), ARRAY_WEIGHT);
    }

    /**
     * Returns whether changes to a copied object are hashed. Concurrent classes are excluded, since their changes
     * cannot be attributed to this call.
     */
    @Override
    public boolean followsCopied(Object object) {
        Class<?> type = object.getClass();
        return (type == StringBuilder.class || type == StringBuffer.class || type == Date.class) && follows(object);
    }

    @Override
    public void changed(Object copied) {
        add(copied instanceof CharSequence ? copied.toString().hashCode() : copied.hashCode(), COPIED_WEIGHT);
    }

    /** Returns whether the changed fields of a copied object are hashed, and if so adds their weight once. */
    @Override
    public boolean followsFields(Object holder) {
        if (isUnknown() || !classOf(holder).isWoven) {
            return false;
        }
        if (!anyCopiedFields) {
            writeCount += COPIED_FIELDS_WEIGHT;
            anyCopiedFields = true;
        }
        return true;
    }

    /**
     * Adds the difference between the hashes of the old and the new value. The difference must be 0 for equal values,
     * because in another process the two values may be the same object.
     */
    @Override
    public void replaced(Object holder, @Nullable Object old, @Nullable Object now) {
        if (isOwnedElseMarkUnknown(holder, classOf(holder))) {
            // A mutable old value is hashed without its contents. Any other is hashed like the new one, so that equal
            // copies cancel out.
            long before = old != null && keepsIdentity(old) ? ofOld(old) : ofField(old);
            long difference = spread(ofField(now)) - spread(before);
            sum += difference;
            if (difference != 0 && !table.isSaved(holder)) {
                writeCount += UNSAVED_FIELD_WEIGHT;
            }
        }
    }

    /** Hashes a field's value. A number keeps its hash if the field's type is widened. */
    private long ofField(@Nullable Object value) {
        if (value instanceof Integer || value instanceof Long || value instanceof Short || value instanceof Byte) {
            return ((Number) value).longValue();
        }
        return value instanceof Float || value instanceof Double
                ? Double.doubleToLongBits(((Number) value).doubleValue())
                : of(value, MAX_DEPTH);
    }

    /** Returns the hash of an object that a field had before the call, without following its references. */
    public long ofOld(Object value) {
        return spendBudget() ? Digest.of(value) : 0;
    }

    /**
     * Returns whether recovery preserves an object's identity. It does for mutable objects; a record may become an
     * equal copy.
     */
    public static boolean keepsIdentity(Object value) {
        return value instanceof Saveable
                || value instanceof Date
                || value.getClass().isArray()
                || Additions.isPlainCollection(value)
                || ATOMICS.contains(value.getClass());
    }

    /**
     * Returns whether this state is notified when an object is changed from elsewhere. If it is not, a replay may see
     * different values, so this method marks the hash as unknown.
     */
    private boolean isOwnedElseMarkUnknown(Object woven, HashedClass type) {
        // A mark of 0 means that no state has the object yet.
        if (type.isMarked
                && (((Marked) woven).reknit$mark() == 0 || table.changeTracker().keeps((Marked) woven))) {
            return true;
        }
        markUnknown();
        return false;
    }

    // ---- hashing values: of() handles a direct value, and ofObject() chooses the method for any other kind

    /** Returns the hash of a value and of the objects reachable from it within a depth. */
    public long of(@Nullable Object value, int depth) {
        if (!spendBudget() || value == null) {
            return 0;
        }
        long shallow = Digest.of(value);
        if (shallow != OPAQUE) {
            return shallow;
        }
        if (depth <= 0) {
            skipContents(value);
            return OPAQUE;
        }
        return ofObject(value, depth);
    }

    /**
     * Hashes the contents of a record, woven object or container, but not those of another durable object. {@code
     * depth} counts down, so {@link #MAX_DEPTH} means that the call itself has stored this value. The result includes
     * {@link #OPAQUE}, so that an object with empty contents differs from null.
     */
    private long ofObject(Object value, int depth) {
        HashedClass type = classOf(value);
        if (type.components.length > 0) {
            return OPAQUE + ofComponents(value, type.components, depth - 1);
        }
        if (type.isWoven) {
            boolean isDurable = type.hasLock && InstanceLock.listenerOf(value) instanceof StateOwner;
            if (isDurable || !isOwnedElseMarkUnknown(value, type)) {
                return OPAQUE;
            }
            return OPAQUE + fieldSum.ofAll((Saveable) value, depth - WOVEN_DEPTH_COST);
        }
        boolean isStoredByCall = depth == MAX_DEPTH;
        return OPAQUE + (isStoredByCall ? ofUntracked(value) : ofImmutableContainer(value, depth - 1));
    }

    /**
     * Hashes an untracked mutable object. This is valid only if the call itself stored the object, since other
     * untracked objects may have changed unnoticed.
     */
    private long ofUntracked(Object value) {
        if (Additions.isPlainCollection(value) || (ATOMICS.contains(value.getClass()) && !table.isKnown(value))) {
            writeCount += COPIED_WEIGHT; // Another process may have a tracked collection in its place.
            return ofPlainContainer(value);
        }
        if (value instanceof byte[] bytes && bytes.length <= MAX_VALUES) {
            return Arrays.hashCode(bytes);
        } else if (value instanceof int[] numbers && numbers.length <= MAX_VALUES) {
            return Arrays.hashCode(numbers);
        } else if (value instanceof long[] numbers && numbers.length <= MAX_VALUES) {
            return Arrays.hashCode(numbers);
        } else if (value instanceof double[] numbers && numbers.length <= MAX_VALUES) {
            return Arrays.hashCode(numbers);
        }
        return value.getClass() == Date.class ? value.hashCode() : ofImmutableContainer(value, MAX_DEPTH - 1);
    }

    private long ofPlainContainer(Object value) {
        if (value instanceof AtomicReference<?> reference) {
            return of(reference.get(), MAX_DEPTH - 1);
        }
        if (value instanceof Number number) {
            return number.longValue();
        }
        try {
            return ofElements(value, MAX_ELEMENTS_OF_PLAIN, MAX_DEPTH - 1);
        } catch (ConcurrentModificationException byAnotherThread) {
            markUnknown();
            return 0;
        }
    }

    /**
     * Hashes the contents of an immutable JDK container. Other containers are not read, since reading them may run
     * application code, or make the call copy their elements.
     */
    private long ofImmutableContainer(Object value, int depth) {
        if (value instanceof Optional<?> optional) {
            return of(optional.orElse(null), depth);
        }
        if (value.getClass().getName().startsWith("java.util.ImmutableCollections$")) {
            return ofElements(value, MAX_ELEMENTS, depth);
        }
        skipContents(value);
        return 0;
    }

    private long ofElements(Object value, int maxSize, int depth) {
        long contents = 0;
        if (value instanceof Collection<?> all && all.size() <= maxSize) {
            for (Object each : all) {
                contents += spread(of(each, depth));
            }
        } else if (value instanceof Map<?, ?> all && all.size() <= maxSize) {
            for (Map.Entry<?, ?> each : all.entrySet()) {
                contents += Digest.mix(Digest.mix(1, of(each.getKey(), depth)), of(each.getValue(), depth));
            }
        } else {
            skipContents(value);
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

    private static long bits(Field field, Object holder) throws IllegalAccessException {
        Class<?> type = field.getType();
        if (type == boolean.class) {
            return field.getBoolean(holder) ? 1 : 0;
        }
        return type == double.class || type == float.class
                ? Double.doubleToLongBits(field.getDouble(holder))
                : field.getLong(holder);
    }

    private HashedClass classOf(Object object) {
        HashedClass type = lastClass;
        if (type == null || !type.isOf(object)) {
            type = HashedClass.of(object);
            lastClass = type;
        }
        return type;
    }
}
