package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A network namespace for each member, on a bridge in one more. None is connected to the machine's network, and all end
 * with the test. A partition drops packets, so TCP backs off as between real machines. Needs root, iproute2 and nftables.
 */
final class Hosts implements AutoCloseable {
    private static final String BRIDGE = "bridge";

    private final List<String> names;
    private final Map<String, Process> holders = new HashMap<>();

    Hosts(List<String> names) throws IOException, InterruptedException {
        this.names = names;
        create(BRIDGE);
        run(BRIDGE, "ip link add br0 type bridge && ip link set br0 up");
        for (String each : names) {
            create(each);
            run(
                    BRIDGE,
                    "ip link add to-%1$s type veth peer name eth0 netns %2$d && ip link set to-%1$s master br0 up"
                            .formatted(each, holders.get(each).pid()));
            run(
                    each,
                    "ip link set lo up && ip address add %s/24 dev eth0 && ip link set eth0 up"
                            .formatted(address(each)));
            run(each, "nft 'add table ip cut; add chain ip cut input { type filter hook input priority 0; }'");
        }
    }

    static boolean areAvailable() throws InterruptedException {
        try {
            return new ProcessBuilder(
                                    "unshare",
                                    "--net",
                                    "sh",
                                    "-c",
                                    "ip link set lo up && nft list ruleset && nsenter --version")
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .redirectErrorStream(true)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException missing) {
            return false;
        }
    }

    /** Nothing enters the namespace before its holder has confirmed that it exists. */
    private void create(String name) throws IOException {
        Process holder = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo created && exec cat").start();
        holders.put(name, holder);
        assertThat(holder.inputReader().readLine()).isEqualTo("created");
    }

    private void run(String host, String script) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(launcher(host));
        command.addAll(List.of("sh", "-c", script));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", script, output).isZero();
    }

    /** Returns the command that runs its arguments on a host. */
    List<String> launcher(String host) {
        assertThat(holders.get(host).isAlive()).isTrue();
        return List.of(
                "nsenter", "--net", "--target", Long.toString(holders.get(host).pid()));
    }

    private String address(String host) {
        return "192.0.2." + (names.indexOf(host) + 1);
    }

    /** Returns the setting {@code members}. */
    String members() {
        return names.stream().map(each -> each + "=" + address(each) + ":7000").collect(Collectors.joining(","));
    }

    /** Drops the packets from one host to another, at the receiver, so that the sender sees no error. */
    void drop(String from, String to) throws IOException, InterruptedException {
        run(to, "nft add rule ip cut input ip saddr " + address(from) + " drop");
    }

    /** Drops the packets that belong to connections which one host opens to another. The reverse ones still work. */
    void dropRequests(String from, String to) throws IOException, InterruptedException {
        run(to, "nft add rule ip cut input ip saddr " + address(from) + " tcp dport 7000 drop");
    }

    void heal() throws IOException, InterruptedException {
        for (String each : names) {
            run(each, "nft flush chain ip cut input");
        }
    }

    @Override
    public void close() {
        holders.values().forEach(Process::destroyForcibly);
    }
}
