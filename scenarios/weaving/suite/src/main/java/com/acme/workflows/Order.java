package com.acme.workflows;

import dev.reknit.Atomic;
import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import java.util.UUID;

/** Calls private, static, inherited and overridden steps. */
public final class Order extends Sale {
    @Workflow(failOn = IllegalStateException.class)
    int place(@Key String key, boolean fail) {
        Carrier<String> carrier = new Carrier.Post();
        int result = twice(inherited(secret(UUID.randomUUID())).number) + pay();
        carrier.ship("parcel");
        if (fail) {
            throw new IllegalStateException("declined");
        }
        return result;
    }

    @Workflow
    @Step
    @Atomic
    void book(@Key String key) {
        CALLS.add("book");
    }

    @Step
    private int secret(UUID sameInEachReplay) {
        CALLS.add("private");
        return 19;
    }

    @Step
    public static int twice(int number) {
        CALLS.add("static");
        return 2 * number;
    }

    @Override
    int pay() {
        CALLS.add("override");
        return super.pay() + 1;
    }
}
