package com.acme;

import dev.reknit.Retry;
import java.lang.StackWalker.Option;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Methods that ask for their caller. */
public class Callers {
    private static final StackWalker WALKER = StackWalker.getInstance(Option.RETAIN_CLASS_REFERENCE);

    @Retry
    public static Class<?> walker() {
        return WALKER.getCallerClass();
    }

    @Retry
    public CompletionStage<String> frames() {
        return CompletableFuture.completedFuture(
                WALKER.walk(all -> all.skip(1).findFirst().orElseThrow().getMethodName()));
    }

    @Retry
    public String throwable() {
        return new Throwable().getStackTrace()[1].getClassName();
    }

    @Retry
    public Class<?> log() {
        return Locator.getCallerClass(2);
    }

    /** Takes the stack trace of a failure; it does not ask for its caller. */
    @Retry
    public int fails() {
        try {
            return Integer.parseInt("none");
        } catch (NumberFormatException failure) {
            return failure.getStackTrace().length;
        }
    }

    /** Without policies, the result is correct. */
    public static Class<?> plain() {
        return WALKER.getCallerClass();
    }

    /** A caller locator, as logging libraries have. */
    static final class Locator {
        static Class<?> getCallerClass(int depth) {
            return WALKER.walk(all -> all.skip(depth).findFirst().orElseThrow().getDeclaringClass());
        }
    }
}
