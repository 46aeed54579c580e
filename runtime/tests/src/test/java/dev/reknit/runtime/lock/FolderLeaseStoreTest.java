package dev.reknit.runtime.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Leases of one machine. */
class FolderLeaseStoreTest {
    /** Takes a lease in a process of its own, says what became of that, and keeps it until its input ends. */
    static final class Holder {
        private Holder() {}

        public static void main(String[] arguments) throws IOException {
            System.out.println(
                    new FolderLeaseStore(Path.of(arguments[0])).take("a/b").token());
            int unused = System.in.read();
        }
    }

    private static Process start(Path folder) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Holder.class.getName(),
                        folder.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static long token(Process process) throws IOException {
        return Long.parseLong(process.inputReader().readLine());
    }

    @Test
    void leaseOfAProcess_endsWithIt(@TempDir Path folder) throws Exception {
        FolderLeaseStore here = new FolderLeaseStore(folder);
        Process process = start(folder);
        long first = token(process);
        assertThat(first).isPositive();
        assertThat(here.take("a/b")).isEqualTo(new LeaseStore.Answer(0, "process " + process.pid()));
        assertThat(here.take("other").token()).isPositive();
        assertThat(FolderLeaseStore.holders(folder))
                .isEqualTo(Map.of("a/b", new LeaseStore.Answer(first, "process " + process.pid())));
        process.destroyForcibly().waitFor();
        assertThat(FolderLeaseStore.holders(folder)).isEmpty();
        long second = here.take("a/b").token();
        assertThat(second).isGreaterThan(first);
        assertThat(new FolderLeaseStore(folder).take("a/b").token()).isZero();
        Process next = start(folder);
        assertThat(token(next)).isZero();
        next.destroyForcibly().waitFor();
        here.release("a/b", second);
        assertThat(here.take("a/b", 2 * second).token()).isEqualTo(2 * second + 1);
        here.release("a/b", 2 * second + 1);
        here.release("other", 0);
        assertThat(FolderLeaseStore.holders(folder)).isEmpty();
    }
}
