package dev.reknit.runtime.search;

import dev.reknit.runtime.internal.ClassCode.Kind;
import dev.reknit.runtime.internal.ClassCode.Use;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Searches class files for a method that is declared not idempotent, and that a given method may call on another
 * thread. A first {@link CodeWalk} finds the tasks that may run on other threads, and a second one searches only those.
 */
final class OtherThreadSearch {
    /** Matches, as {@code class#method}, the calls that may run work on another thread. */
    private static final Pattern OTHER_THREAD = Pattern.compile("java\\.lang\\.Thread#(<init>|start\\w*|of\\w+)|"
            + "java\\.util\\.concurrent\\.\\w+#(\\w*Async|then\\w+|submit|execute|invoke\\w+|schedule\\w*|fork)|"
            + "java\\.util\\.[\\w.]+#parallel\\w*|reactor\\.core\\..*|.*Executor#(execute|submit\\w*)");

    private OtherThreadSearch() {}

    /**
     * Returns the name of such a method; empty if there is none.
     *
     * @param lazy whether the given method returns a publisher, so that even its direct calls may work elsewhere
     */
    static String findNonIdempotent(Method method, boolean lazy, Declarations declarations) {
        CodeWalk whole = CodeWalk.startingAt(method, declarations);
        // The method's own tasks always count, since they may reach the executor as the arguments of another method.
        List<Use> tasks = new ArrayList<>(tasks(whole.pendingUses()));
        whole.dropCallsOfWovenBody(method.getName());
        String onAnyThread = whole.findNonIdempotentMethod();
        if (lazy) {
            return onAnyThread;
        }
        boolean leavesThread = false;
        for (List<Use> usesOfMethod : whole.enteredCode()) {
            if (usesOfMethod.stream().anyMatch(OtherThreadSearch::mayLeaveThread)) {
                leavesThread = true;
                tasks.addAll(tasks(usesOfMethod));
            }
        }
        return leavesThread
                ? CodeWalk.startingAt(method.getDeclaringClass(), tasks, declarations)
                        .findNonIdempotentMethod()
                : "";
    }

    private static boolean mayLeaveThread(Use use) {
        return OTHER_THREAD.matcher(use.owner() + "#" + use.name()).matches();
    }

    /** Returns the lambdas and new objects, which may be run by another thread. */
    private static List<Use> tasks(List<Use> uses) {
        return uses.stream()
                .filter(each -> each.kind() == Kind.LAMBDA || CodeWalk.isConstructor(each))
                .toList();
    }
}
