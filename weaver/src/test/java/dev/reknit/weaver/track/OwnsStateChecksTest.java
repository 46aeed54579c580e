package dev.reknit.weaver.track;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The build reports an {@code @OwnsState} that would have no effect. */
class OwnsStateChecksTest {
    @Test
    void declarationWithoutEffect_isReportedWithItsRemedy() {
        Build build = Build.of(
                        "package app; @dev.reknit.OwnsState interface Api {}",
                        "package app; @dev.reknit.OwnsState class Statics { @dev.reknit.Atomic static void run() {} }",
                        "package app; class Base { @dev.reknit.Checkpointed void run() {} }",
                        "package app; @dev.reknit.OwnsState class Derived extends Base {}")
                .weave();

        assertThat(problems(build, "app/Api"))
                .singleElement()
                .asString()
                .contains("ERROR", "is not inherited from an interface; annotate the class");
        assertThat(problems(build, "app/Statics")).singleElement().asString().contains("WARNING", "has no effect");
        assertThat(problems(build, "app/Derived")).isEmpty();
    }

    private static List<String> problems(Build build, String name) {
        return build.report(name).problems().stream()
                .map(each -> each.severity() + " " + each.line())
                .filter(each -> each.contains("@OwnsState"))
                .toList();
    }
}
