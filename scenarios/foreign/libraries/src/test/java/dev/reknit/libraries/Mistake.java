package dev.reknit.libraries;

import java.util.List;
import java.util.stream.IntStream;

/**
 * A program that gets advice, and the same program after following one remedy. Each source declares a class
 * {@code Self} with the methods {@code step}, which adds to the data, and {@code show}, which returns the data.
 *
 * @param saved the version that has written the store; empty if the mistake needs no store
 * @param advice words of the message, separated by {@code |}
 * @param shown the data after two steps with a kill in between
 */
record Mistake(String name, String saved, String wrong, String advice, String right, String shown) {
    static final String COUNT = "int n; Object show() { return n; } ";
    static final String STEP = COUNT + "@Journaled void step() { n++; } ";

    /** Returns one mistake for each remedy. */
    static List<Mistake> of(String name, String wrong, String advice, String shown, String... remedies) {
        return afterUpgrade(name, "", wrong, advice, shown, remedies);
    }

    /** As {@link #of}, for a mistake that appears when the store of an earlier version is opened. */
    static List<Mistake> afterUpgrade(
            String name, String saved, String wrong, String advice, String shown, String... remedies) {
        return IntStream.range(0, remedies.length)
                .mapToObj(i -> new Mistake(name + i, saved, wrong, advice, remedies[i], shown))
                .toList();
    }

    static String durable(String members) {
        return durable("", members);
    }

    static String durable(String attributes, String members) {
        return "@Checkpointed(" + attributes + ") " + plain(members);
    }

    /**
     * Returns a class whose calls stay in the journal. A call within an unjournaled one would otherwise cause a checkpoint
     * after two seconds, which a slow run reaches.
     */
    static String replayed(String members) {
        return durable("journal = JournalMode.CALLS, interval = 3600", members);
    }

    static String plain(String members) {
        return "class Self { " + members + " }";
    }

    /** Returns a plain class that shows a durable object {@code data}, and whose step has the given statements. */
    static String caller(String statements, String membersOfData) {
        return plain("final Data data = new Data(); Object show() { return data.show(); }"
                + " void step() throws Exception { " + statements + " }"
                + " @Checkpointed static class Data { " + membersOfData + " }");
    }

    String[] words() {
        return named(advice).split("\\|");
    }

    String named(String text) {
        return text.replace("Self", name);
    }
}
