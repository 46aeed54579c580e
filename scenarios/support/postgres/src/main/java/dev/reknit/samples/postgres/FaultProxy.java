package dev.reknit.samples.postgres;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A TCP proxy between loopback ports that injects network faults. Thread-safe. */
public final class FaultProxy implements AutoCloseable {
    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private final AtomicReference<@Nullable Cut> cut = new AtomicReference<>();
    private volatile ServerSocket listener;
    private volatile CompletableFuture<?> acceptorEnd = CompletableFuture.completedFuture(true);
    private int target;
    private boolean down;
    private boolean silent;

    /** Starts forwarding to a loopback port. */
    public FaultProxy(int target) throws IOException {
        this.target = target;
        listener = listen(0);
    }

    private ServerSocket listen(int port) throws IOException {
        ServerSocket socket = new ServerSocket(port, 128, InetAddress.getLoopbackAddress());
        acceptorEnd = CompletableFuture.runAsync(() -> accept(socket), FaultProxy::inBackground);
        return socket;
    }

    /** Listens on the same port again. Since {@link #close()}, it has refused connections. */
    public void reopen() throws IOException {
        listener = listen(port());
    }

    /** Returns the port that the proxy listens on. */
    public int port() {
        return listener.getLocalPort();
    }

    /** Returns a server's URL with the port of this proxy. */
    public String url(String direct) {
        return direct.replaceFirst(":[0-9]+/", ":" + port() + "/");
    }

    /** Closes all open connections. */
    public synchronized void reset() {
        links.forEach(Link::close);
    }

    /**
     * Drops all further traffic on the open connections, as a firewall does, and does not even forward their closing.
     * New connections still work.
     */
    public synchronized void silence() {
        links.forEach(each -> each.dropping = true);
    }

    /**
     * Sets whether all traffic on open and new connections is dropped. A connection that has started dropping traffic
     * never recovers.
     */
    public synchronized void setSilent(boolean is) {
        silent = is;
        if (is) {
            silence();
        }
    }

    /** Sets whether open and new connections are closed at once. */
    public synchronized void setDown(boolean is) {
        down = is;
        if (is) {
            reset();
        }
    }

    /** Forwards new connections to another port. Open connections keep their current target until {@link #reset()}. */
    public synchronized void redirect(int port) {
        target = port;
    }

    /**
     * Closes the next connection that sends a certain request, which must not be encrypted. The client gets no reply.
     *
     * @param isExecuted whether the server gets the request, and has replied before the connection closes
     * @param task runs just before the connection closes
     */
    public void cutAt(Pattern request, boolean isExecuted, Runnable task) {
        cut.set(new Cut(request, isExecuted, task));
    }

    private record Cut(Pattern request, boolean isExecuted, Runnable task) {}

    private @Nullable Cut takeCut(byte[] sent, int count) {
        Cut next = cut.get();
        return next != null
                        && next.request()
                                .matcher(new String(sent, 0, count, StandardCharsets.ISO_8859_1))
                                .find()
                        && cut.compareAndSet(next, null)
                ? next
                : null;
    }

    private void accept(ServerSocket socket) {
        try {
            while (true) {
                connect(new Link(socket.accept()));
            }
        } catch (IOException closed) {
            // close() waits for this thread, and then closes the connections.
        }
    }

    private synchronized void connect(Link link) {
        links.add(link);
        if (down) {
            link.close();
        } else if (!silent) {
            try {
                link.server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), target));
                inBackground(() -> link.forward(link.client, link.server));
                inBackground(() -> link.forward(link.server, link.client));
            } catch (IOException refused) {
                link.close();
            }
        }
    }

    private static void inBackground(Runnable task) {
        Thread thread = new Thread(task, "fault-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    /** Closes all connections. Once this method returns, the port refuses new ones. */
    @Override
    public void close() throws IOException {
        listener.close();
        // The operating system keeps the port listening until the blocked accept() has returned.
        acceptorEnd.join();
        reset();
    }

    private final class Link {
        private final Socket client;
        private final Socket server = new Socket();
        private volatile boolean dropping;
        private volatile @Nullable Cut atReply;

        Link(Socket client) {
            this.client = client;
        }

        void forward(Socket from, Socket to) {
            byte[] buffer = new byte[16 << 10];
            try {
                to.setTcpNoDelay(true);
                InputStream input = from.getInputStream();
                for (int count = input.read(buffer); count >= 0 && !dropping; count = input.read(buffer)) {
                    Cut due = from == client ? takeCut(buffer, count) : atReply;
                    if (due != null && from == client && due.isExecuted()) {
                        atReply = due;
                    } else if (due != null) {
                        due.task().run();
                        break;
                    }
                    to.getOutputStream().write(buffer, 0, count);
                }
            } catch (IOException broken) {
                // Treated like the end of the stream.
            }
            if (!dropping) {
                close();
            }
        }

        void close() {
            links.remove(this);
            try (client;
                    server) {
                client.setSoLinger(true, 0);
            } catch (IOException closed) {
                // The thread for the opposite direction has already closed the sockets.
            }
        }
    }
}
