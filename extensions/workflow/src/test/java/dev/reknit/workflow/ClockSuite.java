package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The wall clock is wrong for a while, on any store. */
public abstract class ClockSuite extends StoreFixture {
    private static final Duration DAY = Duration.ofDays(1);

    private final Family family = new Family();

    /** Sets the store's wall clock forward or back. */
    protected abstract void shift(Duration by);

    @Test
    public void afterTheClockIsSetBack_runsGoOn_andThePurgeContinues() {
        Workflows.serve(family);
        WorkflowRun sleeper = Workflows.start(() -> family.quote("sleeper", 30));
        long due = parked("quote", sleeper.key()).due();
        WorkflowRun before = Workflows.start(() -> family.quote("before", 0));
        before.await(MAX_WAIT);
        shift(DAY);
        until(() -> store.find("quote", before.key()) == null);
        store.setPaused(true);
        WorkflowRun ahead = Workflows.start(() -> family.quote("ahead", 0));

        shift(DAY.negated());
        store.setPaused(false);

        assertThat(ahead.await(MAX_WAIT)).isEqualTo(new Family.Quote("ahead", 0));
        WorkflowRun after = Workflows.start(() -> family.quote("after", 0));
        after.await(MAX_WAIT);
        shift(Duration.ofMinutes(1));
        until(() -> store.find("quote", after.key()) == null);
        assertThat(store.find("quote", sleeper.key()).due()).isEqualTo(due);
    }
}
