package dev.reknit.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.ReknitPlugin;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import net.bytebuddy.build.Plugin;
import net.bytebuddy.dynamic.ClassFileLocator;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.DefaultResourceLoader;

/** A Spring Boot application that consists of the Java and YAML blocks of a page that are marked with one library. */
final class Example implements AutoCloseable {
    private static final String COMMON = "java.io.* java.time.Duration java.util.concurrent.Callable"
            + " java.util.concurrent.CompletableFuture java.util.function.Supplier"
            + " org.springframework.stereotype.Service org.springframework.scheduling.annotation.Async";

    /** The pages leave imports out. */
    private static final Map<String, String> IMPORTS = Map.of(
            "reknit", "dev.reknit.* dev.reknit.runtime.Guard",
            "resilience4j",
                    "io.github.resilience4j.retry.RetryConfig io.github.resilience4j.retry.annotation.*"
                            + " io.github.resilience4j.circuitbreaker.annotation.*"
                            + " io.github.resilience4j.ratelimiter.annotation.*"
                            + " io.github.resilience4j.bulkhead.annotation.*"
                            + " io.github.resilience4j.timelimiter.annotation.*",
            "spring-retry", "org.springframework.retry.annotation.* org.springframework.retry.support.RetryTemplate",
            "spring-7", "org.springframework.resilience.annotation.Retryable org.springframework.core.retry.*");

    private static final Map<String, String> ENABLING = Map.of(
            "reknit", "@org.springframework.scheduling.annotation.EnableAsync",
            "resilience4j", "",
            "spring-retry", "@org.springframework.retry.annotation.EnableRetry",
            "spring-7", "@org.springframework.resilience.annotation.EnableResilientMethods");

    /** The table of exceptions in the page on Resilience4j. */
    private static final Map<String, String> COUNTERPARTS = Map.of(
            "CallNotPermittedException", "CircuitBreakerOpenException",
            "RequestNotPermitted", "RateLimitException",
            "BulkheadFullException", "BulkheadException");

    private final URLClassLoader loader;
    private final ConfigurableApplicationContext context;

    /** Starts the examples of a page. Reknit's application keeps the settings of the library that it replaces. */
    Example(String page, String library, Path temporary) throws Exception {
        this(
                library,
                blocks(page, "java " + library),
                String.join("", blocks(page, library.equals("reknit") ? "yaml \\S+" : "yaml " + library)),
                Map.of(),
                temporary);
    }

    /**
     * Starts an application.
     *
     * @param blocks the classes of its beans, without imports
     * @param variables its environment variables
     */
    Example(String library, List<String> blocks, String settings, Map<String, Object> variables, Path temporary)
            throws Exception {
        Path folder = Files.createDirectory(temporary.resolve(library));
        Path classes = weave(compile(source(library, blocks), folder));
        Path yaml = Files.writeString(folder.resolve("application.yml"), settings);

        loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, Example.class.getClassLoader());
        SpringApplication application =
                new SpringApplication(new DefaultResourceLoader(loader), loader.loadClass("example.Application"));
        application.setBannerMode(Banner.Mode.OFF);
        StandardEnvironment environment = new StandardEnvironment();
        String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment.getPropertySources().replace(name, new SystemEnvironmentPropertySource(name, variables));
        application.setEnvironment(environment);
        context = application.run(
                "--spring.config.location=" + yaml.toUri(),
                "--logging.level.root=error",
                // The settings of the application that starts last would apply to both.
                "--spring.autoconfigure.exclude="
                        + (library.equals("reknit") ? "" : "dev.reknit.spring.ReknitAutoConfiguration"));
    }

    static List<String> blocks(String page, String kind) throws IOException {
        return Pattern.compile("(?ms)^```" + kind + "\\n(.*?)^```$")
                .matcher(Files.readString(Path.of("../../../docs", page)))
                .results()
                .map(each -> each.group(1))
                .toList();
    }

    /** Returns the package and the imports for the examples of a library. */
    static String header(String library) {
        StringBuilder header = new StringBuilder("package example;\n\n");
        for (String each : (COMMON + " " + IMPORTS.get(library)).split(" ")) {
            header.append("import ").append(each).append(";\n");
        }
        return header + "\n";
    }

    private static String source(String library, List<String> blocks) {
        StringBuilder source = new StringBuilder(header(library));
        List<String> beans = new ArrayList<>();
        for (String each : blocks) {
            Matcher name = Pattern.compile("(?m)^class (\\w+)").matcher(each);
            assertThat(name.find()).as(each).isTrue();
            beans.add(name.group(1) + ".class");
            source.append(each);
        }
        return source + ENABLING.get(library) + " @org.springframework.boot.autoconfigure.EnableAutoConfiguration"
                + " @org.springframework.context.annotation.Import({" + String.join(",", beans) + "})"
                + " class Application {}";
    }

    private static Path compile(String source, Path folder) throws IOException {
        assertThat(errors(source, folder)).isEmpty();
        return folder.resolve("classes");
    }

    /** Compiles a source into an empty folder, and returns the compiler's messages; empty if it succeeds. */
    static String errors(String source, Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("Application.java"), source);
        Path classes = Files.createDirectory(folder.resolve("classes"));
        JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
        StringWriter errors = new StringWriter();
        try (var files = javac.getStandardFileManager(null, null, null)) {
            List<String> options = List.of("-d", classes.toString(), "-proc:none", "-parameters");
            boolean compiled = javac.getTask(errors, files, null, options, null, files.getJavaFileObjects(file))
                    .call();
            return compiled ? "" : errors.toString();
        }
    }

    private static Path weave(Path classes) throws IOException {
        Path woven = Files.createDirectory(classes.resolveSibling("woven"));
        new Plugin.Engine.Default()
                .with(ClassFileLocator.ForClassLoader.of(Example.class.getClassLoader()))
                .apply(classes.toFile(), woven.toFile(), new Plugin.Factory.Simple(new ReknitPlugin()));
        return woven;
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    /** Calls a method such as {@code Prices.price}, and returns its result or the name of its exception. */
    String call(String name, Object server) {
        return outcome(start(name, server));
    }

    /** Waits for a call, and returns its result or the name of its exception. */
    static String outcome(CompletableFuture<?> call) {
        try {
            return String.valueOf(call.join());
        } catch (CompletionException failed) {
            String failure = failed.getCause().getClass().getSimpleName();
            return COUNTERPARTS.getOrDefault(failure, failure);
        }
    }

    /** Calls a method, without waiting for a future that it returns. */
    CompletableFuture<?> start(String name, Object server) {
        String[] parts = name.split("\\.");
        try {
            Class<?> type = loader.loadClass("example." + parts[0]);
            Method method = Stream.of(type.getMethods())
                    .filter(each -> each.getName().equals(parts[1]))
                    .findFirst()
                    .orElseThrow();
            method.setAccessible(true);
            Object result = method.invoke(context.getBean(type), server);
            return result instanceof CompletableFuture<?> future ? future : CompletableFuture.completedFuture(result);
        } catch (InvocationTargetException failed) {
            return CompletableFuture.failedFuture(failed.getCause());
        } catch (ReflectiveOperationException missing) {
            throw new AssertionError(missing);
        }
    }

    @Override
    public void close() throws IOException {
        context.close();
        loader.close();
    }
}
