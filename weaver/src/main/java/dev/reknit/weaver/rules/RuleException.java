package dev.reknit.weaver.rules;

import java.io.Serial;

/** An error in a rule. The message is addressed to the rule's author; the caller adds the location. */
final class RuleException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    RuleException(String message) {
        super(message, null, false, false);
    }
}
