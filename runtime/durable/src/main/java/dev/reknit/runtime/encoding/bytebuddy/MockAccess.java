package dev.reknit.runtime.encoding.bytebuddy;

import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;

/**
 * The subinterface of {@link Saveable} that woven classes implement. Spring creates an interface proxy, which is no
 * longer an instance of the class, for a class that has an interface with methods. It ignores the interfaces of some
 * tools, which it recognizes by the end of their names ({@code ProxyProcessorSupport.isInternalLanguageInterface});
 * this interface has such a name.
 *
 * <p>Woven classes override each method with a synthetic one, which compilers ignore. Without these defaults, a
 * subclass of an abstract woven class would not compile.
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
