package dev.reknit.runtime;

import dev.reknit.runtime.event.ErrorStream;
import dev.reknit.runtime.event.RuntimeCode;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * The parts of one kind that a program has: the runtime's own, and those that a {@link ServiceLoader} finds beside them.
 *
 * <p>The runtime's own are named in code. A jar that is made of several may lose the files in which services are named, or
 * keep them under names that nobody asks for any more, since the packages were renamed; a runtime without its own parts
 * would do nothing, and say nothing.
 */
public final class Parts {
    private Parts() {}

    /**
     * Finds the parts of a kind. One beside the runtime's own that cannot be made is left out, which is said on the error stream.
     *
     * @param own the names of the runtime's own, without that of its root package, which may have been renamed
     * @throws IllegalStateException if one of those is not there
     */
    public static <S> List<S> of(Class<S> kind, String... own) {
        return of(kind, null, own);
    }

    /**
     * The same, and behind them those of a part of the program.
     *
     * @param loader the class loader of that part; null for none
     */
    public static <S> List<S> of(Class<S> kind, @Nullable ClassLoader loader, String... own) {
        List<S> parts = new ArrayList<>();
        for (String each : own) {
            parts.add(make(kind, Parts.class.getPackageName() + "." + each));
        }
        ClassLoader runtime = Parts.class.getClassLoader();
        addOthers(kind, runtime, parts);
        if (loader != null && loader != runtime) {
            addOthers(kind, loader, parts);
        }
        return parts;
    }

    /** One of the runtime's own that is in a module which programs may go without. */
    static <S> Optional<S> ifThere(Class<S> kind, String own) {
        try {
            return Optional.of(make(kind, Parts.class.getPackageName() + "." + own));
        } catch (IllegalStateException missing) {
            return Optional.empty();
        }
    }

    private static <S> void addOthers(Class<S> kind, ClassLoader loader, List<S> parts) {
        // The kind may be of another of Reknit's modules, so that this one's declaration cannot name it.
        Parts.class.getModule().addUses(kind);
        Iterator<S> others = ServiceLoader.load(kind, loader).iterator();
        while (true) {
            try {
                if (!others.hasNext()) {
                    return;
                }
                S other = others.next();
                if (parts.stream().noneMatch(known -> known.getClass() == other.getClass())) {
                    parts.add(other);
                }
            } catch (ServiceConfigurationError | LinkageError broken) {
                ErrorStream.print(RuntimeCode.SERVICE_PROVIDER_SKIPPED.with(kind.getSimpleName(), broken));
            }
        }
    }

    private static <S> S make(Class<S> kind, String name) {
        try {
            return kind.cast(Class.forName(name, true, Parts.class.getClassLoader())
                    .getConstructor()
                    .newInstance());
        } catch (ReflectiveOperationException missing) {
            throw new IllegalStateException(
                    name
                            + " is not there, which is a part of the runtime itself; a tool has taken it out of a jar: have it"
                            + " keep all of " + Parts.class.getPackageName(),
                    missing);
        }
    }
}
