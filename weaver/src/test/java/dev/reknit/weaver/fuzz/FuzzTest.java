package dev.reknit.weaver.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Feeds the weaver class files that no compiler would write. The seed is printed, and {@code -Dreknit.fuzz.seed=}
 * repeats it. Past findings are in the test resource folder {@code fuzz}. The slow profile uses far more samples.
 */
@Tag("integration")
class FuzzTest {
    /** Scales the number of samples; 1 is the short form of an ordinary build. */
    private static final int SIZE = Integer.getInteger("reknit.fuzz.size", 1);

    /** The short form is the same in every build. */
    private static final long SEED = Long.getLong("reknit.fuzz.seed", SIZE == 1 ? 1 : new Random().nextLong());

    private final Fuzz fuzz = new Fuzz(SEED, Engine.all());

    @Test
    void classFilesWithUnusualCode_areWovenOrRejected() throws IOException {
        if (SIZE > 1) {
            fuzz.samples(OddCode.samples());
            fuzz.samples(OddMethods.samples());
        } else {
            fuzz.eachOnce(OddCode.samples());
            fuzz.eachOnce(OddMethods.samples());
        }
        assertNothingWrong();
    }

    @Test
    void classFilesWithUnusualShapes_areWovenOrRejected() throws IOException {
        if (SIZE > 1) {
            fuzz.samples(OddShapes.samples());
        } else {
            fuzz.drawn(OddShapes.samples(), 120);
        }
        assertNothingWrong();
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.fuzz.size", matches = "\\d\\d+")
    void hugeClassFiles_areWovenOrRejected() throws IOException {
        fuzz.samples(OddSizes.samples());
        assertNothingWrong();
    }

    @Test
    void classFilesWithUnusualAnnotations_areWovenOrRejected() throws IOException {
        if (SIZE > 1) {
            fuzz.samples(OddAnnotations.samples());
        } else {
            fuzz.drawn(OddAnnotations.samples(), 200);
        }
        assertNothingWrong();
    }

    @Test
    void everyAttributeWithAValueOfTheWrongType_isWovenOrRejected() throws IOException {
        for (Sample each : OddAnnotations.mistyped()) {
            fuzz.examine(each, List.of(Engine.STANDARD));
        }
        assertNothingWrong();
    }

    @Test
    void mutatedClassFiles_areWovenOrRejected() throws IOException {
        List<Path> places = Sources.places(System.getProperty("reknit.fuzz.more", ""));
        // The compiled classes change between builds, and so do the drawn samples.
        List<Path> lasting = places.stream().filter(Files::isRegularFile).toList();
        fuzz.mutants(SIZE == 1 ? lasting : places, SIZE == 1 ? 25 : 300 * SIZE);
        assertNothingWrong();
    }

    @Test
    void randomPrograms_behaveTheSameAfterAFailedAttempt() throws IOException {
        fuzz.programs(SIZE == 1 ? 20 : 60 * SIZE);
        assertNothingWrong();
    }

    @Test
    void pastFindings_areWovenOrRejected() throws IOException, URISyntaxException {
        fuzz.samples(kept());
        assertNothingWrong();
    }

    private void assertNothingWrong() {
        System.out.println("seed " + SEED + ": " + fuzz.counts());
        assertThat(fuzz.complaints()).as("with -Dreknit.fuzz.seed=" + SEED).isEmpty();
    }

    private static List<Sample> kept() throws IOException, URISyntaxException {
        List<Sample> kept = new ArrayList<>();
        try (Stream<Path> files =
                Files.list(Path.of(FuzzTest.class.getResource("/fuzz").toURI()))) {
            for (Path each : files.sorted().toList()) {
                try (InputStream in = Files.newInputStream(each)) {
                    kept.add(new Sample(each.getFileName().toString(), in.readAllBytes()));
                }
            }
        }
        assertThat(kept).hasSizeGreaterThan(5);
        return kept;
    }
}
