package dev.reknit.runtime.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.scope.Keys;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Leases that are file locks in a folder exclude the processes of one machine from each other, and their tokens keep
 * rising. {@code take} answers with the token 0 if the lease is not free.
 */
class FolderLeaseStoreTest {
    /** Acquires a lease in a separate process, prints the outcome, and holds the lease until its input ends. */
    static final class Holder {
        private Holder() {}

        public static void main(String[] arguments) throws IOException {
            System.out.println(
                    new FolderLeaseStore(Path.of(arguments[0])).take("a/b").token());
            int unused = System.in.read();
        }
    }

    private static Process start(Path folder) throws IOException {
        return ChildJvm.java()
                .main(Holder.class, folder)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static long token(Process process) throws IOException {
        return Long.parseLong(process.inputReader().readLine());
    }

    @Test
    void idleNames_areDeleted_andTheirTokensKeepRising(@TempDir Path folder) throws IOException {
        try (FolderLeaseStore store = new FolderLeaseStore(folder)) {
            for (int i = 0; i < 70; i++) {
                store.release("lock order" + i, store.take("lock order" + i).token());
            }
            long ahead =
                    store.take("lock a[key=1]", 2 * System.currentTimeMillis()).token();
            store.release("lock a[key=1]", ahead);
            long held = store.take("lock held").token();
            long job = store.take("lock job").token();
            store.renew("lock job", job, Duration.ofHours(1));
            store.release("lock job", job);
            try (InputStream openedBefore = Files.newInputStream(folder.resolve("lock+order0.lock"))) {
                store.deleteIdle(System.currentTimeMillis() + 60_000);
                assertThat(new String(openedBefore.readAllBytes(), StandardCharsets.UTF_8))
                        .startsWith("deleted");
            }
            assertThat(folder.toFile().list()).containsOnly("floor", "floor.lock", "lock+held.lock", "lock+job.lock");
            assertThat(store.take("lock job").token()).isZero();
            assertThat(store.take("lock a[key=1]").token()).isGreaterThan(ahead);
            store.release("lock a[key=1]", 0);
            store.release("lock held", held);
        }
    }

    @Test
    void keys_shareAFileOnlyIfEqual_alsoWhereCaseIsIgnored(@TempDir Path folder) {
        try (FolderLeaseStore store = new FolderLeaseStore(folder)) {
            List<String> names = Stream.of(
                            "Ann",
                            "ann",
                            "*",
                            "/".repeat(60) + "Aa",
                            "/".repeat(60) + "BB",
                            URI.create("http://a.example/%2F"),
                            URI.create("file:/a"))
                    .map(FolderLeaseStoreTest::lockOf)
                    .toList();
            names.forEach(each -> assertThat(store.take(each).token()).as(each).isPositive());
            assertThat(store.take(lockOf(URI.create("HTTP://A.example/%2f"))).token())
                    .isZero();
            assertThat(store.take(lockOf(URI.create("file:///a"))).token()).isZero();
            assertThat(folder.toFile().list())
                    .usingElementComparator(String.CASE_INSENSITIVE_ORDER)
                    .doesNotHaveDuplicates()
                    .noneMatch(each -> each.contains("*"));
            names.forEach(each -> store.release(each, 0));
        }
    }

    private static String lockOf(Object key) {
        return "lock a[key=" + Keys.text(key) + "]";
    }

    @Test
    @Tag("integration")
    void fileDeletedBetweenOpeningAndLocking_isNoLock(@TempDir Path folder) throws Exception {
        Path path = Files.writeString(folder.resolve("a%2Fb.lock"), "deleted 1\n");
        try (LockFile late = LockFile.open(path)) {
            Files.delete(path);
            Process other = start(folder);
            assertThat(token(other)).isPositive();
            assertThat(late.tryLock()).isFalse();
            other.destroyForcibly().waitFor();
            Files.writeString(path, "deleted 2\n");
            assertThat(late.tryLock()).as("after a crash during the deletion").isTrue();
        }
    }

    @Test
    @Tag("integration")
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
