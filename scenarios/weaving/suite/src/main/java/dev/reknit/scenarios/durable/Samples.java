package dev.reknit.scenarios.durable;

import java.io.File;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MalformedURLException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.AbstractMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.GregorianCalendar;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.Stack;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.Vector;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The smallest, largest and most unusual instances of each supported JDK class, by the names that the manual uses. */
public final class Samples {
    private static final String ODD = "\u0000 \u00ff \u0100 \ud83d\ude00 \ud800";

    /** The size of the largest sample of each collection class. */
    private static final int MANY = Integer.getInteger("samples.many", 200);

    private final Map<String, List<@Nullable Object>> all = new LinkedHashMap<>();

    private Samples() {
        texts();
        numbers();
        names();
        times();
        lists();
        sets();
        maps();
        fixed();
        views();
        holders();
        orders();
        others();
    }

    /** Returns a fresh set of samples. */
    public static Map<String, List<@Nullable Object>> all() {
        return new Samples().all;
    }

    private void add(String name, @Nullable Object... samples) {
        all.put(name, new ArrayList<>(Arrays.asList(samples)));
    }

    private void texts() {
        add("String", "", "a", ODD, "long ".repeat(100_000), "\u4e2d".repeat(200_000));
        add("StringBuilder", new StringBuilder(), new StringBuilder(ODD), new StringBuilder("x".repeat(300_000)));
        add("StringBuffer", new StringBuffer(), new StringBuffer(ODD));
        add("char", Character.MIN_VALUE, Character.MAX_VALUE, '\ud800', 'a', new char[] {'\uffff', 0}, new char[0]);
    }

    private void numbers() {
        add("boolean", true, false, new boolean[] {true, false});
        add("byte", Byte.MIN_VALUE, Byte.MAX_VALUE, (byte) 0, new byte[] {-128, 127}, new byte[300_000]);
        add("short", Short.MIN_VALUE, Short.MAX_VALUE, new short[] {Short.MIN_VALUE, Short.MAX_VALUE});
        add(
                "int",
                Integer.MIN_VALUE,
                Integer.MAX_VALUE,
                0,
                -1,
                new int[] {Integer.MIN_VALUE},
                new int[0][],
                new int[][] {{1}});
        add("long", Long.MIN_VALUE, Long.MAX_VALUE, 0L, -1L, new long[] {Long.MIN_VALUE, Long.MAX_VALUE});
        add("float", Float.MIN_VALUE, -Float.MAX_VALUE, Float.NaN, -0f, Float.NEGATIVE_INFINITY, new float[] {
            -0f, Float.NaN
        });
        add("double", Double.MIN_VALUE, -Double.MAX_VALUE, Double.NaN, -0d, Double.POSITIVE_INFINITY, new double[] {-0d
        });
        add(
                "BigInteger",
                BigInteger.ZERO,
                BigInteger.valueOf(Long.MIN_VALUE),
                BigInteger.ONE.shiftLeft(30_000).negate(),
                BigInteger.valueOf(255));
        add(
                "BigDecimal",
                BigDecimal.ZERO,
                new BigDecimal("1.50"),
                new BigDecimal("0E+5"),
                new BigDecimal(BigInteger.TEN, Integer.MAX_VALUE),
                new BigDecimal(BigInteger.TEN.negate(), Integer.MIN_VALUE));
        add("BitSet", new BitSet(), BitSet.valueOf(new long[] {1, 0, -1}), BitSet.valueOf(new long[50_000]));
        Random drawn = new Random(7);
        double unused = drawn.nextGaussian();
        Random later = new Random(-1);
        double alsoUnused = later.nextGaussian() + later.nextInt() + later.nextDouble();
        add("Random", new Random(0), new Random(Long.MIN_VALUE), drawn, later);
    }

    private void names() {
        add("UUID", new UUID(0, 0), new UUID(-1, -1), new UUID(Long.MIN_VALUE, Long.MAX_VALUE));
        add(
                "URI",
                URI.create(""),
                URI.create("http://[::1]:80/\u00fc%20?q=%c3%bc#f"),
                URI.create("mailto:a@b"),
                URI.create("../a;b=c"));
        add("File", new File(""), new File("/"), new File("a//b/../\u00fc "));
        add("Path", Path.of(""), Path.of("/"), Path.of("a//b/../c "));
        add("Charset", StandardCharsets.UTF_8, StandardCharsets.ISO_8859_1);
        add("java.sql", new java.sql.Date(-1), new Time(1), Timestamp.valueOf("1969-12-31 23:59:59.123456789"));
        List<Object> locales = new ArrayList<>(List.of(Locale.GERMANY, Locale.TRADITIONAL_CHINESE));
        locales.add(Locale.ROOT);
        locales.add(Locale.of("no", "NO", "NY"));
        locales.add(Locale.of("ja", "JP", "JP"));
        locales.add(Locale.of("th", "TH", "TH"));
        locales.add(Locale.of("xx-not", "a country", "and more"));
        locales.add(Locale.of("iw"));
        locales.add(Locale.forLanguageTag("sr-Latn-RS-u-ca-gregory-x-lvariant-foo"));
        locales.add(Locale.forLanguageTag("x-only-private"));
        add("Locale", locales.toArray());
        add("Currency", Currency.getInstance("EUR"), Currency.getInstance("XXX"));
        add(
                "Pattern",
                Pattern.compile(""),
                Pattern.compile("(?i)\u00fc+", Pattern.DOTALL | Pattern.UNICODE_CHARACTER_CLASS),
                Pattern.compile("[", Pattern.LITERAL));
        add("Date", new Date(0), new Date(Long.MIN_VALUE), new Date(Long.MAX_VALUE));
    }

    private void times() {
        add("Instant", Instant.MIN, Instant.MAX, Instant.EPOCH, Instant.ofEpochSecond(-1, 1));
        add(
                "Duration",
                Duration.ofSeconds(Long.MIN_VALUE),
                Duration.ofSeconds(Long.MAX_VALUE, 999_999_999),
                Duration.ofNanos(-1));
        add(
                "Period",
                Period.ZERO,
                Period.of(Integer.MIN_VALUE, Integer.MAX_VALUE, Integer.MIN_VALUE),
                Period.ofDays(-1));
        add("LocalDate", LocalDate.MIN, LocalDate.MAX, LocalDate.of(0, 2, 29));
        add("LocalTime", LocalTime.MIN, LocalTime.MAX, LocalTime.NOON);
        add("LocalDateTime", LocalDateTime.MIN, LocalDateTime.MAX);
        add("OffsetTime", OffsetTime.MIN, OffsetTime.MAX, OffsetTime.of(1, 2, 0, 5, ZoneOffset.ofTotalSeconds(-1)));
        add("OffsetDateTime", OffsetDateTime.MIN, OffsetDateTime.MAX);
        ZoneId berlin = ZoneId.of("Europe/Berlin");
        LocalDateTime twice = LocalDateTime.of(2024, 10, 27, 2, 30);
        add(
                "ZonedDateTime",
                ZonedDateTime.ofLocal(twice, berlin, ZoneOffset.ofHours(1)),
                ZonedDateTime.ofLocal(twice, berlin, ZoneOffset.ofHours(2)),
                ZonedDateTime.of(LocalDateTime.MIN, ZoneOffset.MAX),
                ZonedDateTime.of(LocalDateTime.MAX, ZoneOffset.MIN),
                ZonedDateTime.of(LocalDateTime.MAX, ZoneOffset.UTC),
                ZonedDateTime.of(twice, ZoneId.of("UTC+01:00")));
        add(
                "ZoneId",
                ZoneId.of("Asia/Kathmandu"),
                ZoneId.of("EST5EDT"),
                ZoneId.of("Etc/GMT+12"),
                ZoneId.of("UTC+01:00"));
        add("ZoneOffset", ZoneOffset.MIN, ZoneOffset.MAX, ZoneOffset.UTC, ZoneOffset.ofTotalSeconds(-1));
        add("Year", Year.of(Year.MIN_VALUE), Year.of(Year.MAX_VALUE), Year.of(0), Year.of(5), Year.of(10_000));
        add(
                "YearMonth",
                YearMonth.of(Year.MIN_VALUE, 1),
                YearMonth.of(Year.MAX_VALUE, 12),
                YearMonth.of(5, 5),
                YearMonth.of(10_000, 1));
        add("MonthDay", MonthDay.of(2, 29), MonthDay.of(12, 31));
        add("DayOfWeek", DayOfWeek.MONDAY, DayOfWeek.values());
    }

    /** Returns test contents: empty, ordinary, unusual, and larger than one record. */
    private static List<Collection<@Nullable Object>> contents(boolean mayHaveNull) {
        List<@Nullable Object> odd = new ArrayList<>(List.of("", ODD, "b", "a"));
        if (mayHaveNull) {
            odd.add(1, null);
        }
        List<@Nullable Object> many = new ArrayList<>();
        for (int i = 0; i < MANY; i++) {
            many.add("number " + i);
        }
        return List.of(List.of(), List.of("one"), odd, many);
    }

    /** Creates a collection with given contents. */
    private interface Maker {
        Object of(Collection<@Nullable Object> contents);
    }

    private void collections(String name, boolean mayHaveNull, Maker maker) {
        add(name, contents(mayHaveNull).stream().map(maker::of).toArray());
    }

    private void lists() {
        collections("ArrayList", true, ArrayList::new);
        collections("LinkedList", true, LinkedList::new);
        collections("ArrayDeque", false, ArrayDeque::new);
        collections("Vector", true, Vector::new);
        collections("Stack", true, all -> {
            Stack<Object> stack = new Stack<>();
            stack.addAll(all);
            return stack;
        });
        collections("ConcurrentLinkedQueue", false, ConcurrentLinkedQueue::new);
        collections("ConcurrentLinkedDeque", false, ConcurrentLinkedDeque::new);
        collections("CopyOnWriteArrayList", true, CopyOnWriteArrayList::new);
        collections("PriorityQueue", false, all -> {
            PriorityQueue<Object> queue = new PriorityQueue<>(Collections.reverseOrder());
            queue.addAll(all);
            return queue;
        });
    }

    private void sets() {
        collections("HashSet", true, HashSet::new);
        collections("LinkedHashSet", true, LinkedHashSet::new);
        collections("TreeSet", false, TreeSet::new);
        collections("ConcurrentSkipListSet", false, ConcurrentSkipListSet::new);
        collections(
                "CopyOnWriteArraySet",
                true,
                all -> new CopyOnWriteArraySet<>(all.stream().limit(100).toList()));
        collections("ConcurrentHashMap.newKeySet", false, all -> {
            Set<Object> keys = ConcurrentHashMap.newKeySet();
            keys.addAll(all);
            return keys;
        });
        collections("Collections.newSetFromMap", false, all -> {
            Set<Object> keys = Collections.newSetFromMap(new ConcurrentHashMap<>());
            keys.addAll(all);
            return keys;
        });
        add("EnumSet", EnumSet.noneOf(Side.class), EnumSet.allOf(Side.class), EnumSet.of(DayOfWeek.SUNDAY));
    }

    private void contents(String name, boolean mayHaveNull, Supplier<Map<@Nullable Object, @Nullable Object>> empty) {
        List<@Nullable Object> made = new ArrayList<>();
        for (Collection<@Nullable Object> keys : contents(mayHaveNull)) {
            Map<@Nullable Object, @Nullable Object> map = empty.get();
            keys.forEach(key -> map.put(key, mayHaveNull ? null : key));
            made.add(map);
        }
        all.put(name, made);
    }

    private void maps() {
        contents("HashMap", true, HashMap::new);
        contents("LinkedHashMap", true, LinkedHashMap::new);
        contents("TreeMap", false, () -> new TreeMap<>(Collections.reverseOrder()));
        contents("Hashtable", false, Hashtable::new);
        contents("ConcurrentHashMap", false, ConcurrentHashMap::new);
        contents("ConcurrentSkipListMap", false, ConcurrentSkipListMap::new);
        Map<Object, Object> same = new IdentityHashMap<>();
        same.put(Side.BUY, 1);
        add("IdentityHashMap", new IdentityHashMap<>(), same);
        Map<Side, Integer> sides = new EnumMap<>(Side.class);
        add("EnumMap", new EnumMap<>(Side.class), new EnumMap<>(Map.of(DayOfWeek.SUNDAY, "")), sides);
        sides.put(Side.SELL, null);
        Map<Object, Object> byAccess = new LinkedHashMap<>(16, 0.75f, true);
        byAccess.putAll(new TreeMap<>(Map.of("a", 1, "b", 2)));
        Object asked = byAccess.get("a");
        add("LinkedHashMap in order of access", byAccess, asked);
    }

    private void fixed() {
        Object[] many = IntStream.range(0, 5 * MANY).boxed().toArray();
        add(
                "List.of",
                List.of(),
                List.of(1),
                List.of(1, 2, 3),
                List.of(many),
                List.of(1, 2, 3).subList(1, 2));
        add("Set.of", Set.of(), Set.of(1), Set.of(1, 2, 3), Set.of(many));
        add("Map.of", Map.of(), Map.of(1, 2), Map.of(1, 2, 3, 4));
        add("Map.entry", Map.entry("", ODD));
        add("Stream.toList()", Stream.of(1, null).toList(), Stream.of().toList());
        add("Arrays.asList", Arrays.asList(), Arrays.asList(1, null), Arrays.asList(many));
        add("emptyList", Collections.emptyList());
        add("emptySet", Collections.emptySet());
        add("emptyMap", Collections.emptyMap());
        add("emptySortedSet", Collections.emptySortedSet(), Collections.emptyNavigableSet());
        add("emptySortedMap", Collections.emptySortedMap(), Collections.emptyNavigableMap());
        add("singleton", Collections.singleton(null));
        add("singletonList", Collections.singletonList(null));
        add("singletonMap", Collections.singletonMap(null, null));
        add("nCopies", Collections.nCopies(0, 1), Collections.nCopies(100, null));
        add("Collectors.partitioningBy", Stream.of(1, 2, 3).collect(Collectors.partitioningBy(each -> each > 1)));
    }

    private void views() {
        List<Object> list = new ArrayList<>(List.of("b", "a"));
        Set<Object> set = new LinkedHashSet<>(list);
        TreeSet<Object> sortedSet = new TreeSet<>(list);
        Map<Object, Object> map = new LinkedHashMap<>(Map.of("a", 1));
        TreeMap<Object, Object> sortedMap = new TreeMap<>(map);
        add("unmodifiableCollection", Collections.unmodifiableCollection(list));
        add(
                "unmodifiableList",
                Collections.unmodifiableList(list),
                Collections.unmodifiableList(new LinkedList<>(list)));
        add("unmodifiableSet", Collections.unmodifiableSet(set));
        add("unmodifiableSortedSet", Collections.unmodifiableSortedSet(sortedSet));
        add("unmodifiableNavigableSet", Collections.unmodifiableNavigableSet(sortedSet));
        add("unmodifiableMap", Collections.unmodifiableMap(map));
        add("unmodifiableSortedMap", Collections.unmodifiableSortedMap(sortedMap));
        add("unmodifiableNavigableMap", Collections.unmodifiableNavigableMap(sortedMap));
        add("synchronizedCollection", Collections.synchronizedCollection(list));
        add(
                "synchronizedList",
                Collections.synchronizedList(list),
                Collections.synchronizedList(new LinkedList<>(list)));
        add("synchronizedSet", Collections.synchronizedSet(set));
        add("synchronizedSortedSet", Collections.synchronizedSortedSet(sortedSet));
        add("synchronizedNavigableSet", Collections.synchronizedNavigableSet(sortedSet));
        add("synchronizedMap", Collections.synchronizedMap(map));
        add("synchronizedSortedMap", Collections.synchronizedSortedMap(sortedMap));
        add("synchronizedNavigableMap", Collections.synchronizedNavigableMap(sortedMap));
        add("asLifoQueue", Collections.asLifoQueue(new ArrayDeque<>(list)));
    }

    private void holders() {
        add("Optional", Optional.empty(), Optional.of(ODD));
        add("OptionalInt", OptionalInt.empty(), OptionalInt.of(0), OptionalInt.of(Integer.MIN_VALUE));
        add("OptionalLong", OptionalLong.empty(), OptionalLong.of(0), OptionalLong.of(Long.MIN_VALUE));
        add("OptionalDouble", OptionalDouble.empty(), OptionalDouble.of(-0d), OptionalDouble.of(Double.NaN));
        add("AtomicInteger", new AtomicInteger(), new AtomicInteger(Integer.MIN_VALUE));
        add("AtomicLong", new AtomicLong(), new AtomicLong(Long.MIN_VALUE));
        add("AtomicBoolean", new AtomicBoolean(), new AtomicBoolean(true));
        add("AtomicReference", new AtomicReference<>(), new AtomicReference<>(ODD));
        LongAdder adder = new LongAdder();
        adder.add(Long.MIN_VALUE);
        add("LongAdder", new LongAdder(), adder);
        add("AbstractMap.SimpleEntry", new AbstractMap.SimpleEntry<>(null, null));
        add("SimpleImmutableEntry", new AbstractMap.SimpleImmutableEntry<>(ODD, null));
    }

    private void others() {
        add("Class", String.class, int.class, long[].class, Samples.class);
        add("MathContext", MathContext.UNLIMITED, MathContext.DECIMAL32);
        add("FileTime", FileTime.fromMillis(0), FileTime.from(Instant.ofEpochSecond(-1, 1)));
        add("TimeZone", TimeZone.getTimeZone("Europe/Paris"), TimeZone.getTimeZone("GMT-03:30"));
        add("Calendar", GregorianCalendar.from(Instant.EPOCH.atZone(ZoneId.of("Asia/Tokyo"))));
        add("InetAddress", InetAddress.getLoopbackAddress());
        add(
                "InetSocketAddress",
                InetSocketAddress.createUnresolved("host.invalid", 0),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 65_535));
        try {
            add("URL", URI.create("file:/a%20b?c=d#e").toURL());
        } catch (MalformedURLException impossible) {
            throw new AssertionError(impossible);
        }
        Properties properties = new Properties();
        properties.setProperty(ODD, "");
        add("Properties", new Properties(), properties);
        add(
                "BlockingQueue",
                new LinkedBlockingQueue<>(List.of(1, 2)),
                new LinkedBlockingDeque<>(1),
                new ArrayBlockingQueue<>(2, true, List.of(ODD)),
                new PriorityBlockingQueue<>(List.of(1)),
                new SynchronousQueue<>());
        DoubleAdder adder = new DoubleAdder();
        adder.add(0.1);
        add("DoubleAdder", adder);
    }

    private void orders() {
        add("Comparator.naturalOrder", Comparator.<String>naturalOrder());
        add("Comparator.reverseOrder", Comparator.<String>reverseOrder(), Collections.reverseOrder());
        add("String.CASE_INSENSITIVE_ORDER", String.CASE_INSENSITIVE_ORDER, String.CASE_INSENSITIVE_ORDER.reversed());
        Comparator<String> natural = Comparator.naturalOrder();
        add("Comparator.nullsFirst", Comparator.nullsFirst(natural), Comparator.nullsFirst(null));
        add("Comparator.nullsLast", Comparator.nullsLast(natural.reversed()));
    }
}
