package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Backups;
import dev.reknit.runtime.durable.Outbox;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A service in a folder store outlasts a full disk and a lack of file descriptors, without a restart. */
@Tag("integration")
@EnabledOnOs(OS.LINUX)
@Timeout(600)
class ShortageTest {
    private static final long SEED = Long.getLong("reknit.seed", 1);
    private static final String MOUNT = "mount -t tmpfs -o size=8m small disk";

    @TempDir
    Path folder;

    @Test
    void diskThatFillsAndFrees_losesNoCall() throws Exception {
        Files.createDirectory(folder.resolve("disk"));
        assumeTrue(start(List.of("unshare", "-rm", "sh", "-c", MOUNT)).waitFor() == 0, "needs mount namespaces");
        assertOutlasts("disk", List.of("unshare", "-rm", "sh", "-c", MOUNT + " && \"$@\" && \"$@\"", "sh"));
    }

    @Test
    void lackOfDescriptors_losesNoCall() throws Exception {
        assertOutlasts("descriptors", List.of("sh", "-c", "ulimit -n 512 && \"$@\" && \"$@\"", "sh"));
    }

    /** The launcher runs the service, which ends by a kill, and then runs it again to check the store. */
    private void assertOutlasts(String shortage, List<String> launcher) throws Exception {
        List<String> command = new ArrayList<>(launcher);
        command.addAll(ChildJvm.java()
                .options(
                        "-Dreknit.store.default.folder=disk/store",
                        "-Dreknit.store.default.segmentBytes=65536",
                        "-Dreknit.store.default.backup.to=backups")
                .main(Service.class, shortage, SEED)
                .command());
        Process process = start(command);
        try {
            boolean hasEnded = process.waitFor(5, TimeUnit.MINUTES);
            assertThat(Files.readString(folder.resolve("output"))).contains("served without a restart", "all there");
            assertThat(hasEnded).isTrue();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private Process start(List<String> command) throws IOException {
        return new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("output").toFile())
                .start();
    }

    @Checkpointed(recoverFinals = true)
    static final class Ledger {
        private static final Set<Integer> DELIVERED = ConcurrentHashMap.newKeySet();

        private final Outbox<Integer> outbox = new Outbox<>(DELIVERED::add);
        private final Set<Integer> numbers = new HashSet<>();
        private String text = "";

        @Journaled
        void add(int number) {
            numbers.add(number);
            text = number + "x".repeat(2_000);
            outbox.add(number);
        }
    }

    static final class Service {
        private static final Path ACKNOWLEDGED = Path.of("acknowledged");

        private final Ledger ledger = new Ledger();
        private final List<Integer> acknowledged = new ArrayList<>();
        private final List<WorkflowRun> runs = new ArrayList<>();
        private int next;

        @Workflow
        void ship(@Key int number) {
            pack(number);
            pack(number);
        }

        @Step
        String pack(int number) {
            return "parcel " + number;
        }

        public static void main(String[] arguments) throws Exception {
            try {
                Service service = new Service();
                if (Files.exists(ACKNOWLEDGED)) {
                    assertThat(service.ledger.numbers)
                            .containsAll(Files.readAllLines(ACKNOWLEDGED).stream()
                                    .map(Integer::valueOf)
                                    .toList());
                    System.out.println("all there");
                } else {
                    Workflows.Serving _ = Workflows.serve(service);
                    service.serve(arguments[0].equals("disk"), new Random(Long.parseLong(arguments[1])));
                    System.out.println("served without a restart");
                }
            } catch (Throwable failure) {
                failure.printStackTrace();
            } finally {
                Runtime.getRuntime().halt(0);
            }
        }

        private void serve(boolean fillsDisk, Random random) throws Exception {
            Store store = Stores.of(Environment.current()).named(Stores.DEFAULT);
            // Loads the classes, which need descriptors in a folder of the class path, though not in an open jar.
            loadClassesOfFolders();
            for (int round = 0; round < 6; round++) {
                for (int calls = 1 + random.nextInt(60); calls > 0; calls--) {
                    call();
                }
                List<AutoCloseable> taken = new ArrayList<>();
                try {
                    // The store frees some resources itself, which others take at once.
                    assertThatThrownBy(() -> IntStream.range(0, 500).forEach(_ -> {
                                taken.add(fillsDisk ? fillDisk() : takeDescriptors());
                                call();
                            }))
                            .hasStackTraceContaining(fillsDisk ? "No space left" : "Too many open files");
                } finally {
                    for (AutoCloseable each : taken) {
                        each.close();
                    }
                }
                while (store.outage() != null) {
                    Thread.yield();
                }
            }
            call();
            while (!Ledger.DELIVERED.containsAll(acknowledged)
                    || !runs.stream().allMatch(each -> each.state() == RunState.DONE)) {
                Thread.yield();
            }
            Backups.now();
            Files.write(ACKNOWLEDGED, acknowledged.stream().map(String::valueOf).toList());
        }

        private static void loadClassesOfFolders() throws IOException {
            for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
                Path root = Path.of(entry);
                try (Stream<Path> files = entry.endsWith("/classes") ? Files.walk(root) : Stream.empty()) {
                    files.map(each -> root.relativize(each).toString().replace('/', '.'))
                            .filter(each -> each.endsWith(".class"))
                            .forEach(each -> load(each.replaceFirst("\\.class$", "")));
                }
            }
        }

        private static void load(String name) {
            try {
                Class.forName(name, false, Service.class.getClassLoader());
            } catch (ClassNotFoundException | LinkageError optional) {
                // It needs a library that the service does not use.
            }
        }

        private void call() {
            int number = next++;
            ledger.add(number);
            acknowledged.add(number);
            if (number % 5 == 0) {
                runs.add(Workflows.start(() -> ship(number)));
            }
        }

        private static AutoCloseable fillDisk() {
            Path ballast = Path.of("disk/ballast");
            assertThatThrownBy(() -> {
                        while (true) {
                            Files.write(
                                    ballast, new byte[1 << 16], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
                        }
                    })
                    .hasMessageContaining("No space left");
            return () -> Files.deleteIfExists(ballast);
        }

        private static AutoCloseable takeDescriptors() {
            List<FileChannel> taken = new ArrayList<>();
            assertThatThrownBy(() -> {
                        while (true) {
                            taken.add(FileChannel.open(Path.of("/dev/null")));
                        }
                    })
                    .hasMessageContaining("Too many open files");
            return () -> {
                for (FileChannel each : taken) {
                    each.close();
                }
            };
        }
    }
}
