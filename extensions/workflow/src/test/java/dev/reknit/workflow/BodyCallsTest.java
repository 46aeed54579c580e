package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.journal.commands.BodyCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The table that the engine and the weaver apply is complete, and is that of the manual. */
class BodyCallsTest {
    @Test
    void table_hasExactlyThePublicMethods() {
        assertThat(BodyCalls.all().keySet())
                .hasSameElementsAs(
                        BodyCallSuite.publicMethods().map(BodyCallSuite::nameOf).toList());
    }

    @Test
    void manual_hasTheSameRules() throws IOException {
        String page = Files.readString(Path.of("../../docs/reference/workflows.md"));
        Map<String, BodyCalls.Rule> documented = new HashMap<>();

        Pattern.compile("(?m)^\\| (recorded|harmless|refused) \\| `(\\w+)` \\|(.*)")
                .matcher(page)
                .results()
                .forEach(row -> Pattern.compile("`(\\w+)`")
                        .matcher(row.group(3))
                        .results()
                        .forEach(method -> documented.put(
                                row.group(2) + "." + method.group(1),
                                BodyCalls.Rule.valueOf(row.group(1).toUpperCase(Locale.ROOT)))));

        assertThat(documented).isEqualTo(BodyCalls.all());
    }
}
