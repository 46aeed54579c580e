package dev.reknit.weaver.select;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Idempotent;
import dev.reknit.Retry;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.Timer;
import java.util.TimerTask;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;

/**
 * Passes a non-idempotent call along many routes. Each route also runs without weaving, and the thread on which the call
 * arrives is the oracle: the build must ask about every route that leaves the thread.
 */
@SuppressWarnings({"NullAway", "FutureReturnValueIgnored", "ReturnValueIgnored", "CheckReturnValue", "JdkObsolete"})
class HandoffsTest {
    /** The routes that stay on the thread in this test, although nothing in their code guarantees that. */
    private static final Set<String> UNKNOWN =
            Set.of("completedStage", "array", "streamOfACaller", "fieldOfTheReceiver");

    static class Card {
        final CompletableFuture<Thread> chargedOn = new CompletableFuture<>();

        @Idempotent(false)
        int charge(int cents) {
            chargedOn.complete(Thread.currentThread());
            return cents;
        }
    }

    record Charge(Card card) implements Runnable {
        @Override
        public void run() {
            card.charge(1);
        }
    }

    record SelfStarting(Card card) implements Runnable {
        void begin() {
            new Thread(this).start();
        }

        @Override
        public void run() {
            card.charge(1);
        }
    }

    interface Job {
        void perform();
    }

    record Direct(Runnable task) implements Job {
        @Override
        public void perform() {
            task.run();
        }
    }

    record Detached(Runnable task) implements Job {
        @Override
        public void perform() {
            Thread.startVirtualThread(task);
        }
    }

    static class Saga {
        private final List<Runnable> actions = new ArrayList<>();

        void add(Runnable action) {
            actions.add(action);
        }

        void runAll() {
            for (Runnable each : actions) {
                each.run();
            }
        }

        void submitAll(Executor executor) {
            actions.forEach(executor::execute);
        }
    }

    @Retry
    static class Routes {
        final Card card = new Card();
        private final List<Integer> one = List.of(1);
        private final Executor executor = Thread::startVirtualThread;
        private final Runnable stored = () -> card.charge(1);
        private final Supplier<Stream<Integer>> streams = one::stream;
        private final Charge injected = new Charge(card);
        private Runnable later;

        void loop() {
            one.forEach(card::charge);
        }

        void stream() {
            one.stream().map(card::charge).filter(each -> each > 0).toList();
        }

        void primitiveStream() {
            IntStream.range(0, 1).map(card::charge).sum();
        }

        void collector() {
            one.stream().collect(Collectors.groupingBy(card::charge));
        }

        void comparator() {
            new ArrayList<>(List.of(1, 2))
                    .sort(Comparator.comparing(card::charge).reversed());
        }

        void optional() {
            Optional.of(1).map(card::charge);
        }

        void computation() {
            new ConcurrentHashMap<Integer, Integer>().computeIfAbsent(1, card::charge);
        }

        void fold() {
            one.stream()
                    .gather(Gatherers.fold(() -> 0, (sum, each) -> card.charge(each)))
                    .toList();
        }

        void afterAWindow() {
            one.stream().gather(Gatherers.windowFixed(2)).forEach(each -> card.charge(1));
        }

        void afterAConcurrentMap() {
            one.stream().gather(Gatherers.mapConcurrent(2, each -> each)).forEach(card::charge);
        }

        void nestedStream() {
            one.stream().flatMap(each -> one.stream().map(card::charge)).toList();
        }

        void streamOfAHelper() {
            all().forEach(card::charge);
        }

        void streamToAHelper() {
            consume(one.stream().map(card::charge));
        }

        void sequentialAgain() {
            one.parallelStream().map(card::charge).sequential().toList();
        }

        void streamOfAnIterable() {
            StreamSupport.stream(one.spliterator(), false).forEach(card::charge);
        }

        void concatenation() {
            Stream.concat(one.stream().map(card::charge), one.stream()).toList();
        }

        void scopedValue() {
            ScopedValue.where(ScopedValue.newInstance(), 1).run(() -> card.charge(1));
        }

        void helper() {
            here(1L, () -> card.charge(1));
        }

        void composition() {
            Function<Integer, Integer> first = card::charge;
            first.andThen(each -> each).apply(1);
        }

        void capture() {
            Runnable inner = () -> card.charge(1);
            one.forEach(each -> inner.run());
        }

        void choice() {
            (one.isEmpty() ? (Runnable) () -> {} : (Runnable) () -> card.charge(1)).run();
        }

        void result() {
            task().run();
        }

        void namedTask() {
            new Charge(card).run();
        }

        void wrapper() {
            perform(new Direct(() -> card.charge(1)));
        }

        void storedTask() {
            stored.run();
        }

        void besideOtherWork() {
            executor.execute(() -> {});
            here(1L, () -> card.charge(1));
        }

        void list() {
            Deque<Runnable> undos = new ArrayDeque<>();
            undos.push(() -> card.charge(1));
            undos.forEach(Runnable::run);
        }

        void saga() {
            Saga saga = new Saga();
            saga.add(() -> card.charge(1));
            saga.runAll();
        }

        void reusedVariable() {
            {
                Runnable charge = () -> card.charge(1);
                charge.run();
            }
            Runnable other = () -> {};
            executor.execute(other);
        }

        void concurrentMap() {
            one.stream().gather(Gatherers.mapConcurrent(2, card::charge)).toList();
        }

        void mapOfTasks() {
            Map.<String, Runnable>of("pay", () -> card.charge(1)).get("pay").run();
        }

        void taskInAFieldOfItsClass() {
            executor.execute(injected);
        }

        void executor() {
            executor.execute(() -> card.charge(1));
        }

        void thread() {
            new Thread(() -> card.charge(1)).start();
        }

        void stage() {
            CompletableFuture.completedFuture(1).thenApplyAsync(card::charge);
        }

        void namedTaskElsewhere() {
            executor.execute(new Charge(card));
        }

        void selfStartingTask() {
            new SelfStarting(card).begin();
        }

        void helperElsewhere() {
            elsewhere(1L, () -> card.charge(1));
        }

        void captureElsewhere() {
            Runnable inner = () -> card.charge(1);
            executor.execute(() -> inner.run());
        }

        void resultElsewhere() {
            executor.execute(task());
        }

        void wrapperElsewhere() {
            perform(new Detached(() -> card.charge(1)));
        }

        void storedTaskElsewhere() {
            executor.execute(stored);
        }

        void choiceElsewhere() {
            executor.execute(one.size() == 1 ? () -> card.charge(1) : () -> {});
        }

        void streamElsewhere() {
            Stream<Integer> lazy = one.stream().map(card::charge);
            executor.execute(lazy::toList);
        }

        void wrapperInAStream() {
            Stream.of(one).<Runnable>map(each -> () -> card.charge(1)).forEach(executor::execute);
        }

        void timer() {
            new Timer(true)
                    .schedule(
                            new TimerTask() {
                                @Override
                                public void run() {
                                    card.charge(1);
                                }
                            },
                            0);
        }

        void listElsewhere() {
            List<Runnable> tasks = new ArrayList<>();
            tasks.add(() -> card.charge(1));
            for (Runnable each : tasks) {
                executor.execute(each);
            }
        }

        void sagaElsewhere() {
            Saga saga = new Saga();
            saga.add(() -> card.charge(1));
            saga.submitAll(executor);
        }

        void queue() {
            BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
            tasks.add(() -> card.charge(1));
            executor.execute(() -> tasks.remove().run());
        }

        void laterRound() {
            Runnable next = () -> {};
            for (int i = 0; i < 2; i++) {
                executor.execute(next);
                next = () -> card.charge(1);
            }
        }

        void handler() {
            Runnable next = () -> {};
            try {
                next = () -> card.charge(1);
                Objects.checkIndex(1, 1);
                next = () -> {};
            } catch (IndexOutOfBoundsException expected) {
                executor.execute(next);
            }
        }

        void completedStage() {
            CompletableFuture.completedFuture(1).thenApply(card::charge);
        }

        void array() {
            Runnable[] tasks = {() -> card.charge(1)};
            tasks[0].run();
        }

        void streamOfACaller() {
            streams.get().forEach(card::charge);
        }

        void fieldOfTheReceiver() {
            later = () -> card.charge(1);
            later.run();
        }

        private Stream<Integer> all() {
            return one.stream();
        }

        private Runnable task() {
            return () -> card.charge(1);
        }

        private static void consume(Stream<Integer> lazy) {
            lazy.forEach(each -> {});
        }

        private static void perform(Job job) {
            job.perform();
        }

        private static void here(long delay, Runnable task) {
            if (delay > 0) {
                task.run();
            }
        }

        private void elsewhere(long delay, Runnable task) {
            if (delay > 0) {
                executor.execute(task);
            }
        }
    }

    /** A parallel stream also uses the calling thread, so these have no oracle. */
    @Retry
    static class ParallelStreams {
        private final Card card = new Card();
        private final List<Integer> one = List.of(1);

        void atTheSource() {
            one.parallelStream().forEach(card::charge);
        }

        void afterTheFunction() {
            one.stream().map(card::charge).parallel().toList();
        }

        void byAChoice() {
            (one.isEmpty() ? one.parallelStream() : one.stream()).forEach(card::charge);
        }

        void byASideEffect() {
            Stream<Integer> all = one.stream();
            all.parallel();
            all.forEach(card::charge);
        }

        void byAConcatenation() {
            Stream.concat(one.stream().map(card::charge), one.parallelStream()).toList();
        }

        void byAFlag(boolean flag) {
            StreamSupport.stream(one.spliterator(), flag).forEach(card::charge);
        }

        void inACollector() {
            one.parallelStream().collect(Collectors.groupingBy(card::charge));
        }

        void inAMap() {
            new ConcurrentHashMap<Integer, Integer>().forEach(1, (key, value) -> card.charge(value));
        }
    }

    @Test
    void buildAsks_exactlyWhereTheCallLeavesTheThread() throws Exception {
        Set<String> expected = new TreeSet<>(UNKNOWN);
        for (Method each : routes(Routes.class)) {
            Routes routes = new Routes();
            each.invoke(routes);
            if (routes.card.chargedOn.get(1, TimeUnit.MINUTES) != Thread.currentThread()) {
                expected.add(each.getName());
            }
        }

        assertThat(expected).hasSizeGreaterThan(20);
        assertThat(refused(Routes.class)).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void parallelStream_isAskedAbout() {
        assertThat(refused(ParallelStreams.class))
                .containsExactlyInAnyOrderElementsOf(routes(ParallelStreams.class).stream()
                        .map(Method::getName)
                        .toList());
    }

    private static List<Method> routes(Class<?> type) {
        return Stream.of(type.getDeclaredMethods())
                .filter(each -> !Modifier.isPrivate(each.getModifiers()) && !each.isSynthetic())
                .toList();
    }

    private static List<String> refused(Class<?> type) {
        return UndeclaredIdempotencyTest.refused(type);
    }
}
