package dev.reknit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The shipped jar, on a folder and on a running application. */
@Timeout(240)
class JarIT {

    @TempDir
    Path folder;

    private static Shelf.Said reknit(Object... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("-jar", System.getProperty("reknit.jar")));
        for (Object each : arguments) {
            command.add(each.toString());
        }
        Path err = Path.of(System.getProperty("java.io.tmpdir"), "reknit-it-" + System.nanoTime());
        ProcessBuilder builder = ChildJvm.java().command(command).redirectError(err.toFile());
        builder.environment().put("LC_ALL", "C"); // The usual locale of cron and many containers.
        Process process = builder.start();
        process.getOutputStream().close();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int code = process.waitFor();
        String told = Files.readString(err);
        Files.delete(err);
        return new Shelf.Said(code, Shelf.timeless(out), Shelf.timeless(told));
    }

    @Test
    void nonAsciiLetters_areUtf8InEveryLocale() throws Exception {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        try (Environment.Binding ignored = environment.bind()) {
            Stores.of(environment).bind("default", FolderStore.open(folder, Shelf.SETTINGS));
            OrderBook book = new OrderBook("\u00d6sterreich");
            book.place(1, "\u8336", 2);
            Checkpoints.checkpoint(book);
        } finally {
            Stores.of(environment).close();
        }

        assertThat(reknit("export", folder).out()).contains("\u00d6sterreich", "\u8336");
        assertThat(reknit("list", folder, "--json").out()).contains("\u00d6sterreich");
        assertThat(reknit("show", folder)).isEqualTo(Shelf.run("show", folder));
    }

    @Test
    void jar_runsStandaloneAndPrintsNothingElse() throws Exception {
        Shelf.fill(folder);
        assertThat(reknit("list", folder)).isEqualTo(Shelf.run("list", folder));
        assertThat(reknit("verify", folder)).isEqualTo(Shelf.run("verify", folder));
        assertThat(reknit("show", folder, "OrderBook", "main", "--json"))
                .isEqualTo(Shelf.run("show", folder, "OrderBook", "main", "--json"));
        assertThat(reknit("list", folder.resolve("none")).code()).isEqualTo(3);
        assertThat(reknit("--version").out()).matches("reknit \\d.*\n");
        assertThat(reknit().code()).isEqualTo(2);
    }

    @Test
    void runningApplication_reportsItsStatusAndWritesCheckpoints() throws Exception {
        Process program = ChildJvm.java()
                .main(Running.class, folder)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader output = program.inputReader(StandardCharsets.UTF_8)) {
            assertThat(output.readLine()).isEqualTo("ready");
            long pid = program.pid();
            awaitBean(pid);
            JsonNode before = json(reknit("status", pid, "--json"));
            String object = "com.acme.OrderBook \"main\"";
            assertThat(before.at("/stores/default/objects").has(object)).isTrue();
            assertThat(before.at("/stores/default/checkpoints").asInt()).isZero();
            assertThat(reknit("status", pid).out()).startsWith("Store default in " + folder);
            assertThat(reknit("checkpoint", pid).out()).isEqualTo("Store default: 1 object safe\n");
            assertThat(json(reknit("status", pid, "--json"))
                            .at("/stores/default/checkpoints")
                            .asInt())
                    .isEqualTo(1);
            assertThat(reknit("checkpoint", pid, object).code()).isZero();
            assertThat(reknit("checkpoint", pid, "nothing").err()).contains("has no live object nothing.");
            assertThat(reknit("compact", pid).out()).startsWith("Store default: compacted");
            assertThat(reknit("show", folder).out()).contains("volume = 100");
            assertThat(reknit("repair", folder, "--yes").err()).contains("is open already, by process " + pid);
        } finally {
            program.getOutputStream().close();
            program.waitFor();
        }
    }

    @Test
    void applicationWithoutAStore_reportsItsStatus() throws Exception {
        Process program = ChildJvm.java()
                .main(Calling.class)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader output = program.inputReader(StandardCharsets.UTF_8)) {
            assertThat(output.readLine()).isEqualTo("ready");
            long pid = program.pid();
            awaitBean(pid);
            assertThat(reknit("status", pid).out())
                    .containsPattern("Calling\\.prices +Retry, CircuitBreaker, Bulkhead")
                    .containsPattern("Calling\\.prices +CLOSED");
            assertThat(json(reknit("status", pid, "--json"))
                            .at("/program/breakers/0/state")
                            .asString())
                    .isEqualTo("CLOSED");
            assertThat(reknit("checkpoint", pid).err()).contains("has no store of durable objects open");
        } finally {
            program.getOutputStream().close();
            program.waitFor();
        }
    }

    /**
     * An application registers its bean shortly after its start. Each query starts a JVM, so the retries wait long
     * enough.
     */
    private static void awaitBean(long pid) throws Exception {
        for (int i = 0; i < 50 && reknit("status", pid).code() == 3; i++) {
            assertThat(ProcessHandle.of(pid)).isPresent();
        }
    }

    private static JsonNode json(Shelf.Said said) throws IOException {
        assertThat(said.code()).as(said.err()).isZero();
        return new ObjectMapper().readTree(said.out());
    }
}
