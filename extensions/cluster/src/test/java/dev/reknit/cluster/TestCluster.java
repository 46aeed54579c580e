package dev.reknit.cluster;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Members in this JVM, each with its own folder and a replica of the same object. */
public final class TestCluster implements AutoCloseable {
    static final List<String> NAMES = List.of("a", "b", "c");

    private final Path folder;
    private final String members;
    private final Consumer<TestMember> settings;
    private final Map<String, TestMember> running = new ConcurrentHashMap<>();
    private final Map<String, Stock> objects = new ConcurrentHashMap<>();

    public TestCluster(Path folder, String members, Consumer<TestMember> settings) {
        this.folder = folder;
        this.members = members;
        this.settings = settings;
    }

    public TestCluster startAll() throws Exception {
        for (String each : NAMES) {
            start(each);
        }
        return awaitAll();
    }

    public TestCluster awaitAll() throws Exception {
        for (Stock each : objects.values()) {
            Waiting.answered(each::changes);
        }
        return this;
    }

    /** Starts a member with additional settings, as alternating keys and values. */
    public Stock start(String name, String... more) throws Exception {
        TestMember member = new TestMember(name, members, folder.resolve(name));
        settings.accept(member);
        running.put(name, member.set(more));
        objects.put(name, member.make(Stock.class, "Inventory", "one"));
        return object(name);
    }

    public void end(String... names) {
        Stream.of(names).parallel().forEach(each -> {
            objects.remove(each);
            running.remove(each).close();
        });
    }

    public TestMember member(String name) {
        return running.get(name);
    }

    public Stock object(String name) {
        return objects.get(name);
    }

    public Path folder(String name) {
        return folder.resolve(name).resolve("replica-" + name);
    }

    @Override
    public void close() {
        end(running.keySet().toArray(String[]::new));
    }
}
