package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.Program.Way;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recovery gives a library object tracked tables, whose values the library changes without barriers. */
@Tag("integration")
class RecoveredTablesTest {
    @Test
    void valuesBehindUnwovenKeys_areRolledBack(@TempDir Path folder) throws Exception {
        DeclaringProgram program =
                new DeclaringProgram(Way.BUILD, folder).library("""
                public class Counters {
                    static class Key {
                        int id;
                        public boolean equals(Object other) { return other instanceof Key that && id == that.id; }
                        public int hashCode() { return id; }
                    }
                    static class Count { int value; }
                    private final Map<Key, Count> counts = new HashMap<>();
                    public void add() { counts.putIfAbsent(new Key(), new Count()); }
                    public void change(int way) {
                        switch (way) {
                            case 0 -> counts.get(new Key()).value++;
                            case 1 -> counts.values().forEach(each -> each.value++);
                            case 2 -> counts.keySet().iterator().next().id++;
                            case 3 -> counts.remove(new Key()).value++;
                            default -> counts.computeIfPresent(new Key(), (key, count) -> { count.value++; return count; });
                        }
                    }
                    public int get() { return counts.get(new Key()).value; }
                }""").build("""
                @Checkpointed public class Facade {
                    final org.parts.Counters counters = new org.parts.Counters();
                    @Journaled void add() { counters.add(); }
                    @Journaled void fail(int way) { counters.change(way); throw new ArithmeticException(); }
                    public static void main(String[] arguments) {
                        Facade facade = new Facade();
                        facade.add();
                        for (int way = 0; way < 5; way++) {
                            try { facade.fail(way); } catch (ArithmeticException expected) { }
                            System.out.print(facade.counters.get());
                        }
                        Runtime.getRuntime().halt(0);
                    }
                }""", List.of());

        assertThat(program.run(false)).isEqualTo("00000");
        assertThat(program.run(false)).isEqualTo("00000");
    }
}
