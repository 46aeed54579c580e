package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.CapturedContext;
import dev.reknit.runtime.DetachedAttempt;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Fields;
import dev.reknit.runtime.event.PoolEvent;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.internal.Locations;
import dev.reknit.runtime.internal.Redaction;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Discovers the instances of a pool from an external list, such as DNS or a file. Name it in
 * {@link dev.reknit.Redundant#from()}.
 *
 * <pre>{@code
 * private final Members<Mirror> mirrors = Members.ofHost("mirrors.internal", HttpMirror::new);
 *
 * @Redundant(from = "mirrors")
 * @Idempotent
 * private Mirror mirror;
 * }</pre>
 *
 * <p>An instance is created once for each name, which is also its id in the pool. If that fails, the name is left out
 * until the next refresh. An {@link AutoCloseable} instance is closed when its name has left the list and its calls
 * have ended. Closing is delayed by 30 seconds if the instance returns closeable results, such as connections, or if
 * no pool has used it.
 *
 * <p>Calls wait only for the first list. It is refreshed in the background, every ten seconds by default, and up to
 * once a second while members fail. If it cannot be read, or is empty, the known instances stay. Thread-safe.
 */
public final class Members<T> implements Iterable<T>, AutoCloseable {
    // One read of the list runs at a time. startRead begins it, for the first caller or for refreshIfDue, and runs
    // refresh, directly or in the background through refreshWithTimeout. refresh calls read, which creates the
    // instances of new names, and then installAndRetire, which makes the new list take effect.

    private static final long MIN_GAP_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long READ_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final String source;
    private final Callable<? extends Collection<?>> names;
    private final Function<Object, ? extends T> make;
    private final long everyNanos;

    /** The read in progress; null for none. */
    private final AtomicReference<@Nullable CompletableFuture<Listing>> runningRead = new AtomicReference<>();

    /** The latest list; null before the first read. Written under the lock, as is {@link #closed}. */
    private volatile @Nullable Listing known;

    private volatile boolean closed;
    /** Whether the instances are closed when they leave the list; see {@link #keepOpen}. */
    private volatile boolean owning = true;

    /** Whether a member has failed since the last read began. */
    private volatile boolean memberHasFailed;

    /** When the last read ended. */
    private volatile long readAt;

    /** A snapshot of the member list. Several names may share an instance. */
    record Listing(
            Map<Object, DiscoveredMember> byName,
            IdentityHashMap<Object, DiscoveredMember> byInstance,
            List<Object> instances) {
        static Listing of(Map<Object, DiscoveredMember> byName) {
            IdentityHashMap<Object, DiscoveredMember> byInstance = new IdentityHashMap<>();
            byName.values().forEach(each -> byInstance.put(each.instance(), each));
            return new Listing(
                    byName,
                    byInstance,
                    List.copyOf(byName.values().stream()
                            .map(DiscoveredMember::instance)
                            .toList()));
        }

        /** Returns the members whose instances the other list lacks. */
        List<DiscoveredMember> without(Listing other) {
            return byName.values().stream()
                    .distinct()
                    .filter(each -> !other.byInstance.containsKey(each.instance()))
                    .toList();
        }
    }

    @SuppressWarnings("unchecked") // Safe: the factory is only given names of type K.
    private <K> Members(
            String source,
            Callable<? extends Collection<? extends K>> names,
            Function<? super K, ? extends T> make,
            Duration every) {
        this.source = Redaction.of(source);
        this.names = names;
        this.make = (Function<Object, ? extends T>) make;
        this.everyNanos = every.toNanos();
    }

    /**
     * Creates members from any list of names, such as that of a service registry.
     *
     * @param source describes the list, for messages
     * @param names returns the names, which are compared by {@code equals}
     * @param make creates the instance for a name
     * @param every the time between refreshes
     */
    public static <K, T> Members<T> of(
            String source,
            Callable<? extends Collection<? extends K>> names,
            Function<? super K, ? extends T> make,
            Duration every) {
        return new Members<>(source, names, make, every);
    }

    /**
     * Creates one member per line of a UTF-8 file. Empty lines and {@code #} comments are ignored.
     *
     * @param make creates the instance for a trimmed line
     */
    public static <T> Members<T> ofFile(Path file, Function<String, ? extends T> make) {
        Path checked = Locations.path(file);
        return new Members<>(checked.toString(), () -> lines(checked), make, Duration.ofSeconds(10));
    }

    private static List<String> lines(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .map(line ->
                        line.replace("\uFEFF", "").replaceFirst("\\s#.*", "").strip())
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }

    /**
     * Creates one member per DNS address of a host. The JVM caches addresses for 30 seconds by default; see the
     * security property {@code networkaddress.cache.ttl}.
     *
     * @param make creates the instance for an address
     */
    public static <T> Members<T> ofHost(String host, Function<InetAddress, ? extends T> make) {
        return new Members<>(host, () -> sorted(InetAddress.getAllByName(host)), make, Duration.ofSeconds(10));
    }

    /**
     * Sorts addresses, because name servers rotate their answers, which would change the first instance at each
     * refresh.
     */
    static List<InetAddress> sorted(InetAddress... addresses) {
        return Arrays.stream(addresses)
                .sorted(Comparator.comparing((InetAddress each) -> each.getAddress().length)
                        .thenComparing(InetAddress::getAddress, Arrays::compareUnsigned))
                .toList();
    }

    /**
     * Leaves closing to the application, for a factory that returns shared objects. Call it before the first use.
     *
     * @return this object
     */
    public Members<T> keepOpen() {
        owning = false;
        return this;
    }

    /**
     * Returns the known instances in the order of their names; unmodifiable.
     *
     * @throws IllegalStateException if the list could never be read, or this object is closed
     */
    @SuppressWarnings("unchecked") // Safe: the factory created every instance as a T.
    public List<T> current() {
        return (List<T>) listing().instances();
    }

    /** Returns the latest list. Waits for the first one, and otherwise starts a refresh if one is due. */
    Listing listing() {
        if (closed) {
            throw new IllegalStateException(this + " is closed");
        }
        Environment environment = Environment.current();
        Listing listing = known;
        if (listing == null) {
            return awaitFirst(environment);
        }
        refreshIfDue(environment);
        return Objects.requireNonNullElse(known, listing);
    }

    private Listing awaitFirst(Environment environment) {
        try {
            return startRead(environment, /* inBackground= */ false).get();
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw readFailure(stop);
        } catch (ExecutionException failed) {
            Throwable cause = Objects.requireNonNull(failed.getCause());
            throw cause instanceof IllegalStateException described ? described : readFailure(cause);
        }
    }

    private IllegalStateException readFailure(Throwable failure) {
        return new IllegalStateException(source + " returned no instances: " + failure, failure);
    }

    /** Starts the first read for a caller that must not block; returns null if there is no need to wait. */
    @Nullable
    CompletableFuture<?> firstRead(Environment environment) {
        return known != null || closed ? null : startRead(environment, /* inBackground= */ true);
    }

    /** Records that a member has failed, which makes the next refresh happen sooner. */
    void memberFailed(Environment environment) {
        memberHasFailed = true;
        refreshIfDue(environment);
    }

    private void refreshIfDue(Environment environment) {
        if (closed) {
            return;
        }
        long sinceRead = environment.clock().nanoTime() - readAt;
        long gapNanos = memberHasFailed ? Math.min(MIN_GAP_NANOS, everyNanos) : everyNanos;
        if (sinceRead >= gapNanos) {
            var _ = startRead(environment, /* inBackground= */ true);
        }
    }

    /** Keeps the list up to date between calls. Not used in virtual time, because a test must leave no timer behind. */
    private static void keepFresh(WeakReference<Members<?>> reference, Environment environment) {
        Members<?> members = reference.get();
        if (members != null && !members.closed && environment.scheduler() == SystemTime.INSTANCE) {
            members.refreshIfDue(environment);
            Daemons.scheduleUpkeep(environment.scheduler(), MIN_GAP_NANOS, () -> keepFresh(reference, environment));
        }
    }

    /** Starts to read the list, or returns the read that is already in progress. */
    private CompletableFuture<Listing> startRead(Environment environment, boolean inBackground) {
        CompletableFuture<Listing> running = runningRead.get();
        if (running != null) {
            return running;
        }
        CompletableFuture<Listing> own = new CompletableFuture<>();
        if (!runningRead.compareAndSet(null, own)) {
            return startRead(environment, inBackground);
        }
        // In virtual time, the list is read on the caller's thread, because a scheduled task would not run until the
        // test advances the clock.
        if (inBackground && environment.scheduler() == SystemTime.INSTANCE) {
            try {
                Daemons.schedule(environment.scheduler(), 0, () -> refreshWithTimeout(environment, own));
            } catch (Error unscheduled) {
                // No read has begun, so a later call must be able to start one.
                runningRead.set(null);
                throw unscheduled;
            }
        } else {
            refresh(environment, own);
        }
        return own;
    }

    private void refreshWithTimeout(Environment environment, CompletableFuture<Listing> result) {
        DetachedAttempt attempt = new DetachedAttempt(CapturedContext.of(environment, make.getClass()), () -> {
            // Clients find their drivers and providers through the context class loader. The captured context restores
            // the previous loader.
            Thread.currentThread().setContextClassLoader(make.getClass().getClassLoader());
            refresh(environment, result);
            return null;
        });
        Cancellable timer =
                environment.scheduler().schedule(Math.max(READ_TIMEOUT_NANOS, everyNanos), attempt::interrupt);
        attempt.runHere();
        timer.cancel();
    }

    /** Performs a read, and completes its future. A failure leaves the known list in place. */
    private void refresh(Environment environment, CompletableFuture<Listing> result) {
        Listing before = known;
        memberHasFailed = false;
        try {
            Listing after = read(before == null ? Listing.of(Map.of()) : before, environment);
            endRead(environment);
            if (before == null) {
                keepFresh(new WeakReference<>(this), environment);
            }
            result.complete(after);
        } catch (Throwable failure) {
            endRead(environment);
            try {
                if (before != null) {
                    environment.publish(new PoolEvent.Unread(source, failure));
                }
                result.completeExceptionally(readFailure(failure));
            } catch (Error undescribed) {
                // The failure could not be reported or wrapped, but the waiting calls must still end.
                result.completeExceptionally(failure);
            }
            if (failure instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void endRead(Environment environment) {
        readAt = environment.clock().nanoTime();
        runningRead.set(null);
    }

    /** Reads the names, creates the instances of the new ones, and installs the result. Fails if it is empty. */
    private Listing read(Listing before, Environment environment) throws Throwable {
        Map<Object, DiscoveredMember> byName = new LinkedHashMap<>();
        IdentityHashMap<Object, DiscoveredMember> byInstance = new IdentityHashMap<>(before.byInstance());
        Throwable failure = null;
        for (Object name : new LinkedHashSet<>(names.call())) {
            try {
                DiscoveredMember member = before.byName().get(name);
                Object instance = member == null ? make.apply(name) : member.instance();
                if (instance != null) {
                    byName.put(
                            name,
                            byInstance.computeIfAbsent(
                                    instance, created -> new DiscoveredMember(created, id(name), owning, environment)));
                }
            } catch (Exception | LinkageError broken) {
                failure = broken;
                environment.publish(
                        RuntimeCode.MEMBER_CREATION_FAILED.with(source, id(name).name(), Fields.describe(broken)));
            }
        }
        if (byName.isEmpty()) {
            throw failure != null ? failure : new IOException("the list is empty");
        }
        Listing after = Listing.of(byName);
        installAndRetire(before, after, environment);
        return after;
    }

    private static MemberId id(@Nullable Object name) {
        if (name instanceof InetAddress address) {
            return MemberId.of(address.getHostAddress());
        }
        return MemberId.of(name == null ? "null" : name);
    }

    /** Installs a list and retires the members that have left, or the new ones if this object is closed by now. */
    private void installAndRetire(Listing before, Listing after, Environment environment) {
        List<DiscoveredMember> joined = after.without(before);
        List<DiscoveredMember> left = before.without(after);
        boolean installed = installUnlessClosed(after);
        if (!installed) {
            joined.forEach(each -> each.retire(/* withGrace= */ false));
        } else if (!joined.isEmpty() || !left.isEmpty()) {
            environment.publish(new PoolEvent.Changed(
                    source, ids(joined), ids(left), after.instances().size()));
            left.forEach(each -> each.retire(/* withGrace= */ true));
        }
    }

    private synchronized boolean installUnlessClosed(Listing listing) {
        known = closed ? null : listing;
        return !closed;
    }

    private static String ids(List<DiscoveredMember> members) {
        return members.stream().map(each -> each.id().name()).toList().toString();
    }

    /** Stops discovery, and closes each instance once its running calls have ended. Later calls fail. Idempotent. */
    @Override
    public void close() {
        Listing last;
        synchronized (this) {
            closed = true;
            last = known;
            known = null;
        }
        if (last != null) {
            last.byInstance().values().forEach(each -> each.retire(/* withGrace= */ false));
        }
    }

    @Override
    public Iterator<T> iterator() {
        return current().iterator();
    }

    @Override
    public String toString() {
        return "Members[" + source + "]";
    }
}
