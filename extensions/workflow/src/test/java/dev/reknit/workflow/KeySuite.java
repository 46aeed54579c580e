package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Key;
import dev.reknit.RefusedCallException;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The key of an ended run stays taken, unless its workflow sets {@code keep}. */
public abstract class KeySuite extends VirtualTimeFixture {
    private static final Duration YEARS = Duration.ofDays(3650);
    private static final Duration NEXT_DAY = Duration.ofHours(25);

    private final Shop shop = new Shop();

    static final class Declined extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    static final class Shop {
        final List<Integer> charged = new CopyOnWriteArrayList<>();

        @Workflow(name = "place", failOn = Declined.class)
        String place(@Key String order, int cents) {
            return charge(cents);
        }

        @Workflow(name = "daily", keep = "24h")
        String daily(@Key String order, int cents) {
            return charge(cents);
        }

        @Workflow(name = "tip")
        String tip(int cents) {
            return charge(cents);
        }

        @Workflow(name = "retryable", failOn = Declined.class, restartFailed = true)
        String retryable(@Key String order, int cents) {
            return charge(cents);
        }

        @Workflow(name = "gift")
        String gift(@Key String order) {
            return charge(Workflows.receive("cents", int.class, YEARS).orElse(0));
        }

        @Step
        String charge(int cents) {
            charged.add(cents);
            if (cents > 1000) {
                throw new Declined();
            }
            return "paid " + cents;
        }
    }

    @BeforeEach
    protected final void serveShop() {
        Workflows.serve(shop);
    }

    private void restartAfter(Duration duration) {
        time.advance(duration);
        redeploy();
        serveShop();
    }

    private List<String> storedRuns() {
        return store.list(null, null, "", "", 100).stream().map(StoredRun::name).toList();
    }

    @Test
    public void repeatedOrder_getsItsOutcome_yearsLater() {
        shop.place("A", 450);
        assertThatThrownBy(() -> shop.place("B", 5000)).isInstanceOf(Declined.class);
        restartAfter(YEARS);

        assertThat(shop.place("A", 450)).isEqualTo("paid 450");
        assertThatThrownBy(() -> shop.place("B", 5000)).isInstanceOf(Declined.class);
        assertThatThrownBy(() -> shop.place("A", 451)).isInstanceOf(RefusedCallException.class);
        assertThat(shop.charged).containsExactly(450, 5000);

        find("place", "A").delete();
        assertThat(shop.place("A", 451)).isEqualTo("paid 451");
    }

    @Test
    public void runsThatHoldNoKey_andThoseWithKeep_expire() {
        shop.daily("A", 1);
        shop.tip(2);
        assertThatThrownBy(() -> shop.retryable("A", 5000)).isInstanceOf(Declined.class);
        start(() -> shop.gift("A")).cancel();
        settle();
        assertThat(storedRuns()).containsExactly("daily", "gift", "retryable", "tip");

        restartAfter(NEXT_DAY);
        assertThat(storedRuns()).containsExactly("retryable");
        time.advance(Duration.ofDays(30));
        assertThat(store.counts()).isEmpty();
        shop.daily("A", 1);
        assertThat(shop.charged).containsExactly(1, 2, 5000, 1);
    }

    @Test
    public void abandonedRun_keepsItsKey() {
        start(() -> shop.gift("A")).abandon();
        restartAfter(YEARS);
        assertThat(start(() -> shop.gift("A")).state()).isEqualTo(RunState.CANCELLED);
    }

    @Test
    public void messageWithoutARun_stillExpires() {
        Workflows.send("gift", "A", "cents", 1);
        time.advance(NEXT_DAY);
        assertThat(events.withCode(WorkflowCode.WORKFLOW_MESSAGE_EXPIRED)).hasSize(1);
    }

    @Test
    public void sendOrStart_stillReplacesARunThatIsDone() {
        for (int cents = 1; cents <= 2; cents++) {
            Workflows.sendOrStart(() -> shop.gift("A"), "cents", cents);
            restartAfter(NEXT_DAY);
        }
        assertThat(shop.charged).containsExactly(1, 2);
        assertThat(storedRuns()).containsExactly("gift");
    }

    @Test
    public void runThatTheLastReleaseHasStarted_keepsItsKeyToo() {
        shop.daily("A", 450); // Its start record has the same arguments.
        long day = Duration.ofDays(1).toMillis();
        store.begin(
                new StoredRun("place", "A", UUID.randomUUID(), 1, RunState.WAITING, 0, 0, day, 0, 0, false, ""),
                store.start(store.find("daily", "A")));
        settle();
        restartAfter(YEARS);
        assertThat(shop.place("A", 450)).isEqualTo("paid 450");
        assertThat(shop.charged).hasSize(2);
    }
}
