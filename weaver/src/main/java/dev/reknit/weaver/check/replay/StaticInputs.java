package dev.reknit.weaver.check.replay;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.NestTraversal;
import dev.reknit.weaver.check.OtherThreads;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.CallGraph;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.LibraryInputs;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.model.Unrecorded;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Finds the inputs of a journaled method, through any class of the application, that may differ on replay: static
 * fields (including final counters, generators and thread locals), system properties, and unrecorded sources in other
 * classes and in libraries.
 */
final class StaticInputs {
    private static final Set<String> GENERATORS =
            Set.of("Ljava/util/Random;", "Ljava/util/SplittableRandom;", "Ljava/util/random/RandomGenerator;");

    private static final Set<String> MUTABLE_HOLDERS = Set.of(
            "Ljava/lang/ThreadLocal;",
            "Ljava/lang/InheritableThreadLocal;",
            "Ljava/lang/ScopedValue;",
            "Ljava/util/concurrent/atomic/AtomicBoolean;",
            "Ljava/util/concurrent/atomic/AtomicReference;",
            "Ljava/util/concurrent/atomic/AtomicInteger;",
            "Ljava/util/concurrent/atomic/AtomicLong;");

    /** Thread locals that exist only because their value, such as a formatter, is not thread-safe. */
    private static final Pattern PER_THREAD_HELPERS =
            Pattern.compile(".*<Ljava/.*(Format|Builder|Buffer|Digest|SecureRandom);>;");

    private final AnnotationUse at;
    private final Problems problems;
    private final CodeUses code;
    private final Predicate<String> isLibrary;
    private final Use journaledMethod;

    /** The calls by which the journaled method hands work to other threads. */
    private final Set<String> threads;

    private final boolean isReplicated;

    private StaticInputs(AnnotationUse at, Problems problems) {
        this.at = at;
        this.problems = problems;
        this.code = new CodeUses(at.index());
        this.isLibrary = CallGraph.ofLibraries(at.index(), at.type());
        this.journaledMethod = new Use(
                /* isField= */ false,
                at.type().name(),
                at.guarded().name(),
                at.guarded().descriptor());
        this.threads = OtherThreads.calls(at);
        this.isReplicated = !at.type().isWoven()
                && at.index().annotation(at.type(), ReplicatedCheck.ANNOTATION).isPresent();
    }

    static void check(AnnotationUse at, Problems problems) {
        new StaticInputs(at, problems).checkReachableMethods();
    }

    private void checkReachableMethods() {
        for (Use method : CallGraph.reach(at.index(), code, at.type(), List.of(journaledMethod), List.of())) {
            for (Use each : code.of(method)) {
                checkUse(each, method);
            }
        }
    }

    /** Checks one field access or call in the code of a reachable method. */
    private void checkUse(Use use, Use method) {
        if (!threads.isEmpty()) {
            LibraryInputs.ofPlatform(use).ifPresent(this::warnOfThreads);
        }
        String generator = isReplicated ? unrecordedGenerator(use) : null;
        if (generator != null) {
            rejectGenerator(generator, method);
        } else if (use.isField() && isChangingStatic(use)) {
            warnOfStaticField(use);
        } else if (LibraryInputs.isProperty(use.owner(), use.name())) {
            warnOfProperty(method.owner());
        } else if (isLibrary.test(use.owner())) {
            LibraryInputs.of(at.index(), code, use).ifPresent(input -> warnOfLibrary(use, input));
        } else if (!use.isField() && !method.owner().equals(at.type().name())) {
            Unrecorded.source(use.owner(), use.name(), use.descriptor())
                    .map(source -> source + " in " + NestTraversal.simpleName(method.owner()))
                    .ifPresent(source -> ReplayCheck.warnOfSource(at, source, problems));
        }
    }

    /** Names the random generator that a use obtains, if replay cannot reproduce its numbers; otherwise null. */
    private @Nullable String unrecordedGenerator(Use use) {
        if (!use.isField()) {
            return Unrecorded.source(use.owner(), use.name(), use.descriptor())
                    .filter(_ -> use.owner().contains("Random"))
                    .orElse(null);
        }
        return GENERATORS.contains(use.descriptor()) && isChangingStatic(use)
                ? "the static field " + NestTraversal.simpleName(use.owner()) + "." + use.name()
                : null;
    }

    private boolean isChangingStatic(Use use) {
        return !RawClassFile.isPlatform(use.owner())
                && at.index()
                        .find(use.owner())
                        .flatMap(each -> each.field(use.name()))
                        .filter(each -> each.isStatic() && (each.access() & Opcodes.ACC_SYNTHETIC) == 0)
                        .filter(each -> !each.isFinal() || changesThoughFinal(each))
                        .isPresent();
    }

    private static boolean changesThoughFinal(FieldModel field) {
        return (MUTABLE_HOLDERS.contains(field.descriptor()) || GENERATORS.contains(field.descriptor()))
                && !PER_THREAD_HELPERS
                        .matcher(String.valueOf(field.signature()))
                        .matches();
    }

    // ---- messages

    private void rejectGenerator(String generator, Use method) {
        if (method.equals(journaledMethod) && generator.startsWith("ThreadLocalRandom")) {
            return; // ReplayCheck already reports that use.
        }
        problems.error(
                at,
                "draws from " + generator + ", which gives each member of the cluster other numbers;"
                        + " use new Random(), or a SecureRandom that is declared as one");
    }

    private void warnOfStaticField(Use field) {
        problems.warning(
                WeaveCode.REPLAY_INPUT_UNRECORDED,
                at,
                "uses the static field " + NestTraversal.simpleName(field.owner()) + "." + field.name()
                        + ", which is not part of the object and may hold something else when the call"
                        + " is replayed; make it a field of the object, or pass the value as an"
                        + " argument");
    }

    private void warnOfProperty(String reader) {
        problems.warning(
                WeaveCode.REPLAY_INPUT_UNRECORDED,
                at,
                "reads a system property in " + NestTraversal.simpleName(reader)
                        + ", which may differ when the call is replayed; let the caller read it, and pass the"
                        + " result");
    }

    private void warnOfThreads(String input) {
        problems.warning(
                WeaveCode.REPLAY_INPUT_UNRECORDED,
                at,
                "reads " + input + ", and hands work to other threads by " + String.join(", ", threads)
                        + ". Their inputs are not recorded, and differ when the call is replayed; read the value"
                        + " in this thread");
    }

    private void warnOfLibrary(Use use, String input) {
        String type = NestTraversal.simpleName(use.owner());
        String used = use.name().equals("<init>") ? "new " + type : type + "." + use.name();
        problems.warning(
                WeaveCode.REPLAY_INPUT_UNRECORDED,
                at,
                "uses " + used + (use.isField() ? "" : "(…)") + ", which may read " + input
                        + ". Libraries are not recorded, so it may return a different value when the call is"
                        + " replayed; read the value in the caller, and pass it as an argument");
    }
}
