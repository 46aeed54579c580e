package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.context.ContextCarrier;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Scoped values reach attempts on other threads. The carrier is a service, so the program has its own JVM. */
class ScopedValuesTest {
    private static final String PROGRAM = """
            import dev.reknit.*;
            import dev.reknit.runtime.Guard;
            import java.util.concurrent.*;

            public class Tenants extends dev.reknit.runtime.context.ScopedValueCarrier {
                static final ScopedValue<String> TENANT = ScopedValue.newInstance();
                static final Semaphore FIRST = new Semaphore(0);

                public Tenants() {
                    super(ScopedValue.newInstance(), TENANT);
                }

                public static void main(String[] arguments) throws Exception {
                    System.out.println(ScopedValue.where(TENANT, "acme").call(Tenants::attempts));
                }

                static String attempts() throws Exception {
                    FIRST.release();
                    String retried = Guard.of("r", Guard.policy(Retry.class).with(Retry::delay, 1).with(Retry::jitter, 0))
                            .<String>stage(() -> FIRST.tryAcquire()
                                    ? CompletableFuture.failedFuture(new Exception())
                                    : CompletableFuture.completedFuture(TENANT.get()))
                            .toCompletableFuture().get();
                    FIRST.release();
                    String hedged = Guard.of("h", Guard.policy(Hedge.class).with(Hedge::delay, 1)).call(() ->
                            FIRST.tryAcquire() ? new CompletableFuture<String>().get(20, TimeUnit.SECONDS) : TENANT.get());
                    var timeout = Guard.policy(Timeout.class).with(Timeout::value, 20_000);
                    try {
                        return Guard.of("a", timeout.with(Timeout::mode, TimeoutMode.ABANDON)).call(() -> {
                            throw new java.io.IOException(TENANT.get());
                        });
                    } catch (java.io.IOException abandoned) {
                        return retried + " " + hedged + " " + abandoned.getMessage();
                    }
                }
            }
            """;

    @Test
    @Tag("integration")
    void retriedHedgedAndAbandonableAttempts_seeTheCallersValue(@TempDir Path folder) throws Exception {
        Path source = Files.writeString(folder.resolve("Tenants.java"), PROGRAM);
        Files.writeString(
                Files.createDirectories(folder.resolve("META-INF/services")).resolve(ContextCarrier.class.getName()),
                "Tenants");
        Process process = ChildJvm.java()
                .classPath(folder + File.pathSeparator + System.getProperty("java.class.path"))
                .main(source.toString(), List.of())
                .redirectErrorStream(true)
                .start();
        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("acme acme acme");
    }
}
