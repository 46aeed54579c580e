package dev.reknit.toolchain;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.management.ObjectName;
import org.apache.catalina.Context;
import org.apache.catalina.core.JreMemoryLeakPreventionListener;
import org.apache.catalina.startup.Tomcat;

/** The server of {@link TomcatTest}. Reknit is not on its class path, and it never replaces its request threads. */
final class Redeployments {
    static final String DATABASE = "jdbc:h2:mem:shop;DB_CLOSE_DELAY=-1";
    private static final String ANSWERS = "retried later hedged spare spare spare pool";

    private final Tomcat tomcat = new Tomcat();
    private final List<WeakReference<ClassLoader>> loaders = new ArrayList<>();

    public static void main(String[] arguments) {
        try {
            new Redeployments().run(arguments[0]);
            System.exit(0);
        } catch (Throwable failure) {
            failure.printStackTrace();
            System.exit(1);
        }
    }

    private void run(String heapDump) throws Exception {
        // H2 keeps exceptions in constants, whose stack traces would retain the application that first uses it.
        DriverManager.getConnection(DATABASE).close();
        Class.forName("org.h2.message.DbException");
        tomcat.setPort(0);
        tomcat.getConnector().setProperty("address", "127.0.0.1");
        tomcat.getServer().addLifecycleListener(new JreMemoryLeakPreventionListener());
        tomcat.getHost().setAutoDeploy(false);
        tomcat.getEngine().setBackgroundProcessorDelay(-1);
        tomcat.start();
        for (int i = 1; i <= 11; i++) {
            deployAndRemove(i);
        }
        boolean collected = await(() -> {
            System.gc();
            return loaders.stream().allMatch(each -> each.refersTo(null));
        });
        if (!collected) {
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class).dumpHeap(heapDump, true);
        }
        assertThat(loaders.stream().map(each -> each.refersTo(null)))
                .as("collected; see %s. Threads: %s", heapDump, threads())
                .containsOnly(true);
        assertThat(beans("*")).isEmpty();
    }

    private void deployAndRemove(int number) throws Exception {
        Context context =
                tomcat.addContext("/shop", Path.of("shop").toAbsolutePath().toString());
        Tomcat.addServlet(context, "shop", "com.acme.webapp.ShopServlet").addMapping("/");
        loaders.add(new WeakReference<>(context.getLoader().getClassLoader()));
        assertThat(get("policies")).isEqualTo(ANSWERS);
        assertThat(get("visit")).isEqualTo(String.valueOf(number));
        if (number == 1) {
            assertThat(await(Redeployments::timeoutThreadWaitsWithoutPolling))
                    .as("idle")
                    .isTrue();
            useAfterShutdown();
        } else if (number == 2) {
            assertThat(get("order")).isEqualTo("paid");
            awaitBeans("Store");
        }
        tomcat.getHost().removeChild(context);
    }

    private static boolean timeoutThreadWaitsWithoutPolling() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(each -> each.getName().equals("reknit-timeout") && each.getState() == Thread.State.WAITING);
    }

    private void useAfterShutdown() throws Exception {
        for (String query : List.of("timeout", "pool")) {
            awaitBeans("Runtime", "Method", "CircuitBreaker");
            assertThat(get("shutdown")).isEqualTo("stopped");
            assertThat(beans("*")).isEmpty();
            assertThat(await(() -> !threads().contains("reknit-timeout"))).isTrue();
            assertThat(get(query)).isIn("spare", "pool");
        }
        assertThat(get("policies")).isEqualTo(ANSWERS);
        assertThat(get("visit")).contains("store default was closed", "Reknit.shutdown()");
    }

    private String get(String query) throws Exception {
        URI page = URI.create("http://127.0.0.1:" + tomcat.getConnector().getLocalPort() + "/shop/?" + query);
        try (InputStream in = page.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static List<String> threads() {
        return Thread.getAllStackTraces().keySet().stream().map(Thread::getName).toList();
    }

    private static void awaitBeans(String... types) throws Exception {
        for (String each : types) {
            assertThat(await(() -> !beans(each).isEmpty())).as(each).isTrue();
        }
    }

    private static Set<ObjectName> beans(String type) throws Exception {
        return ManagementFactory.getPlatformMBeanServer()
                .queryNames(new ObjectName("dev.reknit:type=" + type + ",*"), null);
    }

    private static boolean await(Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(45);
        while (!condition.call()) {
            if (System.nanoTime() - end > 0) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(300));
        }
        return true;
    }
}
