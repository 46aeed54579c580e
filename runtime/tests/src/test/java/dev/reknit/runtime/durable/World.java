package dev.reknit.runtime.durable;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.EventCode;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.LogSettings;
import dev.reknit.runtime.store.OneByOne;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;

/** A simulated process: a separate environment with a store on a disk that outlives it. */
public final class World implements AutoCloseable {
    private static final long NOTHING_UNSAFE_KEPT = 0;

    /** How many killed processes keep their stores open, since a test may still use their objects. */
    private static final int MAX_KILLED = 16;

    /** The stores of the most recently killed processes. Each has a thread until it is closed. */
    private static final Queue<Collection<Store>> KILLED = new ArrayDeque<>();

    public static final LogSettings LOG =
            LogSettings.DEFAULTS.withSegmentBytes(2 << 10).withAsyncDelay(Duration.ofMinutes(1));

    private final Environment environment;
    private final RecordedEvents events = new RecordedEvents();
    private final Environment.Binding binding;

    public World(SimulatedDisk disk) {
        this(disk.open());
    }

    public World(Folder folder) {
        this(open(folder));
    }

    public static FolderStore open(Folder folder) {
        return OneByOne.open(folder, FolderStoreSettings.DEFAULTS.withLog(LOG));
    }

    public World(Store store) {
        this(store, new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null));
    }

    public World(FolderStore store, VirtualTime time) {
        this(store, new Environment(time, time, null));
    }

    private World(Store store, Environment environment) {
        this.environment = environment;
        environment.add(events);
        binding = environment.bind();
        Stores.of(environment).bind("default", store);
    }

    public Environment environment() {
        return environment;
    }

    public <E extends Event> List<E> events(Class<E> type) {
        return events.of(type);
    }

    public List<Event> events(EventCode code) {
        return events.withCode(code);
    }

    /** Returns a value of the only event with a code, as a string. */
    public String value(EventCode code, String field) {
        return String.valueOf(events.valuesOf(code).get(field));
    }

    /** Constructs objects in a process that then crashes, and returns the methods whose replay diverged. */
    public static List<String> diverging(SimulatedDisk disk, Supplier<Object> construction) {
        World world = new World(disk);
        Object unused = construction.get();
        List<String> methods = world.events(RecoveryEvent.Diverged.class).stream()
                .map(RecoveryEvent.Diverged::method)
                .toList();
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        return methods;
    }

    /** Shuts down cleanly. */
    @Override
    public void close() {
        Stores.of(environment).close();
        binding.close();
    }

    /** Stops abruptly, like a killed process. */
    public void vanish() {
        binding.close();
        Collection<Store> stores = Stores.of(environment).open().values();
        synchronized (KILLED) {
            KILLED.add(stores);
            if (KILLED.size() > MAX_KILLED) {
                Collection<Store> oldest = KILLED.remove();
                // Closing waits for file operations, which the test of that process may have blocked.
                IoThread.executor().execute(() -> oldest.forEach(Store::close));
            }
        }
    }

    /** Stops the threads of a killed process. Call it after the folder is closed, so that they cannot write. */
    public void bury() {
        Stores.of(environment).close();
    }

    /** Crashes, losing whatever is not durable. */
    public void crash(SimulatedDisk disk, long seed) {
        disk.crash(seed);
        vanish();
    }
}
