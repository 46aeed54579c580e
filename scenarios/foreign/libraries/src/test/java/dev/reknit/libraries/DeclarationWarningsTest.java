package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.Program.Way;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.Problem;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The build asks for declarations. None of the warnings fails it under {@code failOnWarning}. */
@Tag("integration")
class DeclarationWarningsTest {
    @TempDir
    Path folder;

    @Test
    void givenThreadSafeObjects_areReported_butNoOwnOrAnnotatedOnes() throws Exception {
        assertThat(problems("""
                class Stock { volatile int n; @Atomic void take() { n--; } }
                class Quiet { @Ephemeral final AtomicLong calls = new AtomicLong(); }
                class Busy { volatile int calls; }
                class Caller { final Busy busy; Caller(Busy b) { busy = b; } @Checkpointed void run() {} }
                class Board {
                    final List<Runnable> listeners = new CopyOnWriteArrayList<>();
                    int moves;
                    void clear() { moves = 0; }
                    @Checkpointed void move() { moves++; }
                }
                @org.springframework.stereotype.Service public class Roles {
                    final org.springframework.cache.CacheManager caches;
                    final io.micrometer.core.instrument.MeterRegistry meters;
                    final BlockingQueue<String> jobs;
                    final BlockingQueue<String> own = new LinkedBlockingQueue<>();
                    final Stock stock;
                    final Quiet quiet;
                    int version;
                    Roles(org.springframework.cache.CacheManager c, io.micrometer.core.instrument.MeterRegistry m,
                            BlockingQueue<String> j, Stock s, Quiet q) { caches = c; meters = m; jobs = j; stock = s; quiet = q; }
                    @Checkpointed void reload() { version++; }
                }"""))
                .map(each -> each.severity() + " " + each.message().replaceFirst(".*? in (\\w+).*", "$1"))
                .containsExactly("WARNING busy", "ERROR jobs");
    }

    @Test
    void threadSafeTypeOfALibrary_isAnError_untilItsFieldIsDeclared() throws Exception {
        assertThat(problems("""
                public class Login {
                    final RateLimiter limiter = RateLimiter.create(1);
                    final org.quartz.simpl.RAMJobStore jobs = new org.quartz.simpl.RAMJobStore();
                    @Ephemeral final RateLimiter service = RateLimiter.create(1);
                    @OwnsState final RateLimiter data = RateLimiter.create(1);
                    @OwnsState static RateLimiter shared;
                    @OwnsState final BlockingQueue<String> queue;
                    final RateLimiter bean;
                    final io.micrometer.core.instrument.MeterRegistry meters =
                            new io.micrometer.core.instrument.simple.SimpleMeterRegistry();
                    final com.google.common.collect.HashBasedTable<String, String, String> table = null;
                    Login(BlockingQueue<String> q, RateLimiter b) { queue = q; bean = b; }
                    @Checkpointed void login() {}
                }
                @OwnsState class Owner { final RateLimiter limiter = null; @Checkpointed void run() {} }
                """.replace("RateLimiter", "com.google.common.util.concurrent.RateLimiter")))
                .allMatch(each -> each.severity() == Problem.Severity.ERROR)
                .map(Problem::line)
                .satisfiesExactly(
                        each -> assertThat(each).contains("Login.shared", "is not state"),
                        each -> assertThat(each).contains("RateLimiter in limiter", "@Ephemeral", "@OwnsState"),
                        each -> assertThat(each).contains("RAMJobStore in jobs"));
    }

    @Test
    void meterOfADurableClass_andAConcurrentMultiset_areErrors_untilTheyAreDeclared() throws Exception {
        assertThat(problems("""
                @Checkpointed public class Till {
                    Counter failures;
                    @Ephemeral Counter calls;
                    transient Counter retries;
                    @Journaled void sell() {}
                }
                class Shop {
                    final com.google.common.collect.ConcurrentHashMultiset<String> sold = null;
                    @Checkpointed void sell() {}
                }
                """.replace("Counter", "io.micrometer.core.instrument.Counter")))
                .filteredOn(each -> each.severity() == Problem.Severity.ERROR)
                .map(Problem::line)
                .satisfiesExactlyInAnyOrder(
                        each -> assertThat(each).contains("Counter in failures", "@Ephemeral", "@OwnsState"),
                        each -> assertThat(each).contains("ConcurrentHashMultiset in sold"));
    }

    @Test
    void changeOfALoadedEntity_isAnError_butNoReadOrNewObject() throws Exception {
        assertThat(problems("""
                class Account {
                    private int balance;
                    int balance() { return balance; }
                    void debit() { balance--; }
                    @Checkpointed void covered() { balance--; }
                }
                interface Accounts { <T> T find(Class<T> type); Optional<Account> byId(); }
                public class Billing {
                    @Ephemeral Accounts accounts;
                    final List<Account> charged = new ArrayList<>();
                    private Account load() { return accounts.byId().orElseThrow(); }
                    @Retry @Checkpointed void charge() { Account a = accounts.find(Account.class); a.debit(); charged.add(a); }
                    @Retry @Checkpointed void indirect() { load().debit(); }
                    @Retry @Checkpointed int read() { return load().balance(); }
                    @Retry @Checkpointed void create() { Account a = new Account(); a.debit(); charged.add(a); }
                    @Retry @Checkpointed void advised(Account a) { a.debit(); load().covered(); charged.get(0).debit(); }
                    @Idempotent @Retry @Checkpointed void declared() { load().debit(); }
                    @Checkpointed void once() { load().debit(); }
                }"""))
                .allMatch(each -> each.severity() == Problem.Severity.ERROR)
                .map(Problem::member)
                .containsExactly("charge()", "indirect()");
    }

    @Test
    void methodBeyondTheLimitOfUseBarriers_isReported() throws Exception {
        String copy = "to.set(from.get());";
        assertThat(problems("""
                class Form { int p; int get() { return p; } void set(int value) { p = value; } }
                public class Desk {
                    @Checkpointed void fits(Form from, Form to) { %s }
                    @Checkpointed void exceeds(Form from, Form to) { %s }
                }""".formatted(copy.repeat(60), copy.repeat(61))))
                .map(each -> each.code() + " " + each.member())
                .containsExactly("METHOD_TOO_LONG exceeds(Form,Form)");
    }

    @Test
    void implementations_areCheckedForConstantsAndTransientFields() throws Exception {
        assertThat(problems("""
                class Courier { static final Courier NONE = new Courier(); int load; }
                class Parcel { Courier courier = Courier.NONE; transient String label; Parcel(String l) { label = l; } }
                interface Parcels {}
                class InMemory implements Parcels {
                    final List<Parcel> all = new ArrayList<>();
                    transient String kept;
                    InMemory(String k) { kept = k; }
                }
                @Checkpointed public class Depot { private final Parcels parcels = new InMemory(""); }"""))
                .allMatch(each -> each.code() == WeaveCode.STATE_BEHIND_SUPERTYPE)
                .satisfiesExactly(
                        each -> assertThat(each.message()).contains("Courier.NONE"),
                        each -> assertThat(each.message()).contains("without label"));
    }

    @Test
    void obstacleInALibrary_isLeftToTheRuntime_andSelectsNoReplay() throws Exception {
        assertThat(problems("""
                @Checkpointed public class Office {
                    final com.google.common.eventbus.EventBus bus = new com.google.common.eventbus.EventBus();
                    org.apache.poi.hssf.usermodel.HSSFWorkbook workbook;
                    @Journaled void clear() { workbook = null; }
                }"""))
                .isNotEmpty()
                .allMatch(each -> each.code() == WeaveCode.STATE_LIBRARY_FIELD
                        && each.message().startsWith("Office.bus"));
    }

    @Test
    void wrongDeclarations_areReported() throws Exception {
        assertThat(problems(
                        """
                @Ephemeral class Both { @Checkpointed void run() {} }
                class Base { int n; }
                @Ephemeral class Derived extends Base {}
                @Checkpointed public class Empty { @Ephemeral int n; @Journaled void add() { n++; } }""",
                        "reknit/ephemeral = org.quartz.simpl.RAMJobStore.lok, java.io.Writer",
                        "reknit/ephemeral = org.Missing, org.quartz.Job"))
                .map(each -> each.className() + " " + (each.code() == null ? each.severity() : each.code()))
                .containsExactlyInAnyOrder(
                        "com.acme.Both ERROR",
                        "com.acme.Derived ERROR",
                        "com.acme.Empty STATE_EMPTY",
                        "reknit.properties EPHEMERAL_UNMATCHED",
                        "reknit.properties EPHEMERAL_UNMATCHED",
                        "reknit.properties EPHEMERAL_UNMATCHED");
    }

    private List<Problem> problems(String source, String... settings) throws Exception {
        return new DeclaringProgram(Way.BUILD, folder)
                .build(source, List.of(settings))
                .problems();
    }
}
