package dev.reknit.runtime.encoding.write;

import dev.reknit.Ephemeral;
import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.encoding.types.Codecs;
import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.Tracked;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;

/**
 * The properties of a class that {@link WrittenHash} needs. They are cached, because checking an object against several
 * interfaces takes longer than reading its fields.
 */
final class HashedClass {
    private static final ClassValue<HashedClass> OF = new ClassCache<>() {
        @Override
        protected HashedClass computeValue(Class<?> type) {
            return new HashedClass(type);
        }
    };

    private final Class<?> type;

    final boolean isWoven;
    final boolean isMarked;
    final boolean hasLock;

    /** The saved fields of a record. Empty for other classes, and for records in closed packages. */
    final Field[] components;

    private HashedClass(Class<?> type) {
        this.type = type;
        isWoven = Saveable.class.isAssignableFrom(type);
        isMarked = Marked.class.isAssignableFrom(type);
        hasLock = Tracked.class.isAssignableFrom(type);
        components = type.isRecord() ? components(type) : new Field[0];
    }

    static HashedClass of(Object object) {
        return OF.get(object.getClass());
    }

    boolean isOf(Object object) {
        return object.getClass() == type;
    }

    /**
     * Returns the saved fields of a record. Returns no fields for a record with a codec, since a codec need not restore
     * every component.
     */
    private static Field[] components(Class<?> type) {
        try {
            if (Codecs.of(type) != null) {
                return new Field[0];
            }
            OpenPackages.share(type);
            Field[] saved = ClassFields.declaredBy(type).stream()
                    .filter(each ->
                            !Modifier.isStatic(each.getModifiers()) && !each.isAnnotationPresent(Ephemeral.class))
                    .toArray(Field[]::new);
            Field.setAccessible(saved, true);
            return saved;
        } catch (RuntimeException | LinkageError closed) {
            return new Field[0];
        }
    }
}
