package dev.reknit.weaver.track;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.InjectedFields;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Decides which operands of a call may be changed by code without barriers, and therefore need a {@code TouchLog}
 * barrier before the call.
 */
final class TouchRules {
    // To "touch" an object is to report it to the runtime before code without barriers may change it. The method "of"
    // chooses by the class that a call names:
    // - A harmless class or a comparing method: no barriers.
    // - The JDK: by the method and the argument types (chooseForJdk).
    // - A collection library: each argument may be written.
    // - Any other class, unless the callee is known to have barriers: mostly left to the runtime
    //   (chooseForApplication).
    //
    // It then drops the barriers of immutable operands, and marks the calls that start or await other threads.

    private static final String ATOMIC = "Ldev/reknit/Atomic;";

    /** Prefixes of classes that change none of their arguments: loggers, checks, language runtimes, and Reknit. */
    private static final List<String> HARMLESS = words("""
            [ org/slf4j/ org/apache/logging/ org/apache/log4j/ org/apache/commons/logging/ org/jboss/logging/
            java/util/logging/ java/lang/System java/util/regex/ java/time/ java/util/concurrent/locks/
            java/util/Comparator java/lang/CharSequence java/util/Objects java/nio/file/
            kotlin/jvm/internal/ scala/runtime/ com/google/common/base/Preconditions org/springframework/util/Assert
            dev/reknit/runtime/state/ dev/reknit/runtime/journal/Recorded
            dev/reknit/runtime/encoding/ConstructorValues
            """);

    /** The methods of the {@code HARMLESS} classes that nevertheless write to an argument. */
    private static final List<String> NOT_HARMLESS = words("appendReplacement appendTail formatTo");

    /** Descriptor prefixes of the types that write to an underlying object; see {@link #isCursor}. */
    private static final List<String> CURSORS =
            words("Ljava/util/Iterator; Ljava/util/ListIterator; Ljava/util/PrimitiveIterator Ljava/util/Formatter;");

    /** Like {@code HARMLESS}, but whole names rather than prefixes. */
    private static final List<String> HARMLESS_CLASSES =
            words("dev/reknit/runtime/durable/Outbox dev/reknit/runtime/durable/Checkpoints");

    /** Prefixes of libraries that may change a collection that they are given, but not its elements. */
    private static final List<String> COLLECTION_LIBRARIES = words("""
            kotlin/collections/ kotlin/sequences/ kotlin/text/ kotlin/Tuples kotlin/Pair scala/collection/ scala/jdk/
            scala/Predef scala/Option scala/Some scala/Tuple org/codehaus/groovy/runtime/ com/google/common/collect/
            com/google/common/base/ com/google/common/cache/ com/github/benmanes/caffeine/
            org/apache/commons/collections org/springframework/util/CollectionUtils
            it/unimi/dsi/fastutil/ org/eclipse/collections/ org/roaringbitmap/
            """);

    /** Methods of any class that only read. */
    private static final List<String> COMPARING = words("equals hashCode toString compareTo getClass");

    /** Methods of the JDK's mutable classes that neither write nor return a writable view. */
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

    /** Prefixes of the other mutable types that can be state. */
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

    private final ClassModel type;
    private final TrackedNest nest;
    private final ClassIndex index;
    private final Escapes escapes;
    private final boolean enabled;

    /** The barrier of an operand. */
    enum Barrier {
        NONE,
        /** The call may write to the operand. */
        WRITING,
        /** Code of the operand, or of the class for a static call, is run, and may lack barriers. */
        CALLING,
        /**
         * The argument is passed to code that may or may not have barriers; the class of the called object determines
         * this at run time.
         */
        PASSING,
        /** The argument is passed to code without barriers. */
        ESCAPING,
        /** The argument is a function to which the JDK passes the elements of a container or stream. */
        CALLBACK,
        /** A supplier of the collection that a collector fills. */
        SUPPLYING,
        /** The call hands work to another thread. Replaces the receiver's barrier. */
        FORKING,
        /** The call waits for work on another thread. Replaces the receiver's barrier. */
        JOINING,
        /** The call hands work to other threads and waits for that work. Replaces the receiver's barrier. */
        PARALLEL
    }

    TouchRules(ClassModel type, TrackedNest nest, ClassIndex index, Escapes escapes) {
        this.type = type;
        this.nest = nest;
        this.index = index;
        this.escapes = escapes;
        this.enabled = !nest.saved().isEmpty() || hasAtomicMethod();
    }

    private static List<String> words(String text) {
        return List.of(text.replace('\n', ' ').trim().split(" ", -1));
    }

    private boolean hasAtomicMethod() {
        for (String name : nest.members().keySet()) {
            if (hasAtomicMethod(index.find(name).orElse(type))) {
                return true;
            }
        }
        return hasAtomicMethod(type);
    }

    private static boolean hasAtomicMethod(ClassModel member) {
        for (MethodModel each : member.methods()) {
            if (each.annotation(ATOMIC).isPresent()) {
                return true;
            }
        }
        return false;
    }

    /** Whether the class gets these barriers: its nest has durable state or atomic methods. */
    boolean isEnabled() {
        return enabled;
    }

    /**
     * Returns the barriers of a call: the receiver's first, then one for each argument. Returns null if the call needs
     * no barriers.
     */
    Barrier @Nullable [] of(int opcode, String owner, String name, String descriptor) {
        if (!enabled
                || COMPARING.contains(name)
                || (InjectedFields.startsWithAny(owner, HARMLESS) && !NOT_HARMLESS.contains(name))
                || HARMLESS_CLASSES.contains(owner)) {
            return null;
        }
        Type[] arguments = Type.getArgumentTypes(descriptor);
        Barrier[] barriers = new Barrier[arguments.length + 1];
        Arrays.fill(barriers, Barrier.NONE);
        if (owner.startsWith("java/") || owner.equals("sun/misc/Unsafe")) {
            chooseForJdk(opcode, owner, name, arguments, barriers);
        } else if (InjectedFields.startsWithAny(owner, COLLECTION_LIBRARIES)) {
            Arrays.fill(barriers, Barrier.WRITING);
            barriers[0] = Barrier.CALLING;
        } else if (!escapes.isLogged(opcode, owner, name, descriptor)) {
            chooseForApplication(owner, name, descriptor, barriers);
        }
        // A constructor has no receiver yet. A static call needs a barrier only if its class has static state.
        if (name.equals("<init>")
                || (opcode == Opcodes.INVOKESTATIC && !(barriers[0] == Barrier.CALLING && hasStaticState(owner)))) {
            barriers[0] = Barrier.NONE;
        }
        Barrier threadBarrier = threadBarrier(owner, name);
        if (threadBarrier != Barrier.NONE) {
            barriers[0] = threadBarrier;
        }
        boolean any = barriers[0] != Barrier.NONE;
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i].getSort() < Type.ARRAY || Escapes.isValue(arguments[i])) {
                barriers[i + 1] = Barrier.NONE;
            }
            any |= barriers[i + 1] != Barrier.NONE;
        }
        return any ? barriers : null;
    }

    /** Returns the barrier of a call that starts or awaits work on another thread; {@code NONE} for any other call. */
    private static Barrier threadBarrier(String owner, String name) {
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

    private boolean hasStaticState(String owner) {
        boolean isKnown = RawClassFile.isPlatform(owner)
                || owner.startsWith("dev/reknit/runtime/")
                || InjectedFields.startsWithAny(owner, COLLECTION_LIBRARIES);
        ClassModel callee = isKnown ? null : index.find(owner).orElse(null);
        if (callee == null || (callee.access() & Opcodes.ACC_ENUM) != 0) {
            return false;
        }
        for (FieldModel each : callee.fields()) {
            Type of = Type.getType(each.descriptor());
            if ((each.access() & (Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC)) == Opcodes.ACC_STATIC
                    && of.getSort() >= Type.ARRAY
                    && !Escapes.isValue(of)
                    && !each.descriptor().endsWith("Logger;")) {
                return true;
            }
        }
        return false;
    }

    /** Whether a method returns a view that writes to its receiver. */
    boolean returnsView(String owner, String name) {
        return enabled && VIEWS.contains(name) && isCollection(owner);
    }

    /** Returns whether a field's type is a JDK type that writes to an underlying object which it does not expose. */
    boolean isCursor(String descriptor) {
        return enabled && InjectedFields.startsWithAny(descriptor, CURSORS);
    }

    private static void chooseForJdk(int opcode, String owner, String name, Type[] arguments, Barrier[] barriers) {
        boolean isContainer = isCollection(owner) || isMutable(owner);
        if (isFieldAccess(owner)) {
            // Reflection or a handle writes to the object that is its first argument.
            if (arguments.length > 0 && (!name.startsWith("get") || name.startsWith("getAnd"))) {
                barriers[1] = Barrier.WRITING;
            }
        } else if (name.startsWith("invoke")
                || name.equals("bindTo")
                || owner.endsWith("ThreadLocal")
                || owner.startsWith("java/lang/ScopedValue")) {
            // The arguments go to unknown code, or are stored where any code can get them.
            Arrays.fill(barriers, 1, barriers.length, Barrier.ESCAPING);
        } else if (opcode == Opcodes.INVOKEINTERFACE && !isContainer && !InjectedFields.startsWithAny(owner, PIPES)) {
            // Any class may implement the JDK's interface.
            Arrays.fill(barriers, Barrier.PASSING);
            barriers[0] = Barrier.CALLING;
        } else {
            barriers[0] = isContainer && !READING.contains(name) ? Barrier.WRITING : Barrier.NONE;
            boolean isStatic = opcode == Opcodes.INVOKESTATIC;
            boolean fills = FILLING.contains(name) && (isStatic || name.equals("drainTo"));
            for (int i = 0; i < arguments.length; i++) {
                String argument = arguments[i].getInternalName();
                if ((i == 0 && fills) || (isMutable(argument) && !argument.equals("java/util/Date"))) {
                    barriers[i + 1] = Barrier.WRITING;
                } else if (isContainer || InjectedFields.startsWithAny(owner, PIPES)) {
                    barriers[i + 1] = functionBarrier(owner, argument);
                }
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

    private void chooseForApplication(String owner, String name, String descriptor, Barrier[] barriers) {
        ClassModel callee = owner.equals(type.name()) ? type : index.find(owner).orElse(null);
        // The constructor and the accessors of a record are taken to change nothing.
        if (callee != null
                && "java/lang/Record".equals(callee.superName())
                && (name.equals("<init>")
                        || (barriers.length == 1 && callee.field(name).isPresent()))) {
            return;
        }
        if (callee != null && isForeignDefault(callee, name, descriptor)) {
            Arrays.fill(barriers, Barrier.ESCAPING);
        } else {
            Arrays.fill(barriers, Barrier.PASSING);
            barriers[0] = owner.equals(type.name()) || nest.marks(owner) ? Barrier.NONE : Barrier.CALLING;
        }
    }

    /**
     * Returns whether a call may resolve to a default method of another nest. Such a method may lack barriers even if
     * the class of its receiver has them.
     */
    private boolean isForeignDefault(ClassModel callee, String name, String descriptor) {
        List<ClassModel> types = new ArrayList<>(index.withSuperclasses(callee));
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < types.size(); i++) {
            ClassModel each = types.get(i);
            MethodModel method = each.method(name, descriptor).orElse(null);
            if (method != null) {
                return each.isInterface()
                        && !method.isStatic()
                        && !method.has(Opcodes.ACC_ABSTRACT)
                        && !host(each).equals(host(type));
            }
            for (String interfaceName : each.interfaces()) {
                ClassModel parent = !interfaceName.startsWith("java/") && seen.add(interfaceName)
                        ? index.find(interfaceName).orElse(null)
                        : null;
                if (parent != null) {
                    types.add(parent);
                }
            }
        }
        return false;
    }

    private static String host(ClassModel member) {
        return Objects.requireNonNullElse(member.nest().host(), member.name());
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
