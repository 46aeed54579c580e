package dev.reknit.maven;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Retry;
import dev.reknit.runtime.internal.NativeImage;
import dev.reknit.weaver.project.ImageMetadata;
import dev.reknit.weaver.project.WeaveFailedException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The parameter {@code nativeImage} in incremental builds. */
class ImageMetadataPassTest {
    @TempDir
    Path folder;

    static final class Guarded {
        @Retry
        void run() {}
    }

    static final class Added {}

    @ParameterizedTest
    @ValueSource(strings = {"classes", "woven"})
    void metadata_followsTheClassesAndTheParameter(String output) throws Exception {
        TestBuild build = new TestBuild(folder);
        build.output = folder.resolve(output);
        for (Class<?> each : new Class<?>[] {Guarded.class, Added.class}) {
            build.compile(each.getName());
            build.run();
            build.pass().updateImageMetadata(true);

            assertThat(build.output.resolve(NativeImage.INDEX)).content().contains(each.getName());
        }

        build.pass().updateImageMetadata(false);

        assertThat(ImageMetadata.FILES).noneMatch(each -> Files.exists(build.output.resolve(each)));
    }

    @Test
    void unknownFurtherClass_failsTheBuild() throws Exception {
        TestBuild build = new TestBuild(folder);
        build.compile(Guarded.class.getName());
        Files.writeString(build.classes.resolve("reknit.classes"), "java.time.Month # known\n\ncom.acme.Typo\n");

        assertThatThrownBy(() -> build.pass().updateImageMetadata(true))
                .isInstanceOf(WeaveFailedException.class)
                .hasMessageContaining("reknit.classes: the class com.acme.Typo");
    }
}
