package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.StateTypes;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.types.Difference.Effect;
import java.lang.reflect.Field;
import java.util.List;
import java.util.function.Consumer;

/** Describes the fields that the {@link FieldMapping} of a class has left without a counterpart. */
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
            } else if (!UnsavedFields.isAssumedTransient(unsaved)) {
                to.accept(new Difference(
                        Effect.UNREAD,
                        type.descriptor.name() + '.' + name,
                        "The field is no longer saved. To keep its value, remove transient or @Ephemeral."));
            }
        }
        Class<?> now = resolved.serializer(types).type();
        for (int i = 0; now.isRecord() && i < mapping.sources().length; i++) {
            if (mapping.sources()[i] < 0) {
                to.accept(new Difference(
                        Effect.UNSET,
                        now.getName() + '.' + mapping.today().get(i).name(),
                        "The canonical constructor gets null, 0 or false. Let it handle that value, and accept this"
                                + " difference."));
            }
        }
    }

    /** Reports the added fields that have no value in an object which was created from its record. */
    public static void ofObject(StoredClass type, StateTypes types, Object made, Consumer<Difference> to) {
        FieldMapping mapping = ResolvedClass.of(type).mapping();
        Serializer now = ResolvedClass.of(type).serializer(types);
        if (mapping == null
                || !(now instanceof SaveableSerializer || now instanceof FieldsSerializer)
                || now.type() != made.getClass()) {
            return;
        }
        List<Field> initialized = UnsavedFields.added(mapping, now);
        for (int i = 0; i < mapping.sources().length; i++) {
            Field field = mapping.sources()[i] < 0 ? now.field(i) : null;
            if (field != null && UnsavedFields.isDefault(field, Instances.get(field, made))) {
                String subject = now.type().getName() + '.' + field.getName();
                to.accept(
                        initialized.contains(field)
                                ? new Difference(
                                        Effect.UNSET,
                                        subject,
                                        "The field is null, 0 or false, because its initializer does not run. Set it"
                                                + " in an @AfterRecovery method, and accept this difference.")
                                : new Difference(Effect.ADDED, subject, "The field is null, 0 or false."));
            }
        }
    }
}
