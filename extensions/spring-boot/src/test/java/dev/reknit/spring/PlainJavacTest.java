package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Runs an application as an IDE does: compiled by javac alone, from a folder. */
@Tag("integration")
class PlainJavacTest {
    private static final String AGENT = System.getProperty("reknit.test.agentJar");

    private static final Pattern NEEDED = Pattern.compile(
            ".*/(annotations|runtime/\\w+|testkit|extensions/(spring-boot|micrometer))/target/.*(?<!test-classes)"
                    + "|.*/(reknit-(annotations|policies|state|store|backup|shipping|durable|testkit|micrometer"
                    + "|spring-boot-starter)|spring-(core|jcl|beans|context|aop|expression|boot|boot-autoconfigure)"
                    + "|micrometer-(commons|observation)|commons-logging|caffeine|slf4j-api|logback-\\w+|zstd-jni"
                    + "|junit-[a-z-]+|opentest4j)-\\d[^/]*\\.jar");

    private static final String SOURCE = """
            package shop;

            import dev.reknit.*;
            import java.util.*;
            import org.junit.platform.engine.discovery.DiscoverySelectors;
            import org.junit.platform.launcher.core.*;
            import org.springframework.boot.SpringApplication;
            import org.springframework.boot.autoconfigure.SpringBootApplication;
            import org.springframework.stereotype.Service;

            @SpringBootApplication
            class Shop {
                public static void main(String[] arguments) {
                    try (var context = SpringApplication.run(Shop.class, arguments)) {
                        int attempts = context.getBean(Prices.class).fetch();
                        System.out.println("order " + context.getBean(Orders.class).place() + " after " + attempts);
                    }
                }
            }

            /** Loads before the class that contains it. */
            @Service
            class Catalog {
                Order example;
            }

            class Order {
                int amount;
            }

            @Service
            @Checkpointed
            class Orders {
                private final List<Order> all = new ArrayList<>();

                @Journaled
                int place() {
                    all.add(new Order());
                    return ++all.get(0).amount;
                }
            }

            @Service
            class Prices {
                private int attempts;

                @Retry(maxRetries = 0, jitter = 0)
                int fetch() {
                    if (++attempts < 3) {
                        throw new IllegalStateException("busy");
                    }
                    return attempts;
                }
            }

            class OrdersTest {
                @org.junit.jupiter.api.Test
                void places() {
                    System.out.println("order " + orders().place());
                }

                /** JUnit's discovery loads the types in signatures. */
                Orders orders() {
                    return new Orders();
                }
            }

            class Tests {
                public static void main(String[] arguments) {
                    LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request()
                            .selectors(DiscoverySelectors.selectClass("shop.OrdersTest")).build());
                }
            }

            class Plain {
                public static void main(String[] arguments) {
                    new Visits();
                }
            }

            @Checkpointed
            class Visits {
                int count;
            }
            """;

    private static Path classes;
    private static String classPath;

    @TempDir
    Path folder;

    @BeforeAll
    static void compile(@TempDir Path temporary) throws IOException {
        classes = Files.createDirectory(temporary.resolve("my classes, unwoven"));
        Path source = Files.writeString(temporary.resolve("Shop.java"), SOURCE);
        classPath = classes
                + File.pathSeparator
                + Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .filter(each -> NEEDED.matcher(each.replace(File.separatorChar, '/'))
                                .matches())
                        .collect(Collectors.joining(File.pathSeparator));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int result = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        errors,
                        "--release=25",
                        "-proc:none",
                        "-cp",
                        classPath,
                        "-d",
                        classes.toString(),
                        source.toString());
        assertThat(result).as(errors.toString()).isZero();
    }

    private String run(String path, String main, String... options) throws Exception {
        Path output = folder.resolve("output");
        Process process = ChildJvm.java()
                .options("-Dreknit.overrides.retry.max-retries=2")
                .options(options)
                .classPath(path)
                .main(main, List.of())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output);
    }

    private static String withAgent() {
        return classPath + File.pathSeparator + AGENT;
    }

    @Test
    void agentOnTheClassPath_retriesAndKeepsStateOverARestart() throws Exception {
        retriesAndKeepsState(withAgent());
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void agentFirstOnTheClassPath_retriesAndKeepsStateOverARestart() throws Exception {
        retriesAndKeepsState(AGENT + File.pathSeparator + classPath);
    }

    private void retriesAndKeepsState(String path) throws Exception {
        assertThat(run(path, "shop.Shop"))
                .contains("order 1 after 3")
                .containsOnlyOnce("code=CALL_RECOVERED")
                .doesNotContain("NOT_WOVEN", "ERROR", "AGENT_OPTION_INVALID");
        assertThat(run(path, "shop.Shop")).contains("order 2 after 3");
    }

    @Test
    void withoutAgent_stopsTheStart_andNamesAnOptionThatWorks() throws Exception {
        Path installed = folder.resolve("home/.m2/repository/dev/reknit/reknit-agent");
        String output = run(classPath, "shop.Shop", "-Duser.home=" + folder.resolve("home"));
        assertThat(output)
                .contains("APPLICATION FAILED TO START", "not woven: shop.Orders, shop.Prices, shop.Visits", "IDE")
                .doesNotContain("order 1");

        Matcher option = Pattern.compile("(?m)VM option: \"?(-javaagent:([^=]+)=[^\"\\r\\n]+)")
                .matcher(output);
        assertThat(option.find()).as(output).isTrue();
        Path named = Path.of(option.group(2));
        if (named.startsWith(installed)) {
            assertThat(output).contains("mvn dependency:get -Dartifact=dev.reknit:reknit-agent:");
            Files.createDirectories(named.getParent());
            Files.copy(Path.of(AGENT), named);
        }
        assertThat(run(classPath, "shop.Shop", option.group(1))).contains("order 1 after 3");
    }

    @Test
    void junit_attachesBeforeDiscovery_andAStoreReportsAnUnwovenClass() throws Exception {
        assertThat(run(withAgent(), "shop.Tests", "-Dreknit.store.default.folder=reknit-store"))
                .contains("order 1");
        assertThat(run(classPath, "shop.Plain", "-javaagent:" + AGENT + "=exclude=shop.Orders"))
                .contains("code=RECOVERY_CLASS_NOT_WOVEN storedClass=shop.Orders", "-javaagent:");
    }

    @Test
    void agentRefusesTheOnlyMethodOfABean_startFailsWithTheReason() throws Exception {
        Path source = Files.writeString(folder.resolve("Payments.java"), """
            package shop;
            @org.springframework.stereotype.Service
            class Payments {
                @dev.reknit.preset.Resilient String pay() { return "paid"; }
            }
            """);
        Path payments = Files.createDirectory(folder.resolve("payments"));
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-cp",
                                classPath,
                                "-d",
                                payments.toString(),
                                source.toString()))
                .isZero();

        String output = run(withAgent() + File.pathSeparator + payments, "shop.Shop");

        assertThat(output.substring(output.indexOf("APPLICATION FAILED TO START")))
                .contains("shop.Payments.pay()", "@Idempotent(false) for a write")
                .doesNotContain("not woven");
    }
}
