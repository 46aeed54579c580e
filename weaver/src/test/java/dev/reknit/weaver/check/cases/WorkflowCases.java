package dev.reknit.weaver.check.cases;

import dev.reknit.Atomic;
import dev.reknit.Backoff;
import dev.reknit.Checkpointed;
import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Workflow;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Right and wrong uses of {@link Workflow} and {@link Step}. */
final class WorkflowCases {
    private WorkflowCases() {}

    static class Right {
        @Workflow(name = "order", version = 2, keep = "7d", failOn = IllegalStateException.class)
        String place(@Key String order) {
            return reserve(order);
        }

        @Step(undo = "release")
        @Retry(delay = 3_600_000)
        String reserve(String order) {
            return order + Files.exists(Path.of(order));
        }

        @Retry(delay = 3_600_000)
        void release(String order, Optional<String> hold) {}
    }

    static class Undeclared {
        @Workflow
        @Expect("error: @Workflow: undoes reserve only after an exception of failOn; list your business exceptions"
                + " there, or write failOn = {} if only a cancellation undoes it")
        void place(String order) {
            new Right().reserve(order);
        }

        @Workflow(failOn = {})
        void onlyCancelled(String order) {
            new Right().reserve(order);
        }
    }

    static class Undos {
        @Step(undo = "refund")
        @Expect("error: @Step: is also undone after it has failed, because a timeout may hide a success, and refund"
                + " cannot tell; give refund a last parameter Optional, which then lacks the result")
        String charge(int cents) {
            return "receipt";
        }

        void refund(int cents) {}

        @Step(undo = "release")
        @Expect("error: @Step: is also undone after it has failed, because a timeout may hide a success, and release"
                + " cannot tell; give release a last parameter boolean, which is then false")
        void reserve(boolean urgent) {}

        void release(boolean urgent, Optional<Void> alwaysEmpty) {}

        @Step(undo = "unpack")
        void pack(String order) {}

        void unpack(String order, boolean returned) {}

        @Step(undo = "withdraw")
        @Atomic
        void deposit(int cents) {}

        void withdraw(int cents) {}
    }

    static class Wrong {
        private int total;

        @Workflow(version = 0, keep = "long")
        @Expect({
            "error: @Workflow.version = 0: is out of range; allowed: 1 or more",
            "error: @Workflow.keep = \"long\": is out of range; allowed: a duration of 1s or more, such as 24h"
        })
        void ranges() {}

        @Workflow(keepFailed = "0s", concurrency = -1)
        @Expect({
            "error: @Workflow.keepFailed = \"0s\": is out of range; allowed: a duration of 1s or more, such as 24h",
            "error: @Workflow.concurrency = -1: is out of range; allowed: 0 to 10000"
        })
        void limits() {}

        @Workflow
        @Retry
        @Expect(
                "error: @Workflow: cannot be combined with @Retry; move that to a step, or add @Step to make the method one durable call")
        void retried() {}

        @Step(undo = "ranges")
        @Expect(
                "error: @Step.undo = \"ranges\": names no matching method; allowed: a method of this class with the step's parameters, and then an Optional of its result or a boolean")
        void add(int amount) {
            total += amount;
        }

        @Step
        @Expect("error: @Step: cannot record an asynchronous result; return the value itself")
        CompletionStage<String> later() {
            return new CompletableFuture<>();
        }

        @Workflow
        @Expect("warning: @Workflow: repeats exists in each replay; move that into a step")
        boolean file(String name) {
            return Files.exists(Path.of(name));
        }
    }

    static class Values {
        record Page<T>(int number, T rows) {}

        @Checkpointed
        static class Account {}

        @Step
        @Expect("error: @Step: the result is a java.util.stream.Stream<java.lang.String>, which has a position in"
                + " data that cannot be read twice, so it cannot be saved; use data, such as an id, a record or a list")
        Stream<String> stream() {
            return null;
        }

        @Step
        @Expect("error: @Step: the result.rows is a java.util.stream.Stream<java.lang.String>, which has a position"
                + " in data that cannot be read twice, so it cannot be saved; use data, such as an id, a record or a"
                + " list")
        Page<Stream<String>> inRecord() {
            return null;
        }

        @Step
        @Expect("error: @Step: the result[] is a java.util.stream.Stream<java.lang.String>, which has a position in"
                + " data that cannot be read twice, so it cannot be saved; use data, such as an id, a record or a list")
        List<Stream<String>> inList() {
            return null;
        }

        @Step
        @Expect("error: @Step: the result[] is a dev.reknit.weaver.check.cases.WorkflowCases$Values$Account, which"
                + " is a durable object, so it cannot be saved; use data, such as an id, a record or a list")
        Account[] durable() {
            return null;
        }

        @Step
        @Expect("error: @Step: the result is a java.nio.ByteBuffer, which has no StateCodec, so it cannot be saved;"
                + " use data, such as an id, a record or a list")
        ByteBuffer link() {
            return null;
        }

        @Workflow
        @Expect("error: @Workflow: argument 1 is a java.lang.Runnable, which is code, so it cannot be saved; use"
                + " data, such as an id, a record or a list")
        void argument(Runnable task) {}

        @Step
        Page<Map<String, Optional<int[]>>> data(Stream<String> argumentsAreNotSaved) {
            return null;
        }
    }

    static class Threads {
        private final List<Integer> amounts = List.of();
        private ScheduledExecutorService executor;
        private Bank bank;

        interface Bank {
            void charge();
        }

        class Worker extends Thread {
            @Override
            public void run() {
                pay(1);
            }
        }

        @Step
        int pay(int amount) {
            return amount;
        }

        private Stream<Integer> all() {
            return amounts.parallelStream();
        }

        @Workflow
        @Expect("error: @Workflow: may call the step pay on another thread by List.parallelStream, where it is not"
                + " recorded; use Workflows.map, or call it on the body's thread, or call sequential() on the stream")
        void parallel() throws Exception {
            amounts.parallelStream().forEach(this::pay);
        }

        @Workflow
        @Expect("error: @Workflow: may call the step pay on another thread by Stream.parallel, where it is not"
                + " recorded; use Workflows.map, or call it on the body's thread, or call sequential() on the stream")
        void parallelAfterwards() throws Exception {
            amounts.stream().map(this::pay).parallel().toList();
        }

        @Workflow
        @Expect("error: @Workflow: may call the step pay on another thread by List.parallelStream, where it is not"
                + " recorded; use Workflows.map, or call it on the body's thread, or call sequential() on the stream")
        void streamOfAHelper() throws Exception {
            all().forEach(this::pay);
        }

        @Workflow
        @Expect(
                "error: @Workflow: may call the step pay on another thread by ScheduledExecutorService.submit, where it is not"
                        + " recorded; use Workflows.map, or call it on the body's thread")
        void executor() throws Exception {
            executor.submit(() -> pay(1));
        }

        @Workflow
        @Expect(
                "error: @Workflow: may call the step pay on another thread by ScheduledExecutorService.schedule, where it is not"
                        + " recorded; use Workflows.map, or call it on the body's thread")
        void scheduled() throws Exception {
            executor.schedule(() -> pay(1), 1, TimeUnit.SECONDS);
        }

        @Workflow
        @Expect("error: @Workflow: may call the step pay on another thread by the result of a lambda, where it is not"
                + " recorded; use Workflows.map, or call it on the body's thread")
        void listOfTasks() throws Exception {
            executor.invokeAll(amounts.stream()
                    .<Callable<Integer>>map(each -> () -> pay(each))
                    .toList());
        }

        @Workflow
        @Expect("error: @Workflow: may call the step pay on another thread by ForkJoinPool.execute, where it is not"
                + " recorded; use Workflows.map, or call it on the body's thread")
        void anonymous() throws Exception {
            ForkJoinPool.commonPool().execute(new Runnable() {
                @Override
                public void run() {
                    pay(1);
                }
            });
        }

        @Workflow
        @Expect(
                "error: @Workflow: may call the step pay on another thread by CompletableFuture.supplyAsync, where it is not"
                        + " recorded; use Workflows.map, or call it on the body's thread")
        void supplied() throws Exception {
            CompletableFuture.supplyAsync(() -> pay(1));
        }

        @Workflow
        @Expect(
                "error: @Workflow: may call the step pay on another thread by CompletableFuture.thenApplyAsync, where it is not"
                        + " recorded; use Workflows.map, or call it on the body's thread")
        void chained() throws Exception {
            CompletableFuture.completedFuture(1).thenApplyAsync(this::pay);
        }

        @Workflow
        @Expect("error: @Workflow: may call the step pay on another thread by new Thread, where it is not"
                + " recorded; use Workflows.map, or call it on the body's thread")
        void thread() throws Exception {
            new Thread(() -> pay(1)).start();
        }

        @Workflow
        @Expect("error: @Workflow: may call the step pay on another thread by Worker.start, where it is not"
                + " recorded; use Workflows.map, or call it on the body's thread")
        void subclassOfThread() throws Exception {
            new Worker().start();
        }

        @Workflow
        @Expect(
                "warning: @Workflow: may call charge on another thread by ScheduledExecutorService.execute; if a step implements it, use"
                        + " Workflows.map, or call it on the body's thread")
        void unknownImplementation() {
            executor.execute(bank::charge);
        }

        @Workflow
        @Expect("error: @Workflow: may call the step pay on another thread by Gatherers.mapConcurrent, where it is not"
                + " recorded; use Workflows.map, or call it on the body's thread")
        void gathered() {
            amounts.stream().gather(Gatherers.mapConcurrent(4, this::pay)).toList();
        }

        @Workflow
        void onlyComputesInParallel() {
            amounts.stream().gather(Gatherers.windowFixed(2)).forEach(each -> pay(each.size()));
            amounts.stream()
                    .gather(Gatherers.scan(() -> 0, (sum, each) -> sum + pay(each)))
                    .toList();
            pay(amounts.parallelStream().mapToInt(each -> 2 * each).sum());
            pay(CompletableFuture.supplyAsync(() -> 1).join());
            amounts.forEach(this::pay);
            amounts.stream().map(this::pay).findFirst().ifPresent(this::pay);
        }

        @Workflow
        @Step
        void withinOneStep() {
            amounts.parallelStream().forEach(this::pay);
        }
    }

    static class Counter {
        int total;

        @Step
        void add(int amount) {
            increase(amount);
        }

        private void increase(int amount) {
            total += amount;
        }
    }

    static class Fields extends Counter {
        private final List<String> holds = new ArrayList<>();
        private final List<String> defaults = List.of();
        private String lazy;

        @Step
        List<String> hold(long amount) {
            holds.add(amount > 1L ? "many" + amount : defaults.get(0));
            List<String> copy = new ArrayList<>(defaults);
            copy.addAll(defaults);
            copy.add(lazy());
            return copy;
        }

        private String lazy() {
            if (lazy == null) {
                lazy = "value";
            }
            return lazy;
        }

        @Workflow
        @Expect("error: @Workflow: reads the field total, which the step add does not change in a replay; return"
                + " the value from the step")
        int assigned() {
            add(1);
            return total;
        }

        @Workflow
        @Expect("error: @Workflow: reads the field holds, which the step hold does not change in a replay; return"
                + " the value from the step")
        int modified() {
            hold(1);
            return holds.size();
        }

        @Workflow
        String readsNothingThatStepsChange() {
            add(1);
            total = 0;
            holds.add("begun");
            return hold(1) + defaults.get(0) + lazy();
        }
    }

    static class Waits {
        @Step
        @Retry(delay = 1, delayUnit = ChronoUnit.MINUTES)
        void slow(String item) {}

        @Step
        @Retry(maxRetries = 8, delay = 1000, backoff = Backoff.EXPONENTIAL)
        void growing() {}

        @Step
        @Retry(maxRetries = 3, delay = 1000, backoff = Backoff.EXPONENTIAL)
        void brief() {}

        @Workflow
        void byReference(List<String> items) {
            items.forEach(this::slow);
        }

        @Workflow
        @Expect("warning: @Workflow: keeps its thread during the retry delays of growing; call it outside of"
                + " try-finally, catch (Throwable), resources and monitors")
        void underFinally() {
            slow("frees its thread");
            try {
                brief();
                growing();
            } finally {
                brief();
            }
        }
    }
}
