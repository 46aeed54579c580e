package dev.reknit.opentelemetry;

import static dev.reknit.runtime.Guard.policy;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Retry;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.logs.LogRecordBuilder;
import io.opentelemetry.api.logs.Logger;
import io.opentelemetry.api.logs.LoggerBuilder;
import io.opentelemetry.api.logs.LoggerProvider;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs an application with earlier releases of the OpenTelemetry API, which the build copies. */
@Tag("integration")
@Timeout(120)
class OldApiTest {
    @Test
    void versionOfSpringBoot35_warnsOnce() throws Exception {
        assertThat(warnsOnce(run("1.49.0"))).doesNotContain("emit");
    }

    @Test
    void versionBeforeTheLowest_warnsOnce_andExportsEventsWithoutExceptions() throws Exception {
        assertThat(warnsOnce(run("1.59.0"))).contains("emit").doesNotContain("setException");
    }

    @Test
    void lowestVersion_exportsEverything() throws Exception {
        assertThat(run("1.60.0")).contains("setException", "emit").doesNotContain("reknit: WARN");
    }

    private static String warnsOnce(String output) {
        assertThat(output.lines().filter(each -> each.startsWith("reknit: WARN")))
                .singleElement()
                .asString()
                .contains("code=OPENTELEMETRY_TOO_OLD", "lowestVersion=1.60.0", "opentelemetry.version");
        return output;
    }

    private static String run(String version) throws Exception {
        String api = Path.of("target", "old-apis", "opentelemetry-api-" + version + ".jar")
                .toString();
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(each -> new File(each).getName().startsWith("opentelemetry-api-") ? api : each)
                .collect(Collectors.joining(File.pathSeparator));
        Process process = ChildJvm.java()
                .classPath(classPath)
                .main(Application.class)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    /** Starts both kinds of export, retries a call, and prints the methods that are called on log records. */
    static final class Application {
        private static final Set<Class<?>> LOG_TYPES =
                Set.of(LoggerProvider.class, LoggerBuilder.class, Logger.class, LogRecordBuilder.class);

        private Application() {}

        public static void main(String[] arguments) throws IOException {
            new TelemetryObserver().observe(Environment.system());
            ReknitTelemetry telemetry = ReknitTelemetry.with((OpenTelemetry) printing(OpenTelemetry.class))
                    .start();
            AtomicInteger attempts = new AtomicInteger();
            Guard.of("fetch", policy(Retry.class).with(Retry::jitter, 0)).run(() -> {
                if (attempts.getAndIncrement() == 0) {
                    throw new IOException("busy");
                }
            });
            telemetry.close();
        }

        private static Object printing(Class<?> type) {
            return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, values) -> {
                if (type == LogRecordBuilder.class) {
                    System.out.println(method.getName());
                }
                if (LOG_TYPES.contains(method.getReturnType())) {
                    return printing(method.getReturnType());
                }
                return type == OpenTelemetry.class ? method.invoke(OpenTelemetry.noop(), values) : null;
            });
        }
    }
}
