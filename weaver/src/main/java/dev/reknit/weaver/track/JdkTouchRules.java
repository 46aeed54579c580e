package dev.reknit.weaver.track;

import static dev.reknit.weaver.track.TouchRules.words;

import dev.reknit.weaver.model.InjectedFields;
import dev.reknit.weaver.track.TouchRules.Barrier;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * The part of {@link TouchRules} that knows the JDK, whose code has no barriers: which of its methods write to their
 * operands, call back into the application, or involve other threads. Classes and methods are recognized by name.
 *
 * <p>The runtime copies an operand before it can change: for {@code WRITING} only the operand, for {@code ESCAPING} all
 * that it reaches, and for {@code CALLBACK} and {@code SUPPLYING} the objects that a function receives or returns.
 * {@code CALLING} and {@code PASSING} copy a receiver or an argument only if the code that runs has no barriers.
 */
final class JdkTouchRules {
    /** Descriptor prefixes of the types that write to an underlying object; see {@link #isCursor}. */
    private static final List<String> CURSORS =
            words("Ljava/util/Iterator; Ljava/util/ListIterator; Ljava/util/PrimitiveIterator Ljava/util/Formatter;");

    /** Methods of the JDK's mutable classes that are taken to only read. Some of them move a buffer's position. */
    private static final Set<String> READING = Set.copyOf(words("""
            get getOrDefault getFirst getLast getKey getValue getTime getInt getLong getShort getChar getFloat getDouble
            size isEmpty contains containsKey containsValue containsAll indexOf lastIndexOf peek peekFirst peekLast
            element first last firstKey lastKey firstEntry lastEntry floor ceiling higher lower floorKey ceilingKey
            higherKey lowerKey floorEntry ceilingEntry higherEntry lowerEntry stream parallelStream spliterator forEach
            toArray clone length charAt substring intValue longValue doubleValue sum before after toInstant cardinality
            nextSetBit position limit capacity remaining hasRemaining flip rewind order slice duplicate
            """));

    /** Endings of the names of the collection types in {@code java.util} and below. */
    private static final List<String> COLLECTIONS =
            words("Collection List Set Map Queue Deque Vector Stack Hashtable Properties Entry KeySetView");

    /** Methods of collections that return a view which writes to the collection. */
    private static final List<String> VIEWS = words("""
            keySet values entrySet subList navigableKeySet descendingKeySet descendingMap descendingSet headMap tailMap
            subMap headSet tailSet subSet reversed sequencedKeySet sequencedValues sequencedEntrySet
            """);

    /** Prefixes of the other mutable types that can be state. {@code StringBu} matches the builder and the buffer. */
    private static final List<String> MUTABLE = words("""
            java/util/concurrent/atomic/ java/util/Date java/util/Random java/util/random/ java/lang/StringBu
            java/lang/Appendable java/util/Calendar java/util/GregorianCalendar
            """);

    /** Name prefixes of types that pass their elements to functions without changing those elements. */
    private static final List<String> PIPES = words("""
            java/util/stream/ java/util/Optional java/util/Iterator java/util/ListIterator
            java/util/concurrent/CompletableFuture
            """);

    /** The function types that get {@link Barrier#CALLBACK}. */
    private static final List<String> CALLBACKS = words("""
            java/util/function/Consumer java/util/function/BiConsumer java/util/function/Function
            java/util/function/BiFunction java/util/function/UnaryOperator java/util/function/BinaryOperator
            java/util/function/Predicate java/util/function/ToIntFunction java/util/function/ToLongFunction
            java/util/function/ToDoubleFunction
            """);

    /** Methods of {@code Collections}, {@code Arrays} and queues that write to their first argument, or wrap it. */
    private static final List<String> FILLING = words("""
            sort parallelSort shuffle reverse swap rotate fill copy addAll replaceAll setAll drainTo asLifoQueue
            """);

    /** Prefixes of the types, besides futures and executors, by which code runs or awaits tasks. */
    private static final List<String> TASKS = words("""
            java/lang/Thread$Builder java/util/concurrent/Completion java/util/concurrent/ForkJoin
            java/util/concurrent/FutureTask java/util/concurrent/CountDownLatch java/util/concurrent/StructuredTaskScope
            java/util/concurrent/Semaphore java/util/concurrent/CyclicBarrier java/util/concurrent/Phaser
            """);

    private JdkTouchRules() {}

    /**
     * Chooses the barriers of a call of the JDK.
     *
     * @param barriers receives the receiver's barrier, then one for each argument; initially all {@code NONE}
     */
    static void choose(int opcode, String owner, String name, Type[] arguments, Barrier[] barriers) {
        if (isFieldAccess(owner)) {
            // Reflection or a handle writes to the object that is its first argument.
            boolean onlyReads = name.startsWith("get") && !name.startsWith("getAnd");
            if (arguments.length > 0 && !onlyReads) {
                barriers[1] = Barrier.WRITING;
            }
        } else if (passesToUnknownCode(owner, name)) {
            Arrays.fill(barriers, 1, barriers.length, Barrier.ESCAPING);
        } else if (opcode == Opcodes.INVOKEINTERFACE && !isContainer(owner) && !isPipe(owner)) {
            // Any class may implement the JDK's interface.
            Arrays.fill(barriers, Barrier.PASSING);
            barriers[0] = Barrier.CALLING;
        } else {
            chooseForKnownCode(opcode, owner, name, arguments, barriers);
        }
    }

    /** Returns whether the arguments of a call go to unknown code, or are stored where any code can get them. */
    private static boolean passesToUnknownCode(String owner, String name) {
        return name.startsWith("invoke")
                || name.equals("bindTo")
                || owner.endsWith("ThreadLocal")
                || owner.startsWith("java/lang/ScopedValue");
    }

    private static void chooseForKnownCode(
            int opcode, String owner, String name, Type[] arguments, Barrier[] barriers) {
        boolean isContainer = isContainer(owner);
        barriers[0] = isContainer && !READING.contains(name) ? Barrier.WRITING : Barrier.NONE;
        boolean fillsFirstArgument =
                FILLING.contains(name) && (opcode == Opcodes.INVOKESTATIC || name.equals("drainTo"));
        for (int i = 0; i < arguments.length; i++) {
            String argument = arguments[i].getInternalName();
            // The JDK may write into an argument such as a buffer, but is taken to only read a date.
            boolean mayBeOutput = isMutable(argument) && !argument.equals("java/util/Date");
            if ((i == 0 && fillsFirstArgument) || mayBeOutput) {
                barriers[i + 1] = Barrier.WRITING;
            } else if (isContainer || isPipe(owner)) {
                barriers[i + 1] = functionBarrier(owner, argument);
            }
        }
    }

    /** Returns the barrier for an argument of a JDK method if the argument is a function that the JDK calls. */
    private static Barrier functionBarrier(String owner, String argument) {
        if (CALLBACKS.contains(argument)) {
            return Barrier.CALLBACK;
        }
        if (owner.equals("java/util/stream/Collectors") && argument.equals("java/util/function/Supplier")) {
            return Barrier.SUPPLYING;
        }
        return argument.startsWith("java/util/function/") || argument.equals("java/lang/Runnable")
                ? Barrier.CALLING
                : Barrier.NONE;
    }

    /** Returns the barrier of a call that starts or awaits work on another thread; {@code NONE} for any other call. */
    static Barrier threadBarrier(String owner, String name) {
        boolean isTask = owner.equals("java/lang/Thread")
                || owner.endsWith("Future")
                || InjectedFields.startsWithAny(owner, TASKS)
                || (owner.startsWith("java/") && owner.endsWith("BlockingQueue"));
        if (!isTask && !owner.endsWith("Executor") && !owner.endsWith("ExecutorService")) {
            return owner.startsWith("java/util/") && name.startsWith("parallel") ? Barrier.PARALLEL : Barrier.NONE;
        }
        return switch (name) {
            case "execute", "submit", "schedule", "start", "startVirtualThread", "fork" -> Barrier.FORKING;
            case "get",
                    "join",
                    "await",
                    "awaitTermination",
                    "close",
                    "acquire",
                    "tryAcquire",
                    "take",
                    "poll",
                    "arriveAndAwaitAdvance" -> Barrier.JOINING;
            case "invoke", "invokeAll", "invokeAny" -> Barrier.PARALLEL;
            default -> name.endsWith("Async") ? Barrier.FORKING : Barrier.NONE;
        };
    }

    /** Returns whether a method returns a view that writes to its receiver. */
    static boolean returnsView(String owner, String name) {
        return VIEWS.contains(name) && isCollection(owner);
    }

    /** Returns whether a descriptor names a type that writes to an underlying object which it does not expose. */
    static boolean isCursor(String descriptor) {
        return InjectedFields.startsWithAny(descriptor, CURSORS);
    }

    private static boolean isContainer(String name) {
        return isCollection(name) || isMutable(name);
    }

    private static boolean isPipe(String name) {
        return InjectedFields.startsWithAny(name, PIPES);
    }

    private static boolean isFieldAccess(String owner) {
        return owner.equals("java/lang/reflect/Field")
                || owner.equals("java/lang/invoke/VarHandle")
                || owner.equals("sun/misc/Unsafe")
                || owner.endsWith("FieldUpdater");
    }

    private static boolean isCollection(String name) {
        for (String each : COLLECTIONS) {
            if (name.endsWith(each)) {
                return name.startsWith("java/util/");
            }
        }
        return name.equals("java/lang/Iterable");
    }

    /** Whether a type is one of the JDK's mutable ones, other than a collection. */
    static boolean isMutable(String name) {
        return InjectedFields.startsWithAny(name, MUTABLE) || (name.startsWith("java/nio/") && name.endsWith("Buffer"));
    }
}
