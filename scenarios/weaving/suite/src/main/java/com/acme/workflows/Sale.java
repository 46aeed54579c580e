package com.acme.workflows;

import dev.reknit.Step;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Steps that a subclass inherits or overrides. */
abstract class Sale {
    static final List<String> CALLS = new CopyOnWriteArrayList<>();

    /** A step result that can be recorded only if its class is woven. */
    static final class Receipt {
        int number;
    }

    @Step
    Receipt inherited(int number) {
        CALLS.add("inherited");
        Receipt receipt = new Receipt();
        receipt.number = number + 1;
        return receipt;
    }

    @Step(undo = "refund")
    int pay() {
        return 1;
    }

    private void refund(boolean returned) {
        CALLS.add("refund");
    }
}
