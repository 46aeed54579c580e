package dev.reknit.spring.internal.rewrite;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.openrewrite.Cursor;
import org.openrewrite.java.JavaIsoVisitor;
import org.openrewrite.java.tree.J;
import org.openrewrite.java.tree.JavaType;

/** Finds the code that treats a {@code RuntimeException} differently from the checked timeout of Resilience4j. */
final class UncheckedHandlers {
    private UncheckedHandlers() {}

    /**
     * Returns whether the name of the class selects failures: in {@code instanceof}, a pattern, a {@code catch}, or as
     * the class literal of an operator of Reactor or of {@code isInstance}.
     */
    static boolean selectsFailures(Cursor name) {
        Cursor user = name.getParentTreeCursor();
        while (user.getValue() instanceof J.FieldAccess || user.getValue() instanceof J.MultiCatch) {
            if (user.getValue() instanceof J.FieldAccess access
                    && access.getSimpleName().equals("class")) {
                return takesClassAsTest(user.getParentTreeCursor().getValue());
            }
            user = user.getParentTreeCursor();
        }
        if (!(user.getValue() instanceof J.VariableDeclarations)) {
            return user.getValue() instanceof J.InstanceOf;
        }
        Cursor owner = user.getParentTreeCursor();
        return owner.getValue() instanceof J.Case
                || (owner.getParentTreeCursor().getValue() instanceof J.Try.Catch
                        && mayThrowAnything(
                                owner.firstEnclosingOrThrow(J.Try.class).getBody()));
    }

    private static boolean takesClassAsTest(Object user) {
        JavaType.Method method = user instanceof J.MethodInvocation call
                ? call.getMethodType()
                : user instanceof J.MemberReference reference ? reference.getMethodType() : null;
        return method != null
                && OldLibrary.name(method.getDeclaringType()).matches("reactor\\.core\\..*|java\\.lang\\.Class");
    }

    /** Elsewhere, as from {@code join} or {@code block}, the timeout always arrived in an unchecked wrapper. */
    private static boolean mayThrowAnything(J.Block body) {
        return new JavaIsoVisitor<AtomicBoolean>() {
            @Override
            public J preVisit(J node, AtomicBoolean found) {
                if (thrown(node).anyMatch(UncheckedHandlers::isAnyException)) {
                    found.set(true);
                }
                return node;
            }
        }.reduce(body, new AtomicBoolean()).get();
    }

    private static Stream<JavaType> thrown(J node) {
        if (node instanceof J.MethodInvocation call && call.getMethodType() != null) {
            return call.getMethodType().getThrownExceptions().stream();
        }
        return Stream.ofNullable(
                node instanceof J.Throw statement ? statement.getException().getType() : null);
    }

    /** Returns whether a type is {@code Exception} or {@code Throwable}. */
    static boolean isAnyException(@Nullable JavaType type) {
        return OldLibrary.name(type).matches("java\\.lang\\.(Exception|Throwable)");
    }
}
