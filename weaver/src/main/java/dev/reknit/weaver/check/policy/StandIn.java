package dev.reknit.weaver.check.policy;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.DeferredWork;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Signatures;
import dev.reknit.weaver.check.TypeUse;
import dev.reknit.weaver.check.Types;
import dev.reknit.weaver.model.MethodModel;
import net.bytebuddy.jar.asm.Type;

/** Checks a method that substitutes for the guarded method: a fallback or an alternate. */
final class StandIn {
    private static final String STAGE = "java/util/concurrent/CompletionStage";
    private static final String FUTURE = "java/util/concurrent/Future";

    private StandIn() {}

    /** Returns the type of a method's eventual value, unwrapping a stage, future or other deferred result. */
    static TypeUse value(MethodModel method, Types types) {
        TypeUse result = Signatures.sourceResult(method);
        if (method.isAsynchronous()) {
            return types.argument(result, method.returnsFuture() ? FUTURE : STAGE);
        }
        return !method.isSuspend()
                        && result instanceof TypeUse.Named named
                        && !named.arguments().isEmpty()
                        && DeferredWork.isGuarded(method, types.index())
                ? named.arguments().get(0)
                : result;
    }

    /** Checks the substitute's result type and static modifier. Its parameters are checked elsewhere. */
    static void check(AnnotationUse at, Problems problems, String attribute, MethodModel other) {
        MethodModel method = at.guarded();
        if (!fits(at.types(), method, other)) {
            problems.error(
                    at,
                    attribute,
                    other.name(),
                    Signatures.sourceResult(method).display(),
                    other.display() + " returns "
                            + Signatures.sourceResult(other).display() + ", not what " + method.display() + " returns");
        }
        if (method.isStatic() && !other.isStatic()) {
            problems.error(
                    at,
                    attribute,
                    other.name(),
                    null,
                    other.display() + " is not static, but " + method.display() + " is; declare it static");
        }
    }

    private static boolean fits(Types types, MethodModel method, MethodModel other) {
        TypeUse given = Signatures.sourceResult(other);
        if (method.isSuspend()) {
            return other.result().getSort() == Type.VOID
                    ? Signatures.hasNoResult(method)
                    : types.returns(value(method, types), Types.boxed(given));
        }
        if (!method.isAsynchronous()) {
            return types.returns(Signatures.sourceResult(method), given);
        }
        // The caller receives Reknit's own stage, so the substitute may return any stage type. If the method returns a
        // Future, any stage or future type is accepted.
        return given instanceof TypeUse.Named result
                && (gives(result, STAGE, types, method)
                        || (method.returnsFuture() && gives(result, FUTURE, types, method)));
    }

    private static boolean gives(TypeUse.Named result, String holder, Types types, MethodModel method) {
        return types.mayBe(result.name(), holder)
                && types.returns(value(method, types), types.argument(result, holder));
    }
}
