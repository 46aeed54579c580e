package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.serializer.UnknownSerializer;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.Tag;
import dev.reknit.runtime.encoding.stored.ValueSkipper;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.PriorityBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values that a {@link StateWriter} wrote, in the current field order of the reading class. An object is
 * stored as its final fields, its other fields, and then its <i>contents</i>: elements or map entries. Not thread-safe.
 *
 * <p>One reader serves a whole graph, and its {@link ReadContext} moves it from object to object:
 *
 * <ol>
 *   <li>{@link #leave} returns the current position, {@link #enter} moves to the bytes of an object, and {@link #begin}
 *       sets its stored class.
 *   <li>The serializer or the woven code calls one {@code take} method for each current field. If the class is
 *       unchanged, these simply read the next value. Otherwise {@link #changed} finds and converts the stored value,
 *       and a field that was not stored gets null, 0 or false.
 *   <li>{@link #goBack} restores the position. These visits nest, since reading a reference may create its target.
 * </ol>
 *
 * <p>An object has separate visits for its final fields, its other fields and its contents. A key may therefore still
 * lack the fields that its hash code or order depends on. So the serializer of a hashed or sorted collection asks
 * {@link #mustWait} before each key, and stops if that returns true. Each {@code mustWait} method also records that
 * answer. The context gets it from {@link #takeWaiting}, and continues at the same position once the other objects are
 * loaded.
 *
 * <p>The inherited {@code one}, {@code two}, {@code four} and {@code eight} read that many bytes. {@code at} is the
 * position in {@code bytes}, and {@code end} the limit.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class StateReader extends ByteInput {
    /** The nesting that inline values may add to {@link ReadContext#MAX_DEPTH}. Valid data stays far below it. */
    private static final int MAX_INLINE_DEPTH = 200;

    /** A stored size up to this number is trusted without checking it against the length of the input. */
    private static final int MAX_TRUSTED_SIZE = 1 << 16;

    private final ReadContext graph;

    /** The class whose fields are read; null for none. */
    private @Nullable StoredClass storedClass;

    /** Maps the stored fields to the current ones if the class has changed; null otherwise. */
    private @Nullable ChangedFields changed;

    /** The index (slot) of the object under construction among the stored objects; -1 for none. */
    private int slot = -1;

    /** The number of nested objects and inline values that are being read, which is limited to protect the stack. */
    private int depth;

    /** Whether a {@code mustWait} method has returned true since the last {@link #takeWaiting}. */
    private boolean isDeferred;

    /** The map values that later changes replace; null until a map with changes by key is read. */
    private @Nullable SupersededValues superseded;

    /** Checks the order of sorted collections; null until an ambiguous name of a comparator is read. */
    private @Nullable SavedOrders orders;

    /** The argument and the result of the last {@link #reverse}, in this order; empty before the first. */
    private List<Comparator<?>> lastReversal = List.of();

    public StateReader(ReadContext graph) {
        super(new byte[0], 0, 0);
        this.graph = graph;
    }

    // ---- moving between objects

    /** A saved position, to return to after reading another object. */
    public record Place(
            byte[] bytes,
            int at,
            int end,
            @Nullable StoredClass stored,
            @Nullable ChangedFields changed,
            int slot) {}

    /** Returns the current position for a later {@link #goBack}, without moving. */
    public Place leave() {
        return new Place(bytes, at, end, storedClass, changed, slot);
    }

    /** Moves to the bytes of another object, until {@link #goBack}. */
    public void enter(byte[] part, int from, int to, int slotOfObject) {
        bytes = part;
        at = from;
        end = to;
        slot = slotOfObject;
        depth++;
        if (depth > ReadContext.MAX_DEPTH) {
            throw damaged("objects that refer to each other by final fields, too deep");
        }
    }

    /** Starts to read the fields of an object. The serializer of its class must already be resolved. */
    public void begin(StoredClass type) {
        storedClass = type;
        FieldMapping mapping = ResolvedClass.of(type).mapping();
        changed = mapping == null
                ? null
                : new ChangedFields(type, mapping, this, graph.stored().valueSkipper());
    }

    public void goBack(Place place) {
        bytes = place.bytes;
        at = place.at;
        end = place.end;
        storedClass = place.stored;
        changed = place.changed;
        slot = place.slot;
        depth--;
    }

    /** Forgets the current object, the nesting depth and any deferral. */
    public void reset() {
        depth = 0;
        isDeferred = false;
        changed = null;
        slot = -1;
    }

    /** Returns the graph that references are taken from. */
    public ReadContext graph() {
        return graph;
    }

    // ---- the fields of the current object, whose class may have changed

    /** Returns whether the class of the current object has changed since it was stored. */
    public boolean isMapped() {
        return changed != null;
    }

    /** Returns the version of the codec that wrote the current value. */
    public int version() {
        return storedClass == null ? 0 : storedClass.descriptor.version();
    }

    /** Returns the indexes of the current non-final fields that were not stored. */
    public int[] added() {
        return changed == null ? new int[0] : changed.added();
    }

    /** Returns the indexes of the current final fields that were not stored. */
    public int[] addedFinals() {
        return changed == null ? new int[0] : changed.addedFinals();
    }

    /**
     * Continues with the non-final fields, in a visit after the one that has read the final fields. For an unchanged
     * class, such a visit already begins there.
     */
    public void passFinalFields() {
        if (changed != null) {
            changed.passFinalFields();
        }
    }

    /** Advances from the first field to the non-final fields, without reading the final ones. */
    public void skipFinalFields() {
        StoredClass type = storedClass;
        if (changed != null) {
            changed.passFinalFields();
        } else if (type != null) {
            for (int i = 0; i < type.finals; i++) {
                graph.stored().valueSkipper().skip(type.fields().get(i).letter(), this, /* numbers= */ null);
            }
        }
    }

    /** Moves to the contents, once all current fields are read. For an unchanged class, the input is already there. */
    public void passFields() {
        if (changed != null) {
            at = changed.end();
            changed = null;
        }
    }

    /** Preserves the stored fields that the current class no longer has. */
    public void keepUnknown(Object owner) {
        if (changed != null) {
            changed.keepUnknown(owner, this);
        }
    }

    // ---- reading the next current field

    public boolean takeBoolean() {
        return changed == null ? bool() : changed.take(this) instanceof Boolean value && value;
    }

    public byte takeByte() {
        return changed == null ? one() : changed.takeNumber(this).byteValue();
    }

    public short takeShort() {
        return changed == null ? two() : changed.takeNumber(this).shortValue();
    }

    public char takeChar() {
        if (changed == null) {
            return (char) two();
        }
        return changed.take(this) instanceof Character value ? value : 0;
    }

    public int takeInt() {
        return changed == null ? signedInt() : changed.takeNumber(this).intValue();
    }

    public long takeLong() {
        return changed == null ? signedNumber() : changed.takeNumber(this).longValue();
    }

    public float takeFloat() {
        return changed == null
                ? Float.intBitsToFloat(four())
                : changed.takeNumber(this).floatValue();
    }

    public double takeDouble() {
        return changed == null
                ? Double.longBitsToDouble(eight())
                : changed.takeNumber(this).doubleValue();
    }

    /** Reads a reference, and creates its object if necessary. The caller casts the result. */
    public @Nullable Object takeReference() {
        return changed == null ? reference() : changed.take(this);
    }

    /** Reads a reference that must be a string. */
    public String takeText() {
        if (takeReference() instanceof String text) {
            return text;
        }
        throw damaged("expected a string");
    }

    /** Reads the values of all current fields. A field that was not stored gets its default value. */
    public @Nullable Object[] takeAll(List<Shape.Field> currentFields) {
        @Nullable Object[] values = new @Nullable Object[currentFields.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = switch (currentFields.get(i).letter()) {
                case 'Z' -> takeBoolean();
                case 'B' -> takeByte();
                case 'S' -> takeShort();
                case 'C' -> takeChar();
                case 'I' -> takeInt();
                case 'J' -> takeLong();
                case 'F' -> takeFloat();
                case 'D' -> takeDouble();
                default -> takeReference();
            };
        }
        return values;
    }

    /**
     * Reads the expected number of elements, capped by the length of the input so that corrupt data cannot exhaust the
     * heap.
     */
    public int takeSize() {
        int size = takeInt();
        int limit = Math.max(MAX_TRUSTED_SIZE, graph.stored().size());
        return Math.max(0, Math.min(size, limit));
    }

    /** Like {@link #takeSize}, without advancing. Returns 0 if the stored fields do not begin with a size. */
    public int peekSize() {
        StoredClass type = storedClass;
        boolean beginsWithSize = changed == null
                && type != null
                && type.finals > 0
                && type.fields().get(0).name().equals("size");
        if (!beginsWithSize) {
            return 0;
        }
        int before = at;
        int size = takeSize();
        at = before;
        return size;
    }

    /** Reads the length of an array. */
    public int takeLength() {
        int length = takeInt();
        if (length < 0 || length > graph.stored().size()) {
            throw damaged(
                    "an array of " + length + " elements in " + graph.stored().size() + " bytes");
        }
        return length;
    }

    // ---- reading a reference into an existing object

    /**
     * Reads the reference of a final field, and restores the saved contents into the field's existing object.
     *
     * @param existing the value of the field
     */
    public void refill(@Nullable Object existing) {
        // A final field that was not stored keeps its value.
        if (changed != null && !changed.goToNext(this)) {
            return;
        }
        if (claimForRefill(existing)) {
            graph.refill(objectNumber(), existing);
        } else {
            graph.stored().valueSkipper().skip('L', this, /* numbers= */ null);
        }
    }

    /**
     * Claims an existing object as state, and returns whether the next value is restored into it. Only a numbered
     * object can be. It is not if the field holds a container's bean that is not state, or if the saved object is going
     * to replace the existing one. Does not advance.
     */
    private boolean claimForRefill(@Nullable Object existing) {
        boolean isNumbered = at < end && isAtObject();
        if (!isNumbered) {
            return false;
        }
        boolean isState = graph.claimAsState(slot, existing);
        return isState && !graph.skipsFilling(new ByteInput(bytes, at + 1, end).number(), existing);
    }

    /**
     * Reads a reference, and binds it to an empty object from the caller, which is filled later.
     *
     * @return that object, or the one that the reference is already bound to
     */
    public Object takeInto(Object empty) {
        if (one() != Tag.OBJECT) {
            throw damaged("expected a reference");
        }
        return graph.bindIfAbsent(number(), empty);
    }

    // ---- decoding the stored value at the current position

    /**
     * Reads a reference, or a primitive value in boxed form. {@code letter} is the JVM's letter for the stored type.
     */
    public @Nullable Object boxed(char letter) {
        return switch (letter) {
            case 'Z' -> bool();
            case 'B' -> one();
            case 'S' -> two();
            case 'C' -> (char) two();
            case 'I' -> signedInt();
            case 'J' -> signedNumber();
            case 'F' -> Float.intBitsToFloat(four());
            case 'D' -> Double.longBitsToDouble(eight());
            default -> reference();
        };
    }

    /** Reads a tag and the value that follows it, regardless of any changed fields. */
    private @Nullable Object reference() {
        byte tag = one();
        return switch (tag) {
            case Tag.NULL -> null;
            case Tag.OBJECT -> graph.referred(number());
            case Tag.LATIN -> latin();
            case Tag.WIDE -> wide();
            case Tag.FALSE -> false;
            case Tag.TRUE -> true;
            case Tag.BYTE -> one();
            case Tag.SHORT -> two();
            case Tag.CHAR -> (char) two();
            case Tag.INT -> signedInt();
            case Tag.LONG -> signedNumber();
            case Tag.FLOAT -> Float.intBitsToFloat(four());
            case Tag.DOUBLE -> Double.longBitsToDouble(eight());
            case Tag.VALUE -> inlineValue();
            default -> throw damaged("tag " + tag);
        };
    }

    /** Reads a value that is stored in place: the index of its class, and then its fields or enum constant. */
    private Object inlineValue() {
        StoredClass type = graph.stored().stored(count());
        if (!type.descriptor.kind().inline || depth > MAX_INLINE_DEPTH + ReadContext.MAX_DEPTH) {
            throw damaged("values nested too deep, or an object where a value should be");
        }
        type = graph.readAs(type, this);
        Serializer serializer = graph.serializer(type);
        if (type.descriptor.kind() == Kind.ENUM && !(serializer instanceof UnknownSerializer)) {
            return ResolvedClass.of(type).constant(count(), serializer, this);
        }
        StoredClass outer = storedClass;
        ChangedFields outerChanged = changed;
        depth++;
        begin(type);
        Object made = serializer.make(this);
        if (Serializers.isDeclaredConstant(made, serializer)) { // A codec has returned it, and now a name is saved.
            graph.noteDiffersFromStored();
        }
        // Removed fields may hold objects of classes that no longer exist.
        boolean wasLenient = graph.setLenient(true);
        keepUnknown(made);
        graph.setLenient(wasLenient);
        passFields();
        depth--;
        storedClass = outer;
        changed = outerChanged;
        return made;
    }

    // ---- the object under construction

    /**
     * Registers the object under construction, so that others can refer to it. Its constructor calls this before
     * reading fields.
     */
    public void constructing(Object object) {
        graph.bindUnderConstruction(slot, object);
    }

    /** Returns whether the current object must exist before its own contents can be created. */
    public boolean isInFinalCycle() {
        return graph.isInFinalCycle(slot);
    }

    /** Completes the keys or components of the object under construction, which is about to use them. */
    public void finishParts() {
        graph.finishPartsOf(slot);
    }

    /** Notes that the immutable set or map under construction has treated saved keys as equal. */
    public void mergedKeys(String collection) {
        graph.noteMergedKeys(slot, collection);
    }

    /**
     * Marks the class of the current record as <i>eager</i>: its constructor uses its components. Returns true if that
     * is new, and the record has to be constructed again.
     */
    public boolean foundEager() {
        return graph.markEager(slot);
    }

    // ---- reading contents

    /** Reads the next element or key of a collection or map that is being filled. */
    public @Nullable Object takeElement(Object collection) {
        Object next = takeReference();
        if (orders != null) {
            orders.check(collection, next);
        }
        return next;
    }

    /** Makes {@link #takeElement} check the order of sorted collections from now on. */
    void checkOrders() {
        if (orders == null) {
            orders = new SavedOrders();
        }
    }

    /** Prepares {@link #takeMapValue} for a map whose contents begin at an offset of its record. */
    public void beginMap(int slotOfMap, int contents) {
        if (graph.stored().hasChangesByKey(slotOfMap)) {
            if (superseded == null) {
                superseded = new SupersededValues(graph.stored());
            }
            superseded.find(slotOfMap, contents);
        }
    }

    /**
     * Reads the value of a map's entry. Returns a placeholder for a {@linkplain SupersededValues superseded} value: its
     * key is still put, so that the map gets the same table size and iteration order as the saved one.
     */
    public @Nullable Object takeMapValue() {
        return superseded != null && superseded.skip(this) ? Boolean.FALSE : takeReference();
    }

    // ---- deferring contents

    /**
     * Returns whether filling must be deferred, because the next element or key is an object that may be incomplete.
     */
    public boolean mustWait() {
        if (graph.defersContents() && isAtObject()) {
            isDeferred = true;
        }
        return isDeferred;
    }

    /** As {@link #mustWait}, for contents that are read all at once. */
    public boolean mustWaitForAll() {
        isDeferred |= graph.defersContents() && refersToObjects();
        return isDeferred;
    }

    /** Returns whether the remaining contents {@linkplain ValueSkipper#refersToObjects may depend on other objects}. */
    public boolean refersToObjects() {
        return graph.stored().valueSkipper().refersToObjects(new ByteInput(bytes, at, end));
    }

    /** Returns whether the remaining contents {@linkplain ValueSkipper#hasConstructorValue have a lambda}. */
    boolean hasConstructorValue() {
        return graph.stored().valueSkipper().hasConstructorValue(new ByteInput(bytes, at, end));
    }

    /**
     * Returns whether filling a collection must be deferred because of its comparator. Whatever the keys are, a
     * comparator may read other parts of the state, such as a map of scores.
     */
    public boolean mustWaitForComparator(Object collection) {
        isDeferred |= graph.defersContents() && !atEnd() && comparator(collection) != null;
        return isDeferred;
    }

    /** Returns the comparator of a sorted collection or priority queue; null for any other object. */
    static @Nullable Comparator<?> comparator(Object collection) {
        if (collection instanceof SortedSet<?> set) {
            return set.comparator();
        } else if (collection instanceof SortedMap<?, ?> map) {
            return map.comparator();
        } else if (collection instanceof PriorityQueue<?> queue) {
            return queue.comparator();
        }
        return collection instanceof PriorityBlockingQueue<?> blocking ? blocking.comparator() : null;
    }

    /**
     * As {@link #mustWait}, for the puts and removals that follow the contents of a map or set. They wait only if one
     * of their keys is a numbered object. Otherwise they are applied at once, so that the comparators of deferred
     * collections see them.
     */
    public boolean mustWaitForChanges(Descriptor type) {
        if (graph.defersContents()) {
            graph.stored()
                    .valueSkipper()
                    .keys(type, /* changes= */ true, new ByteInput(bytes, at, end), number -> isDeferred = true);
        }
        return isDeferred;
    }

    /** Returns whether a {@code mustWait} method has deferred the contents, and resets that flag. */
    public boolean takeWaiting() {
        boolean wasDeferred = isDeferred;
        isDeferred = false;
        return wasDeferred;
    }

    // ---- services for single serializers

    /**
     * Reverses a comparator. Reversing the last result returns the original object, so that it can still be saved by
     * the name of its field.
     */
    public Comparator<?> reverse(@Nullable Comparator<?> order) {
        if (order == null) {
            return Collections.reverseOrder();
        }
        // If the argument is the previous result, return the previous argument instead of a new wrapper.
        boolean isLastResult = !lastReversal.isEmpty() && lastReversal.get(1) == order;
        Comparator<?> reversed = isLastResult ? lastReversal.get(0) : Collections.reverseOrder(order);
        lastReversal = List.of(order, reversed);
        return reversed;
    }

    /** Returns the class with a saved name, without initializing it. */
    public Class<?> classNamed(String name) {
        return graph.types().loadSaved(name);
    }

    /** Creates the failure for saved state that needs an object of a class that cannot be saved. */
    public StateReadException unreadable(RefusedSerializer refused) {
        return UnwovenParts.unreadable(refused);
    }
}
