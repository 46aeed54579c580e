package dev.reknit.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.console.ConsoleTree;
import dev.reknit.cli.state.State;
import dev.reknit.cli.state.StateLine;
import dev.reknit.runtime.encoding.compare.StateNode;
import dev.reknit.workflow.internal.store.RunReader;
import dev.reknit.workflow.internal.store.RunReader.Recorded;
import dev.reknit.workflow.internal.values.Values;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The masking of the values that {@code runs show --values} prints. */
class RunValuesTest {
    private static Recorded recorded(String kind, String name, String value) {
        return new Recorded(new RunReader.Entry(1, kind, name, 0, 1, ""), Values.PLAIN.encode(value));
    }

    @Test
    void resultsOfWorkflowsThatAreNamedLikeSecrets_areMasked() {
        StringWriter text = new StringWriter();
        RunValues.printAll(
                "renewToken",
                List.of(
                        recorded("RESULT", "greet", "hello\u202e"),
                        recorded("RESULT", "child fetchToken", "key"),
                        recorded("MESSAGE", "message ", "hunter1"),
                        recorded("END", "", "hunter2")),
                List.of(),
                new PrintWriter(text));
        assertThat(text.toString()).contains("hello").doesNotContain("hunter", "\u202e");
    }

    @Test
    void serializedFormWithTheNameOfASecret_isMaskedAsAWhole() {
        assertThat(masked("com.acme.Headers")).doesNotContain("hunter2");
        assertThat(masked("java.util.ArrayList")).contains("hunter2");
    }

    private static String masked(String type) {
        StateNode root = new StateNode.Elements(
                1,
                type,
                Map.of(),
                List.of(new StateNode.Value("String", "password"), new StateNode.Value("String", "hunter2")));
        return StateLine.ofValue(ConsoleTree.masked(new State(number -> root, root), root));
    }
}
