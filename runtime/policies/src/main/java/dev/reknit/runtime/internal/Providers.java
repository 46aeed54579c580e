package dev.reknit.runtime.internal;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.ServiceLoader.Provider;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the providers of a service: first those that {@link ServiceLoader} finds, then any providers in
 * Reknit's optional artifacts that the service loader has missed. It can miss them because, unless the build is
 * configured otherwise, a merged jar keeps only one service file of each name, and package relocation does not rename
 * service files. Iteration can continue after a {@link ServiceConfigurationError} or {@link LinkageError}. Not
 * thread-safe.
 */
public final class Providers<S> implements Iterator<Provider<S>> {
    private final Class<S> service;
    private final @Nullable ClassLoader loader;
    private final Iterator<Provider<S>> listed;
    private final List<String> unlisted;
    private @Nullable Provider<S> next;

    /** Starts a search in a class loader. */
    public Providers(Class<S> service, @Nullable ClassLoader loader) {
        // The service may belong to another of Reknit's modules, which this module's declaration cannot name.
        Providers.class.getModule().addUses(service);
        this.service = service;
        this.loader = loader;
        this.listed = ServiceLoader.load(service, loader).stream().iterator();
        this.unlisted = new ArrayList<>(bundled(service.getSimpleName()));
    }

    /**
     * Returns the class names of Reknit's optional providers. Each name is a single string literal, so that package
     * relocation rewrites it.
     */
    public static List<String> bundled(String service) {
        return switch (service) {
            case "ContextCarrier" ->
                List.of(
                        "dev.reknit.micrometer.SnapshotCarrier",
                        "dev.reknit.opentelemetry.TelemetryCarrier",
                        "dev.reknit.spring.RequestContextCarrier");
            case "CopyAudit", "JournalPruner" -> List.of("dev.reknit.runtime.durable.backup.DurableCopyAudit");
            case "Coroutines" -> List.of("dev.reknit.kotlin.KotlinCoroutines");
            case "DeferredResult" ->
                List.of("dev.reknit.reactor.ReactorResults", "dev.reknit.async.internal.AsyncResults");
            case "FolderLocator" -> List.of("dev.reknit.jdbc.JdbcFolderLocator");
            case "LeaseStoreProvider" ->
                List.of(
                        "dev.reknit.runtime.quorum.QuorumLeaseStoreProvider",
                        "dev.reknit.cluster.ClusterLeaseStoreProvider",
                        "dev.reknit.jdbc.JdbcLeaseStoreProvider");
            case "MemberStoreProvider" -> List.of("dev.reknit.jdbc.JdbcMemberStoreProvider");
            case "Observer" -> List.of("dev.reknit.opentelemetry.TelemetryObserver");
            case "PolicyFactory" -> List.of("dev.reknit.runtime.backup.BackedUpFactory");
            case "RunStoreLocator", "RunStoreProvider" -> List.of("dev.reknit.jdbc.JdbcRunStoreProvider");
            case "RunTracing" -> List.of("dev.reknit.opentelemetry.TelemetryRuns");
            case "SharedStoreLocator" -> List.of("dev.reknit.jdbc.shared.JdbcSharedStoreLocator");
            case "SiteProvider" -> List.of("dev.reknit.s3.S3SiteProvider", "dev.reknit.sftp.SftpSiteProvider");
            case "StoreDecorator" -> List.of("dev.reknit.runtime.shipping.ShippingDecorator");
            case "StoreProvider" ->
                List.of(
                        "dev.reknit.runtime.shipping.StandbyStoreProvider",
                        "dev.reknit.cluster.ClusterStoreProvider",
                        "dev.reknit.jdbc.JdbcStoreProvider");
            case "WorkflowPolicies" -> List.of("dev.reknit.workflow.internal.WorkflowLayers");
            default -> List.of();
        };
    }

    @Override
    public boolean hasNext() {
        if (next == null && listed.hasNext()) {
            next = listed.next();
            unlisted.remove(next.type().getName());
        }
        while (next == null && !unlisted.isEmpty()) {
            next = find(unlisted.remove(0));
        }
        return next != null;
    }

    @Override
    public Provider<S> next() {
        Provider<S> found = hasNext() ? next : null;
        if (found == null) {
            throw new NoSuchElementException();
        }
        next = null;
        return found;
    }

    private @Nullable Provider<S> find(String name) {
        try {
            Class<?> type = Class.forName(name, false, loader);
            return service.isAssignableFrom(type) ? new Bundled<>(type.asSubclass(service)) : null;
        } catch (ClassNotFoundException notADependency) {
            return null;
        }
    }

    private record Bundled<S>(Class<? extends S> type) implements Provider<S> {
        @Override
        public S get() {
            try {
                return type.getConstructor().newInstance();
            } catch (ReflectiveOperationException failure) {
                throw new ServiceConfigurationError(type.getName() + " could not be instantiated", failure);
            }
        }
    }
}
