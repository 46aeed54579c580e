package dev.reknit.agent.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Listener;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The thread that publishes the weaver's events survives an error, here from a class loader's {@code hashCode}. */
class WeaveLogErrorsTest {
    @Test
    void errorInThePublisher_losesNoEvent() throws InterruptedException {
        AtomicBoolean isHeapFull = new AtomicBoolean(true);
        ClassLoader loader = new ClassLoader(null) {
            @Override
            public int hashCode() {
                if (isHeapFull.getAndSet(false)) {
                    throw new OutOfMemoryError("injected");
                }
                return super.hashCode();
            }

            @Override
            public boolean equals(Object other) {
                return this == other;
            }
        };
        CountDownLatch published = new CountDownLatch(2);
        Listener listener = event -> {
            if (event instanceof Event.ClassWoven && event.loader() == loader) {
                published.countDown();
            }
        };
        WeaveLog log = new WeaveLog(new ApplicationLog(LogMode.ON));
        Environment.system().add(listener);
        try {
            log.woven(loader, "com.acme.Foo", 1);
            log.woven(loader, "com.acme.Bar", 1);

            assertThat(published.await(20, TimeUnit.SECONDS)).isTrue();
            assertThat(isHeapFull).isFalse();
        } finally {
            Environment.system().remove(listener);
            log.end();
        }
    }
}
