package dev.reknit.libraries.image;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.image.ImageProject.Output;
import dev.reknit.runtime.internal.NativeImage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the application on a JVM that has the system property of an image, so that only indexed classes are used. */
@Tag("integration")
class GeneratedMetadataTest extends MissingMetadataCases {
    private static List<String> command = List.of();
    private static Path classes = Path.of("");

    @BeforeAll
    static void build(@TempDir Path root) throws Exception {
        ImageProject project = new ImageProject(root);
        command = project.jvm("-Dorg.graalvm.nativeimage.imagecode=runtime");
        classes = project.classes;
    }

    @Override
    List<String> image() {
        return command;
    }

    @Test
    void poolsClientsAndSettings_areRegistered() {
        Path metadata = classes.resolve("META-INF/native-image/dev.reknit/application");

        assertThat(metadata.resolve("reachability-metadata.json"))
                .content()
                .contains("Sync$Mirror", "java.util.concurrent.Callable", "com.acme.Calls$Client");
        assertThat(metadata.resolve("reflect-config.json"))
                .content()
                .contains("java.util.zip.DataFormatException", "java.time.Month", "RegularImmutableList");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Sync", "Visits", "rollback registered"})
    void wovenClassWithoutMetadata_namesTheParameter(String arguments) throws Exception {
        Path index = classes.resolve(NativeImage.INDEX);
        Path moved = Files.move(index, folder.resolve("index"));
        try {
            Output output = ImageProject.run(command, folder, arguments);

            assertThat(output.err()).contains("set nativeImage to true");
        } finally {
            Files.move(moved, index);
        }
    }
}
