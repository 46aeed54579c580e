package dev.reknit.runtime.shipping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.StoreFailedException;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A clone has the primary's host name, path and inode. Only the boot in the primary's heartbeat differs. */
class ClonedMachineTest {
    @TempDir
    Path above;

    @Test
    void cloneOfARunningPrimary_isRejected_andARebootedPrimaryContinues() throws IOException {
        VirtualTime time = VirtualTime.autoAdvancing();
        Duration interval = Duration.ofSeconds(2);
        try (Site site = Site.at(above.resolve("site").toString(), null);
                DiskFolder folder = DiskFolder.open(above.resolve("store"))) {
            Terms.Term term = new ShippingGrant(site, folder, 0, Terms.Guard.NONE, interval, time).begin(() -> {});
            String primary = Heartbeat.read(site, 1).place().replace(ShippingGrant.boot(), "another boot");
            ShippingListener beating = () -> assertThatNoException()
                    .isThrownBy(() ->
                            new Heartbeat(term, primary, time.nanoTime(), interval, 0, 0, false, false, "").send(site));
            beating.progress();
            ShippingGrant starting = new ShippingGrant(site, folder, 0, Terms.Guard.NONE, interval, time);

            assertThatThrownBy(() -> starting.begin(beating))
                    .isInstanceOf(StoreFailedException.class)
                    .hasMessageContaining("running");
            assertThat(starting.begin(() -> {}).token()).isEqualTo(2);
        }
    }
}
