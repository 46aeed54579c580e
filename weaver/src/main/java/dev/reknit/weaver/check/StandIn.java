package dev.reknit.weaver.check;

import dev.reknit.weaver.model.MethodModel;
import net.bytebuddy.jar.asm.Type;

/** The rules for a method that answers in place of another. */
final class StandIn {
    private static final String STAGE = "java/util/concurrent/CompletionStage";
    private static final String FUTURE = "java/util/concurrent/Future";

    private StandIn() {}

    /** What the result of a method is in the end: of a stage, its value. */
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

    /** Adds what keeps one method from answering for the guarded one, apart from its parameters. */
    static void check(Subject at, Problems problems, String attribute, MethodModel other) {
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
        // The caller gets a stage of Reknit's own, so any stage will do, and in the place of a future any of either.
        return given instanceof TypeUse.Named result
                && (gives(result, STAGE, types, method)
                        || (method.returnsFuture() && gives(result, FUTURE, types, method)));
    }

    private static boolean gives(TypeUse.Named result, String holder, Types types, MethodModel method) {
        return types.mayBe(result.name(), holder)
                && types.returns(value(method, types), types.argument(result, holder));
    }
}
