package dev.reknit.programs;

import dev.reknit.programs.Told.Outcome;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.VerificationMode;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.LogSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** A run of the woven program on a simulated disk: a separate environment, with a store that outlives it. */
final class Run implements AutoCloseable, Player.Listener {
    /** Uses small segments, so that there are many. */
    static final FolderStoreSettings SETTINGS =
            FolderStoreSettings.DEFAULTS.withLog(LogSettings.DEFAULTS.withSegmentBytes(4 << 10));

    private final SimulatedDisk disk;
    private final FolderStoreSettings settings;
    private final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    private final RecordedEvents events = new RecordedEvents();
    private final Environment.Binding binding;
    private final Program program;
    private final List<Throwable> broken = new CopyOnWriteArrayList<>();
    private CommitCheck commits;
    private boolean hadThreads;
    private Environment.Binding verification = () -> {};

    Run(Program program, SimulatedDisk disk, FolderStoreSettings settings) {
        this.program = program;
        this.disk = disk;
        this.settings = settings;
        environment.add(events);
        binding = environment.bind();
    }

    /** Verifies its calls from now on, without fallback comparisons. */
    void verify() {
        verification = VerificationMode.enable(environment, VerificationMode.Level.STRICT);
    }

    /** Constructs the objects, and returns their recovered states. */
    Map<Integer, String> start(List<Integer> objects) {
        Stores.of(environment).bind(Stores.DEFAULT, FolderStore.open(disk.open(), settings));
        objects.forEach(program::object);
        Map<Integer, String> found = states(objects);
        if (!events.of(RecoveryEvent.Diverged.class).isEmpty()) {
            throw new AssertionError("recovery diverged: " + events.of(RecoveryEvent.Diverged.class));
        }
        return found;
    }

    Map<Integer, String> states(List<Integer> objects) {
        Map<Integer, String> states = new HashMap<>();
        objects.forEach(each -> states.put(each, Twin.state(program, objects, each)));
        return states;
    }

    /** From now on, has other classes read the store after each commit. */
    void checkCommits(List<Integer> objects, Classes reader) {
        commits = new CommitCheck(program, objects, disk, reader);
    }

    /** Executes the steps until the machine crashes. */
    List<Told> play(List<Step> steps) throws InterruptedException {
        hadThreads |= steps.stream().anyMatch(each -> each.group() > 0);
        List<Told> told = new Player(program, this).play(steps);
        broken.forEach(each -> {
            throw new AssertionError("A step threw " + each, each);
        });
        return told;
    }

    @Override
    public void begun(Step step) {
        if (commits != null) {
            commits.begun(step);
        }
    }

    @Override
    public void ended(Step step, Outcome outcome) {
        if (commits != null) {
            commits.ended(step);
        }
    }

    @Override
    public boolean isExpected(Throwable thrown) {
        if (!disk.isStruck()) {
            broken.add(thrown);
        }
        return true;
    }

    @Override
    public boolean isOver() {
        return disk.isStruck() || !broken.isEmpty();
    }

    /** Checks that nothing has been logged as a warning or error, except what a failed machine or a race may cause. */
    void assertNoWarnings() {
        Warnings.assertNone(
                events,
                each -> isOfRace(each) || (disk.isStruck() && each.eventCode() != StoreCode.CHANGE_AFTER_COLLECTION));
    }

    /** A method without an annotation is rightly reported if it overlaps the journaled call of another thread. */
    private boolean isOfRace(Event event) {
        return hadThreads
                && (event.eventCode() == StoreCode.READ_BEFORE_DURABLE
                        || event.eventCode() == StoreCode.READ_UNCOMMITTED);
    }

    /** Shuts down cleanly, unless the machine crashes. */
    void end() {
        Stores.of(environment).close();
    }

    /** Crashes, losing what the disk loses. */
    void crash(int seed) {
        disk.crash(seed);
        try {
            Stores.of(environment).close(); // Stops its threads, which can no longer write.
        } catch (RuntimeException expected) {
            // Its disk is gone.
        }
    }

    /** Ends the run. */
    @Override
    public void close() {
        verification.close();
        binding.close();
    }
}
