package dev.reknit.cluster;

import dev.reknit.cluster.internal.calls.ClusterClock;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.cluster.internal.raft.Node;
import dev.reknit.cluster.internal.rpc.Request;
import dev.reknit.cluster.internal.state.ReplicatedState;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.MemberStatus;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.weaver.ReknitPlugin;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.bytebuddy.build.Plugin;
import net.bytebuddy.dynamic.ClassFileLocator;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.io.grpc.Context;

/** A member in this JVM with its own environment and classes, like a separate process. */
public final class TestMember implements AutoCloseable {
    private static final String PACKAGE = "dev.reknit.cluster.woven.";
    private static final String WOVEN_AT = "woven.classes";
    private static final Path WOVEN =
            System.getProperty(WOVEN_AT) == null ? weave() : Path.of(System.getProperty(WOVEN_AT));
    private static final Set<Integer> PORTS = ConcurrentHashMap.newKeySet();

    /** Shared by all members, because each class is reported once per JVM. */
    static final List<Event> LOST_WRITES = new CopyOnWriteArrayList<>();

    private final String name;
    private final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    private final Path edited = WOVEN.resolve("edited-" + UUID.randomUUID());
    private final ClassLoader classes;
    private final List<Event> events = new CopyOnWriteArrayList<>();
    private volatile long skewMillis;

    TestMember(String name, String members, Path folder) {
        this.name = name;
        this.classes = loader();
        environment.add(event -> {
            if (event instanceof ClusterEvent) {
                events.add(event);
            } else if (event.eventCode() == StoreCode.CHANGE_AFTER_COLLECTION) {
                LOST_WRITES.add(event);
            }
        });
        environment.part(
                ClusterClock.Wall.class, any -> new ClusterClock.Wall(() -> System.currentTimeMillis() + skewMillis));
        set("type", "cluster");
        set("members", members);
        set("member", name);
        set("folder", folder.toString());
        // Build machines are sometimes busy.
        set("electionTimeout", "10s");
        set("timeout", "60s");
    }

    /** Creates a standalone application. */
    static TestMember alone(Path folder) {
        return new TestMember("a", "a=7001", folder);
    }

    /** Takes alternating keys and values. */
    TestMember set(String... settings) {
        for (int i = 0; i < settings.length; i += 2) {
            environment.configuration().set("reknit.store.default." + settings[i], settings[i + 1]);
        }
        return this;
    }

    /** Returns the option that lets another process reuse the woven classes. */
    static String wovenOption() {
        return "-D" + WOVEN_AT + "=" + WOVEN;
    }

    /** Returns unused addresses for members, in the format of the setting. */
    public static String members(String... names) {
        return Stream.of(names).map(each -> each + "=127.0.0.1:" + freePort()).collect(Collectors.joining(","));
    }

    /** Returns a port below the ephemeral range, so that it stays free while its member is down. */
    static int freePort() {
        while (true) {
            try (ServerSocket free = new ServerSocket(
                    ThreadLocalRandom.current().nextInt(12_000, 32_000), 1, InetAddress.getLoopbackAddress())) {
                if (PORTS.add(free.getLocalPort())) {
                    return free.getLocalPort();
                }
            } catch (BindException taken) {
                // Try another port.
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }
    }

    /** Starts it without an object. */
    Cluster start() throws Exception {
        return in(() -> Cluster.of("default"));
    }

    /** Returns the member as JMX shows it. */
    Cluster cluster() {
        return environment.states().all(Cluster.class).get(0).state();
    }

    /** Waits for one. */
    String leader() throws Exception {
        List<String> found = new ArrayList<>();
        Waiting.until(() -> found.addAll(cluster().getMembers().stream()
                .filter(each -> each.role() == MemberStatus.Role.LEADER)
                .map(MemberStatus::name)
                .toList()));
        return found.get(0);
    }

    /** Returns how many calls have followed another call within one entry. */
    long batched() {
        return store().state().batched();
    }

    long meter(String name) {
        return cluster().getMeters().entrySet().stream()
                .filter(each -> each.getKey().startsWith("ft.cluster." + name))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    <E> List<E> events(Class<E> type) {
        return events.stream().filter(type::isInstance).map(type::cast).toList();
    }

    List<Event> events(ClusterCode code) {
        return events.stream().filter(each -> each.eventCode() == code).toList();
    }

    /** Waits for an event with a code, and returns its text. */
    String await(ClusterCode code) throws Exception {
        Waiting.until(() -> !events(code).isEmpty());
        return events(code).get(0).toString();
    }

    void awaitReady() throws Exception {
        try {
            Waiting.until(cluster()::isReady);
        } catch (AssertionError never) {
            throw new AssertionError(name + " is not ready: " + cluster().getProblem() + "; " + events, never);
        }
    }

    /** The first event of a type. */
    <E> E await(Class<E> type) throws Exception {
        Waiting.until(() -> !events(type).isEmpty());
        return events(type).get(0);
    }

    /** Creates an object of a woven class, typed by an interface that all loaders share. */
    <T> T make(Class<T> type, String name, String key) throws Exception {
        return in(() -> type.cast(classes.loadClass(PACKAGE + name)
                .getDeclaredConstructor(String.class)
                .newInstance(key)));
    }

    Class<?> type(String name) throws ClassNotFoundException {
        return classes.loadClass(PACKAGE + name);
    }

    Bills bills(String type, String key, int fee) throws Exception {
        return (Bills)
                in(() -> type(type).getConstructor(String.class, int.class).newInstance(key, fee));
    }

    /** Gives it another build of the class {@code Postage}, before that is loaded. */
    TestMember postage(int cents) {
        return edit("Postage", "Postage", "0010", "%04d".formatted(cents));
    }

    /** Gives it a class that is made from a template by replacing a text with one of the same length. */
    TestMember edit(String type, String template, String text, String replacement) {
        String file = PACKAGE.replace('.', '/') + type + ".class";
        try (InputStream from = classes.getResourceAsStream(file.replace(type, template))) {
            String bytes = new String(from.readAllBytes(), StandardCharsets.ISO_8859_1);
            Files.createDirectories(edited.resolve(file).getParent());
            Files.writeString(edited.resolve(file), bytes.replace(text, replacement), StandardCharsets.ISO_8859_1);
            return this;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    public ReplicatedState state() {
        return store().state();
    }

    ClusterStore store() {
        return (ClusterStore) Stores.of(environment).replicated("default", classes);
    }

    /** Counts the requests of a kind that it gets over the network from now on. */
    AtomicLong count(Request request) throws ReflectiveOperationException {
        AtomicLong count = new AtomicLong();
        before(request, () -> count.addAndGet(Context.current() == Context.ROOT ? 0 : 1));
        return count;
    }

    /** Runs a task before each request of a kind is answered. */
    @SuppressWarnings("unchecked")
    void before(Request request, Runnable task) throws ReflectiveOperationException {
        Object service = field(node(), "service").get(node());
        var handlers =
                (Map<Request, Wire.Reader<Object>>) field(service, "answers").get(service);
        Wire.Reader<Object> handler = handlers.get(request);
        handlers.put(request, from -> {
            task.run();
            return handler.read(from);
        });
    }

    /** Makes it the leader. */
    TestMember lead() throws Exception {
        if (!node().leads()) {
            cluster().lead(name);
            Waiting.until(node()::leads);
        }
        return this;
    }

    public Node node() throws ReflectiveOperationException {
        return (Node) field(store(), "node").get(store());
    }

    /** Lets Ratis's log writer notify another state machine of its fsyncs and truncations. */
    public void interceptLogWriter(StateMachine instead) throws ReflectiveOperationException {
        Object log = node().member().getRaftLog();
        Object writer = field(log, "fileLogWorker").get(log);
        field(writer, "stateMachine").set(writer, instead);
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    Basket cart(String key) throws Exception {
        return (Basket) in(() -> Checkpoints.get(type("Cart"), key));
    }

    boolean remove(String cart) throws Exception {
        return in(() -> Checkpoints.remove(type("Cart"), cart));
    }

    /** Sets how far its clock is ahead. */
    void skew(Duration ahead) {
        skewMillis = ahead.toMillis();
    }

    void awaitEvent(String code, String value) throws Exception {
        Waiting.until(() ->
                events.stream().map(Event::toString).anyMatch(each -> each.contains(code) && each.contains(value)));
    }

    <T> T in(Callable<T> task) throws Exception {
        return environment.call(task);
    }

    Environment environment() {
        return environment;
    }

    @Override
    public void close() {
        Stores.of(environment).close();
    }

    @Override
    public String toString() {
        return name;
    }

    private ClassLoader loader() {
        try {
            return new URLClassLoader(
                    new URL[] {
                        URI.create(edited.toUri() + "/").toURL(), WOVEN.toUri().toURL()
                    },
                    TestMember.class.getClassLoader()) {
                @Override
                public URL getResource(String name) {
                    URL own = findResource(name);
                    return own == null ? super.getResource(name) : own;
                }

                @Override
                protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                    synchronized (getClassLoadingLock(name)) {
                        Class<?> known = findLoadedClass(name);
                        if (known != null) {
                            return known;
                        }
                        return name.startsWith(PACKAGE) ? findClass(name) : super.loadClass(name, resolve);
                    }
                }
            };
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Weaves the classes as an application's build would. */
    private static Path weave() {
        try {
            Path classes = Path.of(TestMember.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            Path some = Files.createTempDirectory("reknit-classes");
            Path woven = Files.createTempDirectory("reknit-woven");
            Path folder = Path.of(PACKAGE.replace('.', '/'));
            Files.createDirectories(some.resolve(folder));
            try (Stream<Path> files = Files.list(classes.resolve(folder))) {
                for (Path each : files.toList()) {
                    Files.copy(each, some.resolve(folder).resolve(each.getFileName()));
                }
            }
            new Plugin.Engine.Default()
                    .with(ClassFileLocator.ForClassLoader.of(TestMember.class.getClassLoader()))
                    .apply(some.toFile(), woven.toFile(), new Plugin.Factory.Simple(new ReknitPlugin()));
            return woven;
        } catch (IOException | URISyntaxException e) {
            throw new AssertionError(e);
        }
    }
}
