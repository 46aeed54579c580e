package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.PoolEvent;
import dev.reknit.runtime.internal.Locations;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Instances that come and go with a list kept elsewhere, such as in DNS or in a file: what {@link
 * dev.reknit.Redundant#from()} names.
 *
 * <pre>{@code
 * private final Members<Mirror> mirrors = Members.ofHost("mirrors.internal", HttpMirror::new);
 *
 * @Redundant(from = "mirrors")
 * private Mirror mirror;
 * }</pre>
 *
 * <p>An instance is made once for each name, and stays the same as long as the name is in the list. The list is read
 * by the first call and the first after a pause, which wait for it, and then again every ten seconds while there are calls, which do not wait.
 * If it cannot be read, or is empty, the instances known before stay. Safe for use by several threads.
 */
public final class Members<T> implements Iterable<T> {
    private final String source;
    private final Callable<? extends Collection<?>> names;
    private final Function<Object, ? extends T> make;
    private final long everyNanos;
    private final AtomicBoolean reading = new AtomicBoolean();

    /** Whether there were calls shortly before the list became old. */
    private volatile boolean busy;

    /** Null before it was first read. */
    private volatile @Nullable Known<T> known;

    /** The instances by their names, and when they were read. */
    private record Known<T>(Map<Object, T> byName, List<T> instances, long at) {}

    @SuppressWarnings("unchecked") // names are made by the same who take them
    private <K> Members(
            String source,
            Callable<? extends Collection<? extends K>> names,
            Function<? super K, ? extends T> make,
            Duration every) {
        this.source = source;
        this.names = names;
        this.make = (Function<Object, ? extends T>) make;
        this.everyNanos = every.toNanos();
    }

    /**
     * Instances for what a task lists, such as what a registry of services knows.
     *
     * @param source what is read, for messages
     * @param names gives the names; told apart by {@code equals}
     * @param make makes the instance of a name
     * @param every how old a list may be when it is used
     */
    public static <K, T> Members<T> of(
            String source,
            Callable<? extends Collection<? extends K>> names,
            Function<? super K, ? extends T> make,
            Duration every) {
        return new Members<>(source, names, make, every);
    }

    /**
     * Instances for the lines of a file in UTF-8. Empty lines, and comments from a {@code #} on, do not count.
     *
     * @param make makes the instance of a line, which has no white space around it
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
     * Instances for the addresses of a host in DNS. The JVM has a cache of its own: {@code networkaddress.cache.ttl}
     * in its security properties says how long it keeps addresses, 30 seconds by default.
     *
     * @param make makes the instance of an address
     */
    public static <T> Members<T> ofHost(String host, Function<InetAddress, ? extends T> make) {
        return new Members<>(host, () -> sorted(InetAddress.getAllByName(host)), make, Duration.ofSeconds(10));
    }

    /** Name servers rotate their answers, which would change the first instance at each reading. */
    static List<InetAddress> sorted(InetAddress... addresses) {
        return Arrays.stream(addresses)
                .sorted(Comparator.comparing((InetAddress each) -> each.getAddress().length)
                        .thenComparing(InetAddress::getAddress, Arrays::compareUnsigned))
                .toList();
    }

    /**
     * The instances as they are known now, in the order of their names; unmodifiable.
     *
     * @throws IllegalStateException if the list could never be read, or is empty
     */
    public List<T> current() {
        Environment environment = Environment.current();
        long now = environment.clock().nanoTime();
        Known<T> before = known;
        if (before == null) {
            return first(environment, now);
        }
        if (now - before.at >= everyNanos && reading.compareAndSet(false, true)) {
            if (!busy || now - before.at - everyNanos >= everyNanos / 2) {
                again(environment);
                return Objects.requireNonNull(known).instances;
            }
            environment.scheduler().schedule(0, () -> again(environment));
        } else if (!busy && now - before.at >= everyNanos / 2) {
            busy = true;
        }
        return before.instances;
    }

    private synchronized List<T> first(Environment environment, long now) {
        Known<T> before = known;
        if (before != null) {
            return before.instances;
        }
        try {
            return read(environment, Map.of(), now).instances;
        } catch (Exception failure) {
            if (failure instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new IllegalStateException(source + " gave no instances: " + failure, failure);
        }
    }

    private void again(Environment environment) {
        Known<T> before = known;
        long now = environment.clock().nanoTime();
        try {
            if (before != null) {
                read(environment, before.byName, now);
            }
        } catch (Exception failure) {
            if (before != null) {
                known = new Known<>(before.byName, before.instances, now);
            }
            if (environment.wants(PoolEvent.Unread.class)) {
                environment.publish(new PoolEvent.Unread(source, failure));
            }
        } finally {
            busy = false;
            reading.set(false);
        }
    }

    private Known<T> read(Environment environment, Map<Object, T> before, long now) throws Exception {
        Map<Object, T> byName = new LinkedHashMap<>();
        List<Object> joined = new ArrayList<>();
        for (Object name : names.call()) {
            T there = before.get(name);
            if (there == null && !byName.containsKey(name)) {
                there = make.apply(name);
                joined.add(name);
            }
            if (there != null) {
                byName.put(name, there);
            }
        }
        if (byName.isEmpty()) {
            throw new IOException("the list is empty");
        }
        List<Object> left = new ArrayList<>(before.keySet());
        left.removeAll(byName.keySet());
        Known<T> read = new Known<>(byName, List.copyOf(byName.values()), now);
        known = read;
        if ((!joined.isEmpty() || !left.isEmpty()) && environment.wants(PoolEvent.Changed.class)) {
            environment.publish(new PoolEvent.Changed(source, joined.toString(), left.toString(), byName.size()));
        }
        return read;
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
