package dev.reknit.libraries.image;

import static dev.reknit.libraries.image.ImageProject.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.image.ImageProject.Output;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How an image treats the classes of another jar, with and without metadata. */
abstract class MissingMetadataCases {
    private static final String UNCHANGED = "tally 0, tally 0 twice 0, 85, 5, 0, {}, 1]";
    private static final String REMEDY = "org.strange.Strangers$Counter to the resource reknit.classes";

    @TempDir
    Path folder;

    /** Returns the command that runs the application. */
    abstract List<String> image();

    @Test
    void registeredClasses_areRolledBack() throws Exception {
        Output output = run(image(), folder, "rollback registered");

        assertThat(output.out()).as(output.err()).isEqualTo("[ArithmeticException, " + UNCHANGED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rollback unregistered", "rollback element"})
    void unregisteredClass_isRejectedBeforeItChanges(String arguments) throws Exception {
        Output output = run(image(), folder, arguments);

        assertThat(output.out()).as(output.err()).isEqualTo("[StateCaptureException, " + UNCHANGED);
        assertThat(output.err()).contains(REMEDY);
    }

    @Test
    void unregisteredClass_isNotAcknowledged() throws Exception {
        for (int start = 0; start < 2; start++) {
            Output output = run(image(), folder, "store unregistered");

            assertThat(output.out()).as(output.err()).matches("\\[true, \\w+Exception, true]");
            assertThat(output.err()).contains(REMEDY);
        }
    }

    @Test
    void writesThroughUnregisteredServices_areRolledBackAndSaved() throws Exception {
        assertThat(run(image(), folder, "halt keptByObject").out()).isEqualTo("[1, 0, 0]");
        assertThat(run(image(), folder, "halt keptByLambda").out()).isEqualTo("[1, 1, 0]");
        assertThat(run(image(), folder, "halt returnedByLambda").out()).isEqualTo("[1, 1, 1]");
        assertThat(run(image(), folder, "halt keptByObject").out()).isEqualTo("[2, 1, 1]");
    }
}
