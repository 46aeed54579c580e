package com.acme;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.HashSet;
import java.util.Set;
import org.shelves.Label;
import org.shelves.Observed;

@Checkpointed
public class Transients {
    private Observed observed = new Observed();
    private final Set<Label> labels = new HashSet<>();

    @Journaled
    String step() {
        return observed.next() + " " + labels.add(new Label());
    }

    public static void main(String[] arguments) {
        System.out.println(new Transients().step());
        Runtime.getRuntime().halt(0);
    }
}
