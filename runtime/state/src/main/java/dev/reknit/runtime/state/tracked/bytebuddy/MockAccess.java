package dev.reknit.runtime.state.tracked.bytebuddy;

import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.UndoLog;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Tracked} that woven classes name as their interface. Spring chooses a proxy by the interfaces of a class: one with methods makes
 * it a proxy that is not of the class any more. It passes over interfaces of tools, which it knows by the end of their names
 * ({@code ProxyProcessorSupport.isInternalLanguageInterface}); so this one has such a name.
 *
 * <p>Woven classes override each method with a synthetic one, which compilers ignore. Without these defaults, a subclass
 * of an abstract woven class would not compile.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public interface MockAccess extends Tracked {
    @Override
    default void reknit$undo(int level, long stamp, UndoLog log) {
        throw new AbstractMethodError(getClass().getName());
    }

    @Override
    default void reknit$reach(UndoLog log) {
        throw new AbstractMethodError(getClass().getName());
    }

    @Override
    default @Nullable InstanceLock reknit$lock() {
        throw new AbstractMethodError(getClass().getName());
    }

    @Override
    default void reknit$lock(@Nullable InstanceLock lock) {
        throw new AbstractMethodError(getClass().getName());
    }
}
