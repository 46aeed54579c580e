package dev.reknit.weaver.loaded;

import dev.reknit.runtime.Gate;
import dev.reknit.runtime.Run;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.implementation.bytecode.assign.Assigner;
import org.jspecify.annotations.Nullable;

/** Advice that runs the attempts of a blocking method, following the protocol of {@link Gate}. */
final class AttemptsAdvice {
    private AttemptsAdvice() {}

    /** Returns whether to skip the method body entirely. */
    @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
    static boolean enter(
            @Constant Gate gate,
            @Advice.Local("run") @Nullable Run run,
            @Advice.This(optional = true) @Nullable Object self,
            @Advice.AllArguments @Nullable Object[] arguments)
            throws Throwable {
        if (gate.isQuiet()) {
            return false;
        }
        run = gate.takeSlowPath(self, arguments);
        return run != null && run.isOver();
    }

    /** Returns whether to run the method body again. */
    @SuppressWarnings({"UnusedVariable", "ParameterName"})
    @Advice.OnMethodExit(
            onThrowable = Throwable.class,
            repeatOn = Advice.OnNonDefaultValue.class,
            backupArguments = true)
    static boolean exit(
            @Constant Gate gate,
            @Advice.Enter boolean over,
            @Advice.Local("run") @Nullable Run run,
            @Advice.Thrown(readOnly = false) @Nullable Throwable failure,
            @Advice.Return(readOnly = false, typing = Assigner.Typing.DYNAMIC) @Nullable Object result,
            @Advice.This(optional = true) @Nullable Object self,
            @Advice.AllArguments @Nullable Object[] arguments)
            throws Throwable {
        if (over && run != null) {
            result = run.value();
            return false;
        }
        if (failure != null) {
            run = gate.failed(run, null, null, failure, self, arguments);
        } else if (run == null) {
            return false;
        } else {
            run = gate.returned(run, null, null, result, self, arguments);
        }
        if (!run.isOver()) {
            return true;
        }
        failure = null;
        result = run.value();
        return false;
    }
}
