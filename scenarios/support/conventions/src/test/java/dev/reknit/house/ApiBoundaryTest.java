package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.api.SupportedTypes.Tier;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/** Javadoc, samples and woven code agree with {@code api/types.txt}. {@link ExamplesTest} checks the manual. */
class ApiBoundaryTest {
    private static final Map<Tier, String> TAGS = Map.of(Tier.SPI, "@apiNote SPI", Tier.INTERNAL, "@hidden");

    @Test
    void listedTypes_existAndAreExported() {
        assertThat(ApiBoundary.TYPES.tiers().keySet()).isNotEmpty().isSubsetOf(ApiBoundary.EXPORTED.keySet());
    }

    @Test
    void exportedTypes_haveTheJavadocTagOfTheirTier() {
        SoftAssertions all = new SoftAssertions();
        ApiBoundary.EXPORTED.forEach((name, source) -> {
            String head = source.text().substring(0, source.text().indexOf("\npublic "));
            Tier tagged = TAGS.keySet().stream()
                    .filter(each -> head.contains(TAGS.get(each)))
                    .findFirst()
                    .orElse(Tier.API);
            all.assertThat(tagged)
                    .as("tier of %s by its javadoc tag; correct api/types.txt or the tag (%s)", name, TAGS)
                    .isEqualTo(ApiBoundary.TYPES.tierOf(name));
        });
        all.assertAll();
    }

    @Test
    void samples_useOnlyApiAndSpi() {
        assertThat(ApiBoundary.JAVA.stream()
                        .filter(each -> each.path().startsWith("samples/"))
                        .flatMap(each -> ApiBoundary.usedBySource(each.text()))
                        .filter(each -> !each.equals("dev/reknit/launcher/ChildJvm")) // used by their tests
                        .filter(each -> !each.equals("dev/reknit/workflow/internal/store/Hooks")) // to kill at a record
                        .distinct())
                .contains("dev/reknit/Retry")
                .allMatch(ApiBoundary::isDocumented);
    }
}
