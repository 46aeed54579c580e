package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.Durability;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.crash.Fault;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.ReadOnlyFileSystemException;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Named stores, and the effects of a store's failure on its users. */
@ReknitTest
@Timeout(60)
class StoresTest {
    @TempDir
    Path temporary;

    private Environment environment;
    private Stores stores;

    @BeforeEach
    void takeTheStores(Environment given) {
        environment = given;
        stores = Stores.of(given);
    }

    @AfterEach
    void closeTheStores() {
        stores.close();
    }

    private void configure(String... keysAndValues) {
        for (int i = 0; i < keysAndValues.length; i += 2) {
            environment.configuration().set("reknit.store." + keysAndValues[i], keysAndValues[i + 1]);
        }
    }

    private static long append(Store store) {
        return store.append(1, buffer -> buffer.putLong(7), Durability.SYNC);
    }

    private static List<Long> positions(Store store) {
        List<Long> positions = new ArrayList<>();
        store.read(store.first(), (position, type, data) -> positions.add(position));
        return positions;
    }

    @ParameterizedTest
    @CsvSource({
        "folder, '', empty",
        "folder, ${DATA}/store, variable",
        "backup.to, s3//bucket/shop, mistyped URL",
        "ship.to, ann@nas:/shop, sftp://",
        "ship.to, gs://bucket, gs:",
        "ship.quorum, 'a,$B,c', variable",
        "encryption, file:%KEYS%, variable"
    })
    void badLocation_isRejectedBeforeAnythingIsCreated(String word, String value, String cause) {
        configure("orders.folder", temporary.resolve("orders").toString(), "orders." + word, value);

        assertThatThrownBy(() -> stores.named("orders"))
                .hasMessageContainingAll("reknit.store.orders." + word, cause)
                .hasMessageNotContaining("hush");
        assertThat(temporary).isEmptyDirectory();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "A path cannot contain a colon")
    void pathMadeFromAUrl_isRejectedByTheApi() {
        assertThatThrownBy(() -> DiskFolder.open(temporary.resolve("s3://bucket")))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(temporary).isEmptyDirectory();
    }

    @Test
    void store_isOpenedAsConfiguredAndCachedUntilClosed() throws Exception {
        Path keys = Files.writeString(temporary.resolve("keys"), "k1 = " + "A".repeat(43) + "=");
        assumeTrue(Files.getFileStore(keys).supportsFileAttributeView("posix"));
        Files.setPosixFilePermissions(keys, PosixFilePermissions.fromString("rw-------"));
        configure(
                "orders.folder", temporary.resolve("orders").toString(),
                "orders.encryption", "file:" + keys,
                "orders.compression", "on",
                "orders.segmentBytes", "65536",
                "orders.groupDelay", "2ms");
        Store store = stores.named("orders");
        append(store);
        assertThat(store).hasToString(temporary.resolve("orders").toRealPath().toString());
        assertThat(store.maxRecordBytes()).isEqualTo(65_536 - 128 - 24 - 28);
        assertThat(stores.named("orders")).isSameAs(store);
        assertThat(stores.open()).containsOnlyKeys("orders");
        stores.close();
        assertThatThrownBy(() -> append(store)).hasMessageEndingWith(" is closed.");
        assertThat(positions(stores.named("orders"))).containsExactly(1L);
    }

    /** As in a shaded jar. */
    private static final class WithoutServiceFiles extends URLClassLoader {
        WithoutServiceFiles(List<Path> classes) throws IOException {
            super(
                    classes.stream().map(WithoutServiceFiles::url).toArray(URL[]::new),
                    ClassLoader.getPlatformClassLoader());
        }

        private static URL url(Path path) {
            try {
                return path.toUri().toURL();
            } catch (MalformedURLException impossible) {
                throw new IllegalStateException(impossible);
            }
        }

        @Override
        public Enumeration<URL> findResources(String name) throws IOException {
            return name.startsWith("META-INF/services/") ? Collections.emptyEnumeration() : super.findResources(name);
        }
    }

    /** Opens a store in a folder, appends to it, and prints its location. */
    public static final class Opening implements UnaryOperator<String> {
        @Override
        public String apply(String folder) {
            Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
            environment.configuration().set("reknit.store.default.folder", folder);
            try (Stores stores = Stores.of(environment)) {
                return append(stores.named("default")) + " " + stores.named("default");
            }
        }
    }

    @Test
    @SuppressWarnings("unchecked")
    void runtimeWithoutItsServiceFiles_supportsFolderStores() throws Exception {
        List<Path> classes = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .toList();
        Path folder = Files.createDirectory(temporary.resolve("store")).toRealPath();
        try (WithoutServiceFiles loader = new WithoutServiceFiles(classes)) {
            UnaryOperator<String> opening = (UnaryOperator<String>)
                    loader.loadClass(Opening.class.getName()).getConstructor().newInstance();
            assertThat(opening.apply(folder.toString())).isEqualTo("1 " + folder);
        }
    }

    @Test
    void tasks_finishBeforeTheStoresAreClosed() {
        stores.bind("default", FolderStore.open(new SimulatedDisk().open(), FolderStoreSettings.DEFAULTS));
        List<Long> appended = new ArrayList<>();
        stores.beforeClosing(() -> {
            throw new IllegalStateException("does not keep the next one from being done");
        });
        stores.beforeClosing(() -> appended.add(append(stores.named("default"))));
        stores.close();
        assertThat(appended).containsExactly(1L);
    }

    @Test
    void invalidSettings_areRejectedWithTheirSource() {
        configure("a.folder", temporary.toString(), "a.compression", "perhaps");
        assertThatThrownBy(() -> stores.named("a"))
                .hasMessage("reknit.store.a.compression = \"perhaps\" (set by the program): allowed: true or false");
        configure("b.type", "floppy");
        assertThatThrownBy(() -> stores.named("b"))
                .hasMessage("reknit.store.b.type = \"floppy\" (set by the program): allowed: folder, standby");
        configure("c.encryption", "rot13");
        assertThatThrownBy(() -> stores.named("c"))
                .hasMessageStartingWith(
                        "reknit.store.c.encryption = \"***\" (set by the program): allowed: none, file:");
        configure("d.onFailure", "panic");
        assertThatThrownBy(() -> stores.named("d")).hasMessageEndingWith("allowed: FAIL, MEMORY");
        assertThatThrownBy(() -> configure("folder", "here"))
                .hasMessageEndingWith(
                        "not a key of a store; allowed: reknit.store.<name>.<setting>, such as reknit.store.default.folder");
    }

    @Test
    void misspeltSetting_isRejectedWithTheClosestMatch() {
        configure("a.encrypton", "hush", "a.folder", temporary.resolve("a").toString());

        assertThatThrownBy(() -> stores.named("a"))
                .hasMessageContainingAll("reknit.store.a.encrypton", "set by the program", "reknit.store.a.encryption")
                .hasMessageNotContaining("hush");
        assertThat(temporary).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({
        "backup.every=1h, without reknit.store.a.backup.to",
        "ship.maxLoss=0s, without reknit.store.a.ship.to",
        "backup.to=nowhere backup.every=hourly, backup.every",
        "backup.to=nowhere backup.every=60, has no unit",
        "backup.to=nowhere backup.keep=7, backup.keep",
        "ship.to=nowhere ship.every=0s, ship.every",
        "cacheIdle=long, cacheIdle"
    })
    void settingWithoutEffectOrMalformed_isRejectedBeforeAnythingIsCreated(String settings, String cause) {
        configure("a.folder", temporary.resolve("a").toString());
        for (String each : settings.split(" ", -1)) {
            String[] parts = each.split("=", 2);
            configure("a." + parts[0], parts[1].replace("nowhere", temporary.resolve("copies") + ""));
        }

        assertThatThrownBy(() -> stores.named("a")).hasMessageContaining(cause);
        assertThat(temporary).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({".backup, ''", ".backup, damaged", ".backup.done, ''"})
    void newStore_isNotCreatedBesideADamagedBackup(String suffix, String content) throws IOException {
        Path repository = Files.createDirectory(temporary.resolve("copies"));
        Path manifest = Files.writeString(repository.resolve("00000000000000000001" + suffix), content);
        configure("a.folder", temporary.resolve("a").toString(), "a.backup.to", repository.toString());

        assertThatThrownBy(() -> stores.named("a")).hasMessageContainingAll("former store", "[1]", "reknit forget");
        assertThat(temporary.resolve("a")).doesNotExist();

        Files.delete(manifest);
        assertThat(append(stores.named("a"))).isPositive();
    }

    @Test
    void emptyTargetsAndOtherStores_doNotKeepAStoreFromOpening() {
        configure("shard1.backup.to", "", "shard1.backup.every", "1h", "shard1.ship.to", "", "shard1.ship.every", "1s");
        configure("shard2.encryption", "file:keys", "archive.type", "jdbc", "archive.url", "jdbc:h2:mem:");

        assertThat(append(stores.named("shard1"))).isPositive();
    }

    @Test
    void mistakeBesideDataInTheDefaultFolder_namesThatFolder() throws IOException {
        String name = "misspelt-" + ProcessHandle.current().pid();
        Path folder = Path.of("reknit-store-" + name).toAbsolutePath();
        FolderStore.open(DiskFolder.open(folder), FolderStoreSettings.DEFAULTS).close();
        try {
            configure(name + ".foldr", temporary.toString());

            assertThatThrownBy(() -> stores.named(name)).hasMessageContainingAll(folder.toString(), "reknit copy");
        } finally {
            for (String each : new ReadOnlyFolder(folder).list()) {
                Files.delete(folder.resolve(each));
            }
            Files.deleteIfExists(folder.resolve("lock"));
            Files.delete(folder);
        }
    }

    @Test
    @Tag("integration")
    void secondProcess_isRejectedEvenIfObjectsMayContinueInMemory() throws Exception {
        Process holder = ChildJvm.java()
                .main(LockHolder.class, temporary)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader output = holder.inputReader(StandardCharsets.UTF_8)) {
            assertThat(output.readLine()).startsWith("open ");
            configure("a.folder", temporary.toString(), "a.onFailure", "MEMORY");
            assertThatThrownBy(() -> stores.named("a"))
                    .isInstanceOf(StoreLockedException.class)
                    .hasMessageContaining("is open already, by process " + holder.pid());
        } finally {
            holder.destroyForcibly().waitFor();
        }
        stores.named("a");
    }

    @Test
    void fullDisk_failsCallsAndKeepsAcknowledgedChanges(RecordedEvents events) throws Exception {
        SimulatedDisk disk = new SimulatedDisk();
        stores.bind("default", FolderStore.open(disk.open(), FolderStoreSettings.DEFAULTS));
        Store store = stores.named("default");
        append(store);
        disk.failAt(disk.operations() + 1, Fault.ENOSPC);
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> append(store))
                    .isInstanceOf(StoreFailedException.class)
                    .hasMessageContaining(
                            "failed: No space left on device. Free some space there. Records up to position 1 are"
                                    + " durable; the write is not retried.");
        }
        assertThat(store.failure()).isNotNull();
        assertThat(events.only(StoreEvent.Ended.class)).satisfies(ended -> {
            assertThat(ended.inMemory()).isFalse();
            assertThat(ended.store()).isEqualTo("default");
        });
        assertThat(positions(store)).containsExactly(1L);
    }

    @Test
    void fullDisk_letsObjectsContinueInMemoryIfConfigured(RecordedEvents events) throws Exception {
        configure("default.onFailure", "memory");
        SimulatedDisk disk = new SimulatedDisk();
        stores.bind("default", FolderStore.open(disk.open(), FolderStoreSettings.DEFAULTS));
        Store store = stores.named("default");
        append(store);
        disk.failAt(disk.operations() + 1, Fault.ENOSPC);
        long before = append(store);
        long after = append(store);
        assertThat(after).isGreaterThan(before).isGreaterThan(1);
        store.awaitDurable(after);
        assertThat(store.durable()).isEqualTo(1);
        assertThat(store.failure()).hasMessageContaining("No space left on device");
        assertThatThrownBy(() -> store.writeSnapshot(after, output -> {})).isInstanceOf(StoreFailedException.class);
        assertThat(events.only(StoreEvent.Ended.class).inMemory()).isTrue();
        stores.close();
        disk.crash(0);
        stores.bind("default", FolderStore.open(disk.open(), FolderStoreSettings.DEFAULTS));
        assertThat(positions(stores.named("default"))).containsExactly(1L);
    }

    @Test
    void storeThatCannotBeCreated_isRejectedOrContinuesInMemory(RecordedEvents events) throws Exception {
        Path file = Files.createFile(temporary.resolve("file"));
        configure("a.folder", file.resolve("store").toString());
        assertThatThrownBy(() -> stores.named("a"))
                .isInstanceOf(StoreException.class)
                .hasMessageStartingWith("Cannot open the store in " + file.resolve("store") + ": ");
        configure("a.onFailure", "MEMORY");
        Store store = stores.named("a");
        append(store);
        assertThat(events.only(StoreEvent.Ended.class).failure())
                .hasMessageStartingWith("Cannot open the store in " + file.resolve("store") + ": ")
                .hasMessageEndingWith(" It is opened read-only, without repair.");
        assertThat(store.snapshots()).isEmpty();
        assertThat(positions(store)).isEmpty();
    }

    @Test
    void readOnlyStore_isReadAndContinuesInMemory(RecordedEvents events) throws Exception {
        Path folder = temporary.resolve("store");
        configure("a.folder", folder.toString(), "a.onFailure", "MEMORY");
        append(stores.named("a"));
        stores.named("a").writeSnapshot(1, output -> output.add(1, buffer -> buffer.putLong(42)));
        stores.close();
        StoreView view = StoreView.of(
                new ReadOnlyFolder(folder), StoreEncryption.NONE, new StoreException("Read-only file system.", null));
        Map<Path, byte[]> before = contents(folder);
        stores.bind("a", view);
        Store store = stores.named("a");
        assertThat(positions(store)).containsExactly(1L);
        List<Long> read = new ArrayList<>();
        store.readSnapshot(store.snapshots().get(0), (number, type, data) -> read.add(data.getLong()));
        assertThat(read).containsExactly(42L);
        append(store);
        assertThat(store.durable()).isGreaterThanOrEqualTo(1);
        assertThat(contents(folder)).usingRecursiveComparison().isEqualTo(before);
        assertThat(store.failure()).hasMessage("Read-only file system. It is opened read-only, without repair.");
    }

    private static Map<Path, byte[]> contents(Path folder) throws Exception {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(each -> !each.endsWith(FolderLock.NAME) && Files.isRegularFile(each))
                    .collect(Collectors.toMap(each -> each, each -> {
                        try {
                            return Arrays.copyOf(Files.readAllBytes(each), 4_096);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    }));
        }
    }

    @Test
    void deletedFolder_failsTheStoreBeforeAnythingIsAcknowledged() throws Exception {
        Path folder = temporary.resolve("store");
        configure("a.folder", folder.toString());
        Store store = stores.named("a");
        append(store);
        try (Stream<Path> files = Files.list(folder)) {
            for (Path each : files.toList()) {
                Files.delete(each);
            }
        }
        Files.delete(folder);
        Files.createDirectory(folder);
        assertThatThrownBy(() -> append(store))
                .isInstanceOf(StoreFailedException.class)
                .hasMessageContaining(
                        "the folder, or the file lock in it, was deleted or moved while the store was open. A file"
                                + " or folder has been deleted");
        assertThatThrownBy(() -> store.writeSnapshot(0, output -> {})).isInstanceOf(StoreException.class);
    }

    @Test
    void eachCauseOfFailure_isReportedWithItsRemedy() {
        Map<Exception, String> advice = Map.of(
                new IOException("No space left on device"), "Free some space there",
                new IOException("Disk quota exceeded"), "Free some space there",
                new IOException("Input/output error"), "The device is failing",
                new ReadOnlyFileSystemException(), "ReadOnlyFileSystemException",
                new FileSystemException("a", null, "Read-only file system"), "Remount the file system",
                new AccessDeniedException("a"), "give the user of this process read and write access",
                new NoSuchFileException("a"), "has been deleted, or the file system is gone");
        advice.forEach((failure, text) -> assertThat(IoErrorAdvice.on(failure)).contains(text));
    }

    @Test
    void failureEvent_namesTheStoreItsLocationAndTheConsequence() {
        Event event = new StoreEvent.Ended("orders", "/data/orders", true, new IOException("gone"));
        List<String> fields = new ArrayList<>();
        event.fields((name, value) -> fields.add(name + "=" + value));
        assertThat(fields)
                .containsExactly(
                        "store=orders",
                        "where=/data/orders",
                        "then=objects continue in memory, and their changes are not saved",
                        "failure=java.io.IOException: gone");
    }
}
