package dev.reknit.cli.command;

import static dev.reknit.cli.PackedStore.damage;
import static dev.reknit.cli.PackedStore.files;
import static dev.reknit.cli.PackedStore.town;
import static dev.reknit.cli.Shops.fileWith;
import static dev.reknit.cli.Shops.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.ConfiguredStore;
import dev.reknit.cli.OrderBook;
import dev.reknit.cli.PackedStore;
import dev.reknit.cli.Shelf;
import dev.reknit.cli.Shop;
import dev.reknit.cli.Shops;
import dev.reknit.runtime.durable.Checkpoints;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Without a copy, {@code repair} keeps all that is intact, names the losses, and exits with 1 if there are any.
 *
 * <p>A rare item, such as saffron, marks the record or file that a test then damages.
 */
@Timeout(120)
@Tag("integration")
class SalvageTest {
    private final Shops shops = new Shops();

    @TempDir
    Path root;

    private Path folder;

    @BeforeEach
    void name() {
        folder = root.resolve("store");
    }

    private Path segment() throws IOException {
        return files(folder, ".log").get(0);
    }

    @Test
    void newestPackIsLost_olderStatesStay_andRemovedObjectsStayRemoved() throws IOException {
        ConfiguredStore.in(folder).run(() -> {
            shops.sellInAll(200);
            Shops.compact();
            shops.remove(5);
            Shops.compact();
            new Shop(town(7)).sell("saffron", 1);
            shops.remove(6);
            Shops.compact();
            new Shop(town(7)).sell("rice", 1);
        });
        Files.delete(fileWith(folder, ".snapshot", "saffron"));

        assertThat(run(1, "repair", folder, "--yes")).contains("may be outdated", town(7) + "\" loses its changes");

        run(0, "verify", folder);
        assertThat(Shops.in(folder)).isEqualTo(shops.sales).hasSize(198);
    }

    @Test
    void manyLostObjects_areListedUpToALimit() throws IOException {
        ConfiguredStore.in(folder)
                .run(() -> IntStream.range(0, 150).forEach(each -> Checkpoints.checkpoint(new Shop(town(each)))));
        for (Path each : files(folder, ".snapshot")) {
            Files.delete(each);
        }

        assertThat(run(1, "verify", folder).lines().filter(each -> each.startsWith("LOST")))
                .hasSize(101)
                .last()
                .asString()
                .contains("50 more");
        assertThat(run(1, "verify", folder, "--json")).contains(town(0), town(149));
        assertThat(run(1, "repair", folder, "--yes").lines().filter(each -> each.contains(" lost, and start")))
                .hasSize(101)
                .last()
                .asString()
                .contains("50 more");
    }

    @Test
    void damagedPackThatTheJournalStillCovers_losesNothing() throws IOException {
        ConfiguredStore.in(folder).run(() -> {
            shops.sellInAll(30);
            PackedStore.compact();
        });
        damage(fileWith(folder, ".snapshot", town(5)), town(5));

        run(0, "repair", folder, "--yes");

        assertThat(Shops.in(folder)).isEqualTo(shops.sales);
    }

    @Test
    void segmentThatLostOnlyZeros_losesNothing() throws IOException {
        ConfiguredStore.in(folder).run(() -> shops.sellInAll(10));
        Files.write(segment(), Arrays.copyOf(Files.readAllBytes(segment()), 50_000));

        run(0, "repair", folder, "--yes");

        assertThat(Shops.in(folder)).isEqualTo(shops.sales);
    }

    @Test
    void truncatedSegment_keepsTheRecordsBefore() throws IOException {
        ConfiguredStore.in(folder).run(() -> shops.sellInAll(10));
        int offset = Files.readString(segment(), StandardCharsets.ISO_8859_1).indexOf(town(8));
        Files.write(segment(), Arrays.copyOf(Files.readAllBytes(segment()), offset));

        assertThat(run(1, "repair", folder, "--yes")).contains("the end of the journal is missing");

        assertThat(Shops.in(folder)).hasSize(8);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void destroyedSegmentHeader_isRebuiltFromItsNeighbours(boolean isEncrypted) throws IOException {
        Path keys = ConfiguredStore.keys(root, "k1");
        ConfiguredStore store = isEncrypted
                ? ConfiguredStore.in(folder).with("encryption", "file:" + keys)
                : ConfiguredStore.in(folder);
        store.run(() -> {
            shops.sellInAll(10);
            IntStream.range(0, 4).forEach(any -> PackedStore.fillSegment());
        });
        byte[] bytes = Files.readAllBytes(segment());
        Arrays.fill(bytes, 0, 128, (byte) 0);
        Files.write(segment(), bytes);

        run(0, "repair", folder, "--yes", "--key-file", keys);

        store.run(() -> assertThat(PackedStore.load()).isEqualTo(shops.sales));
    }

    @Test
    void lostCommit_rollsBackOnlyItsObjectAndThePartnersOfItsLaterTransactions() throws IOException {
        ConfiguredStore.in(folder).run(() -> {
            shops.sell(1, 2, 3);
            Shop first = new Shop(town(1));
            Shop partner = new Shop(town(2));
            first.sell("saffron", 1);
            first.together(partner, () -> {
                first.sell("tea", -1);
                partner.sell("tea", 1);
            });
            shops.sell(3, 4);
        });
        damage(segment(), "saffron");

        assertThat(run(1, "repair", folder, "--yes"))
                .contains(town(1) + "\" loses", town(2) + "\" loses")
                .doesNotContain(town(3));

        run(0, "verify", folder);
        assertThat(Shops.in(folder)).isEqualTo(shops.sales);
    }

    @Test
    void lostCommand_dropsOnlyTheLaterCommandsOfItsObject() throws IOException {
        Shop.crashAfter(folder, () -> {
            OrderBook broken = new OrderBook("broken");
            OrderBook intact = new OrderBook("intact");
            intact.place(1, "tea", 1);
            broken.place(1, "rice", 1);
            broken.place(2, "saffron", 1);
            broken.place(3, "pepper", 1);
            intact.place(2, "salt", 1);
        });
        damage(segment(), "saffron");

        assertThat(run(1, "repair", folder, "--yes"))
                .contains("\"broken\" loses its calls")
                .doesNotContain("\"intact\"");

        PackedStore.run(
                folder,
                Shelf.SETTINGS,
                () -> Stream.of("broken", "intact").map(OrderBook::new).forEach(Checkpoints::checkpoint));
        assertThat(run(0, "show", folder, "OrderBook", "broken"))
                .contains("rice")
                .doesNotContain("pepper");
        assertThat(run(0, "show", folder, "OrderBook", "intact")).contains("tea", "salt");
    }

    @Test
    void storeOfALaterFormat_isNotTouched() throws IOException {
        ConfiguredStore.in(folder).run(() -> shops.sell(1));
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment())).putInt(8, 99);
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.array(), 0, 124);
        Files.write(segment(), bytes.putInt(124, (int) checksum.getValue()).array());

        assertThat(run(3, "repair", folder, "--yes")).contains("newer Reknit");

        assertThat(segment()).hasBinaryContent(bytes.array());
    }
}
