package dev.reknit.jdbc;

import dev.reknit.jdbc.connection.Connections;
import dev.reknit.runtime.Environment;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the application's data sources to configured stores and locks. The properties {@code
 * reknit.store.<name>.dataSource} and {@code reknit.locks.dataSource} select one by name.
 *
 * <pre>{@code
 * DataSources.of(Environment.current()).register(DataSources.DEFAULT, pool);
 * }</pre>
 *
 * <p>All stores and locks on a data source together keep one of its connections. Reknit never closes a data source: call
 * {@link dev.reknit.runtime.Reknit#shutdown()} before you do. Thread-safe.
 */
public final class DataSources {
    /** The name that applies if neither {@code url} nor {@code dataSource} is set. */
    public static final String DEFAULT = "default";

    private final Map<String, DataSource> registered = new ConcurrentHashMap<>();
    private final IdentityHashMap<DataSource, Connections> reserved = new IdentityHashMap<>();
    private final IdentityHashMap<DataSource, AtomicDataSource> aliases = new IdentityHashMap<>();
    private volatile @Nullable Function<String, @Nullable DataSource> resolver;

    private DataSources() {}

    /** Returns the data sources of an environment. */
    public static DataSources of(Environment environment) {
        return environment.part(DataSources.class, _ -> new DataSources());
    }

    /** Names a data source. Stores and locks that are already open keep the one that they have. */
    public void register(String name, DataSource dataSource) {
        registered.put(name, dataSource);
    }

    /**
     * Sets how names that are not registered are looked up, such as among the beans of a container.
     *
     * @param lookup returns null for an unknown name; null removes the lookup
     */
    public void resolveWith(@Nullable Function<String, @Nullable DataSource> lookup) {
        resolver = lookup;
    }

    /**
     * Stops offering an atomic data source to workflows, because its pool closes.
     *
     * @hidden Internal; not part of the API.
     */
    public synchronized void retire(AtomicDataSource dataSource) {
        dataSource.source().retire();
        aliases.values().removeIf(dataSource::equals);
    }

    /**
     * Declares that a proxy only forwards to an atomic data source.
     *
     * @hidden Internal; not part of the API.
     */
    public synchronized void alias(DataSource proxy, AtomicDataSource dataSource) {
        aliases.put(proxy, dataSource);
    }

    /**
     * Sets whether calls expect to use an atomic data source before they have asked it for a connection.
     *
     * @hidden Internal; not part of the API.
     */
    public void rank(AtomicDataSource dataSource, boolean isPrimary) {
        dataSource.source().setPrimary(isPrimary);
    }

    /**
     * Adds a task that lets a lazy proxy begin its transactions, before a call looks for one.
     *
     * @hidden Internal; not part of the API.
     */
    public void beforeJoining(AtomicDataSource dataSource, Runnable task) {
        dataSource.source().beforeJoining.add(task);
    }

    /** Returns the atomic data source that a data source is or stands for; null if there is none. */
    synchronized @Nullable AtomicDataSource wrapperOf(DataSource dataSource) {
        return dataSource instanceof AtomicDataSource itself ? itself : aliases.get(dataSource);
    }

    @Nullable
    DataSource find(String name) {
        DataSource known = registered.get(name);
        Function<String, @Nullable DataSource> lookup = resolver;
        return known != null || lookup == null ? known : lookup.apply(name);
    }

    /** Returns the shared connections of a data source, which the caller has to close. */
    synchronized Connections connections(DataSource dataSource) {
        AtomicDataSource wrapper = wrapperOf(dataSource);
        DataSource pool = wrapper == null ? dataSource : wrapper.source().target();
        reserved.values().removeIf(Connections::isClosed);
        return reserved.compute(pool, (key, known) -> known == null ? Connections.reserved(pool) : known.retain());
    }
}
