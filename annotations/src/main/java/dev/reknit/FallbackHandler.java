package dev.reknit;

/**
 * Supplies the result of a failed call; named by {@link Fallback#value()}.
 *
 * @param <T> the return type of the guarded method; a stage for an asynchronous method
 */
@FunctionalInterface
public interface FallbackHandler<T> {
    /**
     * Returns the fallback result. May be called by several threads at once.
     *
     * @throws Exception any failure; it reaches the caller of the guarded method
     */
    T handle(FailedCall call) throws Exception;
}
