package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.types.Difference.Effect;
import dev.reknit.runtime.state.fields.Ephemerals;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.function.Consumer;

/**
 * Explains to the user which stored fields recovery would not read, and which current fields it would not set,
 * according to the {@link FieldMapping} of a class.
 *
 * @hidden Internal; not part of the API.
 */
public final class FieldDifferences {
    private FieldDifferences() {}

    /** Reports the stored fields that are not read, and the added components of a record. */
    public static void ofClass(StoredClass type, StateTypes types, Consumer<Difference> to) {
        ResolvedClass resolved = ResolvedClass.of(type);
        FieldMapping mapping = resolved.mapping();
        if (mapping == null) {
            return;
        }
        for (int each : mapping.unknown()) {
            String name = type.fields().get(each).name();
            Field unsaved = resolved.unsaved(type.fields().get(each));
            if (unsaved == null) {
                to.accept(new Difference(
                        Effect.UNREAD,
                        type.descriptor.name() + '.' + name,
                        "No field reads the stored value. If the field was renamed, annotate it with @FormerNames(\""
                                + name + "\")."));
                to.accept(new Difference(
                        Effect.UNREAD,
                        type.descriptor.name() + '.' + name,
                        "To erase the value, keep the field as @Ephemeral until each object has been saved again."));
            } else {
                to.accept(new Difference(
                        Effect.UNREAD,
                        type.descriptor.name() + '.' + name,
                        "The field is no longer saved. To keep its value, remove "
                                + (Ephemerals.includes(unsaved)
                                        ? "the entry of reknit/ephemeral, or @Ephemeral from the class."
                                        : "transient or @Ephemeral.")));
            }
        }
        Class<?> now = resolved.serializer(types).type();
        for (int i = 0; now.isRecord() && i < mapping.sources().length; i++) {
            if (mapping.sources()[i] < 0) { // The component was not stored.
                to.accept(new Difference(
                        Effect.UNSET,
                        now.getName() + '.' + mapping.today().get(i).name(),
                        "The canonical constructor gets null, 0 or false. Let it handle that value, and accept this"
                                + " difference."));
            }
        }
    }

    /**
     * Reports the added fields of an object.
     *
     * @param isConstructed whether the application's constructor creates the object
     */
    public static void ofObject(
            StoredClass type, StateTypes types, Object made, boolean isConstructed, Consumer<Difference> to) {
        FieldMapping mapping = ResolvedClass.of(type).mapping();
        Serializer now = ResolvedClass.of(type).serializer(types);
        if (mapping == null
                || !(now instanceof SaveableSerializer || now instanceof FieldsSerializer)
                || now.type() != made.getClass()) {
            return;
        }
        List<Field> withSkippedInitializer = UnsavedFields.added(mapping, now, types);
        for (int i = 0; i < mapping.sources().length; i++) {
            if (mapping.sources()[i] >= 0) {
                continue; // The field was stored.
            }
            Field field = now.field(i);
            String subject = now.type().getName() + '.' + field.getName();
            if (isConstructed || AddedFields.isInitialized(field, now.type(), types)) {
                to.accept(
                        new Difference(
                                Effect.ADDED,
                                subject,
                                "The field gets its initial value. If it depends on stored data, set it in an @AfterRecovery method."));
            } else if (UnsavedFields.isUnset(field, made)) {
                to.accept(
                        withSkippedInitializer.contains(field) || Modifier.isFinal(field.getModifiers())
                                ? new Difference(Effect.UNSET, subject, "The field " + adviceForUnset(field))
                                : new Difference(Effect.ADDED, subject, "The field is null, 0 or false."));
            }
        }
    }

    /** Creates the rejection of a recovery that has left an added field without the value of its initializer. */
    public static Difference rejectionOfUnset(Field field) {
        String subject = field.getDeclaringClass().getName() + '.' + field.getName();
        return new Difference(Effect.REJECTED, subject, "The added field " + subject + ' ' + adviceForUnset(field));
    }

    private static String adviceForUnset(Field field) {
        String cause;
        if (FieldInitializers.canInitialize(field)) {
            cause =
                    "it is left to the @AfterRecovery methods, which may recognize old objects by it. To run its initializer first, set @Checkpointed(initializeAddedFields = true) on the durable class.";
        } else if (Shape.isWoven(field.getDeclaringClass())) {
            cause =
                    "only a constructor can compute its value. Give it an initializer without a branch, this or a parameter.";
        } else {
            cause = "its class is not woven. Set state for its module.";
        }
        return "is null, 0 or false, because " + cause
                + (Modifier.isFinal(field.getModifiers()) ? " Or remove final, and set it" : " Or set it")
                + " in an @AfterRecovery method.";
    }
}
