package com.acme.released;

import dev.reknit.Ephemeral;
import java.util.ArrayList;
import java.util.List;

/** A service, which is neither rolled back nor saved with the object that holds it. */
@Ephemeral
final class Printer {
    private final List<String> lines = new ArrayList<>();

    void print(String line) {
        lines.add(line);
    }

    @Override
    public String toString() {
        return lines.toString();
    }
}
