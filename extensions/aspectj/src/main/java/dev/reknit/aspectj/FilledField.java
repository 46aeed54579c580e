package dev.reknit.aspectj;

import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.SetupException;
import dev.reknit.runtime.redundancy.RedundantField;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.aspectj.lang.JoinPoint;
import org.aspectj.lang.Signature;
import org.jspecify.annotations.Nullable;

/**
 * A {@link dev.reknit.Redundant} field, initialized on its first read by code that AspectJ has woven. If initialization
 * fails, the read throws. Safe for use by several threads.
 */
final class FilledField {
    private static final ClassValue<Map<String, FilledField>> FIELDS = new ClassValue<>() {
        @Override
        protected Map<String, FilledField> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    private final RedundantField redundant;
    private final Site site;

    private final Field field;

    private FilledField(Class<?> owner, String name) {
        MethodHandles.Lookup lookup = AdvisedClass.lookup(owner);
        redundant = RedundantField.create(lookup, name);
        site = new Site(owner, name);
        try {
            field = owner.getDeclaredField(name);
            field.setAccessible(true);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError failure) {
            throw SetupException.of(site.toString(), failure);
        }
    }

    /** The field that a join point reads. */
    static FilledField of(JoinPoint.StaticPart place) {
        Signature signature = place.getSignature();
        Class<?> owner = signature.getDeclaringType();
        Map<String, FilledField> fields = FIELDS.get(owner);
        FilledField known = fields.get(signature.getName());
        return known != null
                ? known
                : fields.computeIfAbsent(signature.getName(), each -> new FilledField(owner, each));
    }

    /**
     * Initializes the field if it is null.
     *
     * @param owner the object; null for a static field
     */
    void fill(@Nullable Object owner) {
        try {
            if (field.get(owner) == null) {
                fillOnce(owner);
            }
        } catch (ReflectiveOperationException | RuntimeException failure) {
            throw SetupException.of(site.toString(), failure);
        }
    }

    /** Initializes the field if it is still null. Synchronized, so that all threads see the same instance. */
    private synchronized void fillOnce(@Nullable Object owner) throws IllegalAccessException {
        if (field.get(owner) == null) {
            field.set(owner, redundant.instance(owner));
        }
    }
}
