package com.acme.modifiers;

import dev.reknit.Classify;
import dev.reknit.Configured;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.scenarios.Script;

/** Retried methods, each with an annotation that changes its number of attempts. */
public final class Modified {
    @Retry
    @Classify(failIf = "isEarly")
    public int classified(Script script) {
        return script.attempt();
    }

    private boolean isEarly(int attempt) {
        return attempt < 3;
    }

    @Retry
    @Idempotent(false)
    public int notIdempotent(Script script) {
        return script.attempt();
    }

    @Retry
    @Configured("patient")
    public int configured(Script script) {
        return script.attempt();
    }
}
