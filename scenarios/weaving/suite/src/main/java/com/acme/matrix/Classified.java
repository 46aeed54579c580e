package com.acme.matrix;

import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import java.util.concurrent.Callable;

/** Qualifiers on a class and on a method. */
@Classify(failIf = "isBusy")
final class Classified {
    @Retry(jitter = 0)
    String read(Callable<String> body) throws Exception {
        return body.call();
    }

    @Retry(jitter = 0)
    @Idempotent(false)
    static String write(Callable<String> body) throws Exception {
        return body.call();
    }

    private static boolean isBusy(String answer) {
        return answer.equals("busy");
    }
}
