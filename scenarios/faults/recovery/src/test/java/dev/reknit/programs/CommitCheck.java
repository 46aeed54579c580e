package dev.reknit.programs;

import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** After each commit, recovers a copy of the store and compares that with the live state. */
final class CommitCheck {
    private final Program live;
    private final List<Integer> objects;
    private final SimulatedDisk disk;
    private final Classes reader;

    /** The states that the store is known to have, by object. */
    private final Map<Integer, String> stored = new ConcurrentHashMap<>();

    private final Map<Integer, String> before = new ConcurrentHashMap<>();

    CommitCheck(Program live, List<Integer> objects, SimulatedDisk disk, Classes reader) {
        this.live = live;
        this.objects = objects;
        this.disk = disk;
        this.reader = reader;
    }

    void begun(Step step) {
        if (isChecked(step)) {
            before.put(step.object(), state(live, step));
        } else {
            stored.remove(step.object());
        }
    }

    /** A step without changes may have made no call. It must leave the store as it was, as one that fails must. */
    void ended(Step step) {
        if (!isChecked(step) || disk.isStruck()) {
            return;
        }
        String now = state(live, step);
        if (!now.equals(before.get(step.object())) || now.equals(stored.get(step.object()))) {
            String found = recover(step);
            if (!found.equals(now)) {
                throw new AssertionError(
                        "After " + Texts.of(live, step) + "\nthe store has:\n  " + found + "\nLive:\n  " + now);
            }
            stored.put(step.object(), now);
        }
    }

    /** The state cannot be read while other threads change it. */
    private boolean isChecked(Step step) {
        return step.group() == 0
                && step.use() >= 0
                && live.uses(step.object()).get(step.use()).isJournaled();
    }

    private String recover(Step step) {
        SimulatedDisk copy = new SimulatedDisk();
        disk.files().forEach(copy::put);
        Program program = reader.everyday();
        try (Run run = new Run(program, copy, Run.SETTINGS)) {
            try {
                run.start(objects);
                return state(program, step);
            } finally {
                run.crash(0);
            }
        }
    }

    private String state(Program program, Step step) {
        return Twin.state(program, objects, step.object(), true);
    }
}
