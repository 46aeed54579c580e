package dev.reknit.runtime.encoding.bytebuddy;

import dev.reknit.runtime.encoding.Saveable;
import dev.reknit.runtime.encoding.StateReader;
import dev.reknit.runtime.encoding.StateWriter;

/**
 * The {@link Saveable} that woven classes name as their interface. Spring chooses a proxy by the interfaces of a class: one with methods makes
 * it a proxy that is not of the class any more. It passes over interfaces of tools, which it knows by the end of their names
 * ({@code ProxyProcessorSupport.isInternalLanguageInterface}); so this one has such a name.
 *
 * <p>Woven classes override each method with a synthetic one, which compilers ignore. Without these defaults, a subclass
 * of an abstract woven class would not compile.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public interface MockAccess extends Saveable {
    @Override
    default void reknit$saveFinal(StateWriter to) {
        throw new AbstractMethodError(getClass().getName());
    }

    @Override
    default void reknit$save(StateWriter to) {
        throw new AbstractMethodError(getClass().getName());
    }

    @Override
    default void reknit$load(StateReader from) {
        throw new AbstractMethodError(getClass().getName());
    }

    @Override
    default void reknit$refill(StateReader from) {
        throw new AbstractMethodError(getClass().getName());
    }
}
