package dev.reknit.programs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Severity;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.testkit.RecordedEvents;
import java.util.function.Predicate;

/** Checks that a healthy program logs no warning and no error, except about the write that a crash has torn. */
final class Warnings {
    private Warnings() {}

    static void assertNone(RecordedEvents events, Predicate<Event> isExpected) {
        assertThat(events.all())
                .filteredOn(each -> each.severity() == Severity.WARN || each.severity() == Severity.ERROR)
                .filteredOn(each -> each.eventCode() != StoreCode.JOURNAL_TAIL_TRUNCATED)
                .filteredOn(isExpected.negate())
                .as("warnings and errors")
                .isEmpty();
    }
}
