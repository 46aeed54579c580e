package dev.reknit.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Durability;
import dev.reknit.cli.OrderBook;
import dev.reknit.cli.Shelf;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.KeyRing;
import dev.reknit.runtime.store.LogSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Commands report damaged and missing files, {@code repair} names what is lost, and an encrypted store needs its keys.
 *
 * <p>{@code Shelf.fill} writes the checkpoints 1, 3 and 6 of the order book "main", and 4 of "spare". The first record
 * of a file begins at byte 128, after the header.
 */
@Timeout(60)
@Tag("integration")
class DamageTest {
    private static final String SEGMENT = "00000000000000000001.log";
    private static final String SNAPSHOT = "00000000000000000003.snapshot";
    private static final String KEY = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";

    @TempDir
    Path above;

    private Path folder;

    @BeforeEach
    void makeAFolder() {
        folder = above.resolve("store");
    }

    private void damage(String name, int at) throws Exception {
        byte[] bytes = Files.readAllBytes(folder.resolve(name));
        bytes[at] ^= 1;
        Files.write(folder.resolve(name), bytes);
    }

    @Test
    void damage_isDetectedReportedAndRepaired() throws Exception {
        Shelf.fill(folder);
        damage(SNAPSHOT, 150);
        damage(SEGMENT, 128 + 30);
        String found = """
                journal from position 1 to 0; 3 checkpoints intact
                DAMAGED  00000000000000000001.log, byte 128: record 1 is not valid, and record 2 at byte 184 shows that it had been fsynced
                DAMAGED  00000000000000000003.snapshot, byte 128: record 1 is not valid
                The store is damaged. Run: reknit repair FOLDER --from TARGET, with its backups or its shipped site. Without --from, the damaged data is lost.
                """;
        Shelf.Said verify = Shelf.run("verify", folder);
        assertThat(verify.code()).isEqualTo(1);
        assertThat(verify.out()
                        .replace(folder.toString(), "FOLDER")
                        .replaceAll("at byte \\d+ shows", "at byte 184 shows"))
                .isEqualTo(found);
        JsonNode json = new ObjectMapper()
                .readTree(Shelf.run("repair", folder, "--json").out());
        assertThat(json.at("/before/damaged").asBoolean()).isTrue();
        assertThat(json.has("after")).as("repaired without being told to").isFalse();
        assertThat(Shelf.run("verify", folder).code()).isEqualTo(1);

        Shelf.Said repair = Shelf.run("repair", folder, "--yes");
        assertThat(repair.code()).isOne();
        assertThat(repair.out())
                .contains("set aside: 00000000000000000003.snapshot.damaged\n")
                .contains("set aside: 00000000000000000001.log.damaged\n")
                .contains("the record at position 1 is unreadable", "Repaired, with the losses above");
        assertThat(Shelf.run("verify", folder).code()).isZero();
        assertThat(Shelf.run("show", folder, "OrderBook", "main").out()).contains("volume = 126");
        assertThat(folder.resolve("00000000000000000003.snapshot.damaged")).exists();
    }

    static Stream<List<Integer>> deletedCheckpoints() {
        return Stream.of(List.of(1), List.of(3), List.of(6), List.of(3, 6), List.of(4), List.of(1, 3, 4, 6));
    }

    @ParameterizedTest
    @MethodSource("deletedCheckpoints")
    void deletedCheckpoints_areReportedUntilARepair(List<Integer> deleted) throws Exception {
        Shelf.fill(folder);
        checkMissing(
                deleted.stream().map(DamageTest::snapshot).toList(),
                deleted.equals(List.of(1)) || deleted.equals(List.of(3)));
    }

    /** Another checkpoint depends on it: file 1 is a full checkpoint, and the following files are increments. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void deletedCheckpointInAChain_isReportedUntilARepair(int deleted) throws Exception {
        fillAsAfterACrash(main -> {
            for (int i = 0; i < 500; i++) {
                main.goRoundInCircles(); // A change that no later increment repeats.
            }
            for (int i = 0; i < 4; i++) {
                Checkpoints.checkpoint(main);
                main.place(i, "rice", 1);
            }
        });
        assertThat(Shelf.run("list", folder).out()).contains(" on 1 ", " on 2 ", " on 3 ");
        checkMissing(List.of(snapshot(deleted)), false);
    }

    private static String snapshot(int number) {
        return String.format("%020d.snapshot", number);
    }

    /** Deletes the files, and checks that {@code verify} reports them until {@code repair} has run. */
    private void checkMissing(List<String> files, boolean isLossless) throws Exception {
        assertThat(Shelf.run("verify", folder).code()).isZero();
        for (String each : files) {
            Files.delete(folder.resolve(each));
        }
        Shelf.Said verify = Shelf.run("verify", folder);
        assertThat(verify.code()).isEqualTo(1);
        assertThat(verify.out().lines().filter(each -> each.startsWith("MISSING")))
                .hasSameSizeAs(files)
                .allSatisfy(line -> assertThat(files).anyMatch(line::contains));
        JsonNode json = new ObjectMapper()
                .readTree(Shelf.run("verify", folder, "--json").out());
        assertThat(json.get("damaged").asBoolean()).isTrue();
        assertThat(json.get("missing").findValuesAsString("file")).containsExactlyInAnyOrderElementsOf(files);
        Shelf.Said repair = Shelf.run("repair", folder, "--yes");
        assertThat(repair.code()).as("%s", repair).isEqualTo(isLossless ? 0 : 1);
        assertThat(Shelf.run("verify", folder).out()).endsWith("Nothing is wrong.\n");
    }

    @Test
    void damagedCheckpoint_isNotReportedAsMissing() throws Exception {
        Shelf.fill(folder);
        damage(SNAPSHOT, 0);
        assertThat(Shelf.run("verify", folder).out())
                .contains("DAMAGED  " + SNAPSHOT)
                .doesNotContain("MISSING");
    }

    @Test
    void completelyLostObject_startsEmptyAfterConfirmation() throws Exception {
        Shelf.fill(folder);
        Files.delete(folder.resolve("00000000000000000004.snapshot"));
        Shelf.Said verify = Shelf.run("verify", folder);
        assertThat(verify.code()).isEqualTo(1);
        assertThat(verify.out()).contains("LOST     com.acme.OrderBook \"spare\" cannot be recovered\n");
        Shelf.Said asked = Shelf.run("repair", folder, "--json");
        assertThat(asked.code()).isEqualTo(1);
        assertThat(new ObjectMapper().readTree(asked.out()).at("/lost/0").asString())
                .isEqualTo("com.acme.OrderBook \"spare\"");
        assertThat(Shelf.run("repair", folder, "--yes").code()).isOne();
        assertThat(new ObjectMapper()
                        .readTree(Shelf.run("repair", folder, "--json").out())
                        .at("/lost"))
                .isEmpty();
    }

    @Test
    void repairOfACheckpoint_doesNotMentionTheLog() throws Exception {
        Shelf.fill(folder);
        damage(SNAPSHOT, 150);
        assertThat(Shelf.run("repair", folder, "--yes").out())
                .contains("- " + SNAPSHOT + " is set aside as ")
                .doesNotContain(SEGMENT);
    }

    @Test
    void list_reportsADamagedLog() throws Exception {
        Shelf.fill(folder);
        damage(SEGMENT, 128 + 60);
        Shelf.Said list = Shelf.run("list", folder);
        assertThat(list.code()).isEqualTo(1);
        assertThat(list.out())
                .endsWith("The journal is damaged after position 1, and not shown from there on. See: reknit verify "
                        + folder + "\n");
        assertThat(Shelf.run("log", folder).code()).isEqualTo(1);
        assertThat(Shelf.run("list", folder, "--json").out()).contains("\"damage\":\"The journal is damaged after");
    }

    @Test
    void deletedLog_isDamage_andRestartsAfterTheCheckpoints() throws Exception {
        Shelf.fill(folder);
        Files.delete(folder.resolve(SEGMENT));
        Shelf.Said verify = Shelf.run("verify", folder);
        assertThat(verify.code()).isEqualTo(1);
        assertThat(verify.out())
                .contains("there is no journal at all, and a checkpoint is at position 16: later calls");
        Shelf.Said repair = Shelf.run("repair", folder, "--yes");
        assertThat(repair.code()).isOne();
        assertThat(repair.out()).contains("any calls and removals after position 16 are lost");
        assertThat(Shelf.run("verify", folder).code()).isZero();
    }

    @Test
    void logThatWasReplacedByAnOlderOne_isDamage() throws Exception {
        Shelf.fill(folder);
        Path older = above.resolve("older");
        try (FolderStore store = FolderStore.open(older, Shelf.SETTINGS)) {
            long unused = store.append(1, to -> to.putLong(0), Durability.SYNC);
        }
        Files.copy(older.resolve(SEGMENT), folder.resolve(SEGMENT), StandardCopyOption.REPLACE_EXISTING);
        Shelf.Said verify = Shelf.run("verify", folder);
        assertThat(verify.code()).isEqualTo(1);
        assertThat(verify.out()).contains("the journal ends at position 2, and a checkpoint is at position 16");
    }

    @Test
    void logWithoutItsBeginning_losesTheObjectsCreatedThere() throws Exception {
        fillSegments();
        Files.delete(folder.resolve(SEGMENT));
        Shelf.Said verify = Shelf.run("verify", folder);
        assertThat(verify.code()).isEqualTo(1);
        assertThat(verify.out()).contains("the journal begins here, and no intact checkpoint covers the earlier calls");
        Shelf.Said repair = Shelf.run("repair", folder, "--yes");
        assertThat(repair.code()).isEqualTo(1);
        assertThat(repair.out()).contains("1 object is lost, and not named");
        assertThat(Shelf.run("verify", folder).code()).isZero();
    }

    @Test
    void repair_reportsWhatObjectsLoseAfterTheDamage() throws Exception {
        fillSegments();
        damage(SEGMENT, offsets(Files.readAllBytes(folder.resolve(SEGMENT))).get(9) + 30);
        assertThat(Shelf.run("repair", folder, "--json").out())
                .containsPattern("OrderBook \\\\\"main\\\\\" loses its calls from position 11 to 46");
        assertThat(Shelf.run("repair", folder, "--yes").out()).contains("- the record at position 10 is unreadable");
        assertThat(Shelf.run("verify", folder).code()).isZero();
    }

    /** Calls 7 to 46 in several segments, without a checkpoint. */
    private void fillSegments() throws Exception {
        fillAsAfterACrash(main -> {
            for (int i = 0; i < 40; i++) {
                main.place(i, "tea", 1);
            }
        });
    }

    private void fillAsAfterACrash(Consumer<OrderBook> work) throws Exception {
        Path live = above.resolve("live");
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        try (Environment.Binding ignored = environment.bind()) {
            LogSettings small = LogSettings.DEFAULTS.withSegmentBytes(2 << 10);
            Stores.of(environment).bind("default", FolderStore.open(live, FolderStoreSettings.DEFAULTS.withLog(small)));
            work.accept(new OrderBook("main"));
            Files.createDirectory(folder);
            try (var files = Files.newDirectoryStream(live, "*.{log,snapshot}")) {
                for (Path each : files) {
                    Files.copy(each, folder.resolve(each.getFileName()));
                }
            }
        } finally {
            Stores.of(environment).close();
        }
    }

    @Test
    void repair_reportsItsChangesToTheLog() throws Exception {
        Shelf.fill(folder);
        try (var snapshots = Files.newDirectoryStream(folder, "*.snapshot")) {
            for (Path each : snapshots) {
                Files.delete(each);
            }
        }
        List<Integer> records = offsets(Files.readAllBytes(folder.resolve(SEGMENT)));
        damage(SEGMENT, records.get(11) + 30);
        String out = Shelf.run("repair", folder, "--yes").out();
        assertThat(out)
                .contains("- " + SEGMENT + " is rewritten with its intact records\n")
                .contains("- " + SEGMENT + " is set aside as " + SEGMENT + ".damaged\n");
        assertThat(Shelf.run("log", folder).out()).contains("item = \"salt\"");
    }

    /** Returns the offsets of the records in a segment. */
    private static List<Integer> offsets(byte[] segment) {
        ByteBuffer bytes = ByteBuffer.wrap(segment);
        List<Integer> offsets = new ArrayList<>();
        for (int at = 128; at < segment.length && bytes.getInt(at) != 0; at += (24 + bytes.getInt(at + 4) + 7) & ~7) {
            offsets.add(at);
        }
        return offsets;
    }

    @Test
    void encryptedStore_isReadWithItsKeysOnly() throws Exception {
        Path keys = Files.writeString(above.resolve("keys"), "2026-11 = " + KEY);
        Assumptions.assumeTrue(Files.getFileStore(keys).supportsFileAttributeView("posix"));
        Files.setPosixFilePermissions(keys, PosixFilePermissions.fromString("rw-------"));
        Shelf.fill(folder, Shelf.SETTINGS.withKeys(KeyRing.ofFile(keys)).withCompression(true));
        Shelf.Said without = Shelf.run("show", folder, "OrderBook", "main");
        assertThat(without.code()).isEqualTo(3);
        assertThat(without.err())
                .contains("The store is encrypted with key '2026-11', and no keys were given")
                .endsWith("--key-file FILE or --key-variable NAME.\n");
        assertThat(Shelf.run("log", folder, "--key-file", keys).out()).contains("place(number = 7, item = \"tea\"");
        assertThat(Shelf.run("show", folder, "OrderBook", "main", "--key-file", keys)
                        .out())
                .contains("volume = 126");
        Shelf.Said incomplete = Shelf.run("verify", folder);
        assertThat(incomplete.code()).isEqualTo(3);
        assertThat(incomplete.out()).contains("The check is incomplete").doesNotContain("Nothing is wrong");
        assertThat(Shelf.run("verify", folder, "--key-file", keys).code()).isZero();
        Path other = Files.writeString(above.resolve("other"), "2026-11 = " + KEY.replace('C', 'D'));
        Files.setPosixFilePermissions(other, PosixFilePermissions.fromString("rw-------"));
        assertThat(Shelf.run("list", folder, "--key-file", other).err())
                .contains("it is encrypted with key '2026-11', and the key of that id in the key file " + other
                        + " is different.");
    }
}
