package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.Program.Way;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A program gets the right result or a refusal whose remedy gives that result, with the plugin and with the agent. */
@Tag("integration")
class RepeatedCallsTest {
    private static final String VENDOR = """
        package org.vendor;
        public class Cards {
            public static final AtomicInteger CHARGES = new AtomicInteger();
            public static String charge() throws java.io.IOException {
                CHARGES.incrementAndGet();
                throw new java.io.IOException("reply lost");
            }
            public static <T> T attempt(Callable<T> work) throws Exception { return work.call(); }
        }
        """;

    private static final String CHECK = """
        package com.acme;
        class Check {
            static void print(String name, Callable<Object> call) {
                Object outcome;
                try { outcome = call.call(); } catch (Exception failure) {
                    outcome = String.valueOf(failure.getMessage()).contains("was not called") ? "refused" : failure.getClass().getSimpleName();
                }
                System.out.println(name + ": " + outcome + " " + org.vendor.Cards.CHARGES.getAndSet(0));
            }
            /** Returns after the timeout, as a client that ignores the interrupt does. */
            static void outlastTimeout() {
                while (!Thread.currentThread().isInterrupted()) { java.util.concurrent.locks.LockSupport.park(); }
            }
        }
        """;

    /** The places of the remedies are marked by their names. */
    private static final String SHOP = """
        package com.acme;
        import dev.reknit.preset.Resilient; import org.vendor.Cards; import java.util.stream.*;
        public class Shop {
            final List<Callable<String>> vendors = List.of(Cards::charge, Cards::charge);
            static class Pool { List<Callable<String>> all = new Shop().vendors;
                @Redundant(from = "all") /*WRITE*/ Callable<String> any;
                String pay() throws Exception { return any.call(); } }
            @Resilient /*WRITE*/ String pay() throws Exception { return Cards.charge(); }
            @Resilient(timeout = 50) /*WRITE*/ String place() { Cards.CHARGES.incrementAndGet(); Check.outlastTimeout(); return "placed"; }
            @Idempotent(false) int charge(int card) { return Cards.CHARGES.incrementAndGet(); }
            @Retry /*WRITE*/ String bill() throws Exception {
                Stream.of(1, 2, 3).gather(Gatherers.mapConcurrent(4, this::charge)).toList();
                throw new java.io.IOException("mail");
            }
            static class Base { int attempt() { return Cards.CHARGES.incrementAndGet(); } }
            @RateLimit(1) static class Login extends Base { void other() {} /*OVERRIDE*/ }
            public static void main(String[] arguments) {
                Check.print("vendor", new Shop()::pay);
                Check.print("pool", () -> new Pool().pay());
                Check.print("slow", new Shop()::place);
                Check.print("gatherer", new Shop()::bill);
                Check.print("inherited", () -> { Login login = new Login(); login.attempt(); return login.attempt(); });
            }
        }
        """;

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource(Way.class)
    void unknownEffect_isRefusedBeforeItHappens(Way way) throws Exception {
        Project project = new Project(way, folder).module(VENDOR).module(CHECK, SHOP);

        assertThat(project.runDespiteErrors("com.acme.Shop"))
                .containsExactly(
                        "vendor: refused 0",
                        "pool: refused 0",
                        "slow: refused 0",
                        "gatherer: refused 0",
                        "inherited: refused 0");
        assertThat(way == Way.BUILD ? String.join("\n", project.problems()) : project.log())
                .contains("Shop.pay()", "Pool.any", "Shop.place()", "Gatherers.mapConcurrent", "Base.attempt()");
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void remedies_giveOneEffect(Way way) throws Exception {
        String shop = SHOP.replace("/*WRITE*/", "@Idempotent(false)")
                .replace("/*OVERRIDE*/", "@Override int attempt() { return super.attempt(); }");
        Project project = new Project(way, folder).module(VENDOR).module(CHECK, shop);

        assertThat(project.problems()).isEmpty();
        assertThat(project.run("com.acme.Shop"))
                .containsExactly(
                        "vendor: IOException 1",
                        "pool: IOException 1",
                        "slow: placed 1",
                        "gatherer: IOException 3",
                        "inherited: RateLimitException 1");
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void outcomesAndArguments_areExact(Way way) throws Exception {
        Project project = new Project(way, folder).module(VENDOR).module(CHECK, """
            package com.acme;
            import dev.reknit.preset.Resilient; import org.vendor.Cards; import java.io.*;
            public class Exact {
                private int sold;
                @Resilient(timeout = 50) @Idempotent(false) @Fallback(fallbackMethod = "none")
                String late() { Check.outlastTimeout(); return "receipt"; }
                @Timeout(50) @Retry @Fallback(fallbackMethod = "none")
                String lateWithin() { charge(); Check.outlastTimeout(); return "receipt"; }
                @Timeout(50) @Fallback(fallbackMethod = "none")
                String unrepeated() { charge(); Check.outlastTimeout(); return "receipt"; }
                @Timeout(50) @Idempotent(false) String interrupted() throws Exception { new CountDownLatch(1).await(); return ""; }
                @Timeout(50) String plain() { Check.outlastTimeout(); return "late"; }
                @Idempotent(false) void charge() { Cards.CHARGES.incrementAndGet(); }
                @Resilient @Idempotent String read() throws IOException { return Cards.charge(); }
                @Retry String retried() throws IOException { return Cards.charge(); }
                @Retry int scan(InputStream in) throws IOException { return in.read(); }
                @Checkpointed @Classify(failIf = "isDeclined") @Fallback(fallbackMethod = "none")
                String replaced() { sold++; return "declined"; }
                @Checkpointed @Classify(failIf = "isDeclined") @CircuitBreaker String delivered() { sold++; return "declined"; }
                boolean isDeclined(String result) { return true; }
                String none() { return "none"; }
                public static void main(String[] arguments) {
                    Exact exact = new Exact();
                    Check.print("late", exact::late);
                    Check.print("late within", exact::lateWithin);
                    Check.print("unrepeated", exact::unrepeated);
                    Check.print("unrepeated again", exact::unrepeated);
                    Check.print("interrupted", exact::interrupted);
                    Check.print("plain", exact::plain);
                    Check.print("read", exact::read);
                    Check.print("retry", exact::retried);
                    Check.print("replaced", () -> exact.replaced() + " " + exact.sold);
                    Check.print("delivered", () -> exact.delivered() + " " + exact.sold);
                    Check.print("mark", () -> {
                        InputStream in = new BufferedInputStream(new ByteArrayInputStream(new byte[] {7, 8, 9}));
                        in.mark(10); in.read(); exact.scan(in); in.reset();
                        return in.read();
                    });
                }
            }
            """);

        assertThat(project.run("com.acme.Exact"))
                .containsExactly(
                        "late: receipt 0",
                        "late within: receipt 1",
                        "unrepeated: receipt 1",
                        "unrepeated again: receipt 1",
                        "interrupted: TimeoutException 0",
                        "plain: TimeoutException 0",
                        "read: IOException 5",
                        "retry: IOException 4",
                        "replaced: none 0 0",
                        "delivered: declined 1 0",
                        "mark: 7 0");
    }

    @Test
    void functionForALibrary_isAcceptedOnceItIsDeclaredToRunInPlace() throws Exception {
        String source = """
            package com.acme;
            import com.google.common.collect.Iterables;
            public class Orders {
                @Idempotent(false) boolean charge(int card) { return true; }
                @Retry boolean bill() { return Iterables.all(List.of(1), this::charge); }
            }
            """;
        List<String> problems =
                new Project(Way.BUILD, folder.resolve("first")).module(source).problems();
        assertThat(problems)
                .singleElement()
                .asString()
                .endsWith("reknit/runsInPlace = com.google.common.collect.Iterables.all");

        String line = problems.getFirst().substring(problems.getFirst().lastIndexOf("reknit/"));
        assertThat(new Project(Way.BUILD, folder.resolve("second"))
                        .settings(line)
                        .module(source)
                        .problems())
                .isEmpty();
    }

    @Test
    void fallbackInsideACacheWithoutTheStarter_isRefused() throws Exception {
        Project project = new Project(Way.BUILD, folder).module("""
            package com.acme;
            public class Prices {
                @org.springframework.cache.annotation.Cacheable("prices") @Fallback(fallbackMethod = "unknown")
                public String price() { return "995"; }
                String unknown() { return "unknown"; }
            }
            """);

        assertThat(project.problems())
                .singleElement()
                .asString()
                .startsWith("ERROR")
                .contains("move @Fallback to a caller");
    }

    /** The first version keeps the changes of its failed result, as earlier releases did beside a fallback. */
    @ParameterizedTest
    @EnumSource(Way.class)
    void pendingCommandWithAFailedResult_isReplayedAsItRan(Way way) throws Exception {
        String till = """
            package com.acme;
            @Checkpointed(journal = JournalMode.CALLS) public class Till {
                private int tried;
                @Journaled @Classify(failIf = "isDeclined") /*FALLBACK*/ String pay() { tried++; return "declined"; }
                private String none() { return "none"; }
                private boolean isDeclined(String result) { return result.equals("declined"); }
                public static void main(String[] arguments) {
                    Till till = new Till();
                    System.out.println(till.tried + " " + till.pay() + " " + till.tried);
                    Runtime.getRuntime().halt(0);
                }
            }
            """;
        assertThat(new Project(way, folder).module(till).run("com.acme.Till")).containsExactly("0 declined 1");

        Project next =
                new Project(way, folder).module(till.replace("/*FALLBACK*/", "@Fallback(fallbackMethod = \"none\")"));

        assertThat(next.run("com.acme.Till")).containsExactly("1 none 1");
        assertThat(next.run("com.acme.Till")).containsExactly("1 none 1");
    }
}
