package dev.reknit.samples.shop;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Step;
import org.springframework.stereotype.Component;

/** A durable bean: its count survives a restart of the shop. */
@Component
@Checkpointed(every = 100)
class Visits {
    private long count;

    /**
     * Increments and returns the count. The change commits with the record of the step, so each order is counted
     * exactly once.
     */
    @Step
    @Journaled
    long next() {
        return ++count;
    }
}
