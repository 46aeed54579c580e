package dev.reknit.spring;

import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.internal.Compatibility;
import java.net.URL;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the library that a compatibility replaces. Code that still uses it compiles, but sees no guarded call. */
final class ReplacedLibrary {
    private ReplacedLibrary() {}

    /** Returns where a class of the library is; null if it is not on the class path. */
    static @Nullable URL find(Compatibility library, @Nullable ClassLoader loader) {
        ClassLoader classes = Objects.requireNonNullElse(loader, ReplacedLibrary.class.getClassLoader());
        return switch (library) {
            case NONE -> null;
            case RESILIENCE4J -> classes.getResource("io/github/resilience4j/core/Registry.class");
            case SPRING_RETRY -> classes.getResource("org/springframework/retry/RetryOperations.class");
        };
    }

    static void report(Compatibility library, @Nullable ClassLoader loader, Consumer<Event> warnings) {
        URL found = find(library, loader);
        if (found != null) {
            warnings.accept(SpringCode.SPRING_REPLACED_LIBRARY_PRESENT.with(library.text(), found.toString()));
        }
    }
}
