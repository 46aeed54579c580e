package dev.reknit.cli;

import static dev.reknit.cli.PackedStore.town;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.monitor.StoreBean;
import dev.reknit.runtime.durable.registry.Durables;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** A store of shops, and the sales that it has acknowledged. */
public final class Shops {
    /** The sales of tea, by town; a removed shop has no entry. */
    public final Map<String, Integer> sales = new TreeMap<>();

    public void sell(int... numbers) {
        for (int each : numbers) {
            Shop shop = new Shop(town(each));
            shop.sell("tea", 1);
            sales.merge(town(each), 1, Integer::sum);
            Checkpoints.release(shop);
        }
    }

    public void sellInAll(int count) {
        sell(IntStream.range(0, count).toArray());
    }

    public void remove(int number) {
        Checkpoints.remove(Shop.class, town(number));
        sales.remove(town(number));
    }

    public void delete(int number) {
        Checkpoints.delete(Shop.class, town(number));
        sales.remove(town(number));
    }

    /** Starts a new segment and compacts, so that the records so far can be pruned. */
    public static void compact() {
        for (int i = 0; i < 4; i++) {
            PackedStore.fillSegment();
        }
        PackedStore.compact();
    }

    public static void backUp() {
        new StoreBean(Durables.of(Environment.current()).known("default")).backUp();
    }

    /** Returns the sales that an application finds, and checks that a compaction keeps them. */
    public static Map<String, Integer> in(Path folder) {
        return PackedStore.recover(folder, Shelf.SETTINGS);
    }

    /** Returns the newest file with a suffix that has a text. */
    public static Path fileWith(Path folder, String suffix, String text) throws IOException {
        List<Path> all = filesWith(folder, suffix, text);
        return all.get(all.size() - 1);
    }

    public static List<Path> filesWith(Path folder, String suffix, String text) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path each : PackedStore.files(folder, suffix)) {
            if (Files.readString(each, StandardCharsets.ISO_8859_1).contains(text)) {
                found.add(each);
            }
        }
        return found;
    }

    /** Runs a command, checks its exit code, and returns all that it printed. */
    public static String run(int code, Object... arguments) {
        Shelf.Said said = Shelf.run(arguments);
        assertThat(said.code()).as("%s", said).isEqualTo(code);
        return said.out() + said.err();
    }

    /** Backs up a closed store. */
    public static void backUp(Path folder, Path repository) {
        try (BackupRepository backups = BackupRepository.open(repository)) {
            assertThat(backups.backUp(folder, BackupOptions.DEFAULTS).missed()).isEmpty();
        }
    }
}
