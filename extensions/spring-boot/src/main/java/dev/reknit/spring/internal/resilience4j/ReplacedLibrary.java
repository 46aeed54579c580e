package dev.reknit.spring.internal.resilience4j;

import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.internal.Compatibility;
import dev.reknit.spring.SpringCode;
import java.net.URL;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds Resilience4j on the class path. Code that still uses it compiles, but sees no guarded call. Spring Retry is not
 * reported, because other Spring projects need it.
 */
public final class ReplacedLibrary {
    private ReplacedLibrary() {}

    /** Returns where a class of the library is; null if it is not on the class path. */
    static @Nullable URL find(@Nullable ClassLoader loader) {
        ClassLoader classes = Objects.requireNonNullElse(loader, ReplacedLibrary.class.getClassLoader());
        return classes.getResource("io/github/resilience4j/core/Registry.class");
    }

    public static void report(Compatibility library, @Nullable ClassLoader loader, Consumer<Event> warnings) {
        URL found = library == Compatibility.RESILIENCE4J ? find(loader) : null;
        if (found != null) {
            warnings.accept(SpringCode.SPRING_REPLACED_LIBRARY_PRESENT.with(library.text(), found.toString()));
        }
    }
}
