package com.acme.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.state.StateBeans;
import dev.reknit.spring.ReknitAutoConfiguration;
import dev.reknit.spring.ReknitEndpoint;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.util.ReflectionTestUtils;

/** Runs an application in a class loader that lacks the jars of state, stores and backups. */
@Tag("integration")
class WithoutStateJarsTest {
    private static final List<String> EXCLUDED = List.of(
            "all.RuntimeOpener",
            "state.CheckpointGate",
            "store.Stores",
            "backup.BackupRepository",
            "shipping.SiteLock",
            "durable.Checkpoints");

    @Test
    void application_retries_andNamesWhatStateNeeds() throws Exception {
        List<String> path =
                new ArrayList<>(List.of(System.getProperty("java.class.path").split(File.pathSeparator)));
        for (String each : EXCLUDED) {
            URL jar = Class.forName("dev.reknit.runtime." + each)
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation();
            assertThat(path.remove(new File(jar.toURI()).getPath())).as(each).isTrue();
        }
        List<URL> urls = new ArrayList<>();
        for (String each : path) {
            if (!each.isEmpty()) {
                urls.add(new File(each).toURI().toURL());
            }
        }
        // The loader stays open for Spring's shutdown hook.
        ClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        Thread.currentThread().setContextClassLoader(loader);
        try {
            ReflectionTestUtils.invokeMethod(loader.loadClass(Program.class.getName()), "run");
        } finally {
            Thread.currentThread().setContextClassLoader(getClass().getClassLoader());
        }
    }

    @ContextConfiguration(classes = ReknitAutoConfiguration.class)
    static final class Program {
        static void run() {
            try (StubServer server = new StubServer();
                    ConfigurableApplicationContext context = Application.guarded(
                            Application.class, "jdk", "management.endpoints.web.exposure.include=*")) {
                Client.all(context)
                        .forEach(each -> assertThat(each.get(server.url(each.path("third"))))
                                .isEqualTo("ok"));
                Object health = ReflectionTestUtils.invokeMethod(context.getBean("reknitHealthIndicator"), "health");
                assertThat(health).asString().startsWith("UP");
                assertThat(context.getBean(ReknitEndpoint.class)
                                .program(SecurityContext.NONE)
                                .toString())
                        .contains(server.name());
            }
            ApplicationContextRunner runner = new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(ReknitAutoConfiguration.class));
            Map.of(
                            runner.withBean(StateBeans.Cart.class), "reknit-state",
                            runner.withBean(StateBeans.Ledger.class), "reknit-durable",
                            runner.withPropertyValues("reknit.stores.default.folder=data"), "reknit-durable")
                    .forEach((each, artifact) ->
                            each.run(context -> assertThat(context).getFailure().hasMessageContaining(artifact)));
            new TestContextManager(Program.class).getTestContext().getApplicationContext();
        }
    }
}
