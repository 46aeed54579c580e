package dev.reknit.programs;

import dev.reknit.programs.Told.Outcome;
import dev.reknit.runtime.durable.Checkpoints;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Executes steps on the woven program, sequentially or on several threads, and reports the outcome of each. */
final class Player {
    private final Program program;
    private final Listener listener;

    /** Is notified of each step by the thread that executes it. */
    interface Listener {
        /** A step begins. */
        void begun(Step step);

        /** A step has ended, by returning or with the program's own exception. */
        void ended(Step step, Outcome outcome);

        /** Returns whether an exception that is not the program's own was to be expected. */
        boolean isExpected(Throwable thrown);

        /** Returns whether the run should stop. */
        boolean isOver();
    }

    Player(Program program, Listener listener) {
        this.program = program;
        this.listener = listener;
    }

    List<Told> play(List<Step> steps) throws InterruptedException {
        List<Told> told = new ArrayList<>();
        for (int i = 0; i < steps.size() && !listener.isOver(); ) {
            int end = i + 1;
            while (steps.get(i).group() > 0
                    && end < steps.size()
                    && steps.get(end).group() == steps.get(i).group()) {
                end++;
            }
            List<Step> together = steps.subList(i, end);
            told.addAll(together.get(0).group() == 0 ? row(together) : atOnce(together));
            i = end;
        }
        return told;
    }

    private List<Told> atOnce(List<Step> steps) throws InterruptedException {
        Map<Integer, List<Told>> told = new HashMap<>();
        List<Thread> threads = new ArrayList<>();
        for (int thread : steps.stream().map(Step::thread).distinct().toList()) {
            List<Step> own =
                    steps.stream().filter(each -> each.thread() == thread).toList();
            told.put(thread, new ArrayList<>());
            threads.add(new Thread(() -> told.get(thread).addAll(row(own))));
        }
        threads.forEach(Thread::start);
        for (Thread each : threads) {
            each.join();
        }
        return told.values().stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing(each -> each.outcome() == Outcome.UNKNOWN)) // Absent, or last.
                .toList();
    }

    private List<Told> row(List<Step> steps) {
        List<Told> told = new ArrayList<>();
        for (Step each : steps) {
            listener.begun(each);
            Outcome outcome = play(each);
            told.add(new Told(each, outcome));
            if (outcome == Outcome.UNKNOWN) {
                break;
            }
            listener.ended(each, outcome);
        }
        return told;
    }

    private Outcome play(Step step) {
        try {
            if (step.use() == Step.CHECKPOINT) {
                Checkpoints.checkpoint(program.object(step.object()));
            } else if (step.use() == Step.RELEASE) {
                Checkpoints.release(program.object(step.object()));
                program.renew(step.object());
                Object unused = program.object(step.object());
            } else if (step.use() == Step.REQUEST) {
                var unused = Checkpoints.request(program.object(step.object()));
            } else {
                program.play(step);
            }
            return Outcome.RETURNED;
        } catch (Throwable thrown) {
            if (program.isRefusal(thrown)) {
                // A crash during the rollback keeps the earlier commits.
                boolean hasCommitted = step.use() >= 0
                        && program.uses(step.object()).get(step.use()).text().endsWith(Program.Use.SEVERAL_COMMITS);
                return hasCommitted && listener.isOver() ? Outcome.UNKNOWN : Outcome.REFUSED;
            }
            if (!listener.isExpected(thrown)) {
                throw new AssertionError(Texts.of(program, step) + " threw " + thrown, thrown);
            }
            return Outcome.UNKNOWN;
        }
    }
}
