package dev.reknit.runtime.state.marked.bytebuddy;

import dev.reknit.runtime.state.Marked;

/**
 * The {@link Marked} that woven classes name as their interface. Spring chooses a proxy by the interfaces of a class: one with methods makes
 * it a proxy that is not of the class any more. It passes over interfaces of tools, which it knows by the end of their names
 * ({@code ProxyProcessorSupport.isInternalLanguageInterface}); so this one has such a name.
 *
 * <p>Woven classes override each method with a synthetic one, which compilers ignore. Without these defaults, a subclass
 * of an abstract woven class would not compile.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public interface MockAccess extends Marked {
    @Override
    default long reknit$mark() {
        throw new AbstractMethodError(getClass().getName());
    }

    @Override
    default void reknit$mark(long mark) {
        throw new AbstractMethodError(getClass().getName());
    }
}
