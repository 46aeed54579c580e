package dev.reknit.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.cli.ShippedShops;
import dev.reknit.cli.ShippedShops.Moment;
import dev.reknit.cli.Shops;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.launcher.SlowExcept;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A retained journal fills a real, small file system, which a child JVM has in a mount namespace of its own.
 *
 * <p>The store retains its journal while the backup repository or the site is unavailable. A restart must free that
 * space without losing a call. {@link #main} has the scenario.
 */
@Tag("integration")
@Timeout(300)
class FullDiskTest {
    enum Outage {
        REPOSITORY,
        REPOSITORY_FOR_GOOD,
        SITE
    }

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void restart_freesTheRetainedJournal(Outage outage, @TempDir Path root) throws Exception {
        Path volume = Files.createDirectory(root.resolve("volume"));
        assumeTrue(canMount(volume), "needs unshare, and the right to mount a tmpfs");

        Process child = onVolume(
                volume,
                ChildJvm.java().main(FullDiskTest.class, root, volume, outage).command());

        String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(child.waitFor()).as(output).isZero();
    }

    private static boolean canMount(Path volume) throws InterruptedException {
        try {
            return onVolume(volume, List.of("true")).waitFor() == 0;
        } catch (IOException missing) {
            return false;
        }
    }

    private static Process onVolume(Path volume, List<String> program) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "unshare",
                "--map-root-user",
                "--mount",
                "sh",
                "-c",
                "mount -t tmpfs -o size=1m none \"$0\" && exec \"$@\"",
                volume.toString()));
        command.addAll(program);
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    public static void main(String[] arguments) throws IOException {
        Path root = Path.of(arguments[0]);
        Path volume = Path.of(arguments[1]);
        Outage outage = Outage.valueOf(arguments[2]);
        ShippedShops service = new ShippedShops(root);
        service.folder = volume.resolve("store");
        service.serve(() -> service.shops.sell(1));
        Path lost = outage == Outage.SITE ? service.site : service.backups;
        Path away = Files.move(lost, root.resolve("unmounted"));
        if (outage == Outage.SITE) {
            service.with("backup.every", "0s");
        }

        Moment early = fill(service);
        leaveOneBlock(volume.resolve("log of the application"));
        if (outage != Outage.SITE) {
            assertThatThrownBy(() -> service.serve(Shops::compact)).isInstanceOf(RuntimeException.class);
            assertThat(service.notices).noneMatch(each -> each.contains("JOURNAL_PRUNED_FOR_SPACE"));
        }
        if (outage == Outage.REPOSITORY_FOR_GOOD) {
            service.with("backup.every", "0s");
        } else {
            Files.move(away, lost);
        }

        assertThat(service.load()).isEqualTo(service.shops.sales);
        assertThat(service.notices).anyMatch(each -> each.contains("JOURNAL_PRUNED_FOR_SPACE"));
        service.notices.clear();
        service.serve(() -> {
            service.shops.sell(3);
            Shops.compact();
        });
        service.assertStartsAndShips();
        service.reknit(0, "verify", service.folder);
        if (outage == Outage.REPOSITORY) {
            Path restored = service.newFolder();
            service.reknit(0, "restore", service.backups, "--to", restored, "--at", early.time());
            assertThat(ShippedShops.salesIn(restored, service.keys)).isEqualTo(early.sales());
        }
    }

    /** Writes until the store fails, and returns a moment near the beginning. */
    private static Moment fill(ShippedShops service) {
        List<Moment> moments = new ArrayList<>();
        assertThatThrownBy(() -> service.serve(() -> {
                    for (int i = 0; i < 100; i++) {
                        service.shops.sell(2);
                        moments.add(service.mark());
                        Shops.compact();
                    }
                }))
                .hasStackTraceContaining("No space left on device");
        return moments.get(0);
    }

    /** The lock file needs a block. */
    private static void leaveOneBlock(Path file) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            for (long left = file.toFile().getUsableSpace(); left > 4096; left -= 4096) {
                out.write(new byte[4096]);
            }
        }
    }
}
