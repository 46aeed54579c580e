package dev.reknit.libraries.threads;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.libraries.threads.Application.Setup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * On one thread, {@linkplain RandomClass random classes} print what they print with 0.1.0-M8, including the writes that
 * it does not undo. The exceptions are seed 134, where that release doubles an element of a synchronized list, the
 * classes with a meter, which that release rolls back, and those that pass a copied part as an argument, which it does
 * not restore.
 *
 * <p>The resources hold a checksum of that output for each seed. After a change to the generator, run this test on that
 * release, and take {@code checksums.txt} from the directory of each setup. The property
 * {@code reknit.classes} selects seeds by a regular expression.
 */
@Tag("integration")
class SingleThreadTest {
    private static final List<Integer> seeds = new ArrayList<>();

    private static Application application;

    @BeforeAll
    static void build(@TempDir Path folder) throws IOException {
        String filter = System.getProperty("reknit.classes", "");
        int count = 160; // The checksums were recorded with all classes in one program.
        application = new Application(folder, "library");
        StringBuilder runs = new StringBuilder();
        for (int seed = 0; seed < count; seed++) {
            if (filter.isEmpty() || String.valueOf(seed).matches(filter)) {
                seeds.add(seed);
                new RandomClass(seed).addTo(application);
                runs.append("Random").append(seed).append(".run();\n");
            }
        }
        application.add("com.acme", "Main", "class Main { public static void main(String[] args) {\n" + runs + "} }");
        application.build();
    }

    @ParameterizedTest
    @EnumSource(names = {"PLUGIN", "AGENT"})
    @SlowExcept(1)
    void randomClasses_printTheRecordedResults(Setup setup) throws Exception {
        Map<String, CRC32> sums = new LinkedHashMap<>();
        for (String line : application.run(setup, "com.acme.Main", "run")) {
            sums.computeIfAbsent(line.substring(0, line.indexOf(' ')), any -> new CRC32())
                    .update(line.getBytes(UTF_8));
        }
        List<String> checksums = new ArrayList<>();
        sums.forEach((name, sum) -> checksums.add(name + " " + Long.toHexString(sum.getValue())));
        Files.write(application.directory(setup).resolve("checksums.txt"), checksums);

        assertThat(checksums).isNotEmpty().hasSameSizeAs(seeds);
        checksums.removeAll(Files.readAllLines(Application.RESOURCES.resolve("checksums-" + setup + ".txt")));
        assertThat(checksums).as("classes whose output differs").isEmpty();
    }
}
