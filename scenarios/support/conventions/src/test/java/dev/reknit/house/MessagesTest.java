package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each error and warning of the weaver ends with a remedy. */
class MessagesTest {
    private static final String WEAVER = "weaver/src/main/java/dev/reknit/weaver/";

    /** The files that assert each message about an annotation in full. */
    private static final String CASES = "weaver/src/test/java/dev/reknit/weaver/check/cases/";

    /** The files whose other sentences are errors and warnings. */
    private static final List<String> REFUSING = List.of(
            WEAVER + "select/",
            WEAVER + "rules/",
            WEAVER + "model/ClassFileException.java",
            WEAVER + "track/OutsideFieldAccess.java",
            WEAVER + "track/Outdated.java",
            WEAVER + "LeftToAspectJ.java",
            "extensions/aspectj/src/main/java/dev/reknit/aspectj/Refusals.java");

    /**
     * A remedy is an imperative after the last semicolon, the allowed values, or the name that was probably meant.
     * Words that are not verbs are matched literally.
     */
    private static final Pattern CURE =
            Pattern.compile("; ?(?!(it|its|they|the|an?|this|that|these|those|there|only|no|calls|others)\\b)"
                    + "[a-z][^;]*$|(allowed|there is): |meant\\?|expected ");

    /** Sentence fragments that are completed elsewhere, and lists of allowed values. */
    private static final Set<String> PARTS = Set.of(
            "@…, … not possible by AspectJ: ",
            "there is no method ",
            "the state of ….",
            "declare all these methods synchronized, and let one without a state annotation wait(), until the others"
                    + " call notifyAll()",
            "waits for … with the lock of its object, which … needs too, so the wait never ends; ",
            "/Condition;…mark … @Ephemeral, and wait in a method without a state annotation, which passes the result to an"
                    + " annotated one",
            "move those writes into a short method with @Checkpointed",
            ": there is no class ",
            "binary names of classes that … sees, such as com.acme.Foo$Inner…: there is no such class",
            ".… was not called, since its changes would not be saved: ",
            ".… was not called, since its policies cannot be applied: ",
            " was not constructed, since its state would not be recovered: …; ",
            "a comma and another policy",
            "the name of a policy",
            "there is no pointcut",
            "\"…\" is not supported, because it depends on run-time information, or does not select methods",
            "there is no pointcut ",
            ".…, which is not idempotent and may start on another thread…… by ",
            "@Idempotent for a read or another call that is safe to repeat, or @Idempotent(false) for a write…, with"
                    + " connectsOnce = true in @Classify if it is one transaction, so that a deadlock is still retried…",
            "numbers of type ",
            "a string in double quotes",
            "a string with the escapes of Java",
            "the binary name of a class, such as java.io.IOException",
            "binary names with their packages, such as java.io.IOException",
            "has state of type …, which was ");

    @Test
    void annotationProblems_endWithARemedy() {
        List<String> pinned = sources(List.of(CASES))
                .flatMap(each -> Texts.of(each).stream())
                .filter(each -> each.matches("(error|warning): @.*"))
                .toList();
        assertThat(pinned).hasSizeGreaterThan(200);
        assertThat(pinned).filteredOn(each -> !hasCure(each)).isEmpty();
    }

    @Test
    void otherErrors_includeARemedy() {
        List<String> sentences = sources(REFUSING)
                .flatMap(each -> Texts.ofStatements(each).stream())
                .filter(each -> each.matches(".*[a-z] [a-z]+ [a-z]+ .*"))
                .filter(each -> !PARTS.contains(each))
                .toList();
        assertThat(sentences).hasSizeGreaterThan(30);
        assertThat(sentences).filteredOn(each -> !hasCure(each)).isEmpty();
    }

    private static boolean hasCure(String message) {
        return CURE.matcher(message).find();
    }

    private static Stream<String> sources(List<String> places) {
        return House.sources(".java").stream()
                .filter(source -> places.stream().anyMatch(source.path()::startsWith))
                .map(House.Source::text);
    }
}
