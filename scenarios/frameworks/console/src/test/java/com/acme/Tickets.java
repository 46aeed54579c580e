package com.acme;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Replicated;
import java.io.IOException;

/** A member of a cluster, until its input ends. */
@Replicated
@Checkpointed
public class Tickets {
    private int sold;

    @Journaled
    int sell() {
        return ++sold;
    }

    public static void main(String[] arguments) throws IOException {
        System.out.println(new Tickets().sell());
        System.in.read();
        System.exit(0);
    }
}
