package dev.reknit.platforms;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.reknit.runtime.store.SharedFiles;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Whole programs, each in its own JVM, in a folder with a space in its name. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PortableProgramsTest {
    private static final String STORE = "-Dreknit.store.default.";

    private Path folder;
    private Programs programs;

    @BeforeEach
    void createFolder(@TempDir Path temporary) throws IOException {
        folder = Files.createDirectory(temporary.resolve("my project"));
        programs = new Programs(folder);
    }

    @AfterEach
    void killPrograms() {
        programs.close();
    }

    @Test
    void fetchOfTheReadme_retries() throws IOException {
        AtomicInteger requests = new AtomicInteger();
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(requests.incrementAndGet() < 3 ? 503 : 200, -1);
            exchange.close();
        });
        server.start();
        try {
            String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/";
            assertThat(programs.nextLine(programs.start(fromReadme("Fetch"), url)))
                    .endsWith(" 200");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void visitsOfTheReadme_countsAcrossRuns() throws Exception {
        for (int run = 1; run <= 2; run++) {
            Process visits = programs.start(fromReadme("Visits"));
            assertThat(programs.nextLine(visits)).isEqualTo("visit " + run);
            assertThat(visits.waitFor()).isZero();
        }
    }

    @Test
    void killedProgram_recoversFromItsStoreAndFromALiveBackup() throws IOException {
        Process first = notes("store");
        programs.ask(first, "a");
        Commands.run("backup", folder.resolve("store"), "--to", folder.resolve("backups"));
        programs.ask(first, "b");
        Programs.kill(first);
        Commands.run("restore", folder.resolve("backups"), "--to", folder.resolve("copy"));

        assertThat(programs.ask(notes("store"), "c")).isEqualTo("abc");
        assertThat(programs.ask(notes("copy"), "c")).isEqualTo("ac");
    }

    @Test
    void deletedObject_leavesNoBytes() throws IOException {
        Process notes = notes("store");
        programs.ask(notes, "confidential");
        assertThat(storeContains("confidential")).isTrue();

        programs.ask(notes, "delete");
        Programs.kill(notes);

        assertThat(storeContains("confidential")).isFalse();
    }

    @Test
    void cluster_replicatesAndReadmitsAKilledMember() throws IOException {
        String members;
        try (ServerSocket one = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            members = "a=" + one.getLocalPort() + ",b=" + other.getLocalPort();
        }
        Process a = member("a", members);
        Process b = member("b", members);
        assertThat(programs.ask(a, "1")).isEqualTo("1");
        assertThat(programs.ask(b, "2")).isEqualTo("12");

        Programs.kill(a);

        assertThat(programs.ask(member("a", members), "3")).isEqualTo("123");
        assertThat(programs.ask(b, "delete")).isEqualTo("deleted");
    }

    @Test
    void hostName_isLookedUpOnce() throws IOException {
        Process lookup = programs.start("--add-opens=java.base/java.net=ALL-UNNAMED", HostLookup.class.getName());

        assertThat(programs.nextLine(lookup)).isEqualTo("same name true, second lookup false");
    }

    /** Clears the JDK's own short-lived cache, which any further lookup fills again. */
    static final class HostLookup {
        public static void main(String[] arguments) throws ReflectiveOperationException {
            String first = SharedFiles.thisHost();
            Field cache = InetAddress.class.getDeclaredField("cachedLocalHost");
            cache.setAccessible(true);
            cache.set(null, null);
            boolean isSame = SharedFiles.thisHost().equals(first);
            System.out.println("same name " + isSame + ", second lookup " + (cache.get(null) != null));
        }
    }

    /** Starts a program that appends each line of input to a durable text and prints that, or deletes it on request. */
    private Process notes(String store) throws IOException {
        return programs.start(STORE + "folder=" + folder.resolve(store), Notes.class.getName());
    }

    private Process member(String name, String members) throws IOException {
        return programs.start(
                STORE + "type=cluster",
                STORE + "members=" + members,
                STORE + "member=" + name,
                STORE + "timeout=120s",
                "-Dorg.slf4j.simpleLogger.log.org.apache.ratis=error",
                Notes.class.getName(),
                "replicated");
    }

    private boolean storeContains(String text) throws IOException {
        Path store = folder.resolve("store");
        for (String each : SharedFiles.list(store)) {
            if (Files.readString(store.resolve(each), StandardCharsets.ISO_8859_1)
                    .contains(text)) {
                return true;
            }
        }
        return false;
    }

    /** Saves a class of the README, and returns the name of its file. */
    private String fromReadme(String name) throws IOException {
        String source = Pattern.compile("(?s)```java\n(.*?)```")
                .matcher(Files.readString(Programs.ROOT.resolve("README.md")))
                .results()
                .map(each -> each.group(1))
                .filter(each -> each.contains("public class " + name))
                .findFirst()
                .orElseThrow();
        Files.writeString(folder.resolve(name + ".java"), source);
        return name + ".java";
    }
}
