package dev.reknit.runtime.encoding.types;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.ByteOutput;
import dev.reknit.runtime.encoding.stored.Refusal;
import dev.reknit.runtime.encoding.stored.Tag;
import java.util.Comparator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the values of an object's fields, or of a call's arguments, in order. Called by woven code. Not thread-safe.
 *
 * <p>{@link #putReference} writes an inline value in place. For any other object, it writes only a number, and adds the
 * object to the {@link #queue} if it is new. The creator of the writer takes objects from that queue and has their
 * serializers write them, until the queue is empty. So cycles and long chains need no recursion.
 *
 * <p>The runtime also uses writers to walk objects, and then discards the bytes. There are three such modes:
 *
 * <ul>
 *   <li>With a {@link #trace}, it finds the path to an unsaveable value.
 *   <li>After {@link #unsaveable}, it is a <i>search</i>, and passes comparators and clocks to a visitor.
 *   <li>A subclass hashes or collects the values.
 * </ul>
 *
 * <p>A lambda has no data to save. A comparator or clock may therefore be written as the name of the field that holds
 * it; {@link ConstructorValues} has the rules.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public class StateWriter extends ByteOutput {
    private final ClassTable classes;
    private final Numbers numbers;
    /** The objects that have been referred to, and whose own records remain to be written. */
    private final ObjectQueue queue = new ObjectQueue();
    /** Records how each object was reached, for an error message; usually null. */
    private @Nullable ReferencePath trace;
    /** Set only if this writer searches a value instead of saving it; see {@link #unsaveable}. */
    private @Nullable Predicate<Object> searchVisitor;
    /**
     * Whether the final fields of a durable object are being written. Their values are <i>given</i> by its constructor
     * during recovery, so beans and locks in them are written as null.
     */
    private boolean areFieldsGiven;

    /** The collection whose comparator is being written, or null. {@link ConstructorValues} chooses the name by it. */
    @Nullable
    Object sortedCollection;

    /** The class of the last serializer lookup, whose result is {@link #lastSerializer}. */
    private @Nullable Class<?> lastType;

    private @Nullable Serializer lastSerializer;

    /** The method whose arguments are written, for error messages; null if unknown. */
    private @Nullable Object call;

    public StateWriter(ClassTable classes, Numbers numbers) {
        this.classes = classes;
        this.numbers = numbers;
    }

    // ---- references and classes

    /** Writes null, an inline value, or the number of an object. Counts the reference, so errors can name its field. */
    public void putReference(@Nullable Object value) {
        references++;
        if (value == null || (areFieldsGiven && SaveableSerializer.isSupplied(value))) {
            putByte((byte) Tag.NULL);
        } else if (value instanceof String text) {
            putText(text);
        } else if (value instanceof Long number) {
            putTagged(Tag.LONG, number << 1 ^ number >> 63); // Zigzag encoding.
        } else if (value instanceof Integer number) {
            putTagged(Tag.INT, (long) number << 1 ^ number >> 31);
        } else {
            Serializer ofValue = formOf(value.getClass());
            // Try the name of a whole comparator, that of a value whose class is excluded, and that of a declared
            // constant. A comparator lambda without a whole name is left to its serializer, which tries the others.
            boolean isWrittenByName = (ofValue.isComparator && putByWholeName(value))
                    || (ofValue.isComparatorOrClock && putIfExcluded(value, ofValue))
                    || putIfDeclared(value, ofValue);
            if (!isWrittenByName) {
                put(value, ofValue);
            }
        }
    }

    /** Writes a {@linkplain DeclaredConstants declared constant} by its name. A search has to visit the value. */
    private boolean putIfDeclared(Object value, Serializer ofValue) {
        StateTypes types = classes.types();
        DeclaredConstants declared = types == null ? null : types.constants();
        if (declared != null) {
            declared.nameAssigned();
        }
        boolean isDeclared = ofValue.hasDeclaredConstants
                && searchVisitor == null
                && (types == null ? DeclaredConstants.isNamed(value) : declared != null && declared.resolves(value));
        if (isDeclared) {
            DeclaredConstants.SERIALIZER.put(value, this);
        }
        return isDeclared;
    }

    private void put(Object value, Serializer serializer) {
        int reference = references;
        try {
            serializer.put(value, this);
        } catch (Refusal refusal) {
            if (trace == null || !trace.collects(refusal, reference, value, types())) {
                throw refusal;
            }
            references = reference;
        } catch (StateCaptureException ofArgument) {
            String advice = DeclaredConstants.advice(value, types());
            throw advice == null
                    ? ofArgument
                    : new StateCaptureException(ofArgument.getMessage() + ", or, " + advice, null);
        }
    }

    /** Writes a reference to an object that has its own record, and queues that object if it is new. */
    public void putObject(Object object) {
        long number = numbers.findOrAdd(object);
        if (number < 0) { // The object is new.
            number = -number;
            queue.add(object, number);
            if (trace != null) {
                trace.found(object, references);
            }
        }
        putTagged(Tag.OBJECT, number);
    }

    /** Returns whether an object has a number in this encoding. */
    public boolean knows(Object object) {
        return numbers.find(object) != 0;
    }

    public ObjectQueue queue() {
        return queue;
    }

    /** Writes the number of a class. */
    public void putClass(Serializer serializer) {
        putCount(classOf(serializer));
    }

    /** Returns the number of a class. Rejects a class that recovery could not instantiate. */
    public int classOf(Serializer serializer) {
        if (!classes.isReadable(serializer)) {
            throw refusal(whyUnreadable(serializer));
        }
        return classes.number(serializer);
    }

    /**
     * Returns the serializer of a class; the name is unrelated to serialized forms. The last result is cached, since
     * consecutive objects mostly have the same class.
     */
    public Serializer formOf(Class<?> type) {
        Serializer last = lastSerializer;
        if (last == null || type != lastType) {
            last = Serializers.of(type);
            lastSerializer = last;
            lastType = type;
        }
        return last;
    }

    /** Returns the classes that can be read back; null for any. */
    public @Nullable StateTypes types() {
        return classes.types();
    }

    /** Returns whether the constants that need no declaration are written by name. */
    public boolean namesConstants() {
        return !classes.hasConstantsAsData;
    }

    public StateOwners owners() {
        return classes.owners();
    }

    /** Returns whether this writer encodes call arguments, which are later read without the durable object. */
    boolean isForCall() {
        return numbers instanceof CallNumbers && (trace == null || !trace.isCollecting());
    }

    // ---- the fields of a woven object

    /**
     * Announces the woven object whose fields are written next. A call may have assigned a new sorted collection to one
     * of them, which must be noted before its comparator is named.
     */
    public void beginFields(Object holder) {
        if (StateTypes.hasNamedComparators && searchVisitor == null) {
            NamedValueFields.noteBeforeSave(holder);
        }
    }

    /** Sets whether the next values belong to fields that a constructor will already have set during recovery. */
    public void given(boolean isSet) {
        areFieldsGiven = isSet;
    }

    /** Returns whether the current fields are ones that a constructor sets; see {@link #given}. */
    public boolean isGiven() {
        return areFieldsGiven;
    }

    // ---- comparators and clocks

    /** Writes the comparator of a sorted collection of the JDK. */
    public void putComparator(Object collection, @Nullable Comparator<?> order) {
        sortedCollection = collection;
        try {
            putReference(order);
        } finally {
            sortedCollection = null;
        }
    }

    /** Writes a comparator by the name of the field or constant that holds it as a whole, if it has such a name. */
    private boolean putByWholeName(Object comparator) {
        return searchVisitor == null && ConstructorValues.putByWholeName(comparator, this);
    }

    /**
     * Writes a comparator or clock by the name of a field, if recovery could not instantiate its class. A search writes
     * nothing, and returns true if its visitor skips the value. Returns false if the value is left to its serializer.
     */
    private boolean putIfExcluded(Object value, Serializer ofValue) {
        if (searchVisitor != null) {
            // A refused value reaches the visitor through its serializer, which calls passToSearch.
            return !(ofValue instanceof RefusedSerializer) && searchVisitor.test(value);
        }
        return isExcluded(value) && ConstructorValues.putExcluded(value, this);
    }

    /** Returns whether the class of a value is unwoven, and not on the allowlist. */
    boolean isExcluded(Object value) {
        Serializer ofValue = formOf(value.getClass());
        return LibraryTypes.isUnwoven(ofValue) && classes.isExcluded(ofValue);
    }

    // ---- searching a value instead of saving it

    /**
     * Makes this writer a search, which passes unsaveable values to a visitor instead of rejecting them. The visitor
     * also receives the other comparators and clocks from outside the JDK, and returns whether to skip their contents.
     */
    public void unsaveable(Predicate<Object> to) {
        searchVisitor = to;
    }

    boolean isSearching() {
        return searchVisitor != null;
    }

    /** Passes a value to the {@linkplain #unsaveable visitor}. Returns false if there is no visitor. */
    boolean passToSearch(Object value) {
        if (searchVisitor != null) {
            boolean _ = searchVisitor.test(value);
        }
        return searchVisitor != null;
    }

    // ---- values that cannot be saved

    public void trace(ReferencePath to) {
        trace = to;
    }

    /** Sets the method whose arguments are written, for error messages. */
    public void call(Object method) {
        if (call != method) { // Only avoids a redundant store.
            call = method;
        }
    }

    @Override
    public RuntimeException refusal(String found) {
        return refusal(found, null);
    }

    /** As {@link #refusal(String)}, for the case that no object of {@code type} can be saved. */
    public RuntimeException refusal(String found, @Nullable Class<?> type) {
        return isForCall() && trace == null
                ? new StateCaptureException(
                        "An argument" + (call == null ? "" : " of " + call) + " holds " + withoutRemedy(found)
                                + "; pass data",
                        null)
                : new Refusal(found, type);
    }

    /** Removes the remedy from a reason, since it applies to fields and not to arguments. */
    private static String withoutRemedy(String found) {
        int remedy = found.indexOf(": ");
        return remedy < 0 ? found : found.substring(0, remedy);
    }

    private static String whyUnreadable(Serializer serializer) {
        Serializer ofClass = serializer instanceof ConstantSerializer ? Serializers.of(serializer.type()) : serializer;
        if (LibraryTypes.isUnwoven(ofClass)) {
            return "a " + serializer.type().getTypeName()
                    + ", which is not woven, and which no declared type of the state leads to: declare a field as that class or as one of its supertypes outside the JDK, or provide a StateCodec for it";
        }
        return "a " + serializer.type().getTypeName()
                + ", whose class is not found by the class loader of the object that is saved: use one class"
                + " loader for both";
    }
}
