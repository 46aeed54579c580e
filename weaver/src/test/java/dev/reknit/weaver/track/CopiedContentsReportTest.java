package dev.reknit.weaver.track;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.report.StateField;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The report does not call a field tracked if its class shows that the contents are copied whole. */
class CopiedContentsReportTest {
    private static final String SHOP = """
            package a;
            import java.math.BigDecimal;
            import java.util.*;
            import java.util.concurrent.*;
            import java.util.stream.*;
            public class Shop {
                static class Id { private int id; public int hashCode() { return id; } }
                static class Open { public int id; public int hashCode() { return id; } }
                static class Plain { private int id; }
                record Money(BigDecimal amount) {}
                record Route(List<String> stops) {}

                private final Map<Id, Money> byId = new LinkedHashMap<>();
                private final Map<Money, Date> byValue = new HashMap<>();
                private final Map<Plain, Date> byIdentity = new HashMap<>();
                private final Map<Date, Id> concurrent = new ConcurrentHashMap<>();
                private final List<Id> guarded = Collections.synchronizedList(new ArrayList<>());
                private final List<Integer> supplied = Stream.of(1).collect(Collectors.toCollection(ArrayList::new));

                private final Object book = new Book();
                private final Map<String, Id> skipList = new ConcurrentSkipListMap<>();
                private final List<Integer> collected = Stream.of(1).collect(Collectors.toList());
                private final Set<Date> dates = new HashSet<>();
                private final Set<Open> open = new HashSet<>();
                private final Set<Route> routes = new HashSet<>();
                private final Map<Id, Date> datesById = new HashMap<>();
                private List<String> replaced = new ArrayList<>();

                @dev.reknit.Checkpointed void replace() { replaced = Arrays.asList("a"); }
            }
            """;

    @Test
    void untrackedContentsAndKeys_areReportedAsCopied_alsoByASecondBuild() {
        Build build = Build.of(SHOP, "package a; public class Book { private int size; }")
                .without("a/Book")
                .weave();
        List<StateField> first = build.report("a/Shop").state();

        assertThat(Near.tracked(build, "a/Shop"))
                .containsExactlyInAnyOrder("byId", "byValue", "byIdentity", "concurrent", "guarded", "supplied");
        assertThat(first)
                .filteredOn(each -> each.handling() == StateField.Handling.COPIED)
                .hasSize(8);
        assertThat(build.weave().report("a/Shop").state()).isEqualTo(first);
    }
}
