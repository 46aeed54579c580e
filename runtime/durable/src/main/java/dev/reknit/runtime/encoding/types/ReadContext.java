package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.ConstructorValues;
import dev.reknit.runtime.encoding.StateReader;
import dev.reknit.runtime.encoding.StateTypes;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The graph that a {@link StateReader} takes references from. It creates the objects, and decides when to fill them. A
 * <i>slot</i> is the index of an object among the stored ones. An object is <i>eager</i> if creating it uses the
 * objects that it holds, as an immutable set hashes its elements.
 */
public interface ReadContext {
    /** Limits the recursion depth through final fields. Beyond half of it, objects are created deepest first. */
    int MAX_DEPTH = 200;

    /** Returns the records that are read. */
    StoredGraph stored();

    /** Returns the classes that may be instantiated. */
    StateTypes types();

    /** Returns the comparators and clocks that the root's constructor has set. */
    Map<ConstructorValues.Name, Object> constructed();

    /** Returns a substitute for a comparator or clock whose name cannot be resolved; null to reject the state. */
    @Nullable
    Object substitute(ConstructorValues.Name name);

    /** Returns the serializer of a stored class. A missing class is accepted only in a removed field. */
    Serializer serializer(StoredClass type);

    /** Returns the class to read a value as. In a removed field, an unreadable value is preserved as stored bytes. */
    StoredClass readAs(StoredClass type, ByteInput in);

    /** Sets whether the next values belong to a removed field, and returns the previous setting. */
    boolean lenient(boolean now);

    /** Returns the object that a field refers to, created if necessary; null if the field is assigned later. */
    @Nullable
    Object referred(long number);

    /** Reads the reference of a field whose type has another descriptor now, and converts a list or set if it can. */
    @Nullable
    Object retyped(StateReader in, String field, String descriptor);

    /** Notes that the state refers to a static field by its name. */
    void constant(Field field);

    /** Registers the object that is being created for a slot. */
    void constructing(int slot, Object object);

    /** Binds a number to an empty object, unless the number is already bound. Returns the bound object. */
    Object into(long number, Object empty);

    /** Returns whether to restore saved data into the value of a final field. {@code holder} is a slot. */
    boolean claim(int holder, @Nullable Object existing);

    /** Returns whether a saved object takes the place of the one in a final field, instead of filling it. */
    boolean isReplaced(long number, @Nullable Object existing);

    /** Binds a number to the object in a final field, and restores the saved state into that object. */
    void refill(long number, @Nullable Object existing);

    /** Returns whether an object must exist before the values of its final fields can be created. */
    boolean isInFinalCycle(int slot);

    /** Returns whether collections that depend on other objects must be filled later. */
    boolean defersContents();

    /** Completes the objects that an eager object's constructor is about to use. Does nothing for other objects. */
    void finishPartsOf(int slot);

    /** Notes that an immutable set or map has treated saved keys as equal while it was created. */
    void mergedKeys(int slot, String collection);

    /**
     * Notes that a record's constructor has copied or transformed its components.
     *
     * @return true if this was not known before, in which case the components may have been incomplete
     */
    boolean foundEager(int slot);

    /** Registers the components that the constructor of a record has replaced with copies. */
    void copied(List<CopiedComponent> components);

    /** Notes that the state contains objects that are not in any checkpoint. */
    void outdated();

    /** Notes that an object has stored data that its current class does not read, or lacks a field of that class. */
    void skippedField();
}
