package dev.reknit.programs;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The reference model: the same program in memory, which never restarts. After a crash, an object may have its state as
 * of the last journaled call or checkpoint that returned, or after some later steps. The model continues from the
 * recovered state.
 */
final class Twin {
    /** Up to this many steps that are not durable are tried in all combinations of present and absent. */
    private static final int MAX_LOOSE = 10;

    private final List<Integer> objects;

    /** All executed steps that are in effect. */
    private List<Made> past = new ArrayList<>();

    private final Classes classes;
    private Program program;

    /** The recovered state is valid, but lies between two states of the model, which therefore cannot continue. */
    static final class HalfDone extends Exception {
        private static final long serialVersionUID = 1;
    }

    /** An executed step; null separates two runs. */
    private static final class Made {
        final Step step;
        boolean isSafe;

        Made(Step step) {
            this.step = step;
        }

        boolean isOf(int object) {
            return step != null && step.object() == object;
        }
    }

    Twin(Classes classes, List<Integer> objects) {
        this.classes = classes;
        this.objects = objects;
        program = classes.everyday();
        objects.forEach(program::object);
    }

    /** Replays the steps that another run has executed. */
    void follow(List<Told> run) throws Throwable {
        for (Told each : run) {
            follow(each.step(), each.outcome());
        }
    }

    private void follow(Step step, Told.Outcome outcome) throws Throwable {
        if (step.use() == Step.RELEASE) {
            past.add(new Made(step));
            program.forget(step.object());
        }
        if (step.use() < 0) {
            if (step.use() != Step.REQUEST && outcome == Told.Outcome.RETURNED) {
                save(step.object());
            }
            return;
        }
        if (outcome == Told.Outcome.UNKNOWN
                && program.uses(step.object()).get(step.use()).text().endsWith(Program.Use.SEVERAL_COMMITS)) {
            throw new HalfDone();
        }
        String before = state(step.object());
        boolean returns = play(step);
        if (returns && outcome != Told.Outcome.REFUSED) {
            past.add(new Made(step));
        } else {
            rebuild(past); // The call was rolled back, or ran halfway in the model.
        }
        if (outcome != Told.Outcome.UNKNOWN && returns != (outcome == Told.Outcome.RETURNED)) {
            throw new AssertionError(
                    text(step) + (returns ? " was refused, and should return" : " returned, and should be refused"));
        }
        boolean isMade = !before.equals(state(step.object())); // The call may have been skipped.
        if (outcome == Told.Outcome.RETURNED && isJournaled(step) && isMade) {
            save(step.object());
        }
    }

    private void save(int object) {
        past.stream().filter(each -> each.isOf(object)).forEach(each -> each.isSafe = true);
    }

    private boolean isJournaled(Step step) {
        return program.uses(step.object()).get(step.use()).isJournaled();
    }

    private String text(Step step) {
        return Texts.of(program, step);
    }

    private boolean play(Step step) throws Throwable {
        if (step.use() == Step.RELEASE) {
            program.forget(step.object());
            return true;
        }
        try {
            program.play(step);
            return true;
        } catch (Throwable thrown) {
            if (program.isRefusal(thrown)) {
                return false;
            }
            throw thrown;
        }
    }

    /** Records a clean shutdown, which makes all steps durable. */
    void save() {
        objects.forEach(this::save);
    }

    String state(int object) {
        return state(program, objects, object);
    }

    static String state(Program program, List<Integer> objects, int object) {
        return state(program, objects, object, false);
    }

    static String state(Program program, List<Integer> objects, int object, boolean withUnpredictable) {
        Map<Object, String> others = new IdentityHashMap<>();
        for (int each : objects) {
            others.put(program.object(each), program.made(each));
        }
        return Dump.of(program.object(object), others, withUnpredictable);
    }

    /** Starts another run with these recovered states. Throws {@link AssertionError} if one of them is impossible. */
    void restart(Map<Integer, String> found) throws Throwable {
        for (int each : objects) {
            recover(each, found.get(each));
        }
        past.add(new Made(null));
        program.forget();
        save();
    }

    private void recover(int object, String found) throws Throwable {
        String whole = state(object);
        if (found.equals(whole)) {
            return;
        }
        List<Made> all = past;
        List<Made> loose =
                all.stream().filter(each -> each.isOf(object) && !each.isSafe).toList();
        if (!withLast(loose.size(), loose, all, object, found) && !withSome(loose, all, object, found)) {
            if (isInParts(loose, all, object, found)) {
                throw new HalfDone();
            }
            rebuild(all);
            throw new AssertionError("Found after a restart:\n  " + found + "\nThe last state:\n  " + whole
                    + (loose.isEmpty() ? "" : "\nWithout what was not safe:\n  " + state(object, without(all, loose))));
        }
    }

    /** Usually, a prefix of the steps has survived. */
    private boolean withLast(int count, List<Made> loose, List<Made> all, int object, String found) throws Throwable {
        for (int kept = count - 1; kept >= 0; kept--) {
            if (found.equals(state(object, without(all, loose.subList(kept, count))))) {
                return true;
            }
        }
        return false;
    }

    /** While a checkpoint is written, steps that nobody waits for may survive out of order. */
    private boolean withSome(List<Made> loose, List<Made> all, int object, String found) throws Throwable {
        for (int kept = 1; kept < 1 << Math.min(loose.size(), MAX_LOOSE); kept++) {
            List<Made> gone = new ArrayList<>();
            for (int i = 0; i < loose.size(); i++) {
                if ((kept >> i & 1) == 0) {
                    gone.add(loose.get(i));
                }
            }
            if (found.equals(state(object, without(all, gone)))) {
                return true;
            }
        }
        return false;
    }

    /** A background checkpoint may have been taken in the middle of a step, so each value must occur in some state. */
    private boolean isInParts(List<Made> loose, List<Made> all, int object, String found) throws Throwable {
        if (loose.stream()
                .noneMatch(each -> each.step.use() >= 0
                        && program.uses(object).get(each.step.use()).isInParts())) {
            return false;
        }
        String[] values = found.split(" ");
        List<String[]> states = new ArrayList<>();
        for (int kept = 0; kept <= loose.size(); kept++) {
            String[] state = state(object, without(all, loose.subList(kept, loose.size())))
                    .split(" ");
            if (state.length == values.length) {
                states.add(state);
            }
        }
        return IntStream.range(0, values.length)
                .allMatch(at -> states.stream().anyMatch(each -> each[at].equals(values[at])));
    }

    private String state(int object, List<Made> steps) throws Throwable {
        rebuild(steps);
        return state(object);
    }

    private static List<Made> without(List<Made> steps, List<Made> gone) {
        List<Made> left = new ArrayList<>(steps);
        left.removeAll(gone);
        return left;
    }

    private void rebuild(List<Made> steps) throws Throwable {
        program = classes.everyday();
        objects.forEach(program::object);
        for (Made each : steps) {
            if (each.step == null) {
                program.forget();
            } else if (!play(each.step)) {
                program = classes.everyday(); // It depends on a lost step: impossible.
                return;
            }
        }
        past = steps;
    }
}
