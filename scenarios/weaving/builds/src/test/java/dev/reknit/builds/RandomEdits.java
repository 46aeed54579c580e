package dev.reknit.builds;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.builds.Sandbox.Build;
import dev.reknit.weaver.project.FileTrees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * Edits a project of two modules at random. After each step, its incremental build must produce the same jar contents,
 * test classes and reports as the first build of a fresh copy. Most edits affect how an unchanged source is woven.
 */
final class RandomEdits {
    private enum Edit {
        DURABLE,
        ITEM_BODY,
        ITEM_FIELD,
        SUBCLASS,
        OUTSIDE_WRITER,
        COMMAND_LOG,
        INTERFACE_POLICY,
        SUPERCLASS_POLICY,
        PROJECT_RULE,
        RESOURCE_RULE,
        LIBRARY_RULE,
        PROPERTY,
        EXCLUDE,
        TEST_POLICY,
        ERROR
    }

    /** Writes the build files and builds. */
    interface Tool {
        Build build(Path project, String exclude, boolean clean) throws IOException;
    }

    private final long seed = Long.getLong("reknit.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final Set<Edit> active = EnumSet.noneOf(Edit.class);
    private final List<Edit> deck = new ArrayList<>(List.of(Edit.values()));

    /** Starts from a random project, so that the seed decides whether an edit adds or removes its feature. */
    RandomEdits() {
        for (Edit each : deck) {
            if (each != Edit.ERROR && random.nextBoolean()) {
                active.add(each);
            }
        }
    }

    /** Makes each kind of edit once, and compares the given files, folders and jars after each step. */
    void check(Path folder, Tool tool, String... outputs) throws Exception {
        Path project = folder.resolve("incremental");
        List<Edit> history = new ArrayList<>();
        for (int step = 0; ; step++) {
            String context = "seed " + seed + ", after " + history;
            System.out.println(context);
            Build incremental = build(tool, project, false);
            if (active.remove(Edit.ERROR)) {
                assertThat(incremental.failure()).as(context).contains("maxRetries = -7");
            } else {
                assertThat(incremental.succeeded())
                        .as("%s%n%s", context, incremental.output())
                        .isTrue();
                Path clean = folder.resolve("clean" + step);
                build(tool, clean, true).success();
                for (String each : outputs) {
                    assertThat(digests(project.resolve(each)))
                            .as("%s, %s", each, context)
                            .isNotEmpty()
                            .isEqualTo(digests(clean.resolve(each)));
                }
                if (deck.isEmpty()) {
                    return;
                }
            }
            for (int edits = Math.min(deck.size(), 1 + random.nextInt(2)); edits > 0; edits--) {
                history.add(edit());
            }
        }
    }

    private Edit edit() {
        Edit next = deck.remove(random.nextInt(deck.size()));
        if (!active.remove(next)) {
            active.add(next);
        }
        return next;
    }

    private Build build(Tool tool, Path project, boolean clean) throws IOException {
        writeState(project.resolve("app/src/main"));
        writePolicies(project);
        return tool.build(project, active.contains(Edit.EXCLUDE) ? "app.Client" : "app.Unused", clean);
    }

    private void writeState(Path main) throws IOException {
        source(
                main,
                "app.Shop",
                on(Edit.DURABLE, "@Checkpointed" + on(Edit.COMMAND_LOG, "(journal = JournalMode.CALLS)"))
                        + " class Shop { final Item item = new Item(); long last; " + on(Edit.DURABLE, "@Journaled")
                        + " public int add() { last = Dates.now(); return item.add(); } }");
        source(
                main,
                "app.Item",
                "class Item { int count; " + on(Edit.ITEM_FIELD, "private Tag tag = new Tag();")
                        + " int add() { return count += 1" + on(Edit.ITEM_BODY, "0") + "; } }");
        source(main, "app.Tag", "class Tag { private int uses; void use() { uses++; } }");
        source(main, "app.Dates", "class Dates { static long now() { return System.currentTimeMillis(); } }");
        source(main, "app.Gift", on(Edit.SUBCLASS, "class Gift extends Item { Tag card; }"));
        source(
                main,
                "app.Shelf",
                "class Shelf { void clear(Item item) { " + on(Edit.OUTSIDE_WRITER, "item.count = 0;") + " } }");
    }

    private void writePolicies(Path project) throws IOException {
        Path lib = project.resolve("lib/src/main");
        Path main = project.resolve("app/src/main");
        source(
                lib,
                "lib.Api",
                "public interface Api { " + on(Edit.INTERFACE_POLICY, "@CircuitBreaker") + " void call(); }");
        source(main, "app.Base", on(Edit.SUPERCLASS_POLICY, "@Timeout(500)") + " class Base {}");
        source(main, "app.Client", "class Client extends Base implements lib.Api { public void call() {} }");
        source(main, "app.Quotes", "class Quotes { @Retry(maxRetries = " + on(Edit.ERROR, "-") + "7) void get() {} }");
        source(main, "app.Unused", "class Unused {}");
        source(
                project.resolve("app/src/test"),
                "app.Fake",
                "class Fake extends Base implements lib.Api { " + on(Edit.TEST_POLICY, "@Retry")
                        + " public void call() {} }");
        Sandbox.write(
                project.resolve("app/reknit.rules"), on(Edit.PROJECT_RULE, "execution(* app.*.call()) => Bulkhead"));
        // Maven keeps the copy of a deleted resource, so these files always exist.
        Sandbox.write(
                main.resolve("resources/reknit.rules"),
                "#\n" + on(Edit.RESOURCE_RULE, "execution(* app.Quotes.*()) => Bulkhead"));
        Sandbox.write(
                lib.resolve("resources/reknit.rules"),
                "#\n" + on(Edit.LIBRARY_RULE, "execution(* app.Shelf.*(..)) => Bulkhead"));
        Sandbox.write(
                main.resolve("resources/reknit.properties"),
                "#\n" + on(Edit.PROPERTY, "app.Quotes/get/Retry/maxRetries=2"));
    }

    private String on(Edit edit, String text) {
        return active.contains(edit) ? text : "";
    }

    private static void source(Path root, String name, String body) throws IOException {
        String header = "package " + name.substring(0, name.indexOf('.')) + "; import dev.reknit.*; ";
        Sandbox.write(root.resolve("java/" + name.replace('.', '/') + ".java"), body.isEmpty() ? "" : header + body);
    }

    private static Map<String, Integer> digests(Path output) throws IOException {
        if (output.toString().endsWith(".jar")) {
            try (FileSystem jar = FileSystems.newFileSystem(output)) {
                assertThat(jar.getPath("app/Quotes.class"))
                        .content(StandardCharsets.ISO_8859_1)
                        .contains("reknit$get");
                return digests(jar.getPath("/app"));
            }
        }
        Map<String, Integer> digests = new TreeMap<>();
        for (Map.Entry<String, Path> each : FileTrees.list(output).entrySet()) {
            if (!each.getKey().endsWith(".state")) {
                digests.put(each.getKey(), Arrays.hashCode(Files.readAllBytes(each.getValue())));
            }
        }
        return digests;
    }
}
