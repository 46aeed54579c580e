package dev.reknit.runtime.quorum;

import dev.reknit.runtime.store.Checksummed;
import java.io.DataInputStream;
import java.io.IOException;

/**
 * One member's acceptor state for a register.
 *
 * @param sinceMillis when the member first accepted this value, by its own clock
 */
record Register(Ballot promised, Ballot accepted, Value value, long sinceMillis) {
    static final Register BLANK = new Register(Ballot.NONE, Ballot.NONE, Value.NONE, 0);

    byte[] bytes() {
        return Checksummed.write(out -> {
            promised.write(out);
            accepted.write(out);
            value.write(out);
            out.writeLong(sinceMillis);
        });
    }

    static Register of(byte[] bytes) throws IOException {
        DataInputStream in = Checksummed.read(bytes, "a register");
        return new Register(Ballot.read(in), Ballot.read(in), Value.read(in), in.readLong());
    }
}
