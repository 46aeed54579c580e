package dev.reknit.runtime.state.marked.bytebuddy;

import dev.reknit.runtime.state.Marked;

/**
 * The subtype of {@link Marked} that woven classes declare as their interface. If a class implements an interface with
 * methods, Spring creates an interface proxy, which is no longer an instance of the class. Spring ignores the
 * interfaces of bytecode tools, which it recognizes by the suffix of their names
 * ({@code ProxyProcessorSupport.isInternalLanguageInterface}); so this interface has such a name.
 *
 * <p>Woven classes override each method with a synthetic one, which compilers ignore. Without these defaults, a
 * subclass of an abstract woven class would not compile.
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
