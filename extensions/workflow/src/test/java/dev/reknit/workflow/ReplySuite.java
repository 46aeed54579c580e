package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Key;
import dev.reknit.RefusedCallException;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.store.Hooks;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Messages that get an answer, on any store. */
public abstract class ReplySuite extends VirtualTimeFixture {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration MONTH = Duration.ofDays(30);

    private final Checkout checkout = new Checkout();

    record Verdict(boolean isPaid, int attempt) {}

    static final class Stolen extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    static final class Checkout {
        final List<String> charged = new CopyOnWriteArrayList<>();

        @Workflow(name = "checkout", failOn = Stolen.class)
        void pay(@Key String order) {
            boolean isPaid = false;
            for (int attempt = 1; !isPaid; attempt++) {
                String card = Workflows.receive("card", String.class, MONTH).orElseThrow();
                if (card.equals("voucher")) {
                    return;
                }
                if (card.equals("slow")) {
                    Workflows.sleep(Duration.ofHours(1));
                }
                isPaid = charge(card);
                Workflows.reply("card", new Verdict(isPaid, attempt));
            }
        }

        @Step
        boolean charge(String card) {
            charged.add(card);
            if (card.equals("stolen")) {
                throw new Stolen();
            }
            return card.equals("good");
        }

        @Workflow(name = "tally")
        void tally(@Key String id, int sum) {
            int next = sum + Workflows.receive("add", int.class, MONTH).orElseThrow();
            Workflows.reply("add", next);
            Workflows.continueWith(() -> tally(id, next));
        }
    }

    @BeforeEach
    protected final void serveCheckout() {
        Workflows.serve(checkout);
        start(() -> checkout.pay("A"));
    }

    private void restartAll() {
        redeploy();
        Workflows.serve(checkout);
    }

    private static Optional<Verdict> pay(String card, String id) {
        return find("checkout", "A").ask("card", card, id, Verdict.class, MINUTE);
    }

    @Test
    public void eachMessage_getsItsOwnReply_andARepetitionTheSame() {
        assertThat(pay("bad", "1")).contains(new Verdict(false, 1));
        assertThat(pay("bad", "2")).contains(new Verdict(false, 2));
        restartAll();
        assertThat(pay("good", "1")).contains(new Verdict(false, 1));
        assertThat(pay("good", "3")).contains(new Verdict(true, 3));
        time.advance(MONTH);
        restartAll();

        assertThat(find("checkout", "A").state()).isEqualTo(RunState.DONE);
        assertThat(pay("bad", "2")).contains(new Verdict(false, 2));
        assertThat(pay("good", "3")).contains(new Verdict(true, 3));
        assertThat(pay("good", "4")).isEmpty();
        assertThat(checkout.charged).containsExactly("bad", "bad", "good");
        assertThat(find("checkout", "A").progress().unreadMessages()).isEmpty();
    }

    @Test
    public void runThatIsDoneWithoutAReply_endsTheWait() {
        assertThat(pay("voucher", "1")).isEmpty();
    }

    @Test
    public void runThatFailsWithoutAReply_throwsItsException_eachTime() {
        assertThatThrownBy(() -> pay("stolen", "1")).isInstanceOf(Stolen.class);
        assertThatThrownBy(() -> pay("stolen", "1")).isInstanceOf(Stolen.class);
        assertThat(checkout.charged).hasSize(1);
    }

    @Test
    public void timeout_leavesTheMessage_andARepetitionGetsTheReply() {
        assertThatThrownBy(() -> pay("slow", "1"))
                .isInstanceOf(WorkflowException.class)
                .hasMessageContaining("same id");
        assertThat(find("checkout", "A").ask("card", "slow", "1", Verdict.class, MONTH))
                .contains(new Verdict(false, 1));
        assertThat(checkout.charged).hasSize(1);
    }

    /** The records 2 to 4 are those of the message, the step and the reply. */
    @ParameterizedTest
    @CsvSource({"2, false", "2, true", "3, true", "4, false", "4, true"})
    public void crashAtARecord_changesNoReply(int record, boolean after) {
        AtomicBoolean hasCrashed = new AtomicBoolean();
        Hooks.LISTENERS.add((name, key, index, durable) -> {
            if (index == record && durable == after && !hasCrashed.getAndSet(true)) {
                throw new Crash();
            }
        });
        assertThat(pay("bad", "1")).contains(new Verdict(false, 1));
        assertThat(hasCrashed).isTrue();
        restartAll();
        assertThat(pay("bad", "1")).contains(new Verdict(false, 1));
        assertThat(checkout.charged).hasSize(1);
        assertThat(store.history(store.find("checkout", "A")))
                .filteredOn(each -> each.kind() == Kind.REPLY)
                .hasSize(1);
    }

    @Test
    public void replies_outliveAContinuation_asLongAsTheirIds() {
        WorkflowRun run = start(() -> checkout.tally("T", 0));
        assertThat(run.ask("add", 5, "1", int.class, MINUTE)).contains(5);
        assertThat(run.ask("add", 2, "2", int.class, MINUTE)).contains(7);
        restartAll();
        assertThat(find("tally", "T").ask("add", 5, "1", int.class, MINUTE)).contains(5);

        time.advance(Duration.ofHours(25));
        assertThat(find("tally", "T").ask("add", 5, "1", int.class, MINUTE)).contains(12);
        assertThat(events.withCode(WorkflowCode.WORKFLOW_MESSAGE_EXPIRED)).isEmpty();
    }

    @Test
    public void wrongType_andAskingInATransactionOrBody_areRejected() {
        WorkflowRun run = find("checkout", "A");
        assertThatThrownBy(() -> Script.atomically(() -> pay("bad", "1"))).isInstanceOf(RefusedCallException.class);
        script.code = () -> pay("bad", "1");
        assertThatThrownBy(this::run).hasRootCauseInstanceOf(RefusedCallException.class);
        assertThat(checkout.charged).isEmpty();
        assertThatThrownBy(() -> run.ask("card", "bad", "1", String.class, MINUTE))
                .isInstanceOf(WorkflowException.class)
                .hasMessageContaining("java.lang.String");
    }

    @Test
    public void secondReply_blocksTheRun_andTheFirstStays() {
        script.code = () -> {
            Workflows.receive("ping", int.class, MONTH);
            Workflows.reply("ping", 1);
            Workflows.reply("ping", 2);
            return null;
        };
        WorkflowRun run = start(this::run);
        assertThat(run.ask("ping", 0, "1", int.class, MINUTE)).contains(1);
        settle();
        assertThat(run.state()).isEqualTo(RunState.BLOCKED);
        assertThat(run.ask("ping", 0, "1", int.class, MINUTE)).contains(1);
        assertThatThrownBy(() -> run.ask("ping", 0, "2", int.class, MINUTE)).hasMessageContaining("is blocked");
    }

    @Test
    public void stepOfAnotherRun_mayAsk() throws Exception {
        script.code = () -> script.act(() -> pay("good", "1").orElseThrow().isPaid());
        assertThat(run()).isEqualTo(true);
    }
}
