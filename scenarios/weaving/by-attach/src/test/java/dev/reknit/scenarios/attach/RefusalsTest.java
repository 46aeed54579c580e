package dev.reknit.scenarios.attach;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The agent rejects exactly those members whose tests are skipped in this mode. */
class RefusalsTest {
    private static final String STAGE = "its attempts begin on other threads, which requires an additional method";
    private static final String ELSEWHERE = "its attempts run on another thread, which requires an additional method";
    private static final String EXCLUSIVE = "the policy may skip the call, which requires an additional method";
    private static final String MONITOR = "its monitor would be held while waiting for the next attempt";
    private static final String WHOLE =
            "its changes would not be tracked, so they could not be committed or rolled back";
    private static final String MEMBERS = "its objects would need members that it does not have";
    private static final String FIELD = "existing objects have already initialized this field";

    private static Stream<String> refusals(String reason, String... members) {
        return Stream.of(members)
                .map(each -> "not woven  dev.reknit.scenarios." + each + ": not possible in a loaded class: " + reason
                        + "; start the program with -javaagent, before other agents, or weave it at build time");
    }

    @Test
    void attachedAgent_reportsEachUnwovenMemberWithTheReason() {
        List<String> expected = Stream.of(
                        refusals(
                                STAGE,
                                "methods.Failures.staged(Exception): @Retry",
                                "policies.Alternated.later(String): @Redundant",
                                "policies.Answered.later(String): @Fallback",
                                "policies.Exclusive.later(Supplier): @Locked",
                                "policies.Filed.later(CompletionStage): @BackedUp",
                                "policies.Hedged.future(Supplier): @Retry",
                                "policies.Hedged.later(Supplier): @Hedge",
                                "policies.Limited.aloneLater(CompletableFuture): @Bulkhead",
                                "policies.Limited.twiceLater(): @RateLimit",
                                "policies.Broken.later(): @CircuitBreaker",
                                "policies.ScopedUser.load(): @Retry",
                                "policies.Retried.growsLater(): @Retry",
                                "policies.Retried.throwsAtOnce(): @Retry",
                                "policies.Retried.untilLater(): @Retry",
                                "policies.Timed.later(CompletionStage): @Timeout"),
                        refusals(
                                ELSEWHERE,
                                "policies.Hedged.hedged(Callable): @Hedge",
                                "policies.Hedged.shared(int,Callable): @Hedge",
                                "policies.Timed.abandoned(Callable): @Timeout"),
                        refusals(
                                EXCLUSIVE,
                                "policies.Exclusive.lead(Runnable): @LeaderOnly",
                                "policies.Exclusive.locked(Callable): @Locked",
                                "policies.Exclusive.token(Callable): @Retry",
                                "policies.Filed.now(Callable): @BackedUp"),
                        refusals(
                                MONITOR,
                                "bodies.Flow.monitors(Object,Script): @Retry",
                                "methods.Monitors.attempts(): @Retry",
                                "methods.Monitors.fallsBack(): @Fallback",
                                "methods.Monitors.restored(): @Retry",
                                "methods.Monitors.shared(Script): @Retry",
                                "policies.Timed.exclusive(Callable): @Timeout",
                                "shape.Reflected.exclusive(): @Retry"),
                        refusals(
                                WHOLE,
                                "durable.Clerk.rename(Club,boolean,boolean): @Atomic",
                                "durable.Club.atomicInParallel(Club$Parallel): @Atomic",
                                "durable.Depot.move(Depot,Depot,int): @Atomic",
                                "durable.Depot.scanAtomically(Depot,int): @Atomic",
                                "durable.Portal.atomic(Portal$Operation,String): @Atomic",
                                "durable.Wallets$First.atomic(long): @Atomic",
                                "durable.Wallets$Fixed.atomic(long): @Atomic",
                                "durable.Wallets$Singleton.atomic(long): @Atomic",
                                "durable.Club.atomic(Club$Change,boolean): @Atomic",
                                "durable.Club.atomicAround(Club$Change,boolean,boolean): @Atomic",
                                "durable.Transfers.move(Account,Account,long): @Atomic"),
                        refusals(
                                MEMBERS,
                                "durable.Account: @Checkpointed",
                                "durable.Attempts: @Checkpointed",
                                "durable.Audit: @Checkpointed",
                                "durable.Board: @Checkpointed",
                                "durable.Chances: @Checkpointed",
                                "durable.Club: @Checkpointed",
                                "durable.Customer: @Checkpointed",
                                "durable.Depot: @Checkpointed",
                                "durable.Visitors: @Checkpointed",
                                "durable.Kept: @Checkpointed",
                                "durable.Manual: @Checkpointed",
                                "durable.Meter: @Checkpointed",
                                "durable.Nested$After: @Checkpointed",
                                "durable.Nested$Before: @Checkpointed",
                                "durable.Nested$Box: @Checkpointed",
                                "durable.Orders: @Checkpointed",
                                "durable.Playlist: @Checkpointed",
                                "durable.Savings: @Checkpointed",
                                "durable.Tasks: @Checkpointed",
                                "durable.Club$Replayed: @Checkpointed",
                                "durable.Portal: @Checkpointed",
                                "durable.Wallets$First: @Checkpointed",
                                "durable.Wallets$Fixed: @Checkpointed",
                                "durable.Wallets$Singleton: @Checkpointed",
                                "readme.Ledger: @Checkpointed"),
                        refusals(
                                FIELD,
                                "policies.Mirrored.inTurn: @Redundant",
                                "policies.Mirrored.mirror: @Redundant",
                                "policies.Mirrored.shared: @Redundant",
                                "policies.Pooled.fastest: @Redundant",
                                "policies.Pooled.leastLoaded: @Redundant",
                                "policies.Pooled.tested: @Redundant",
                                "policies.Pooled.votes: @Redundant",
                                "readme.Prices.service: @Redundant",
                                "types.Initializers$Fielded.source: @Redundant"))
                .flatMap(each -> each)
                .toList();
        // MatrixTest compares the other classes with the report.
        assertThat(System.getProperty("reknit.agent.attached")
                        .lines()
                        .filter(each -> each.startsWith("not woven  dev.reknit.scenarios.")))
                .containsExactlyInAnyOrderElementsOf(expected);
    }
}
