package dev.reknit.stops;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.RecordedEvents;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.concurrent.CompletableFuture;

/** An environment in real time with a small store, bound to the test's thread until it is closed. */
final class Application implements AutoCloseable {
    final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    final RecordedEvents events = new RecordedEvents();
    private final Environment.Binding binding = environment.bind();

    /** Takes the settings of the default store, each as {@code name=value}. */
    Application(String... settings) {
        environment.add(events);
        for (String each : settings) {
            String[] pair = each.split("=", 2);
            Reknit.configuration().set("reknit.store.default." + pair[0], pair[1]);
        }
    }

    /** Runs a task on a new thread, in the current environment. */
    static CompletableFuture<Void> start(Runnable task) {
        Environment current = Environment.current();
        return CompletableFuture.runAsync(
                () -> {
                    try (Environment.Binding bound = current.bind()) {
                        task.run();
                    }
                },
                each -> {
                    Thread thread = new Thread(each);
                    thread.setDaemon(true);
                    thread.start();
                });
    }

    /** Runs the command line, checks its exit code, and returns its output. */
    static String command(int exitCode, String... arguments) {
        StringWriter output = new StringWriter();
        int actual = dev.reknit.cli.Reknit.run(new PrintWriter(output), new PrintWriter(output), arguments);
        assertThat(actual).as(output.toString()).isEqualTo(exitCode);
        return output.toString();
    }

    static void verify(Object store) {
        assertThat(command(0, "verify", store.toString())).contains("Nothing is wrong");
    }

    @Override
    public void close() {
        Reknit.shutdown();
        binding.close();
    }
}
