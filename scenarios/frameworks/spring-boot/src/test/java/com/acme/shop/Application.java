package com.acme.shop;

import dev.reknit.launcher.ChildJvm;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The shop in a separate process. */
final class Application implements AutoCloseable {
    private static final Pattern PORT = Pattern.compile("Tomcat started on port (\\d+)");

    private final HttpClient client = HttpClient.newHttpClient();
    private final Path folder;
    private final Process process;
    private final String address;

    /** Starts the shop in a working folder, and waits until it serves requests. */
    Application(Way way, Path folder, String database) throws IOException {
        this(way, folder, database, way.jar(), List.of());
    }

    /** Starts another jar of the shop, with further options of the JVM. */
    Application(Way way, Path folder, String database, String jar, List<String> options) throws IOException {
        ProcessBuilder builder = ChildJvm.java()
                .shortLived(false)
                .options(way.options())
                .options(options)
                .command(List.of("-jar", jar, "--spring.datasource.url=" + database))
                .directory(folder.toFile())
                .redirectOutput(folder.resolve("out.txt").toFile())
                .redirectError(folder.resolve("errors.txt").toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("JAVA_") || name.startsWith("JDK_"));
        this.folder = folder;
        this.process = builder.start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly)); // in case the tests are killed
        this.address = "http://127.0.0.1:" + port();
    }

    private String port() {
        Waiting.until(() -> !process.isAlive() || PORT.matcher(out()).find());
        Matcher port = PORT.matcher(out());
        if (!port.find()) {
            throw new AssertionError("the application ended:\n" + out() + errors());
        }
        return port.group(1);
    }

    String out() {
        return read("out.txt");
    }

    String errors() {
        return read("errors.txt");
    }

    private String read(String file) {
        try {
            return Files.readString(folder.resolve(file));
        } catch (IOException failure) {
            throw new AssertionError(failure);
        }
    }

    /** A response of the shop. */
    record Answer(int status, String body) {}

    Answer get(String path) {
        return send("GET", path).join();
    }

    Answer post(String path) {
        return send("POST", path).join();
    }

    CompletableFuture<Answer> send(String method, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(Waiting.LONGEST.multipliedBy(2))
                .build();
        return client.sendAsync(request, BodyHandlers.ofString()).thenApply(Application::answer);
    }

    private static Answer answer(HttpResponse<String> response) {
        return new Answer(response.statusCode(), response.body());
    }

    /** Makes the next calls at a fault point fail. */
    void failing(String place, int times) {
        send("PUT", "/trouble/" + place + "?failures=" + times).join();
    }

    /** Makes the calls at a fault point hang until it is released. */
    void holding(String place) {
        send("PUT", "/trouble/" + place + "?hold=true").join();
    }

    void release(String place) {
        send("DELETE", "/trouble/" + place).join();
    }

    /** Returns how many calls have reached a fault point since it was set to fail or hang. */
    int calls(String place) {
        return number("calls", place);
    }

    /** Returns how many calls are blocked at a fault point. */
    int held(String place) {
        return number("there", place);
    }

    private int number(String field, String place) {
        String seen = get("/trouble/" + place).body();
        Matcher number = Pattern.compile("\"" + field + "\":(\\d+)").matcher(seen);
        if (!number.find()) {
            throw new AssertionError(seen);
        }
        return Integer.parseInt(number.group(1));
    }

    /** Asks the process to exit, and returns its exit code. */
    CompletableFuture<Integer> end() {
        process.destroy();
        return process.onExit().thenApply(Process::exitValue);
    }

    /** Kills the process, as {@code kill -9} does. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        try {
            end().get(Waiting.LONGEST.toSeconds(), TimeUnit.SECONDS);
        } catch (Exception failure) {
            throw new AssertionError("the application does not end", failure);
        } finally {
            process.destroyForcibly();
        }
    }
}
