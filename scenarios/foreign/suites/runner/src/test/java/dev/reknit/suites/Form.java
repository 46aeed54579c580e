package dev.reknit.suites;

import java.util.Locale;

/** How a library is woven. No policy ever has a reason to act. */
enum Form {
    /** Not at all. */
    UNWOVEN(""),
    /** By the agent, with a retry on an exception that nothing throws. */
    RETRY("Retry(maxRetries = 1, retryOn = dev.reknit.suites.run.NeverThrown)"),
    /** By the agent, with a bulkhead that has more permits than there are calls. */
    BULKHEAD("Bulkhead(value = 1000000)"),
    /** By the agent, with state that is captured in every call, and rolled back on an exception that nothing throws. */
    CHECKPOINTED("Checkpointed(restoreOn = dev.reknit.suites.run.NeverThrown)"),
    /** By the agent, with the retry and the bulkhead nested. */
    NESTED(RETRY.policies + ", " + BULKHEAD.policies),
    /** By the Maven plugin, before the tests run: as {@link #NESTED}. */
    BUILT(NESTED.policies),
    /** By the Maven plugin, the library and its tests as one build, before they run: as {@link #CHECKPOINTED}, by rules of the suite. */
    CHECKPOINTED_BUILT(CHECKPOINTED.policies);

    private final String policies;

    Form(String policies) {
        this.policies = policies;
    }

    /** Returns whether the agent does the weaving. */
    boolean isByAgent() {
        return this != UNWOVEN && this != BUILT && this != CHECKPOINTED_BUILT;
    }

    /** The end of a rule. */
    String policies() {
        return "\n    => " + policies;
    }

    /** The name in options, files and tables. */
    String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    static Form of(String text) {
        return valueOf(text.toUpperCase(Locale.ROOT));
    }
}
