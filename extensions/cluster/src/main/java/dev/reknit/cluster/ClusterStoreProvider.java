package dev.reknit.cluster;

import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.config.Tls;
import dev.reknit.cluster.internal.raft.OfflineMember;
import dev.reknit.runtime.store.FolderStoreProvider;
import dev.reknit.runtime.store.MemberContents;
import dev.reknit.runtime.store.ReplicatedStore;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreProvider;
import dev.reknit.runtime.store.StoreSettings;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Opens replicated stores, as {@code docs/state/replication.md} describes. A store with one member is a folder.
 *
 * @hidden Internal; not part of the API.
 */
public final class ClusterStoreProvider implements StoreProvider {

    private final FolderStoreProvider alone = new FolderStoreProvider();

    /** For {@link java.util.ServiceLoader}. */
    public ClusterStoreProvider() {}

    @Override
    public String type() {
        return ClusterSettings.TYPE;
    }

    @Override
    public Set<String> words() {
        Set<String> words = new HashSet<>(alone.words());
        words.addAll(ClusterSettings.PROPERTIES);
        words.addAll(Tls.PROPERTIES);
        return words;
    }

    @Override
    public Store open(StoreSettings settings) {
        ClusterSettings.checkIsMeantToRunAlone(settings);
        return alone.open(settings);
    }

    @Override
    public @Nullable ReplicatedStore replicate(StoreSettings settings) {
        return ClusterSettings.isStandalone(settings) ? null : ClusterStore.open(ClusterSettings.of(settings));
    }

    @Override
    public @Nullable String locationIfNew(StoreSettings settings) {
        return alone.locationIfNew(settings);
    }

    @Override
    public MemberContents readMember(Path folder, Set<Long> skipped) {
        return OfflineMember.read(folder, skipped);
    }
}
