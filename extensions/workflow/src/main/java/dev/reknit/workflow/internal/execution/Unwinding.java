package dev.reknit.workflow.internal.execution;

import dev.reknit.runtime.internal.ClassCode;
import java.io.IOException;
import java.lang.StackWalker.Option;
import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides whether a waiting run can free its thread. That takes a {@link Halt}, which the application must not notice:
 * no frame between the workflow method and its wait may have a {@code finally} block, a monitor or a handler of errors
 * around its call. The weaver has recorded those calls for the workflow method, and the class files show them for all
 * other methods. If a frame is unknown, the wait keeps its thread.
 *
 * <p>For example, the body calls {@code remind()}, which calls {@code Workflows.sleep}. Unwinding is safe if the body
 * has no call of {@code remind} in such a region, and {@code remind} has none of {@code sleep}. Calls are compared by
 * name only, so one guarded call counts for all calls of that name in its method.
 */
final class Unwinding {
    private static final StackWalker STACK =
            StackWalker.getInstance(Set.of(Option.RETAIN_CLASS_REFERENCE, Option.SHOW_HIDDEN_FRAMES));

    /** For each method of a class, by name and descriptor: the methods that it uses within such a guarded region. */
    private static final ClassValue<Map<String, Set<String>>> HANDLED = new ClassValue<>() {
        @Override
        protected Map<String, Set<String>> computeValue(Class<?> type) {
            try {
                return ClassCode.underHandlers(type);
            } catch (IOException generated) {
                return Map.of();
            }
        }
    };

    private Unwinding() {}

    /** Returns whether the body of a workflow can be unwound from a method that this thread is executing. */
    static boolean isSafe(Operation workflow, Method called) {
        // A workflow that is itself a step waits only between attempts, when none of its code is on the stack.
        if (workflow.isStep()) {
            return true;
        }
        // The weaver has moved the body into a method of this name. The list has the frames above it, innermost first.
        String body = "reknit$" + workflow.method.getName();
        List<StackFrame> frames =
                STACK.walk(all -> all.takeWhile(each -> each.getDeclaringClass() != workflow.method.getDeclaringClass()
                                || !each.getMethodName().equals(body))
                        .toList());
        // Walk from the body inwards, to the first frame of the called method, which may be that of a proxy.
        for (int i = frames.size() - 1; i >= 0; i--) {
            if (isOf(frames.get(i), called)) {
                return !isHandledByBody(workflow.method, frames.getLast().getMethodName());
            }
            if (i == 0 || !passesErrors(frames.get(i), frames.get(i - 1).getMethodName())) {
                break;
            }
        }
        return false;
    }

    private static boolean isOf(StackFrame frame, Method method) {
        return frame.getMethodName().equals(method.getName())
                && method.getDeclaringClass().isAssignableFrom(frame.getDeclaringClass())
                && Arrays.equals(frame.getMethodType().parameterArray(), method.getParameterTypes());
    }

    private static boolean passesErrors(StackFrame frame, String callee) {
        Class<?> type = frame.getDeclaringClass();
        if (type.isHidden()) {
            return type.getName().contains("$$Lambda"); // The JVM's class for a lambda only forwards the call.
        }
        Set<String> handled = HANDLED.get(type).get(frame.getMethodName() + frame.getDescriptor());
        return handled != null && !handled.contains(callee);
    }

    private static boolean isHandledByBody(Method workflow, String callee) {
        try {
            Field handled = workflow.getDeclaringClass().getDeclaredField("reknit$handled$" + workflow.getName());
            handled.setAccessible(true);
            return List.of(String.valueOf(handled.get(null)).split(";")).contains(callee);
        } catch (ReflectiveOperationException notAnalyzed) {
            return true;
        }
    }
}
