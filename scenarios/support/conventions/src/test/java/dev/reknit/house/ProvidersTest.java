package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.internal.Providers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A merged jar may lose the service files of the extensions, so the runtime must know their providers by name. */
class ProvidersTest {
    @Test
    void providersOfExtensions_areKnownWithoutServiceFiles() throws IOException {
        List<Path> files = serviceFiles();

        assertThat(files).isNotEmpty();
        for (Path each : files) {
            String service = each.getFileName().toString().replaceFirst(".*\\.", "");
            assertThat(Providers.bundled(service))
                    .as("Providers.bundled for %s", each)
                    .containsAll(Files.readAllLines(each));
        }
    }

    private static List<Path> serviceFiles() throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path extension : list(House.root().resolve("extensions"))) {
            found.addAll(list(extension.resolve("src/main/resources/META-INF/services")));
        }
        found.removeIf(each -> !each.getFileName().toString().startsWith("dev.reknit."));
        return found;
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> entries = Files.isDirectory(folder) ? Files.list(folder) : Stream.empty()) {
            return entries.toList();
        }
    }
}
