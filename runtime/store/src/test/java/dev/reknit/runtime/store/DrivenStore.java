package dev.reknit.runtime.store;

import dev.reknit.Durability;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A process with a store that executes one command per input line: append a record, write a snapshot, or copy its
 * folder, like an application that backs itself up.
 */
final class DrivenStore {
    private DrivenStore() {}

    /** The argument is the folder. Prints one line per command, and exits at the end of its input. */
    public static void main(String[] arguments) throws IOException {
        Path folder = Path.of(arguments[0]);
        BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (FolderStore store = FolderStore.open(folder, FolderStoreSettings.DEFAULTS)) {
            System.out.println("open");
            for (String each = orders.readLine(); each != null; each = orders.readLine()) {
                System.out.println(answer(store, folder, each));
            }
        } catch (StoreException e) {
            System.out.println(e.getMessage());
        }
    }

    private static String answer(Store store, Path folder, String order) throws IOException {
        if (order.startsWith("copy ")) {
            copy(folder, Path.of(order.substring("copy ".length())));
            return "copied";
        }
        if (order.equals("snapshot")) {
            Snapshot written = store.writeSnapshot(store.durable(), output -> output.add(1, to -> to.putLong(7)));
            return "snapshot at " + written.position();
        }
        try {
            return "" + store.append(1, buffer -> buffer.putLong(7), Durability.SYNC);
        } catch (StoreFailedException e) {
            return "" + e.getMessage();
        }
    }

    private static void copy(Path folder, Path target) throws IOException {
        Files.createDirectories(target);
        try (Stream<Path> files = Files.list(folder)) {
            List<Path> all = files.toList();
            for (Path each : all) {
                Files.copy(each, target.resolve(each.getFileName()));
            }
        }
    }
}
