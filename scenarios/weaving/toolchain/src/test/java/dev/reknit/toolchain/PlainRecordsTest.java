package dev.reknit.toolchain;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.reknit.runtime.journal.WorkflowHooks;
import java.lang.management.ManagementFactory;
import java.lang.module.Configuration;
import java.lang.module.ModuleFinder;
import java.lang.reflect.Field;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The build rewrites the records of a module without annotations if it sees the workflow engine, so that a decoded
 * record keeps the order of its sets and maps. Such a record must still work without Reknit.
 */
class PlainRecordsTest {
    private static final String TAGS = """
            package com.acme.api;
            import java.util.*;
            public record Tags(Set<Integer> ids, Map<String, String> texts) {
                public Tags { ids = Set.copyOf(ids); texts = Map.copyOf(texts); }
            }
            """;

    @TempDir
    Path folder;

    private Build woven() throws Exception {
        Build build = new Build(folder, Map.of("module-info", "module api { exports com.acme.api; }", "Tags", TAGS));
        assertThat(build.weave(false)).isEmpty();
        return build;
    }

    private static String copy(ClassLoader loader, Set<Integer> ids) throws Exception {
        Class<?> tags = loader.loadClass("com.acme.api.Tags");
        Object created = tags.getConstructor(Set.class, Map.class).newInstance(ids, Map.of());
        return tags.getMethod("ids").invoke(created).toString();
    }

    private static ClassLoader asModule(Build build, ClassLoader parent) {
        Configuration modules = ModuleLayer.boot()
                .configuration()
                .resolve(ModuleFinder.of(build.classes), ModuleFinder.of(), Set.of("api"));
        return ModuleLayer.boot().defineModulesWithOneLoader(modules, parent).findLoader("api");
    }

    @Test
    void withoutReknit_moduleHasNoDependency() throws Exception {
        Build build = woven();

        assertThat(copy(asModule(build, ClassLoader.getPlatformClassLoader()), Set.of(1)))
                .isEqualTo("[1]");
        assertThat(Build.tool("jdeps", "--print-module-deps", build.classes).strip())
                .isEqualTo("java.base");
    }

    @Test
    void withoutReknit_constructionAllocatesNoException() throws Exception {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (URLClassLoader client =
                new URLClassLoader(new URL[] {woven().classes.toUri().toURL()}, null)) {
            var constructor = client.loadClass("com.acme.api.Tags").getConstructor(Set.class, Map.class);
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 20_000; i++) {
                constructor.newInstance(Set.of(), Map.of());
            }

            assertThat((threads.getCurrentThreadAllocatedBytes() - before) / 20_000)
                    .isLessThan(200);
        }
    }

    @Test
    void withReknit_decodedRecordKeepsItsOrder() throws Exception {
        ClassLoader server = asModule(woven(), getClass().getClassLoader());
        Set<Integer> recorded = new LinkedHashSet<>(List.of(5, 1, 7, 3, 8, 2, 6, 4));
        boolean before = WorkflowHooks.keepOrder(true);
        try {
            assertThat(copy(server, recorded)).isEqualTo(recorded.toString());
        } finally {
            WorkflowHooks.keepOrder(before);
        }
    }

    @Test
    void fieldsOfTheRecord_areItsComponents() throws Exception {
        Class<?> tags = asModule(woven(), getClass().getClassLoader()).loadClass("com.acme.api.Tags");

        assertThat(tags.getDeclaredFields()).extracting(Field::getName).containsExactly("ids", "texts");
    }

    @Test
    void wovenRecord_loadsNoConstantOnWhichSpotBugsFails() throws Exception {
        assertThat(Build.tool("javap", "-p", "-c", woven().classes.resolve("com/acme/api/Tags.class")))
                .doesNotContain("// MethodType ", "// MethodHandle ", "// Dynamic ");
    }

    @Test
    void secondWeaving_changesNothing() throws Exception {
        Build build = woven();
        Map<String, byte[]> once = build.files();

        build.weave(false);

        assertThat(build.files()).containsExactlyEntriesOf(once);
    }

    @Test
    void replayedCodeOfAnotherModule_mayCreateTheRecord() throws Exception {
        Build server = new Build(folder.resolve("server"), Map.of("Shop", """
                package com.acme.server;
                import com.acme.api.Tags;
                import dev.reknit.*;
                import java.util.*;
                class Shop {
                    @Workflow void place(@Key String id) { tag(new Tags(Set.of(1), Map.of())); }
                    @Step void tag(Tags tags) {}
                }
                @Checkpointed(journal = JournalMode.CALLS) class Counter {
                    private int count;
                    @Journaled void add(int id) { count += new Tags(Set.of(id), Map.of()).ids().size(); }
                }
                """), woven().classes);

        assertThat(server.weave(false)).isEmpty();
    }
}
