package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.Security;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Simulates the Kubernetes recipe: pods start in any order, their names resolve late, and each restart brings a new
 * address while the old one stops responding. The pods share a child JVM that resolves names from a file.
 */
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs all of 127.0.0.0/8")
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("integration")
class StatefulSetTest {
    private static final int RESTARTS = Integer.getInteger("reknit.cluster.restarts", 6);

    @Test
    void rollingRestartsWithNewAddresses_failNoCallOnAReadyPod(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
            throws Exception {
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
        try (MemberProcess pods = new MemberProcess(Pods.class, "-Djdk.net.hosts.file=" + hosts, "pods", "", folder)) {
            assertThat(pods.ask("deploy")).isEqualTo("deployed");
            for (int i = 0; i < RESTARTS; i++) {
                String millis = pods.ask(TestCluster.NAMES.get(2 - i % 3));
                System.out.println("ready after " + millis + " ms");
                assertThat(Long.parseLong(millis))
                        .as("gRPC would cache the old address for 30 s")
                        .isLessThan(25_000);
            }
        }
    }

    static final class Pods {
        private static final int DNS_DELAY_MILLIS = 2_000;

        private final int port = TestMember.freePort();
        private final Map<String, String> addresses = new HashMap<>(Map.of("localhost", "127.0.0.1"));
        private final List<ServerSocket> blackHoles = new ArrayList<>();
        private final Path folder;
        private final TestCluster cluster;
        private int lastAddress = 1;
        private int calls;

        private Pods(Path folder) {
            this.folder = folder;
            cluster = new TestCluster(
                    folder,
                    "a=a.test:%1$d,b=b.test:%1$d,c=c.test:%1$d".formatted(port),
                    each -> each.set("electionTimeout", "2s", "timeout", "10s"));
        }

        public static void main(String[] arguments) {
            System.setProperty("sun.net.inetaddr.ttl", "2");
            Security.setProperty("networkaddress.cache.negative.ttl", "2");
            Pods pods = new Pods(Path.of(arguments[2]));
            MemberProcess.serve(words -> words[0].equals("deploy") ? pods.deploy() : pods.restart(words[0]));
        }

        private String deploy() throws Exception {
            for (String each : List.of("c", "a", "b")) {
                start(each);
                Waiting.pass(DNS_DELAY_MILLIS);
                assertThat(cluster.member(each).cluster().isReady()).isFalse();
                publishNames();
            }
            for (String each : TestCluster.NAMES) {
                cluster.member(each).awaitReady();
            }
            return "deployed";
        }

        /** Returns the milliseconds from the DNS update until the pod is ready. */
        private long restart(String name) throws Exception {
            String other = name.equals("a") ? "b" : "a";
            cluster.end(name);
            if (lastAddress % 2 == 0) {
                blackHoles.add(new ServerSocket(port, 50, InetAddress.getByName(addresses.get(name + ".test"))));
            }
            start(name);
            assertThat(cluster.member(name).cluster().isReady()).isFalse();
            publishNames();
            long published = System.nanoTime();
            Waiting.until(() -> {
                write(other);
                Waiting.pass(200);
                return cluster.member(name).cluster().isReady();
            });
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - published);
            for (String each : TestCluster.NAMES) {
                write(each);
                assertThat(cluster.object(name).left("bolt")).isEqualTo(calls);
            }
            return millis;
        }

        private void write(String through) {
            assertThat(cluster.object(through).put("bolt", 1)).isEqualTo(++calls);
        }

        private void start(String name) throws Exception {
            String address = "127.0.0." + ++lastAddress;
            addresses.put(name + ".test", address);
            cluster.start(name, "bind", address);
        }

        private void publishNames() throws IOException {
            List<String> lines = addresses.entrySet().stream()
                    .map(each -> each.getValue() + " " + each.getKey())
                    .toList();
            Files.move(
                    Files.write(folder.resolve("hosts.tmp"), lines),
                    folder.resolve("hosts"),
                    StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
