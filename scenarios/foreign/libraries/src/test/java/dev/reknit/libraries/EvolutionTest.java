package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Two releases take turns on one store. Each lacks classes, fields and constants of the other. */
@Tag("integration")
class EvolutionTest {
    @TempDir
    Path folder;

    static List<Program.Way> ways() {
        return Boolean.getBoolean("reknit.slow") ? List.of(Program.Way.values()) : List.of(Program.Way.BUILD);
    }

    @ParameterizedTest
    @MethodSource("ways")
    void upgradeRollbackAndUpgrade_loseNothing(Program.Way way) throws Exception {
        Program first = new Program(way, folder, "release1");
        Program second = new Program(way, folder, "release2");
        assertThat(first.problems()).isEmpty();
        assertThat(second.problems()).isEmpty();

        Files.writeString(
                folder.resolve("reknit.properties"),
                Stream.of(
                                "Book.coupon",
                                "Book.tags",
                                "Book.deposit",
                                "Book.lendable",
                                "Shop.reviews",
                                "Shop.former",
                                "Shop.byLength",
                                "Shop.byOwner",
                                "Shop.byTier",
                                "Shop.coupon",
                                "Shop.inherited",
                                "Shop.note",
                                "Shop.sorted",
                                "Shop.spare",
                                "Shop.tiers",
                                "Shop.uses",
                                "Shop.wrapper")
                        .map(each -> "com.acme." + each)
                        .collect(Collectors.joining(", ", "reknit.store.default.acceptLoss = ", "\n")));

        List<String> created = first.run("Shop", "create");
        String ids = created.get(0);
        String coupons = created.get(1);
        assertThat(coupons).isEqualTo("A [B] [C, D] {E=1, G=3} {GOLD=F} [GOLD] H [I] J K [L] M");

        assertThat(second.run("Shop", "extend"))
                .containsExactly(ids, "fee 2", "[book [new] 14 true, pen [] 14 true] 1 ARCHIVED");
        assertThat(first.run("Shop", "sell")).containsExactly(ids, coupons, "fee 1", "[book, pen, ink]");
        assertThat(second.run("Shop", "show"))
                .containsExactly(ids, "fee 2", "[book [new] 14 true, pen [] 14 true, ink [] 14 true] 1 ARCHIVED");
    }
}
