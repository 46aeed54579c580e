package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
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
}
