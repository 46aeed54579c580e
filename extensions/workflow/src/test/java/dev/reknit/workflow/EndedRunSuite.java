package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.internal.StoredRun;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of the messages and children of an ended run, on any store. */
public abstract class EndedRunSuite extends VirtualTimeFixture {
    private static final Duration HOUR = Duration.ofHours(1);

    private final Shop shop = new Shop();

    static final class Shop {
        volatile boolean declines = true;

        @Workflow(name = "vote")
        void vote(@Key String id, int rounds) {
            Workflows.receive("vote", String.class, HOUR).orElseThrow();
            if (rounds > 1) {
                Workflows.continueWith(() -> vote(id, rounds - 1));
            }
        }

        @Workflow(name = "order", keep = "1m", restartFailed = true)
        void order(@Key String id) {
            Workflows.startChild(() -> pay()).await();
        }

        @Workflow(name = "strict", keep = "1m", failOn = IOException.class)
        void strict() {
            Workflows.startChild(() -> pay()).await();
        }

        @Workflow(name = "pay", keep = "1m")
        @Step
        void pay() {
            if (declines) {
                throw new IllegalStateException("declined");
            }
        }
    }

    @BeforeEach
    protected final void serveShop() {
        Workflows.serve(shop);
    }

    private static Delivery vote(String id, boolean inTransaction) {
        return inTransaction ? Script.atomically(() -> vote(id, false)) : Workflows.send("vote", "k", "vote", id, id);
    }

    private List<StoredRun> childrenAfterAnHour() {
        time.advance(HOUR);
        return store.list("pay", null, "", "", 100);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    public void repeatedMessage_isADuplicateOnlyIfTheEndedRunHasReceivedIt(boolean inTransaction) {
        List.of("continued", "received", "unread").forEach(each -> vote(each, inTransaction));
        assertThat(start(() -> shop.vote("k", 2)).state()).isEqualTo(RunState.DONE);

        assertThat(Stream.of("continued", "received").map(each -> vote(each, inTransaction)))
                .containsOnly(Delivery.DUPLICATE);
        assertThat(Stream.of("unread", "late", "late").map(each -> vote(each, inTransaction)))
                .containsOnly(Delivery.RUN_ENDED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    public void childrenOfReplacedParents_expireAfterKeep(boolean inTransaction) {
        for (int i = 0; i < 5; i++) {
            if (inTransaction) {
                Script.commit(() -> Workflows.start(() -> shop.order("k")));
                settle();
            } else {
                start(() -> shop.order("k"));
            }
        }
        assertThat(childrenAfterAnHour()).hasSize(1);
    }

    @Test
    public void childrenOfDeletedAndAbandonedParents_expireAfterKeep() {
        start(() -> shop.order("k")).delete();
        start(shop::strict).abandon();
        assertThat(childrenAfterAnHour()).isEmpty();
    }

    @Test
    public void parentWhoseReplacementRollsBack_stillRetriesItsChild() {
        WorkflowRun run = start(() -> shop.order("k"));
        assertThatThrownBy(() -> Script.commit(() -> {
                    Workflows.start(() -> shop.order("k"));
                    throw new IllegalStateException("rolled back");
                }))
                .hasMessage("rolled back");
        assertThat(childrenAfterAnHour()).hasSize(1);
        shop.declines = false;
        run.retry();
        settle();
        assertThat(run.state()).isEqualTo(RunState.DONE);
    }
}
