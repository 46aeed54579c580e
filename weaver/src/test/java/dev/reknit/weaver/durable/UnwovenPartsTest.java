package dev.reknit.weaver.durable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.weaver.ReknitPlugin;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import net.bytebuddy.build.Plugin;
import net.bytebuddy.dynamic.ClassFileLocator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Recovery after a build that has left one class of the saved state unwoven, so that it is saved as a library class. */
@Tag("integration")
class UnwovenPartsTest {
    private static final String PARTS = """
            package shop;
            class Item { private int count; int add() { return ++count; } }
            class Open { int count; }
            class Box { private final Item item = new Item(); int add() { return item.add(); } }
            class Heir extends Item { private int own; int both() { own++; return add(); } }
            @dev.reknit.Checkpointed class Keyed { @dev.reknit.Key final String key = ""; }
            class Stateless {}
            class Leaf extends Stateless { private int count; int add() { return ++count; } }
            record Pair(Item item) {}
            """;
    private static final String SHOP = """
            package shop;
            import dev.reknit.*;
            import java.util.*;
            @Checkpointed(journal = JournalMode.%s) public class %s %s implements java.util.function.IntSupplier {
                %s
                %s public int getAsInt() { %s }
            }
            """;

    /**
     * The ways in which a durable class holds a part. Each has the class to leave unwoven, the fields, and the body of
     * a method that counts its calls.
     */
    enum Shop {
        FINAL("Item", "final Item it = new Item();", "return it.add();"),
        NOT_FINAL("Item", "Item it = new Item();", "return it.add();"),
        LAZY("Item", "Item it;", "if (it == null) it = new Item(); return it.add();"),
        NESTED("Item", "final Box it = new Box();", "return it.add();"),
        HOLDER("Box", "final Box it = new Box();", "return it.add();"),
        AS_OBJECT("Item", "Object it = new Item();", "return ((Item) it).add();"),
        LIST("Item", "final List<Item> it = new ArrayList<>();", "it.add(new Item()); return it.size();"),
        MAP(
                "Item",
                "final Map<String, Item> it = new HashMap<>();",
                "return it.computeIfAbsent(\"\", k -> new Item()).add();"),
        FIXED_LIST("Item", "final List<Item> it = List.of(new Item());", "return it.get(0).add();"),
        FIXED_SET("Item", "final Set<Item> it = Set.of(new Item());", "return it.iterator().next().add();"),
        OPTIONAL("Item", "final Optional<Item> it = Optional.of(new Item());", "return it.get().add();"),
        RECORD("Item", "final Pair it = new Pair(new Item());", "return it.item().add();"),
        ARRAY("Item", "final Item[] it = {new Item()};", "return it[0].add();"),
        OPEN_FIELD("Open", "Open it;", "if (it == null) it = new Open(); return ++it.count;"),
        SUBCLASS("Heir", "final Heir it = new Heir();", "return it.both();"),
        SUPERCLASS("Item", "final Heir it = new Heir();", "return it.both();"),
        LAZY_SUPERCLASS("Item", "Heir it;", "if (it == null) it = new Heir(); return it.both();"),
        STATELESS_SUPERCLASS("Stateless", "Leaf it = new Leaf();", "return it.add();"),
        OWN_SUPERCLASS("Item", "", "return add();"),
        ARGUMENT(
                "Item",
                "Item it; int n; @Journaled int put(Item item) { it = item; return ++n; }",
                "return put(new Item());");

        private final String unwoven;
        private final String fields;
        private final String body;

        Shop(String unwoven, String fields, String body) {
            this.unwoven = unwoven;
            this.fields = fields;
            this.body = body;
        }

        String source() {
            String parent = this == OWN_SUPERCLASS ? "extends Item" : "";
            return SHOP.formatted(
                    this == LIST ? "CALLS" : "AUTO", this, parent, fields, this == ARGUMENT ? "" : "@Journaled", body);
        }
    }

    /** Woven classes call their superclasses, and no declared type allows the class of an {@code Object}. */
    private static final Set<Shop> NEED_WEAVING = Set.of(
            Shop.AS_OBJECT, Shop.SUPERCLASS, Shop.LAZY_SUPERCLASS, Shop.STATELESS_SUPERCLASS, Shop.OWN_SUPERCLASS);

    @TempDir
    private static Path build;

    @TempDir
    private Path folder;

    @BeforeAll
    static void compileAndWeave() throws IOException {
        Path compiled = build.resolve("compiled");
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-parameters", "-d", compiled.toString()));
        arguments.add(Files.writeString(build.resolve("Parts.java"), PARTS).toString());
        for (Shop each : Shop.values()) {
            arguments.add(Files.writeString(build.resolve(each + ".java"), each.source())
                    .toString());
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        Path woven = Files.createDirectory(build.resolve("woven"));
        new Plugin.Engine.Default()
                .with(ClassFileLocator.ForClassLoader.of(UnwovenPartsTest.class.getClassLoader()))
                .apply(compiled.toFile(), woven.toFile(), new Plugin.Factory.Simple(new ReknitPlugin()));
    }

    @BeforeEach
    void installWovenClasses() throws IOException {
        copy(build.resolve("woven"), folder.resolve("classes"));
    }

    @ParameterizedTest
    @EnumSource
    void fromCheckpoint_losesNothing(Shop shop) throws Exception {
        assertNothingIsLost(shop, true);
    }

    @ParameterizedTest
    @EnumSource
    void fromJournal_losesNothing(Shop shop) throws Exception {
        assertNothingIsLost(shop, false);
    }

    @Test
    void libraryClassThatWasNeverWoven_isStillRecoveredFromTheJournal() throws Exception {
        install(Shop.LIST, "compiled", "library");
        callTwiceAndCrash(Shop.LIST, false);

        try (Program program = new Program("crashed")) {
            assertThat(program.construct(Shop.LIST).getAsInt()).isEqualTo(3);
        }
    }

    private void assertNothingIsLost(Shop shop, boolean checkpoint) throws Exception {
        callTwiceAndCrash(shop, checkpoint);

        install(shop, "compiled", "classes");
        if (NEED_WEAVING.contains(shop)) {
            assertRejectedUntilWovenAgain(shop);
            return;
        }
        if (shop == Shop.OPEN_FIELD) {
            // Recovery succeeds, but the woven write to the field cannot be linked.
            try (Program program = new Program("crashed")) {
                assertThatThrownBy(program.construct(shop)::getAsInt).isInstanceOf(NoSuchMethodError.class);
            }
            install(shop, "woven", "classes");
            callAndCrash(shop, "crashed", 3);
            return;
        }
        callAndCrash(shop, "crashed", 3);
        callAndCrash(shop, "after 3", 4);
        install(shop, "woven", "classes");
        callAndCrash(shop, "after 4", 5);
    }

    private void callAndCrash(Shop shop, String store, int expected) throws Exception {
        try (Program program = new Program(store)) {
            assertThat(program.construct(shop).getAsInt()).isEqualTo(expected);
            copy(folder.resolve(store), folder.resolve("after " + expected));
        }
    }

    private void assertRejectedUntilWovenAgain(Shop shop) throws Exception {
        try (Program program = new Program("crashed")) {
            Checkpoints.keys(program.loader.loadClass("shop.Keyed")); // opens the store, which logs the start
            Map<Path, String> before = contents(folder.resolve("crashed"));
            assertThatThrownBy(() -> program.construct(shop))
                    .cause()
                    .isInstanceOf(StateRecoveryException.class)
                    .hasMessageContainingAll("shop." + shop.unwoven, "no longer woven", "clean build")
                    .hasMessageNotContaining("skipEntries");
            assertThat(contents(folder.resolve("crashed")).equals(before))
                    .as("the store is unchanged")
                    .isTrue();
        }

        install(shop, "woven", "classes");
        try (Program program = new Program("crashed")) {
            assertThat(program.construct(shop).getAsInt()).isEqualTo(3);
        }
    }

    private void callTwiceAndCrash(Shop shop, boolean checkpoint) throws Exception {
        try (Program program = new Program("store")) {
            IntSupplier object = program.construct(shop);
            assertThat(List.of(object.getAsInt(), object.getAsInt())).containsExactly(1, 2);
            if (checkpoint) {
                Checkpoints.checkpoint(object);
            }
            copy(folder.resolve("store"), folder.resolve("crashed"));
        }
    }

    private void install(Shop shop, String from, String into) throws IOException {
        String file = "shop/" + shop.unwoven + ".class";
        copy(build.resolve(from).resolve(file), folder.resolve(into).resolve(file));
    }

    private static void copy(Path from, Path to) throws IOException {
        for (Map.Entry<Path, String> each : contents(from).entrySet()) {
            Path copy = to.resolve(each.getKey());
            Files.createDirectories(copy.getParent());
            Files.writeString(copy, each.getValue(), StandardCharsets.ISO_8859_1);
        }
    }

    private static Map<Path, String> contents(Path root) throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path each : files.filter(Files::isRegularFile).toList()) {
                contents.put(root.relativize(each), Files.readString(each, StandardCharsets.ISO_8859_1));
            }
        }
        return contents;
    }

    /** A class loader and an environment that stand for one process. */
    private final class Program implements AutoCloseable {
        private final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        private final Environment.Binding binding = environment.bind();
        private final URLClassLoader loader;

        Program(String store) throws IOException {
            URL[] path = {
                folder.resolve("library").toUri().toURL(),
                folder.resolve("classes").toUri().toURL()
            };
            loader = new URLClassLoader(path, getClass().getClassLoader());
            Stores.of(environment)
                    .bind("default", FolderStore.open(folder.resolve(store), FolderStoreSettings.DEFAULTS));
        }

        IntSupplier construct(Shop shop) throws ReflectiveOperationException {
            return (IntSupplier)
                    loader.loadClass("shop." + shop).getConstructor().newInstance();
        }

        @Override
        public void close() throws IOException {
            Stores.of(environment).close();
            binding.close();
            loader.close();
        }
    }
}
