package dev.reknit.jdbc.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.jdbc.LastRelease;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.workflow.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In a rolling update, a process of an older release leaves the runs with newer records to one of this build. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
@Tag("integration")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class NewerRecordsTest {
    private static final Path SOURCE = Path.of("src/test/java/dev/reknit/jdbc/workflow/DiscountNode.java");
    private static final List<String> KINDS =
            List.of("tenant", "plain", "changed", "thrown", "begun", "replied", "mapped");

    @AutoClose
    private final PostgresDatabase database = new PostgresDatabase();

    private final VirtualTimeSchema schema = new VirtualTimeSchema(database);
    private final List<NodeProcess> nodes = new ArrayList<>();

    NewerRecordsTest() throws Exception {}

    @AfterEach
    void killAll() throws InterruptedException {
        for (NodeProcess each : nodes) {
            each.kill();
        }
    }

    /** The releases are 0.1.0-M11 and 0.1.0-M12. */
    @ParameterizedTest
    @CsvSource({"9d9269ae, 1", "f59a90e7, 5"})
    void olderRelease_replaysNoRecordThatItDoesNotUnderstand(String commit, int understood, @TempDir Path folder)
            throws Exception {
        List<String> charges =
                List.of("plain 100", "changed 80", "thrown 79", "begun 100", "replied 100", "mapped 100", "tenant 100");
        String released = LastRelease.withWoven(LastRelease.classPath(commit), SOURCE, folder);
        String current = LastRelease.withWoven(System.getProperty("java.class.path"), SOURCE, folder);

        NodeProcess first = launch(current);
        KINDS.forEach(each -> first.send("start " + each));
        first.await("effect ", 5);
        awaitRuns(KINDS.size(), "state = 'WAITING' and owner = '' and due > created + 86400000");
        assertThat(stop(first)).containsExactlyInAnyOrder("discount", "discount", "reserve", "reserve", "reserve");

        NodeProcess old = launch(released);
        KINDS.forEach(each -> old.send("approve " + each));
        awaitRuns(KINDS.size(), "state in ('DONE', 'BLOCKED') or reason like '%handed over%' or version < 0");
        assertThat(stop(old)).containsExactlyInAnyOrderElementsOf(charges.subList(0, understood));

        NodeProcess last = launch(current);
        awaitRuns(KINDS.size(), "state = 'DONE'");
        assertThat(stop(last)).containsExactlyInAnyOrderElementsOf(charges.subList(understood, charges.size()));
    }

    private NodeProcess launch(String classPath) throws IOException {
        Stream<String> options = Stream.of("type=jdbc", "url=" + schema.url, "name=shared", "shared=on", "lease=1h")
                .map(each -> "-Dreknit.store.default." + each);
        NodeProcess node = new NodeProcess(
                classPath,
                Stream.concat(options, Stream.of(DiscountNode.class.getName())).toList());
        nodes.add(node);
        return node;
    }

    /** Kills a process, lets its lease expire, and returns the effects of its steps. */
    private List<String> stop(NodeProcess node) throws InterruptedException {
        node.kill();
        schema.advance(Duration.ofHours(1));
        return node.await("effect ", 0);
    }

    private void awaitRuns(int count, String condition) {
        String query = "select count(*) from reknit_run where " + condition;
        nodes.get(nodes.size() - 1)
                .until(() -> Integer.valueOf(count).equals(schema.sql.queryForObject(query, Integer.class)));
    }
}
