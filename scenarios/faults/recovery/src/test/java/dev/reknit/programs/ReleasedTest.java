package dev.reknit.programs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.programs.ReleasedStore.Form;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The stores that the first release has written open with this build. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ReleasedTest {
    @ParameterizedTest
    @EnumSource
    void storeOfTheRelease_opensCompletely(Form form) throws Exception {
        Classes classes = Version.OF_THIS_BUILD.woven();
        Path folder = Path.of(Objects.requireNonNull(ReleasedTest.class.getResource(
                        "/released/" + form.name().toLowerCase(Locale.ROOT)))
                .toURI());
        List<String> states = Files.readAllLines(folder.resolve(ReleasedStore.STATES), StandardCharsets.UTF_8);
        SimulatedDisk disk = ReleasedStore.disk(folder);
        // The last state is that of the renamed class.
        List<Integer> objects = IntStream.range(0, states.size() - 1).boxed().toList();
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
}
