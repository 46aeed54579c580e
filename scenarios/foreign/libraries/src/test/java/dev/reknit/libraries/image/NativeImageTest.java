package dev.reknit.libraries.image;

import static dev.reknit.libraries.image.ImageProject.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import com.sun.net.httpserver.HttpServer;
import dev.reknit.libraries.image.ImageProject.Output;
import java.io.BufferedReader;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds one native image from the shipped and the generated metadata, and compares it with the JVM. */
@Tag("integration")
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true", disabledReason = "an image takes minutes to build")
class NativeImageTest extends MissingMetadataCases {
    private static List<String> jvm = List.of();
    private static List<String> image = List.of();

    @BeforeAll
    @Timeout(3_700)
    static void build(@TempDir Path root) throws Exception {
        String builder = findBuilder().orElseGet(NativeImageTest::skip);
        ImageProject project = new ImageProject(root);
        Path file = root.resolve("application");
        List<String> command = List.of(builder, "--no-fallback", "-Ob", "-cp", project.classPath(), "-o", "" + file);
        Output output = run(ImageProject.process(command, root, "Main"), 60);
        assertThat(file).as("%s", output).isExecutable();
        jvm = project.jvm();
        image = List.of(file.toString());
    }

    private static Optional<String> findBuilder() {
        return Optional.ofNullable(System.getProperty("native.image"))
                .or(() -> Stream.of(System.getenv("PATH").split(File.pathSeparator))
                        .map(each -> Path.of(each, "native-image").toAbsolutePath())
                        .filter(Files::isExecutable)
                        .map(Path::toString)
                        .findFirst());
    }

    private static String skip() {
        String reason = "the tests that need GraalVM. Put native-image on the PATH, or set -Dnative.image=FILE";
        // Surefire redirects System.err to a file.
        new PrintStream(new FileOutputStream(FileDescriptor.err), true).println("SKIPPED: " + reason);
        return abort(reason);
    }

    @Override
    List<String> image() {
        return image;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Sync                | [a, b]
            calls first         | first
            calls retry         | attempt 3
            calls stage         | attempt 2
            calls future        | attempt 2
            calls timeout       | Timeout
            calls breaker       | [IOException, CircuitBreakerOpenException, attempt 2]
            calls limit         | [fixed, RateLimitException, rolling, RateLimitException]
            calls bulkhead      | [returned, true]
            calls hedge         | hedged
            calls fallback      | [attempt 1, attempt 1, other]
            calls locks         | 1
            calls pool          | second
            calls alternates    | other
            calls resilient     | attempt 2
            calls settings      | attempt 6
            calls guard         | attempt 2
            calls client        | attempt 2!
            calls files         | [IOException, old]
            rollback registered | ArithmeticException
            store transfer      | -30 30
            """)
    void program_printsWhatItDoesOnTheJvm(String arguments, String expected) throws Exception {
        Output onJvm = run(jvm, folder.resolve("jvm"), arguments);
        Output inImage = run(image, folder.resolve("image"), arguments);

        assertThat(onJvm.out()).as(onJvm.err()).contains(expected);
        assertSame(inImage, onJvm);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Visits",
                "store transfer",
                "store values",
                "halt values",
                "store library",
                "halt library",
                "store guava",
                "halt guava",
                "halt views",
                "halt sorted",
                "halt holders",
                "halt commands",
                "store outbox"
            })
    void store_passesBetweenImageAndJvm(String arguments) throws Exception {
        String previous = "";
        for (List<String> each : List.of(image, jvm, image)) {
            Output onJvm = run(jvm, folder.resolve("jvm"), arguments);

            assertThat(onJvm.out()).as(onJvm.err()).isNotEmpty().isNotEqualTo(previous);
            assertSame(run(each, folder.resolve("both"), arguments), onJvm);
            previous = onJvm.out();
        }
    }

    private static void assertSame(Output actual, Output expected) {
        assertThat(actual.out()).as(actual.err()).isEqualTo(expected.out());
        assertThat(actual.err()).doesNotContain("com.oracle.svm.core.jdk.UnsupportedFeatureError", "NoSuch", "lacks");
    }

    @Test
    void unavailableServer_isAskedAgain() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(requests.incrementAndGet() < 3 ? 503 : 200, -1);
            exchange.close();
        });
        server.start();
        try {
            Output output = run(
                    image,
                    folder,
                    "Fetch http://localhost:" + server.getAddress().getPort());

            assertThat(output.out()).as(output.err()).endsWith(" 200");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void killedImage_losesNoAcknowledgedTransfer() throws Exception {
        for (int round = 0; round < 10; round++) {
            long acknowledged = killAfter(1 + 37 * round);
            Output recovered = run(round % 2 == 0 ? image : jvm, folder, "store balances");

            long inFlight = acknowledged + 1;
            assertThat(recovered.out())
                    .as(recovered.err())
                    .isIn(-acknowledged + " " + acknowledged, -inFlight + " " + inFlight);
        }
    }

    /** Kills an image that keeps transferring, and returns the last balance that it has printed. */
    private long killAfter(int transfers) throws Exception {
        Process writer = ImageProject.process(image, folder, "store forever").start();
        try (BufferedReader lines = writer.inputReader()) {
            long last = 0;
            int count = 0;
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                last = Long.parseLong(line);
                if (++count == transfers) {
                    writer.toHandle().destroyForcibly(); // Unlike the method of Process, this leaves the pipe open.
                }
            }
            assertThat(count).as(Files.readString(folder.resolve("err.txt"))).isGreaterThanOrEqualTo(transfers);
            return last;
        } finally {
            writer.destroyForcibly().waitFor();
        }
    }
}
