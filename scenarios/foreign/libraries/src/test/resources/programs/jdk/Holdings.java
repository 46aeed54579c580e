package com.acme;

import com.google.common.hash.BloomFilter;
import com.google.common.hash.Funnels;
import java.math.MathContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URL;
import java.nio.file.attribute.FileTime;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;

class Holdings {
    private static final Comparator<Job> LATEST = Comparator.comparingInt(Job::due).reversed();
    private static final Comparator<Map.Entry<Integer, Integer>> BY_VALUE = Map.Entry.comparingByValue();

    record Job(int due) implements Delayed {
        @Override
        public long getDelay(TimeUnit unit) {
            return 1;
        }

        @Override
        public int compareTo(Delayed other) {
            return due - ((Job) other).due;
        }
    }

    private final Calendar due = new Calendar.Builder()
            .setTimeZone(TimeZone.getTimeZone("Europe/Paris"))
            .setWeekDefinition(Calendar.MONDAY, 4)
            .setInstant(0)
            .build();
    private final Map<Integer, Calendar> calendars = new TreeMap<>();
    private TimeZone zone;
    private final Map<Class<?>, Integer> counts = new HashMap<>();
    private final BlockingQueue<Integer> bounded = new ArrayBlockingQueue<>(20, true);
    private final Map<String, BlockingQueue<Job>> queues = new TreeMap<>();
    private final Properties settings = new Properties(defaults());
    private final AtomicIntegerArray ints = new AtomicIntegerArray(3);
    private final AtomicLongArray longs = new AtomicLongArray(3);
    private final AtomicReferenceArray<Job> jobs = new AtomicReferenceArray<>(3);
    private final AtomicStampedReference<Job> stamped = new AtomicStampedReference<>(null, 0);
    private final AtomicMarkableReference<Job> marked = new AtomicMarkableReference<>(null, false);
    private final DoubleAdder sum = new DoubleAdder();
    private final BloomFilter<Integer> seen = BloomFilter.create(Funnels.integerFunnel(), 100);
    private URL home;
    private final List<InetAddress> hosts = new ArrayList<>();
    private final List<InetSocketAddress> sockets = new ArrayList<>();
    private MathContext precision;
    private final List<Object> wrapped = new ArrayList<>(List.of(Collections.unmodifiableList(List.of(1))));
    private final Set<Integer> fixed = Collections.unmodifiableSet(Set.of(1));
    private FileTime modified;
    private final Map<Integer, TreeSet<Job>> byKey = new TreeMap<>();
    private final Map<Integer, TreeSet<Integer>> sorted = new TreeMap<>();
    private TreeSet<Map.Entry<Integer, Integer>> ranking;

    private static Properties defaults() {
        Properties defaults = new Properties();
        defaults.setProperty("color", "red");
        return defaults;
    }

    void change(int i) throws Exception {
        due.add(Calendar.MONTH, i + 1);
        List<String> systems = List.of("gregory", "buddhist", "japanese", "iso8601");
        calendars.computeIfAbsent(i % 4, key -> new Calendar.Builder()
                .setCalendarType(systems.get(key))
                .setTimeZone(TimeZone.getTimeZone("GMT+02:00"))
                .setInstant(0)
                .build());
        calendars.values().forEach(each -> each.add(Calendar.DATE, 1));
        zone = TimeZone.getTimeZone(i % 2 == 0 ? "Asia/Tokyo" : "America/New_York");
        counts.merge(List.of(int.class, Job.class, String[].class, Orders.class).get(i % 4), 1, Integer::sum);
        bounded.add(i);
        if (queues.isEmpty()) {
            queues.put("linked", new LinkedBlockingQueue<>(30));
            queues.put("deque", new LinkedBlockingDeque<>());
            queues.put("transfer", new LinkedTransferQueue<>());
            queues.put("priority", new PriorityBlockingQueue<>(1, LATEST));
            queues.put("delay", new DelayQueue<>());
        }
        for (BlockingQueue<Job> each : queues.values()) {
            each.put(new Job(i));
            each.put(new Job(i + 100));
            each.poll();
        }
        settings.setProperty("step", "" + i);
        ints.addAndGet(i % 3, i);
        longs.addAndGet(i % 3, 1L << 40);
        jobs.set(i % 3, new Job(i));
        stamped.set(new Job(i), i);
        marked.set(new Job(i), i % 2 == 0);
        sum.add(i + 0.5);
        seen.put(i);
        home = new URL("file:/data/" + i + "?a=b#c");
        hosts.add(InetAddress.getByAddress(i % 2 == 0 ? "host" : null, new byte[i % 3 == 0 ? 4 : 16]));
        sockets.add(new InetSocketAddress(hosts.get(0), i));
        sockets.add(InetSocketAddress.createUnresolved("host.invalid", i));
        precision = new MathContext(i + 1);
        wrapped.add(Collections.unmodifiableList(List.of(new Job(i), new ArrayList<>(List.of(i)))));
        wrapped.add(Collections.unmodifiableMap(Map.of(i, i)));
        modified = FileTime.fromMillis(i);
        byKey.computeIfAbsent(0, any -> new TreeSet<>(LATEST)).add(new Job(i));
        byKey.computeIfAbsent(1, any -> new TreeSet<>(LATEST.reversed())).add(new Job(i));
        List<Comparator<Integer>> orders =
                List.of(Orders.BY_REST, Orders.BY_REST.reversed(), Orders.NULLS_LAST, Orders.PLAIN, Orders.ANONYMOUS);
        for (int key = 0; key < orders.size(); key++) {
            sorted.putIfAbsent(key, new TreeSet<>(orders.get(key)));
            sorted.get(key).add(i);
        }
        ranking = ranking == null ? new TreeSet<>(BY_VALUE) : ranking;
        ranking.add(Map.entry(i, -i));
    }

    Map<String, String> describe() {
        Map<String, String> all = new TreeMap<>();
        all.put("due", describe(due));
        calendars.forEach((key, each) -> all.put("calendar " + key, describe(each)));
        all.put("zone", zone == null ? "" : zone.getID());
        all.put("counts", "" + new TreeSet<>(counts.entrySet().stream().map(String::valueOf).toList()));
        all.put("lookup", "" + counts.get(Job.class));
        all.put("bounded", bounded + " " + bounded.remainingCapacity());
        queues.forEach((name, each) -> all.put(
                name, each.getClass() + " " + each.peek() + new TreeSet<>(each) + each.remainingCapacity()));
        all.put("settings", settings + settings.getProperty("color"));
        all.put("atomics", "" + ints + longs + jobs + sum);
        all.put("tagged", "" + stamped.getReference() + stamped.getStamp() + marked.getReference() + marked.isMarked());
        all.put("seen", seen.approximateElementCount() + " " + seen.mightContain(1));
        all.put("values", "" + home + hosts + sockets + precision + modified + wrapped + fixed);
        all.put("sorted", "" + byKey + sorted + ranking);
        all.put("identity", "" + (byKey.isEmpty() || byKey.get(0).comparator() == LATEST));
        return all;
    }

    private static String describe(Calendar calendar) {
        return calendar.getCalendarType() + " " + calendar.getTimeInMillis() + " " + calendar.get(Calendar.YEAR) + " "
                + calendar.get(Calendar.WEEK_OF_YEAR) + " " + calendar.getTimeZone().getID() + " "
                + (calendar instanceof GregorianCalendar it ? it.getGregorianChange().getTime() : 0);
    }
}
