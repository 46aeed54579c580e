package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.Program.Way;
import dev.reknit.weaver.check.Problem;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A service that many calls share, with and without a declaration. */
@Tag("integration")
class EphemeralClassesTest {
    /** The first request of each job fails, after another thread has made a request too. */
    private static final String JOBS = """
            public class Jobs {
                interface Api { String fetch(boolean fails); }
                /*declaration*/ static class Client implements Api {
                    final AtomicLong requests = new AtomicLong();
                    public String fetch(boolean fails) {
                        requests.incrementAndGet();
                        /*statistics*/
                        if (!fails) return "file";
                        CompletableFuture.runAsync(() -> fetch(false), task -> new Thread(task).start()).join();
                        throw new IllegalStateException();
                    }
                    private int total;
                    private final int[] counts = new int[1];
                    private final Map<String, List<String>> seen = new HashMap<>();
                    synchronized void count() {
                        total++;
                        counts[0]++;
                        seen.computeIfAbsent("", any -> new ArrayList<>()).add("");
                    }
                }
                static class Job {
                    private final Api client;
                    private final List<String> files = new ArrayList<>();
                    @Ephemeral int attempts;
                    Job(Api client) { this.client = client; }
                    void work() { files.add("begun"); files.add(client.fetch(attempts++ == 0)); }
                    @Checkpointed void handle() { work(); }
                    @Retry(jitter = 0) @Checkpointed void download() { work(); }
                    @Retry(jitter = 0) @Checkpointed void configured() { work(); }
                    @Retry(jitter = 0) @Checkpointed @Idempotent void idempotent() { work(); }
                    @Retry(jitter = 0) void outer() { handle(); }
                    @Retry(jitter = 0) @Idempotent void listener() { handle(); }
                }
                public static void main(String[] methods) throws Exception {
                    ExecutorService pool = Executors.newFixedThreadPool(8);
                    Client client = new Client();
                    for (String method : methods) {
                        List<Job> jobs = new ArrayList<>();
                        while (jobs.size() < (methods.length == 1 ? 100 : 1)) jobs.add(new Job(client));
                        pool.invokeAll(jobs.stream()
                                .<Callable<Object>>map(job -> () -> Job.class.getDeclaredMethod(method).invoke(job))
                                .toList());
                        System.out.print(jobs.stream().filter(job -> job.files.size() == 2).count() + " ");
                    }
                    System.out.println(List.of(
                            client.requests, client.total, client.counts[0], client.seen.getOrDefault("", List.of()).size()));
                    pool.shutdown();
                }
            }""";

    private static final String SHOP = """
            @Ephemeral class Client implements Cloneable { int requests; }
            class Order { final Client client; Order(Client client) { this.client = client; } }
            @Checkpointed public class Shop {
                private final Client client = new Client();
                private final Cloneable bySupertype = client;
                private final List<Object> values = new ArrayList<>();
                private Order order;
                @Journaled void add(int kind) {
                    client.requests++;
                    values.add(kind == 0 ? "data" : kind == 1 ? client : new Order(client));
                }
                public static void main(String[] arguments) {
                    Shop shop = new Shop();
                    for (int kind = 0; kind < 3; kind++) {
                        try { shop.add(kind); } catch (StateCaptureException e) { System.out.println(e.getMessage()); }
                    }
                    System.out.println(shop.values + " " + ((Client) shop.bySupertype).requests);
                    Runtime.getRuntime().halt(0);
                }
            }""";

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    void declaredClient_letsAllJobsSucceed_andCountsExactly(Way way) throws Exception {
        String source = JOBS.replace("/*statistics*/", "count();");
        DeclaringProgram program = new DeclaringProgram(way, folder);
        if (way == Way.BUILD) {
            program.build(source.replace("/*declaration*/", "@Ephemeral"), List.of());
        } else {
            program.build(source, List.of("reknit/ephemeral = com.acme.Jobs$Api, com.acme.Missing"));
        }

        assertThat(program.problems()).isEmpty();
        assertThat(program.run(true, "download")).isEqualTo("100 [300, 300, 300, 300]");
        assertThat(program.log().lines().filter(each -> each.contains("reknit/ephemeral")))
                .hasSize(way == Way.AGENT ? 1 : 0);
    }

    @Test
    void undeclaredClient_isNamed_andOnlyDeclaredMethodsAreRetried() throws Exception {
        DeclaringProgram program = new DeclaringProgram(Way.BUILD, folder)
                .build(JOBS, List.of("com.acme.Jobs$Job/configured/Retry/afterConflict = true"));

        assertThat(program.problems())
                .singleElement()
                .extracting(Problem::message)
                .asString()
                .contains("in client", "its class @Ephemeral");
        assertThat(program.run(false, "listener", "download", "idempotent", "outer", "configured", "listener"))
                .startsWith("1 0 0 0 1 1 [");
        assertThat(program.log()).containsPattern("ROLLBACK_CONFLICT.*Job.client.requests.*@Ephemeral.*@Atomic");
    }

    @Test
    void durableObject_keepsTheConstructedClient_andRejectsItElsewhere() throws Exception {
        DeclaringProgram program = new DeclaringProgram(Way.BUILD, folder).build(SHOP, List.of());

        assertThat(program.run(true))
                .contains("declared not to be state", "without its ephemeral field client")
                .endsWith("[data] 3");
        assertThat(program.run(true)).endsWith("[data, data] 3");
    }
}
