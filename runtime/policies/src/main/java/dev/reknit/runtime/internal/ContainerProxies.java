package dev.reknit.runtime.internal;

import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The proxies through which a container applies advice, such as transactions, to its objects. The runtime calls
 * fallback methods through them. Implementations are thread-safe.
 */
public interface ContainerProxies {
    /** The instances of the open containers. */
    List<ContainerProxies> OPEN = new CopyOnWriteArrayList<>();

    /** A method of a proxy, which runs advice and then a method of the proxy's target. */
    record Advised(Object proxy, Method method) {}

    /**
     * Returns how to call a fallback method of an object with its advice.
     *
     * @param failed the method whose call has failed
     * @return null if no proxy of this container intercepts the fallback
     */
    @Nullable
    Advised advised(Object target, Method fallback, Method failed);
}
