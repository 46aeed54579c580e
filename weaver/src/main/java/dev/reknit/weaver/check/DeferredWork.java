package dev.reknit.weaver.check;

import dev.reknit.runtime.DeferredResult;
import dev.reknit.runtime.FutureInterface;
import dev.reknit.runtime.LaterWork;
import dev.reknit.runtime.Parts;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Detects result types, such as publishers and tasks, whose work runs only after the method has returned. A policy
 * guards only the method call and not that deferred work, unless a {@link DeferredResult} exists for the type.
 */
public final class DeferredWork {
    private static final String SERVICE = DeferredResult.class.getName();
    private static final String FUTURE = "java/util/concurrent/Future";
    private static final String STAGE = "java/util/concurrent/CompletionStage";

    /** The deferred types, including their subtypes, keyed by the fix to suggest. */
    private static final Map<String, List<String>> TYPES_BY_REMEDY = Map.of(
            "return a collection",
            LaterWork.SEQUENCES,
            "return a CompletionStage, or add a service for the type (" + SERVICE + ")",
            LaterWork.TASKS);

    /**
     * Functions that the caller may run later. They are matched exactly, because their subtypes are often plain data
     * that happens to implement the interface.
     */
    private static final List<String> FUNCTIONS = List.of(
            "java/util/concurrent/Callable",
            "java/util/function/Supplier",
            "java/lang/Runnable",
            "kotlin/jvm/functions/Function0");

    /** Reknit's own services, listed for class indexes that cannot read service files. */
    private static final List<String> BUILT_IN_SERVICES =
            List.of("dev/reknit/reactor/MonoResult", "dev/reknit/reactor/FluxResult");

    /** A class of each artifact that {@link Parts#adapterArtifacts} names. */
    private static final Map<String, String> CLASS_BY_ARTIFACT = Map.of(
            "dev.reknit:reknit-async", "dev/reknit/async/internal/AsyncResults",
            "dev.reknit:reknit-reactor", "dev/reknit/reactor/FluxResult",
            "org.jetbrains.kotlinx:kotlinx-coroutines-reactive", "kotlinx/coroutines/reactive/ReactiveFlowKt");

    /** Deferred types that earlier releases accepted silently, so their warning has a code that fails no build. */
    private static final List<String> UNFINISHED_CALLS =
            List.of("retrofit2/Call", "org/springframework/web/context/request/async/DeferredResult");

    private DeferredWork() {}

    /** Whether the method's result is deferred work that Reknit can guard. */
    public static boolean isGuarded(MethodModel method, ClassIndex index) {
        if (method.isSuspend()) {
            return index.find("dev/reknit/kotlin/KotlinCoroutines").isPresent();
        }
        Type result = method.result();
        return returnsObjectOtherThanStage(method)
                && (hasService(result, index) || isFutureInterface(result.getInternalName(), index));
    }

    /** Whether the method returns a publisher or task other than a stage of the JDK, whether or not it is guarded. */
    public static boolean returnsTask(MethodModel method, ClassIndex index) {
        Type result = method.result();
        return returnsObjectOtherThanStage(method)
                && !isCommonJdkType(result.getInternalName())
                && (isGuarded(method, index) || new Types(index).isAny(result.getInternalName(), LaterWork.TASKS));
    }

    /** Warns if a policy guards only the call, and not the deferred work of its result. */
    public static void warn(Subject at, Problems problems) {
        MethodModel method = at.guarded();
        Type result = method.result();
        if (!returnsObjectOtherThanStage(method)) {
            return;
        }
        String remedy = remedy(result, at);
        if (!remedy.isEmpty() && !isGuarded(method, at.index())) {
            problems.warning(
                    code(result, at.types()),
                    at,
                    "guards only the call itself: it returns " + result.getClassName() + ", which does its work later; "
                            + remedy);
        }
    }

    /**
     * Warns of methods in the interface of a pool, a {@code @Redundant} field, that return deferred work, because a
     * failure of that work causes no failover.
     */
    public static void warnOfPool(Subject at, Problems problems, Type declared) {
        if (declared.getSort() != Type.OBJECT) {
            return;
        }
        ClassModel type = at.index().find(declared.getInternalName()).orElse(null);
        if (type == null || !type.isInterface() || RawClassFile.isPlatform(type.name())) {
            return;
        }
        for (MethodModel each : type.methods()) {
            if (!each.isStatic()) {
                warnOfPoolMethod(at, problems, each);
            }
        }
        for (String each : type.interfaces()) {
            warnOfPool(at, problems, Type.getObjectType(each));
        }
    }

    private static void warnOfPoolMethod(Subject at, Problems problems, MethodModel method) {
        Type result = method.result();
        String remedy = method.has(Opcodes.ACC_PUBLIC) && returnsObjectOtherThanStage(method) ? remedy(result, at) : "";
        if (method.isSuspend() && !isGuarded(method, at.index())) {
            problems.warning(
                    WeaveCode.METHOD_DEFERS_WORK,
                    at,
                    "does not fail over once " + method.name()
                            + " has suspended; add the dependency dev.reknit:reknit-kotlin");
        } else if (!remedy.isEmpty() && !isGuarded(method, at.index())) {
            problems.warning(
                    code(result, at.types()),
                    at,
                    "does not fail over once " + method.display() + " has returned its " + result.getClassName() + "; "
                            + remedy);
        }
    }

    /** Whether a method returns an object other than the JDK's stages and futures, which policies guard anyway. */
    private static boolean returnsObjectOtherThanStage(MethodModel method) {
        return method.result().getSort() == Type.OBJECT && !method.isAsynchronous();
    }

    /** Returns the advice to add the dependencies that guard a type; empty if there are none, or none is missing. */
    public static String missingDependencies(Type result, ClassIndex index) {
        List<String> missing = new ArrayList<>();
        for (String each : Parts.adapterArtifacts(result.getClassName())) {
            if (index.find(Objects.requireNonNull(CLASS_BY_ARTIFACT.get(each))).isEmpty()) {
                missing.add(each);
            }
        }
        return missing.isEmpty()
                ? ""
                : (missing.size() == 1 ? "add the dependency " : "add the dependencies ")
                        + String.join(" and ", missing);
    }

    private static WeaveCode code(Type deferred, Types types) {
        return generalRemedy(deferred.getInternalName(), types).isEmpty()
                ? WeaveCode.METHOD_RETURNS_UNFINISHED_CALL
                : WeaveCode.METHOD_DEFERS_WORK;
    }

    /** Returns the fix to suggest for a deferred type; empty if the type is not deferred. */
    private static String remedy(Type result, Subject at) {
        String name = result.getInternalName();
        String dependencies = missingDependencies(result, at.index());
        String remedy = dependencies.isEmpty() ? generalRemedy(name, at.types()) : dependencies;
        return remedy.isEmpty() && !isCommonJdkType(name) && at.types().isAny(name, UNFINISHED_CALLS)
                ? "return a CompletableFuture"
                : remedy;
    }

    private static String generalRemedy(String name, Types types) {
        if (name.startsWith("reactor/core/")) {
            return "add the dependency dev.reknit:reknit-reactor, and declare the result as a Mono or Flux";
        }
        for (Map.Entry<String, List<String>> each : TYPES_BY_REMEDY.entrySet()) {
            if (types.isAny(name, each.getValue())) {
                return each.getKey();
            }
        }
        return FUNCTIONS.contains(name) ? "guard what it calls" : "";
    }

    /**
     * Whether {@code reknit-async} handles the type, or a {@link DeferredResult} service has it as its type argument.
     */
    private static boolean hasService(Type result, ClassIndex index) {
        String name = result.getInternalName();
        boolean isAsyncType = !Parts.adapterArtifacts(result.getClassName()).isEmpty();
        if (isAsyncType && missingDependencies(result, index).isEmpty()) {
            return true;
        }
        if (isCommonJdkType(name)
                || (!isAsyncType
                        && index.find(name).filter(DeferredWork::isGeneric).isEmpty())) {
            return false;
        }
        Types types = new Types(index);
        List<ClassModel> services = new ArrayList<>(index.services(SERVICE));
        BUILT_IN_SERVICES.forEach(each -> index.find(each).ifPresent(services::add));
        for (ClassModel each : services) {
            TypeUse of = types.argument(new TypeUse.Named(each.name(), List.of()), SERVICE.replace('.', '/'));
            if (of instanceof TypeUse.Named named && named.name().equals(name)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a type is one of the most common results, the JDK's strings, numbers and collections. This is a
     * shortcut, since they are never deferred.
     */
    private static boolean isCommonJdkType(String name) {
        // The class is directly in a package such as java.lang or java.util, not in a subpackage.
        return RawClassFile.isPlatform(name) && name.indexOf('/', "java/util/".length()) < 0;
    }

    private static boolean isGeneric(ClassModel type) {
        return type.signature() != null && type.signature().startsWith("<");
    }

    /** Returns whether a type is a future or stage interface all of whose abstract methods Reknit can implement. */
    private static boolean isFutureInterface(String name, ClassIndex index) {
        Types types = new Types(index);
        if (!types.isAny(name, List.of(FUTURE, STAGE))) {
            return false;
        }
        Set<String> seen = new HashSet<>(Set.of(name));
        Deque<String> pending = new ArrayDeque<>(seen);
        for (String next = pending.poll(); next != null; next = pending.poll()) {
            ClassModel type = index.find(next).orElse(null);
            if (type == null || !type.isInterface()) {
                return false;
            }
            for (MethodModel each : type.methods()) {
                if (each.has(Opcodes.ACC_ABSTRACT) && !FutureInterface.isAnswered(each.name() + each.descriptor())) {
                    return false;
                }
            }
            for (String each : type.interfaces()) {
                if (seen.add(each)) {
                    pending.add(each);
                }
            }
        }
        return true;
    }
}
