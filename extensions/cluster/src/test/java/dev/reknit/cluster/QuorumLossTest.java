package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.NoQuorumException;
import dev.reknit.cli.Reknit;
import dev.reknit.cluster.internal.raft.LogFiles;
import dev.reknit.runtime.durable.Checkpoints;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code reknit recover} on the folder of a member that crashed with calls after its last snapshot. */
@Timeout(300)
@Tag("integration")
class QuorumLossTest {
    private static final String MEMBERS = TestMember.members("a", "b");

    @TempDir
    private static Path old;

    @TempDir
    private Path folder;

    /** With two members, each has every acknowledged call. */
    @BeforeAll
    static void crash() throws Exception {
        try (TestCluster cluster = cluster(old, MEMBERS)) {
            cluster.start("b");
            Stock stock = cluster.start("a");
            stock.put("bolt", 1);
            stock.keep(List.of(), new byte[20_000]); // The log would have a small state after each call.
            Checkpoints.checkpoint(stock);
            stock.put("bolt", 2);
            assertThatThrownBy(() -> stock.take("bolt", 9)).isInstanceOf(IllegalStateException.class);
            cluster.member("b").make(Stock.class, "Inventory", "two").put("nut", 5);
            stock.put("last-call", 1);
            copy(old.resolve("a"), old.resolve("crashed"));
            assertThat(run(3, "recover", old.resolve("a"))).contains("is running");
        }
    }

    @Test
    void recoveredStore_runsAlone_andReplaysEachCallOnce() throws Exception {
        assertThat(run(0, "recover", old.resolve("crashed")))
                .contains("a of a, b", "May be lost", "Nothing was written");
        Path store = folder.resolve("store");
        run(0, "recover", old.resolve("crashed"), "--to", store);
        run(3, "recover", old.resolve("crashed"), "--to", store);
        run(0, "verify", store);
        assertThat(run(0, "show", store, "Inventory", "one")).contains("3 pending commands");

        assertBolts(store, 3, folder.resolve("crash"));
        assertBolts(store, 4, folder.resolve("unused"));
        assertBolts(folder.resolve("crash"), 4, folder.resolve("second crash"));
        assertBolts(folder.resolve("second crash"), 5, folder.resolve("unused too"));
        run(0, "verify", store);
        assertThat(run(0, "show", store, "Inventory", "two")).contains("nut");
    }

    /**
     * Opens a store without a cluster, and checks its bolts. Also adds one, and copies the store as a crash would leave
     * it.
     */
    private static void assertBolts(Path store, int expected, Path crashImage) throws Exception {
        try (TestMember alone = TestMember.alone(store)) {
            assertThat(alone.make(Stock.class, "Inventory", "one").put("bolt", 1))
                    .isEqualTo(expected + 1);
            assertThat(alone.make(Stock.class, "Inventory", "two").left("nut")).isEqualTo(5);
            copy(store, crashImage);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"zeroed sector", "cut off", "emptied before the next segment"})
    void damageThatLooksLikeTheEndOfTheLog_isReported(String kind) throws Exception {
        Path damaged = folder.resolve("damaged");
        copy(old.resolve("crashed"), damaged);
        Path segment = LogFiles.in(damaged).segments().lastEntry().getValue();
        byte[] bytes = Files.readAllBytes(segment);
        switch (kind) {
            case "zeroed sector" -> Arrays.fill(bytes, 0, 512, (byte) 0);
            case "cut off" ->
                bytes = Arrays.copyOf(bytes, new String(bytes, StandardCharsets.ISO_8859_1).indexOf("last-call"));
            default -> {
                Files.write(segment.resolveSibling("log_inprogress_1000"), Arrays.copyOf(bytes, 8));
                bytes = new byte[0];
            }
        }
        Files.write(segment, bytes);

        assertThat(run(1, "recover", damaged)).contains("Lost:");
    }

    @Test
    void memberWhoseSegmentHasLostItsHeader_keepsTheFileAndDoesNotVote() throws Exception {
        copy(old.resolve("crashed"), folder.resolve("a"));
        Path segment = LogFiles.in(folder).segments().lastEntry().getValue();
        byte[] bytes = Files.readAllBytes(segment);
        Arrays.fill(bytes, 0, 512, (byte) 0);
        Files.write(segment, bytes);

        try (TestMember member = new TestMember("a", MEMBERS, folder.resolve("a"))) {
            member.start();

            assertThat(segment).hasBinaryContent(bytes);
            assertThat(member.await(ClusterCode.CLUSTER_REBUILD_BLOCKED))
                    .contains(segment.getFileName().toString());
        }
    }

    @Test
    void damagedFiles_areReadAsFarAsPossible() throws Exception {
        Path damaged = folder.resolve("damaged");
        copy(old.resolve("crashed"), damaged);
        damage(damaged, "snapshot.", "bolt");
        run(0, "recover", damaged);
        damage(damaged, "log_", "last-call");

        assertThat(run(1, "recover", damaged, "--to", folder.resolve("store"))).contains("Lost:", "is damaged");
        assertBolts(folder.resolve("store"), 3, folder.resolve("unused"));
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void newCluster_hasTheData_andRejectsAFormerMemberUntilItsFolderIsEmpty() throws Exception {
        run(0, "recover", old.resolve("crashed"), "--to", folder.resolve("a"));
        copy(old.resolve("b"), folder.resolve("b"));
        try (TestCluster cluster = cluster(folder, MEMBERS.replaceAll("b=.*", TestMember.members("d")))) {
            cluster.start("a");
            assertThat(cluster.start("d").put("bolt", 1)).isEqualTo(4);

            Stock former = cluster.start("b", "members", MEMBERS, "timeout", "1s");
            cluster.member("b").await(ClusterCode.CLUSTER_MEMBER_FENCED);
            assertThatThrownBy(() -> former.put("bolt", 1))
                    .isInstanceOf(NoQuorumException.class)
                    .hasMessageContaining("replaced");
            cluster.end("b");
            run(0, "recover", folder.resolve("b"));

            FileUtils.deleteFully(folder.resolve("b"));
            Stock renewed = cluster.start("b", "members", MEMBERS);
            cluster.member("b").await(ClusterCode.CLUSTER_ADMISSION_REJECTED);
            cluster.member("a").cluster().add("b", MEMBERS.replaceAll(".*b=", ""));
            assertThat(renewed.left("bolt")).isEqualTo(4);
        }
    }

    private static TestCluster cluster(Path in, String members) {
        return new TestCluster(in, members, each -> each.set("electionTimeout", "2s"));
    }

    private static String run(int exitCode, Object... arguments) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        assertThat(Reknit.run(
                        out, out, Stream.of(arguments).map(String::valueOf).toArray(String[]::new)))
                .as(text.toString())
                .isEqualTo(exitCode);
        return text.toString();
    }

    private static void damage(Path in, String prefix, String text) throws IOException {
        for (Path each : files(in)) {
            if (each.getFileName().toString().startsWith(prefix)) {
                Files.writeString(
                        each,
                        Files.readString(each, StandardCharsets.ISO_8859_1).replace(text, "?".repeat(text.length())),
                        StandardCharsets.ISO_8859_1);
            }
        }
    }

    /** Starts over if a background task has changed the set of files meanwhile. */
    private static void copy(Path from, Path to) throws Exception {
        Waiting.until(() -> {
            FileUtils.deleteFully(to);
            try {
                List<Path> files = files(from);
                for (Path each : files) {
                    Files.copy(each, to.resolve(from.relativize(each)));
                }
                return files.equals(files(from));
            } catch (NoSuchFileException | UncheckedIOException changed) {
                return false;
            }
        });
    }

    private static List<Path> files(Path in) throws IOException {
        try (Stream<Path> all = Files.walk(in)) {
            return all.sorted().toList();
        }
    }
}
