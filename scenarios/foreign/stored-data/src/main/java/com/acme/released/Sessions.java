package com.acme.released;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Replicated;
import java.util.Map;
import java.util.TreeMap;

/** Has a replica on each member of a cluster. */
@Replicated
@Checkpointed
final class Sessions {
    private final Map<String, String> open = new TreeMap<>();
    private int requests;

    @Journaled
    String logIn(String user) {
        String inputs = Inputs.read();
        open.put(user, inputs);
        return inputs;
    }

    @Journaled
    void count() {
        requests++;
    }

    String list() {
        return "requests " + requests + "\nopen " + open;
    }
}
