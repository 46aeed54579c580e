package dev.reknit.api.behaviour;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moving a page does not select the released tests that read it, but changing the page or the test still does. */
class MovedPagesTest {
    private static final String TEST = "core/src/test/java/p/PageTest.java";
    private static final String SOURCE = "package p; class PageTest { String page = \"../docs/%s\"; }";

    @TempDir
    Path current;

    @TempDir
    Path released;

    @BeforeEach
    void moveAPage() throws IOException {
        write(released, "docs/page.md", "See [the index](README.md).");
        write(released, TEST, SOURCE.formatted("page.md"));
        write(current, "docs/calls/page.md", "See [the index](../README.md).");
        write(current, TEST, SOURCE.formatted("calls/page.md"));
        write(current, "site/moved.txt", "# A comment.\npage.md   calls/page.md\n");
    }

    @Test
    void listedMove_selectsNothing() throws IOException {
        assertThat(selected()).isEmpty();
    }

    @Test
    void unlistedMove_selectsTheTest() throws IOException {
        write(current, "site/moved.txt", "");
        assertThat(selected()).containsExactly(TEST);
    }

    @Test
    void changedTextOfAMovedPage_selectsTheTest() throws IOException {
        write(current, "docs/calls/page.md", "See [the contents](../README.md).");
        assertThat(selected()).containsExactly(TEST);
    }

    @Test
    void testThatReadsAnotherPage_isSelected() throws IOException {
        write(current, TEST, SOURCE.formatted("reference/page.md"));
        assertThat(selected()).containsExactly(TEST);
    }

    private List<String> selected() throws IOException {
        return new ReleaseSources(released)
                .testsChangedIn(current).stream().map(JavaSource::path).toList();
    }

    private static void write(Path root, String path, String text) throws IOException {
        Files.createDirectories(root.resolve(path).getParent());
        Files.writeString(root.resolve(path), text);
    }
}
