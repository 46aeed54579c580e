package dev.reknit.runtime.encoding.types;

import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.stored.Refusal;
import dev.reknit.runtime.internal.NativeImage;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.state.fields.Ephemerals;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Detects saved state whose classes are no longer woven, as after a build that wove only the changed files.
 *
 * <p>An unwoven class of the application is suspect in two ways. It is <i>unsaveable</i> if no other serializer accepts
 * it either. It is <i>left out</i> if it is in the jar or folder of the durable class, where the build should have
 * woven it; such a class may still be saveable as a library class.
 *
 * @hidden Internal; not part of the API.
 */
public final class UnwovenParts {
    private UnwovenParts() {}

    /** Returns whether a type is a named application class that is not woven and cannot be saved in any other way. */
    public static boolean isUnwovenAndUnsaveable(Class<?> type) {
        return isUnwovenApplicationClass(type) && Serializers.of(type) instanceof RefusedSerializer;
    }

    /**
     * Returns whether a class is in the jar or folder of a durable class, and is neither woven nor has a codec. It may
     * be saved as a library class, so this only explains a failure.
     */
    public static boolean isLeftOut(Class<?> type, Class<?> durable) {
        return Objects.equals(source(type), source(durable))
                && isUnwovenApplicationClass(type)
                && !type.isEnum()
                && !type.isArray()
                && !(Serializers.of(type) instanceof CodecSerializer);
    }

    private static boolean isUnwovenApplicationClass(Class<?> type) {
        return !StateTypes.isPlatform(type)
                && !(SourceProbe.IN_NATIVE_IMAGE && NativeImage.hidesFields(type))
                && type.getCanonicalName() != null
                && !type.isInterface()
                && !Ephemerals.includes(type)
                && !type.isRecord()
                && Arrays.stream(type.getInterfaces()).noneMatch(Saveable.class::isAssignableFrom);
    }

    public static StateReadException noLongerWoven(Class<?>... types) {
        String names = Arrays.stream(types).map(Class::getName).collect(Collectors.joining(" or "));
        return new StateReadException("The saved state needs the class " + names
                + ", which is no longer woven. Run a clean build that weaves all classes together (with Gradle, use"
                + " the plugin dev.reknit). Check that the class is not excluded from weaving, and that the"
                + " declared type of a saved field leads to it.");
    }

    /** Creates the failure for saved state that needs an object of a class that cannot be saved. */
    public static StateReadException unreadable(RefusedSerializer refused) {
        Class<?> type = refused.type();
        if (Ephemerals.includes(type)) {
            return OmittedFields.storedEphemeral(type);
        }
        return isUnwovenAndUnsaveable(type)
                ? noLongerWoven(type)
                : new StateReadException(
                        "Saved state cannot be read into a " + type.getTypeName() + ", " + refused.reason);
    }

    /**
     * Throws if a recovery has left an object of an unwoven class in the state, or has failed because of such a class.
     *
     * <p>The journal does not record which classes were woven. A class is therefore reported only if the weaver listed
     * it for the state and it is in the same jar or folder as the durable class. Objects of other classes may never
     * have been saveable, and are still recovered by replaying the journal.
     *
     * @param declared the classes that the weaver has listed for the state
     * @param failure the exception with which the recovery has failed; null if it has succeeded
     */
    public static void check(Object root, List<Class<?>> declared, @Nullable Throwable failure) {
        Set<Class<?>> leftOut = new LinkedHashSet<>();
        addLeftOut(root.getClass(), root, leftOut);
        declared.forEach(each -> addLeftOut(each, root, leftOut));
        // Either look for an unsaveable object in the state, or explain a linkage error by the unwoven classes. The
        // caller throws its own failure if neither applies.
        if (failure == null || failure instanceof StateRecoveryException) {
            leftOut.removeIf(each -> !isUnwovenAndUnsaveable(each)); // The search below finds only unsaveable objects.
            if (!leftOut.isEmpty()) {
                checkReachable(root, leftOut);
            }
        } else if (!leftOut.isEmpty() && (lacksWovenMember(failure) || lacksWovenMember(failure.getCause()))) {
            StateReadException explained = noLongerWoven(leftOut.toArray(Class<?>[]::new));
            explained.addSuppressed(failure);
            throw explained;
        }
    }

    /** Adds those of a class and its superclasses that are {@linkplain #isLeftOut left out} of the root's weaving. */
    private static void addLeftOut(Class<?> type, Object root, Set<Class<?>> leftOut) {
        List<Class<?>> found = new ArrayList<>();
        Class<?> level = type;
        for (; level != null && Objects.equals(source(level), source(root.getClass())); level = level.getSuperclass()) {
            if (isLeftOut(level, root.getClass())) {
                found.add(level);
            }
        }
        // Subclasses of other classes, such as exceptions and threads, are never woven for saving.
        if (level != null && (level == Object.class || Saveable.class.isAssignableFrom(level))) {
            leftOut.addAll(found);
        }
    }

    private static @Nullable CodeSource source(Class<?> type) {
        return type.getProtectionDomain().getCodeSource();
    }

    /**
     * Returns whether a failure is a linkage error for a member that the weaver adds. Woven code calls such members in
     * its superclasses and in other classes of its package.
     */
    private static boolean lacksWovenMember(@Nullable Throwable failure) {
        return failure instanceof IncompatibleClassChangeError
                && String.valueOf(failure.getMessage()).contains("reknit");
    }

    /** Throws if the state has an object of one of the classes. Walks it by encoding it, and discards the bytes. */
    private static void checkReachable(Object root, Set<Class<?>> leftOut) {
        StateWriter to = new StateWriter(new ClassTable(), new CallNumbers());
        to.trace(new ReferencePath()); // Makes the writer throw a Refusal for an unsaveable value.
        to.putObject(root);
        while (!to.queue().isEmpty()) {
            Object object = to.queue().take();
            to.cutTo(0);
            try {
                Serializers.of(object).write(object, to);
            } catch (Refusal refusal) {
                Class<?> type = refusal.type();
                if (type != null && leftOut.contains(type)) {
                    throw noLongerWoven(type);
                }
            }
        }
    }
}
