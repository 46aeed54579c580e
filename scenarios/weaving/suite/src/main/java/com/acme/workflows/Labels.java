package com.acme.workflows;

import java.util.Set;

/** A record that no workflow names, and that clients without Reknit use too. */
public record Labels(Set<String> names) {
    /** Copies the names. */
    public Labels {
        names = Set.copyOf(names);
    }
}
