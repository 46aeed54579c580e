package dev.reknit.weaver.check.policy;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Signatures;
import dev.reknit.weaver.check.TypeUse;
import dev.reknit.weaver.check.Types;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/** Validates the handler class that {@link dev.reknit.Fallback#value()} names. */
final class FallbackHandlers {
    private static final String STEREOTYPE = "Lorg/springframework/stereotype/";

    private FallbackHandlers() {}

    static void check(AnnotationUse annotationUse, Problems problems, Type handler) {
        ClassModel type = annotationUse.index().find(handler.getInternalName()).orElse(null);
        if (type == null) {
            return;
        }
        String unusable = unusable(type);
        if (unusable != null) {
            problems.error(annotationUse.declaration(), "value", handler, "a concrete class", unusable);
        }
        checkResult(annotationUse, problems, handler);
    }

    static @Nullable String unusable(ClassModel type) {
        if (type.isInterface()) {
            return "is an interface; name a class that implements it";
        }
        if ((type.access() & Opcodes.ACC_ABSTRACT) != 0) {
            return "is abstract; name a class that extends it";
        }
        if (type.method("<init>", "()V").isPresent() || isBean(type)) {
            return null;
        }
        boolean inner = type.name().indexOf('$') >= 0 && (type.modifiers() & Opcodes.ACC_STATIC) == 0;
        return inner
                ? "is an inner class, which needs an enclosing instance; declare it static"
                : "has no constructor without parameters; add one, of any visibility";
    }

    /**
     * Returns whether the class is a Spring bean. Reknit's starter obtains such a handler from Spring, so the class
     * needs no default constructor.
     */
    private static boolean isBean(ClassModel type) {
        return type.annotations().stream().anyMatch(each -> each.descriptor().startsWith(STEREOTYPE));
    }

    private static void checkResult(AnnotationUse annotationUse, Problems problems, Type handler) {
        Types types = annotationUse.types();
        MethodModel method = annotationUse.guarded();
        TypeUse given =
                types.argument(new TypeUse.Named(handler.getInternalName(), List.of()), "dev/reknit/FallbackHandler");
        TypeUse result = Signatures.sourceResult(method);
        // A FallbackHandler of Object is accepted for any method, because it is meant to serve methods with different
        // result types.
        boolean isForAnyResult =
                given instanceof TypeUse.Named named && named.name().equals("java/lang/Object");
        boolean fits = Signatures.hasNoResult(method) || isForAnyResult || fitsResult(types, method, given);
        if (!fits) {
            problems.error(
                    annotationUse,
                    "value",
                    handler,
                    "FallbackHandler<" + Types.boxed(result).display() + ">",
                    "is a FallbackHandler<" + given.display() + ">, but " + method.display() + " returns "
                            + result.display());
        }
    }

    private static boolean fitsResult(Types types, MethodModel method, TypeUse given) {
        return method.isAsynchronous()
                ? !(given instanceof TypeUse.Named stage)
                        || types.mayBe(stage.name(), "java/util/concurrent/CompletionStage")
                        || (method.returnsFuture() && types.mayBe(stage.name(), "java/util/concurrent/Future"))
                : types.returns(Signatures.sourceResult(method), given);
    }
}
