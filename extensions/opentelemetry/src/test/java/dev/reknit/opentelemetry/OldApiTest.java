package dev.reknit.opentelemetry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.workflow.Workflows;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.logs.SdkLoggerProvider;
import io.opentelemetry.sdk.logs.export.SimpleLogRecordProcessor;
import io.opentelemetry.sdk.testing.exporter.InMemoryLogRecordExporter;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs this module with the oldest supported OpenTelemetry, which the build copies. */
@Tag("integration")
@Timeout(120)
class OldApiTest {
    @TempDir
    Path folder;

    @Test
    void sources_compile() throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-d", folder.toString(), "-cp", classPath()));
        try (Stream<Path> files = Files.walk(Path.of("src", "main", "java"))) {
            files.filter(Files::isRegularFile).forEach(each -> arguments.add(each.toString()));
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();

        int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new));

        assertThat(status).as(errors.toString(UTF_8)).isZero();
    }

    @Test
    void globalInstance_getsSpansAndEvents_fromTheFirstRunAfterItIsSet() throws Exception {
        Process process = ChildJvm.java()
                .classPath(classPath())
                .options("-Dreknit.store.default.folder=" + folder)
                .main(Application.class)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output)
                .contains("[start trip, step book, step fly, step fly, end trip]")
                .contains("reknit.retry.attempt_failed java.io.IOException")
                .doesNotContain("reknit: WARN");
    }

    private static String classPath() throws IOException {
        try (Stream<Path> oldest = Files.list(Path.of("target", "oldest"))) {
            Stream<String> others = Stream.of(
                            System.getProperty("java.class.path").split(File.pathSeparator, -1))
                    .filter(each -> !new File(each).getName().startsWith("opentelemetry-"));
            return Stream.concat(oldest.map(Path::toString), others).collect(Collectors.joining(File.pathSeparator));
        }
    }

    /** Executes a run without a global instance and one with it, and prints the spans and events. */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws IOException {
            InMemorySpanExporter spans = InMemorySpanExporter.create();
            InMemoryLogRecordExporter events = InMemoryLogRecordExporter.create();
            Travel travel = new Travel();
            Workflows.serve(travel);
            travel.trip("before");
            OpenTelemetrySdk.builder()
                    .setTracerProvider(SdkTracerProvider.builder()
                            .addSpanProcessor(SimpleSpanProcessor.create(spans))
                            .build())
                    .setLoggerProvider(SdkLoggerProvider.builder()
                            .addLogRecordProcessor(SimpleLogRecordProcessor.create(events))
                            .build())
                    .buildAndRegisterGlobal();
            travel.outages.set(1);
            travel.trip("after");

            System.out.println(spans.getFinishedSpanItems().stream()
                    .map(each -> each.getName())
                    .toList());
            for (var each : events.getFinishedLogRecordItems()) {
                System.out.println(each.getAttributes().get(AttributeKey.stringKey("event.name")) + " "
                        + each.getAttributes().get(AttributeKey.stringKey("exception.type")));
            }
        }
    }
}
