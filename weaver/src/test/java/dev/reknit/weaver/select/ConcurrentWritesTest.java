package dev.reknit.weaver.select;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The build names the methods whose rollback can meet another thread's write, and no others. */
class ConcurrentWritesTest {
    static class Counts {
        int hits;
        int misses;
    }

    static class Account {
        final ReentrantLock lock = new ReentrantLock();
        final long[] slots = new long[2];
        final Map<String, Integer> totals = new HashMap<>();
        final AtomicLong ids = new AtomicLong();
        final Counts counts = new Counts();
        long balance;
        int version;

        @Ephemeral
        int calls;

        void deposit() {
            lock.lock();
            try {
                balance++;
                slots[0]++;
                count("in");
                ids.incrementAndGet();
                counts.hits++;
                calls++;
            } finally {
                lock.unlock();
            }
        }

        private void count(String key) {
            totals.merge(key, 1, Integer::sum);
        }

        void delegate() {
            otherFields();
        }

        @Checkpointed
        long field() {
            return balance--;
        }

        @Checkpointed
        long element() {
            return --slots[0];
        }

        @Atomic
        void key(List<String> keys) {
            keys.forEach(each -> count(each.trim()));
        }

        @Checkpointed
        synchronized void atomic() {
            ids.set(0);
        }

        @Checkpointed
        void otherFields() {
            version += totals.size();
            counts.misses++;
            calls++;
        }
    }

    static class Monitored {
        final Object lock = new Object();
        int balance;

        synchronized void deposit() {
            balance++;
        }

        void depositInBlock() {
            synchronized (this) {
                balance++;
            }
        }

        @Checkpointed
        synchronized void method(Runnable pay) {
            balance--;
            pay.run();
        }

        @Checkpointed
        String block(Runnable pay) {
            synchronized (this) {
                balance--;
                pay.run();
            }
            return String.valueOf(1);
        }

        @Checkpointed
        void blockAtTheEnd(Runnable pay) {
            pay.run();
            synchronized (this) {
                balance--;
            }
        }

        @Checkpointed
        void helper() {
            deposit();
        }

        @Checkpointed
        void failsAfterBlock(Runnable pay) {
            synchronized (this) {
                balance--;
            }
            pay.run();
        }

        @Checkpointed
        void otherMonitor(Runnable pay) {
            synchronized (lock) {
                balance--;
                pay.run();
            }
        }
    }

    static class Annotated {
        final Object mutex = new Object();
        List<String> messages = new ArrayList<>();

        @Checkpointed
        void buffer(String message) {
            synchronized (mutex) {
                messages.add(message);
            }
        }

        @Checkpointed
        void flush(Runnable send) {
            synchronized (mutex) {
                messages = new ArrayList<>();
            }
            send.run();
        }
    }

    static class Unlocked {
        final Queue<String> messages = new ConcurrentLinkedQueue<>();

        void buffer(String message) {
            messages.add(message);
        }

        @Checkpointed
        void flush() {
            messages.clear();
        }
    }

    static class SingleThreaded {
        int balance;

        void deposit() {
            balance++;
        }

        @Checkpointed
        void pay() {
            balance--;
        }
    }

    static class Jobs {
        final Queue<String> queue = new ConcurrentLinkedQueue<>();

        void submit() {
            queue.add("job");
        }

        int size() {
            return queue.size();
        }
    }

    static class Service {
        final Jobs given;
        final Jobs own = new Jobs();

        @Ephemeral
        final Jobs excluded;

        Service(Jobs jobs) {
            given = jobs;
            excluded = jobs;
        }

        @Checkpointed
        void writing() {
            given.submit();
        }

        @Checkpointed
        int harmless() {
            own.submit();
            excluded.submit();
            return given.size();
        }
    }

    @Checkpointed
    static class Inventory {
        final List<String> orders = new ArrayList<>();

        @Journaled
        void sell(String order) {
            orders.add(order);
        }

        @Journaled
        void sellAll(List<String> all) {
            all.forEach(this::sell);
            sell(all.isEmpty() ? "none" : "end");
        }

        @Journaled
        void forward(Inventory other) {
            other.sell("order");
        }

        int size() {
            return orders.size();
        }
    }

    static class Stock {
        int sold;

        @Checkpointed
        void sell() {
            sold++;
        }

        int size() {
            return sold;
        }
    }

    static class Cart {
        final Stock given;
        final Stock own = new Stock();

        Cart(Stock stock) {
            given = stock;
        }

        @Checkpointed
        void direct() {
            given.sell();
        }

        @Checkpointed
        void inLambda(List<String> all) {
            all.forEach(_ -> given.sell());
        }

        @Checkpointed
        int harmless(Stock argument) {
            own.sell();
            argument.sell();
            return given.size();
        }

        @Atomic
        void atomic() {
            given.sell();
        }
    }

    @Test
    void plainWriter_isReportedOnlyForTheSameState() {
        assertThat(refused(Account.class)).containsExactly("field", "element", "key", "atomic");
        assertThat(refused(Annotated.class)).isEmpty();
        assertThat(refused(Unlocked.class)).containsExactly("flush");
        assertThat(refused(SingleThreaded.class)).isEmpty();
    }

    @Test
    void monitor_isReportedOnlyIfItIsReleasedBeforeTheRollback() {
        assertThat(refused(Monitored.class)).containsExactly("failsAfterBlock", "otherMonitor");
    }

    @Test
    void threadSafeObject_isReportedIfItIsGivenStateAndWritten() {
        assertThat(refused(Service.class)).containsExactly("writing");
    }

    @Test
    void nestedCall_isReportedIfItWritesAGivenObjectWithoutAtomic() {
        assertThat(refused(Cart.class)).containsExactly("direct", "inLambda");
        assertThat(refused(Inventory.class)).isEmpty();
    }

    @Test
    void wideObjectGraph_isSearchedOnlyInPart(@TempDir Path folder) throws Exception {
        StringBuilder source = new StringBuilder("class Level4 { void reset() {} }");
        for (int level = 0; level < 4; level++) {
            StringBuilder body = new StringBuilder();
            source.append("class Level").append(level).append(" {");
            for (int field = 0; field < 150; field++) {
                source.append("volatile Level%d f%d;".formatted(level + 1, field));
                body.append("f%d.reset(); f%d = null;".formatted(field, field));
            }
            source.append("void reset() {")
                    .append(body)
                    .append("} @dev.reknit.Checkpointed void call() { reset(); } }");
        }
        Path file = Files.writeString(folder.resolve("Levels.java"), source);
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", file.toString()))
                .isZero();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
            assertThat(refused(loader.loadClass("Level0"))).containsExactly("call");
        }
    }

    private static List<String> refused(Class<?> type) {
        return problemsOf(type).stream()
                .filter(each -> each.severity() == Problem.Severity.ERROR)
                .filter(each -> !each.member().isEmpty())
                .map(each -> each.member().replaceAll("\\(.*", ""))
                .toList();
    }

    private static List<Problem> problemsOf(Class<?> type) {
        ClassIndex index = ClassIndex.of(type.getClassLoader());
        byte[] bytes = Objects.requireNonNull(index.read(type.getName().replace('.', '/')));
        return Weaver.standard().weave(bytes, index).report().problems();
    }

    @Test
    void awaitedTask_isRefusedIfItWritesAnElementOfTheState() {
        assertThat(refused(Catalog.class))
                .containsExactly("byLambda", "byReference", "byLoop", "byArgument", "inSwitch");
    }

    static class Item {
        private String name = "";

        void rename() {
            name += "!";
        }
    }

    static class Catalog {
        final List<Item> items = new ArrayList<>();

        @Checkpointed
        void byLambda() {
            items.parallelStream().forEach(each -> each.name += "!");
        }

        @Checkpointed
        void byReference() {
            items.parallelStream().forEach(Item::rename);
        }

        @Checkpointed
        void byLoop() {
            for (Item each : items) {
                CompletableFuture.runAsync(each::rename).join();
            }
        }

        @Checkpointed
        void byArgument(long serial, Item given) {
            CompletableFuture.runAsync(given::rename).join();
        }

        @Checkpointed
        void inSwitch(Thread.State state) {
            switch (state) {
                case NEW -> items.parallelStream().forEach(each -> each.name += "!");
                default -> items.stream().forEach(Item::rename);
            }
        }

        @Checkpointed
        void ownObjects() {
            items.addAll(items.parallelStream()
                    .map(_ -> new Item())
                    .peek(Item::rename)
                    .toList());
        }
    }

    @Test
    void wait_isRefusedIfOnlyTheStateMethodsOfItsObjectCanEndIt() {
        assertThat(refused(Waiting.class)).containsExactly("forQueue", "forPart");
    }

    static class Slots {
        final ReentrantLock lock = new ReentrantLock();
        final Condition freed = lock.newCondition();

        void take() {
            freed.awaitUninterruptibly();
        }

        void give() {
            freed.signal();
        }
    }

    static class Waiting {
        @Ephemeral
        final BlockingQueue<String> jobs = new LinkedBlockingQueue<>();

        @Ephemeral
        final BlockingQueue<String> filledPlainly = new LinkedBlockingQueue<>();

        @Ephemeral
        final Slots slots = new Slots();

        @Ephemeral
        final Semaphore permits = new Semaphore(1);

        @Checkpointed
        String forQueue() throws InterruptedException {
            return jobs.take();
        }

        @Checkpointed
        void forPart() {
            slots.take();
        }

        @Checkpointed
        String forPlainMethod() throws InterruptedException {
            return filledPlainly.take();
        }

        @Checkpointed
        void forOwnSection() {
            permits.acquireUninterruptibly();
            permits.release();
        }

        @Checkpointed
        void provide() {
            jobs.add("job");
            slots.give();
            permits.release();
        }

        void providePlainly() {
            filledPlainly.add("job");
        }
    }

    @Test
    void concurrentObjectInALocalVariable_showsNoThreads() {
        assertThat(refused(LocalMap.class)).isEmpty();
    }

    static class LocalMap {
        int total;

        void add() {
            total++;
        }

        @Checkpointed
        void count(AtomicLong calls) {
            ConcurrentLinkedQueue<Long> seen = new ConcurrentLinkedQueue<>();
            seen.add(calls.get());
            total += seen.size();
        }
    }
}
