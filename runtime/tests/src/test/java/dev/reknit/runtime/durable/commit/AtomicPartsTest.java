package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.RefusedCallException;
import dev.reknit.Retry;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions that change parts that are not yet in any checkpoint. */
class AtomicPartsTest {
    private final SimulatedDisk disk = new SimulatedDisk();

    @Checkpointed
    static class Room {
        @Key
        private final String name;

        private final List<Item> items = new ArrayList<>();

        Room() {
            this("main");
        }

        Room(String name) {
            this.name = name;
        }

        @Journaled
        Item add() {
            Item added = new Item();
            items.add(added);
            return added;
        }

        @Journaled
        void give(Item item) {
            items.add(item);
        }

        @Journaled
        void raiseForeign(Item item) {
            item.count++;
        }

        void put(Item item) {
            items.add(item);
        }

        void remove(Item item) {
            items.remove(item);
        }

        int count() {
            return items.stream().mapToInt(each -> each.count).sum();
        }
    }

    static class Item {
        private int count;
    }

    @Atomic
    static void raise(Item item) {
        item.count++;
    }

    @Atomic
    static void raise(Room within, Item item) {
        item.count++;
    }

    @Atomic
    static void raise(Room one, Room other, Item item) {
        item.count++;
    }

    @Atomic
    static void move(Item item, Room from, Room to) {
        from.remove(item);
        to.put(item);
    }

    @Atomic
    static Item create(Room one, Room other) {
        Item shared = new Item();
        one.put(shared);
        other.put(shared);
        return shared;
    }

    @Atomic
    @Retry(maxRetries = 5, jitter = 0)
    static void raise(Item item, AtomicInteger attempts) {
        attempts.incrementAndGet();
        item.count++;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newPart_isSaved(boolean checkpointBefore) {
        World before = new World(disk);
        Room room = new Room();
        room.add();
        if (checkpointBefore) {
            Checkpoints.checkpoint(room);
        }
        Item item = room.add();
        raise(room, item);
        assertThat(room.count()).isEqualTo(1);
        before.crash(disk, 0);
        try (World after = new World(disk)) {
            assertThat(new Room().count()).isEqualTo(1);
        }
    }

    /** The journal contains the argument in its earlier state. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void partPassedToAJournaledCall_isSaved(boolean checkpointBefore) {
        World before = new World(disk);
        Room room = new Room();
        if (checkpointBefore) {
            Checkpoints.checkpoint(room);
        }
        Item item = new Item();
        room.give(item);
        raise(room, item);
        room.give(new Item());
        raise(room, item);
        before.crash(disk, 0);
        try (World after = new World(disk)) {
            assertThat(new Room().count()).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void partPassedToJournaledCallsOfTwoObjects_isNotChanged(boolean checkpointBefore) {
        try (World world = new World(disk)) {
            Room one = new Room("one");
            Room other = new Room("other");
            Item item = new Item();
            one.give(item);
            if (checkpointBefore) {
                Checkpoints.checkpoint(one);
                Checkpoints.checkpoint(other);
            }
            other.give(item);
            assertThatThrownBy(() -> {
                        raise(one, other, item);
                        raise(one, other, item);
                    })
                    .hasMessageContaining("belongs to both");
        }
    }

    @Test
    void newPartOfAnUnlockedObject_isSaved() {
        World before = new World(disk);
        Item item = new Room().add();

        raise(item);
        before.crash(disk, 0);

        try (World after = new World(disk)) {
            assertThat(new Room().count()).isEqualTo(1);
        }
    }

    @Test
    void rejection_isNotRetried() {
        try (World world = new World(disk)) {
            Room room = new Room();
            Item item = room.add();
            Room second = new Room("second");
            second.give(item);
            AtomicInteger attempts = new AtomicInteger();
            assertThatThrownBy(() -> raise(item, attempts)).isInstanceOf(RefusedCallException.class);
            assertThat(attempts).hasValue(1);
            assertThat(room.count() + second.count()).isZero();
        }
    }

    @Test
    void partMovedToAnotherObject_isSavedWithItsNewOwner() {
        World before = new World(disk);
        Room one = new Room("one");
        Room other = new Room("other");
        Item item = one.add();
        move(item, one, other);
        raise(other, item);
        move(item, other, one);
        raise(one, item);
        move(item, one, other);
        raise(other, item);
        before.crash(disk, 0);
        try (World after = new World(disk)) {
            assertThat(new Room("one").count()).isZero();
            assertThat(new Room("other").count()).isEqualTo(3);
        }
    }

    /** The part's mark still names the other room. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void partThatHasReturned_locksItsOwner(boolean locksFormerOwner) {
        World before = new World(disk);
        Room one = new Room("one");
        Room other = new Room("other");
        Item item = one.add();
        Checkpoints.checkpoint(one);
        move(item, one, other);
        move(item, other, one);
        raise(locksFormerOwner ? other : new Room("third"), item);
        before.crash(disk, 0);
        try (World after = new World(disk)) {
            assertThat(new Room("one").count()).isEqualTo(1);
            assertThat(new Room("other").count()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void partThatHasReturned_isSavedAfterAJournaledCallOnAnotherObject(boolean releasesFormerOwner) {
        World before = new World(disk);
        Room one = new Room("one");
        Room other = new Room("other");
        Item item = one.add();
        Checkpoints.checkpoint(one);
        move(item, one, other);
        move(item, other, one);
        if (releasesFormerOwner) {
            Checkpoints.release(other);
        }
        new Room("third").raiseForeign(item);
        before.crash(disk, 0);
        try (World after = new World(disk)) {
            assertThat(new Room("one").count()).isEqualTo(1);
        }
    }

    @Test
    void partThatBecomesShared_isRejectedAtThatPoint() {
        try (World world = new World(disk)) {
            Room one = new Room("one");
            Room other = new Room("other");
            assertThatThrownBy(() -> create(one, other))
                    .isInstanceOf(RefusedCallException.class)
                    .hasMessageContaining("belongs to both")
                    .hasMessageContaining("make it durable itself");
            assertThat(one.items).isEmpty();
            assertThat(other.items).isEmpty();
        }
    }

    /** It does not matter which owner the transaction has locked. */
    @Test
    void partOfTwoObjects_isNotChanged() {
        try (World world = new World(disk)) {
            Room one = new Room("one");
            Room other = new Room("other");
            Item item = one.add();
            other.put(item);
            Checkpoints.checkpoint(one);
            Checkpoints.checkpoint(other);
            assertThatThrownBy(() -> raise(one, item)).hasMessageContaining("belongs to both");
            assertThatThrownBy(() -> raise(other, item)).hasMessageContaining("belongs to both");
            assertThatThrownBy(() -> raise(one, other, item)).hasMessageContaining("belongs to both");
            assertThat(item.count).isZero();
        }
    }
}
