package dev.reknit.samples.postgres;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A TCP proxy between loopback ports that injects network faults. Thread-safe. */
public final class FaultProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 128, InetAddress.getLoopbackAddress());
    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private int target;
    private boolean down;
    private boolean silent;

    /** Starts forwarding to a loopback port. */
    public FaultProxy(int target) throws IOException {
        this.target = target;
        inBackground(this::accept);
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

    private void accept() {
        try {
            while (true) {
                connect(new Link(listener.accept()));
            }
        } catch (IOException closed) {
            reset();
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

    @Override
    public void close() throws IOException {
        listener.close();
        reset();
    }

    private final class Link {
        private final Socket client;
        private final Socket server = new Socket();
        private volatile boolean dropping;

        Link(Socket client) {
            this.client = client;
        }

        void forward(Socket from, Socket to) {
            byte[] buffer = new byte[16 << 10];
            try {
                to.setTcpNoDelay(true);
                InputStream input = from.getInputStream();
                for (int count = input.read(buffer); count >= 0 && !dropping; count = input.read(buffer)) {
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
