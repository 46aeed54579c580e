package com.acme;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.BiMap;
import com.google.common.collect.EnumBiMap;
import com.google.common.collect.EvictingQueue;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashBiMap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.Table;
import com.google.common.collect.TreeMultimap;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import it.unimi.dsi.fastutil.ints.Int2LongOpenHashMap;
import it.unimi.dsi.fastutil.longs.LongArrayList;
import it.unimi.dsi.fastutil.objects.Object2IntMap;
import it.unimi.dsi.fastutil.objects.Object2IntOpenHashMap;
import it.unimi.dsi.fastutil.objects.ObjectArrayList;
import java.math.BigDecimal;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Month;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import kotlin.Pair;
import kotlin.collections.CollectionsKt;
import kotlin.collections.MapsKt;
import kotlin.ranges.IntRange;
import org.apache.commons.collections4.Bag;
import org.apache.commons.collections4.MultiValuedMap;
import org.apache.commons.collections4.bag.TreeBag;
import org.apache.commons.collections4.map.LRUMap;
import org.apache.commons.collections4.multimap.ArrayListValuedHashMap;
import org.apache.commons.collections4.queue.CircularFifoQueue;
import org.eclipse.collections.api.factory.Lists;
import org.eclipse.collections.api.factory.Maps;
import org.eclipse.collections.api.list.MutableList;
import org.eclipse.collections.api.map.MutableMap;
import org.eclipse.collections.impl.map.mutable.primitive.ObjectIntHashMap;
import org.joda.money.CurrencyUnit;
import org.joda.money.Money;
import org.roaringbitmap.RoaringBitmap;

/** Is the durable object, whose final fields are filled in place, and a part of it, which is created by recovery. */
class Holdings {
    private static final Comparator<String> BY_LENGTH = Comparator.comparingInt(String::length);

    private final Multimap<String, Item> lists = ArrayListMultimap.create();
    private final Multimap<DayOfWeek, Integer> sets = HashMultimap.create();
    private final Multimap<String, Integer> linked = LinkedHashMultimap.create();
    private final Multimap<String, Integer> sorted = TreeMultimap.create(BY_LENGTH, (a, b) -> b - a);
    private final Multimap<String, Integer> guarded = Multimaps.synchronizedMultimap(HashMultimap.create());
    private final BiMap<Integer, String> names = HashBiMap.create();
    private final BiMap<String, Integer> numbers = names.inverse();
    private final BiMap<DayOfWeek, Month> enums = EnumBiMap.create(DayOfWeek.class, Month.class);
    private final Table<Integer, String, Long> table = HashBasedTable.create();
    private final Multiset<Item> counts = HashMultiset.create();
    private final RangeSet<Integer> ranges = TreeRangeSet.create();
    private final Queue<Integer> evicting = EvictingQueue.create(3);
    private final ImmutableMap<String, Item> fixed = ImmutableMap.of("a", new Item(-1), "b", new Item(-2));
    private ImmutableList<Item> immutable = ImmutableList.of();
    private Set<Month> months = ImmutableSet.of();

    private final Int2LongOpenHashMap totals = new Int2LongOpenHashMap();
    private final LongArrayList longs = new LongArrayList();
    private final Object2IntMap<DayOfWeek> byDay = new Object2IntOpenHashMap<>();
    private final ObjectArrayList<int[]> arrays = new ObjectArrayList<>();

    private final MutableList<Item> eclipseList = Lists.mutable.empty();
    private final MutableMap<DayOfWeek, String> eclipseMap = Maps.mutable.empty();
    private final MutableList<String> eclipseGuarded = Lists.mutable.<String>empty().asSynchronized();
    private final ObjectIntHashMap<Month> eclipseInts = new ObjectIntHashMap<>();
    private org.eclipse.collections.api.list.ImmutableList<Integer> eclipseFixed = Lists.immutable.empty();

    private final CircularFifoQueue<Integer> fifo = new CircularFifoQueue<>(3);
    private final Map<Integer, String> lru = new LRUMap<>(3);
    private final Bag<String> bag = new TreeBag<>();
    private final MultiValuedMap<String, Integer> valued = new ArrayListValuedHashMap<>();
    private final Recent recent = new Recent();
    private final org.shelves.Tally tally = new org.shelves.Tally();
    private final org.shelves.Probing probing = new org.shelves.Probing();
    private Object zone;

    private final RoaringBitmap bits = new RoaringBitmap();
    private final ObjectNode json = JsonNodeFactory.instance.objectNode();
    private ObjectNode lastNode;
    private Struct message = Struct.getDefaultInstance();
    private Money balance = Money.zero(CurrencyUnit.EUR);
    private final Map<Money, Integer> byPrice = new HashMap<>();

    private List<Integer> odd = CollectionsKt.emptyList();
    private Map<String, String> none = MapsKt.emptyMap();
    private Pair<String, Item> pair;
    private IntRange range;
    private final kotlin.collections.ArrayDeque<Integer> deque = new kotlin.collections.ArrayDeque<>();

    private final Object lock = new Object();
    private final TreeSet<String> byLength = new TreeSet<>(Comparator.comparingInt(String::length));
    private TreeMap<Integer, String> descending = new TreeMap<>((a, b) -> b - a);
    private final Comparator<Item> byId = Comparator.nullsFirst(Comparator.comparing(each -> each.id));
    private final PriorityQueue<Item> queue =
            new PriorityQueue<>(Comparator.comparing((Item each) -> each.id).reversed());
    private Path path = Path.of("root");
    private Charset charset = StandardCharsets.UTF_8;
    private java.sql.Date day;
    private Time time;
    private final Timestamp stamp = new Timestamp(0);

    private final List<Order> orders = new ArrayList<>();

    void change(int i) {
        Item item = new Item(i);
        DayOfWeek weekday = DayOfWeek.of(i % 7 + 1);
        Month month = Month.of(i % 12 + 1);
        String text = "x".repeat(i + 1);
        lists.get("k" + i % 2).add(item);
        lists.values().forEach(Item::use);
        sets.put(weekday, i);
        linked.put("k" + i % 3, i);
        sorted.put(text.substring(i / 2 * 2), i);
        guarded.put("k", i);
        numbers.forcePut(text, i % 5);
        enums.forcePut(weekday, month);
        table.put(i % 2, text, (long) i);
        counts.add(item, i + 1);
        ranges.add(Range.closed(3 * i, 3 * i + 1));
        evicting.add(i);
        fixed.get(i % 2 == 0 ? "a" : "b").use();
        immutable = ImmutableList.<Item>builder().addAll(immutable).add(item).build();
        months = ImmutableSet.<Month>builder().addAll(months).add(month).build();

        for (int key = 0; key < 20; key++) {
            totals.addTo(i * 7 + key, i);
        }
        longs.add(i);
        byDay.put(weekday, i);
        arrays.add(new int[] {i});
        arrays.get(0)[0]++;

        eclipseList.add(item);
        eclipseMap.put(weekday, text);
        eclipseGuarded.add(text);
        eclipseInts.addToValue(month, i);
        eclipseFixed = eclipseFixed.newWith(i);

        fifo.add(i);
        lru.put(i % 4, text);
        bag.add("b" + i % 2);
        valued.put("k" + i % 2, i);
        recent.add(text);
        recent.added++;
        tally.add(i);
        probing.add(month);
        probing.add(new StringBuilder(text));
        zone = new org.shelves.zones.FixedZone();

        bits.add(i * 50_000);
        if (lastNode != null) {
            lastNode.put("next", i);
        }
        lastNode = json.putObject("n" + i).put("long", (long) i).put("exact", new BigDecimal("0.10000000000000000001"));
        lastNode.put("bytes", new byte[] {(byte) i}).putNull("null").putArray("flags").add(true);
        message = message.toBuilder().putFields(text, Value.newBuilder().setNumberValue(i).build()).build();
        balance = balance.plusMajor(i);
        byPrice.merge(Money.ofMajor(CurrencyUnit.USD, i % 2), 1, Integer::sum);

        odd = CollectionsKt.toList(CollectionsKt.filter(List.of(i), each -> each % 2 == 1));
        pair = new Pair<>(text, item);
        range = new IntRange(0, i);
        deque.addFirst(i);

        synchronized (lock) {
            byLength.add("y".repeat(20 - i));
        }
        descending.put(i, text);
        queue.add(item);
        path = path.resolve(text);
        charset = i % 2 == 0 ? StandardCharsets.UTF_16 : StandardCharsets.US_ASCII;
        day = new java.sql.Date(i * 86_400_000L);
        time = new Time(i * 1000L);
        stamp.setTime(i * 1000L);
        stamp.setNanos(123_456_789 + i);
        orders.add(new Order(i));
    }

    /** Describes each field, by lookups where a table could have lost its keys. */
    Map<String, String> describe() {
        Map<String, Object> all = new TreeMap<>();
        all.put("lists", new TreeMap<>(lists.asMap()) + " " + lists.size());
        all.put("sets", Stream.of(DayOfWeek.values()).map(each -> new TreeSet<>(sets.get(each))).toList());
        all.put("linked", linked.entries());
        all.put("sorted", sorted);
        all.put("guarded", new TreeSet<>(guarded.get("k")));
        all.put("names", names + " " + numbers + " " + (names.inverse() == numbers));
        all.put("enums", enums + " " + enums.inverse());
        all.put("table", table);
        all.put("counts", immutable.stream().map(counts::count).toList());
        all.put("ranges", ranges);
        all.put("evicting", evicting);
        all.put("fixed", fixed);
        all.put("immutable", immutable + " " + (immutable.isEmpty() || immutable.get(0) == eclipseList.get(0)));
        all.put("months", Stream.of(Month.values()).filter(months::contains).toList());
        all.put("totals", new TreeMap<>(totals) + " " + totals.get(7));
        all.put("longs", longs);
        all.put("byDay", Stream.of(DayOfWeek.values()).map(byDay::getInt).toList());
        all.put("arrays", arrays.stream().map(Arrays::toString).toList());
        all.put("eclipseList", eclipseList);
        all.put("eclipseMap", Stream.of(DayOfWeek.values()).map(eclipseMap::get).toList());
        all.put("eclipseGuarded", eclipseGuarded);
        all.put("eclipseInts", Stream.of(Month.values()).map(eclipseInts::get).toList());
        all.put("eclipseFixed", eclipseFixed);
        all.put("fifo", fifo);
        all.put("lru", lru);
        all.put("bag", bag);
        all.put("valued", new TreeMap<>(valued.asMap()));
        all.put("recent", recent + " " + recent.added);
        all.put("tally", tally);
        all.put("probing", probing.size() + " " + probing.stream().allMatch(probing::contains));
        all.put("zone", zone instanceof org.shelves.Zone);
        all.put("bits", bits);
        all.put("json", json + " " + json.findValues("long").stream().allMatch(JsonNode::isLong));
        all.put("message", new TreeMap<>(message.getFieldsMap()));
        all.put("balance", balance + " " + (balance.getCurrencyUnit() == CurrencyUnit.EUR));
        all.put("byPrice", byPrice.get(Money.ofMajor(CurrencyUnit.USD, 1)));
        all.put("kotlin", odd + " " + (none == MapsKt.<String, String>emptyMap()) + " " + pair + range + deque);
        all.put("orders", byLength + " " + descending + " " + queue.peek() + byId.compare(new Item(1), new Item(2)));
        all.put("jdk", path + " " + charset + " " + day + " " + time + " " + stamp);
        all.put("cycles", orders.stream().map(Order::describe).toList());
        Map<String, String> texts = new TreeMap<>();
        all.forEach((name, value) -> texts.put(name, String.valueOf(value)));
        return texts;
    }
}
