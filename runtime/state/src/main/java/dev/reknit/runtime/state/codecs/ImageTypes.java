package dev.reknit.runtime.state.codecs;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.internal.NativeImage;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/**
 * Handles the objects whose fields a {@link NativeImage} does not show. Such an object is rejected as state. Outside
 * the state, it is assumed to refer to every part.
 */
public final class ImageTypes {
    /** Stands for all parts in the result of a search. Like any cursor, it makes a walk cover the whole state. */
    public static final Object ANY_PART = Collections.emptyIterator();

    private static final ClassValue<Boolean> IS_UNREADABLE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return !Enum.class.isAssignableFrom(type)
                    && !type.getName().startsWith("dev.reknit.runtime.")
                    && TypeRules.find(type) == null
                    && NativeImage.hidesFields(type.isHidden() ? type : GeneratedClasses.bean(type));
        }
    };

    private ImageTypes() {}

    /** Returns whether a class may have unseen fields that lead to state. */
    public static boolean isUnreadable(Class<?> type) {
        return IS_UNREADABLE.get(type);
    }

    /** Returns why the objects of a class cannot be copied; null if they can, or are lambdas. */
    public static @Nullable String refusal(Class<?> type) {
        return NativeImage.refusal(GeneratedClasses.bean(type));
    }

    /** Rejects a part of the state that cannot be copied. */
    public static void checkPart(Object part) {
        Class<?> type = part.getClass();
        String refusal = isUnreadable(type) ? refusal(type) : null;
        if (refusal != null) {
            throw new StateCaptureException("The state has a " + type.getName() + ", " + refusal, null);
        }
    }
}
