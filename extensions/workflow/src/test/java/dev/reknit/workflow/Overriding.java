package dev.reknit.workflow;

import dev.reknit.Step;
import java.util.Optional;

/** A subclass that overrides an undo method. */
final class Overriding {
    private Overriding() {}

    static final class RecordedUndo extends Script {
        @Override
        @Step
        void refund(Object payee, Optional<String> result) {
            calls.add("voucher");
            super.refund(payee, result);
        }
    }
}
