package dev.reknit.libraries.threads;

/**
 * A way to hold two numbers, which start at zero: under two keys of one object, or else in two fields. In the
 * templates, {@code $x} is the field, {@code $k} the key, and {@code $n} an amount.
 */
enum StateKind {
    FIELD("long", "0", "$x += $n;", "$x", ""),
    VOLATILE("volatile long", "0", "$x += $n;", "$x", ""),
    ATOMIC_LONG("AtomicLong", "new AtomicLong()", "$x.addAndGet($n);", "$x.get()", ""),
    ATOMIC_REFERENCE(
            "AtomicReference<Integer>",
            "new AtomicReference<>(0)",
            "$x.accumulateAndGet($n, Integer::sum);",
            "$x.get()",
            ""),
    ATOMIC_ARRAY("AtomicLongArray", "new AtomicLongArray(2)", "$x.addAndGet($k, $n);", "$x.get($k)", ""),
    ADDER("LongAdder", "new LongAdder()", "$x.add($n);", "$x.sum()", ""),
    ARRAY("int[]", "new int[2]", "$x[$k] += $n;", "$x[$k]", "$x"),
    LARGE_ARRAY("int[]", "new int[1_000]", "$x[$k] += $n;", "$x[$k]", "$x"),
    LIST_ELEMENT("List<Integer>", "new ArrayList<>(List.of(0, 0))", "$x.set($k, $x.get($k) + $n);", "$x.get($k)", "$x"),
    ARRAY_LIST("List<Integer>", "new ArrayList<>()"),
    HASH_SET("Set<Integer>", "new HashSet<>()"),
    COPY_ON_WRITE_LIST("List<Integer>", "new CopyOnWriteArrayList<>()"),
    SYNCHRONIZED_LIST("List<Integer>", "Collections.synchronizedList(new ArrayList<>())"),
    ARRAY_DEQUE("Queue<Integer>", "new ArrayDeque<>()"),
    CONCURRENT_QUEUE("Queue<Integer>", "new ConcurrentLinkedQueue<>()"),
    BLOCKING_QUEUE("BlockingQueue<Integer>", "new LinkedBlockingQueue<>()"),
    POLLED_QUEUE(
            "Queue<Integer>",
            "new ConcurrentLinkedQueue<>(Collections.nCopies(20, 1))",
            "for (int i = 0; i < $n; i++) $x.poll();",
            "20 - $x.size()",
            "$x"),
    HASH_MAP("new HashMap<>()"),
    LINKED_MAP("new LinkedHashMap<>()"),
    TREE_MAP("new TreeMap<>()"),
    CONCURRENT_MAP("new ConcurrentHashMap<>()"),
    SKIP_LIST_MAP("new ConcurrentSkipListMap<>()"),
    CAFFEINE(
            "com.github.benmanes.caffeine.cache.Cache<Integer, Integer>",
            "com.github.benmanes.caffeine.cache.Caffeine.newBuilder().maximumSize(99).executor(Runnable::run).build()",
            "$x.put($k, Objects.requireNonNullElse($x.getIfPresent($k), 0) + $n);",
            "Objects.requireNonNullElse($x.getIfPresent($k), 0)",
            "$x.asMap().values()"),
    GUAVA(
            "com.google.common.cache.Cache<Integer, Integer>",
            "com.google.common.cache.CacheBuilder.newBuilder().maximumSize(99).build()",
            "$x.put($k, Objects.requireNonNullElse($x.getIfPresent($k), 0) + $n);",
            "Objects.requireNonNullElse($x.getIfPresent($k), 0)",
            "$x.asMap().values()"),
    METER(
            "io.micrometer.core.instrument.Counter",
            "new io.micrometer.core.instrument.simple.SimpleMeterRegistry().counter(\"calls\")",
            "$x.increment($n);",
            "(long) $x.count()",
            "");

    final String type;
    final String initializer;
    final String addition;
    final String value;

    /** What a loop iterates over; empty if there are no elements. */
    final String elements;

    StateKind(String map) {
        this("Map<Integer, Integer>", map, "$x.merge($k, $n, Integer::sum);", "$x.getOrDefault($k, 0)", "$x.values()");
    }

    StateKind(String type, String collection) {
        this(type, collection, "$x.add($n);", "$x.stream().mapToLong(each -> each).sum()", "$x");
    }

    StateKind(String type, String initializer, String addition, String value, String elements) {
        this.type = type;
        this.initializer = initializer;
        this.addition = addition;
        this.value = value;
        this.elements = elements;
    }

    boolean hasKeys() {
        return addition.contains("$k");
    }

    boolean isPrimitive() {
        return this == FIELD || this == VOLATILE;
    }

    boolean canBeDurable() {
        return this != CAFFEINE && this != GUAVA && this != METER;
    }

    static String fill(String template, String field, Object key, Object amount) {
        return template.replace("$x", field).replace("$k", key.toString()).replace("$n", amount.toString());
    }
}
