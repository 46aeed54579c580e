package dev.reknit.runtime.state;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.IIII_Result;

/**
 * A field is written while a checkpoint starts to track and read its object. The write may then be neither read nor
 * reported, so the next checkpoint reads the object once more, and finds it. Later writes are always reported.
 */
@JCStressTest
@Outcome(
        id = {"1, 0, 1, 1", "1, 1, 1, 1"},
        expect = Expect.ACCEPTABLE,
        desc = "read")
@Outcome(id = "0, 1, 1, 1", expect = Expect.ACCEPTABLE, desc = "not read, but told")
@Outcome(
        id = "0, 0, 1, 1",
        expect = Expect.ACCEPTABLE_INTERESTING,
        desc = "neither read nor told: found when it is read once more")
@Outcome(expect = Expect.FORBIDDEN, desc = "lost")
@State
public class WriteOrWatch extends Kept {
    /** Writes the field, as code outside any scope does. */
    @Actor
    public void write() {
        write(1);
    }

    /** Starts tracking the object and reads its field, as a checkpoint does. */
    @Actor
    public void watch(IIII_Result result) {
        KEEPER.keep(this, 1);
        result.r1 = field;
    }

    /** Simulates the next checkpoint, followed by a write. A result of 1 means that the write was reported. */
    @Arbiter
    public void later(IIII_Result result) {
        result.r2 = told ? 1 : 0;
        result.r3 = field;
        KEEPER.keep(this, 1);
        told = false;
        write(2);
        result.r4 = told ? 1 : 0;
    }
}
