package dev.reknit.runtime.quorum;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Services;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.internal.Location;
import dev.reknit.runtime.internal.Locations;
import dev.reknit.runtime.metrics.Catalogue;
import dev.reknit.runtime.metrics.MeterSet;
import dev.reknit.runtime.store.IoThread;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The transport to real member stores. Each store has its own thread, so one that hangs delays no other. Publishes an
 * event when a member becomes unavailable, which would otherwise go unnoticed until the majority is lost.
 */
final class StoreNetwork implements Network, AutoCloseable {

    private static final Pattern PASSWORD = Pattern.compile("(?i)(?<=[?&;])\\w*password=[^&;#]*[&;]?");
    private static final int MAX_WAITING = 4096;
    private static final long CLOSING_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Environment environment = Environment.current();
    private final Map<String, Link> links = new ConcurrentHashMap<>();
    private final @Nullable ClassLoader loader;
    private final long timeoutNanos;

    /** The number of the newest membership that a request has named. */
    private volatile long epoch;

    private volatile boolean closed;

    StoreNetwork(@Nullable ClassLoader loader, long timeoutNanos) {
        this.loader = loader;
        this.timeoutNanos = timeoutNanos;
    }

    /**
     * Registers an address that the user supplied.
     *
     * @return the canonical place, shared by all processes: an absolute path, or a URL without its password
     * @throws IllegalArgumentException if it cannot be used
     */
    String introduce(String address) {
        String place = place(address);
        links.computeIfAbsent(place, _ -> new Link(place, open(Locations.parse(address.strip()))));
        return place;
    }

    static String place(String address) {
        String text = address.strip();
        if (text.isEmpty()) {
            throw new IllegalArgumentException(
                    "a member has no address; allowed: a comma-separated list of folders and database URLs");
        }
        Location location = Locations.parse(text);
        return location instanceof Location.Local folder
                ? folder.path().toAbsolutePath().normalize().toString()
                : PASSWORD.matcher(location.text()).replaceAll("").replaceFirst("[?&;](?=#|$)", "");
    }

    private MemberStore open(Location location) {
        if (location instanceof Location.Local folder) {
            return new FolderMemberStore(folder.path().toAbsolutePath().normalize());
        }
        String address = location.text();
        for (MemberStoreProvider each : Services.of(MemberStoreProvider.class, loader)) {
            if (each.knows(address)) {
                return each.open(address, loader);
            }
        }
        throw new IllegalArgumentException(
                location
                        + " cannot be a member; allowed: a folder, or with reknit-jdbc and a driver on the class path a url that begins with jdbc:");
    }

    @Override
    public void send(String place, Request request, Consumer<Reply> replies) {
        forgetFormer(request.membership());
        try {
            checkOpen();
            links.computeIfAbsent(place, _ -> new Link(place, open(Locations.parse(place))))
                    .send(request, replies);
        } catch (IllegalArgumentException | QuorumException e) {
            replies.accept(Reply.failed(String.valueOf(e.getMessage())));
        }
    }

    /** Marks removed members as available, so that a member which was lost and replaced stops raising alerts. */
    private void forgetFormer(Membership members) {
        if (members.epoch() > epoch) {
            epoch = members.epoch();
            links.values().stream()
                    .filter(each -> !members.members().containsKey(each.place))
                    .forEach(each -> each.available.set(true));
        }
    }

    void checkOpen() {
        if (closed) {
            throw new QuorumException("the quorum is closed; open it again");
        }
    }

    /** Closes all stores, after a short wait for pending requests to members that were not needed for a majority. */
    @Override
    public void close() {
        closed = true;
        CompletableFuture<?>[] all = links.values().stream().map(Link::close).toArray(CompletableFuture<?>[]::new);
        links.clear();
        CompletableFuture.allOf(all)
                .exceptionally(failure -> null)
                .completeOnTimeout(null, CLOSING_NANOS, TimeUnit.NANOSECONDS)
                .join();
    }

    /** The connection to one member, with the thread that runs its requests in order. */
    private final class Link {
        private final String place;
        private final MemberStore store;
        private final Acceptor acceptor;
        private final ThreadPoolExecutor thread;
        private final MeterSet meters;
        private final AtomicBoolean available = new AtomicBoolean(true);

        /** When the running request began; valid while {@link #busy} is set. */
        private volatile long askedNanos;

        private volatile boolean busy;

        Link(String place, MemberStore store) {
            this.place = place;
            this.store = store;
            acceptor = new Acceptor(store, new SecureRandom());
            thread = IoThread.pool("reknit-quorum " + place, 1);
            meters = new MeterSet(environment.metrics(), place);
            meters.gauge(Catalogue.QUORUM_MEMBER_UP, () -> available.get() ? 1 : 0);
            environment.metrics().show(meters);
        }

        /** Queues a request. It is dropped without a reply if the queue is full, or if it times out while it waits. */
        void send(Request request, Consumer<Reply> replies) {
            long sent = System.nanoTime();
            if (busy && sent - askedNanos > timeoutNanos) {
                updateAvailability(Reply.SILENCE);
            }
            if (thread.getQueue().size() < MAX_WAITING) {
                thread.execute(() -> {
                    if (System.nanoTime() - sent < timeoutNanos) {
                        replies.accept(answer(request));
                    }
                });
            }
        }

        private Reply answer(Request request) {
            askedNanos = System.nanoTime();
            busy = true;
            Reply reply = acceptor.answer(request);
            busy = false;
            if (request.membership().epoch() >= epoch
                    && request.membership().members().containsKey(place)) {
                updateAvailability(reply);
            }
            return reply;
        }

        private void updateAvailability(Reply reply) {
            boolean now = reply.trouble().isEmpty();
            if (available.getAndSet(now) != now) {
                environment.publish(
                        now
                                ? StoreCode.QUORUM_MEMBER_AVAILABLE.at(place)
                                : StoreCode.QUORUM_MEMBER_UNAVAILABLE.at(place, reply.trouble()));
            }
        }

        CompletableFuture<?> close() {
            return CompletableFuture.runAsync(store::close, thread);
        }
    }
}
