package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.Program.Way;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A rollback restores the state and nothing else, or the build asks. Each remedy gives the right result. */
@Tag("integration")
class RestoredObjectsTest {
    private static final String CHECK = """
        package com.acme;
        class Check {
            interface Body { void run() throws Exception; }
            static void fail() { throw new IllegalStateException("declined"); }
            static void print(String name, Body call, Callable<Object> result) throws Exception {
                String outcome = "returned";
                try { call.run(); } catch (Exception failure) {
                    outcome = String.valueOf(failure.getMessage()).contains("was not called") ? "refused"
                            : failure.getSuppressed().length > 0 ? Arrays.toString(failure.getSuppressed()) : failure.getMessage();
                }
                System.out.println(name + ": " + outcome + " " + result.call());
            }
        }
        """;

    private static final String OUTSIDE = """
        package com.acme;
        public class Sender {
            static final long[] FAILURES = new long[1];
            static final Map<String, List<String>> LINES = new HashMap<>(Map.of("a", new ArrayList<>()));
            static int[][] table;
            private final Counter sent = new Counter();
            private final Map<Integer, Account> accounts = new HashMap<>(Map.of(1, new Account()));
            private final byte[] bytes = new byte[2];
            private final List<Integer> numbers = new ArrayList<>(List.of(1, 2));
            private final List<Integer> first = numbers.subList(0, 1);
            @Ephemeral private final Counter attempts = new Counter();
            @Ephemeral private final Lockout lockout = new Lockout();
            @Ephemeral private final Audit audit = new Audit();
            @Ephemeral private final Repository repository = new Repository();
            @Ephemeral private final Map<Integer, Account> index = new HashMap<>(accounts);
            @Checkpointed void call(Runnable body) { body.run(); Check.fail(); }
            @Checkpointed void send() { attempts.increment(); sent.increment(); Check.fail(); }
            @Checkpointed void login() { lockout.failed("ann"); Check.fail(); }
            @Checkpointed void log() { audit.add("attempt"); Check.fail(); }
            @Checkpointed void count() { FAILURES[0]++; LINES.get("a").add("line"); Check.fail(); }
            @Checkpointed void fill() {
                table = new int[1100][];
                for (int row = 0; row < table.length; row++) { int[] cells = new int[1000]; cells[0] = 1; table[row] = cells; }
                Check.fail();
            }
            @Checkpointed void debit() { repository.find().debit(); index.get(1).debit(); Check.fail(); }
            @Checkpointed void byReference() { repository.all().forEach(Account::debit); Check.fail(); }
            @Checkpointed void byAnonymousClass() { new Runnable() { public void run() { repository.find().debit(); } }.run(); Check.fail(); }
            @Checkpointed void byArray(Account... given) { given[0].debit(); repository.array()[0].debit(); Check.fail(); }
            @Checkpointed void describe(StringBuilder text) { text.append("tried"); Check.fail(); }
            @Checkpointed void copy() {
                var source = java.lang.foreign.MemorySegment.ofArray(new byte[] {7, 8});
                java.lang.foreign.MemorySegment.copy(source, java.lang.foreign.ValueLayout.JAVA_BYTE, 0, bytes, 0, 2);
                Check.fail();
            }
            @Checkpointed void append() { numbers.add(3); Check.fail(); }
            public static void main(String[] arguments) throws Exception {
                Sender it = new Sender();
                StringBuilder text = new StringBuilder();
                Check.print("counter", it::send, () -> it.attempts.value() + " " + it.sent.value());
                Check.print("lockout", it::login, () -> it.lockout.failures("ann"));
                Check.print("audit", it::log, it.audit::lines);
                Check.print("static", it::count, () -> FAILURES[0] + " " + LINES);
                Check.print("table", it::fill, () -> Arrays.stream(table).filter(row -> row != null && row[0] == 1).count());
                Check.print("entities", it::debit, () -> it.repository.find().debits() + " " + it.accounts.get(1).debits());
                Account given = new Account();
                Check.print("reference", it::byReference, () -> it.repository.find().debits());
                Check.print("anonymous", it::byAnonymousClass, () -> it.repository.find().debits());
                Check.print("arrays", () -> it.byArray(given), () -> it.repository.find().debits() + " " + given.debits());
                Check.print("text", () -> it.describe(text), () -> text);
                Check.print("segment", it::copy, () -> Arrays.toString(it.bytes));
                Check.print("sublist", it::append, () -> it.numbers);
            }
        }
        class Counter { private int value; void increment() { value++; } int value() { return value; } }
        class Account { private int debits; void debit() { debits++; } int debits() { return debits; } }
        class Repository {
            private final Account row = new Account();
            Account find() { return row; }
            List<Account> all() { return List.of(row); }
            Account[] array() { return new Account[] {row}; }
        }
        class Audit {
            private final List<String> lines = new ArrayList<>();
            void add(String line) { lines.add(line); }
            List<String> lines() { return lines; }
        }
        class Unused { private final Audit audit = new Audit(); @Checkpointed void call() { audit.add(""); } }
        class Lockout {
            private final Map<String, Counter> byUser = new HashMap<>(Map.of("ann", new Counter()));
            void failed(String user) { byUser.get(user).increment(); }
            int failures(String user) { return byUser.get(user).value(); }
        }
        """;

    /** The text of each remedy follows its mistake, as in {@code [[mistake|remedy]]}. */
    private static final String ASKED = """
        package com.acme;
        import java.util.stream.*; import java.security.MessageDigest;
        public class Asked {
            static class Rows {
                private int done;
                @Checkpointed[[|(arguments = false)]] void read(List<String> errors) { errors.add("bad"); Check.fail(); }
                @Checkpointed[[|(arguments = true)]] void drain(Deque<String> jobs) { while (jobs.poll() != null) done++; Check.fail(); }
            }
            static class Sales {
                private final Map<Integer, Integer> byShop = new ConcurrentHashMap<>();
                @Checkpointed void stream(List<Integer> sales) {
                    sales.[[parallelStream|stream]]().forEach(each -> byShop.merge(each, 1, Integer::sum));
                    Check.fail();
                }
                @Checkpointed void stage() {
                    [[CompletableFuture.runAsync(() -> byShop.put(1, 1)).join();|byShop.put(1, CompletableFuture.supplyAsync(() -> 1).join());]]
                    Check.fail();
                }
                @Checkpointed void task() throws Exception {
                    try (var pool = Executors.newVirtualThreadPerTaskExecutor()) {
                        [[pool.submit(new Task(byShop)).get();|byShop.put(1, pool.submit(() -> 1).get());]]
                    }
                    Check.fail();
                }
            }
            record Task(Map<Integer, Integer> target) implements Runnable { public void run() { target.put(1, 1); } }
            static class Inventory { private int total; @Checkpointed void sell() { total++; } }
            static class Cart {
                private final Inventory inventory;
                Cart(Inventory inventory) { this.inventory = inventory; }
                [[@Checkpointed|@Atomic]] void checkout() { inventory.sell(); Check.fail(); }
            }
            static class Events {
                private volatile Queue<String> buffer = new ConcurrentLinkedQueue<>();
                [[|@Checkpointed]] void add(String event) { buffer.add(event); }
                @Checkpointed void flush() { buffer = new ConcurrentLinkedQueue<>(); Check.fail(); }
            }
            static class Mailbox {
                [[private final java.util.concurrent.locks.Lock lock = new java.util.concurrent.locks.ReentrantLock();|]]
                [[private final java.util.concurrent.locks.Condition filled = lock.newCondition();|]]
                private int letters;
                [[@Checkpointed|synchronized]] void take() throws Exception {
                    [[lock.lock(); try { while (letters == 0) filled.await(); } finally { lock.unlock(); }|while (letters == 0) wait();]]
                    letters--;
                }
                @Checkpointed [[|synchronized]] void put() { letters++; wake(); }
                private void wake() { [[lock.lock(); filled.signal(); lock.unlock();|notifyAll();]] }
            }
            static class Consumer {
                [[|@Ephemeral]] private final BlockingQueue<String> jobs = new LinkedBlockingQueue<>();
                private int done;
                void submit(String job) { jobs.add(job); }
                [[@Checkpointed|]] void work() throws Exception { finish(jobs.take()); }
                @Checkpointed void finish(String job) { done++; }
            }
            static class Hashes {
                [[|@Ephemeral]] private final transient MessageDigest digest;
                private int sums;
                Hashes() throws Exception { digest = MessageDigest.getInstance("SHA-256"); }
                @Checkpointed void sum() { digest.reset(); digest.update((byte) 1); sums++; Check.fail(); }
            }
            public static void main(String[] arguments) throws Exception {
                List<String> errors = new ArrayList<>();
                Deque<String> jobs = com.google.common.collect.Queues.newArrayDeque(List.of("a", "b"));
                Check.print("errors", () -> new Rows().read(errors), () -> errors);
                Check.print("jobs", () -> new Rows().drain(jobs), () -> jobs);
                Sales sales = new Sales();
                Check.print("stream", () -> sales.stream(IntStream.range(0, 1000).boxed().toList()), () -> sales.byShop);
                Check.print("stage", sales::stage, () -> sales.byShop);
                Check.print("task", sales::task, () -> sales.byShop);
                Inventory inventory = new Inventory();
                Check.print("cart", () -> new Cart(inventory).checkout(), () -> inventory.total);
                Events events = new Events();
                events.add("first");
                Check.print("events", events::flush, () -> events.buffer);
                Mailbox mailbox = new Mailbox();
                FutureTask<Object> consumer = new FutureTask<>(() -> { mailbox.take(); return null; });
                Thread thread = Thread.ofPlatform().start(consumer);
                while (thread.isAlive() && thread.getState() != Thread.State.WAITING) Thread.yield();
                Check.print("mailbox", () -> { mailbox.put(); consumer.get(); }, () -> mailbox.letters);
                Consumer worker = new Consumer();
                worker.submit("job");
                Check.print("queue", worker::work, () -> worker.done);
                Hashes hashes = new Hashes();
                Check.print("digest", hashes::sum, () -> hashes.sums);
            }
        }
        """;

    private static final Pattern CHOICE = Pattern.compile("\\[\\[(.*?)\\|(.*?)]]");

    private static final String ACCEPTED = """
        package com.acme;
        import java.util.stream.*;
        public class Accepted {
            private final List<Integer> squares = new ArrayList<>();
            private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
            private final Part own = new Part();
            private final AtomicLong requests = new AtomicLong();
            private final transient Map<Integer, Integer> memo = new ConcurrentHashMap<>();
            @Ephemeral private final AtomicInteger tasks = new AtomicInteger();
            private volatile boolean closed;
            static class Part { private int uses; @Checkpointed void use() { uses++; } }
            static class Monitor {
                private int value;
                synchronized void add() { value++; }
                @Checkpointed synchronized void take() { value--; Check.fail(); }
            }
            void close() { closed = true; requests.incrementAndGet(); }
            void listen(Runnable listener) { listeners.add(listener); }
            @Checkpointed void compute(Part argument) {
                Map<Integer, Integer> local = new ConcurrentHashMap<>();
                IntStream.range(0, 100).parallel().forEach(each -> {
                    local.put(each, memo.computeIfAbsent(each, key -> key * key));
                    tasks.incrementAndGet();
                });
                squares.addAll(local.values());
                own.use();
                argument.use();
                Check.fail();
            }
            static class Scheduled {
                private final AtomicInteger ticks = new AtomicInteger();
                private int starts;
                @Checkpointed void tick() { ticks.incrementAndGet(); }
                @Checkpointed void byTimer(ScheduledExecutorService timer) { starts++; timer.schedule(this::tick, 0, TimeUnit.SECONDS); }
                @Checkpointed void afterWait(ExecutorService pool) throws Exception {
                    starts += pool.submit(() -> 1).get();
                    pool.execute(this::tick);
                }
            }
            public static void main(String[] arguments) throws Exception {
                Scheduled scheduled = new Scheduled();
                Check.print("background", () -> {
                    try (var timer = Executors.newScheduledThreadPool(2)) { scheduled.byTimer(timer); scheduled.afterWait(timer); }
                }, () -> scheduled.starts + " " + scheduled.ticks);
                Accepted it = new Accepted();
                Part part = new Part();
                Check.print("parallel", () -> it.compute(part), () -> it.squares + " " + it.tasks + " " + it.own.uses + part.uses);
                Monitor monitor = new Monitor();
                monitor.add();
                Check.print("monitor", monitor::take, () -> monitor.value);
            }
        }
        """;

    private static final String COSTS = """
        package com.acme;
        import com.google.common.cache.*; import com.google.common.collect.*;
        public class Costs {
            private final Cache<Integer, String> cache = CacheBuilder.newBuilder().build();
            private final Map<Integer, String> table, ofJdk;
            private int calls;
            Costs() {
                for (int key = 0; key < 100_000; key++) cache.put(key, "old");
                table = ImmutableMap.copyOf(cache.asMap());
                ofJdk = Map.copyOf(table);
            }
            @Checkpointed void unrelated() { calls++; }
            @Checkpointed void read() { calls += table.get(1).length() + cache.getIfPresent(1).length(); }
            @Checkpointed void write() { cache.put(1, "new"); cache.invalidate(2); cache.put(-1, "new"); Check.fail(); }
            static boolean isCheap(Runnable call) {
                var threads = (com.sun.management.ThreadMXBean) java.lang.management.ManagementFactory.getThreadMXBean();
                long before = 0;
                for (int round = 0; round < 3; round++) {
                    before = threads.getCurrentThreadAllocatedBytes();
                    try { call.run(); } catch (IllegalStateException declined) {}
                }
                return threads.getCurrentThreadAllocatedBytes() - before < 50_000;
            }
            public static void main(String[] arguments) {
                Costs it = new Costs();
                System.out.println(isCheap(it::unrelated) + " " + isCheap(it::read) + " " + isCheap(it::write));
                System.out.println(it.cache.getIfPresent(1) + " " + it.cache.getIfPresent(2) + " " + it.cache.getIfPresent(-1));
            }
        }
        """;

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource(Way.class)
    void objectsOutsideTheState_keepTheirChanges(Way way) throws Exception {
        Project project = new Project(way, folder).module(CHECK, OUTSIDE);

        assertThat(project.run("com.acme.Sender"))
                .containsExactly(
                        "counter: declined 1 0",
                        "lockout: declined 1",
                        "audit: declined [attempt]",
                        "static: declined 1 {a=[line]}",
                        "table: declined 1100",
                        "entities: declined 0 0",
                        "reference: declined 0",
                        "anonymous: declined 0",
                        "arrays: declined 0 0",
                        "text: declined tried",
                        "segment: declined [0, 0]",
                        "sublist: declined [1, 2]");
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void changeThatARollbackWouldMiss_isRefusedBeforeItHappens(Way way) throws Exception {
        Project project =
                new Project(way, folder).module(CHECK, CHOICE.matcher(ASKED).replaceAll("$1"));

        assertThat(project.runDespiteErrors("com.acme.Asked"))
                .containsExactly(
                        "errors: refused []",
                        "jobs: refused [a, b]",
                        "stream: refused {}",
                        "stage: refused {}",
                        "task: refused {}",
                        "cart: refused 0",
                        "events: refused [first]",
                        "mailbox: refused 1",
                        "queue: refused 0",
                        "digest: refused 0");
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void remedies_giveTheRightState(Way way) throws Exception {
        Project project =
                new Project(way, folder).module(CHECK, CHOICE.matcher(ASKED).replaceAll("$2"));

        assertThat(project.problems()).noneMatch(each -> each.startsWith("ERROR"));
        assertThat(project.run("com.acme.Asked"))
                .containsExactly(
                        "errors: declined [bad]",
                        "jobs: declined [a, b]",
                        "stream: declined {}",
                        "stage: declined {}",
                        "task: declined {}",
                        "cart: declined 0",
                        "events: declined [first]",
                        "mailbox: returned 0",
                        "queue: returned 1",
                        "digest: declined 0");
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void threadsThatWriteNoRestoredData_areAccepted(Way way) throws Exception {
        Project project = new Project(way, folder).unverified().module(CHECK, ACCEPTED);

        assertThat(project.problems()).noneMatch(each -> each.startsWith("ERROR"));
        assertThat(project.run("com.acme.Accepted"))
                .containsExactly("background: returned 2 2", "parallel: declined [] 100 00", "monitor: declined 1");
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void largeCacheAndTable_costOnlyTheEntriesThatACallUses(Way way) throws Exception {
        Project project = new Project(way, folder).unverified().module(CHECK, COSTS);

        assertThat(project.run("com.acme.Costs")).containsExactly("true true true", "old old null");
    }
}
