package dev.reknit.weaver.select;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Handoffs.Handoff;
import dev.reknit.weaver.check.HarmlessCalls;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.state.OwnsStateCheck;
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
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Rejects the state methods of one class whose rollback can meet the writes of another thread. A <i>plain</i> method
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
    private final LockedWaits waits;
    private final Map<Use, Map<String, Boolean>> writtenByMethod = new HashMap<>();

    private final Map<MethodPlan, List<Handoff>> tasks = new IdentityHashMap<>();

    /** The paths that each entry point without the object's lock writes, by its description; null until needed. */
    private @Nullable Map<String, Map<String, Boolean>> plainWriters;

    /** The lambdas that state methods leave to other threads. Their writes are not those of the method. */
    private final Set<Access> detached = new HashSet<>();

    ConcurrentWrites(ClassPlan plan, ClassIndex index, StateWrites writes) {
        this.plan = plan;
        this.type = plan.type();
        this.index = index;
        this.writes = writes;
        this.waits = new LockedWaits(type, writes, this::isPlain);
    }

    /** Returns the functions that a state method passes to the threads of the JDK. */
    List<Handoff> tasksOf(MethodPlan method) {
        return tasks.computeIfAbsent(
                method,
                _ -> AwaitedTasks.tasksOf(new AnnotationUse(
                        type,
                        method.method(),
                        null,
                        Objects.requireNonNull(method.statePolicy()).values(),
                        index)));
    }

    void check(MethodPlan method, AnnotationUse annotationUse, Problems problems) {
        Applied checkpointed = method.applied(PolicyAnnotation.CHECKPOINTED);
        if (method.method().isStatic()
                || (checkpointed != null && checkpointed.values().flag("readOnly"))) {
            return;
        }
        if (plan.durable() == null && isForThreads(type)) {
            checkPlainWriters(method.method(), annotationUse, problems);
        }
        waits.check(method.method(), annotationUse, problems);
        checkSharedObjects(method, annotationUse, problems);
    }

    private void checkSharedObjects(MethodPlan method, AnnotationUse annotationUse, Problems problems) {
        // With command logging, REPLAY_USES_OTHER_OBJECT reports the same calls.
        boolean mayNest = !method.isAtomic() && (!method.isJournaled() || plan.logsEffects());
        Set<String> nested = new TreeSet<>();
        Set<String> given = new TreeSet<>();
        for (Access call : callsOfOtherObjects(use(method.method()), new HashSet<>())) {
            ClassModel callee = index.find(call.use.owner()).orElse(null);
            if (callee == null || !(isOnGivenObject(call) || (isDurable(callee) && isLookedUp(call)))) {
                continue;
            }
            String name = callee.simpleName() + "." + call.use.name();
            if (isDurable(callee)
                    || writes.declarationOf(call.use)
                            .filter(StateWrites::isAnnotated)
                            .isPresent()) {
                if (mayNest && writes.isWritingMethod(call.use)) {
                    nested.add(name);
                }
            } else if (isPlain(call.use)
                    && isForThreads(callee)
                    && !written(call.use).isEmpty()) {
                given.add(name);
            }
        }
        if (!nested.isEmpty()) {
            problems.error(
                    annotationUse,
                    "changes a shared object by " + String.join(", ", nested)
                            + ", which a rollback cannot undo once another thread has changed that object too;"
                            + " annotate this method with @Atomic instead, or the object's field with @OwnsState if"
                            + " nobody shares it");
        }
        if (!given.isEmpty()) {
            problems.error(
                    annotationUse,
                    "changes a thread-safe object that it was given, by " + String.join(", ", given)
                            + ", and a rollback does not exclude the other threads that use it; if it is a service,"
                            + " mark its class or the field @Ephemeral; if it is data, use @Atomic here and on that"
                            + " object's writing methods, or mark the field @OwnsState if nobody shares it");
        }
    }

    /** Returns whether the receiver of a call comes straight from a store. */
    private static boolean isLookedUp(Access call) {
        return call.source != null
                && call.source.use.owner().endsWith("/Checkpoints")
                && call.source.use.owner().startsWith("dev/reknit/");
    }

    private void checkPlainWriters(MethodModel method, AnnotationUse annotationUse, Problems problems) {
        Set<String> fields = new TreeSet<>();
        Set<String> writers = new TreeSet<>();
        Map<String, Map<String, Boolean>> others = plainWriters();
        Map<String, Boolean> own = written(use(method));
        others.forEach((writer, paths) -> paths.forEach((path, underMonitor) -> {
            if (own.containsKey(path) && !(underMonitor && own.get(path) && keepsMonitor(method))) {
                fields.add(path.substring(1));
                writers.add(writer);
            }
        }));
        if (fields.isEmpty()) {
            return;
        }
        // A waiting method would keep the object's lock if it were annotated.
        String remedy = type.methods().stream()
                .filter(each -> each.equals(method) || writers.contains(each.display()))
                .flatMap(each -> waits.remedyFor(each).stream())
                .findFirst()
                .orElse("move those writes into a short method with @Checkpointed");
        problems.error(
                annotationUse,
                "writes " + String.join(", ", fields) + ", which another thread can change by "
                        + String.join(", ", writers) + " before a rollback has ended; " + remedy
                        + "; use @Ephemeral on a field that is not state");
    }

    private Map<String, Map<String, Boolean>> plainWriters() {
        if (plainWriters != null) {
            return plainWriters;
        }
        Map<String, Access> lambdas = new TreeMap<>();
        for (MethodPlan method : plan.methods()) {
            List<Access> body = method.statePolicy() == null ? List.of() : writes.bodyOf(use(method.method()));
            for (Access each : body) {
                boolean isReturned = each == body.getLast()
                        && each.resultUsed
                        && method.method().result().getSort() == Type.OBJECT;
                if (each.isLambda()
                        && (isReturned
                                || tasksOf(method).stream()
                                        .anyMatch(task -> task.bodies().contains(each.use)))) {
                    detached.add(each);
                    lambdas.put(
                            "the task " + each.use.name() + " of "
                                    + method.method().display(),
                            each);
                }
            }
        }
        writtenByMethod.clear();
        Map<String, Map<String, Boolean>> found = new TreeMap<>();
        lambdas.forEach((name, lambda) -> {
            Map<String, Boolean> paths = new TreeMap<>();
            addWrites(lambda, /* underMonitor= */ false, paths);
            found.put(name, paths);
        });
        for (MethodModel each : type.methods()) {
            boolean isEntry =
                    PolicyLookup.isCoveredByClass(each) && !each.isInitializer() && !each.has(Opcodes.ACC_SYNTHETIC);
            if (isEntry && isPlain(use(each)) && !isAlternate(each)) {
                found.put(each.display(), written(use(each)));
            }
        }
        plainWriters = found;
        return found;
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
            if (!detached.contains(each)) {
                addWrites(each, isSynchronized || each.isUnderOwnMonitor(), found);
            }
        }
        found.keySet()
                .removeIf(path -> path.isEmpty()
                        || path.chars().filter(each -> each == '.').count() > MAX_FIELDS_IN_PATH);
        writtenByMethod.put(method, found);
        return found;
    }

    private void addWrites(Access access, boolean underMonitor, Map<String, Boolean> to) {
        String path = writes.pathOf(access);
        Use member = access.use;
        if (path == null || isOnLockedAtomic(access)) {
            return;
        }
        if (access.isWrite() || (member.isField() ? access.isElementWritten : StateWrites.isJdkMutator(member))) {
            to.merge(path, underMonitor, Boolean::logicalAnd);
        } else if (!member.isField() && to.size() < MAX_PATHS && isPlain(member)) {
            written(member)
                    .forEach((rest, inner) ->
                            to.merge(path + rest, underMonitor || (inner && access.isOnThis()), Boolean::logicalAnd));
        }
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

    /** Returns whether the receiver is in an undeclared state field to which the class assigns only arguments. */
    private boolean isOnGivenObject(Access call) {
        return call.origin instanceof Access field
                && field.use.isField()
                && field.isOnThis()
                && type.field(field.use.name())
                        .filter(each ->
                                each.annotation(OwnsStateCheck.ANNOTATION).isEmpty())
                        .isPresent()
                && index.annotation(type, OwnsStateCheck.ANNOTATION).isEmpty()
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
                        .anyMatch(body -> body.stream()
                                .anyMatch(each -> each.monitor != null
                                        || (isForThreads(each.use, hasVariables) && isOnField(each, body))));
    }

    private static boolean isForThreads(Use use, boolean hasVariables) {
        return (!hasVariables && use.owner().startsWith(COPY_ON_WRITE))
                || CONCURRENT.matcher(use.owner() + '.' + use.name()).lookingAt();
    }

    /** Returns false for the use of an object that only a parameter or a local variable can hold. */
    private static boolean isOnField(Access access, List<Access> body) {
        return access.source != null || body.stream().anyMatch(each -> each.isWrite() && isReference(each.use));
    }

    private static boolean isReference(Use field) {
        return field.descriptor().length() > 1;
    }

    private boolean isDurable(ClassModel of) {
        return index.annotation(of, PolicyAnnotation.CHECKPOINTED.descriptor()).isPresent();
    }

    private Use use(MethodModel method) {
        return new Use(/* isField= */ false, type.name(), method.name(), method.descriptor());
    }
}
