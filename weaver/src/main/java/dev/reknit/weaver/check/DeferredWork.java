package dev.reknit.weaver.check;

import dev.reknit.runtime.DeferredResult;
import dev.reknit.runtime.FutureInterface;
import dev.reknit.runtime.Services;
import dev.reknit.runtime.UnfinishedResults;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Detects result types, such as publishers and tasks, whose work runs only after the method has returned. Policies
 * reach that work only through a {@link DeferredResult}. A task without one is refused. A lazy sequence or a function
 * gets a warning, since the policies may be meant for the call that opens it.
 */
public final class DeferredWork {
    private static final String SERVICE = DeferredResult.class.getName();
    private static final String FUTURE = "java/util/concurrent/Future";
    private static final String STAGE = "java/util/concurrent/CompletionStage";

    /**
     * Functions that the caller may run later. They are matched exactly, because their subtypes are often plain data
     * that happens to implement the interface.
     */
    private static final List<String> FUNCTIONS = List.of(
            "java/util/concurrent/Callable",
            "java/util/function/Supplier",
            "java/lang/Runnable",
            "kotlin/jvm/functions/Function0");

    /** The provider of each artifact that {@link Services#adapterArtifact} names. */
    private static final Map<String, String> CLASS_BY_ARTIFACT = Map.of(
            "dev.reknit:reknit-async", "dev/reknit/async/internal/AsyncResults",
            "dev.reknit:reknit-reactor", "dev/reknit/reactor/ReactorResults");

    /** Tasks that are recognized only by their declared type. */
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
                && (isGuarded(method, index)
                        || new Types(index).isAny(result.getInternalName(), UnfinishedResults.TASKS));
    }

    /** Whether the method returns a task that starts only when it is subscribed to or run, unlike a future. */
    public static boolean startsLater(MethodModel method, ClassIndex index) {
        return returnsTask(method, index)
                && !new Types(index).isAny(method.result().getInternalName(), List.of(FUTURE, STAGE));
    }

    /** Returns why policies cannot guard a method that returns a task without an adapter; empty for other methods. */
    public static Optional<String> refusal(MethodModel method, ClassIndex index) {
        String remedy = returnsObjectOtherThanStage(method) ? remedyForTask(method.result(), index) : "";
        return remedy.isEmpty() || isGuarded(method, index)
                ? Optional.empty()
                : Optional.of("it returns " + method.result().getClassName()
                        + ", whose work the policies cannot reach; " + remedy);
    }

    /** Warns if a policy guards only the call, and not the deferred work of its result. */
    public static void warn(AnnotationUse at, Problems problems) {
        MethodModel method = at.guarded();
        Type result = method.result();
        String remedy = returnsObjectOtherThanStage(method) ? remedy(result, at) : "";
        if (!remedy.isEmpty() && !isGuarded(method, at.index())) {
            problems.warning(
                    WeaveCode.METHOD_DEFERS_WORK,
                    at,
                    "guards only the call itself: it returns " + result.getClassName() + ", which does its work later; "
                            + remedy);
        }
    }

    /**
     * Reports the methods in the interface of a pool, a {@code @Redundant} field, whose deferred work would cause no
     * failover. A missing dependency is an error. A type without an adapter gets a warning, since the interface may be
     * a library's, of which the application calls other methods.
     */
    public static void warnOfPool(AnnotationUse at, Problems problems, Type declared) {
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

    private static void warnOfPoolMethod(AnnotationUse at, Problems problems, MethodModel method) {
        Type result = method.result();
        String remedy = method.has(Opcodes.ACC_PUBLIC) && returnsObjectOtherThanStage(method) ? remedy(result, at) : "";
        if ((remedy.isEmpty() && !method.isSuspend()) || isGuarded(method, at.index())) {
            return;
        }
        if (method.isSuspend()) {
            problems.error(
                    at,
                    "cannot fail over once " + method.name()
                            + " has suspended; add the dependency dev.reknit:reknit-kotlin");
            return;
        }
        String message = " fail over once " + method.display() + " has returned its " + result.getClassName() + "; ";
        if (missingDependency(result, at.index()).isEmpty()) {
            problems.warning(WeaveCode.METHOD_DEFERS_WORK, at, "does not" + message + remedy);
        } else {
            problems.error(at, "cannot" + message + remedy);
        }
    }

    /** Whether a method returns an object other than the JDK's stages and futures, which policies guard anyway. */
    private static boolean returnsObjectOtherThanStage(MethodModel method) {
        return method.result().getSort() == Type.OBJECT && !method.isAsynchronous();
    }

    /** Returns the advice to add the dependency that guards a type; empty if there is none, or it is not missing. */
    public static String missingDependency(Type result, ClassIndex index) {
        String artifact = Services.adapterArtifact(result.getClassName());
        return artifact == null
                        || index.find(Objects.requireNonNull(CLASS_BY_ARTIFACT.get(artifact)))
                                .isPresent()
                ? ""
                : "add the dependency " + artifact;
    }

    /** Returns the fix to suggest for a deferred type; empty if the type is not deferred. */
    private static String remedy(Type result, AnnotationUse at) {
        String name = result.getInternalName();
        String remedy = remedyForTask(result, at.index());
        if (!remedy.isEmpty()) {
            return remedy;
        }
        if (at.types().isAny(name, UnfinishedResults.SEQUENCES)) {
            return "return a collection";
        }
        return FUNCTIONS.contains(name) ? "guard what it calls" : "";
    }

    /** Returns the fix to suggest for a future, a publisher or the like; empty for any other type. */
    private static String remedyForTask(Type result, ClassIndex index) {
        String name = result.getInternalName();
        String dependency = missingDependency(result, index);
        if (!dependency.isEmpty() || isCommonJdkType(name)) {
            return dependency;
        }
        Types types = new Types(index);
        if (types.isAny(name, List.of("org/reactivestreams/Publisher", "java/util/concurrent/Flow$Publisher"))) {
            return "declare the result as a Mono, Flux, Flowable, Multi or Flow.Publisher";
        }
        return types.isAny(name, UnfinishedResults.TASKS) || types.isAny(name, UNFINISHED_CALLS)
                ? "return a CompletableFuture, or add a service for the type (" + SERVICE + ")"
                : "";
    }

    /**
     * Whether an adapter of Reknit handles the type, or a {@link DeferredResult} service has it as its type argument.
     */
    private static boolean hasService(Type result, ClassIndex index) {
        String name = result.getInternalName();
        boolean isKnown = Services.adapterArtifact(result.getClassName()) != null;
        if (isKnown && missingDependency(result, index).isEmpty()) {
            return true;
        }
        if (isCommonJdkType(name)
                || (!isKnown && index.find(name).filter(DeferredWork::isGeneric).isEmpty())) {
            return false;
        }
        Types types = new Types(index);
        for (ClassModel each : index.services(SERVICE)) {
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
