package dev.reknit.runtime.durable.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Time and memory grow about linearly with the size of the state. */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
@Tag("integration")
class LargeObjectTest {
    private static final int MILLION = 1_000_000;

    /** The limit of the factor by which ten times the entries may raise time and memory. */
    private static final double MOST = 13;

    @TempDir
    Path folder;

    /** The resources that a process had used at the end of a phase. */
    private record Used(long millis, long megabytes) {}

    @Test
    void tenMillionEntries_areSavedAndRecoveredAtLinearCost() throws Exception {
        for (boolean there : new boolean[] {false, true}) {
            Map<String, Used> few = run(MILLION, there);
            Map<String, Used> many = run(10 * MILLION, there);
            System.out.println(few + "\n" + many);
            few.forEach((what, used) -> {
                assertThat(many.get(what).millis()).as("time until " + what).isLessThan((long) (used.millis() * MOST));
                assertThat(many.get(what).megabytes()).as("memory when " + what).isLessThan((long)
                        (used.megabytes() * MOST));
            });
        }
    }

    private Map<String, Used> run(int entries, boolean there) throws IOException, InterruptedException {
        Process process = ChildJvm.java()
                .shortLived(false)
                .options("-Xmx6g", "-Dreknit.store.default.folder=" + folder.resolve("store " + entries))
                .main(LargeUser.class, entries, there)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        Map<String, Used> told = new LinkedHashMap<>();
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                String[] words = line.split(" ");
                if (words.length == 3) {
                    told.put(words[0], new Used(Long.parseLong(words[1]), Long.parseLong(words[2])));
                }
            }
        }
        assertThat(process.waitFor()).as("end of the process for " + entries).isZero();
        return told;
    }
}
