package dev.reknit.weaver.check.cases;

import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Workflow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Right and wrong uses of {@link Workflow} and {@link Step}. */
final class WorkflowCases {
    private WorkflowCases() {}

    static class Right {
        @Workflow(name = "order", version = 2, keep = "7d")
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

    static class Wrong {
        private int total;

        @Workflow(version = 0, keep = "long")
        @Expect({
            "error: @Workflow.version = 0: is out of range; allowed: 1 or more",
            "error: @Workflow.keep = \"long\": is out of range; allowed: a duration of 1s or more, such as 24h"
        })
        void ranges() {}

        @Workflow
        @Retry
        @Expect(
                "error: @Workflow: cannot be combined with @Retry; move that to a step, or add @Step to make the method one durable call")
        void retried() {}

        @Step(undo = "ranges")
        @Expect(
                "error: @Step.undo = \"ranges\": names no matching method; allowed: a method of this class with the step's parameters, and optionally an Optional of its result")
        void add(int amount) {
            total += amount;
        }

        @Step
        @Expect("error: @Step: cannot record a java.util.stream.Stream; use data, such as a record or a list")
        Stream<String> stream() {
            return Stream.of();
        }

        @Step
        @Expect("error: @Step: cannot record an asynchronous result; return the value itself")
        CompletionStage<String> later() {
            return new CompletableFuture<>();
        }

        @Workflow
        @Expect(
                "error: @Workflow: uses other threads by parallelStream, where steps are not recorded; move that into a step")
        void parallel(List<Integer> amounts) {
            amounts.parallelStream().forEach(this::add);
        }

        @Workflow
        @Expect("warning: @Workflow: repeats exists in each replay; move that into a step")
        boolean file(String name) {
            return Files.exists(Path.of(name));
        }

        @Workflow
        @Expect(
                "warning: @Workflow: uses the field total, which the step add does not write in a replay; return the value from the step")
        int field() {
            return total;
        }
    }
}
