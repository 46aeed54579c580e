package dev.reknit.runtime.state.collections;

import static com.google.common.collect.testing.features.CollectionFeature.ALLOWS_NULL_VALUES;
import static com.google.common.collect.testing.features.CollectionFeature.FAILS_FAST_ON_CONCURRENT_MODIFICATION;
import static com.google.common.collect.testing.features.CollectionFeature.GENERAL_PURPOSE;
import static com.google.common.collect.testing.features.CollectionFeature.KNOWN_ORDER;
import static com.google.common.collect.testing.features.CollectionFeature.SERIALIZABLE;
import static com.google.common.collect.testing.features.CollectionFeature.SUPPORTS_ADD;
import static com.google.common.collect.testing.features.CollectionFeature.SUPPORTS_ITERATOR_REMOVE;
import static com.google.common.collect.testing.features.CollectionFeature.SUPPORTS_REMOVE;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.testing.AnEnum;
import com.google.common.collect.testing.ConcurrentMapTestSuiteBuilder;
import com.google.common.collect.testing.FeatureSpecificTestSuiteBuilder;
import com.google.common.collect.testing.ListTestSuiteBuilder;
import com.google.common.collect.testing.MapTestSuiteBuilder;
import com.google.common.collect.testing.NavigableMapTestSuiteBuilder;
import com.google.common.collect.testing.NavigableSetTestSuiteBuilder;
import com.google.common.collect.testing.QueueTestSuiteBuilder;
import com.google.common.collect.testing.SetTestSuiteBuilder;
import com.google.common.collect.testing.TestEnumMapGenerator;
import com.google.common.collect.testing.TestStringListGenerator;
import com.google.common.collect.testing.TestStringMapGenerator;
import com.google.common.collect.testing.TestStringQueueGenerator;
import com.google.common.collect.testing.TestStringSetGenerator;
import com.google.common.collect.testing.TestStringSortedMapGenerator;
import com.google.common.collect.testing.TestStringSortedSetGenerator;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.ListFeature;
import com.google.common.collect.testing.features.MapFeature;
import com.google.common.collect.testing.testers.CollectionAddAllTester;
import com.google.common.collect.testing.testers.CollectionAddTester;
import com.google.common.collect.testing.testers.CollectionSpliteratorTester;
import com.google.common.collect.testing.testers.ListListIteratorTester;
import com.google.common.collect.testing.testers.ListSubListTester;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import junit.framework.TestResult;
import junit.framework.TestSuite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs Guava's contract tests on the tracked collections and their views, outside and inside a checkpointed call. */
@Tag("integration")
class GuavaSuitesTest {
    /** A suite with more tests is sampled, except in the slow build. The views of a tree have tens of thousands. */
    private static final int MAX_TESTS = Boolean.getBoolean("reknit.slow") ? Integer.MAX_VALUE : 700;

    @ParameterizedTest
    @MethodSource({"lists", "queues", "sets", "maps"})
    void trackedCollection_keepsTheContractOfItsJdkClass(TestSuite suite) {
        List<junit.framework.Test> tests = new ArrayList<>();
        flatten(suite, tests);
        TestResult result = new TestResult();
        for (int i = 0; i < tests.size(); i += 1 + tests.size() / MAX_TESTS) {
            junit.framework.Test test = tests.get(i);
            test.run(result);
            TestScope.rolledBack(() -> test.run(result));
        }
        assertThat(result.runCount()).isGreaterThan(300);
        assertThat(Collections.list(result.errors())).isEmpty();
        assertThat(Collections.list(result.failures())).isEmpty();
    }

    private static void flatten(junit.framework.Test test, List<junit.framework.Test> into) {
        if (test instanceof TestSuite suite) {
            Collections.list(suite.tests()).forEach(each -> flatten(each, into));
        } else {
            into.add(test);
        }
    }

    /** The suppressed tests fail for the JDK's copy-on-write classes too, whose iterators are snapshots. */
    static Stream<TestSuite> lists() {
        return Stream.of(
                suite(
                        "ArrayList",
                        list(TrackedArrayList::new)
                                .withFeatures(
                                        ListFeature.GENERAL_PURPOSE,
                                        FAILS_FAST_ON_CONCURRENT_MODIFICATION,
                                        SERIALIZABLE)),
                suite(
                        "ArrayList.subList",
                        list(() -> new TrackedArrayList<>(List.of("x", "y")).subList(1, 1))
                                .withFeatures(ListFeature.GENERAL_PURPOSE)),
                suite(
                        "LinkedList",
                        list(TrackedLinkedList::new)
                                .withFeatures(
                                        ListFeature.GENERAL_PURPOSE,
                                        FAILS_FAST_ON_CONCURRENT_MODIFICATION,
                                        SERIALIZABLE)),
                suite(
                        "CopyOnWriteArrayList",
                        list(TrackedCopyOnWriteArrayList::new)
                                .withFeatures(
                                        ListFeature.SUPPORTS_ADD_WITH_INDEX,
                                        ListFeature.SUPPORTS_REMOVE_WITH_INDEX,
                                        ListFeature.SUPPORTS_SET,
                                        SERIALIZABLE)
                                .suppressing(
                                        ListSubListTester.getSubListOriginalListSetAffectsSubListMethod(),
                                        ListSubListTester.getSubListOriginalListSetAffectsSubListLargeListMethod(),
                                        ListSubListTester.getSubListSubListRemoveAffectsOriginalLargeListMethod(),
                                        ListListIteratorTester.getListIteratorFullyModifiableMethod(),
                                        CollectionSpliteratorTester
                                                .getSpliteratorNotImmutableCollectionAllowsAddMethod(),
                                        CollectionSpliteratorTester
                                                .getSpliteratorNotImmutableCollectionAllowsRemoveMethod())));
    }

    /** {@code PriorityQueue.spliterator()} is final, so only woven callers get a tracked one: a documented limit. */
    static Stream<TestSuite> queues() throws NoSuchMethodException {
        return Stream.of(
                suite("ArrayDeque", queue(TrackedArrayDeque::new).withFeatures(KNOWN_ORDER)),
                suite(
                        "ConcurrentLinkedQueue",
                        queue(TrackedConcurrentLinkedQueue::new).withFeatures(KNOWN_ORDER)),
                suite(
                        "LinkedList as a queue",
                        queue(TrackedLinkedList::new).withFeatures(KNOWN_ORDER, ALLOWS_NULL_VALUES)),
                suite(
                        "PriorityQueue",
                        queue(TrackedPriorityQueue::new)
                                .suppressing(
                                        CollectionSpliteratorTester.class.getMethod("testSpliteratorUnknownOrder"))));
    }

    static Stream<TestSuite> sets() {
        TestStringSortedSetGenerator tree = new TestStringSortedSetGenerator() {
            @Override
            protected SortedSet<String> create(String[] elements) {
                return filled(new TrackedTreeSet<>(), elements);
            }
        };
        return Stream.of(
                suite(
                        "HashSet",
                        set(TrackedHashSet::new).withFeatures(GENERAL_PURPOSE, FAILS_FAST_ON_CONCURRENT_MODIFICATION)),
                suite(
                        "LinkedHashSet",
                        set(TrackedLinkedHashSet::new)
                                .withFeatures(GENERAL_PURPOSE, FAILS_FAST_ON_CONCURRENT_MODIFICATION, KNOWN_ORDER)),
                suite(
                        "CopyOnWriteArraySet",
                        set(TrackedCopyOnWriteArraySet::new)
                                .withFeatures(SUPPORTS_ADD, SUPPORTS_REMOVE, KNOWN_ORDER)
                                .suppressing(
                                        CollectionSpliteratorTester
                                                .getSpliteratorNotImmutableCollectionAllowsAddMethod(),
                                        CollectionSpliteratorTester
                                                .getSpliteratorNotImmutableCollectionAllowsRemoveMethod())),
                suite(
                        "TreeSet",
                        NavigableSetTestSuiteBuilder.using(tree)
                                .withFeatures(
                                        GENERAL_PURPOSE,
                                        FAILS_FAST_ON_CONCURRENT_MODIFICATION,
                                        KNOWN_ORDER,
                                        SERIALIZABLE)));
    }

    /** The entry set of the JDK's {@code ConcurrentHashMap} supports {@code add}, which Guava does not expect. */
    static Stream<TestSuite> maps() {
        TestStringSortedMapGenerator tree = new TestStringSortedMapGenerator() {
            @Override
            protected SortedMap<String, String> create(Map.Entry<String, String>[] entries) {
                return filled(new TrackedTreeMap<>(), entries);
            }
        };
        TestEnumMapGenerator enums = new TestEnumMapGenerator() {
            @Override
            protected Map<AnEnum, String> create(Map.Entry<AnEnum, String>[] entries) {
                return filled(new TrackedEnumMap<AnEnum, String>(AnEnum.class), entries);
            }
        };
        return Stream.of(
                mapSuite("HashMap", hashMap(TrackedHashMap::new)),
                mapSuite("LinkedHashMap", hashMap(TrackedLinkedHashMap::new).withFeatures(KNOWN_ORDER)),
                mapSuite(
                        "ConcurrentHashMap",
                        ConcurrentMapTestSuiteBuilder.using(map(TrackedConcurrentHashMap::new))
                                .suppressing(
                                        CollectionAddTester.getAddUnsupportedNotPresentMethod(),
                                        CollectionAddAllTester.getAddAllUnsupportedNonePresentMethod(),
                                        CollectionAddAllTester.getAddAllUnsupportedSomePresentMethod())),
                mapSuite(
                        "EnumMap",
                        MapTestSuiteBuilder.using(enums)
                                .withFeatures(MapFeature.ALLOWS_NULL_VALUES, MapFeature.RESTRICTS_KEYS, KNOWN_ORDER)),
                mapSuite(
                        "TreeMap",
                        NavigableMapTestSuiteBuilder.using(tree)
                                .withFeatures(
                                        MapFeature.ALLOWS_NULL_VALUES,
                                        MapFeature.FAILS_FAST_ON_CONCURRENT_MODIFICATION,
                                        KNOWN_ORDER)));
    }

    private static TestSuite suite(String name, FeatureSpecificTestSuiteBuilder<?, ?> builder) {
        return builder.named(name).withFeatures(CollectionSize.ANY).createTestSuite();
    }

    private static TestSuite mapSuite(String name, MapTestSuiteBuilder<?, ?> builder) {
        return suite(name, builder.withFeatures(MapFeature.GENERAL_PURPOSE, SUPPORTS_ITERATOR_REMOVE, SERIALIZABLE));
    }

    private static ListTestSuiteBuilder<String> list(Supplier<List<String>> empty) {
        TestStringListGenerator generator = new TestStringListGenerator() {
            @Override
            protected List<String> create(String[] elements) {
                return filled(empty.get(), elements);
            }
        };
        return ListTestSuiteBuilder.using(generator).withFeatures(ALLOWS_NULL_VALUES);
    }

    private static QueueTestSuiteBuilder<String> queue(Supplier<Queue<String>> empty) {
        TestStringQueueGenerator generator = new TestStringQueueGenerator() {
            @Override
            protected Queue<String> create(String[] elements) {
                return filled(empty.get(), elements);
            }
        };
        return QueueTestSuiteBuilder.using(generator).withFeatures(GENERAL_PURPOSE);
    }

    private static SetTestSuiteBuilder<String> set(Supplier<Set<String>> empty) {
        TestStringSetGenerator generator = new TestStringSetGenerator() {
            @Override
            protected Set<String> create(String[] elements) {
                return filled(empty.get(), elements);
            }
        };
        return SetTestSuiteBuilder.using(generator).withFeatures(ALLOWS_NULL_VALUES, SERIALIZABLE);
    }

    private static MapTestSuiteBuilder<String, String> hashMap(Supplier<Map<String, String>> empty) {
        return MapTestSuiteBuilder.using(map(empty))
                .withFeatures(
                        MapFeature.ALLOWS_NULL_KEYS,
                        MapFeature.ALLOWS_NULL_VALUES,
                        MapFeature.ALLOWS_ANY_NULL_QUERIES,
                        MapFeature.FAILS_FAST_ON_CONCURRENT_MODIFICATION);
    }

    private static TestStringMapGenerator map(Supplier<Map<String, String>> empty) {
        return new TestStringMapGenerator() {
            @Override
            protected Map<String, String> create(Map.Entry<String, String>[] entries) {
                return filled(empty.get(), entries);
            }
        };
    }

    private static <C extends Collection<String>> C filled(C collection, String[] elements) {
        Collections.addAll(collection, elements);
        return collection;
    }

    private static <K, M extends Map<K, String>> M filled(M map, Map.Entry<K, String>[] entries) {
        for (Map.Entry<K, String> each : entries) {
            map.put(each.getKey(), each.getValue());
        }
        return map;
    }
}
