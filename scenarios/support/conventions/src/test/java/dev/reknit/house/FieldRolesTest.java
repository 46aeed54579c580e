package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.state.fields.FieldRole;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** One function decides whether a field is state, and the reference prints it. */
class FieldRolesTest {
    private static final Pattern TEST =
            Pattern.compile("Modifier.isTransient|(Modifier.|ACC_)TRANSIENT|[.:]isTransient\\b");

    /** The files that may test the modifier, by their reason. */
    private static final Map<String, String> EXEMPT = Map.of(
            "the decision and its facts", "FieldRole DeclaredField FieldModel",
            "verification shares no logic", "DeepCopy CopyComparison",
            "a copy remembers the decision", "Capture FieldsCodec",
            "Java serialization has its own rules", "SerialClass SerialVersion Faults",
            "a serialized form may restore transient fields", "CollectionSubclassSerializer TypeVerdicts",
            "the allowlist is wider than the state", "DeclaredTypes",
            "generated fields", "ClassRewriter MarkMembers Members",
            "a named library keeps its data in transient fields", "LibraryWeaver",
            "the choice of classes to weave", "Application LibraryClasses UnwovenClasses",
            "initializers also serve ephemeral fields", "TransientInitializers");

    @Test
    void transientModifier_isTestedNowhereElse() {
        assertThat(House.sources(".java").stream()
                        .filter(each -> each.path().contains("/src/main/"))
                        .filter(each -> !each.path()
                                .startsWith("extensions/workflow/")) // Their exceptions have a stored format.
                        .filter(each -> TEST.matcher(each.text()).find())
                        .map(each -> each.name().replace(".java", "")))
                .as("ask FieldRole instead")
                .contains("FieldRole")
                .isSubsetOf(String.join(" ", EXEMPT.values()).split(" ", -1));
    }

    @Test
    void reference_listsTheRolesInTheirOrder() {
        assertThat(House.sources("docs/reference/durable-state.md")
                        .get(0)
                        .text()
                        .replace("`", ""))
                .containsSubsequence(Stream.of(FieldRole.values())
                        .map(each -> "| " + each.reason() + " | " + each.label() + " |")
                        .toList());
    }
}
