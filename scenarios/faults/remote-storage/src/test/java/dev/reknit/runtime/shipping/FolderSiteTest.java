package dev.reknit.runtime.shipping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.store.Snapshot;
import dev.reknit.sites.RepositoryContract;
import dev.reknit.sites.ShippingContract;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A local folder fulfils the contracts of a site, the place to which a store is shipped. */
class FolderSiteTest extends SiteContract {
    @TempDir
    Path above;

    @Override
    String address() {
        return above.resolve("a/b").toString();
    }

    @Override
    int sample() {
        return 11;
    }

    @Nested
    class AsRepository extends RepositoryContract {}

    @Nested
    class AsOnlyCopy extends ShippingContract {}

    @Test
    void checkpointAtEachMomentOfAShipment_leavesTheShipmentIntact() throws IOException {
        atEachMoment("checkpoint while shipping", (moment, watched, second) -> {
            try (FirstPlace first = new FirstPlace(watched)) {
                first.checkpoint();
                watched.at(moment, first::checkpoint);
                first.ship();
                boolean came = watched.end();
                takeOver(site, second);
                return checkRules(first, second) && came;
            }
        });
    }

    @Test
    void snapshotDeletedDuringAShipment_isGoneForItsUsers() throws IOException {
        try (FirstPlace first = new FirstPlace(site)) {
            first.checkpoint();
            Snapshot pinned = first.store.pin().snapshots().get(0);
            first.store.deleteSnapshot(pinned);
            assertThat(first.store.snapshots()).isEmpty();
            assertThatThrownBy(() -> first.store.readSnapshot(pinned, (position, type, data) -> {}))
                    .hasMessageContaining("it was deleted");
        }
    }

    @Test
    void restart_sendsNothingTwice() throws IOException {
        WatchedSite watched = new WatchedSite(site);
        try (FirstPlace first = new FirstPlace(watched)) {
            first.append(600);
            first.ship();
            long before = watched.bytesSent;
            first.restart();
            first.ship();
            assertThat(watched.bytesSent - before).isLessThan(before / 5);
        }
    }
}
