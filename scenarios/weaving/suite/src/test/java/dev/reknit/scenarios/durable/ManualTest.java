package dev.reknit.scenarios.durable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.OwnWeaver;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every type that the manual allows in the state is recovered unchanged, also on another Java version. */
@BeforeLoading(BeforeLoading.DURABLE)
@OwnWeaver(OwnWeaver.DURABLE)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ManualTest {
    private static final Path PAGE = Path.of("../../../docs/reference/durable-state.md");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");

    @TempDir
    Path folder;

    @Test
    void everyTypeInTheManual_hasSamples() throws IOException {
        String page = Files.readString(PAGE);
        String table = page.substring(page.indexOf("| kind | types |"), page.indexOf("**Not possible:**"));
        List<String> names = new ArrayList<>();
        for (String row : table.split("\\n")) {
            Matcher code = CODE.matcher(row.substring(row.indexOf('|', 1)));
            while (!row.contains("third-party classes") && code.find()) {
                names.add(code.group(1));
            }
        }
        assertThat(names).hasSizeGreaterThan(80);
        assertThat(Samples.all().keySet()).containsAll(names);
    }

    @Test
    @Tag("integration")
    void allSamples_areRecoveredInAnotherProcess() throws IOException, InterruptedException {
        Path store = folder.resolve("store");
        assertThat(run(store, "write")).isEmpty();
        assertThat(run(store, "read")).hasSize(2).allMatch(each -> each.endsWith(" compared"));
    }

    private List<String> run(Path store, String what) throws IOException, InterruptedException {
        ChildJvm jvm = ChildJvm.java().options("-Dfile.encoding=UTF-8", "-Dreknit.store.default.folder=" + store);
        // Large collections test the encoding, which does not depend on the way of weaving.
        if (Boolean.getBoolean("reknit.slow")
                || System.getProperty("reknit.scenarios.way", "").endsWith("by-maven-plugin")) {
            jvm.options("-Dsamples.many=20000");
        }
        for (String each : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (each.startsWith("-javaagent:") && each.contains("reknit")) {
                jvm.options(each);
            }
        }
        Path output = Files.createTempFile(folder, "output", null);
        Process process = jvm.main(KeptSamples.class, what)
                .redirectOutput(output.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        int unused = process.waitFor();
        return Files.readAllLines(output, StandardCharsets.UTF_8).stream()
                .filter(each -> !each.startsWith("SLF4J"))
                .toList();
    }
}
