package com.acme.released;

import dev.reknit.Classify;
import dev.reknit.Configured;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import java.io.IOException;
import java.util.concurrent.Callable;

/** Calls under the annotations that modify a policy. Each changes the number of attempts. */
final class Classified {
    private int attempts;

    String run() {
        return String.join(
                "\n",
                "classify " + attemptsOf(this::poll),
                "not idempotent " + attemptsOf(this::charge),
                "configured " + attemptsOf(this::fetch));
    }

    private String attemptsOf(Callable<String> call) {
        attempts = 0;
        try {
            String result = call.call();
            return attempts + " " + result;
        } catch (Exception e) {
            return attempts + " " + e.getMessage();
        }
    }

    private boolean isBusy(String result) {
        return result.equals("busy");
    }

    @Retry(jitter = 0)
    @Classify(failIf = "isBusy")
    private String poll() {
        return ++attempts < 3 ? "busy" : "ready";
    }

    @Retry(jitter = 0)
    @Idempotent(false)
    private String charge() throws IOException {
        attempts++;
        throw new IOException("reset");
    }

    @Retry(jitter = 0)
    @Configured("patient")
    private String fetch() throws IOException {
        attempts++;
        throw new IOException("down");
    }
}
