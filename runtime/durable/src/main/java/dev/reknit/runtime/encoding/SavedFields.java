package dev.reknit.runtime.encoding;

import dev.reknit.Ephemeral;
import dev.reknit.runtime.OpenPackages;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;

/** The fields that are saved of a woven class or a record, to be read by reflection. Other classes have none, nor have those of closed packages. */
final class SavedFields {
    private static final ClassValue<SavedFields> OF = new ClassValue<>() {
        @Override
        protected SavedFields computeValue(Class<?> type) {
            try {
                return new SavedFields(type.isRecord() ? ofRecord(type) : ofWoven(type));
            } catch (ReflectiveOperationException | RuntimeException | LinkageError closed) {
                return new SavedFields(List.of());
            }
        }
    };

    final Field[] all;

    /** Those that are not final. */
    final Field[] changing;

    private SavedFields(List<Field> fields) {
        all = fields.toArray(new Field[0]);
        Field.setAccessible(all, true);
        changing = fields.stream()
                .filter(each -> !Modifier.isFinal(each.getModifiers()))
                .toArray(Field[]::new);
    }

    static SavedFields of(Class<?> type) {
        return OF.get(type);
    }

    private static List<Field> ofWoven(Class<?> type) throws ReflectiveOperationException {
        List<Field> fields = new ArrayList<>();
        for (Class<?> level = type; Saveable.class.isAssignableFrom(level); level = level.getSuperclass()) {
            for (Shape.Field each : Shape.of(level).fields()) {
                fields.add(level.getDeclaredField(each.name()));
            }
        }
        return fields;
    }

    /** A codec need not bring back each component. */
    private static List<Field> ofRecord(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        if (Codecs.of(type) == null) {
            OpenPackages.share(type);
            for (Field each : type.getDeclaredFields()) {
                if (!Modifier.isStatic(each.getModifiers()) && !each.isAnnotationPresent(Ephemeral.class)) {
                    fields.add(each);
                }
            }
        }
        return fields;
    }
}
