package com.acme;

import java.util.StringJoiner;

/** An argument whose changes a replay cannot repeat, until a later version of {@link Stuck} declares it a service. */
class Tally {
    private final StringJoiner lines = new StringJoiner(",");

    void add(String line) {
        lines.add(line);
    }
}
