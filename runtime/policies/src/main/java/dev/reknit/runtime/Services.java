package dev.reknit.runtime;

import dev.reknit.runtime.event.ErrorStream;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.internal.IncompleteRuntimeException;
import dev.reknit.runtime.internal.Providers;
import dev.reknit.runtime.internal.TransientErrors;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.ServiceLoader.Provider;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Loads the implementations of a service: the runtime's own, and those that a {@link ServiceLoader} finds.
 *
 * <p>The runtime's own implementations are named in code, here and in {@link Providers}, because a merged jar may lose
 * service files. Each jar of the runtime also has a service file, named after this class, that lists the classes that
 * are loaded by name. That file is never loaded: it only makes the Shade plugin keep those classes when it minimizes a
 * jar.
 *
 * @hidden Internal; not part of the API.
 */
public final class Services {
    /**
     * Caches the providers of Reknit's services in the runtime's own class loader, since each search visits every jar.
     * Other class loaders are searched each time, because a cache would keep them from being unloaded.
     */
    private static final Map<Class<?>, List<Provider<?>>> OWN_PROVIDERS = new ConcurrentHashMap<>();

    private Services() {}

    /**
     * Instantiates the implementations of a service. A broken provider is skipped, and reported on stderr.
     *
     * @param own the class names of the runtime's own implementations, relative to this package, which may have been
     *     relocated
     * @throws IllegalStateException if one of the runtime's own implementations is missing
     */
    public static <S> List<S> of(Class<S> kind, String... own) {
        return of(kind, null, own);
    }

    /**
     * Returns the providers of a service, followed by those of another class loader.
     *
     * @param loader null for none
     */
    public static <S> List<S> of(Class<S> kind, @Nullable ClassLoader loader, String... own) {
        List<S> parts = new ArrayList<>();
        for (String each : own) {
            parts.add(own(kind, each));
        }
        ClassLoader runtime = Services.class.getClassLoader();
        addOthers(kind, runtime, parts);
        if (loader != null && loader != runtime) {
            addOthers(kind, loader, parts);
        }
        return parts;
    }

    /**
     * Returns the artifact that guards a result type, given by its binary name; null if Reknit has no adapter for it.
     */
    public static @Nullable String adapterArtifact(String resultType) {
        return switch (resultType) {
            case "reactor.core.publisher.Mono", "reactor.core.publisher.Flux" -> "dev.reknit:reknit-reactor";
            case "io.smallrye.mutiny.Uni",
                    "io.smallrye.mutiny.Multi",
                    "io.reactivex.rxjava3.core.Single",
                    "io.reactivex.rxjava3.core.Maybe",
                    "io.reactivex.rxjava3.core.Completable",
                    "io.reactivex.rxjava3.core.Observable",
                    "io.reactivex.rxjava3.core.Flowable",
                    "io.vertx.core.Future",
                    "io.lettuce.core.RedisFuture",
                    "java.util.concurrent.Flow$Publisher",
                    "kotlinx.coroutines.flow.Flow" -> "dev.reknit:reknit-async";
            default -> null;
        };
    }

    private static <S> void addOthers(Class<S> kind, ClassLoader loader, List<S> parts) {
        Set<Class<?>> types = new HashSet<>();
        for (S each : parts) {
            types.add(each.getClass());
        }
        for (Provider<?> each : providers(kind, loader)) {
            try {
                if (!types.contains(each.type())) {
                    parts.add(kind.cast(each.get()));
                }
            } catch (ServiceConfigurationError | LinkageError broken) {
                reportSkipped(kind, broken);
            }
        }
    }

    private static List<Provider<?>> providers(Class<?> kind, ClassLoader loader) {
        boolean cacheable = loader == Services.class.getClassLoader() && loader == kind.getClassLoader();
        List<Provider<?>> cached = cacheable ? OWN_PROVIDERS.get(kind) : null;
        if (cached != null) {
            return cached;
        }
        List<Provider<?>> found = new ArrayList<>();
        Providers<?> search = new Providers<>(kind, loader);
        while (true) {
            try {
                if (!search.hasNext()) {
                    break;
                }
                found.add(search.next());
            } catch (ServiceConfigurationError | LinkageError broken) {
                reportSkipped(kind, broken);
                cacheable = false;
            }
        }
        if (cacheable) {
            OWN_PROVIDERS.put(kind, found);
        }
        return found;
    }

    private static void reportSkipped(Class<?> kind, Error broken) {
        TransientErrors.throwIfCauseOf(broken);
        ErrorStream.print(RuntimeCode.SERVICE_PROVIDER_SKIPPED.with(kind.getSimpleName(), broken));
    }

    /** Instantiates one of the runtime's own parts, without a search for others. */
    static <S> S own(Class<S> kind, String relativeName) {
        String name = Services.class.getPackageName() + "." + relativeName;
        try {
            return kind.cast(Class.forName(name, true, Services.class.getClassLoader())
                    .getConstructor()
                    .newInstance());
        } catch (ReflectiveOperationException missing) {
            TransientErrors.throwIfCauseOf(missing);
            throw IncompleteRuntimeException.missing(name, missing);
        }
    }
}
