package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cluster.Cluster;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/**
 * An application that is a cluster member is ready only while there is a quorum. Member {@code a} is the Spring
 * context; {@code b} runs in a separate environment.
 */
@Timeout(180)
@Tag("integration")
class ClusterProbesTest {
    @Test
    void memberStartsWithTheContext_andIsReadyOnlyWithAQuorum(@TempDir Path folder) throws IOException {
        String members = "a=" + freePort(10_000) + ",b=" + freePort(11_000);
        Environment other = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        Map.of("type", "cluster", "members", members, "member", "b", "folder", folder.toString())
                .forEach((key, value) -> other.configuration().set("reknit.store.default." + key, value));

        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        ApplicationAvailabilityAutoConfiguration.class, ReknitAutoConfiguration.class))
                .withPropertyValues(
                        "reknit.stores.default.type=cluster",
                        "reknit.stores.default.members=" + members,
                        "reknit.stores.default.member=a",
                        "reknit.stores.default.election-timeout=2s",
                        "reknit.stores.default.folder=" + folder)
                .run(context -> {
                    ApplicationAvailability probe = context.getBean(ApplicationAvailability.class);
                    AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
                    assertThat(probe.getReadinessState()).isEqualTo(ReadinessState.REFUSING_TRAFFIC);
                    assertThat(HealthReport.of(List.of()).details())
                            .containsEntry("unhealthyMembers", List.of("default"));
                    try {
                        other.call(() -> Cluster.of("default"));
                        await(() -> probe.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC);
                        await(() -> HealthReport.of(List.of())
                                .details()
                                .get("unhealthyMembers")
                                .equals(List.of()));
                    } finally {
                        Stores.of(other).close();
                    }
                    await(() -> probe.getReadinessState() == ReadinessState.REFUSING_TRAFFIC);
                });

        assertThat(HealthReport.unreadyMembers())
                .as("after the member has closed")
                .isEmpty();
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(Duration.ofMinutes(2)).until(condition);
    }

    /** Searches below the ephemeral ports, so that no connection takes the port before its member starts. */
    private static int freePort(int from) throws IOException {
        for (int port = from; ; port++) {
            try (ServerSocket free = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return free.getLocalPort();
            } catch (BindException taken) {
                // Try the next one.
            }
        }
    }
}
