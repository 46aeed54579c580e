package dev.reknit.cli.command;

import static dev.reknit.cli.PackedStore.town;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.ConfiguredStore;
import dev.reknit.cli.PackedStore;
import dev.reknit.cli.Shelf;
import dev.reknit.cli.ShippedShops;
import dev.reknit.cli.ShippedShops.Moment;
import dev.reknit.cli.Shops;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@code Checkpoints.delete} also erases an object at the site, the target of log shipping. A restore to an earlier
 * moment that needs the erased records reports that, and exits with code 1.
 */
@Tag("integration")
@Timeout(300)
class ErasureAndCopiesTest {
    @TempDir
    Path root;

    private static boolean contains(Path site, String text) throws IOException {
        try (Stream<Path> files = Files.walk(site)) {
            for (Path each : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(each, StandardCharsets.ISO_8859_1).contains(text)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static void move(Path from, Path to) {
        try {
            Files.move(from, to);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void erasureDuringAnOutage_reachesTheSiteAfterARestart_once() throws IOException {
        Shops shops = new Shops();
        Path site = Files.createDirectory(root.resolve("site"));
        Path unmounted = root.resolve("unmounted");
        ConfiguredStore store = ConfiguredStore.in(root.resolve("store")).with("ship.to", site);
        store.run(() -> shops.sell(1, 2));
        move(site, unmounted);
        store.run(() -> shops.delete(1));
        move(unmounted, site);
        assertThat(contains(site, town(1))).isTrue();

        store.run(() -> shops.sell(2));

        assertThat(contains(site, town(1))).isFalse();
        store.run(() -> shops.sell(2));
        assertThat(PackedStore.json(Shelf.run("generations", site, "--json"))
                        .get(0)
                        .get("generations"))
                .hasSizeGreaterThan(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void momentWhoseRecordsWereErased_isReportedByEveryRestore(boolean isInABackup) throws IOException {
        ShippedShops service = new ShippedShops(root);
        service.serve(() -> service.shops.sell(isInABackup ? 2 : 1));
        List<Moment> moments = new ArrayList<>();
        service.serve(() -> {
            for (int i = 0; i < 2; i++) {
                service.shops.sell(2, 3);
                moments.add(service.mark());
            }
            service.shops.sell(3);
            service.shops.delete(2);
        });
        assertThat(restore(service, 1, moments.get(1), "--to", service.folder, "--replace"))
                .contains("erased its records");
        service.expect(service.load());
        service.serve(() -> {
            service.shops.sell(3);
            moments.add(service.mark());
            service.shops.sell(3);
            Shops.backUp();
        });

        // The restored journal ends before the record of the erasure.
        assertThat(restore(service, 1, moments.get(0), "--verify")).contains("erased its records");
        assertThat(restore(service, 1, moments.get(1), "--verify")).contains("erased its records");
        restore(service, 0, moments.get(2), "--to", service.folder, "--replace");
        assertThat(service.load()).isEqualTo(moments.get(2).sales());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletionWithoutACallBeforeIt_isNoPartOfAnEarlierMoment(boolean isInABackup) throws IOException {
        ShippedShops service = new ShippedShops(root);
        service.serve(() -> {
            service.shops.sell(isInABackup ? 2 : 1);
            Shops.compact();
            Shops.backUp();
        });
        List<Moment> moments = new ArrayList<>();
        service.serve(() -> {
            service.shops.sell(isInABackup ? 3 : 2);
            moments.add(service.mark());
            service.shops.delete(2);
            moments.add(service.mark());
            service.shops.sell(3);
            Shops.backUp();
        });
        Path before = service.newFolder();
        Path after = service.newFolder();

        assertThat(restore(service, 1, moments.get(0), "--to", before)).contains("erased its records");
        restore(service, 0, moments.get(1), "--to", after);

        // Without a backup of the object, its records are gone.
        assertThat(ShippedShops.salesIn(before, service.keys))
                .isEqualTo(moments.get(isInABackup ? 0 : 1).sales());
        assertThat(ShippedShops.salesIn(after, service.keys))
                .isEqualTo(moments.get(1).sales());
    }

    @Test
    void oneObject_isReportedOnlyIfItsOwnRecordsWereErased() throws IOException {
        ShippedShops service = new ShippedShops(root);
        service.serve(() -> {
            service.shops.sell(2, 3);
            Shops.compact();
        });
        List<Moment> moments = new ArrayList<>();
        service.serve(() -> {
            service.shops.sell(2, 3);
            moments.add(service.mark());
            service.shops.sell(3);
            service.shops.delete(2);
            Shops.backUp();
        });

        restore(service, 0, moments.get(0), "Shop", town(3), "--verify");
        assertThat(restore(service, 1, moments.get(0), "Shop", town(2), "--verify"))
                .contains("erased its records");
    }

    private static String restore(ShippedShops service, int code, Moment moment, Object... options) {
        return service.reknit(
                code,
                Stream.concat(Stream.of("restore", service.backups, "--at", moment.time()), Stream.of(options))
                        .toArray());
    }
}
