package dev.reknit.weaver.check;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import net.bytebuddy.jar.asm.Type;

/**
 * The list of the calls that are known to run a function <i>in place</i>: on the calling thread, before they return.
 * Any other method of the JDK or of a library may run it on another thread, or later.
 *
 * <p>An entry is a type, followed by the names of its methods. It also covers the same methods of subtypes, but not
 * their overloads, such as the parallel {@code forEach} of {@code ConcurrentHashMap}.
 */
public final class InPlaceCalls {
    /** How a call treats a function among its operands. */
    public enum Kind {
        /** Runs the function in place. */
        RUNS,
        /** Returns an object that holds the function, which runs wherever that object is used. */
        WRAPS,
        /** May run the function on another thread, where a non-idempotent call still marks the enclosing calls. */
        CARRIES_MARKS,
        /** Adds the function to the receiver. */
        STORES,
        /** Neither runs nor keeps the function. */
        IGNORES,
        /** Returns a sequential stream. */
        BEGINS_STREAM,
        UNKNOWN
    }

    private record Entry(String owner, Kind kind) {}

    private static final String STREAMS =
            "java/util/stream/Stream java/util/stream/IntStream java/util/stream/LongStream java/util/stream/DoubleStream";

    private static final List<String> LATER = List.of(
            "org/reactivestreams/Publisher",
            "java/util/concurrent/Flow$Publisher",
            "java/util/concurrent/CompletionStage",
            "java/util/concurrent/Future");

    private static final Map<String, List<Entry>> BY_NAME = new HashMap<>();

    static {
        add(Kind.RUNS, STREAMS + " forEach forEachOrdered reduce collect min max anyMatch allMatch noneMatch toArray");
        add(Kind.RUNS, """
                java/lang/Iterable forEach
                java/util/Iterator forEachRemaining
                java/util/Collection removeIf
                java/util/List replaceAll sort
                java/util/Map forEach replaceAll compute computeIfAbsent computeIfPresent merge
                java/util/Collections sort min max
                java/util/Arrays sort setAll
                java/util/Optional java/util/OptionalInt java/util/OptionalLong java/util/OptionalDouble
                    ifPresent ifPresentOrElse filter map flatMap or orElseGet orElseThrow
                java/util/Objects requireNonNullElseGet
                java/util/concurrent/atomic/AtomicReference java/util/concurrent/atomic/AtomicInteger
                    java/util/concurrent/atomic/AtomicLong getAndUpdate updateAndGet getAndAccumulate accumulateAndGet
                java/util/regex/Matcher replaceAll replaceFirst
                java/lang/String transform
                java/lang/ScopedValue$Carrier run call
                dev/reknit/workflow/Workflows start startChild continueWith sendOrStart
                org/springframework/transaction/support/TransactionOperations execute executeWithoutResult
                io/micrometer/core/instrument/Timer io/micrometer/core/instrument/LongTaskTimer record recordCallable
                io/micrometer/observation/Observation observe observeChecked scoped scopedChecked
                com/github/benmanes/caffeine/cache/Cache com/google/common/cache/Cache get getAll
                io/vavr/control/Try of ofCallable ofSupplier run runRunnable map mapTry flatMap flatMapTry filter andThen
                    andThenTry andFinally onSuccess onFailure recover recoverWith getOrElse getOrElseGet
                """);
        add(Kind.WRAPS, STREAMS + " " + """
                filter map mapToObj mapToInt mapToLong mapToDouble flatMap flatMapToInt flatMapToLong flatMapToDouble
                mapMulti mapMultiToInt mapMultiToLong mapMultiToDouble peek sorted takeWhile dropWhile gather generate
                iterate concat onClose
                java/util/stream/Collectors toCollection toMap toUnmodifiableMap toConcurrentMap groupingBy
                    groupingByConcurrent partitioningBy mapping flatMapping filtering collectingAndThen reducing teeing
                    minBy maxBy summingInt summingLong summingDouble averagingInt averagingLong averagingDouble
                java/util/stream/Gatherers fold scan
                java/util/Comparator comparing comparingInt comparingLong comparingDouble thenComparing
                    thenComparingInt thenComparingLong thenComparingDouble reversed nullsFirst nullsLast
                java/util/function/Function java/util/function/BiFunction java/util/function/Consumer
                    java/util/function/BiConsumer andThen compose
                java/util/function/Predicate java/util/function/BiPredicate and or negate not
                java/util/Objects requireNonNull
                java/util/List java/util/Map of copyOf get reversed
                java/util/SequencedCollection getFirst getLast removeFirst removeLast
                java/util/Deque pop poll pollFirst pollLast descendingIterator
                java/lang/Iterable iterator
                java/util/Iterator next
                """);
        add(Kind.CARRIES_MARKS, """
                dev/reknit/runtime/Guard call run stage
                kotlinx/coroutines/BuildersKt withContext
                kotlinx/coroutines/CoroutineScopeKt coroutineScope
                kotlinx/coroutines/SupervisorKt supervisorScope
                kotlinx/coroutines/TimeoutKt withTimeout withTimeoutOrNull
                """);
        add(
                Kind.STORES,
                "java/util/Collection add java/util/SequencedCollection addFirst addLast java/util/Deque push");
        add(Kind.IGNORES, """
                java/lang/Object getClass hashCode toString
                java/util/Collection size isEmpty clear
                java/util/Collections reverse
                java/util/Iterator hasNext
                kotlin/jvm/internal/Intrinsics checkNotNull checkNotNullParameter checkNotNullExpressionValue
                """);
        add(Kind.BEGINS_STREAM, STREAMS + " " + """
                of ofNullable empty range rangeClosed generate iterate
                java/util/Collection java/util/Arrays java/util/BitSet java/util/Optional java/util/OptionalInt
                    java/util/OptionalLong java/util/OptionalDouble stream
                java/lang/CharSequence chars codePoints
                java/lang/String java/io/BufferedReader java/nio/file/Files lines list walk find
                java/util/regex/Pattern java/util/regex/Matcher splitAsStream results
                java/time/LocalDate datesUntil
                """);
    }

    private InPlaceCalls() {}

    /** Adds entries from a text in which each group of types is followed by the names of their methods. */
    private static void add(Kind kind, String entries) {
        List<String> owners = new ArrayList<>();
        boolean followsName = false;
        for (String word : entries.strip().split("\\s+", -1)) {
            boolean isType = word.contains("/");
            if (isType && followsName) {
                owners.clear();
            }
            followsName = !isType;
            if (isType) {
                owners.add(word);
            } else {
                owners.forEach(each ->
                        BY_NAME.computeIfAbsent(word, _ -> new ArrayList<>()).add(new Entry(each, kind)));
            }
        }
    }

    /** Returns how a call treats a function, by the list or else by the application's declaration. */
    public static Kind kindOf(Use call, ClassIndex index) {
        for (Entry each : BY_NAME.getOrDefault(call.name(), List.of())) {
            if (each.kind != Kind.BEGINS_STREAM && covers(each, call, index)) {
                return each.kind;
            }
        }
        return isDeclarable(call, index) && index.runsInPlace(declaration(call)) ? Kind.RUNS : Kind.UNKNOWN;
    }

    /** Returns whether the list says that a call runs its function in place. None of these changes that function's result. */
    public static boolean isListedAsRunning(Use call, ClassIndex index) {
        return BY_NAME.getOrDefault(call.name(), List.of()).stream()
                .anyMatch(each -> each.kind == Kind.RUNS && covers(each, call, index));
    }

    /** Returns whether a call is known to return a sequential stream. */
    public static boolean beginsSequentialStream(Use call, ClassIndex index) {
        return BY_NAME.getOrDefault(call.name(), List.of()).stream()
                .anyMatch(each -> each.kind == Kind.BEGINS_STREAM && covers(each, call, index));
    }

    private static boolean covers(Entry entry, Use call, ClassIndex index) {
        return call.owner().equals(entry.owner)
                || (index.isSubtype(call.owner(), entry.owner).orElse(false) && declares(entry.owner, call, index));
    }

    /**
     * Returns whether the application may declare that a method runs a function in place. The JDK's are all known,
     * and one that returns a publisher or a future does its work later.
     */
    static boolean isDeclarable(Use call, ClassIndex index) {
        Type result = Type.getReturnType(call.descriptor());
        return !call.name().equals("<init>")
                && LATER.stream()
                        .noneMatch(each -> result.getSort() == Type.OBJECT
                                && index.isSubtype(result.getInternalName(), each)
                                        .orElse(false))
                && index.find(call.owner()).stream()
                        .flatMap(type -> new Hierarchy(type, index).names())
                        .filter(each -> declares(each, call, index))
                        .limit(1)
                        .noneMatch(RawClassFile::isPlatform);
    }

    private static boolean declares(String type, Use call, ClassIndex index) {
        return index.find(type)
                .flatMap(each -> each.method(call.name(), call.descriptor()))
                .isPresent();
    }

    /** Returns the name by which the application declares a method. */
    static String declaration(Use call) {
        return call.owner().replace('/', '.') + '.' + call.name();
    }
}
