package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.NoQuorumException;
import dev.reknit.OutcomeUnknownException;
import dev.reknit.launcher.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/** A member in a separate process, which answers its parent's request lines concurrently. */
final class MemberProcess implements AutoCloseable {
    /** The prefix of an article that is a separate keyed object. */
    static final String KEYED = "cart-";

    private static final String PRLIMIT = "/usr/bin/prlimit";
    private static final String ANSWER = "answer ";
    private static final String UNKNOWN = "unknown";
    private static final String REFUSED = "refused ";

    private final Process process;
    private final PrintWriter requests;
    private final AtomicLong numbers = new AtomicLong();
    private final Map<String, CompletableFuture<String>> asked = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> ended;
    private volatile boolean draining;

    /** Answers the words of a line. */
    interface Program {
        Object answer(String[] words) throws Exception;
    }

    /** Starts a class that calls {@link #member} and {@link #serve}; {@code settings} as {@link TestMember#set} takes them. */
    MemberProcess(Class<?> main, String option, String name, String members, Path folder, String... settings)
            throws IOException {
        this(List.of(), main, List.of(option), name, members, folder, settings);
    }

    /** The same through a {@code launcher}, a command that executes its arguments. */
    MemberProcess(
            List<String> launcher,
            Class<?> main,
            List<String> options,
            String name,
            String members,
            Path folder,
            String... settings)
            throws IOException {
        this(
                ChildJvm.java().options(TestMember.wovenOption()).options(options),
                launcher,
                main,
                name,
                members,
                folder,
                settings);
    }

    /** The same in a given JVM, which weaves its own classes unless it has {@link TestMember#wovenOption}. */
    MemberProcess(
            ChildJvm jvm,
            List<String> launcher,
            Class<?> main,
            String name,
            String members,
            Path folder,
            String... settings)
            throws IOException {
        ProcessBuilder builder = jvm.shortLived(false)
                .options(
                        "-XX:+UseSerialGC",
                        "-Xms256m",
                        "-Xmx512m",
                        "-Djava.util.concurrent.ForkJoinPool.common.parallelism=4",
                        "-Dorg.slf4j.simpleLogger.log.org.apache.ratis=" + System.getProperty("ratis", "ERROR"))
                .main(main, name, members, folder);
        builder.command().addAll(0, launcher);
        builder.command().addAll(List.of(settings));
        process = builder.redirectError(ProcessBuilder.Redirect.appendTo(
                        folder.resolve(name + ".err").toFile()))
                .start();
        requests = new PrintWriter(process.outputWriter(), true);
        ended = Waiting.beside(() -> process.inputReader()
                        .lines()
                        .filter(each -> each.startsWith(ANSWER))
                        .forEach(each -> {
                            String[] words = each.split(" ", 3);
                            asked.remove(words[1]).complete(words[2]);
                        }))
                .exceptionally(killed -> null);
    }

    /**
     * Answers lines such as {@code ARTICLE 5 3} (add five, concurrently with three other calls) and {@code ARTICLE 0 0}
     * (read). A single word queries the member's status, or its events with that code.
     */
    public static void main(String[] arguments) throws Exception {
        TestMember member = member(arguments);
        Stock object = member.make(Stock.class, "Inventory", "one");
        member.type("Cart").getField("percent").setInt(null, 100);
        serve(words -> {
            if (words.length == 1) {
                return switch (words[0]) {
                    case "leader" -> member.leader();
                    case "ready" -> member.cluster().isReady();
                    case "gauges" -> member.meter("healthy") + " " + member.meter("ready");
                    case "problem" -> member.cluster().getProblem();
                    case "time" -> object.moment().get("millis");
                    case "stop" -> {
                        member.close();
                        yield "stopped";
                    }
                    case "batched" -> member.batched();
                    default -> member.events(ClusterCode.valueOf(words[0]));
                };
            }
            int amount = Integer.parseInt(words[1]);
            if (words[0].equals("skew")) {
                member.skew(Duration.ofHours(amount));
                return amount;
            } else if (words[0].startsWith(KEYED)) {
                return keyed(member, words[0], amount);
            } else if (amount == 0) {
                return object.left(words[0]);
            }
            crowd(object, Integer.parseInt(words[2]));
            return object.put(words[0], amount);
        });
    }

    private static long keyed(TestMember member, String key, int amount) throws Exception {
        if (amount == History.REMOVE) {
            member.remove(key);
            return 0;
        }
        try {
            return amount == 0 ? member.cart(key).total() : member.cart(key).add(amount);
        } catch (IllegalStateException failure) {
            // The object was removed between the lookup and the call, which then must have had no effect.
            throw failure.getMessage().contains("was removed") ? new NoQuorumException("removed", failure) : failure;
        }
    }

    /** Begins other calls, so that the next one is likely to share its entry. */
    private static void crowd(Stock object, int calls) throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(calls);
        for (int i = 0; i < calls; i++) {
            var unused = Waiting.beside(() -> {
                begun.countDown();
                object.put("beside", 1);
            });
        }
        begun.await();
    }

    static TestMember member(String[] arguments) {
        TestMember member = new TestMember(arguments[0], arguments[1], Path.of(arguments[2]));
        member.environment().add(event -> {
            if (event instanceof ClusterEvent) {
                System.err.println(Instant.now() + " " + event);
            }
        });
        return member.set(Arrays.copyOfRange(arguments, 3, arguments.length));
    }

    /** Exits with its parent. */
    static void serve(Program program) {
        ExecutorService threads = Executors.newCachedThreadPool();
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .forEach(line -> {
                    String[] numbered = line.split(" ", 2);
                    threads.execute(
                            () -> System.out.println(ANSWER + numbered[0] + " " + answer(program, numbered[1])));
                });
        Runtime.getRuntime().halt(0);
    }

    private static Object answer(Program program, String line) {
        try {
            return program.answer(line.split(" "));
        } catch (NoQuorumException notMade) {
            return REFUSED + notMade.getMessage();
        } catch (OutcomeUnknownException unknown) {
            return UNKNOWN;
        } catch (Exception | AssertionError wrong) {
            wrong.printStackTrace();
            return wrong;
        }
    }

    String ask(String line) {
        return process.isAlive() && !draining ? send(line) : REFUSED + "it is not running";
    }

    private String send(String line) {
        String number = Long.toString(numbers.incrementAndGet());
        CompletableFuture<String> answer = new CompletableFuture<>();
        asked.put(number, answer);
        requests.println(number + " " + line);
        CompletableFuture.anyOf(answer, ended).join();
        return answer.getNow(UNKNOWN);
    }

    /** As {@link Clients.Through#ask}. */
    int ask(String article, int amount) {
        return ask(article, amount, 0);
    }

    /** The same, but concurrently with a given number of other calls. */
    int ask(String article, int amount, int beside) {
        String answer = ask(article + " " + amount + " " + beside);
        if (answer.startsWith(REFUSED) || (answer.equals(UNKNOWN) && amount == 0)) {
            throw new NoQuorumException(answer, null);
        } else if (answer.equals(UNKNOWN)) {
            throw new OutcomeUnknownException(article, null);
        }
        return Integer.parseInt(answer);
    }

    /** Drains its requests, and shuts the member down cleanly. */
    void stop() throws Exception {
        draining = true;
        Waiting.until(asked::isEmpty);
        assertThat(send("stop")).isEqualTo("stopped");
    }

    void awaitReady() throws Exception {
        Waiting.until(() -> ask("ready").equals("true"));
    }

    static boolean canFillDisk() {
        return Files.isExecutable(Path.of(PRLIMIT));
    }

    /** Makes every write to a file fail, or succeed again. Unlike a small volume, this needs no privileges. */
    void fillDisk(boolean full) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder(PRLIMIT, "--pid=" + process.pid(), "--fsize=" + (full ? "0:" : "unlimited:"))
                        .start()
                        .waitFor())
                .isZero();
    }

    /** Sends the process a signal, such as {@code STOP}. */
    void signal(String name) throws IOException, InterruptedException {
        ChildJvm.signal(process, name);
    }

    /** Kills it, as {@code kill -9} does. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
