package dev.reknit.migration;

import static dev.reknit.migration.Project.RESILIENCE4J;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In a validated class, only the methods that may have a constraint are marked. */
@Tag("integration")
class RecipeValidationTest {
    /** The source declares the annotations of Bean Validation itself, since they are not on the class path. */
    private static final String SOURCE = """
            package jakarta.validation;
            import io.github.resilience4j.retry.annotation.Retry;
            import java.lang.annotation.*;
            import org.springframework.cache.annotation.Cacheable;
            import org.springframework.validation.annotation.Validated;
            @Validated
            class Shop implements Api {
                @Retry(name = "a") void bare() {}
                @Retry(name = "a") void unconstrained(@Deprecated String a) {}
                @Retry(name = "a") public void inheritedBare() {}
                @Retry(name = "a") void parameter(@Sku String a) {}
                @Retry(name = "a") void element(java.util.List<@Valid Object> a) {}
                @Retry(name = "a") @Sku String result() { return ""; }
                @Retry(name = "a") public void inherited(String a) {}
                @Retry(name = "a") public String inheritedResult() { return ""; }
                @Retry(name = "a") @Cacheable("a") String cached(@Sku String a) { return a; }
            }
            class Unvalidated { @Retry(name = "a") void ignored(@Sku String a) {} }
            @Validated @Retry(name = "a") class Plain { public void first(String a) {} }
            @Validated @Retry(name = "a") class Checked { public void second(@Sku String a) {} }
            interface Api { void inheritedBare(); void inherited(@Sku String a); @Sku String inheritedResult(); }
            @interface Constraint {}
            @Target(ElementType.TYPE_USE) @interface Valid {}
            @Constraint @interface Sku {}
            """;

    @Test
    void methodWithoutAConstraint_isNotMarked() {
        String after =
                new Project().java("", "main", SOURCE).migrate(RESILIENCE4J).get("src/main/java/Shop.java");

        assertThat(Pattern.compile("(?s)@ReviewOtherAdvice(?=.*?(?:void|String|class) (\\w+))")
                        .matcher(after)
                        .results()
                        .map(each -> each.group(1)))
                .containsExactly("parameter", "element", "result", "inherited", "inheritedResult", "cached", "Checked");
    }
}
