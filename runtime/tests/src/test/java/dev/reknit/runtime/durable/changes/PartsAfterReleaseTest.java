package dev.reknit.runtime.durable.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.scenario.Garbage;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A part is changed after the durable object that owned it has been released. If the part was still in that object's
 * state, the change is not saved, and must be reported, even after the owner has been garbage collected. If the part
 * had been removed, or moved to an object that is still open, nothing is lost, so there must be no report.
 */
class PartsAfterReleaseTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();

    static final class Line {
        private final StringBuilder note = new StringBuilder();
        private int count;
    }

    @Checkpointed(name = "cart")
    static final class Cart {
        private final List<Line> lines = new ArrayList<>();

        @Journaled
        Line add() {
            lines.add(new Line());
            return lines.get(0);
        }

        @Journaled
        Line take() {
            return lines.remove(0);
        }

        @Journaled
        void put(Line line) {
            lines.add(line);
        }
    }

    @Checkpointed(name = "orders")
    static final class Orders {
        private final List<Line> lines = new ArrayList<>();

        @Atomic
        void checkOut(Cart cart) {
            lines.addAll(cart.lines);
            cart.lines.clear();
        }

        @Journaled
        Line take() {
            return lines.remove(0);
        }

        @Journaled
        void amend() {
            lines.forEach(each -> each.count++);
        }
    }

    @Test
    void partMovedToAnotherOwner_isSavedWithoutAWarning() {
        World before = new World(disk);
        Cart cart = new Cart();
        Orders orders = new Orders();
        cart.add();
        Checkpoints.checkpoint(cart);
        orders.checkOut(cart);
        Checkpoints.release(cart);
        orders.amend();
        assertThat(before.events(StoreEvent.Noticed.class)).isEmpty();
        Checkpoints.checkpoint(orders);
        orders.amend();
        Reference.reachabilityFence(cart);
        before.crash(disk, NOTHING_UNSAFE_KEPT);

        try (World ignored = new World(disk)) {
            assertThat(new Orders().lines.get(0).count).isEqualTo(2);
        }
    }

    @Test
    @Tag("integration")
    void changeOfARemovedPart_isNotReported_evenAfterItsOwnerIsCollected() {
        try (World world = new World(disk)) {
            Cart cart = new Cart();
            cart.add();
            cart.add();
            Line first = cart.take();
            Line second = cart.take();
            Checkpoints.release(cart);
            first.count++;
            WeakReference<Object> keeper = keeperOf(cart);
            cart = null;
            Garbage.awaitCollected(keeper);
            second.count++;

            assertThat(world.events(StoreEvent.Noticed.class)).isEmpty();
        }
    }

    @Test
    @Tag("integration")
    void changeOfAPartMovedBackAndRemoved_isNotReported_afterItsInterimOwnerIsCollected() {
        try (World world = new World(disk)) {
            Cart cart = new Cart();
            Orders orders = new Orders();
            Line line = cart.add();
            orders.checkOut(cart);
            cart.put(orders.take());
            WeakReference<Object> keeper = keeperOf(orders);
            Checkpoints.checkpoint(orders);
            orders = null;
            Garbage.awaitCollected(keeper);
            cart.take();
            Checkpoints.release(cart);
            line.count += line.note.length() + 1;

            assertThat(world.events(StoreCode.CHANGE_AFTER_COLLECTION)).isEmpty();
        }
    }

    @Test
    @Tag("integration")
    void changeOfAPartStillInItsOwner_isReported_evenAfterItsOwnerIsCollected() {
        // The change is reported once per class and environment, so the second run reports it again.
        for (int run = 1; run <= 2; run++) {
            try (World world = new World(new SimulatedDisk())) {
                Cart cart = new Cart();
                Line line = cart.add();
                Checkpoints.release(cart);
                WeakReference<Object> keeper = keeperOf(cart);
                cart = null;
                Garbage.awaitCollected(keeper);
                line.count += line.note.length() + 1;
                assertThat(world.value(StoreCode.CHANGE_AFTER_COLLECTION, "where"))
                        .endsWith("Line");
            }
        }
    }

    @Test
    @Tag("integration")
    void changeOfAPartStillInItsSecondOwner_isReported_afterBothOwnersAreCollected() {
        try (World world = new World(disk)) {
            Cart cart = new Cart();
            Orders orders = new Orders();
            Line line = cart.add();
            orders.checkOut(cart);
            Checkpoints.release(orders);
            Checkpoints.release(cart);
            List<WeakReference<Object>> keepers = List.of(keeperOf(cart), keeperOf(orders));
            cart = null;
            orders = null;
            keepers.forEach(Garbage::awaitCollected);
            line.count++;
            assertThat(world.value(StoreCode.CHANGE_AFTER_COLLECTION, "where")).endsWith("Line");
        }
    }

    @Test
    @Tag("integration")
    void changeOfARemovedPartOrAPartOfADeletedOwner_isNotReported_afterManyOtherReleases() {
        try (World world = new World(disk)) {
            Cart released = new Cart();
            released.add();
            Line left = released.take();
            Checkpoints.release(released);
            Cart deleted = new Cart();
            Line stayed = deleted.add();
            Checkpoints.delete(Cart.class);
            List<WeakReference<Object>> keepers = List.of(keeperOf(released), keeperOf(deleted));
            released = null;
            deleted = null;
            for (int i = 0; i < 1_100; i++) {
                Checkpoints.release(new Orders());
            }
            keepers.forEach(Garbage::awaitCollected);
            left.count++;
            stayed.count++;
            assertThat(world.events(StoreCode.CHANGE_AFTER_COLLECTION)).isEmpty();
        }
    }

    /** Returns a weak reference to the change tracker of a durable object, so that a test can await its collection. */
    private static WeakReference<Object> keeperOf(Object durable) {
        return new WeakReference<>(DurableObject.of(durable).unsaved().table().changeTracker());
    }

    @Test
    void changeOfAPartStillInItsOwner_isReported() {
        try (World world = new World(disk)) {
            Cart cart = new Cart();
            Line line = cart.add();
            Checkpoints.checkpoint(cart);
            Checkpoints.release(cart);
            line.count++;
            assertThat(world.value(StoreCode.CHANGE_AFTER_CLOSE, "object")).endsWith("cart");
            assertThat(world.value(StoreCode.CHANGE_AFTER_CLOSE, "closedBy")).contains("released");
            Reference.reachabilityFence(cart);
        }
    }
}
