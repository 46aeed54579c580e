package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.libraries.Program.Way;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Projects whose state has classes of other jars or modules. */
@Tag("integration")
class OtherJarsTest {
    private static final String MAIN = "com.acme.app.Site";
    private static final String USER = """
            package com.acme.domain;
            public class User {
                private int logins;
                private transient String password;
                public void logIn() { logins++; password = "secret"; }
                public String toString() { return logins + " " + password; }
            }
            """;
    private static final String SITE = """
            package com.acme.app;
            import com.acme.domain.User;
            @Checkpointed
            public class Site {
                private User user = new User();
                @Journaled void logIn() { user.logIn(); }
                public static void main(String[] arguments) {
                    Site site = new Site();
                    if (arguments.length > 0) site.logIn();
                    System.out.println(site.user);
                    Runtime.getRuntime().halt(0);
                }
            }
            """;

    @TempDir
    Path folder;

    /** Release 5b2a88de wrote the store by running this program under its agent, with an argument. */
    @Test
    void storedTransientValue_isRejectedUntilAnOptionDecides() throws Exception {
        EarlierStoresTest.unpack("5b2a88de-transient", folder);
        Project project =
                new Project(Way.AGENT, folder).undeclared().module(USER).module(SITE);

        assertThatThrownBy(() -> project.run(MAIN))
                .hasMessageContainingAll("com.acme.domain.User", "state=none", "state=com.acme.*")
                .hasMessageNotContaining("secret");
        assertThat(project.options("-Dreknit.agent.state=none").run(MAIN)).containsExactly("1 secret");
        if (Boolean.getBoolean("reknit.slow")) {
            assertThat(project.options("-Dreknit.agent.state=com.acme.*").run(MAIN))
                    .containsExactly("1 null");
        }
    }

    @ParameterizedTest
    @MethodSource("ways")
    void addedAndReplacedFields_ofAnotherJar_areRecovered(Way way) throws Exception {
        String first = USER.replace("private int", "private long fax = 7; private int");
        String second = USER.replace(
                        "private int",
                        "final List<String> tags = new ArrayList<>(); private String phone;"
                                + " final transient Map<String, String> cache = new HashMap<>(); private int")
                .replace("+ password", "+ password + tags + phone + cache");

        assertThat(site(way, first).run(MAIN, "log in")).containsExactly("1 secret");
        assertThat(site(way, USER).run(MAIN)).containsExactly("1 null");
        assertThat(site(way, second).run(MAIN)).containsExactly("1 null[]null{}");
    }

    static Stream<Way> ways() {
        return Boolean.getBoolean("reknit.slow") ? Stream.of(Way.values()) : Stream.of(Way.AGENT);
    }

    private Project site(Way way, String user) throws Exception {
        return new Project(way, folder)
                .undeclared()
                .unverified()
                .module(true, user)
                .module(SITE);
    }

    /** The superclass is woven in the second run, because the application has a subclass of it too. */
    @ParameterizedTest
    @ValueSource(strings = {"", "final Own own = new Own(); static class Own extends org.library.Base { int count; }"})
    void librarysClass_whoseSuperclassHasATransientField_isRestoredWhole(String own) throws Exception {
        String base = """
            package org.library;
            public abstract class Base { private transient String name; }
            """;
        String store = """
            package org.library;
            public class Store extends Base {
                static class Cells { int[] values = {1}; }
                private final Cells cells = new Cells();
                public void grow() { cells.values[0] = 9; cells.values = Arrays.copyOf(cells.values, 2); }
                public String toString() { return Arrays.toString(cells.values); }
            }
            """;
        Project project =
                new Project(Way.AGENT, folder).undeclared().module(base, store).module("""
            package com.acme.app;
            public class Site {
                private final org.library.Store store = new org.library.Store();
                /*own*/
                @Checkpointed void grow() { store.grow(); throw new ArithmeticException(); }
                public static void main(String[] arguments) {
                    Site site = new Site();
                    try { site.grow(); } catch (ArithmeticException expected) { System.out.println(site.store); }
                }
            }
            """.replace("/*own*/", own));

        assertThat(project.run(MAIN)).containsExactly("[1]");
    }

    @Test
    void transientFieldOfAnotherModule_isRolledBack() throws Exception {
        Project project = new Project(Way.BUILD, folder).module(USER).module("""
            package com.acme.app;
            public class Site {
                final com.acme.domain.User user = new com.acme.domain.User();
                @Checkpointed void logIn() { user.logIn(); throw new ArithmeticException(); }
                public static void main(String[] arguments) {
                    Site site = new Site();
                    try { site.logIn(); } catch (ArithmeticException expected) { System.out.println(site.user); }
                }
            }
            """);

        assertThat(project.problems()).isEmpty();
        assertThat(project.report()).contains("state: com.acme.domain.User.password");
        assertThat(project.run(MAIN)).containsExactly("0 null");
    }
}
