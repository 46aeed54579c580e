package dev.reknit.workflow;

import dev.reknit.Step;
import java.util.Optional;

/** Subclasses that override a step or an undo method. */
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

    static final class PlainUndo extends Script {
        @Override
        void refund(Object payee, Optional<String> result) {}
    }

    static final class PlainStep extends Script {
        @Override
        String pay(Object payee) {
            return "cash";
        }
    }
}
