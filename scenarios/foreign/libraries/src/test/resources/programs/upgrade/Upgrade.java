package com.acme;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.*;
import com.google.common.primitives.ImmutableIntArray;
import com.google.common.primitives.UnsignedLong;
import com.google.protobuf.ByteString;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.Value;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import it.unimi.dsi.fastutil.ints.*;
import it.unimi.dsi.fastutil.objects.*;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Month;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import kotlin.Pair;
import kotlin.Triple;
import kotlin.Unit;
import kotlin.collections.CollectionsKt;
import kotlin.collections.MapsKt;
import kotlin.collections.SetsKt;
import kotlin.ranges.IntRange;
import kotlin.ranges.LongRange;
import org.apache.commons.collections4.bag.HashBag;
import org.apache.commons.collections4.bag.TreeBag;
import org.apache.commons.collections4.bidimap.*;
import org.apache.commons.collections4.keyvalue.MultiKey;
import org.apache.commons.collections4.list.TreeList;
import org.apache.commons.collections4.map.*;
import org.apache.commons.collections4.multimap.*;
import org.apache.commons.collections4.multiset.HashMultiSet;
import org.apache.commons.collections4.queue.CircularFifoQueue;
import org.apache.commons.collections4.set.ListOrderedSet;
import org.apache.commons.collections4.trie.PatriciaTrie;
import org.eclipse.collections.impl.list.mutable.FastList;
import org.eclipse.collections.impl.map.mutable.UnifiedMap;
import org.eclipse.collections.impl.map.mutable.primitive.IntIntHashMap;
import org.eclipse.collections.impl.map.sorted.mutable.TreeSortedMap;
import org.eclipse.collections.impl.multimap.list.FastListMultimap;
import org.eclipse.collections.impl.set.mutable.UnifiedSet;
import org.eclipse.collections.impl.tuple.Tuples;
import org.joda.money.*;
import org.roaringbitmap.RoaringBitmap;
import org.roaringbitmap.buffer.MutableRoaringBitmap;

/** Saves one value of many library classes, each in its own object. Prints the values that are not recovered. */
@Checkpointed
public class Upgrade {
    private static boolean writes;
    private static int count;

    @Key
    private final String name;

    private Object value;

    Upgrade(String name) {
        this.name = name;
    }

    @Journaled
    void set(Object next) {
        value = next;
    }

    @Journaled
    void change() {
        change(value);
    }

    public static void main(String[] arguments) {
        writes = arguments[0].equals("write");
        add("ArrayListMultimap", () -> filled(ArrayListMultimap.create()));
        add("LinkedListMultimap", () -> filled(LinkedListMultimap.create()));
        add("HashMultimap", () -> filled(HashMultimap.create()));
        add("LinkedHashMultimap", () -> filled(LinkedHashMultimap.create()));
        add("TreeMultimap", () -> filled(TreeMultimap.<String, Integer>create()));
        add("MultimapBuilder", () -> filled(MultimapBuilder.treeKeys().arrayListValues().<String, Integer>build()));
        add("synchronizedMultimap", () -> filled(Multimaps.synchronizedMultimap(ArrayListMultimap.create())));
        add("unmodifiableMultimap", () -> Multimaps.unmodifiableMultimap(filled(ArrayListMultimap.create())));
        add("HashMultiset", () -> filled(HashMultiset.create()));
        add("LinkedHashMultiset", () -> filled(LinkedHashMultiset.create()));
        add("TreeMultiset", () -> filled(TreeMultiset.<Integer>create()));
        add("ConcurrentHashMultiset", () -> filled(ConcurrentHashMultiset.create()));
        add("EnumMultiset", () -> EnumMultiset.create(List.of(Month.MAY, Month.MAY)));
        add("HashBiMap", () -> filled(HashBiMap.create()));
        add("EnumHashBiMap", () -> EnumHashBiMap.create(Map.of(Month.MAY, 5)));
        add("EnumBiMap", () -> EnumBiMap.create(Map.of(Month.MAY, DayOfWeek.MONDAY)));
        add("HashBasedTable", () -> filled(HashBasedTable.create()));
        add("TreeBasedTable", () -> filled(TreeBasedTable.<String, Integer, Long>create()));
        add("ArrayTable", () -> filled(ArrayTable.<String, Integer, Long>create(List.of("a", "b"), List.of(1, 2))));
        add("EvictingQueue", () -> filled(EvictingQueue.create(2)));
        add("immutableEntry", () -> List.of(Maps.immutableEntry("a", 1)));
        add("Range", () -> List.of(Range.closed(1, 2), Range.atLeast(3), Range.all()));
        add("TreeRangeSet", () -> TreeRangeSet.create(List.of(Range.closed(1, 2), Range.open(5, 9))));
        add("TreeRangeMap", () -> with(TreeRangeMap.<Integer, String>create(), each -> each.put(Range.closed(1, 2), "a")));
        add("ImmutableList", () -> List.of(ImmutableList.of(), ImmutableList.of(1), ImmutableList.of(1, 2)));
        add("ImmutableSet", () -> List.of(ImmutableSet.of(), ImmutableSet.of(1), ImmutableSet.of(1, 2), Sets.immutableEnumSet(Month.MAY, Month.JUNE)));
        add("ImmutableSortedSet", () -> ImmutableSortedSet.of(2, 1));
        add("ImmutableMap", () -> List.of(ImmutableMap.of(), ImmutableMap.of("a", 1), ImmutableMap.of("a", 1, "b", 2)));
        add("ImmutableSortedMap", () -> ImmutableSortedMap.of("b", 1, "a", 2));
        add("ImmutableBiMap", () -> ImmutableBiMap.of("a", 1, "b", 2));
        add("ImmutableMultiset", () -> ImmutableMultiset.of(1, 1, 2));
        add("ImmutableListMultimap", () -> ImmutableListMultimap.of("a", 1, "a", 2));
        add("ImmutableSetMultimap", () -> ImmutableSetMultimap.of("a", 1, "a", 2));
        add("ImmutableTable", () -> ImmutableTable.copyOf(filled(HashBasedTable.create())));
        add("ImmutableRangeSet", () -> ImmutableRangeSet.of(Range.closed(1, 2)));
        add("ImmutableIntArray", () -> ImmutableIntArray.of(1, 2));
        add("UnsignedLong", () -> List.of(UnsignedLong.valueOf(7), UnsignedLong.MAX_VALUE));
        add("Optional", () -> List.of(com.google.common.base.Optional.of(1), com.google.common.base.Optional.absent()));
        add("ObjectNode", () -> tree(JsonNodeFactory.instance));
        add("exact ObjectNode", () -> tree(JsonNodeFactory.withExactBigDecimals(true)));
        add("own factory", () -> tree(new JsonNodeFactory(true)));
        add("parsed JsonNode", () -> parsed());
        add("Struct", () -> Struct.newBuilder().putFields("a", Value.newBuilder().setNumberValue(1).build()).build());
        add("Timestamp", () -> List.of(Timestamp.newBuilder().setSeconds(7).build(), Timestamp.getDefaultInstance()));
        add("ByteString", () -> List.of(ByteString.copyFromUtf8("ab"), ByteString.EMPTY));
        add("IntArrayList", () -> filled(new IntArrayList()));
        add("IntOpenHashSet", () -> filled(new IntOpenHashSet()));
        add("IntLinkedOpenHashSet", () -> filled(new IntLinkedOpenHashSet()));
        add("IntAVLTreeSet", () -> filled(new IntAVLTreeSet()));
        add("IntArraySet", () -> filled(new IntArraySet()));
        add("Object2IntOpenHashMap", () -> filled(new Object2IntOpenHashMap<>()));
        add("Object2IntLinkedOpenHashMap", () -> filled(new Object2IntLinkedOpenHashMap<>()));
        add("Object2IntRBTreeMap", () -> filled(new Object2IntRBTreeMap<>()));
        add("ObjectArrayList", () -> filled(new ObjectArrayList<>()));
        add("FastList", () -> filled(new FastList<>()));
        add("UnifiedSet", () -> filled(new UnifiedSet<>()));
        add("UnifiedMap", () -> filled(new UnifiedMap<>()));
        add("TreeSortedMap", () -> filled(new TreeSortedMap<>()));
        add("eclipse HashBag", () -> filled(new org.eclipse.collections.impl.bag.mutable.HashBag<>()));
        add("eclipse HashBiMap", () -> filled(new org.eclipse.collections.impl.bimap.mutable.HashBiMap<>()));
        add("FastListMultimap", () -> with(new FastListMultimap<String, Integer>(), each -> each.put("a", 1)));
        add("IntIntHashMap", () -> IntIntHashMap.newWithKeysValues(1, 2, 30, 4));
        add("eclipse IntArrayList", () -> org.eclipse.collections.impl.list.mutable.primitive.IntArrayList.newListWith(1, 2));
        add("eclipse immutable", () -> List.of(FastList.newListWith(1, 2).toImmutable(), UnifiedSet.newSetWith(1).toImmutable(), UnifiedMap.newWithKeysValues("a", 1).toImmutable()));
        add("Tuples", () -> Tuples.pair("a", 1));
        add("LRUMap", () -> filled(new LRUMap<>(2)));
        add("LinkedMap", () -> filled(new LinkedMap<>()));
        add("ListOrderedMap", () -> filled(new ListOrderedMap<>()));
        add("CaseInsensitiveMap", () -> filled(new CaseInsensitiveMap<>()));
        add("DualHashBidiMap", () -> filled(new DualHashBidiMap<>()));
        add("TreeBidiMap", () -> filled(new TreeBidiMap<String, Integer>()));
        add("PatriciaTrie", () -> filled(new PatriciaTrie<>()));
        add("HashBag", () -> filled(new HashBag<>()));
        add("TreeBag", () -> filled(new TreeBag<>()));
        add("HashMultiSet", () -> filled(new HashMultiSet<>()));
        add("CircularFifoQueue", () -> filled(new CircularFifoQueue<>(2)));
        add("ListOrderedSet", () -> filled(new ListOrderedSet<>()));
        add("TreeList", () -> filled(new TreeList<>()));
        add("ArrayListValuedHashMap", () -> with(new ArrayListValuedHashMap<String, Integer>(), each -> each.put("a", 1)));
        add("HashSetValuedHashMap", () -> with(new HashSetValuedHashMap<String, Integer>(), each -> each.put("a", 1)));
        add("MultiKey", () -> new MultiKey<>("a", "b"));
        add("RoaringBitmap", () -> with(RoaringBitmap.bitmapOf(1, 70_000), each -> each.add(200_000L, 200_010L)));
        add("MutableRoaringBitmap", () -> MutableRoaringBitmap.bitmapOf(1, 70_000));
        add("Money", () -> List.of(Money.parse("EUR 1.50"), BigMoney.parse("USD 1.005"), CurrencyUnit.GBP));
        add("Pair", () -> List.of(new Pair<>("a", 1), new Triple<>(1, 2, 3), Unit.INSTANCE));
        add("kotlin ranges", () -> List.of(new IntRange(1, 3), new LongRange(1, 3), IntRange.Companion.getEMPTY()));
        add("kotlin empty", () -> List.of(CollectionsKt.emptyList(), SetsKt.emptySet(), MapsKt.emptyMap()));
        add("kotlin ArrayDeque", () -> filled(new kotlin.collections.ArrayDeque<>()));
        System.out.println(count + " values");
        Runtime.getRuntime().halt(0);
    }

    private static void add(String name, Supplier<Object> sample) {
        try {
            Upgrade holder = new Upgrade(name);
            Object twin = sample.get();
            if (writes) {
                holder.set(sample.get());
            } else {
                compare(holder.value, twin);
                holder.change();
                change(twin);
                compare(holder.value, twin);
            }
            count++;
        } catch (RuntimeException | AssertionError failure) {
            System.out.println(name + ": " + failure);
        }
    }

    private static void compare(Object recovered, Object twin) {
        // Queues define no equals method.
        boolean isSame = twin instanceof java.util.Queue ? twin.toString().equals(recovered.toString()) : twin.equals(recovered);
        if (!isSame || recovered.getClass() != twin.getClass()) {
            throw new AssertionError(recovered + " instead of " + twin);
        }
    }

    @SuppressWarnings("unchecked")
    private static void change(Object value) {
        try {
            if (value instanceof ObjectNode node) {
                node.putObject("more").put("decimal", new BigDecimal("2.50"));
            } else if (value instanceof Multimap<?, ?>) {
                ((Multimap<String, Integer>) value).put("c", 9);
            } else if (value instanceof RangeMap<?, ?>) {
                ((RangeMap<Integer, String>) value).put(Range.closed(2, 3), "b");
            } else if (value instanceof Table<?, ?, ?>) {
                ((Table<String, Integer, Long>) value).put("b", 1, 9L);
            } else if (value instanceof Map<?, ?> map && map.containsKey("a")) {
                ((Map<String, Integer>) map).put("d", 9);
            } else if (value instanceof Collection<?> all && all.contains(2)) {
                ((Collection<Integer>) all).add(9);
            }
        } catch (UnsupportedOperationException immutable) {
            // It stays as it is.
        }
    }

    private static <T> T with(T value, Consumer<T> change) {
        change.accept(value);
        return value;
    }

    private static Multimap<String, Integer> filled(Multimap<String, Integer> multimap) {
        multimap.putAll("b", List.of(2, 1));
        multimap.put("a", 3);
        return multimap;
    }

    private static Table<String, Integer, Long> filled(Table<String, Integer, Long> table) {
        table.put("a", 1, 5L);
        table.put("b", 2, 6L);
        return table;
    }

    private static Object filled(Map<String, Integer> map) {
        map.put("c", 3);
        map.put("a", 1);
        map.put("b", 2);
        return map;
    }

    private static Object filled(Collection<Integer> collection) {
        List.of(3, 1, 2, 2).forEach(collection::add);
        return collection;
    }

    private static JsonNode tree(JsonNodeFactory factory) {
        ObjectNode node = factory.objectNode().put("text", "a").put("empty", "").put("flag", true);
        node.put("short", (short) 1).put("int", 2).put("long", 3L).put("float", 4f).put("double", 5d);
        node.put("big", BigInteger.TEN).put("decimal", new BigDecimal("1.25")).put("zero", BigDecimal.ZERO);
        node.put("bytes", new byte[] {1}).put("none", new byte[0]).putNull("null").putPOJO("month", Month.MAY);
        node.putArray("array").add(1).add(false).addObject().put("nested", 1);
        return node;
    }

    private static JsonNode parsed() {
        try {
            return new ObjectMapper().readTree("{\"a\": [1, 2.5, null, {\"b\": \"c\"}]}");
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
