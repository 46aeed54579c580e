package dev.reknit.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.encoding.compare.StateTree;
import dev.reknit.runtime.encoding.write.GraphEncoding;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.collections.TrackedArrayList;
import dev.reknit.runtime.state.collections.TrackedLinkedHashMap;
import dev.reknit.runtime.state.collections.TrackedLinkedList;
import dev.reknit.runtime.state.collections.TrackedTreeMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Edits of collections, as the encoder writes them and each reader applies them. */
class EditsTest {
    private final ObjectTable table = new ObjectTable();
    private final InstanceLock lock = InstanceLock.of(this);

    /** The encodings so far, oldest first. The root has the number 1. */
    private final List<Saved> chain = new ArrayList<>();

    private final Random random = new Random(Long.getLong("reknit.seed", 1));

    @BeforeEach
    void takeLock() {
        lock.lock();
    }

    @AfterEach
    void releaseLock() {
        lock.unlock();
    }

    private static List<Integer> numbers(int size) {
        return new TrackedArrayList<>(IntStream.range(0, size).boxed().toList());
    }

    private GraphEncoding encode(Object root) {
        Saved saved = new Saved();
        GraphEncoding encoding = GraphEncoding.forLog(table, saved, false, lock);
        encoding.changed(root);
        encoding.root(root);
        encoding.finish();
        chain.add(saved);
        return encoding;
    }

    /** Returns the entries that were written. */
    private byte[] commit(Object root) {
        encode(root).logged();
        List<byte[]> records = chain.get(chain.size() - 1).records;
        return records.isEmpty() ? new byte[0] : records.get(records.size() - 1);
    }

    private Object read() {
        return Saved.decoding(chain).read(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void randomSplices_giveTheSameListToEveryReader(boolean tracked) {
        List<Integer> list = tracked ? numbers(500) : new ArrayList<>(numbers(500));
        for (int round = 0; round < 500; round++) {
            int values = 1 << random.nextInt(20);
            for (int i = random.nextInt(1 << random.nextInt(9)); i >= 0; i--) {
                int index = random.nextInt(list.size() + 1);
                list.subList(index, Math.min(list.size(), index + random.nextInt(4)))
                        .clear();
                list.addAll(
                        index, random.ints(random.nextInt(4), 0, values).boxed().toList());
            }
            commit(list);
            assertThat(read()).isEqualTo(list);
            if (random.nextInt(10) == 0) {
                StateTree tree = new StateTree();
                chain.forEach(each -> IntStream.range(0, each.types.size())
                        .forEach(i -> tree.record(each.types.get(i), each.records.get(i))));
                assertThat(tree.node(1))
                        .isEqualTo(
                                Saved.all(ObjectTable.lookingOn(), list).tree().node(1));
                Saved merged = Saved.merged(chain);
                chain.clear();
                chain.add(merged);
            }
        }
    }

    /** Long enough to exhaust the slots of the map's index, and to drop edits and the copy, many times. */
    @Test
    void randomChangesOfAMapInAccessOrder_keepItsOrder() {
        Map<Integer, Integer> map = new TrackedLinkedHashMap<>(16, 0.75f, true);
        for (int round = 1; round <= 5_000; round++) {
            for (int i = random.nextInt(4); i >= 0; i--) {
                int key = random.nextInt(300);
                int value = round;
                switch (random.nextInt(4)) {
                    case 0 -> map.remove(key);
                    case 1 -> map.entrySet().stream().skip(key).findFirst().ifPresent(each -> each.setValue(value));
                    default -> map.put(key, value);
                }
            }
            assertThat(commit(map)).hasSizeLessThan(160);
            if (round % 100 == 0) {
                assertThat(read()).hasToString(map.toString());
            }
        }
    }

    @Test
    void keyThatIsReplacedByAnEqualOne_isMergedWithoutTheComparator() {
        Map<String, Integer> map = new TrackedTreeMap<>(String.CASE_INSENSITIVE_ORDER);
        map.putAll(Map.of("a", 1, "b", 2));
        commit(map);
        map.remove("A");
        map.put("A", 3);
        map.put("B", 4);
        Saved saved = new Saved();
        GraphEncoding encoding = GraphEncoding.forLog(table, saved, false, lock);
        encoding.changed(map, List.of("a", "A", "B"));
        encoding.finish();
        chain.add(saved);

        assertThat(encoding.written()).isEmpty();
        assertThat(read()).hasToString("{A=3, b=4}");
        assertThat(Saved.decoding(List.of(Saved.merged(chain))).read(1)).hasToString("{A=3, b=4}");
    }

    /** The size check cannot notice these if a collection fails to report them. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void changesThatKeepTheSize_areWritten(boolean linked) {
        List<Integer> list = linked ? new TrackedLinkedList<>(numbers(300)) : numbers(300);
        List<Runnable> changes = List.of(
                () -> list.set(100, -1),
                () -> list.sort(null),
                () -> list.subList(5, 8).sort(Collections.reverseOrder()),
                () -> list.replaceAll(each -> each == 50 ? -2 : each),
                () -> list.subList(9, 11).replaceAll(each -> -each),
                () -> list.add(20, list.remove(200)));
        commit(list);
        for (Runnable each : changes) {
            each.run();
            assertThat(commit(list)).hasSizeLessThan(64);
            assertThat(read()).isEqualTo(list);
        }
    }

    @Test
    void edit_hasTheDocumentedBytes() {
        List<Integer> list = numbers(300);
        byte[] whole = commit(list);
        CRC32C revision = new CRC32C();
        revision.update(whole, 4, whole.length - 4);
        list.remove(0);
        list.add(7);

        assertThat(HexFormat.of().formatHex(commit(list)))
                .isEqualTo("01 01 13 02 %08x 0d d804 ac02 000100 ab020002090e"
                        .formatted(revision.getValue())
                        .replace(" ", ""));
    }

    @Test
    void checkpointWithAnUnknownOutcome_mayBePresentOrAbsent() {
        List<Integer> list = numbers(300);
        commit(list);
        list.add(-1);
        encode(list);
        list.add(-2);

        assertThat(commit(list)).hasSizeLessThan(64);
        assertThat(read()).isEqualTo(list);
        chain.remove(1);
        assertThat(read()).isEqualTo(list);
    }

    @Test
    void missingEdit_isDamageUntilTheListIsWrittenWhole() {
        List<Integer> list = numbers(300);
        for (int i = 0; i < 3; i++) {
            list.set(i, -1);
            commit(list);
        }
        chain.remove(1);
        assertThatThrownBy(this::read)
                .isInstanceOf(StateReadException.class)
                .hasMessageContaining("edits of object 1 from revision");

        Collections.shuffle(list, random);
        commit(list);
        assertThat(read()).isEqualTo(list);
    }

    @Test
    void editWithAWrongSize_isDamage() {
        List<Integer> list = numbers(300);
        commit(list);
        list.add(1);
        // Corrupts the size that the edit declares for the list.
        commit(list)[11]++;

        assertThatThrownBy(this::read)
                .isInstanceOf(StateReadException.class)
                .hasMessageContaining("301 elements, not 302");
    }

    @Test
    void bothEndsOfAnUntrackedQueueOfFewValues_areWrittenApart() {
        Deque<Integer> queue =
                new ArrayDeque<>(random.ints(10_000, 0, 2).boxed().toList());
        commit(queue);
        for (int i = 0; i < 20; i++) {
            queue.add(queue.remove());
            assertThat(commit(queue)).hasSizeLessThan(128);
        }
        assertThat(read()).hasToString(queue.toString());
    }

    @Test
    void bitSetThatIsLongerThanARecord_isReadAfterEditAndMerge() {
        BitSet bits = new BitSet();
        bits.set(10_000_000);
        commit(bits);
        bits.set(5_000_000);

        assertThat(commit(bits)).hasSizeLessThan(64);
        assertThat(Saved.decoding(List.of(Saved.merged(chain))).read(1)).isEqualTo(bits);
    }

    /** To encode or index the list for each edit would take many minutes. */
    @Test
    @Timeout(120)
    @Tag("integration")
    void manyEditsOfALongList_areNeitherWrittenNorReadInQuadraticTime() {
        List<Integer> list = numbers(1_000_000);
        for (int i = 0; i < 50_000; i++) {
            list.set(random.nextInt(list.size()), i);
            list.add(i);
            commit(list);
        }
        assertThat(list.equals(read())).isTrue();
    }
}
