package dev.reknit.toolchain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.internal.Unloading;
import dev.reknit.runtime.time.SystemTime;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A runtime with a class loader of its own, as in a Spring Boot jar or a WAR. */
class OwnClassLoaderTest {
    private final URLClassLoader loader;
    private final Class<?> unloading;
    private final ThreadLocal<?> variable;

    OwnClassLoaderTest(@TempDir Path folder) throws Exception {
        String name = Unloading.class.getName();
        loader = runtimeIn(folder.resolve("WEB-INF/lib"));
        unloading = loader.loadClass(name);
        Supplier<Object> initial = Object::new;
        variable = (ThreadLocal<?>)
                unloading.getMethod("threadLocal", Supplier.class).invoke(null, initial);
    }

    private static URLClassLoader runtimeIn(Path lib) throws Exception {
        Path source = Build.locate(Unloading.class.getName());
        Path jar = Files.createDirectories(lib).resolve("runtime.jar");
        if (Files.isDirectory(source)) {
            Build.tool("jar", "cf", jar, "-C", source, ".");
        } else {
            Files.copy(source, jar);
        }
        URL[] jars = {
            jar.toUri().toURL(), Build.locate("dev.reknit.Retry").toUri().toURL()
        };
        return new URLClassLoader(jars, ClassLoader.getPlatformClassLoader());
    }

    @AfterEach
    void close() throws Exception {
        loader.close();
    }

    @ParameterizedTest
    @CsvSource({"WEB-INF/lib, true", "BOOT-INF/lib, false", "lib, false"})
    void shutdown_pausesOnlyAWebApplication(String lib, boolean pauses, @TempDir Path folder) throws Exception {
        try (URLClassLoader own = runtimeIn(folder.resolve(lib))) {
            own.loadClass(Reknit.class.getName()).getMethod("shutdown").invoke(null);

            Class<?> time = own.loadClass(SystemTime.class.getName());
            assertThat(time.getMethod("isPaused").invoke(null)).isEqualTo(pauses);
        }
    }

    @Test
    void valueOfAnEndedThread_isFreed() throws Exception {
        FutureTask<WeakReference<Object>> value = new FutureTask<>(() -> new WeakReference<>(variable.get()));
        Thread thread = new Thread(value);
        thread.start();
        thread.join();

        for (int i = 0; i < 10 && !value.get().refersTo(null); i++) {
            System.gc();
        }

        assertThat(value.get().get()).isNull();
    }

    @Test
    void valueOfARunningThread_survivesShutdowns() throws Exception {
        Object value = variable.get();
        for (boolean stopped : new boolean[] {true, false, true}) {
            unloading.getMethod("setStopped", boolean.class).invoke(null, stopped);
            System.gc();

            assertThat(variable.get()).isSameAs(value);
        }
    }
}
