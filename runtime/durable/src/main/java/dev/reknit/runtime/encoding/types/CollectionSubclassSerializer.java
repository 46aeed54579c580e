package dev.reknit.runtime.encoding.types;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.state.CapturableTypes;
import java.lang.reflect.Constructor;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Saves a named subclass of one of the {@linkplain Remedies#isExtensible extensible} JDK collections: its own fields
 * like those of an unwoven class, followed by its elements or entries. The format is the same whether or not the class
 * is woven. No constructor or override of the subclass runs in saving, recovery or rollback.
 */
final class CollectionSubclassSerializer extends FieldsSerializer {
    /** The classes that have such a serializer. A rollback bypasses their overrides too. */
    private static final Set<Class<?>> SAVED = Collections.newSetFromMap(Caffeine.newBuilder()
            .weakKeys()
            .executor(Runnable::run)
            .<Class<?>, Boolean>build()
            .asMap());

    private final InheritedContents contents;
    private final Constructor<?> baseConstructor;

    /** Allocates an object by the constructor of the JDK class; null until needed. */
    private volatile @Nullable Constructor<?> allocator;

    private CollectionSubclassSerializer(Class<?> type, Class<?> top) throws ReflectiveOperationException {
        super(type, Map.class.isAssignableFrom(top.getSuperclass()) ? Contents.ENTRIES : Contents.ELEMENTS);
        this.contents = new InheritedContents(top);
        this.baseConstructor = top.getSuperclass().getConstructor();
        SAVED.add(type);
        CapturableTypes.restoreThrough(
                each -> SAVED.contains(each.getClass()) ? Serializers.withoutOverrides(each) : each);
    }

    /** Returns whether the nearest JDK superclass of a class outside the JDK is extensible, and the class is named. */
    static boolean supports(Class<?> type) {
        return !type.isInterface()
                && Remedies.isExtensible(levels(type).get(0).getSuperclass().getName())
                && !(type.isAnonymousClass() || type.isLocalClass() || type.isSynthetic() || type.isHidden())
                && CapturableTypes.isData(type)
                && RefusedSerializer.reason(type) == null
                && !LibraryTypes.invokesAnyMethod(type);
    }

    /** Returns the serializer of a {@linkplain #supports supported} class. */
    static Serializer create(Class<?> type) {
        try {
            List<Class<?>> levels = levels(type);
            boolean hasTransientField = levels.stream()
                    .flatMap(each -> Instances.fieldsOf(each).stream())
                    .anyMatch(each -> Modifier.isTransient(each.getModifiers()));
            return hasTransientField && SerialClass.definesForm(type)
                    ? new RefusedSerializer(type, Remedies.FORM_OF_SUBCLASS + ": " + Remedies.WITHOUT_FORM)
                    : new CollectionSubclassSerializer(type, levels.get(0));
        } catch (ReflectiveOperationException | InaccessibleObjectException closed) {
            return RefusedSerializer.closed(type, type);
        }
    }

    @Override
    public Object withoutOverrides(Object object) {
        return contents.of(object);
    }

    @Override
    public void write(Object object, StateWriter to) {
        super.write(object, to);
        writeContents(object, to);
    }

    @Override
    public void writeFields(Object object, int size, StateWriter to) {
        super.write(object, to);
    }

    @Override
    public void writeContents(Object object, StateWriter to) {
        Object view = contents.of(object);
        if (view instanceof Map<?, ?> map) {
            map.forEach((key, value) -> {
                to.between();
                to.putReference(key);
                to.putReference(value);
            });
        } else {
            for (Object each : (Collection<?>) view) {
                to.between();
                to.putReference(each);
            }
        }
    }

    @Override
    Object allocate() {
        Constructor<?> known = allocator;
        if (known == null) {
            known = Instances.allocator(type(), baseConstructor);
            allocator = known;
        }
        return Instances.create(known);
    }

    @Override
    public void clear(Object existing) {
        Object view = contents.of(existing);
        if (view instanceof Map<?, ?> map) {
            map.clear();
        } else {
            ((Collection<?>) view).clear();
        }
    }

    /** Stops early if a key that has to be hashed may not be loaded yet. The loader continues later. */
    @Override
    @SuppressWarnings("unchecked") // The contents are those that the object held when it was saved.
    public int fill(Object made, StateReader from, int index) {
        Object view = contents.of(made);
        boolean isHashed = view instanceof Map || made instanceof HashSet;
        int count = index;
        for (; !from.atEnd() && !(isHashed && from.mustWait()); count++) {
            if (view instanceof Map) {
                ((Map<@Nullable Object, @Nullable Object>) view).put(from.takeReference(), from.takeReference());
            } else {
                ((Collection<@Nullable Object>) view).add(from.takeReference());
            }
        }
        return count;
    }
}
