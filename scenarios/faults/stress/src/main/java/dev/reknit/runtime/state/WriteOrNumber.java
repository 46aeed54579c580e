package dev.reknit.runtime.state;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.JZ_Result;

/**
 * Races a write against the numbering of an object that has been tracked since its creation. The number must not be
 * lost, or the object would be saved as a different object.
 */
@JCStressTest
@Outcome(id = "7, true", expect = Expect.ACCEPTABLE, desc = "numbered and told")
@Outcome(expect = Expect.FORBIDDEN, desc = "the number is lost, or the write")
@State
public class WriteOrNumber extends Kept {
    /** Creates the object in the same way as a call on a durable object would. */
    public WriteOrNumber() {
        reknit$mark(KEEPER.unnumbered());
    }

    /** Writes the field, as code outside any scope does. */
    @Actor
    public void write() {
        write(1);
    }

    /** Assigns the number, as a checkpoint does. */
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
