package dev.reknit.runtime.state.collections;

import static dev.reknit.runtime.state.collections.TestScope.committed;
import static dev.reknit.runtime.state.collections.TestScope.rolledBack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.state.collections.World.Box;
import dev.reknit.runtime.state.collections.World.Thing;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The tracked map behaves like a {@link HashMap}, and a rollback undoes its changes, also those made through views. */
class TrackedHashMapTest {
    private final TrackedHashMap<String, Object> map = new TrackedHashMap<>(Map.of("a", 1, "b", 2, "c", 3));
    private final Map<String, Object> before = Map.copyOf(map);

    @Test
    @Tag("integration")
    void randomPrograms_matchHashMap() {
        MapTwin.run(2_000, ReentrantOperations.ALL, (tracked, random) -> {
            boolean nulls = random.nextBoolean();
            Map<Object, Object> map = tracked ? new TrackedHashMap<>() : new HashMap<>();
            return new World(map, MapTwin.keys(random.nextBoolean(), false, nulls), random.nextBoolean(), nulls);
        });
    }

    @Test
    @Tag("integration")
    void randomProgramsWithMutableKeys_matchHashMap() {
        MapTwin.run(1_000, ReentrantOperations.ALL, (tracked, random) -> {
            boolean nulls = random.nextBoolean();
            Map<Object, Object> map = tracked ? new TrackedHashMap<>() : new HashMap<>();
            return new World(map, MapTwin.keys(false, true, nulls), random.nextBoolean(), nulls);
        });
    }

    @Test
    void keyRemovedAndPutAgain_isTheSameObjectAfterRollback() {
        String key = new String("key");
        map.put(key, 1);
        rolledBack(() -> {
            map.remove("key");
            map.put(new String("key"), 2);
            map.keySet().remove("key");
        });
        assertThat(map.keySet().stream().filter(key::equals).findFirst().orElseThrow())
                .isSameAs(key);
        assertThat(map).containsEntry("key", 1);
    }

    @Test
    void setValueOnARemovedEntry_isRolledBackWithoutReinsertingIt() {
        Map.Entry<String, Object> entry = map.entrySet().iterator().next();
        String key = entry.getKey();
        Object value = entry.getValue();
        map.remove(key);
        rolledBack(() -> assertThat(entry.setValue("other")).isEqualTo(value));
        assertThat(map).doesNotContainKey(key);
        assertThat(entry.getValue()).isEqualTo(value);
    }

    @Test
    void setValueOnAnEntryFromBeforeTheScope_isRolledBack() {
        Map.Entry<String, Object> entry = map.entrySet().iterator().next();
        rolledBack(() -> entry.setValue("other"));
        assertThat(map).isEqualTo(before);
    }

    @Test
    void removalByAnIteratorFromBeforeTheScope_isRolledBack() {
        Iterator<Object> values = map.values().iterator();
        values.next();
        rolledBack(values::remove);
        assertThat(map).isEqualTo(before);
    }

    @Test
    void failedIteratorRemoval_doesNotReinsertTheKeyOnRollback() {
        Iterator<String> keys = map.keySet().iterator();
        String key = keys.next();
        map.remove(key);
        rolledBack(() -> assertThatThrownBy(keys::remove).isInstanceOf(ConcurrentModificationException.class));
        assertThat(map).doesNotContainKey(key);
    }

    @Test
    void functionThrows_leavesNothingToRollBack() {
        BiFunction<String, Object, Object> throwing = (key, value) -> {
            throw new IllegalStateException();
        };
        rolledBack(() -> {
            assertThatThrownBy(() -> map.compute("a", throwing)).isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(() -> map.replaceAll(throwing)).isInstanceOf(IllegalStateException.class);
            assertThat(map).isEqualTo(before);
        });
        assertThat(map).isEqualTo(before);
    }

    @Test
    void untrackedValue_isCopiedWhenItIsReturned() {
        Box box = new Box(1);
        map.put("box", box);
        rolledBack(() -> ((Box) map.get("box")).contents = 2);
        assertThat(box.contents).isZero();
    }

    @Test
    void valueCopiedByARolledBackInnerScope_isCopiedAgainForTheOuter() {
        Box box = new Box(1);
        map.put("box", box);
        rolledBack(() -> {
            rolledBack(() -> ((Box) map.get("box")).contents = 2);
            ((Box) map.get("box")).contents = 3;
        });
        assertThat(box.contents).isZero();
    }

    @Test
    void untrackedKeyWithAnIdentityHash_isCopiedWhenItIsReturned() {
        TrackedHashMap<Thing, String> things = new TrackedHashMap<>();
        Thing key = new Thing();
        things.put(key, "one");
        rolledBack(() -> {
            things.keySet().iterator().next().contents = 1;
            things.remove(key);
        });
        assertThat(key.contents).isZero();
        assertThat(things).containsOnlyKeys(key);
    }

    @Test
    void committedInnerScope_isRolledBackWithTheOuter() {
        rolledBack(() -> {
            committed(map::clear);
            map.put("d", 4);
        });
        assertThat(map).isEqualTo(before);
    }

    @Test
    void cloneOfAMap_logsItsOwnChanges() {
        TrackedHashMap<String, Object> clone = map.clone();
        rolledBack(() -> {
            clone.put("a", 9);
            map.put("b", 9);
        });
        assertThat(clone).isEqualTo(before);
        assertThat(map).isEqualTo(before);
        clone.clear();
        assertThat(map).isEqualTo(before);
    }

    @Test
    void serializedForm_isAHashMap() throws Exception {
        assertThat(Streams.written(map)).isExactlyInstanceOf(HashMap.class).isEqualTo(map);
    }

    @Test
    void constructors_acceptTheSameArgumentsAsHashMap() {
        assertThat(new TrackedHashMap<>(10)).isEmpty();
        assertThat(new TrackedHashMap<>(10, 0.5f)).isEmpty();
        assertThatThrownBy(() -> new TrackedHashMap<>(-1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new TrackedHashMap<>(null)).isInstanceOf(NullPointerException.class);
        assertThat(new HashMap<>(map)).isEqualTo(map).hasSameHashCodeAs(map).hasToString(map.toString());
        assertThat(map).isEqualTo(new HashMap<>(map));
        assertThat(Map.copyOf(map)).isEqualTo(map);
    }
}
