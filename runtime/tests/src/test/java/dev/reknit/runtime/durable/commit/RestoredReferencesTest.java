package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import org.junit.jupiter.api.Test;

/** References between durable objects, as a rollback or a recovery restores them. */
class RestoredReferencesTest {
    private final SimulatedDisk disk = new SimulatedDisk();

    @Checkpointed
    static final class Plan {
        @Key
        final String id;

        int price;

        Plan(String id) {
            this(id, 0);
        }

        Plan(String id, int price) {
            this.id = id;
            this.price = price;
        }
    }

    @Checkpointed
    static final class Subscription {
        Plan plan;
        int cancellations;

        void setPlan(Plan chosen) {
            plan = chosen;
        }

        @Journaled
        void clear() {
            plan = null;
            cancellations++;
        }

        @Checkpointed
        void cancel() {
            clear();
            throw new IllegalStateException("declined");
        }
    }

    @Test
    void rollbackThatRestoresAReferenceToANewObject_savesThatObject() {
        World world = new World(disk);
        Subscription subscription = new Subscription();
        subscription.clear();
        subscription.setPlan(new Plan("basic", 30));
        assertThatThrownBy(subscription::cancel).hasMessage("declined");
        world.crash(disk, 0);

        try (World next = new World(disk)) {
            assertThat(new Subscription().plan.price).isEqualTo(30);
        }
    }

    @Checkpointed
    static final class Team {
        @Key
        final String id;

        final Budget budget;

        Team(String id) {
            this.id = id;
            this.budget = new Budget(id, this);
        }
    }

    @Checkpointed
    static final class Budget {
        @Key
        final String id;

        Team team;
        int spent;

        Budget(String id, Team team) {
            this.id = id;
            this.team = team;
        }

        @Journaled
        void spend() {
            spent++;
        }
    }

    @Test
    void childWithAMutableReferenceToItsParent_isRejectedWithTheRemedy() {
        try (World world = new World(disk)) {
            new Team("red").budget.spend();
        }
        try (World next = new World(disk)) {
            assertThatThrownBy(() -> new Team("red")).hasMessageContaining("final or @Ephemeral");
        }
    }
}
