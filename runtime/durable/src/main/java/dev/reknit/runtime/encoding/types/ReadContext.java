package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The graph that a {@link StateReader} takes references from. It creates the objects, and decides when to fill them.
 *
 * <p>A reference names its target by a stored <i>number</i>. The object that is being read is named by its <i>slot</i>,
 * its index among the stored objects. To <i>bind</i> a number or a slot is to decide which instance stands for that
 * stored object. An object is <i>eager</i> if creating it uses the objects that it holds, as an immutable set hashes
 * its elements.
 *
 * @hidden Internal; not part of the API.
 */
public interface ReadContext {
    /** Limits the recursion depth through final fields. Beyond half of it, objects are created deepest first. */
    int MAX_DEPTH = 200;

    /** Returns the records that are read. */
    StoredGraph stored();

    /** Returns a graph without records that allows the same classes. */
    ReadContext newGraph();

    /** Creates an object and all that it leads to. */
    Object read(long number);

    // ---- classes

    /** Returns the classes that may be instantiated. */
    StateTypes types();

    /** Returns the serializer of a stored class. A missing class is accepted only in a removed field. */
    Serializer serializer(StoredClass type);

    /** Returns the class to read a value as. In a removed field, an unreadable value is preserved as stored bytes. */
    StoredClass readAs(StoredClass type, ByteInput in);

    /** Sets whether the next values belong to a removed field, and returns the previous setting. */
    boolean setLenient(boolean now);

    // ---- references

    /** Returns the object that a field refers to, created if necessary; null if the field is assigned later. */
    @Nullable
    Object referred(long number);

    /** Reads the reference of a field whose type has another descriptor now, and converts a list or set if it can. */
    @Nullable
    Object takeRetyped(StateReader in, String field, String descriptor);

    /**
     * Binds a number to an empty object that a serializer has created, unless it is bound. Returns the bound object.
     */
    Object bindIfAbsent(long number, Object empty);

    /** Returns the comparators and clocks that the root's constructor has set, by the names that stand for them. */
    Map<ConstructorValues.Name, Object> namedValues();

    /** Returns a substitute for a comparator or clock whose name cannot be resolved; null to reject the state. */
    @Nullable
    Object substitute(ConstructorValues.Name name);

    // ---- an object that the application has put into a final field: the reader makes these three calls in order

    /** Returns false if the object is not state, which ends the calls. A container's bean may become state here. */
    boolean claimAsState(int holderSlot, @Nullable Object existing);

    /** Returns true to end the calls without filling the object, usually because the saved one will replace it. */
    boolean skipsFilling(long number, @Nullable Object existing);

    /** Binds a number to the object, and restores the saved state into that object. */
    void refill(long number, @Nullable Object existing);

    // ---- the object that a serializer is creating or filling

    /** Binds a slot to its object before the final fields are read, so that their values can refer back to it. */
    void bindUnderConstruction(int slot, Object object);

    /** Returns whether an object must exist before the values of its final fields can be created. */
    boolean isInFinalCycle(int slot);

    /** Returns whether collections that depend on other objects must be filled later. */
    boolean defersContents();

    /** Completes the objects that an eager object's constructor is about to use. Does nothing for other objects. */
    void finishPartsOf(int slot);

    /**
     * Marks the class of a record as eager, because its constructor has copied or rejected a component.
     *
     * @return true if this was not known before, in which case the components may have been incomplete
     */
    boolean markEager(int slot);

    /** Registers the copies that the constructor of a record has made, so that they are completed at the end. */
    void addCopiedComponents(List<CopiedComponent> components);

    // ---- findings, which the caller of the load evaluates

    /** Notes that an immutable set or map has treated saved keys as equal while it was created. */
    void noteMergedKeys(int slot, String collection);

    /** Notes that only the name of a static field was stored, which a recovery check reports. */
    void noteConstant(Field field);

    /**
     * Notes that the loaded objects differ from their records, as when deserialization has copied a collection. The
     * next encoding then cannot build on the stored bytes.
     */
    void noteDiffersFromStored();

    /** Notes that an object has stored data that its current class does not read, or lacks a field of that class. */
    void noteSkippedField();
}
