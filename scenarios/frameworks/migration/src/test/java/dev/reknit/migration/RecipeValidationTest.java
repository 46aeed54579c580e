package dev.reknit.migration;

import static dev.reknit.migration.Project.RESILIENCE4J;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A policy is marked even if its method only inherits the constraints that Spring validates. */
@Tag("integration")
class RecipeValidationTest {
    /** The source declares an annotation of Bean Validation itself, since that is not on the class path. */
    private static final String SOURCE = """
            package jakarta.validation;
            import io.github.resilience4j.retry.annotation.Retry;
            import java.lang.annotation.*;
            import java.util.List;
            @org.springframework.validation.annotation.Validated
            %s
            class Base<T> {
                public void save(@Valid List<T> all) {}
                public List<@Valid Object> load() { return null; }
            }
            @Target({ElementType.TYPE_USE, ElementType.PARAMETER}) @interface Valid {}
            """;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@Retry(name = \"a\") class Shop extends Base<String> {}",
                "class Shop extends Base<String> { @Retry(name = \"a\") public void save(List<String> all) {} }",
                "class Shop extends Base<String> { @Retry(name = \"a\") public List<Object> load() { return null; } }"
            })
    void inheritedConstraint_isMarked(String shop) {
        Project project = new Project().java("", "main", SOURCE.formatted(shop));

        assertThat(project.migrate(RESILIENCE4J).get("src/main/java/Shop.java")).contains("@ReviewOtherAdvice");
    }
}
