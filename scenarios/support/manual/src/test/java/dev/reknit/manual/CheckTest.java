package dev.reknit.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.StateRecoveryException;
import dev.reknit.cli.Reknit;
import dev.reknit.runtime.store.KeyRing;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.testkit.SavedStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@code reknit check} and {@link SavedStore} predict whether a new build can recover a store. The command exits with 0
 * if it can, with 1 if there are differences, and with 3 if the check is not possible. In the sources, {@code [[a|b]]}
 * is {@code a} in the first version, and {@code b} in the second.
 */
@Tag("integration")
class CheckTest {
    private static final String CARTS = """
            class Base { }
            class Line extends Base { int [[qty|count]] = one(); [[|int rank = one(); String note;]] int one() { return 1; } }
            @Checkpointed class Cart {
                @Key final String id;
                final List<Line> lines = new ArrayList<>();
                Cart(String id) { this.id = id; }
                @Journaled void add() { lines.add(new Line()); }
            }
            class Main { Main() { new Cart("ann").add(); new Cart("bob").add(); } }
            """;

    @TempDir
    Path folder;

    private Path store;

    private record Result(int code, String text) {
        void is(int expected, String... parts) {
            assertThat(text).contains(parts);
            assertThat(code).as(text).isEqualTo(expected);
        }

        List<String> failures() {
            return text.lines()
                    .filter(each -> each.startsWith("FAIL"))
                    .map(each -> each.split(" +", -1)[1])
                    .toList();
        }
    }

    @BeforeEach
    void chooseStore() {
        store = folder.resolve("store");
    }

    private static Result reknit(Object... arguments) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        int code =
                Reknit.run(out, out, Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
        return new Result(code, text.toString().replace("\r", ""));
    }

    private Result check(Object classPath, Object... options) {
        return reknit(Stream.concat(Stream.of("check", store, "--class-path", classPath), Stream.of(options))
                .toArray());
    }

    private Build version(String source, int number) throws IOException {
        return Build.of(folder, source.replaceAll("(?s)\\[\\[(.*?)\\|(.*?)]]", "$" + number));
    }

    /** Builds the first version of a source, and runs it to write the store. */
    private Build deploy(String source) throws Exception {
        Build first = version(source, 1);
        first.run(Map.of("folder", store.toString()));
        return first;
    }

    @Test
    void renamedFieldInAnUnfinishedRun_isFound() throws Exception {
        String source = """
                record Pay(long [[cents|amount]]) { }
                record Kept([[long cents|@FormerNames("cents") long amount]]) { }
                record Grown(long cents[[|, long fee]]) { }
                record Shrunk(long cents[[, long fee|]]) { }
                class Main {
                    Main() {
                        try (var serving = dev.reknit.workflow.Workflows.serve(this)) {
                            dev.reknit.workflow.Workflows.start(() -> pay(
                                    new Pay(80), new Kept(80), new Grown(80[[|, 0]]), new Shrunk(80[[, 1|]])));
                        }
                    }
                    @Workflow void pay(Pay pay, Kept kept, Grown grown, Shrunk shrunk) {
                        dev.reknit.workflow.Workflows.sleep(java.time.Duration.ofDays(1));
                    }
                }
                """;
        check(deploy(source).woven()).is(0, "unchecked:reknit.runs");

        Result renamed = check(version(source, 2).woven());

        renamed.is(1, "@FormerNames(\"cents\")");
        assertThat(renamed.failures()).containsExactly("rejected:Pay.cents");
    }

    private static Map<String, byte[]> files(Path folder) throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        try (Stream<Path> all = Files.list(folder)) {
            for (Path each : all.toList()) {
                files.put(each.getFileName().toString(), Files.readAllBytes(each));
            }
        }
        return files;
    }

    @Test
    void renameOfTheGuide_failsAsItShows_andPassesWithTheAdvice() throws Exception {
        String stock = """
                import dev.reknit.*;
                import java.util.*;

                @Checkpointed
                class Stock {
                    %2$s private final Map<String, Integer> %1$s = new TreeMap<>();
                    %3$s

                    @Journaled
                    void change(String item, int amount) {
                        %1$s.merge(item, amount, Math::addExact);
                    }
                }
                """;
        deploy(stock.formatted("counts", "", "") + "class Main { Main() { new Stock().change(\"tea\", 10); } }");
        Map<String, byte[]> before = files(store);
        String advice = "@FormerNames(\"counts\")";
        String renamed = stock.formatted("available", advice, "private long sold;");

        Result forgotten = check(Build.of(folder, renamed.replace(advice, "")).woven());

        forgotten.is(1, advice);
        assertThat(Page.of("state/schema-evolution.md").text()).contains(forgotten.text);
        check(Build.of(folder, renamed).woven()).is(0, "1 object checked. Every stored value arrives");
        assertThat(files(store)).containsExactlyEntriesOf(before);
    }

    @Test
    void changedFields_areCounted_andCanBeAccepted() throws Exception {
        deploy(CARTS);
        Build next = version(CARTS, 2);

        Result result = check(next.woven());

        result.is(1, "rejected:Line.qty (2 objects, such as Cart \"ann\")", "note  added:Line.note");
        assertThat(result.failures()).containsExactly("rejected:Line.qty", "unset:Line.count", "unset:Line.rank");
        check(next.woven(), "--accept=rejected:Line.qty", "--accept=unset:Line.count")
                .is(1, "1 difference found");
        check(next.woven(), "--json").is(1, "\"name\":\"rejected:Line.qty\",\"objects\":2", "\"passed\":false");
        check(
                        next.woven(),
                        Stream.concat(result.failures().stream(), Stream.of("unread:Other"))
                                .map("--accept="::concat)
                                .toArray())
                .is(0, "All differences are accepted", "unread:Other is accepted, but does not occur");
        try (URLClassLoader loader = next.loader()) {
            Class<?> cart = loader.loadClass("Cart");
            SavedStore saved = SavedStore.in(store).accepting("rejected:Line.qty", "unset:Line.count");
            assertThatThrownBy(() -> saved.assertRecoverableBy(cart))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining("accepting(\"unset:Line.rank\")");
            assertThat(saved.accepting("unset:Line.rank").assertRecoverableBy(cart))
                    .contains("2 objects checked");
            assertThatThrownBy(() -> saved.named("orders").assertRecoverableBy(cart))
                    .hasMessageContaining("unclaimed:Cart");
            assertThatThrownBy(() -> SavedStore.in(folder).assertRecoverableBy(cart))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("There is no store");
        }
    }

    @Test
    void eachKindOfChange_hasTheVerdictOfRecovery() throws Exception {
        String source = """
                @Checkpointed class [[Gone|Lost]] { int n; }
                [[|@FormerNames("Old")]] @Checkpointed class [[Old|Young]] { int n; }
                [[|@FormerNames("Zed")]] @Checkpointed class [[Zed|Abe]] { int [[n|m]]; }
                @Checkpointed(name = "fixed") class [[Named|Renamed]] { int n; }
                [[@Checkpointed class Prior|@Checkpointed(name = "Prior") class Later]] { int n; }
                @Checkpointed class Keyed { [[|@Key final String id = "a";]] int n; }
                @Checkpointed[[|(store = "other")]] class Moved { int n; }
                @Checkpointed class Narrow { [[long|int]] n; }
                @Checkpointed[[|(recoverFinals = true)]] class Frozen { [[|final]] int n = Integer.parseInt("1"); }
                @Checkpointed class Sorted { final [[HashMap|TreeMap]]<String, Long> n = new [[HashMap|TreeMap]]<>(); }
                @Checkpointed class Unique { final [[List|Set]]<String> n = new [[ArrayList|HashSet]]<>(); }
                @Checkpointed class Typed { final Map<String, [[Long|String]]> n = new HashMap<>(); }
                @Checkpointed class Ranked {
                    final Map<String, Integer> ranks = new HashMap<>(Map.of("a", 2, "b", 1));
                    final Set<String> n = new TreeSet<>(Comparator.comparing(each -> ranks.get(each)));
                }
                class Part { int n; [[|int limit = 5;]] }
                @Checkpointed class Owner { final Part part = new Part(); }
                record [[Box|Crate]](List<String> n) { }
                @Checkpointed class Boxed { final [[Box|Crate]] box = new [[Box|Crate]](new ArrayList<>()); }
                class Main {[[
                    static <T> void save(T object, java.util.function.Consumer<T> change) {
                        change.accept(object);
                        dev.reknit.runtime.durable.Checkpoints.checkpoint(object);
                    }
                    Main() {
                        save(new Gone(), it -> it.n++); save(new Old(), it -> it.n++); save(new Zed(), it -> it.n++);
                        save(new Named(), it -> it.n++); save(new Keyed(), it -> it.n++); save(new Moved(), it -> it.n++);
                        save(new Narrow(), it -> it.n++); save(new Frozen(), it -> it.n++);
                        save(new Sorted(), it -> it.n.put("a", 1L)); save(new Typed(), it -> it.n.put("a", 1L));
                        save(new Unique(), it -> it.n.addAll(List.of("a", "a")));
                        save(new Ranked(), it -> it.n.addAll(List.of("a", "b")));
                        save(new Owner(), it -> it.part.n++); save(new Boxed(), it -> it.box.n().add("a"));
                        save(new Prior(), it -> it.n++);
                    }|
                    Main() {
                        for (Runnable each : List.<Runnable>of(
                                Narrow::new, Typed::new, Renamed::new, Later::new, Lost::new, Abe::new, Unique::new,
                                Keyed::new, Boxed::new)) {
                            try { each.run(); throw new AssertionError(); } catch (StateRecoveryException expected) { }
                        }
                        String found = List.of(new Young().n, new Frozen().n, new Sorted().n, new Ranked().n,
                                new Owner().part.limit).toString();
                        if (!found.equals("[1, 2, {a=1}, [b, a], 5]")) {
                            throw new AssertionError(found);
                        }
                    }]]
                }
                """;
        assertThat(check(deploy(source).woven()).failures()).isEmpty();
        Build next = version(source, 2);

        Result result = check(next.woven());

        assertThat(result.failures())
                .as(result.text)
                .containsExactly(
                        "rejected:Boxed",
                        "rejected:Narrow",
                        "rejected:Prior",
                        "rejected:Typed",
                        "rejected:Unique",
                        "rejected:Zed.n",
                        "rejected:fixed",
                        "unclaimed:Gone",
                        "unclaimed:Keyed",
                        "unclaimed:Moved");
        result.is(1, "15 objects checked", "@FormerNames(\"Gone\")", "unchecked:Ranked.n");
        next.run(Map.of("folder", store.toString()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@Checkpointed[[|(name = \"stock\")]] [[|ADVICE]] class Stock",
                "@Checkpointed(name = \"[[old|new]]\") [[|ADVICE]] class Stock",
                "@Checkpointed(name = \"[[old|new]]\") [[|ADVICE]] class [[Stock|Depot]]"
            })
    void changedName_isRejected_andResolvedByTheAdvice(String head) throws Exception {
        String type = head.contains("Depot") ? "[[Stock|Depot]]" : "Stock";
        String source = head + " { int n; @Journaled int add() { return ++n; } }" + " class Main { Main() { if (new "
                + type + "().add() != [[1|2]]) { throw new AssertionError(); } } }";
        deploy(source);
        Build forgotten = version(source.replace("ADVICE", ""), 2);
        assertThat(check(forgotten.woven()).failures())
                .singleElement()
                .asString()
                .startsWith("unclaimed:");

        Throwable rejection = catchThrowable(() -> forgotten.run(Map.of("folder", store.toString())));

        assertThat(rejection).rootCause().isInstanceOf(StateRecoveryException.class);
        String advice = rejection.getCause().getMessage().replaceAll(".*(@FormerNames\\(.*?\\)).*", "$1");
        version(source.replace("ADVICE", advice), 2).run(Map.of("folder", store.toString()));
    }

    @Test
    void newClassBesideARemovedOne_startsOnceTheLossIsAccepted() throws Exception {
        deploy(
                "@Checkpointed class A { int n; @Journaled void add() { n++; } } class Main { Main() { new A().add(); } }");
        String next = "@Checkpointed class B { int [[m|n]]; } class Main { Main() { new B(); } }";

        for (Build each : List.of(version(next, 1), version(next, 2))) {
            assertThatThrownBy(() -> each.run(Map.of("folder", store.toString())))
                    .hasStackTraceContaining("reknit.store.default.acceptLoss = A");
        }
        version(next, 1).run(Map.of("folder", store.toString(), "acceptLoss", "A"));
    }

    @Test
    void twoStates_ofWhichNoneIsTheOwn_areResolvedByTheAdvice() throws Exception {
        String members = "{ int n; @Journaled void add(int more) { n += more; } }";
        deploy("@Checkpointed class A" + members + "@Checkpointed class B" + members
                + "class Main { Main() { new A().add(1); new B().add(2); } }");
        String merged = "@FormerNames({[[\"A\",|]] \"B\"}) @Checkpointed class C" + members
                + "class Main { Main() { if (new C().n != 2) { throw new AssertionError(); } } }";

        check(version(merged, 1).woven()).is(1, "to continue with the other, remove \"A\" instead");

        version(merged, 2).run(Map.of("folder", store.toString()));
    }

    @Test
    void twoStates_ofWhichOneIsTheOwn_areResolvedByTheAdvice() throws Exception {
        String members = "{ @Key final String id = \"a\"; int n; @Journaled void add(int more) { n += more; } }";
        deploy("@Checkpointed class A" + members + "@Checkpointed class B" + members
                + "class Main { Main() { new A().add(1); new B().add(2); } }");
        String merged = "@FormerNames(\"A\") @Checkpointed[[|(name = \"A\")]] class B" + members
                + "class Main { Main() { if (new B().n != 1) { throw new AssertionError(); } } }";

        check(version(merged, 1).woven())
                .is(1, "@Checkpointed(name = \"A\"), and keep @FormerNames", "all keys under the name B");

        version(merged, 2).run(Map.of("folder", store.toString()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void constructedCollections_needNoStoredComparatorOrEnumType(boolean recoverFinals) throws Exception {
        String source = """
                enum Size { [[SMALL,|]] LARGE }
                class [[Down|Descending]] implements Comparator<String> {
                    public int compare(String a, String b) { return b.compareTo(a); }
                }
                @Checkpointed(recoverFinals = %s) class Shelf {
                    final EnumMap<Size, String> sizes = new EnumMap<>(Size.class);
                    final Set<String> names = new TreeSet<>(new [[Down|Descending]]());
                    @Journaled void add() { names.add("a" + names.size()); }
                }
                class Main { Main() { new Shelf().add(); } }
                """.formatted(recoverFinals);
        deploy(source);
        Build next = version(source, 2);

        Result result = check(next.woven());

        Throwable rejection = catchThrowable(() -> next.run(Map.of("folder", store.toString())));
        assertThat(result.code).as("%s%s", result.text, rejection).isEqualTo(rejection == null ? 0 : 1);
    }

    @Test
    void storeInUse_isChecked_withItsPendingCalls() throws Exception {
        String source = """
                @Checkpointed(journal = JournalMode.CALLS) class Till {
                    int sum;
                    @Journaled void [[add|book]](int cents) { sum += cents; }
                    @Journaled void tip([[long|int]] cents) { sum++; }
                    @Journaled void reset() { sum = 0; }
                }
                class Main {[[
                    Main() {
                        Till till = new Till(); till.reset(); till.add(1); till.add(2); till.tip(3);
                        ((Runnable) System.getProperties().remove("whileRunning")).run();
                    }|]]
                }
                """;
        Path next = version(source, 2).woven();
        Result[] result = {null};
        System.getProperties().put("whileRunning", (Runnable) () -> result[0] = check(next));

        deploy(source);

        result[0].is(1, "no @Journaled method", "note  unchecked:Till.reset");
        assertThat(result[0].failures()).containsExactly("unreplayable:Till.add", "unreplayable:Till.tip");
        check(next).is(0, "Every stored value arrives");
    }

    @Test
    void applicationCode_constructsAndOpensNothing() throws Exception {
        String source = """
                @Checkpointed class Shop {
                    [[|static final Shop ONLY = new Shop();]]
                    int n;
                    @Journaled void add() { n++; }
                    [[|@AfterRecovery void fail() { throw new AssertionError(); }]]
                }
                class Main { Main() { new Shop().add(); } }
                """;
        deploy(source);
        Path next = version(source, 2).woven();
        Path configured = folder.resolve("configured");
        Files.writeString(
                next.resolve("reknit.properties"),
                "reknit.store.default.folder=" + configured.toString().replace('\\', '/'));

        check(next).is(0, "Its @AfterRecovery methods were not called");

        assertThat(configured).doesNotExist();
    }

    @Test
    void springBootJarAndLibraryFolder_areSearched() throws Exception {
        deploy(CARTS);
        Map<String, byte[]> classes = files(version(CARTS, 2).woven());
        byte[] library = zip(Map.of("Cart.class", classes.remove("Cart.class")));
        Map<String, byte[]> boot = new TreeMap<>(Map.of("BOOT-INF/lib/domain.jar", library));
        classes.forEach((name, bytes) -> boot.put("BOOT-INF/classes/" + name, bytes));
        Path lib = Files.createDirectory(folder.resolve("lib"));
        Files.write(lib.resolve("domain.jar"), library);
        Files.write(lib.resolve("parts.jar"), zip(classes));

        check(Files.write(folder.resolve("app.jar"), zip(boot))).is(1, "rejected:Line.qty");
        check(lib + "/*").is(1, "rejected:Line.qty");
    }

    private static byte[] zip(Map<String, byte[]> files) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            for (Map.Entry<String, byte[]> each : files.entrySet()) {
                zip.putNextEntry(new ZipEntry(each.getKey()));
                zip.write(each.getValue());
            }
        }
        return bytes.toByteArray();
    }

    @Test
    void encryptedStoreAndItsBackup_needTheKey() throws Exception {
        Path keys = Files.createTempFile(folder, "store", ".keys");
        Files.writeString(keys, "one = " + Base64.getEncoder().encodeToString(new byte[32]));
        version(CARTS, 1).run(Map.of("folder", store.toString(), "encryption", "file:" + keys));
        Build next = version(CARTS, 2);
        Path backups = folder.resolve("backups");
        reknit("backup", store, "--to", backups, "--key-file", keys).is(0, "backup 1");

        check(next.woven()).is(3, "encrypted with key 'one'", "--key-file");
        check(next.woven(), "--key-file", keys).is(1, "rejected:Line.qty (2 objects");
        reknit("check", backups, "-cp", next.woven()).is(3, "--key-file");
        reknit("check", backups, "-cp", next.woven(), "--key-file", keys).is(1, "rejected:Line.qty (2 objects");
        try (URLClassLoader loader = next.loader()) {
            Class<?> cart = loader.loadClass("Cart");
            assertThatThrownBy(() -> SavedStore.in(store).assertRecoverableBy(cart))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("key");
            assertThatThrownBy(() ->
                            SavedStore.in(store).withKeys(KeyRing.ofFile(keys)).assertRecoverableBy(cart))
                    .hasMessageContaining("rejected:Line.qty");
        }
    }

    @Test
    @EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
    void database_isChecked_whetherSharedOrNot() throws Exception {
        deploy(CARTS);
        Path next = version(CARTS, 2).woven();
        try (PostgresDatabase database = new PostgresDatabase()) {
            reknit("copy", store, database.url() + "#own").is(0, "");
            reknit("copy", store, database.url(), "--shared").is(0, "");

            reknit("check", database.url(), "-cp", next).is(1, "rejected:Line.qty (2 objects");
            reknit("check", database.url() + "#own", "-cp", next).is(1, "unclaimed:Cart", "checked as \"own\"");
            reknit("check", database.url() + "#own", "-cp", next, "--store=default")
                    .is(1, "rejected:Line.qty (2 objects");
        }
    }

    @Test
    void unusableBuildOrStore_isAnError() throws Exception {
        Build build = deploy(CARTS);
        String failing = CARTS.replace("Cart(String id)", "static int size = Integer.parseInt(\"x\"); Cart(String id)");

        check(folder.resolve("app.jar")).is(3, "app.jar, which does not exist");
        check(build.woven().resolve("Cart.class")).is(3, "neither a folder nor a jar");
        check(build.woven().getParent()).is(3, "no durable class");
        check(build.plain()).is(3, "Cart is not woven");
        check(version(failing, 1).woven()).is(3, "Cannot load Cart: java.lang.NumberFormatException");
        Path base = Files.move(build.woven().resolve("Base.class"), folder.resolve("Base.class"));
        check(build.woven()).is(3, "Cannot load", "NoClassDefFoundError: Base");
        Files.move(base, build.woven().resolve("Base.class"));

        for (Map.Entry<String, byte[]> each : files(store).entrySet()) {
            int at = new String(each.getValue(), StandardCharsets.ISO_8859_1).indexOf("qty");
            if (at >= 0) {
                byte[] damaged = each.getValue().clone();
                damaged[at] ^= 1;
                Files.write(store.resolve(each.getKey()), damaged);
                check(build.woven()).is(3, "is damaged: " + each.getKey(), "reknit repair");
                Files.write(store.resolve(each.getKey()), each.getValue());
            }
        }
        check(build.woven()).is(0, "2 objects checked");
    }
}
