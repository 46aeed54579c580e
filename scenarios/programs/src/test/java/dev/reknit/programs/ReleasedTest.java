package dev.reknit.programs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.programs.ReleasedStore.Form;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The classes that the first release has woven, and the stores that it has written, work with this build. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ReleasedTest {
    private static final int PROGRAMS = Boolean.getBoolean("reknit.slow") ? 2_000 : 15;

    @ParameterizedTest
    @EnumSource
    void storeOfTheRelease_opensCompletelyWithClassesOfThisBuild(Form form) throws Exception {
        open(Version.OF_THIS_BUILD.woven(), form);
    }

    @ParameterizedTest
    @EnumSource
    void storeOfTheRelease_opensCompletelyWithItsOwnClasses(Form form) throws Exception {
        open(Version.released().woven(), form);
    }

    private static void open(Classes classes, Form form) throws Exception {
        Path folder = Path.of(Objects.requireNonNull(ReleasedTest.class.getResource(
                        "/released/" + form.name().toLowerCase(Locale.ROOT)))
                .toURI());
        List<String> states = Files.readAllLines(folder.resolve(ReleasedStore.STATES), StandardCharsets.UTF_8);
        SimulatedDisk disk = ReleasedStore.disk(folder);
        List<Integer> objects = ReleasedStore.everydays(Version.released().plain());
        Map<Integer, String> found = open(classes.everyday(), objects, disk, form);
        for (int each : objects) {
            assertThat(found.get(each)).isEqualTo(states.get(each));
        }
        assertThat(open((Program) classes.make("everyday.Moves"), List.of(1), disk, form))
                .containsValue(states.get(objects.size()));
    }

    private static Map<Integer, String> open(Program program, List<Integer> objects, SimulatedDisk disk, Form form) {
        Run run = new Run(program, disk, form.settings);
        try (run) {
            Map<Integer, String> found = run.start(objects);
            run.end();
            return found;
        }
    }

    /**
     * These classes have no dirty flags, so changes outside of calls and elements as arguments behave as in that
     * release.
     */
    @Test
    void classesWovenByTheRelease_passRandomPrograms() throws InterruptedException {
        Program program = Version.released().plain().everyday();
        Trials.run(Version.released(), PROGRAMS, plan -> plan.with(program, ReleasedStore::isInItsLog));
    }

    @Test
    void policiesWovenByTheRelease_behaveLikeThoseOfThisBuild() throws URISyntaxException {
        assertThat(policies(Version.released().woven()))
                .isEqualTo(policies(Version.OF_THIS_BUILD.woven()))
                .containsExactly(
                        "retry 3 ",
                        "stage 5 ",
                        "fallback other than x ",
                        "breaker Refused Refused CircuitBreakerOpenException ",
                        "rate limit 1 RateLimitException ",
                        "timeout TimeoutException ",
                        "bulkhead 1 ",
                        "hedge 3 ",
                        "redundant 2 ",
                        "checkpoint Refused []");
    }

    @SuppressWarnings("unchecked")
    private static List<String> policies(Classes classes) {
        return ((Supplier<List<String>>) classes.make("everyday.Calls")).get();
    }
}
