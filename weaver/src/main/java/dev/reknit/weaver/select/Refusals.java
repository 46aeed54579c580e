package dev.reknit.weaver.select;

import dev.reknit.weaver.check.DeferredWork;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import java.util.Optional;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/** Determines which methods cannot be woven regardless of their annotations, and why. */
final class Refusals {
    private static final String RESTRICTED = "Lkotlin/coroutines/RestrictsSuspension;";
    private static final String COLLECTOR = "kotlinx/coroutines/flow/FlowCollector";
    private static final String COROUTINES = "kotlin/coroutines/jvm/internal/";

    /** The JDK's internal annotation for caller-sensitive methods, which has no effect outside the JDK. */
    private static final String CALLER_SENSITIVE = "Ljdk/internal/reflect/CallerSensitive;";

    private Refusals() {}

    /** Why a method cannot be woven; empty if it can. */
    static Optional<String> reason(ClassModel type, MethodModel method, ClassIndex index) {
        if (type.version() < Opcodes.V1_5) {
            return Optional.of("a class file older than Java 5 has no annotations, and policies are read from them;"
                    + " compile it again, or guard a method that calls it");
        }
        if (method.has(Opcodes.ACC_ABSTRACT)) {
            return Optional.of("an abstract method has no body to guard; annotate the methods that implement it");
        }
        if (method.has(Opcodes.ACC_NATIVE)) {
            return Optional.of("a native method has no body to guard; annotate a method that calls it");
        }
        if (method.annotation(CALLER_SENSITIVE).isPresent()) {
            return Optional.of(
                    "it is caller-sensitive, and would see its own class as the caller; guard the method that"
                            + " calls it");
        }
        if (!type.isWoven() && InlineFunctions.contain(type, method, index)) {
            return Optional.of("Kotlin copies an inline function into its callers, which bypasses its policies; remove"
                    + " inline, or guard a function that it calls");
        }
        if (isInStateMachine(type, method)) {
            return Optional.of("it is part of a coroutine's state machine; annotate a named suspend function");
        }
        if (method.isSuspend() && !DeferredWork.isGuarded(method, index)) {
            return Optional.of("a suspend function needs an extension; add the dependency dev.reknit:reknit-kotlin");
        }
        if (method.isSuspend() && isBoundToItsCaller(type, method, index)) {
            return Optional.of("it emits to a flow or a sequence, which is not allowed from the separate"
                    + " coroutine of an attempt; annotate the function that produces the values");
        }
        String taken = type.isWoven() ? null : reservedName(type);
        if (taken != null) {
            return Optional.of("the class has a member " + taken + ", as woven classes have; give it another name, or"
                    + " weave the class as it was compiled");
        }
        return foreignStage(method, index);
    }

    /** Why call policies cannot reach the work of a method's result; empty if they can, or need not. */
    static Optional<String> ofResult(MethodModel method, List<Applied> applied, ClassIndex index) {
        for (Applied each : applied) {
            // A rate limit counts calls, whenever their work is done.
            if (each.guard().tier() == PolicyAnnotation.Tier.ATTEMPTS
                    && each.guard() != PolicyAnnotation.RATE_LIMIT
                    && !each.guard().isRecorded()) {
                return DeferredWork.refusal(method, index);
            }
        }
        return Optional.empty();
    }

    /** Returns whether a suspend function emits to a flow or sequence, and so must stay in its caller's coroutine. */
    private static boolean isBoundToItsCaller(ClassModel type, MethodModel method, ClassIndex index) {
        for (Type each : method.parameters()) {
            ClassModel parameter = each.getSort() == Type.OBJECT
                    ? index.find(each.getInternalName()).orElse(null)
                    : null;
            if (parameter != null
                    && (parameter.name().equals(COLLECTOR)
                            || parameter.annotation(RESTRICTED).isPresent())) {
                return true;
            }
        }
        return type.annotation(RESTRICTED).isPresent()
                || (method.name().equals("emit") && type.interfaces().contains(COLLECTOR));
    }

    /** Whether a method belongs to a coroutine's state machine, which is called again after each suspension. */
    private static boolean isInStateMachine(ClassModel type, MethodModel method) {
        return (method.name().equals("invokeSuspend") || method.descriptor().contains("/Continuation;)"))
                && type.superName() != null
                && type.superName().startsWith(COROUTINES);
    }

    /** Returns the name of a member that has the prefix reserved for generated members, or null. */
    private static @Nullable String reservedName(ClassModel type) {
        for (MethodModel each : type.methods()) {
            if (each.name().startsWith(Marks.PREFIX)) {
                return each.name();
            }
        }
        for (FieldModel each : type.fields()) {
            if (each.name().startsWith(Marks.PREFIX)) {
                return each.name();
            }
        }
        return null;
    }

    /**
     * Whether a type is in {@code java.*}. The JDK has no other public stage types, so its class files need not be
     * read.
     */
    private static boolean isPlatform(Type type) {
        return type.getInternalName().startsWith("java/");
    }

    /** Returns the reason for refusing a method whose result is a stage type that Reknit cannot create. */
    private static Optional<String> foreignStage(MethodModel method, ClassIndex index) {
        Type result = method.result();
        if (result.getSort() != Type.OBJECT || method.isAsynchronous() || isPlatform(result)) {
            return Optional.empty();
        }
        boolean stage = index.isSubtype(result.getInternalName(), "java/util/concurrent/CompletionStage")
                        .orElse(false)
                && !DeferredWork.isGuarded(method, index);
        if (!stage) {
            return Optional.empty();
        }
        String dependencies = DeferredWork.missingDependency(result, index);
        return Optional.of("it returns " + result.getClassName() + ", which Reknit cannot create;"
                + " let it return CompletionStage or CompletableFuture"
                + (dependencies.isEmpty() ? "" : ", or " + dependencies));
    }
}
