package dev.reknit.programs;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Shrinks a failing program for as long as it still fails. */
final class Shrink {
    /** Threads may hide a failure for a while. */
    private static final int TRIES = 2;

    private static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final long begun = System.nanoTime();

    private final Version version;
    private Plan plan;
    private Throwable failure;

    private Shrink(Version version, Plan plan, Throwable failure) {
        this.version = version;
        this.plan = plan;
        this.failure = failure;
    }

    /** Returns the report for a failing program. */
    static String report(Version version, long seed, Plan plan, Throwable failure) {
        Shrink shrink = new Shrink(version, plan, failure);
        while (shrink.pass()) {
            continue;
        }
        return "Seed " + seed + "\n" + shrink.plan.text(version.plain().everyday()) + shrink.failure;
    }

    /** Classifies a failure, because a program may have several faults and the first is to be reported. */
    private static String kind(Throwable failure) {
        return failure.toString().split(":", 3)[1];
    }

    /** Makes one pass, and returns whether anything could be removed. */
    private boolean pass() {
        Plan before = plan;
        for (int i = plan.legs().size() - 1; i >= 0; i--) {
            List<Leg> fewer = new ArrayList<>(plan.legs());
            Leg leg = fewer.remove(i);
            if (!stillFails(fewer)) {
                boolean unused = leg.crashAt() + leg.again() > 0
                        && stillFails(i, new Leg(leg.steps(), leg.end(), leg.seed(), 0, 0));
                shorten(i);
            }
        }
        for (int each : plan.objects()) {
            if (plan.legs().stream().allMatch(leg -> leg.steps().stream().noneMatch(step -> step.object() == each))) {
                boolean unused = stillFails(new Plan(
                        plan.objects().stream().filter(one -> one != each).toList(), plan.legs()));
            }
        }
        return plan != before;
    }

    /** Removes steps from a run, in large groups first and then in smaller ones. */
    private void shorten(int at) {
        for (int length = plan.legs().get(at).steps().size(); length > 0; length /= 2) {
            for (int from = 0; from < plan.legs().get(at).steps().size(); ) {
                Leg leg = plan.legs().get(at);
                List<Step> steps = new ArrayList<>(leg.steps());
                steps.subList(from, Math.min(from + length, steps.size())).clear();
                from += stillFails(at, leg.with(steps)) ? 0 : length;
            }
        }
    }

    private boolean stillFails(int at, Leg leg) {
        List<Leg> legs = new ArrayList<>(plan.legs());
        legs.set(at, leg);
        return stillFails(legs);
    }

    private boolean stillFails(List<Leg> legs) {
        return stillFails(new Plan(plan.objects(), legs));
    }

    private boolean stillFails(Plan shorter) {
        for (int i = 0; i < TRIES && System.nanoTime() - begun < LONGEST_NANOS; i++) {
            try {
                Trial.run(version, shorter);
            } catch (Throwable again) {
                if (kind(again).equals(kind(failure))) {
                    plan = shorter;
                    failure = again;
                    return true;
                }
            }
        }
        return false;
    }
}
