package dev.reknit.spring;

import dev.reknit.runtime.context.ContextCarrier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.i18n.LocaleContextHolder;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * Carries the request attributes, the locale and the security context to attempts on other threads.
 *
 * @hidden Internal; not part of the API.
 */
public final class RequestContextCarrier implements ContextCarrier {
    private static final boolean WEB = isPresent("org.springframework.web.context.request.RequestContextHolder");
    private static final boolean SECURITY =
            isPresent("org.springframework.security.core.context.SecurityContextHolder");

    /** Called by the service loader. */
    public RequestContextCarrier() {}

    @Override
    public Captured capture() {
        Captured locale = capture(LocaleContextHolder::getLocaleContext, LocaleContextHolder::setLocaleContext);
        return both(
                locale,
                both(WEB ? Web.attributes() : Captured.NOTHING, SECURITY ? Security.context() : Captured.NOTHING));
    }

    private static <T> Captured capture(Supplier<@Nullable T> get, Consumer<@Nullable T> set) {
        T value = get.get();
        return value == null
                ? Captured.NOTHING
                : () -> {
                    T before = get.get();
                    set.accept(value);
                    return () -> set.accept(before);
                };
    }

    private static Captured both(Captured first, Captured second) {
        if (first == Captured.NOTHING || second == Captured.NOTHING) {
            return first == Captured.NOTHING ? second : first;
        }
        return () -> {
            Restored outer = first.restore();
            Restored inner = second.restore();
            return () -> {
                inner.close();
                outer.close();
            };
        };
    }

    private static boolean isPresent(String name) {
        return ClassUtils.isPresent(name, RequestContextCarrier.class.getClassLoader());
    }

    private static final class Web {
        static Captured attributes() {
            return capture(RequestContextHolder::getRequestAttributes, RequestContextHolder::setRequestAttributes);
        }
    }

    private static final class Security {
        static Captured context() {
            return capture(SecurityContextHolder::getContext, SecurityContextHolder::setContext);
        }
    }
}
