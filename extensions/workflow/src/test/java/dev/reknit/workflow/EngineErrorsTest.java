package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.SystemTime;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The engine's threads continue after an error that they cannot even report. */
class EngineErrorsTest {
    static class Mailer {
        private final CountDownLatch sent = new CountDownLatch(1);

        @Workflow
        void mail(@Key String address) {
            send();
        }

        @Step
        void send() {
            sent.countDown();
        }
    }

    private static final class Unprintable extends OutOfMemoryError {
        private static final long serialVersionUID = 1;

        @Override
        public String getMessage() {
            throw new OutOfMemoryError("again");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"reknit-workflow-poller", "reknit-workflow-upkeep"})
    void errorInAnEngineThread_doesNotEndIt(String thread, @TempDir Path folder) throws InterruptedException {
        CountDownLatch readings = new CountDownLatch(2);
        Clock clock = new Clock() {
            @Override
            public long nanoTime() {
                return System.nanoTime();
            }

            @Override
            public Instant instant() {
                if (Thread.currentThread().getName().equals(thread)) {
                    readings.countDown();
                    if (readings.getCount() == 1) {
                        throw new Unprintable();
                    }
                }
                return Instant.now();
            }

            @Override
            public void sleep(long nanos) throws InterruptedException {
                SystemTime.INSTANCE.sleep(nanos);
            }
        };
        Environment environment = new Environment(clock, SystemTime.INSTANCE, null);
        environment.configuration().set("reknit.store.default.folder", folder.toString());
        Mailer mailer = new Mailer();
        try (Environment.Binding here = environment.bind();
                var serving = Workflows.serve(mailer)) {
            assertThat(readings.await(30, TimeUnit.SECONDS)).isTrue();

            WorkflowRun unused = Workflows.start(() -> mailer.mail("a"));

            assertThat(mailer.sent.await(30, TimeUnit.SECONDS)).isTrue();
        } finally {
            Stores.of(environment).close();
        }
    }
}
