package dev.reknit.cli;

import static dev.reknit.cli.Shops.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.StoreEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** A service whose store of shops is encrypted, shipped and backed up on a schedule, and its operator's commands. */
public final class ShippedShops {
    public final Shops shops = new Shops();
    public final Path site;
    public Path backups;

    /** The events of all runs, as text. */
    public final List<String> notices = new CopyOnWriteArrayList<>();

    public Path folder;
    public Path keys;

    private final Path root;
    private final Map<String, String> settings = new TreeMap<>();
    private int folders;

    public ShippedShops(Path root) throws IOException {
        this.root = root.toRealPath();
        site = Files.createDirectory(this.root.resolve("site"));
        backups = this.root.resolve("backups");
        folder = newFolder();
        useKeys("k1");
    }

    /** Returns a path that has not been used. */
    public Path newFolder() {
        return root.resolve("store" + folders++);
    }

    /** Replaces the key file of the service and of all commands. */
    public void useKeys(String... ids) throws IOException {
        keys = keyFile(ids);
    }

    public Path keyFile(String... ids) throws IOException {
        return ConfiguredStore.keys(root, ids);
    }

    public ShippedShops with(String setting, String value) {
        settings.put(setting, value);
        return this;
    }

    /** Starts the service, runs some code in it, and stops it. */
    public void serve(Runnable application) {
        ConfiguredStore store = ConfiguredStore.in(folder)
                .with("encryption", "file:" + keys)
                .with("ship.to", site)
                .with("backup.to", backups)
                .with("backup.every", "1h");
        for (Map.Entry<String, String> each : settings.entrySet()) {
            store = store.with(each.getKey(), each.getValue());
        }
        store.run(() -> {
            Environment.current().add(event -> {
                if (event instanceof StoreEvent.Noticed noticed) {
                    notices.add(noticed.what());
                }
            });
            var unused = Checkpoints.keys(Shop.class); // Opens the store.
            application.run();
        });
    }

    /** Starts the service, and returns the sales that it finds. */
    public Map<String, Integer> load() {
        Map<String, Integer> found = new TreeMap<>();
        serve(() -> found.putAll(PackedStore.load()));
        return found;
    }

    /** Returns the sales in a store, without shipping or backing it up. */
    public static Map<String, Integer> salesIn(Path store, Path keys) {
        Map<String, Integer> found = new TreeMap<>();
        ConfiguredStore.in(store).with("encryption", "file:" + keys).run(() -> found.putAll(PackedStore.load()));
        return found;
    }

    /** Runs a command with the keys. */
    public Shelf.Said attempt(Object... arguments) {
        return Shelf.run(withKeys(arguments));
    }

    /** Runs a command with the keys, checks its exit code, and returns all that it printed. */
    public String reknit(int code, Object... arguments) {
        return run(code, withKeys(arguments));
    }

    private Object[] withKeys(Object... arguments) {
        return Stream.concat(Stream.of(arguments), Stream.of("--key-file", keys))
                .toArray();
    }

    public List<JsonNode> listBackups() {
        List<JsonNode> all = new ArrayList<>();
        try {
            PackedStore.json(attempt("backups", backups, "--json"))
                    .get(0)
                    .get("backups")
                    .forEach(all::add);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return all;
    }

    /** The present, with the sales up to it. */
    public record Moment(Instant time, Map<String, Integer> sales) {}

    /** Returns a moment that shares its millisecond with no call. */
    public Moment mark() {
        Moment moment = new Moment(Instant.ofEpochMilli(nextMillisecond()), Map.copyOf(shops.sales));
        long unused = nextMillisecond();
        return moment;
    }

    private static long nextMillisecond() {
        long begun = System.currentTimeMillis();
        while (System.currentTimeMillis() == begun) {
            Thread.onSpinWait();
        }
        return System.currentTimeMillis();
    }

    /** Makes some sales the expected ones, as after a restore. */
    public void expect(Map<String, Integer> sales) {
        Map<String, Integer> copy = Map.copyOf(sales);
        shops.sales.clear();
        shops.sales.putAll(copy);
    }

    /** Checks that the service starts with the expected sales, and has shipped them when it stops. */
    public void assertStartsAndShips() {
        assertThat(load()).isEqualTo(shops.sales);
        Path standby = newFolder();
        run(0, "standby", site, "--to", standby, "--once");
        reknit(0, "takeover", site, "--to", standby, "--as-is");
        assertThat(salesIn(standby, keys)).as("at the site").isEqualTo(shops.sales);
        assertThat(notices).allMatch(each -> each.contains("SHIPPING_HISTORY_ABANDONED"));
    }
}
