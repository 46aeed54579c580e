package dev.reknit.maven;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.ClassModelReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The classes that checkpointed objects consist of, across incremental builds. */
class TrackingPassTest {
    private static final String CART = "com.acme.Cart";
    private static final String GIFT = "com.acme.Gift";
    private static final String ITEM = "com.acme.Item";
    private static final String SHELF = "com.acme.Shelf";
    private static final String STRANGER = "com.acme.Stranger";
    private static final List<String> ALL = List.of(CART, GIFT, ITEM, SHELF, STRANGER);

    private TestBuild build;

    @BeforeEach
    void compile(@TempDir Path folder) throws IOException {
        build = new TestBuild(folder);
        for (String each : ALL) {
            build.compile(each);
        }
    }

    private ClassModel model(String type) throws IOException {
        return ClassModelReader.outline(Files.readAllBytes(build.file(type)));
    }

    private List<String> tracked() throws IOException {
        List<String> tracked = new ArrayList<>();
        for (String each : ALL) {
            if (model(each).interfaces().contains("dev/reknit/runtime/state/tracked/bytebuddy/MockAccess")) {
                tracked.add(each);
            }
        }
        return tracked;
    }

    @Test
    void unchangedClasses_followTheAnnotationOfTheirOwner() throws Exception {
        build.run();
        assertThat(tracked()).containsExactly(CART, GIFT, ITEM);

        build.compile(CART);
        build.patch(CART, "Ldev/reknit/Checkpointed;", "Lcom/acme01/Checkpointed;");
        build.run();
        assertThat(tracked()).isEmpty();

        build.compile(CART);
        build.run();
        assertThat(tracked()).containsExactly(CART, GIFT, ITEM);
    }

    @Test
    void anyClassCompiledAlone_isWovenAsBefore() throws Exception {
        build.run();
        for (String each : ALL) {
            String before = build.text(each);
            build.compile(each);
            build.run();
            assertThat(build.text(each)).as(each).isEqualTo(before);
        }
    }

    @Test
    void excludedOwnedClass_isNotWoven() throws Exception {
        build.run(ITEM);
        assertThat(tracked()).containsExactly(CART, GIFT);
    }

    @Test
    void classThatWritesFieldsOfOthers_isWovenForThem() throws Exception {
        build.run();
        assertThat(build.isWoven(SHELF)).isTrue();
        assertThat(build.isWoven(STRANGER)).isFalse();
    }

    @Test
    void classThatWritesFieldsOfOthersAndIsExcluded_leavesThemCopied() throws Exception {
        build.run(SHELF);
        assertThat(build.isWoven(SHELF)).isFalse();
        assertThat(model(ITEM).field("reknit$copied").orElseThrow().constant()).isEqualTo("price");
    }
}
