package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Describes a {@link Mistake} by the edits of its source. Comments in a source declare what else its program needs. */
final class Edits {
    /** Changes a source. */
    interface Edit {
        String apply(String source);
    }

    /** Leaves a source as it is. */
    static final Edit NONE = source -> source;

    private Edits() {}

    /** Returns the edit that replaces the first text with the second, the third with the fourth, and so on. */
    static Edit replace(String... pairs) {
        return source -> {
            String edited = source;
            for (int i = 0; i < pairs.length; i += 2) {
                assertThat(edited).contains(pairs[i]);
                edited = edited.replace(pairs[i], pairs[i + 1]);
            }
            return edited;
        };
    }

    /** Returns one mistake for each remedy, which edits the wrong source. */
    static List<Mistake> mistake(String name, String wrong, String advice, String shown, Edit... remedies) {
        return Mistake.of(name, wrong, advice, shown, apply(wrong, remedies));
    }

    /** As {@link #mistake}, where the wrong source is a changed version of the one that has written the store. */
    static List<Mistake> upgrade(
            String name, String saved, Edit change, String advice, String shown, Edit... remedies) {
        String wrong = change.apply(saved);
        return Mistake.afterUpgrade(name, saved, wrong, advice, shown, apply(wrong, remedies));
    }

    private static String[] apply(String source, Edit[] edits) {
        return Stream.of(edits).map(each -> each.apply(source)).toArray(String[]::new);
    }

    /** Declares members of the class {@code org.parts.Self}, in a library. A member {@code Codec} is a service. */
    static String library(String members) {
        return "/*library " + members + "*/";
    }

    /** Declares an option of the JVM. */
    static String option(String option) {
        return "/*option " + option + "*/";
    }

    /** Declares words of a warning that remains after a remedy. */
    static String accepted(String words) {
        return "/*accepted " + words + "*/";
    }

    /** Returns the declarations of one kind in a source. */
    static Stream<String> declared(String kind, String source) {
        return Pattern.compile("(?s)/\\*" + kind + " (.*?)\\*/")
                .matcher(source)
                .results()
                .map(each -> each.group(1));
    }
}
