package dev.reknit.jdbc.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SqlTextsTest {
    @Test
    void equalStatements_areJoinedOnce() {
        List<String> statements = new ArrayList<>(List.of("select 1", "select 2"));
        String first = SqlTexts.joined(statements);
        statements.set(1, "select 3");

        assertThat(SqlTexts.joined(statements)).isEqualTo("select 1; select 3");
        assertThat(first).isEqualTo("select 1; select 2");
        assertThat(SqlTexts.joined(List.of("select 1", "select 2"))).isSameAs(first);
    }

    @Test
    void manyKeys_displaceEarlierStatements() {
        SqlTexts<Integer> texts = new SqlTexts<>(each -> "select " + each);
        String first = texts.get(0);
        for (int i = 1; i < 1_000; i++) {
            assertThat(texts.get(i)).isEqualTo("select " + i);
        }

        assertThat(texts.get(0)).isEqualTo(first).isNotSameAs(first);
    }
}
