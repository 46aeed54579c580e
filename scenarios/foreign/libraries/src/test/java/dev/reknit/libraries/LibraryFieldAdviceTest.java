package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.libraries.Program.Way;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The advice on a field of a library's class, which the user cannot change. */
@Tag("integration")
class LibraryFieldAdviceTest {
    private static final String MAIN = "com.acme.Shop";

    private static final String HEADERS =
            "final LinkedCaseInsensitiveMap<Integer> headers = new LinkedCaseInsensitiveMap<>();";

    private static final String SHOP = """
            package com.acme;
            import org.springframework.util.LinkedCaseInsensitiveMap;
            @Checkpointed
            public class Shop {
                %s
                int calls;

                @Journaled int add() { headers.put("a", 1); return ++calls; }

                public static void main(String[] arguments) {
                    try {
                        System.out.println(new Shop().add());
                    } catch (IllegalStateException rejected) {
                        System.out.println(rejected.getMessage());
                    }
                }
            }""";

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void error_namesTheFieldOfTheApplication_andItsRemediesWork(Way way) throws Exception {
        Project wrong = new Project(way, folder).module(SHOP.formatted(HEADERS));
        assertThat(String.join("\n", way == Way.BUILD ? wrong.problems() : wrong.runDespiteErrors(MAIN)))
                .contains("Shop.headers is a", "whose field targetMap", "keep its data in supported types")
                .contains("make Shop.headers @Ephemeral")
                .doesNotContain("eldest");

        Project ephemeral = new Project(way, folder).module(SHOP.formatted("@Ephemeral " + HEADERS));
        assertThat(ephemeral.run(MAIN)).containsExactly("1");
        Project supported = new Project(way, folder)
                .module(SHOP.formatted(
                        "final Map<String, Integer> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);"));
        assertThat(supported.run(MAIN)).containsExactly("2");
    }
}
