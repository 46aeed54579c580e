package dev.reknit.runtime.state;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.JZ_Result;

/**
 * An object that is watched from its birth is written while it gets its number, which must not be lost: it would be
 * saved as another one.
 */
@JCStressTest
@Outcome(id = "7, true", expect = Expect.ACCEPTABLE, desc = "numbered and told")
@Outcome(expect = Expect.FORBIDDEN, desc = "the number is lost, or the write")
@State
public class WriteOrNumber extends Kept {
    /** Creates one as a call on a durable object does. */
    public WriteOrNumber() {
        reknit$mark(KEEPER.unnumbered());
    }

    /** Code outside of scopes. */
    @Actor
    public void write() {
        write(1);
    }

    /** A checkpoint. */
    @Actor
    public void number() {
        KEEPER.keep(this, 7);
    }

    /** Reads the outcome after both actors have finished. */
    @Arbiter
    public void look(JZ_Result result) {
        result.r1 = KEEPER.number(this);
        result.r2 = told;
    }
}
