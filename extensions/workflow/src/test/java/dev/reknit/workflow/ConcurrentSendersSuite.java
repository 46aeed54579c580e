package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.workflow.Family.Total;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Messages and outcomes that race with their run in real time, on any store. */
public abstract class ConcurrentSendersSuite extends StoreFixture {
    private final Family family = new Family();

    /** Each thread sends all messages, so that duplicates race with the continuations too. */
    @Test
    public void messagesThatRaceWithContinuations_areEachReceivedOnce() {
        int messages = SLOW ? 2000 : 90;
        Workflows.serve(family);
        WorkflowRun run = Workflows.start(() -> family.sum("k", 3, new Total(0, 0)));
        List<CompletableFuture<Long>> senders = IntStream.range(0, 3)
                .mapToObj(any -> inThread(() -> IntStream.range(0, messages)
                        .filter(i -> Workflows.send("sum", "k", "number", i, "m" + i) == Delivery.ACCEPTED)
                        .count()))
                .toList();
        assertThat(senders.stream().mapToLong(CompletableFuture::join).sum()).isEqualTo(messages);
        Workflows.send("sum", "k", "number", -1);

        long sum = IntStream.range(0, messages).asLongStream().reduce(0, (before, each) -> 31 * before + each);
        assertThat(run.await(MAX_WAIT)).isEqualTo(new Total(messages, sum));
    }

    @Test
    public void outcomesThatRaceWithTheirParents_areAllReceived() {
        int children = SLOW ? 1000 : 40;
        Workflows.serve(family);
        registration.resume();
        script.code = () -> {
            List<ChildRun<Integer>> all = IntStream.range(0, children)
                    .mapToObj(i -> Workflows.startChild(() -> family.tree(i % 10 == 0 ? 1 : 0)))
                    .toList();
            int sum = 0;
            for (ChildRun<Integer> each : all) {
                sum += each.await();
            }
            return sum;
        };
        assertThat(Workflows.start(this::run).await(MAX_WAIT)).isEqualTo(children + children / 10);
    }
}
