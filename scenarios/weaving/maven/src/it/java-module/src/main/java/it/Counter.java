package it;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.ArrayList;
import java.util.List;

@Checkpointed
public class Counter {
    private final List<Integer> counted = new ArrayList<>();

    @Journaled
    public int next() {
        counted.add(counted.size());
        return counted.size();
    }
}
