package dev.reknit.weaver.select;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.HarmlessCalls;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.check.state.StateWrites;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.Origin;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Reports the state methods of one class whose rollback can meet the writes of another thread. A <i>plain</i> method
 * has no state annotation, and so does not take the object's lock. Has the limits of {@link StateWrites}.
 */
final class ConcurrentWrites {
    private static final Pattern CONCURRENT = Pattern.compile("java/util/(Collections\\.synchronized|concurrent/"
            + "(atomic/|locks/|Concurrent|Semaphore|\\w*(Queue|Deque)))");

    private static final String COPY_ON_WRITE = "java/util/concurrent/CopyOnWrite";

    /** Limits the search in large object graphs. */
    private static final int MAX_FIELDS_IN_PATH = 3;

    /** A method with this many paths is not searched for further callees, since each level multiplies the paths. */
    private static final int MAX_PATHS = 200;

    private final ClassPlan plan;
    private final ClassModel type;
    private final ClassIndex index;
    private final StateWrites writes;
    private final Map<Use, Map<String, Boolean>> writtenByMethod = new HashMap<>();

    ConcurrentWrites(ClassPlan plan, ClassIndex index, StateWrites writes) {
        this.plan = plan;
        this.type = plan.type();
        this.index = index;
        this.writes = writes;
    }

    void check(MethodPlan method, AnnotationUse annotationUse, Problems problems) {
        if (method.method().isStatic()) {
            return;
        }
        // With command logging, REPLAY_USES_OTHER_OBJECT reports the same calls.
        boolean mayNest = !method.isAtomic() && (!method.isJournaled() || plan.logsEffects());
        Set<String> nested = new TreeSet<>();
        Set<String> given = new TreeSet<>();
        for (Access call : callsOfOtherObjects(use(method.method()), new HashSet<>())) {
            ClassModel callee = index.find(call.use.owner()).orElse(null);
            if (callee == null) {
                continue;
            }
            String name = callee.simpleName() + "." + call.use.name();
            if (isDurable(callee)) {
                if (mayNest && writes.isWritingMethod(call.use)) {
                    nested.add(name);
                }
            } else if (isOnGivenObject(call)
                    && isPlain(call.use)
                    && isForThreads(callee)
                    && !written(call.use).isEmpty()) {
                given.add(name);
            }
        }
        if (!nested.isEmpty()) {
            problems.warning(
                    WeaveCode.NESTED_CALL_NOT_ATOMIC,
                    annotationUse,
                    "changes another durable object by " + String.join(", ", nested)
                            + ", which a rollback cannot undo once another thread has changed the same data;"
                            + " annotate this method with @Atomic instead");
        }
        if (!given.isEmpty()) {
            problems.warning(
                    WeaveCode.STATE_WRITTEN_CONCURRENTLY,
                    annotationUse,
                    "changes a thread-safe object that it was given, by " + String.join(", ", given)
                            + ", and a rollback does not exclude the other threads that use it; if it is a service, mark its class or the field @Ephemeral; if it is data, use @Atomic here and on that object's writing methods");
        }
        checkPlainMethods(method.method(), annotationUse, /* withLock= */ false, problems);
    }

    /** Rejects a method whose state a plain method writes under a lock: that lock does not cover the rollback. */
    void checkLockingWriters(MethodModel method, AnnotationUse annotationUse, Problems problems) {
        checkPlainMethods(method, annotationUse, /* withLock= */ true, problems);
    }

    private void checkPlainMethods(
            MethodModel method, AnnotationUse annotationUse, boolean withLock, Problems problems) {
        if (method.isStatic() || plan.durable() != null || !isForThreads(type)) {
            return;
        }
        Map<String, Boolean> own = written(use(method));
        Set<String> fields = new TreeSet<>();
        Set<String> writers = new TreeSet<>();
        for (MethodModel other : type.methods()) {
            boolean isEntry =
                    PolicyLookup.isCoveredByClass(other) && !other.isInitializer() && !other.has(Opcodes.ACC_SYNTHETIC);
            if (isEntry
                    && isPlain(use(other))
                    && !isAlternate(other)
                    && takesLock(use(other), new HashSet<>()) == withLock) {
                written(use(other)).forEach((path, underMonitor) -> {
                    if (own.containsKey(path) && !(underMonitor && own.get(path) && keepsMonitor(method))) {
                        fields.add(path.substring(1));
                        writers.add(other.display());
                    }
                });
            }
        }
        if (!fields.isEmpty() && withLock) {
            problems.error(
                    annotationUse,
                    "writes " + String.join(", ", fields) + ", and the lock of " + String.join(", ", writers)
                            + " does not last until a rollback has ended, which would lose their changes; annotate"
                            + " those methods with @Checkpointed too");
        } else if (!fields.isEmpty()) {
            problems.warning(
                    WeaveCode.STATE_WRITTEN_CONCURRENTLY,
                    annotationUse,
                    "writes " + String.join(", ", fields) + ", which another thread can change by "
                            + String.join(", ", writers)
                            + " before a rollback has ended; give all these methods a state annotation, or declare"
                            + " them all synchronized, or mark what is not state @Ephemeral");
        }
    }

    /** Returns whether a method, or a plain method of its object that it calls, takes a monitor or a lock. */
    private boolean takesLock(Use method, Set<Use> searched) {
        return searched.add(method)
                && (writes.declarationOf(method)
                                .filter(each -> each.has(Opcodes.ACC_SYNCHRONIZED))
                                .isPresent()
                        || writes.bodyOf(method).stream()
                                .anyMatch(each -> (each.monitor != null
                                                && !(locksAtomic(each)
                                                        && written(method).isEmpty()))
                                        || each.use.owner().startsWith("java/util/concurrent/locks/")
                                        || (!each.use.isField()
                                                && each.isOnThis()
                                                && isPlain(each.use)
                                                && takesLock(each.use, searched))));
    }

    /** Returns whether a method is synchronized, or makes only harmless calls once it has released its monitor. */
    private boolean keepsMonitor(MethodModel method) {
        boolean keeps = false;
        for (Access each : writes.bodyOf(use(method))) {
            keeps = each.isUnderOwnMonitor()
                    || (each.isOnThis() && written(each.use).containsValue(true))
                    || (keeps && isHarmless(each.use, new HashSet<>()));
        }
        return keeps || method.has(Opcodes.ACC_SYNCHRONIZED);
    }

    private boolean isHarmless(Use use, Set<Use> searched) {
        if (use.isField() || HarmlessCalls.include(use.owner(), use.name()) || !searched.add(use)) {
            return true;
        }
        return use.owner().equals(type.name())
                && writes.bodyOf(use).stream().allMatch(each -> isHarmless(each.use, searched));
    }

    /**
     * Returns the {@linkplain StateWrites#pathOf paths} that a method and its plain callees write, each with whether
     * all its writes hold the monitor of the method's receiver.
     */
    private Map<String, Boolean> written(Use method) {
        Map<String, Boolean> known = writtenByMethod.putIfAbsent(method, Map.of()); // The empty entry ends recursion.
        if (known != null) {
            return known;
        }
        Map<String, Boolean> found = new TreeMap<>();
        boolean isSynchronized = writes.declarationOf(method)
                .filter(each -> each.has(Opcodes.ACC_SYNCHRONIZED))
                .isPresent();
        for (Access each : writes.bodyOf(method)) {
            String path = writes.pathOf(each);
            boolean underMonitor = isSynchronized || each.isUnderOwnMonitor();
            if (path == null || isOnLockedAtomic(each)) {
                continue;
            }
            if (each.isWrite() || (each.use.isField() ? each.isElementWritten : StateWrites.isJdkMutator(each.use))) {
                found.merge(path, underMonitor, Boolean::logicalAnd);
            } else if (!each.use.isField() && found.size() < MAX_PATHS && isPlain(each.use)) {
                written(each.use)
                        .forEach((rest, inner) -> found.merge(
                                path + rest, underMonitor || (inner && each.isOnThis()), Boolean::logicalAnd));
            }
        }
        found.keySet()
                .removeIf(path -> path.isEmpty()
                        || path.chars().filter(each -> each == '.').count() > MAX_FIELDS_IN_PATH);
        writtenByMethod.put(method, found);
        return found;
    }

    /**
     * Returns whether an access uses an atomic reference under the monitor of that same reference, as a lazy getter
     * does. That monitor guards no other state, and a rollback keeps another thread's write to an atomic.
     */
    private static boolean isOnLockedAtomic(Access access) {
        return locksAtomic(access)
                && access.monitor instanceof Access locked
                && access.origin instanceof Access target
                && locked.use.equals(target.use);
    }

    private static boolean locksAtomic(Access access) {
        return access.monitor instanceof Access locked
                && locked.use.descriptor().equals("Ljava/util/concurrent/atomic/AtomicReference;");
    }

    /** Returns the calls that a method makes itself, or in the plain methods and lambdas of its object. */
    private List<Access> callsOfOtherObjects(Use method, Set<Use> searched) {
        List<Access> calls = new ArrayList<>();
        boolean isStatic =
                writes.declarationOf(method).filter(MethodModel::isStatic).isPresent();
        for (Access each : searched.add(method) ? writes.bodyOf(method) : List.<Access>of()) {
            if (each.use.isField()
                    || RawClassFile.isPlatform(each.use.owner())
                    || each.use.name().equals("<init>")) {
                continue;
            }
            boolean isOwnClass = each.use.owner().equals(type.name());
            boolean mayBeOnThis = isStatic ? isOwnClass : each.isOnThis() || (isOwnClass && each.origin == null);
            if (isOwnClass && isPlain(each.use)) {
                calls.addAll(callsOfOtherObjects(each.use, searched));
            } else if (!mayBeOnThis) {
                calls.add(each);
            }
        }
        return calls;
    }

    /** Returns whether a method is plain. Libraries are not searched, since their users cannot annotate them. */
    private boolean isPlain(Use method) {
        if (writes.declarationOf(method)
                .filter(each -> !StateWrites.isAnnotated(each))
                .isEmpty()) {
            return false;
        }
        return method.owner().equals(type.name())
                ? plan.method(method.name(), method.descriptor())
                        .filter(MethodPlan::hasState)
                        .isEmpty()
                : !isOfLibrary(method.owner())
                        && index.find(method.owner()).filter(this::isDurable).isEmpty();
    }

    private boolean isOfLibrary(String name) {
        Origin origin = index.origin(name);
        return origin.equals(Origin.DEPENDENCY) || (origin.isJar() && !origin.equals(index.origin(type.name())));
    }

    /** An alternate runs within the scope of its state method. */
    private boolean isAlternate(MethodModel method) {
        return plan.methods().stream()
                .filter(MethodPlan::hasState)
                .map(each -> each.applied(PolicyAnnotation.REDUNDANT))
                .anyMatch(each ->
                        each != null && each.values().texts("alternates").contains(method.name()));
    }

    /** Returns whether the receiver is in a state field to which the class assigns nothing but arguments. */
    private boolean isOnGivenObject(Access call) {
        return call.origin instanceof Access field
                && field.use.isField()
                && field.isOnThis()
                && type.field(field.use.name()).isPresent()
                && writes.pathOf(field) != null
                && type.methods().stream()
                        .flatMap(each -> each.writes().stream())
                        .allMatch(each -> each.isGiven() || !each.field().equals(field.use.name()));
    }

    /** Returns whether a type of the JDK is made for several threads. */
    static boolean isConcurrent(String type) {
        return CONCURRENT.matcher(type).lookingAt() || type.startsWith(COPY_ON_WRITE);
    }

    /**
     * Returns whether a class has a volatile field, or uses a monitor, a lock or a concurrent type. A copy-on-write
     * collection also allows changes during an iteration, so it does not count beside unguarded variables.
     */
    boolean isForThreads(ClassModel of) {
        boolean hasVariables = of.fields().stream()
                .anyMatch(each ->
                        State.has(each) && !each.isFinal() && each.descriptor().length() == 1);
        return of.fields().stream()
                        .anyMatch(each ->
                                (each.access() & Opcodes.ACC_VOLATILE) != 0 && !each.isGenerated() && !each.isStatic())
                || of.methods().stream().anyMatch(each -> each.has(Opcodes.ACC_SYNCHRONIZED))
                || writes.accessesIn(of).values().stream()
                        .flatMap(List::stream)
                        .anyMatch(each -> each.monitor != null
                                || (!hasVariables && each.use.owner().startsWith(COPY_ON_WRITE))
                                || CONCURRENT
                                        .matcher(each.use.owner() + '.' + each.use.name())
                                        .lookingAt());
    }

    private boolean isDurable(ClassModel of) {
        return index.annotation(of, PolicyAnnotation.CHECKPOINTED.descriptor()).isPresent();
    }

    private Use use(MethodModel method) {
        return new Use(/* isField= */ false, type.name(), method.name(), method.descriptor());
    }
}
