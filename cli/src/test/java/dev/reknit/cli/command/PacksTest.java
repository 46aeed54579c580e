package dev.reknit.cli.command;

import static dev.reknit.cli.PackedStore.damage;
import static dev.reknit.cli.PackedStore.files;
import static dev.reknit.cli.PackedStore.json;
import static dev.reknit.cli.PackedStore.town;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.OrderBook;
import dev.reknit.cli.PackedStore;
import dev.reknit.cli.Shelf;
import dev.reknit.cli.Shop;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.KeyRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The commands read a compacted store, and repair its packs without presenting an outdated or removed object as
 * current. {@link PackedStore} describes the older and the newer pack.
 *
 * <p>A number before the arguments of a command is its expected exit code: 0 for success, 1 if it has found a problem,
 * and 3 if it has failed.
 */
@Timeout(120)
@Tag("integration")
class PacksTest {
    private static PackedStore original;

    private Path folder;
    private Path older;
    private Path newer;

    @BeforeAll
    static void fill(@TempDir Path shared) {
        original = new PackedStore(shared, Shelf.SETTINGS);
    }

    @BeforeEach
    void copy(@TempDir Path own) throws IOException {
        folder = own;
        original.copyTo(folder);
        List<Path> packs = files(folder, ".snapshot");
        assertThat(packs).as("two packs, and the copy of their tombstones").hasSize(3);
        older = packs.get(0);
        newer = packs.get(1);
    }

    private Shelf.Said run(int code, String command, Object... options) {
        Shelf.Said said = Shelf.run(
                Stream.concat(Stream.of(command, folder), Stream.of(options)).toArray());
        assertThat(said.code()).as("%s", said).isEqualTo(code);
        return said;
    }

    private Map<String, Integer> exported(int code) throws IOException {
        Map<String, Integer> sales = new TreeMap<>();
        json(run(code, "export"))
                .forEach(each -> sales.put(
                        each.get("key").asString(), each.at("/state/sold/tea").asInt()));
        return sales;
    }

    private Map<String, Integer> recovered() {
        run(0, "verify");
        return PackedStore.recover(folder, Shelf.SETTINGS);
    }

    /** Returns the surviving shops, which all have to be in their acknowledged states. */
    private Map<String, Integer> survivors() {
        Map<String, Integer> left = recovered();
        assertThat(original.sales).containsAllEntriesOf(left);
        return left;
    }

    @Test
    void list_hasEachObjectOnce_andNoRemovedOne() throws IOException {
        assertThat(json(run(0, "list", "--json")).get(0).findValuesAsString("key"))
                .containsExactlyElementsOf(original.sales.keySet());
        assertThat(run(0, "list").out()).containsPattern(town(5) + " .* packed ");
        assertThat(run(0, "verify").out()).contains("Nothing is wrong.");
    }

    @Test
    void showAndExport_applyTheLogToThePacks() throws IOException {
        assertThat(exported(0)).isEqualTo(original.sales);
        assertThat(run(0, "show", "Shop", town(10)).out()).contains(", packed, position");
        assertThat(Shelf.run("show", folder, "Shop", town(3)).err()).contains("There is no object");
        assertThat(Shelf.run("show", folder, "Shop", town(11)).err()).contains("There is no object");
    }

    @Test
    void log_namesPackedObjects_andShowsChangesAndRemovals() {
        assertThat(run(0, "log", "Shop", town(0)).out())
                .contains(town(0), "= 3")
                .doesNotContain("cannot be read", "removed");
        assertThat(run(0, "log", "Shop", town(3)).out()).contains(town(3) + "\" is removed");
        assertThat(run(0, "log", "--json").out()).contains("\"type\":\"removal\"");
    }

    @Test
    void commandsThatAPackCarries_areInTheLog(@TempDir Path above) {
        folder = above.resolve("store");
        Shop.crashAfter(folder, () -> new OrderBook("main").place(7, "tea", 100));
        PackedStore.run(folder, Shelf.SETTINGS, () -> {
            // The book has only commands, so the store does not know the class of that name.
            Environment.current().configuration().set("reknit.store.default.acceptLoss", "com.acme.OrderBook");
            new Shop("york").sell("rice", 1);
            PackedStore.fillSegment();
            PackedStore.compact();
        });

        assertThat(run(0, "verify").out()).doesNotContain("from position 1 ");
        assertThat(run(0, "log", "OrderBook").out()).containsOnlyOnce("place(").contains("\"tea\"");
    }

    @Test
    void damagedBlock_isReportedByReaders_whichShowNoOlderState() throws IOException {
        damage(newer, town(10));

        assertThat(run(1, "list").out()).contains("A pack is damaged", town(12)).doesNotContain(town(11));
        assertThat(Shelf.run("show", folder, "Shop", town(10)).err()).contains("A pack is damaged");
        Map<String, Integer> left = exported(1);
        assertThat(left).hasSizeGreaterThan(200);
        assertThat(original.sales).containsAllEntriesOf(left);
    }

    @Test
    void damagedIndexes_areRebuiltWithoutLoss() throws IOException {
        damage(older, Files.size(older) - 110);
        damage(newer, Files.size(newer) - 110);

        assertThat(run(1, "verify").out()).doesNotContain("cannot be recovered");
        assertThat(run(0, "repair", "--yes").out()).contains("nothing is lost");
        assertThat(recovered()).isEqualTo(original.sales);
    }

    @Test
    void damagedBlockOfTheOlderPack_losesOnlyTheNamedRange() throws IOException {
        damage(older, town(155));

        String plan = run(1, "repair", "--yes").out();

        String[] range = plan.lines()
                .filter(each -> each.contains(" to before "))
                .findFirst()
                .orElseThrow()
                .split("\"");
        Map<String, Integer> expected = new TreeMap<>(original.sales);
        expected.keySet()
                .removeIf(each -> each.compareTo(range[1]) >= 0 && each.compareTo(range[3]) < 0 && !each.endsWith("0"));
        assertThat(recovered()).isEqualTo(expected).hasSizeGreaterThan(220).doesNotContainKey(town(155));
    }

    @Test
    void discardOlder_exposesNoOlderStateOrRemovedObject() throws IOException {
        damage(newer, town(10));

        run(1, "repair", "--json");
        assertThat(files(folder, ".snapshot")).hasSize(3).contains(older, newer);
        assertThat(run(1, "repair", "--yes", "--discard-older").out()).contains("may be outdated", town(10));
        assertThat(survivors()).hasSizeGreaterThan(220).doesNotContainKeys(town(10), town(11));
        assertThat(files(folder, ".damaged")).hasSize(3);
    }

    @Test
    void truncatedPack_keepsItsIntactBlocks() throws IOException {
        Files.write(older, Arrays.copyOf(Files.readAllBytes(older), (int) Files.size(older) * 3 / 4));
        damage(older, town(55));

        assertThat(run(1, "repair", "--yes").out()).contains(" to before ", "to the last key");
        assertThat(survivors()).containsKeys(town(2), town(155), town(290)).doesNotContainKeys(town(55), town(295));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void missingPack_isReported_andItsRepairExposesNoOlderState(boolean isNewer) throws IOException {
        Path missing = isNewer ? newer : older;
        Files.delete(missing);

        assertThat(run(1, "verify").out()).contains("MISSING  " + missing.getFileName());
        assertThat(Shelf.run("export", folder).err()).contains("missing or unreadable");
        assertThat(run(1, "repair", "--yes", "--discard-older").out()).contains("from the first key to the last key");
        Map<String, Integer> left = survivors();
        assertThat(left).containsKey(town(PackedStore.SHOPS));
        assertThat(left.containsKey(town(10))).isEqualTo(!isNewer);
    }

    @Test
    void damagedBlockOfTheNewerPack_keepsOlderStates_butNoRemovedObject() throws IOException {
        damage(newer, town(290));

        assertThat(run(1, "repair", "--yes").out()).contains("and is kept unless");
        assertThat(recovered())
                .containsEntry(town(290), 1)
                .containsEntry(town(10), 2)
                .doesNotContainKey(town(291));
    }

    @Test
    void recordsAfterTheDamage_stayInEffect() throws IOException {
        PackedStore.run(folder, Shelf.SETTINGS, () -> {
            new Shop(town(5)).sell("saffron", 1);
            PackedStore.fillSegment();
            new Shop(town(6)).sell("tea", 1);
            Checkpoints.remove(Shop.class, town(7));
        });
        damage(files(folder, ".log").get(0), "saffron");

        assertThat(run(1, "repair", "--yes").out()).contains("is unreadable");
        assertThat(recovered())
                .containsEntry(town(6), 2)
                .doesNotContainKey(town(7))
                .hasSize(original.sales.size() - 1);
    }

    @Test
    void encryptedPack_isSalvagedOnlyWithItsKeys(@TempDir Path above) throws IOException {
        folder = above.resolve("store");
        Path keys = Files.writeString(Files.createTempFile(above, "keys", ""), "one = " + "A".repeat(43) + "=\n");
        FolderStoreSettings settings = new FolderStoreSettings(Shelf.SETTINGS.log(), KeyRing.ofFile(keys), true);
        PackedStore encrypted = new PackedStore(folder, settings);
        Path pack = files(folder, ".snapshot").get(0);
        damage(pack, Files.size(pack) / 2);

        assertThat(Shelf.run("repair", folder, "--yes").err()).contains("Nothing was changed", "--key-file");
        run(1, "repair", "--yes", "--key-file", keys);
        Map<String, Integer> left = PackedStore.recover(folder, settings);
        assertThat(left).hasSizeBetween(220, encrypted.sales.size() - 1);
        assertThat(encrypted.sales).containsAllEntriesOf(left);
    }

    @Test
    void damageAtAnyOffset_neverYieldsAWrongState(@TempDir Path above) throws IOException {
        for (Path pack : List.of(older, newer)) {
            long end = Boolean.getBoolean("reknit.slow") ? Files.size(pack) : 100;
            for (long offset = 20; offset < end; offset += Math.max(48, Math.min(offset, end - offset) / 3)) {
                folder = Files.createTempDirectory(above, "at" + offset + "-");
                original.copyTo(folder);
                damage(folder.resolve(pack.getFileName()), offset);

                assertThat(Shelf.run("repair", folder, "--yes", "--discard-older")
                                .code())
                        .isIn(0, 1);
                assertThat(survivors()).containsKey(town(PackedStore.SHOPS));
            }
        }
    }
}
