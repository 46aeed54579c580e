package dev.reknit.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A loopback proxy in front of each member. It identifies the peer by the id in each request, so that single links can
 * be cut or slowed.
 */
final class Network implements AutoCloseable {
    private static final Pattern ID = Pattern.compile("([a-z])~\\p{XDigit}{8}-");

    private final Map<String, ServerSocket> proxies = new TreeMap<>();
    private final Map<String, Integer> ports = new HashMap<>();
    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private final Set<String> cut = new HashSet<>();
    private final Map<String, Integer> delays = new ConcurrentHashMap<>();

    Network(List<String> names) throws IOException {
        for (String each : names) {
            ServerSocket proxy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
            int port = TestMember.freePort();
            proxies.put(each, proxy);
            ports.put(each, port);
            Waiting.beside(() -> accept(proxy, each, port));
        }
    }

    /** The setting {@code members}. */
    String members() {
        return proxies.entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue().getLocalPort())
                .collect(Collectors.joining(","));
    }

    /** The setting {@code bind} of a member. */
    String bind(String name) {
        return "127.0.0.1:" + ports.get(name);
    }

    /** Blocks traffic from one member to another, but not the reverse direction. */
    synchronized void cut(String from, String to) {
        cut.add(from + to);
    }

    void isolate(String name) {
        for (String each : proxies.keySet()) {
            cut(name, each);
            cut(each, name);
        }
    }

    /** Delays traffic to and from a member by up to the given time. */
    void delay(String name, int millis) {
        delays.put(name, millis);
    }

    /** Ends all faults. Held data is delivered now, or lost with its connection. */
    synchronized void heal(boolean lost) {
        if (lost) {
            links.stream()
                    .filter(each -> cut.contains(each.way(true)) || cut.contains(each.way(false)))
                    .forEach(Link::close);
        }
        cut.clear();
        delays.clear();
        notifyAll();
    }

    private synchronized void awaitOpen(String way) throws InterruptedException {
        while (cut.contains(way)) {
            wait();
        }
    }

    private void accept(ServerSocket proxy, String name, int port) {
        try {
            while (true) {
                new Link(proxy.accept(), name).open(port);
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    @Override
    public void close() throws IOException {
        for (ServerSocket each : proxies.values()) {
            each.close();
        }
        links.forEach(Link::close);
        heal(true);
    }

    private final class Link {
        private final Socket caller;
        private final Socket called = new Socket();
        private final String receiver;
        private volatile String sender = "";

        Link(Socket caller, String receiver) {
            this.caller = caller;
            this.receiver = receiver;
        }

        String way(boolean forward) {
            return forward ? sender + receiver : receiver + sender;
        }

        void open(int port) {
            try {
                called.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
                links.add(this);
                Waiting.beside(() -> carry(caller, called, true));
                Waiting.beside(() -> carry(called, caller, false));
            } catch (IOException down) {
                close();
            }
        }

        private void carry(Socket from, Socket to, boolean forward) {
            byte[] bytes = new byte[1 << 16];
            try {
                to.setTcpNoDelay(true);
                for (int length; (length = from.getInputStream().read(bytes)) > 0; ) {
                    if (forward && sender.isEmpty()) {
                        Matcher id = ID.matcher(new String(bytes, 0, length, StandardCharsets.ISO_8859_1));
                        sender = id.find() ? id.group(1) : "";
                    }
                    int delay = delays.getOrDefault(sender, delays.getOrDefault(receiver, 0));
                    if (delay > 0) {
                        Waiting.pass(ThreadLocalRandom.current().nextInt(delay));
                    }
                    awaitOpen(way(forward));
                    to.getOutputStream().write(bytes, 0, length);
                }
            } catch (IOException | InterruptedException ended) {
                // The other direction ends too.
            }
            close();
        }

        void close() {
            try (caller;
                    called) {
                links.remove(this);
            } catch (IOException already) {
                // It is closed.
            }
        }
    }
}
