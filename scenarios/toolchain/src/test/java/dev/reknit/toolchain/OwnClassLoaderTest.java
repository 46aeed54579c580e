package dev.reknit.toolchain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.internal.Unloading;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The per-thread state of a runtime with a class loader of its own, as in a Spring Boot jar or a WAR. */
class OwnClassLoaderTest {
    private final URLClassLoader loader;
    private final Class<?> unloading;
    private final ThreadLocal<?> variable;

    OwnClassLoaderTest() throws Exception {
        String name = Unloading.class.getName();
        loader = new URLClassLoader(new URL[] {Build.locate(name).toUri().toURL()}, null);
        unloading = loader.loadClass(name);
        Supplier<Object> initial = Object::new;
        variable = (ThreadLocal<?>)
                unloading.getMethod("threadLocal", Supplier.class).invoke(null, initial);
    }

    @AfterEach
    void close() throws Exception {
        loader.close();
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
