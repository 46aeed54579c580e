package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Kills an {@link ImportNode} with a small heap three times during its map, and once after it. */
@Timeout(900)
public abstract class MapKillSuite {
    private static final int ITEMS = StoreFixture.SLOW ? 100_000 : 4_000;

    private final BitSet loaded = new BitSet();
    private final List<String> otherLines = new ArrayList<>();
    private int attempts;
    private Process process;
    private BufferedReader output;

    /** Returns the system properties that select the store. */
    protected abstract List<String> options();

    /** Lets the lease of a killed process expire. */
    protected void outliveLease() {}

    @AfterEach
    protected final void kill() throws InterruptedException {
        process.toHandle().destroyForcibly();
        process.waitFor();
    }

    @Test
    public void eachItemIsStoredOnce_andOnlyTheRunningOnesAreRepeated() throws Exception {
        for (int quarter = 1; quarter <= 3; quarter++) {
            int reached = ITEMS * quarter / 4;
            launch();
            readUntil(_ -> loaded.length() > reached);
            kill();
            output.lines().forEach(this::count);
            outliveLease();
        }
        launch();
        readUntil("> mapped all"::equals);
        kill();
        outliveLease();
        launch();
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();

        assertThat(readUntil(each -> each.startsWith("> sum"))).isEqualTo("> sum " + (ITEMS - 1L) * ITEMS / 2);
        assertThat(readUntil(each -> each.startsWith("> stored"))).isEqualTo("> stored " + ITEMS + " of " + ITEMS);
        assertThat(loaded.cardinality()).isEqualTo(ITEMS);
        assertThat(attempts).isLessThanOrEqualTo(ITEMS + 3 * ImportNode.CONCURRENCY);
    }

    private void launch() throws IOException {
        process = ChildJvm.java()
                .shortLived(false)
                .options("-Xmx64m", "-XX:+ExitOnOutOfMemoryError")
                .options(options().toArray(String[]::new))
                .main(ImportNode.class, ITEMS)
                .redirectErrorStream(true)
                .start();
        output = process.inputReader();
    }

    private String readUntil(Predicate<String> isLast) throws IOException {
        while (true) {
            String line = output.readLine();
            assertThat(line).as("%s", otherLines).isNotNull().doesNotContain("WORKFLOW_BLOCKED");
            count(line);
            if (isLast.test(line)) {
                return line;
            }
        }
    }

    private void count(String line) {
        if (line.startsWith("> item ")) {
            attempts++;
            loaded.set(Integer.parseInt(line.substring("> item ".length())));
        } else {
            otherLines.add(line);
        }
    }
}
