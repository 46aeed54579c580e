package com.acme.everyday;

import dev.reknit.programs.Program;
import dev.reknit.programs.Step;
import java.util.List;

/** A program whose class is renamed between two runs. */
public final class Moves implements Program {
    private final List<Uses<?>> all = List.of(
            new Uses<>("Shelf shelf = new Shelf(\"hall\");", () -> new Shelf("hall")) {
                {
                    journaled("shelf.put(%s, %b);", (shelf, a, b) -> shelf.put(word(a), b));
                }
            },
            new Uses<>("Rack rack = new Rack(\"hall\");", () -> new Rack("hall")) {
                {
                    journaled("rack.put(%s, %b);", (rack, a, b) -> rack.put(word(a), b));
                }
            });

    /** Called by reflection. */
    public Moves() {}

    @Override
    public int objects() {
        return all.size();
    }

    @Override
    public List<Integer> needs(int object) {
        return List.of();
    }

    @Override
    public String made(int object) {
        return all.get(object).made();
    }

    @Override
    public List<Use> uses(int object) {
        return all.get(object).uses();
    }

    @Override
    public Object object(int object) {
        return all.get(object).object();
    }

    @Override
    public void play(Step step) throws Exception {
        all.get(step.object()).play(step.use(), step.a(), step.b());
    }

    @Override
    public void forget() {}

    @Override
    public boolean isRefusal(Throwable thrown) {
        return thrown instanceof Refused;
    }
}
