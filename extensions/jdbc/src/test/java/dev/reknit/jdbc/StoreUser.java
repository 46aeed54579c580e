package dev.reknit.jdbc;

import dev.reknit.Durability;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** A process that keeps a store open, appends each number of its input, and prints the outcome. */
public final class StoreUser implements AutoCloseable {
    private final Process process;
    private final BufferedReader answers;

    private StoreUser(Process process) {
        this.process = process;
        this.answers = process.inputReader(StandardCharsets.UTF_8);
    }

    public static StoreUser start(String url, String name, String lease) throws IOException {
        return start(StoreUser.class, url, name, lease);
    }

    /** Starts another process that answers each number with a line. */
    public static StoreUser start(Class<?> main, String... arguments) throws IOException {
        return launch("", main, arguments);
    }

    /** The same with the woven classes on its class path. */
    public static StoreUser startWoven(Class<?> main, String... arguments) throws IOException {
        return launch(WovenClasses.WOVEN + File.pathSeparator, main, arguments);
    }

    public Stream<String> answers() {
        return answers.lines();
    }

    private static StoreUser launch(String first, Class<?> main, String... arguments) throws IOException {
        Process process = ChildJvm.java()
                .classPath(first + System.getProperty("java.class.path"))
                .main(main.getName(), List.of(arguments))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        return new StoreUser(process);
    }

    /** The code that runs in the child process. */
    public static void main(String[] arguments) throws IOException {
        configure(Environment.system(), arguments[0], arguments[1], arguments[2]);
        Store store = Stores.of(Environment.system()).named("default");
        BufferedReader numbers = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String each = numbers.readLine(); each != null; each = numbers.readLine()) {
            int number = Integer.parseInt(each);
            try {
                long unused = store.append(1, buffer -> buffer.putInt(number), Durability.SYNC);
                System.out.println("done");
            } catch (StoreException refused) {
                System.out.println(refused.getMessage());
            }
        }
    }

    public static void configure(Environment environment, String url, String name, String lease) {
        environment.configuration().set("reknit.store.default.type", "jdbc");
        environment.configuration().set("reknit.store.default.url", url);
        environment.configuration().set("reknit.store.default.name", name);
        environment.configuration().set("reknit.store.default.lease", lease);
    }

    /** Makes it append a number, and waits for its answer. */
    public String append(int number) throws IOException {
        begin(number);
        return answers.readLine();
    }

    /** Makes it append a number. */
    void begin(int number) throws IOException {
        process.getOutputStream().write((number + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    /** Sends the process a signal. */
    public void signal(String name) throws IOException, InterruptedException {
        ChildJvm.signal(process, name);
    }

    @Override
    public void close() throws InterruptedException {
        int unused = process.destroyForcibly().waitFor();
    }
}
