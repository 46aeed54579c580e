package dev.reknit.weaver.select;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Handoffs.Handoff;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.check.NestTraversal;
import dev.reknit.weaver.check.OtherThreads;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.state.AtomicCheck;
import dev.reknit.weaver.check.state.JournaledCheck;
import dev.reknit.weaver.check.state.PartParameters;
import dev.reknit.weaver.check.state.StateWrites;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a state method that waits for a <i>task</i>, a function on another thread, which writes its state or calls a
 * journaled or atomic method. No rollback can undo those writes: the other tasks may still be running when the failure
 * of one reaches the caller. Used once.
 *
 * <p>The search reads the method and its plain callees in order. A <i>path</i>, such as {@code .cart.items}, names the
 * part of the state that an operand holds; the receiver has the empty path.
 */
final class AwaitedTasks {
    /** The calls that may pass a function to other threads. A method without any needs no further search. */
    private static final Pattern THREADS = Pattern.compile(
            "java/lang/Thread|java/util/(concurrent/[A-Z]|Timer|stream/StreamSupport)|.*\\.(parallel|mapConcurrent)");

    /** The calls that return only when their tasks have ended. */
    private static final Pattern JOINS = Pattern.compile(
            "java/util/(stream/|Arrays|concurrent/ConcurrentHashMap).*|.*\\.(parallel\\w*|invoke|invokeAll|invokeAny)");

    private static final Pattern WAITS = Pattern.compile("(java/lang/Thread|java/util/concurrent/"
            + "(\\w*Future\\w*|\\w*Executor\\w*|ForkJoin\\w+|Structured\\w+|CountDownLatch|CyclicBarrier|Phaser))"
            + "\\.(join|get|\\w*[aA]wait\\w*|close|invoke|invokeAll|invokeAny)");

    /** The methods of the JDK whose result is, or yields, a part of their receiver. */
    private static final Pattern PARTS = Pattern.compile(
            "get(OrDefault|First|Last|Value)?|computeIfAbsent|peek|orElseThrow|values|keySet|entrySet|subList"
                    + "|iterator|next|stream|parallelStream|parallel|unordered|filter|sorted|distinct|skip|limit|requireNonNull");

    /** Limits the methods that are read, since each may be read once for each of its paths. */
    private static final int MAX_VISITS = 500;

    private final ClassPlan plan;
    private final AnnotationUse at;
    private final StateWrites writes;
    private final Application application;
    private final List<Handoff> tasks;
    private final Set<Visit> visited = new HashSet<>();

    /** The paths that the constructors of task objects have stored, by field. */
    private final Map<Use, String> captured = new HashMap<>();

    /** The changes of the tasks that the method has started so far. */
    private final Set<String> started = new TreeSet<>();

    /** The changes of those for which it has waited. */
    private final Set<String> awaited = new TreeSet<>();

    /** The thread on which some code runs. */
    private enum Runner {
        CALLER,
        STARTED_TASK,
        AWAITED_TASK
    }

    /** A method, and the paths in the slots of its parameters. */
    private record Visit(Use method, Map<Integer, String> paths, Runner runner) {}

    /** @param tasks the result of {@link #tasksOf} */
    AwaitedTasks(ClassPlan plan, AnnotationUse at, StateWrites writes, List<Handoff> tasks) {
        this.plan = plan;
        this.at = at;
        this.writes = writes;
        this.application = Application.of(at.index(), at.type().name());
        this.tasks = tasks;
    }

    /** Returns the functions that a method passes to the threads of the JDK. */
    static List<Handoff> tasksOf(AnnotationUse at) {
        Set<String> calls = new HashSet<>();
        NestTraversal.forEachCallOfPlatform(at, (owner, name, _) -> calls.add(owner + '.' + name));
        if (calls.stream().noneMatch(each -> THREADS.matcher(each).lookingAt())) {
            return List.of();
        }
        // The tasks in a list may have come by a route that is not followed, such as a stream.
        boolean takesList = calls.stream().anyMatch(each -> each.matches(".*\\.invoke(All|Any)"));
        return OtherThreads.functions(at).stream()
                .filter(each -> each.isRunByJdk()
                        || (takesList && each.receiver().name().isEmpty()))
                .toList();
    }

    void check(Problems problems) {
        Map<Integer, String> roots = new HashMap<>(at.guarded().isStatic() ? Map.of() : Map.of(0, ""));
        PartParameters parts = new PartParameters(at.type(), at.index());
        int slot = roots.size();
        for (Type each : Type.getArgumentTypes(at.guarded().descriptor())) {
            if (parts.isEntity(each)) {
                roots.put(slot, ".the given " + NestTraversal.simpleName(each.getInternalName()));
            }
            slot += each.getSize();
        }
        visit(new Visit(ReachedCalls.use(at.type(), at.guarded()), roots, Runner.CALLER));
        if (!awaited.isEmpty()) {
            problems.error(
                    at,
                    "waits for other threads that change " + String.join(", ", awaited) + ", which a rollback cannot"
                            + " undo; let the tasks return their results, and make the changes after the wait, or use"
                            + " a sequential stream, or mark a field @Ephemeral if its changes may stay");
        }
    }

    private void visit(Visit visit) {
        if (visited.size() >= MAX_VISITS || !visited.add(visit)) {
            return;
        }
        List<Access> body = writes.bodyOf(visit.method);
        for (Access each : body) {
            Map<Integer, String> operands = new HashMap<>();
            for (int slot = 0; slot < each.operands.size(); slot++) {
                String path = pathOf(each.operands.get(slot), visit.paths);
                if (path != null) {
                    operands.put(slot, path);
                }
            }
            if (each.use.isField()) {
                visitField(each, operands, visit);
            } else {
                if (each.isLambda()) {
                    addElement(each, body, operands, visit.paths);
                }
                visitCall(each, operands, visit.runner);
            }
        }
    }

    private void visitField(Access field, Map<Integer, String> operands, Visit visit) {
        String holder = operands.get(0);
        String value = operands.get(1);
        if (holder == null && value != null && visit.method.name().equals("<init>")) {
            captured.put(field.use, value);
        } else if (field.isWrite() || field.isElementWritten) {
            changes(pathOf(field, visit.paths), visit.runner);
        }
    }

    /** Gives a lambda the path of the elements that a method such as {@code forEach} passes to it. */
    private void addElement(
            Access lambda, List<Access> body, Map<Integer, String> operands, Map<Integer, String> paths) {
        for (Access each : body) {
            if (each.operands.size() == 2
                    && each.operands.get(1) == lambda
                    && RawClassFile.isPlatform(each.use.owner())) {
                String elements = pathOf(each.operands.getFirst(), paths);
                if (elements != null && !elements.isEmpty()) {
                    operands.put(lambda.operands.size(), elements);
                }
            }
        }
    }

    private void visitCall(Access call, Map<Integer, String> operands, Runner caller) {
        Use callee = call.use;
        if (caller == Runner.CALLER
                && WAITS.matcher(callee.owner() + '.' + callee.name()).matches()) {
            awaited.addAll(started);
        }
        boolean creates = callee.name().equals("<init>");
        Handoff task = tasks.stream()
                .filter(each -> each.bodies().stream()
                        .anyMatch(body -> creates
                                ? at.types().is(callee.owner(), body.owner())
                                        && !body.name().contains("lambda$")
                                : call.isLambda() && body.equals(callee)))
                .findFirst()
                .orElse(null);
        enter(callee, operands, task == null || creates ? caller : runnerOf(task, caller));
        if (task != null && creates) {
            task.bodies().forEach(each -> enter(each, Map.of(), runnerOf(task, caller)));
        }
    }

    private static Runner runnerOf(Handoff task, Runner caller) {
        boolean joins = JOINS.matcher(
                        task.receiver().owner() + '.' + task.receiver().name())
                .matches();
        return caller != Runner.CALLER ? caller : joins ? Runner.AWAITED_TASK : Runner.STARTED_TASK;
    }

    private void enter(Use callee, Map<Integer, String> operands, Runner caller) {
        MethodModel method =
                application.has(callee.owner()) ? writes.declarationOf(callee).orElse(null) : null;
        if (method == null) {
            changes(StateWrites.isJdkMutator(callee) ? operands.get(0) : null, caller);
            return;
        }
        Runner runner = caller == Runner.CALLER && leavesThread(callee, method) ? Runner.AWAITED_TASK : caller;
        boolean commits = method.annotation(JournaledCheck.ANNOTATION).isPresent()
                || method.annotation(AtomicCheck.ANNOTATION).isPresent();
        if (commits || (StateWrites.isAnnotated(method) && operands.containsKey(0))) {
            add("the state of " + NestTraversal.simpleName(callee.owner()) + "." + callee.name(), runner);
        } else if (!StateWrites.isAnnotated(method)
                && (runner != Runner.CALLER
                        || !operands.isEmpty()
                        || callee.owner().equals(at.type().name()))) {
            visit(new Visit(callee, operands, runner));
        }
    }

    /** Returns whether a policy runs the attempts of a method on other threads. */
    private boolean leavesThread(Use callee, MethodModel method) {
        if (callee.owner().equals(at.type().name())) {
            return plan.method(callee.name(), callee.descriptor())
                    .filter(MethodPlan::leavesThread)
                    .isPresent();
        }
        return method.annotation(PolicyAnnotation.HEDGE.descriptor()).isPresent()
                || method.annotation(PolicyAnnotation.TIMEOUT.descriptor())
                        .map(each -> each.values().get("mode"))
                        .filter(each -> each instanceof AnnotationModel.EnumValue mode
                                && !mode.name().equals("INTERRUPT"))
                        .isPresent();
    }

    private void changes(@Nullable String path, Runner runner) {
        if (path != null && !path.isEmpty()) {
            add(path.substring(1), runner);
        }
    }

    private void add(String change, Runner runner) {
        if (runner != Runner.CALLER) {
            (runner == Runner.AWAITED_TASK ? awaited : started).add(change);
        }
    }

    /** Returns the path of an operand, given those of the parameters; null if it is not known to be state. */
    private @Nullable String pathOf(@Nullable Object operand, Map<Integer, String> parameters) {
        if (!(operand instanceof Access access)) {
            return operand instanceof Integer slot ? parameters.get(slot) : null;
        }
        Use member = access.use;
        String holder =
                access.operands.isEmpty() || access.isLambda() ? null : pathOf(access.operands.getFirst(), parameters);
        if (holder == null) {
            return captured.get(member);
        } else if (member.isField()) {
            return writes.isSavedField(member) ? holder + '.' + member.name() : null;
        } else if (RawClassFile.isPlatform(member.owner())) {
            return PARTS.matcher(member.name()).matches() ? holder : null;
        }
        List<Access> getter = writes.bodyOf(member);
        return getter.size() == 1 && getter.getFirst().use.isField()
                ? pathOf(getter.getFirst(), Map.of(0, holder))
                : null;
    }
}
