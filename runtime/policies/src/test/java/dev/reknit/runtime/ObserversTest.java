package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exporters do not depend on one another. */
class ObserversTest {
    /** The output of the exporters, shared by all their copies. */
    public static final class Begun extends LinkedBlockingQueue<String> {
        private static final long serialVersionUID = 1;
    }

    private final Begun begun = Environment.system().part(Begun.class, any -> new Begun());

    /** Each application has its own copy. */
    public static final class Exporter implements Observer {
        @Override
        public void observe(Environment system) {
            system.part(Begun.class, any -> new Begun())
                    .add(String.valueOf(getClass().getClassLoader().getName()));
        }
    }

    /** Defines the exporter itself, and sees its service file. */
    private static final class Application extends URLClassLoader {
        Application(String name, Path services) throws IOException {
            super(name, new URL[] {services.toUri().toURL()}, ObserversTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            return name.equals(Exporter.class.getName()) ? own(name) : super.loadClass(name, resolve);
        }

        private Class<?> own(String name) throws ClassNotFoundException {
            synchronized (getClassLoadingLock(name)) {
                Class<?> known = findLoadedClass(name);
                if (known != null) {
                    return known;
                }
                try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
                    byte[] bytes = file == null ? new byte[0] : file.readAllBytes();
                    return defineClass(name, bytes, 0, bytes.length);
                } catch (IOException unread) {
                    throw new ClassNotFoundException(name, unread);
                }
            }
        }
    }

    @Test
    void eachApplication_startsItsExporterOnce(@TempDir Path folder) throws Exception {
        Path services = Files.createDirectories(folder.resolve("META-INF/services"));
        Files.writeString(services.resolve(Observer.class.getName()), Exporter.class.getName());
        try (Application one = new Application("one", folder);
                Application other = new Application("other", folder)) {
            for (Application each : List.of(one, other, one)) {
                Observers.planned(each.loadClass(Exporter.class.getName()));
            }
            assertThat(List.of(await(), await())).containsExactlyInAnyOrder("one", "other");
        }
        assertThat(begun).isEmpty();
    }

    private String await() throws InterruptedException {
        return String.valueOf(begun.poll(20, TimeUnit.SECONDS));
    }

    @Test
    void observerThatThrowsOrBlocks_doesNotDelayOthers() throws Exception {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        CountDownLatch over = new CountDownLatch(1);
        CompletableFuture<Environment> last = new CompletableFuture<>();
        Observer throwing = system -> {
            throw new NoClassDefFoundError("io/micrometer/core/instrument/MeterRegistry");
        };
        Observer sendingInALoop = system -> {
            try {
                over.await();
            } catch (InterruptedException stop) {
                throw new IllegalStateException(stop);
            }
        };
        Observers.begin(List.of(throwing, sendingInALoop, last::complete), environment);
        assertThat(last.get(10, TimeUnit.SECONDS)).isSameAs(environment);
        over.countDown();
    }
}
