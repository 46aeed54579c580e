package dev.reknit.weaver.check.replay;

import dev.reknit.runtime.Violation;
import dev.reknit.runtime.lock.LockNumbers;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Signatures;
import dev.reknit.weaver.check.Subject;

/** Validates uses of {@link dev.reknit.LeaderOnly}. */
public final class LeaderOnlyCheck implements Check {
    @Override
    public void check(Subject subject, Problems problems) {
        for (Violation each : new LockNumbers(subject.annotation().text("value"), 0)
                .violations(subject.annotation().number("minHold"))) {
            problems.error(subject.declaration(), each);
        }
        if (!Signatures.hasNoResult(subject.guarded())) {
            problems.error(
                    subject,
                    "is for methods without a result, since calls are skipped unless this process is the"
                            + " leader; make it void, or use @Locked");
        }
    }
}
