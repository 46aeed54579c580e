package dev.reknit.programs;

import dev.reknit.StateRecoveryException;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.List;
import java.util.Map;

/** Runs one program, and compares it with its in-memory model. */
final class Trial {
    static final int OFTEN_DOWN = 5;

    private final Version version;
    private final Plan plan;
    private final SimulatedDisk disk = new SimulatedDisk();
    private final Twin twin;
    private int runs;

    private Trial(Version version, Plan plan) {
        this.version = version;
        this.plan = plan;
        twin = new Twin(version.plain(), plan.objects());
    }

    /** Runs the program; throws {@link AssertionError} if a guarantee is violated. */
    static void run(Version version, Plan plan) throws Throwable {
        try {
            new Trial(version, plan).run();
        } catch (Twin.HalfDone right) {
            // The model cannot continue from here.
        }
    }

    private void run() throws Throwable {
        Leg before = null;
        for (Leg each : plan.legs()) {
            run(each, before);
            before = each;
        }
        run(new Leg(List.of(), Leg.End.CLEANLY, 0, 0, 0), before);
    }

    private void run(Leg leg, Leg before) throws Throwable {
        while (!run(leg, before == null ? 0 : before.again(), before == null ? 0 : before.seed() + 1)) {
            before = null; // The machine crashed during recovery.
        }
    }

    /** Returns whether the run started; the machine may crash during startup. */
    private boolean run(Leg leg, int crashAt, int seed) throws Throwable {
        if (seed % OFTEN_DOWN == 0) {
            startWithoutServices(seed);
        }
        int loss = seed;
        boolean over = false;
        Run run = new Run(version.ofRun(runs++).everyday(), disk, Run.SETTINGS);
        try (run) {
            disk.crashAt(crashAt);
            if (!start(run)) {
                return false;
            }
            if (version.isVerified()) {
                run.verify();
            } else {
                run.checkCommits(plan.objects(), version.ofRun(runs));
            }
            loss = leg.seed();
            disk.crashAt(leg.crashAt() == 0 ? 0 : disk.operations() + leg.crashAt());
            List<Told> told = run.play(leg.steps());
            twin.follow(told);
            if (told.stream().noneMatch(each -> each.outcome() == Told.Outcome.UNKNOWN)) {
                run.states(plan.objects()).forEach(this::compare);
            }
            over = leg.end() == Leg.End.CLEANLY && !disk.isStruck() && end(run);
            run.assertNoWarnings();
            return true;
        } finally {
            if (!over) {
                run.crash(loss);
            }
        }
    }

    /** Replayed calls may need a service. Without it, startup may fail, but must do no harm. */
    private void startWithoutServices(int seed) {
        Program program = version.woven().everyday();
        program.servicesAreDown();
        Run run = new Run(program, disk, Run.SETTINGS);
        disk.crashAt(0);
        try (run) {
            Map<Integer, String> unused = run.start(plan.objects());
            run.end();
        } catch (StateRecoveryException refused) {
            run.crash(seed);
            if (version == Version.OF_THIS_BUILD) {
                throw new AssertionError("Recovery of effects has failed without services", refused);
            }
        }
    }

    private boolean end(Run run) {
        try {
            run.end();
        } catch (RuntimeException failed) {
            if (!disk.isStruck()) {
                throw new AssertionError("It did not end in good order: " + failed, failed);
            }
        }
        if (disk.isStruck()) {
            return false;
        }
        twin.save();
        return true;
    }

    private void compare(int object, String state) {
        if (!state.equals(twin.state(object))) {
            throw new AssertionError("Before any restart:\n  " + state + "\nRight:\n  " + twin.state(object));
        }
    }

    private boolean start(Run run) throws Throwable {
        Map<Integer, String> found;
        try {
            found = run.start(plan.objects());
        } catch (RuntimeException refused) {
            if (disk.isStruck()) {
                return false;
            }
            throw new AssertionError("It did not start: " + refused, refused);
        }
        if (disk.isStruck()) {
            return false;
        }
        twin.restart(found);
        return true;
    }
}
