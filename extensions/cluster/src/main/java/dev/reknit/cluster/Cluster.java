package dev.reknit.cluster;

import dev.reknit.cluster.internal.calls.Calls;
import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.members.Health;
import dev.reknit.cluster.internal.members.Membership;
import dev.reknit.cluster.internal.members.Reports;
import dev.reknit.cluster.internal.monitor.Monitor;
import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.cluster.internal.rpc.RequestException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Managed;
import dev.reknit.runtime.durable.BackupSchedule;
import dev.reknit.runtime.store.ClusterMXBean;
import dev.reknit.runtime.store.MemberStatus;
import dev.reknit.runtime.store.Stores;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Inspects and changes the members of a store's cluster. {@code reknit cluster} and JMX use the same operations.
 * Thread-safe.
 *
 * <pre>{@code
 * Cluster cluster = Cluster.of("default");
 * cluster.getMembers().forEach(System.out::println);
 * cluster.lead("b");
 * cluster.remove("a");
 * }</pre>
 */
public final class Cluster implements ClusterMXBean, Managed {
    private final ClusterSettings settings;
    private final Membership membership;
    private final Reports reports;
    private final Calls calls;
    private final Monitor monitor;
    private final Health health;
    private final @Nullable BackupSchedule backups;

    Cluster(
            ClusterSettings settings,
            Membership membership,
            Reports reports,
            Calls calls,
            Monitor monitor,
            Health health,
            @Nullable BackupSchedule backups) {
        this.backups = backups;
        this.settings = settings;
        this.membership = membership;
        this.reports = reports;
        this.calls = calls;
        this.monitor = monitor;
        this.health = health;
    }

    /**
     * Returns the cluster of a store, and starts this member if it is not running yet.
     *
     * @throws IllegalArgumentException if the store has no other members, or a setting is not allowed
     * @throws dev.reknit.runtime.store.StoreException if the member cannot start
     */
    public static Cluster of(String store) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        if (Stores.of(Environment.current()).replicated(store, loader) instanceof ClusterStore started) {
            return started.cluster();
        }
        throw new IllegalArgumentException("Store " + store + " is not replicated. Set reknit.store." + store
                + ".type = cluster, and list at least two members");
    }

    @Override
    public String getMember() {
        return settings.self();
    }

    @Override
    public List<MemberStatus> getMembers() {
        return Monitor.statuses(reports.withListeners(reports.all()));
    }

    @Override
    public boolean isHealthy() {
        return health.isHealthy();
    }

    @Override
    public boolean isReady() {
        return health.isReady();
    }

    @Override
    public String getProblem() {
        return health.problem();
    }

    @Override
    public Map<String, Long> getMeters() {
        return monitor.meters();
    }

    @Override
    public void add(String name, String address) {
        Peer peer = ClusterSettings.member(name + "=" + address);
        RequestException.translate(() -> membership.add(peer));
    }

    @Override
    public void remove(String name) {
        RequestException.translate(() -> membership.remove(name));
    }

    @Override
    public void lead(String name) {
        RequestException.translate(() -> membership.lead(name));
    }

    @Override
    public void skip(long index) {
        RequestException.translate(() -> calls.skip(index));
    }

    @Override
    public long backUp() {
        BackupSchedule schedule = backups;
        if (schedule == null) {
            throw new IllegalStateException("Member " + settings.self() + " has no backup target. Set reknit.store."
                    + settings.name() + ".backup.to");
        }
        long[] number = {0};
        RequestException.translate(() -> number[0] = schedule.backUp().number());
        return number[0];
    }

    /** @hidden Internal; not part of the API. */
    @Override
    public String beanType() {
        return "Cluster";
    }

    /** @hidden Internal; not part of the API. */
    @Override
    public Class<?> beanInterface() {
        return ClusterMXBean.class;
    }
}
