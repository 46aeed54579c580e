package dev.reknit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Durability;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.compaction.Compactor;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.registry.Durables;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * A store of shops with two packs and a pruned log. The older pack has all shops. In the newer one, every tenth has sold
 * more, and its successor is removed. The log changes shops 0 and 2, removes shop 3, and adds one.
 */
public final class PackedStore {
    public static final int SHOPS = 300;

    final Path folder;

    /** The acknowledged sales of tea, by town. */
    public final Map<String, Integer> sales = new TreeMap<>();

    public PackedStore(Path folder, FolderStoreSettings settings) {
        this.folder = folder;
        run(folder, settings, () -> {
            IntStream.range(0, SHOPS).forEach(each -> Checkpoints.release(sell(each)));
            compact();
            for (int i = 10; i < SHOPS; i += 10) {
                Checkpoints.release(sell(i));
                remove(i + 1);
            }
            Shop live = sell(0);
            fillSegment();
            compact();
            live.sell("tea", 1);
            sales.merge(town(0), 1, Integer::sum);
            Checkpoints.release(sell(2));
            remove(3);
            Checkpoints.release(sell(SHOPS));
        });
    }

    public static String town(int number) {
        return "town" + (1000 + number);
    }

    private Shop sell(int number) {
        Shop shop = new Shop(town(number));
        shop.sell("tea", 1);
        sales.merge(town(number), 1, Integer::sum);
        return shop;
    }

    private void remove(int number) {
        Checkpoints.remove(Shop.class, town(number));
        sales.remove(town(number));
    }

    /** Lets the next compaction prune the records so far. */
    public static void fillSegment() {
        for (int i = 0; i < 20; i++) {
            long unused = current().storage().append(100, to -> to.put(new byte[1000]), Durability.SYNC);
        }
    }

    public static void compact() {
        current().submit(Compactor.of(current())::compact).join();
    }

    private static DurableStore current() {
        return Durables.of(Environment.current()).known("default");
    }

    public static void run(Path folder, FolderStoreSettings settings, Runnable application) {
        run(() -> FolderStore.open(folder, settings), application);
    }

    public static void run(Supplier<FolderStore> store, Runnable application) {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        try (Environment.Binding ignored = environment.bind()) {
            Stores.of(environment).bind("default", store.get());
            application.run();
        } finally {
            Stores.of(environment).close();
        }
    }

    /** Returns the sales that an application finds, and checks that a compaction keeps them. */
    public static Map<String, Integer> recover(Path folder, FolderStoreSettings settings) {
        Map<String, Integer> found = new TreeMap<>();
        run(folder, settings, () -> {
            found.putAll(load());
            compact();
            assertThat(load()).isEqualTo(found);
        });
        return found;
    }

    public static Map<String, Integer> load() {
        Map<String, Integer> found = new TreeMap<>();
        for (String each : Checkpoints.keys(Shop.class)) {
            Shop shop = new Shop(each);
            found.put(each, shop.sold.get("tea"));
            Checkpoints.release(shop);
        }
        return found;
    }

    public static List<Path> files(Path folder, String suffix) throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(each -> each.toString().endsWith(suffix)).sorted().toList();
        }
    }

    public void copyTo(Path other) throws IOException {
        for (Path each : files(folder, "")) {
            Files.copy(each, other.resolve(each.getFileName()));
        }
    }

    public static void damage(Path file, String text) throws IOException {
        damage(file, Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(text));
    }

    public static void damage(Path file, long offset) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[(int) offset] ^= 0x55;
        Files.write(file, bytes);
    }

    public static List<JsonNode> json(Shelf.Said said) throws IOException {
        return new ObjectMapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(said.out())
                .readAll();
    }
}
