package com.acme.kt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Unsupported constructs are rejected by name. */
class RefusalsTest {
    private static final ClassIndex INDEX = ClassIndex.of(RefusalsTest.class.getClassLoader());

    private static List<String> problems(String type) {
        byte[] classFile = INDEX.read("com/acme/kt/" + type);
        return Weaver.standard().weave(classFile, INDEX).report().problems().stream()
                .map(Problem::line)
                .toList();
    }

    @Test
    void suspendFunctionsThatCannotWork_areErrors() {
        assertThat(problems("RefusedSuspending"))
                .satisfiesExactly(
                        each -> assertThat(each).contains("rolledBack", "@Checkpointed", "does not suspend"),
                        each -> assertThat(each).contains("number", "java.lang.String", "java.lang.Integer"),
                        each -> assertThat(each).contains("yields", "a flow or a sequence"),
                        each -> assertThat(each).contains("emits", "a flow or a sequence"));
    }

    @Test
    void fallbackWithAValueClass_isNotFoundByItsName() {
        assertThat(problems("RefusedFallback")).singleElement().asString().contains("fallbackMethod = \"otherwise\"");
    }

    @Test
    void inlineFunctions_areErrors_butTheirCallersAreNot() {
        assertThat(problems("RefusedInline"))
                .allMatch(each -> each.contains("remove inline"))
                .map(each -> each.replaceFirst(".*RefusedInline.(\\w+).*", "$1"))
                .containsExactly("plain", "reified", "suspending", "tailCall", "hidden");
    }

    @Test
    void functionAdaptedToAnInterfaceWithPolicies_isReported() {
        for (String each : List.of("RefusedKt$sam$com_acme_kt_Retried$0", "RefusedAdapter$ofReference$1")) {
            assertThat(problems(each)).singleElement().asString().contains("@Retry", "write a lambda");
        }
    }
}
