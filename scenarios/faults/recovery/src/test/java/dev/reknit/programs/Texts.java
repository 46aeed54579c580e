package dev.reknit.programs;

import java.util.List;

/** Renders steps as readable Java. */
final class Texts {
    private static final List<String> WORDS = List.of("nut", "bolt", "gear", "wheel", "h\u00e4mmer \u2692");

    private Texts() {}

    static String of(Program program, Step step) {
        String made = program.made(step.object());
        String name = made.substring(made.indexOf(' ') + 1, made.indexOf(" ="));
        String text = step.use() == Step.CHECKPOINT
                ? "Checkpoints.checkpoint(" + name + ");"
                : step.use() == Step.RELEASE
                        ? "Checkpoints.release(" + name + "); " + made.substring(made.indexOf(' ') + 1)
                        : step.use() == Step.REQUEST
                                ? "Checkpoints.request(" + name + ");"
                                : program.uses(step.object()).get(step.use()).text();
        return (step.thread() == 0 ? "" : "/* thread " + step.thread() + " */ ")
                + text.replace("%a", "" + step.a())
                        .replace("%b", "" + step.b())
                        .replace("%s", word(step.a()))
                        .replace("%t", word(step.b()));
    }

    private static String word(int number) {
        return '"' + WORDS.get(number % WORDS.size()) + '"';
    }
}
