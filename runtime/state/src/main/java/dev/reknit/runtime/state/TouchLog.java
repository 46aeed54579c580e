package dev.reknit.runtime.state;

import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.state.codecs.Libraries;
import dev.reknit.runtime.state.codecs.TypeRules;
import java.io.Serializable;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The hooks that woven code calls before it passes an object to code that does not log its writes, such as a library or
 * reflection. They copy the {@linkplain dev.reknit.runtime.state parts} of durable objects that this code could change,
 * which is called <i>touching</i> them. Each takes the thread's log, and does nothing if that is null. {@link Touches}
 * describes the mechanism.
 *
 * <p>The hooks differ in how far the code may write: only to the {@code OBJECT} that it gets, also to the
 * {@code UNTRACKED} objects inside that, or to {@code ALL} that is reachable. Where that cannot be foreseen, a hook
 * calls {@code compareAllAtCommit}, so that the commit compares the whole state.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
@SuppressWarnings(
        "overloads") // The overloads are not ambiguous for woven code, which selects a method by its descriptor.
public final class TouchLog {
    /** The field that marks a class whose code calls these hooks, its <i>barriers</i>. */
    private static final String MARKER = "reknit$touches";

    private static final ClassValue<Boolean> HAS_BARRIERS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            if (type.isHidden() && Serializable.class.isAssignableFrom(type)) {
                // The class may be a serializable method reference, which keeps its original target to preserve its
                // serial form.
                return false;
            }
            try {
                return hasMarker(type.isHidden() || type.isInterface() ? type.getNestHost() : type);
            } catch (NoSuchFieldException | LinkageError unwoven) {
                return false;
            }
        }
    };

    private TouchLog() {}

    /** Returns whether a class and its superclasses outside the JDK are marked; throws if one lacks the field. */
    private static boolean hasMarker(Class<?> type) throws NoSuchFieldException {
        Class<?> parent = GeneratedClasses.bean(type).getSuperclass();
        return GeneratedClasses.bean(type).getDeclaredField(MARKER).isSynthetic()
                && (parent == null || TypeRules.isJdk(parent) || hasMarker(parent));
    }

    /** Notes that the running code has just created an object, which therefore needs no copy. */
    public static void created(Object object, @Nullable UndoLog log) {
        if (log != null) {
            log.touches().skip(StoredViews.storage(object));
        }
    }

    /** Called before the JDK may write to an object, but not to the objects that it refers to. */
    public static void writing(@Nullable Object target, @Nullable UndoLog log) {
        if (log != null && target != null && !(target instanceof TrackedCollection)) {
            log.touches().forgetSearches(); // The write may make a part reachable from a service.
            log.touches().touch(target, PartWalk.Depth.OBJECT);
            if ((target instanceof Collection || target instanceof Map)
                    && Libraries.hasLibraryState(target.getClass())) {
                log.touches().touchView(target); // A library's collection may be a view of a part.
            }
        }
    }

    /** Called before a method outside the JDK is invoked on an object, or on a class that has static state. */
    public static void calling(@Nullable Object receiver, @Nullable UndoLog log) {
        if (log != null && receiver != null && !hasBarriers(receiver)) {
            log.touches().touch(receiver, PartWalk.Depth.UNTRACKED);
            log.touches().touchKept(receiver); // The receiver may have retained parts from earlier calls.
            if (Closures.isComposed(receiver)) { // As by andThen; the functions in it cannot be read.
                log.touches().compareAllAtCommit();
            }
        }
    }

    /** Called before work is handed to another thread, where barriers have no log. */
    public static void forking(@Nullable UndoLog log) {
        if (log != null) {
            log.touches().forking();
        }
    }

    /**
     * Called before this thread waits for another thread. If the call has forked work, the writes of that work belong
     * to the call.
     */
    public static void joining(@Nullable UndoLog log) {
        if (log != null) {
            log.touches().joining();
        }
    }

    /** Called before code uses a stored iterator or a similar cursor, which may write to any part. */
    public static void usingCursor(@Nullable UndoLog log) {
        if (log != null) {
            log.touches().compareAllAtCommit();
        }
    }

    /** Called when code has obtained a view of a collection, which it may store. Also called outside of scopes. */
    public static void viewed(@Nullable Object view, Object source) {
        if (view != null && TypeRules.isJdk(view.getClass())) {
            StoredViews.add(view, source);
        }
    }

    /**
     * Called before an object is passed to code that may write to anything reachable from that object.
     *
     * @param callee the receiver, or the class of a static method or constructor; null if the code has no barriers
     */
    public static void passing(@Nullable Object argument, @Nullable Object callee, @Nullable UndoLog log) {
        if (log != null && argument != null && (callee == null || !hasBarriers(callee))) {
            log.touches().touch(argument, PartWalk.Depth.ALL);
            if (Closures.isCapturing(argument)) { // The lambda may return any part, or run on another thread.
                log.touches().compareAllAtCommit();
            } else if (argument instanceof Runnable || argument instanceof Callable || argument instanceof Supplier) {
                log.touches().forking(); // The callee may submit the argument as a task, and return a future.
            }
        }
    }

    /** Like {@link #passing}, for a callee that only runs a function on this thread. A woven one logs its own writes. */
    public static void running(@Nullable Object argument, @Nullable Object callee, @Nullable UndoLog log) {
        if (log != null && argument != null && !(argument.getClass().isHidden() && hasBarriers(argument))) {
            passing(argument, callee, log);
        }
    }

    /** Whether the code of a class, or of an object's class, has these barriers. */
    public static boolean hasBarriers(Object callee) {
        return HAS_BARRIERS.get(callee instanceof Class<?> type ? type : callee.getClass());
    }

    /**
     * Wraps a function to which a collection or stream will pass its elements, so that each element is touched first. A
     * function that has its own barriers is not wrapped.
     */
    public static <T> @Nullable Consumer<T> callback(@Nullable Consumer<T> code, @Nullable UndoLog log) {
        return code == null || !touchAndCheckWrapping(code, log) ? code : each -> code.accept(touched(each));
    }

    /** As {@link #callback(Consumer, UndoLog)}. */
    public static <T, U> @Nullable BiConsumer<T, U> callback(@Nullable BiConsumer<T, U> code, @Nullable UndoLog log) {
        return code == null || !touchAndCheckWrapping(code, log)
                ? code
                : (first, second) -> code.accept(touched(first), touched(second));
    }

    /** As {@link #callback(Consumer, UndoLog)}. */
    public static <T, R> @Nullable Function<T, R> callback(@Nullable Function<T, R> code, @Nullable UndoLog log) {
        return code == null || !touchAndCheckWrapping(code, log) ? code : each -> code.apply(touched(each));
    }

    /** As {@link #callback(Consumer, UndoLog)}. */
    public static <T> @Nullable UnaryOperator<T> callback(@Nullable UnaryOperator<T> code, @Nullable UndoLog log) {
        return code == null || !touchAndCheckWrapping(code, log) ? code : each -> code.apply(touched(each));
    }

    /** As {@link #callback(Consumer, UndoLog)}. */
    public static <T, U, R> @Nullable BiFunction<T, U, R> callback(
            @Nullable BiFunction<T, U, R> code, @Nullable UndoLog log) {
        return code == null || !touchAndCheckWrapping(code, log)
                ? code
                : (first, second) -> code.apply(touched(first), touched(second));
    }

    /** As {@link #callback(Consumer, UndoLog)}. */
    public static <T> @Nullable BinaryOperator<T> callback(@Nullable BinaryOperator<T> code, @Nullable UndoLog log) {
        return code == null || !touchAndCheckWrapping(code, log)
                ? code
                : (first, second) -> code.apply(touched(first), touched(second));
    }

    /** As {@link #callback(Consumer, UndoLog)}. */
    public static <T> @Nullable Predicate<T> callback(@Nullable Predicate<T> code, @Nullable UndoLog log) {
        return code == null || !touchAndCheckWrapping(code, log) ? code : each -> code.test(touched(each));
    }

    /** As {@link #callback(Consumer, UndoLog)}. */
    public static <T> @Nullable ToIntFunction<T> callback(@Nullable ToIntFunction<T> code, @Nullable UndoLog log) {
        return code == null || !touchAndCheckWrapping(code, log) ? code : each -> code.applyAsInt(touched(each));
    }

    /** As {@link #callback(Consumer, UndoLog)}. */
    public static <T> @Nullable ToLongFunction<T> callback(@Nullable ToLongFunction<T> code, @Nullable UndoLog log) {
        return code == null || !touchAndCheckWrapping(code, log) ? code : each -> code.applyAsLong(touched(each));
    }

    /** As {@link #callback(Consumer, UndoLog)}. */
    public static <T> @Nullable ToDoubleFunction<T> callback(
            @Nullable ToDoubleFunction<T> code, @Nullable UndoLog log) {
        return code == null || !touchAndCheckWrapping(code, log) ? code : each -> code.applyAsDouble(touched(each));
    }

    /**
     * Wraps the supplier of the collection that a collector fills, since the supplier may return an existing
     * collection.
     */
    public static <T> @Nullable Supplier<T> supplying(@Nullable Supplier<T> code, @Nullable UndoLog log) {
        if (code == null || log == null) {
            return code;
        }
        return () -> {
            T target = code.get();
            writing(target, UndoLog.current());
            return target;
        };
    }

    /**
     * Touches a function, since it is about to be called, and returns whether it needs a wrapper. It does in a scope,
     * unless it has barriers or is the identity, which changes nothing.
     */
    private static boolean touchAndCheckWrapping(Object code, @Nullable UndoLog log) {
        calling(code, log);
        return log != null && !hasBarriers(code) && code != Function.identity();
    }

    /**
     * Touches an argument and returns it. The log is looked up each time, since a stream may run later or on another
     * thread.
     */
    private static <T> T touched(T argument) {
        passing(argument, /* callee= */ null, UndoLog.current());
        return argument;
    }
}
