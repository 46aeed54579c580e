package dev.reknit.libraries;

import static dev.reknit.libraries.Program.Way.AGENT;
import static dev.reknit.libraries.Program.Way.BUILD;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.libraries.Program.Way;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Provokes the errors and warnings about the build, the order of loading and the JVM, and follows their remedies. */
@Tag("integration")
class SetupAdviceTest {
    private static final String MAIN = """
            class Main {
                public static void main(String[] arguments) throws Exception {
                    Shop shop = new Shop();
                    shop.sell();
                    System.out.println("sold " + shop.sold());
                    Runtime.getRuntime().halt(0);
                }
            }""";
    private static final String SHOP =
            "@Checkpointed class Shop { Order order = new Order(); @Journaled void sell() { order.count++; } int sold() { return order.count; } }";
    private static final String ORDER = "class Order { int count; }";

    @TempDir
    Path folder;

    // ---- the parameters of the build

    @Test
    void withoutTracking_theBuildFails_untilTrackingIsOnOrStateIsOff() throws Exception {
        // The arguments of weave are the excluded classes, and the parameters tracking and state.
        assertThat(compile(MAIN, SHOP, ORDER).weave(List.of(), false, false))
                .anyMatch(each -> each.contains("tracking is switched off, and saving depends on it; switch it on"));
        assertThat(compile(ORDER).weave(List.of(), false, true))
                .anyMatch(each -> each.contains("remove one of the two settings"));

        assertThat(compile(ORDER).weave(List.of(), false, false)).isEmpty();
        ClassFolder tracked = compile(MAIN, SHOP, ORDER);
        assertThat(tracked.weave(List.of(), true, true)).isEmpty();
        assertSellsTwice(tracked);
    }

    @Test
    void classWithASerializedForm_keepsItsTransientFieldsOnceItIsExcluded() throws Exception {
        String order = """
                class Order implements java.io.Serializable {
                    transient int count;
                    private void writeObject(java.io.ObjectOutputStream out) throws Exception { out.defaultWriteObject(); out.writeInt(count); }
                    private void readObject(java.io.ObjectInputStream in) throws Exception { in.defaultReadObject(); count = in.readInt(); }
                }""";
        assertThat(compile(MAIN, SHOP, order).weave())
                .anyMatch(each -> each.contains("or exclude the class from weaving"));

        ClassFolder excluded = compile(MAIN, SHOP, order);
        assertThat(excluded.weave(List.of("shop.Order"), true, false)).isEmpty();
        assertSellsTwice(excluded);
    }

    @Test
    void incrementalBuilds_fail_andACleanBuildKeepsTheData() throws Exception {
        String rush = "class Rush extends Order { }";
        String clerk = "class Clerk { void count(Order order) { %s } }";
        String large = clerk.formatted("order.count++;".repeat(5_000));
        String small = clerk.formatted("order.count++;");
        String till = "class Till { Order order; @Checkpointed void count() { order.count++; } }";
        assertThat(woven(MAIN, SHOP, ORDER).run()).contains("sold 1");

        assertAdvice(
                woven(SHOP, ORDER).compile(rush),
                "existed, which its state may contain now; compile it again, as mvn clean does");
        assertAdvice(
                woven(till, ORDER).compile(SHOP), "woven before that was known; compile that again, as mvn clean does");
        assertAdvice(
                woven(SHOP, ORDER, small).compile(ORDER),
                "woven together with it; compile both again, as mvn clean does");
        assertAdvice(
                woven(SHOP, ORDER, small).compile(large),
                "cannot be woven so itself; compile both again, as mvn clean does");

        ClassFolder clean = woven(MAIN, SHOP, ORDER, rush, till, large);
        assertThat(clean.run()).contains("sold 2");
        assertThat(clean.run()).contains("sold 3").doesNotContain("WARN");
    }

    // ---- modules of the project

    @Test
    void helperOfAnotherModule_isReplayedOnceItIsMovedOrItsValueIsPassed() throws Exception {
        String ids = "package org.ids; public class Ids { public static long next() { return System.nanoTime(); } }";
        String diaries = """
                package com.acme;
                public class Main {
                    @Checkpointed(journal = JournalMode.CALLS) static class Diary {
                        long drawn, passed;
                        @Journaled void draw() { drawn = %s.Ids.next(); }
                        @Journaled void note(long id) { passed = id; }
                    }
                    public static void main(String[] arguments) {
                        Diary diary = new Diary();
                        if (diary.drawn == 0) { diary.draw(); diary.note(org.ids.Ids.next()); }
                        System.out.println(diary.drawn + " " + diary.passed);
                        Runtime.getRuntime().halt(0);
                    }
                }""";
        assertThat(new Project(BUILD, folder)
                        .module(ids)
                        .module(diaries.formatted("org.ids"))
                        .problems())
                .singleElement()
                .asString()
                .contains("move it here, or read the value in the caller, and pass it as an argument");

        Project moved = new Project(BUILD, folder)
                .module(ids)
                .module(ids.replace("org.ids", "com.acme"), diaries.formatted("com.acme"));
        assertThat(moved.problems()).isEmpty();
        assertThat(moved.run("com.acme.Main")).isEqualTo(moved.run("com.acme.Main"));
    }

    @Test
    void classesThatNeedWeaving_areSavedByACodecOrWithAWovenSuperclass() throws Exception {
        String price = """
                package org.parts;
                public class Price {
                    private final Object lock = new Object();
                    private final int cents;
                    public Price(int cents) { this.cents = cents; }
                    public int cents() { synchronized (lock) { return cents; } }
                }""";
        String entity =
                "package org.base; public class Entity implements java.io.Serializable { public int version; private void readObject(java.io.ObjectInputStream in) throws Exception { in.defaultReadObject(); } }";
        String main = """
                package com.acme;
                @Checkpointed public class Main {
                    static class Line extends org.base.Entity { @Ephemeral Thread worker = new Thread(); }
                    Line line = new Line();
                    org.parts.Price price = new org.parts.Price(0);
                    @Journaled void step() { line.version++; price = new org.parts.Price(price.cents() + 1); }
                    public static void main(String[] arguments) {
                        Main it = new Main();
                        it.step();
                        System.out.println(it.line.version + " " + it.price.cents());
                        Runtime.getRuntime().halt(0);
                    }
                }""";
        String codec = """
                package com.acme;
                public class PriceCodec implements dev.reknit.runtime.encoding.StateCodec<org.parts.Price> {
                    public Class<org.parts.Price> type() { return org.parts.Price.class; }
                    public String name() { return "price"; }
                    public int version() { return 1; }
                    public List<Object> parts(org.parts.Price value) { return List.of(value.cents()); }
                    public org.parts.Price value(List<Object> parts, int version) { return new org.parts.Price((Integer) parts.get(0)); }
                }""";
        assertThat(new Project(BUILD, folder)
                        .module(price)
                        .module(entity)
                        .module(main)
                        .problems())
                .anyMatch(each -> each.contains("org.parts.Price") && each.contains("provide a StateCodec for it"))
                .anyMatch(each ->
                        each.contains("Main$Line") && each.contains("or weave its superclass; set state = true"));

        Project advised = new Project(BUILD, folder)
                .module(price)
                .module(true, entity)
                .codec("com.acme.PriceCodec")
                .module(main, codec);
        assertThat(advised.problems()).isEmpty();
        assertThat(advised.run("com.acme.Main")).containsExactly("1 1");
        assertThat(advised.run("com.acme.Main")).containsExactly("2 2");
    }

    @Test
    void unwovenClassWithALock_failsTheBuildUntilItsModuleIsState() throws Exception {
        String order = "package org.parts; public class Order { final Object lock = new Object(); public int count; }";
        String main = """
                package com.acme;
                @Checkpointed public class Main {
                    Properties settings = new Properties();
                    org.parts.Order order = new org.parts.Order();
                    @Journaled int step() { return ++order.count; }
                    public static void main(String[] arguments) {
                        System.out.println(new Main().step());
                        Runtime.getRuntime().halt(0);
                    }
                }""";
        assertThat(new Project(BUILD, folder).module(order).module(main).problems())
                .anyMatch(each -> each.startsWith("ERROR")
                        && each.contains("org.parts.Order, which is not woven")
                        && each.contains("set state = true"));

        Project advised = new Project(BUILD, folder).module(true, order).module(main);
        assertThat(advised.problems()).isEmpty();
        assertThat(advised.run("com.acme.Main")).containsExactly("1");
        assertThat(advised.run("com.acme.Main")).containsExactly("2");
    }

    // ---- the order of loading

    @Test
    void classesThatLoadBeforeTheirOwner_workIfTheOwnerLoadsFirst_orWovenAtBuildTime() throws Exception {
        Project agent = unscanned(AGENT, folder.resolve("agent"));
        String late =
                String.join("\n", agent.runDespiteErrors("com.acme.app.Main", "Order", "Ids", "Base")) + agent.log();
        assertThat(late)
                .contains("have this class loaded first, or weave both at build time")
                .contains("have this one loaded first")
                .contains("weave it at build time, together with these");

        Project ordered = unscanned(AGENT, folder.resolve("ordered"));
        assertThat(ordered.run("com.acme.app.Main")).containsExactly("1", "true", "1");
        assertThat(ordered.run("com.acme.app.Main")).containsExactly("2", "true", "2");
        assertThat(ordered.log()).doesNotContain("WARN");
        Project built = unscanned(BUILD, folder.resolve("built"));
        assertThat(built.run("com.acme.app.Main", "Order", "Ids", "Base")).containsExactly("1", "true", "1");
        assertThat(built.run("com.acme.app.Main", "Order", "Ids", "Base")).containsExactly("2", "true", "2");
    }

    /** Returns a program whose state is in a jar that the agent does not scan. It first loads the named classes. */
    private static Project unscanned(Way way, Path folder) throws IOException {
        return new Project(way, folder)
                .module(
                        "package org.shop; public class Order { final Object lock = new Object(); int count; }",
                        "package org.shop; public class Ids { static long next() { return System.nanoTime(); } }",
                        "package org.shop; public class Base { int count; }",
                        "package org.shop; @Checkpointed public class Shop { Order order = new Order(); @Journaled public int sell() { return ++order.count; } }",
                        "package org.shop; @Checkpointed public class Till extends Base { @Journaled public int sell() { return ++count; } }",
                        """
                        package org.shop;
                        @Checkpointed(journal = JournalMode.CALLS) public class Diary {
                            public long id;
                            @Journaled public long draw() { return id = Ids.next(); }
                        }""")
                .module("""
                        package com.acme.app;
                        import java.nio.file.*;
                        public class Main {
                            static void print(Callable<Object> call) {
                                try { System.out.println(call.call()); } catch (Exception e) { System.out.println(e); }
                            }
                            public static void main(String[] arguments) throws Exception {
                                for (String each : arguments) { Class.forName("org.shop." + each); }
                                print(() -> new org.shop.Shop().sell());
                                print(() -> {
                                    var diary = new org.shop.Diary();
                                    if (diary.id == 0) { Files.writeString(Path.of("id.txt"), "" + diary.draw()); }
                                    return Files.readString(Path.of("id.txt")).equals("" + diary.id);
                                });
                                print(() -> new org.shop.Till().sell());
                                // The agent logs in the background, so only an orderly exit is certain to show its warnings.
                                if (arguments.length == 0) { Runtime.getRuntime().halt(0); }
                            }
                        }""");
    }

    // ---- the JVM

    @Test
    void unwovenClass_isRecoveredOnceTheJvmHasTheModuleJdkUnsupported() throws Exception {
        ClassFolder classes = compile(MAIN, SHOP, ORDER);
        assertThat(classes.weave(List.of("shop.Order"), true, false)).isEmpty();
        String modules = "--limit-modules=java.base,java.management,jdk.jfr";
        assertThat(classes.run()).contains("sold 1");

        assertThat(classes.run(modules))
                .contains("Add the module jdk.unsupported to the JVM")
                .doesNotContain("sold");
        assertThat(classes.run(modules + ",jdk.unsupported")).contains("sold 2");
    }

    @Test
    void finalFieldOfALibrary_keepsItsValueOnceItIsNotFinal() throws Exception {
        String shop =
                "@Checkpointed class Shop { Total total = new Total(0); @Journaled void sell() { total = new Total(total.count + 1); } int sold() { return total.count; } }";
        String total = "class Total { %s int count; Total(int count) { this.count = count; } }";
        assertThat(withLibrary(shop, total.formatted("final")).run()).contains("sold 1");

        assertThat(withLibrary(shop, total.formatted("")).run()).contains("sold 2");
    }

    @Test
    void serializationProxyThatHasBecomeARecord_isReadByTheFormerVersion() throws Exception {
        String shop =
                "@Checkpointed class Shop { Total total = new Total(0); @Journaled void sell() { total = new Total(total.count + 1); } int sold() { return total.count; } }";
        String total = """
                class Total implements java.io.Serializable {
                    final transient int count;
                    Total(int count) { this.count = count; }
                    Object writeReplace() { return new Form(count); }
                    %s Object readResolve() { return new Total(count); } }
                }""";
        ClassFolder former = withLibrary(
                shop,
                total.formatted(
                        "static class Form implements java.io.Serializable { final int count; Form(int count) { this.count = count; }"));
        assertThat(former.run()).contains("sold 1");
        assertThat(withLibrary(shop, total.formatted("record Form(int count) implements java.io.Serializable {"))
                        .run())
                .contains("Use the version of the library that wrote it")
                .doesNotContain("not final", "sold");

        assertThat(former.run()).contains("sold 2");
    }

    private ClassFolder withLibrary(String shop, String total) throws IOException {
        ClassFolder classes = compile(MAIN, shop, total);
        List<String> excluded =
                total.contains("Form") ? List.of("shop.Total", "shop.Total$Form") : List.of("shop.Total");
        assertThat(classes.weave(excluded, true, false)).isEmpty();
        return classes;
    }

    @Test
    void valueOfAnotherClassLoader_isSavedOnceOneLoaderHasBothClasses() throws Exception {
        ClassFolder plugin = compile("enum Size { LARGE }");
        ClassFolder classes = woven(MAIN, """
                @Checkpointed class Shop {
                    final List<Object> sizes = new ArrayList<>();
                    @Journaled void sell() throws Exception {
                        var urls = new java.net.URL[] {new java.io.File(System.getProperty("plugin")).toURI().toURL()};
                        sizes.add(new java.net.URLClassLoader(urls).loadClass("shop.Size").getEnumConstants()[0]);
                    }
                    Object sold() { return sizes; }
                }""");
        String property = "-Dplugin=" + plugin.path();
        assertThat(classes.run(property)).contains("use one class loader for both");

        for (String expected : List.of("sold [LARGE]", "sold [LARGE, LARGE]")) {
            ChildJvm jvm = ChildJvm.java()
                    .options(property)
                    .classPath(plugin.path() + File.pathSeparator + classes.classPath());
            assertThat(classes.run(jvm, "shop.Main")).contains(expected);
        }
    }

    @Test
    void namedModule_failsTheBuildUntilItOpensItsPackage() throws Exception {
        String advice = "add to its module-info.java: ";
        String error =
                String.join("", compile("module shop { }", MAIN, SHOP, ORDER).weave());
        assertThat(error).contains(advice + "opens shop to dev.reknit.");

        String directive =
                error.substring(error.indexOf(advice) + advice.length(), error.indexOf(';', error.indexOf(advice)) + 1);
        ClassFolder classes = woven("module shop { " + directive + " }", MAIN, SHOP, ORDER);
        String modules = Stream.concat(
                        Stream.of(classes.path().toString()),
                        ClassFolder.LIBRARIES.stream().filter(SetupAdviceTest::isRuntimeModule))
                .collect(Collectors.joining(File.pathSeparator));
        for (String expected : List.of("sold 1", "sold 2")) {
            assertThat(classes.run(
                            ChildJvm.java().classPath("").options("--module-path=" + modules),
                            "--module=shop/shop.Main"))
                    .contains(expected);
        }
    }

    private static boolean isRuntimeModule(String entry) {
        return ModuleFinder.of(Path.of(entry)).findAll().stream()
                .anyMatch(
                        each -> each.descriptor()
                                .name()
                                .matches(
                                        "dev.reknit(.(runtime|policies|state|store|backup|shipping|durable|reactor|async))?|com.github.benmanes.caffeine|org.slf4j"));
    }

    // ---- files

    @Test
    void backedUp_restoresTheFileOfAFailedTransaction() throws Exception {
        String shop = """
                @Checkpointed class Shop {
                    int count;
                    @Atomic %s void write(boolean fails) throws Exception {
                        java.nio.file.Files.writeString(java.nio.file.Path.of("reports/count"), "" + ++count);
                        if (fails) { throw new ArithmeticException(); }
                    }
                }""";
        String main = """
                class Main {
                    public static void main(String[] arguments) throws Exception {
                        java.nio.file.Files.createDirectory(java.nio.file.Path.of("reports"));
                        Shop shop = new Shop();
                        shop.write(false);
                        try { shop.write(true); } catch (ArithmeticException expected) { System.out.println("sold " + shop.count); }
                    }
                }""";
        assertAdvice(compile(shop.formatted("")), "or add @BackedUp for their folder to this method");

        ClassFolder classes = compile(main, shop.formatted("@BackedUp(\"reports\")"));
        assertThat(classes.weave()).singleElement().asString().contains("WARNING", "but not if the process crashes");
        assertThat(classes.run()).contains("sold 1");
        assertThat(folder.resolve("reports/count")).hasContent("1");
    }

    private ClassFolder compile(String... sources) throws IOException {
        return new ClassFolder(folder).compile(sources);
    }

    private ClassFolder woven(String... sources) throws IOException {
        ClassFolder classes = compile(sources);
        assertThat(classes.weave()).isEmpty();
        return classes;
    }

    private static void assertAdvice(ClassFolder classes, String advice) throws IOException {
        assertThat(classes.weave()).anySatisfy(each -> assertThat(each).contains("ERROR", advice));
    }

    private static void assertSellsTwice(ClassFolder classes) throws Exception {
        assertThat(classes.run()).contains("sold 1");
        assertThat(classes.run()).contains("sold 2").doesNotContain("WARN");
    }
}
