package dev.reknit.weaver.track;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.reknit.weaver.LibraryWeaver;
import dev.reknit.weaver.model.ClassIndex;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.utility.OpenedClassReader;
import org.junit.jupiter.api.Test;

/** In a named library, a call gets no use barrier if it certainly only reads, and exchanges only values. */
class ReadingCallsTest {
    private static final String SIDE = """
            package game;
            // Build names the file after these words: class Side
            public enum Side {
                LEFT, RIGHT;
                public Side opposite() { return values()[1 - ordinal()]; }
            }""";

    private static final String RULES = """
            package game;
            public class Rules {
                static int[] table = {1, 2};
                static java.util.List<Integer> list = new java.util.ArrayList<>();
                private int limit;

                static int arithmetic(int value) { return Math.abs(value) + table[0] + Deep.value(value); }
                static int recursive(int value) {
                    if (value < 0) throw new IllegalArgumentException("negative: " + value);
                    return value == 0 ? 0 : recursive(value - 1);
                }
                final int finalGetter() { return limit; }

                int overridable() { return limit; }
                final int writesField() { return limit++; }
                static int writesElement() { return table[0]++; }
                static int cycleWithWriter(int value) { return value == 0 ? writesElement() : cycleMember(value); }
                static int cycleMember(int value) { return cycleWithWriter(value - 1); }
                static boolean callsCollection() { return list.add(1); }
                static int callsLambda() { return ((java.util.function.IntSupplier) () -> table[0]++).getAsInt(); }
                static int loadsClass(String name) throws Exception { return Class.forName(name) == null ? 0 : 1; }
                static native int isNative();
                static int[] returnsState() { return table; }
                static int receivesState(int[] state) { return state[0]; }
                static void returnsNothing() {}
                @dev.reknit.Retry final int hasPolicy() { return limit; }
            }""";

    private static final String GAME = """
            package game;
            public class Game {
                private int turn;

                void play(Rules rules, Side side) throws Exception {
                    turn = side.ordinal() + side.opposite().name().length();
                    Rules.arithmetic(1); Rules.recursive(1); rules.finalGetter();
                    rules.overridable(); rules.writesField(); Rules.writesElement(); Rules.cycleWithWriter(1);
                    Rules.cycleMember(1); Rules.callsCollection(); Rules.callsLambda(); Rules.loadsClass("x");
                    Rules.isNative(); Rules.returnsState(); Rules.receivesState(null); Rules.returnsNothing();
                    rules.hasPolicy();
                }
            }""";

    private static final List<String> ALL = List.of("game/Game", "game/Side", "game/Rules", "game/Deep");

    private static String deep(String result) {
        return "package game; class Deep { static int calls; static int value(int n) { return " + result + "; } }";
    }

    @Test
    void onlyCallsThatMayWrite_areAnnounced() {
        assertThat(announced(wovenAsLibrary(Build.of(SIDE, RULES, GAME, deep("n")), ALL)))
                .contains(
                        "overridable",
                        "writesField",
                        "writesElement",
                        "cycleWithWriter",
                        "cycleMember",
                        "callsCollection",
                        "callsLambda",
                        "loadsClass",
                        "isNative",
                        "returnsState",
                        "receivesState",
                        "returnsNothing",
                        "hasPolicy")
                .doesNotContain("ordinal", "opposite", "name", "arithmetic", "recursive", "finalGetter");
    }

    @Test
    void indirectCalleeThatBecomesAWriter_bringsTheBarrierBack() {
        Build changed = Build.of(SIDE, RULES, GAME, deep("n")).compile(deep("calls++"));

        assertThat(announced(wovenAsLibrary(changed, ALL)))
                .contains("arithmetic")
                .doesNotContain("recursive");
    }

    @Test
    void calleeOutsideTheLibrary_mayBeReplacedByAWriter() {
        Build build = Build.of(SIDE, RULES, GAME, deep("n"));

        assertThat(announced(wovenAsLibrary(build, List.of("game/Game", "game/Side", "game/Rules"))))
                .contains("arithmetic")
                .doesNotContain("recursive");
    }

    @Test
    void application_announcesCallsThatOnlyRead() {
        String game = GAME.replace("void play", "@dev.reknit.Checkpointed void play");

        assertThat(announced(Build.of(SIDE, RULES, game, deep("n")).weave().classFile("game/Game")))
                .contains("ordinal", "opposite", "name", "arithmetic", "recursive", "finalGetter");
    }

    @Test
    void application_rollsBackAWriteToWhichOnlyAReadingCallLeads() throws ReflectiveOperationException {
        Build build = Build.of("""
                package shop;
                final class Ids {
                    static final java.util.concurrent.atomic.AtomicInteger NEXT =
                            new java.util.concurrent.atomic.AtomicInteger();
                    static int limit = 100;
                    static int limit() { return limit; }
                }""", """
                package shop;
                final class Invoices {
                    static String number() { return "I" + Ids.NEXT.incrementAndGet(); }
                }""", """
                package shop;
                public class Billing implements Runnable {
                    private final java.util.concurrent.atomic.AtomicInteger issued = Ids.NEXT;
                    private String last = "";

                    @dev.reknit.Checkpointed
                    void issue() {
                        if (issued.get() < Ids.limit()) last = Invoices.number();
                        throw new IllegalStateException();
                    }

                    public void run() { issue(); }

                    public String toString() { return issued + " issued"; }
                }""");
        Runnable billing = build.weave().create("shop.Billing");

        assertThatIllegalStateException().isThrownBy(billing::run).withNoCause();
        assertThat(billing).hasToString("0 issued");
    }

    /** Returns the class file of the game, woven as part of a library with the given classes. */
    private static byte[] wovenAsLibrary(Build build, List<String> names) {
        Map<String, byte[]> classes = new TreeMap<>();
        names.forEach(each -> classes.put(each, build.classFile(each)));
        ClassIndex others = ClassIndex.of(Build.class.getClassLoader());
        ClassIndex index = new ClassIndex(name -> ALL.contains(name) ? build.classFile(name) : others.read(name));
        return new LibraryWeaver(classes, List.of(), List.of("game/Game"), index)
                .weave("game/Game", build.classFile("game/Game"));
    }

    /** Returns the methods whose calls in a class follow a use barrier. */
    private static Set<String> announced(byte[] classFile) {
        Set<String> found = new TreeSet<>();
        MethodVisitor calls = new MethodVisitor(OpenedClassReader.ASM_API) {
            private boolean isAnnounced;

            @Override
            public void visitMethodInsn(int opcode, String owner, String name, String type, boolean isInterface) {
                if (owner.equals(Names.USE_LOG)) {
                    isAnnounced = !name.equals("returned");
                } else if (isAnnounced) {
                    found.add(name);
                }
            }
        };
        ClassVisitor methods = new ClassVisitor(OpenedClassReader.ASM_API) {
            @Override
            public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] thrown) {
                return calls;
            }
        };
        OpenedClassReader.of(classFile).accept(methods, 0);
        return found;
    }
}
