package dev.reknit;

import java.lang.reflect.Method;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A failed call, as passed to a {@link FallbackHandler}. It is immutable, although the objects that it refers to may be
 * mutable.
 */
public interface FailedCall {
    /** The guarded method. */
    Method method();

    /** Returns the object on which the method was called, or null for a static method. */
    @Nullable
    Object target();

    /**
     * Returns the arguments of the call as an unmodifiable list. Primitives are boxed, and elements may be null.
     *
     * @throws IllegalStateException if the failed attempt may have consumed an argument that cannot be rewound, such as
     *     an iterator
     */
    List<@Nullable Object> arguments();

    /** The failure that the caller would see without the fallback. */
    Throwable failure();
}
