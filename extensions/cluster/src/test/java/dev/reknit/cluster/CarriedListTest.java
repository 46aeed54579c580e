package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.launcher.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The exception of a replicated call keeps its list. That of a nested call loses it, as in earlier releases. */
@Tag("integration")
@Timeout(600)
class CarriedListTest {
    @TempDir
    Path folder;

    @SuppressWarnings("unchecked")
    private static UnaryOperator<String> roster(TestMember member) throws Exception {
        return member.make(UnaryOperator.class, "Roster$Client", "one");
    }

    public static void main(String[] arguments) throws Exception {
        TestMember member = MemberProcess.member(arguments);
        UnaryOperator<String> roster = roster(member);
        MemberProcess.serve(words -> switch (words[0]) {
            case "ready" -> member.cluster().isReady();
            case "differences" ->
                member.events(ClusterCode.CLUSTER_OUTCOME_DIFFERS) + ""
                        + member.events(ClusterCode.CLUSTER_OBJECT_DIVERGED);
            case "stop" -> {
                member.close();
                yield "stopped";
            }
            default -> roster.apply(words[0]);
        });
    }

    @Test
    void callerOnEachMember_getsTheList() throws Exception {
        try (TestCluster cluster = new TestCluster(folder, TestMember.members("a", "b", "c"), each -> {}).startAll()) {
            List<UnaryOperator<String>> rosters = new ArrayList<>();
            for (String each : TestCluster.NAMES) {
                rosters.add(roster(cluster.member(each)));
            }
            assertThat(rosters).map(each -> each.apply("x")).containsOnly("[too short]");
            assertThat(rosters).map(each -> each.apply("nested")).containsExactly("1", "2", "3");
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void rollingUpdateFromM9_hasNoDifferingOutcome() throws Exception {
        Process build = new ProcessBuilder("../../.ci/build-release", "13bb2372")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String checkout = build.inputReader().lines().reduce("", (earlier, last) -> last);
        assumeTrue(build.waitFor() == 0);
        String released = Stream.of("policies", "state", "store", "durable", "../weaver", "../extensions/cluster")
                .map(each -> checkout + "/runtime/" + each + "/target/*" + File.pathSeparator)
                .collect(Collectors.joining());
        String addresses = TestMember.members("a", "b", "c");
        List<MemberProcess> members = new ArrayList<>();
        try {
            for (String each : TestCluster.NAMES) {
                members.add(start(released, each, addresses));
            }
            callAll(members, 0);
            for (int i = 0; i < 3; i++) {
                members.get(i).stop();
                members.get(i).close();
                members.set(i, start("", TestCluster.NAMES.get(i), addresses));
                callAll(members, i + 1);
            }
        } finally {
            members.forEach(MemberProcess::close);
        }
    }

    private MemberProcess start(String firstOnClassPath, String name, String addresses) throws IOException {
        ChildJvm jvm = ChildJvm.java()
                .options("-XX:TieredStopAtLevel=1")
                .classPath(firstOnClassPath + System.getProperty("java.class.path"));
        return new MemberProcess(
                jvm, List.of(), CarriedListTest.class, name, addresses, Files.createDirectories(folder.resolve(name)));
    }

    /** Calls concurrently, so that failed calls share entries with others. */
    private static void callAll(List<MemberProcess> members, int updated) throws Exception {
        for (MemberProcess each : members) {
            each.awaitReady();
        }
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            MemberProcess member = members.get(i % 3);
            String errors = i % 3 < updated ? "[too short]" : "[]";
            calls.add(Waiting.beside(() -> {
                member.ask("valid");
                assertThat(member.ask("x")).isEqualTo(errors);
                member.ask("nested");
            }));
        }
        calls.forEach(CompletableFuture::join);
        assertThat(members).map(each -> each.ask("count")).containsOnly(Integer.toString(60 * (updated + 1)));
        assertThat(members).map(each -> each.ask("differences")).containsOnly("[][]");
    }
}
