package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.jdk.ImmutableCollectionSerializers;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Form;
import dev.reknit.runtime.encoding.stored.Shape;
import java.io.IOException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Saves a library object through the <i>form</i> that its class defines for Java serialization. Libraries keep that
 * form stable across versions, and rebuild their hash tables from it. The contents of the record are the output of a
 * {@link FormWriter}.
 *
 * <p>The library's deserialization code may hash or compare the objects in the form, so they must be loaded before it
 * runs. There are two ways to achieve that:
 *
 * <ul>
 *   <li>{@link #make} has those objects completed at once, and reads the form. Nothing is left for {@link #fill}.
 *   <li>{@link #make} returns a blank instance that others can refer to, and {@link #fill} reads the form later. If
 *       {@code readResolve} then yields another instance, its fields are copied into the blank one.
 * </ul>
 *
 * @hidden Internal; not part of the API.
 */
public final class FormSerializer extends Serializer {
    private static final String FORMER_VERSION_REMEDY = "Use the version of the library that wrote it.";

    /** Whether the object is allocated first and filled in place, or is created from its complete contents. */
    private final Form form;

    FormSerializer(Class<?> type, Form form) {
        this(type, new Shape(type.getName(), List.of(), List.of()), form);
    }

    private FormSerializer(Class<?> type, Shape shape, Form form) {
        super(type, List.of(shape), form.describe(shape));
        this.form = form;
    }

    /** Returns this serializer, since a form has no fields that an object could retain from an earlier version. */
    @Override
    public Serializer of(Object object) {
        return this;
    }

    @Override
    public void write(Object object, StateWriter to) {
        List<@Nullable Object> contents;
        try {
            contents = FormWriter.write(object, to.types());
        } catch (IOException | RuntimeException failure) {
            throw to.refusal("a " + type().getName() + ", whose serialized form cannot be saved (" + failure
                    + "): copy its contents into a supported type, or mark the field @Ephemeral if it holds no data");
        }
        contents.forEach(to::putReference);
    }

    /**
     * Returns the values that {@link #write} writes for an object, or an empty list if the object is not saved through
     * a serialized form.
     */
    public static List<@Nullable Object> contents(Object object) {
        try {
            return Serializers.of(object.getClass()) instanceof FormSerializer
                    ? FormWriter.write(object, /* types= */ null)
                    : List.of();
        } catch (IOException failure) {
            throw new StateReadException(
                    "The serialized form of a " + object.getClass().getName() + " cannot be written: " + failure,
                    failure);
        }
    }

    /**
     * Reads the object. Returns a blank instance instead if its contents must be read later, refer back to it, or
     * have a comparator that may read other parts of the state; {@link #fill} then completes the instance.
     */
    @Override
    public Object make(StateReader from) {
        boolean isFilledLater = from.refersToObjects()
                && (form == Form.IN_PLACE
                        || from.isInFinalCycle()
                        || (form == Form.RESOLVED && from.hasConstructorValue()));
        if (isFilledLater) {
            return Instances.blank(type());
        }
        List<Object> contents = ImmutableCollectionSerializers.takeAll(from);
        from.finishParts(); // Deserialization may use the contents, so they must be loaded.
        return read(contents, /* target= */ null, from);
    }

    /**
     * Reads the form into an existing object, unless that is deferred until other objects are complete. A form is read
     * all at once, so the count of elements, {@code index}, is returned unchanged.
     */
    @Override
    public int fill(Object made, StateReader from, int index) {
        if (from.atEnd() || from.mustWaitForAll()) {
            return index;
        }
        // This only selects the remedy below: make() leaves such an object blank even if its field is not final.
        boolean isFilledInAnyField = form == Form.IN_PLACE && from.refersToObjects();
        Object result = read(ImmutableCollectionSerializers.takeAll(from), made, from);
        if (result.getClass() != made.getClass()) {
            throw new StateReadException("The saved " + type().getName() + " is read as a "
                    + result.getClass().getName() + ", so it cannot be filled in place. "
                    + (isFilledInAnyField ? FORMER_VERSION_REMEDY : "Make the field that holds it not final."));
        }
        if (result != made) {
            Instances.copy(result, made);
        }
        return index;
    }

    private Object read(List<Object> contents, @Nullable Object target, StateReader from) {
        if (contents.isEmpty() || !(contents.get(0) instanceof String bytes)) {
            throw from.damaged("a " + type().getName() + " without its serialized form");
        }
        try {
            FormReader reader = new FormReader(type(), from.graph().types(), bytes, contents.listIterator(1));
            Object result = Objects.requireNonNull(reader.read(target));
            if (!reader.isComplete()) {
                from.graph().noteSkippedField();
                from.graph()
                        .stored()
                        .classes()
                        .forEach(each -> ResolvedClass.of(each).noteRenamed(this, reader.renamed));
            }
            if (hasCopied(result, contents)) {
                from.graph().noteDiffersFromStored();
            }
            return result;
        } catch (IOException | ClassNotFoundException failure) {
            throw new StateReadException(
                    "The saved " + type().getName() + " cannot be read: " + failure + ". " + FORMER_VERSION_REMEDY,
                    failure);
        }
    }

    /**
     * Returns whether deserialization has replaced a saved array or collection with a copy. Such a copy is not in any
     * checkpoint.
     */
    private static boolean hasCopied(Object result, List<Object> contents) {
        Set<Object> saved = Collections.newSetFromMap(new IdentityHashMap<>(0));
        contents.stream().filter(FormSerializer::mayBeCopied).forEach(saved::add);
        return !saved.isEmpty()
                && !contents(result).stream()
                        .filter(FormSerializer::mayBeCopied)
                        .allMatch(saved::contains);
    }

    private static boolean mayBeCopied(@Nullable Object object) {
        return !Serializers.isInline(object) && !(object instanceof Saveable) && !(object instanceof Record);
    }
}
