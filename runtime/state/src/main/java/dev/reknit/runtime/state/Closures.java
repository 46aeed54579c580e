package dev.reknit.runtime.state;

import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.state.codecs.FollowedFields;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.concurrent.Callable;

/**
 * Recognizes lambdas and tasks that capture mutable objects. A library that is given such a function can reach the
 * state of a durable object through it, and change that state without logging. So the commit of that call
 * compares the whole state.
 *
 * @hidden Internal; not part of the API.
 */
public final class Closures {
    private enum Kind {
        /** A woven lambda or task with captured objects. It may return any part, or run on another thread. */
        CAPTURING,

        /** The result of {@code andThen} or the like, whose operands cannot be read. */
        COMPOSED,

        OTHER
    }

    private static final ClassValue<Kind> KINDS = new ClassCache<>() {
        @Override
        protected Kind computeValue(Class<?> type) {
            boolean isFunction = type.isHidden()
                    || type.isAnonymousClass()
                    || Runnable.class.isAssignableFrom(type)
                    || Callable.class.isAssignableFrom(type);
            if (isFunction && type.getPackageName().equals("java.util.function")) {
                return captures(type) ? Kind.COMPOSED : Kind.OTHER;
            }
            return isFunction && TouchLog.hasBarriers(type) && captures(type) ? Kind.CAPTURING : Kind.OTHER;
        }
    };

    private Closures() {}

    public static boolean isCapturing(Object object) {
        return KINDS.get(object.getClass()) == Kind.CAPTURING;
    }

    public static boolean isComposed(Object object) {
        return KINDS.get(object.getClass()) == Kind.COMPOSED;
    }

    private static boolean captures(Class<?> type) {
        if (SourceProbe.IN_NATIVE_IMAGE && type.isHidden()) {
            return true; // An image does not show the fields of a lambda.
        }
        for (Field each : ClassFields.declaredBy(type)) {
            if (!Modifier.isStatic(each.getModifiers()) && FollowedFields.mayLeadToPart(each)) {
                return true;
            }
        }
        return false;
    }
}
