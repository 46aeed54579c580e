package dev.reknit.weaver.check.state;

import dev.reknit.runtime.encoding.types.Remedies;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.CapturableTypes.Kind;
import dev.reknit.runtime.state.CapturableTypes.Verdict;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.check.Lambdas;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Signatures;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.check.TypeUse;
import dev.reknit.weaver.check.Types;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.SerialForms;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Searches the declared types of fields for state that cannot be captured or saved, and collects the types that it
 * meets. State is <i>captured</i> when it is copied for a rollback, <i>saved</i> when it is written to a store, and
 * <i>recorded</i> when a workflow stores it as a value. {@link TypeVerdicts} judges each single class.
 *
 * <p>The search is breadth-first, so that the shortest path to a class is reported. Each <i>use</i>, a class with its
 * type arguments, is inspected once, so cycles end, and the number of uses is bounded. An actual value may be less
 * capturable than its field's type; that is detected at run time.
 *
 * <p>{@link #captured} or {@link #saved} creates a search, {@link #object} and {@link #arguments} add its roots, and
 * {@link #obstacles} runs it. Only then are the other results valid.
 */
public final class StateWalk {
    private static final int MAX_USES = 10_000;

    private final Types types;
    private final TypeVerdicts verdicts;
    /** Whether the state must also be written to a store, and not only be rolled back. */
    private final boolean saved;
    /** Whether the roots are values that a workflow records. Implies {@link #saved}. */
    private final boolean recorded;

    private final Queue<Step> pending = new ArrayDeque<>();
    private final Set<TypeUse> seen = new HashSet<>();
    /**
     * The uses that were inspected in {@linkplain Step#hidden hidden} steps. They are inspected again if another step
     * reaches them.
     */
    private final Set<TypeUse> seenHidden = new HashSet<>();

    /** The declared type and remedy of each obstacle, so that each such pair is reported once. */
    private final Set<String> reported = new HashSet<>();
    // The results; see their getters.
    private final List<Obstacle> obstacles = new ArrayList<>();
    private final Set<String> declared = new LinkedHashSet<>();
    private final Set<String> inherited = new LinkedHashSet<>();
    private final Map<String, String> unsupported = new LinkedHashMap<>();
    /** The first step that has led to each library class. */
    private final Map<String, Step> libraries = new LinkedHashMap<>();

    private final Set<String> exposed = new LinkedHashSet<>();
    private final Set<String> enums = new LinkedHashSet<>();

    /** The application of the walked object; null if only arguments are walked. */
    private @Nullable Application application;

    /**
     * State that cannot be captured or saved, described in a sentence.
     *
     * @param certain whether the problem affects every instance of the type, rather than most instances
     */
    public record Obstacle(String message, boolean certain) {
        /** Reports this obstacle: as an error if it is certain, otherwise as a warning. */
        public void report(Subject at, Problems problems) {
            if (certain) {
                problems.error(at, message);
            } else {
                problems.warning(WeaveCode.STATE_MAY_HOLD_LAMBDA, at, message);
            }
        }
    }

    /**
     * A type that is still to be inspected.
     *
     * @param path the fields and elements that lead from a root to the type, as shown in messages
     * @param type the declared type, or one of its supertypes
     * @param declared the type as declared
     * @param remedy the fix to suggest if the type cannot be captured; begins with "; "
     * @param isSupertype whether {@code type} is a supertype of the declared type
     * @param hidden whether the type is internal to a library, and so might not be part of the state; such a type is
     *     never reported as an obstacle
     */
    private record Step(
            String path, TypeUse type, String declared, String remedy, boolean isSupertype, boolean hidden) {
        Step(String path, TypeUse type, String declared, String remedy) {
            this(path, type, declared, remedy, false, false);
        }

        /** Returns the step for an element or a type argument of this type. */
        Step inside(String path, TypeUse type) {
            return new Step(path, type, type.display(), remedy, false, hidden);
        }

        /** Returns the step for a supertype of this type. */
        Step as(TypeUse supertype) {
            return new Step(path, supertype, declared, remedy, true, hidden);
        }

        Step hiddenIf(boolean more) {
            return new Step(path, type, declared, remedy, isSupertype, hidden || more);
        }
    }

    /** Creates a search for state that cannot be captured. */
    static StateWalk captured(Types types) {
        return new StateWalk(types, /* saved= */ false, /* recorded= */ false);
    }

    /** Creates a search for state that cannot be captured, or cannot be written to a store. */
    static StateWalk saved(Types types) {
        return new StateWalk(types, /* saved= */ true, /* recorded= */ false);
    }

    /** Returns the reasons why a workflow cannot record values of a type. */
    public static List<Obstacle> recorded(Types types, String path, TypeUse value) {
        StateWalk walk = new StateWalk(types, /* saved= */ true, /* recorded= */ true);
        walk.pending.add(
                new Step(path, value.bind(Map.of()), value.display(), "; use data, such as an id, a record or a list"));
        return walk.obstacles().stream().filter(Obstacle::certain).toList();
    }

    private StateWalk(Types types, boolean saved, boolean recorded) {
        this.types = types;
        this.verdicts = new TypeVerdicts(types);
        this.saved = saved;
        this.recorded = recorded;
    }

    /** Adds an instance of a class as a root of the search. */
    void object(ClassModel type) {
        application = Application.of(types.index(), type.name());
        String name = simpleName(type);
        TypeUse.Named use = new TypeUse.Named(type.name(), List.of());
        String remedy = "; move the state into a class of its own";
        inspectClass(new Step(name, use, type.binaryName(), remedy), use, type);
    }

    /**
     * Adds the arguments of a method as roots.
     *
     * @param orElse a remedy other than changing a parameter; may be empty
     */
    void arguments(MethodModel method, String orElse) {
        List<TypeUse> parameters = Signatures.parameters(method);
        for (int i = 0; i < parameters.size(); i++) {
            TypeUse type = parameters.get(i).bind(Map.of());
            if (saved && type instanceof TypeUse.Named named && Lambdas.isTask(named.name())) {
                continue; // The check of @Journaled rejects this parameter.
            }
            String remedy = "; change parameter " + (i + 1) + orElse;
            pending.add(new Step("argument " + (i + 1), type, type.display(), remedy));
        }
    }

    // ---- results

    /** Returns the application's classes and interfaces that are declared types of fields, elements and arguments. */
    Set<String> declared() {
        return declared;
    }

    /** Returns the superclasses of the declared types. */
    Set<String> inherited() {
        return inherited;
    }

    /** Returns the application's enums that are declared types of fields, elements and arguments. */
    Set<String> enums() {
        return enums;
    }

    /** Returns the declared types and their superclasses that are not internal to the serialized form of a library. */
    Set<String> exposed() {
        return exposed;
    }

    /** Returns the messages about JDK types that can be rolled back but not saved, by their paths. */
    Map<String, String> unsupported() {
        return unsupported;
    }

    /**
     * Describes a problem with a field of a class. The user cannot change a library's class, so its problem is reported
     * for the application's field that leads to it.
     */
    String inField(ClassModel type, String field, String problem, String remedy) {
        Step step = libraries.get(type.name());
        return step == null
                ? type.simpleName() + "." + field + " " + problem + "; " + remedy
                : step.path() + " is a " + step.declared() + ", whose field " + field + " " + problem
                        + remediesKeepingData(step, Remedies.UNCAPTURABLE);
    }

    // ---- the search

    /** Runs the search, and returns the obstacles. */
    List<Obstacle> obstacles() {
        for (Step step = pending.poll(); step != null; step = pending.poll()) {
            visit(step);
        }
        return obstacles;
    }

    private void visit(Step step) {
        if (step.type() instanceof TypeUse.Array array) {
            pending.add(step.inside(step.path() + "[]", array.element()));
        } else if (step.type() instanceof TypeUse.Named use) {
            visitClass(step, use);
        }
    }

    /** Applies the rules for stored state, if the state is stored, and then those for capture. */
    private void visitClass(Step step, TypeUse.Named use) {
        String name = use.name();
        if (recorded && verdicts.hasCodec(name)) {
            return;
        }
        String whyNotStored = whyNotStored(step, name);
        if (whyNotStored != null) {
            refuse(step, whyNotStored);
            return;
        }
        if (saved && Lambdas.mayBe(name)) {
            if (!step.isSupertype()) {
                warnOfLambda(step);
            }
            return;
        }
        Verdict verdict = verdicts.ofCapture(name);
        if (saved && !recorded && verdict.kind() != Kind.REFUSED) {
            noteIfWithoutSerializer(step, name);
        }
        switch (verdict.kind()) {
            case SHARED -> {} // Kept by reference, so its contents do not matter.
            case REFUSED -> refuse(step, verdict.reason());
            case CAPTURED -> enqueueTypeArguments(step, use);
            case UNKNOWN -> inspectClassWithoutRule(step, use);
        }
    }

    /** Returns why a class cannot be recorded or saved, whichever this search asks; null if no reason is known. */
    private @Nullable String whyNotStored(Step step, String name) {
        if (!recorded) {
            return saved ? verdicts.whyNotSaved(name) : null;
        }
        // While no class has been inspected, the step is the recorded value itself or an element of it.
        if (!step.isSupertype() && Lambdas.isTask(name) && seen.isEmpty()) {
            return "which is code";
        }
        return verdicts.whyNotRecorded(name, step.isSupertype());
    }

    /** Searches a type on which {@link CapturableTypes} has no verdict, through its type arguments and fields. */
    private void inspectClassWithoutRule(Step step, TypeUse.Named use) {
        if (TypeVerdicts.isPlatform(use.name())) {
            if (verdicts.isContainer(use.name())) {
                enqueueTypeArguments(step, use);
            }
            return;
        }
        ClassModel type = types.index().find(use.name()).orElse(null);
        if (type == null) {
            return;
        }
        if (!step.isSupertype() && isNotWovenWithApplication(type)) {
            // The fields of a library's container class may not reveal the type of its elements.
            enqueueTypeArguments(step.hiddenIf(!verdicts.isContainer(use.name())), use);
        }
        if (type.isInterface()) {
            if (!step.isSupertype()) {
                declared.add(use.name());
                expose(step, type);
            }
        } else if ((type.access() & Opcodes.ACC_ENUM) != 0) {
            enums.add(use.name());
        } else {
            inspectClass(step, use, type);
        }
    }

    private void enqueueTypeArguments(Step step, TypeUse.Named use) {
        boolean keyed = types.is(use.name(), "java/util/Map") && use.arguments().size() == 2;
        for (int i = 0; i < use.arguments().size(); i++) {
            String path = step.path() + (keyed && i == 0 ? ".key()" : "[]");
            pending.add(step.inside(path, use.arguments().get(i)));
        }
    }

    /** Adds a class to the results, and its supertypes and state fields to the search, once for each use. */
    private void inspectClass(Step step, TypeUse.Named use, ClassModel type) {
        if (!markSeen(step, use)) {
            return;
        }
        Signatures.Declaration declaration = Signatures.of(type);
        Map<String, TypeUse> variables = declaration.arguments(use);
        for (TypeUse.Named supertype : declaration.supertypes()) {
            if (CapturableTypes.verdict(Display.dotted(supertype.name())).kind() == Kind.SHARED) {
                return; // If a supertype is kept by reference, so is this class, and its fields do not matter.
            }
            pending.add(step.as(supertype.bind(variables)).hiddenIf(isCoveredByForm(supertype.name(), type)));
        }
        if (saved && TypeVerdicts.extendsPlatformState(type)) {
            refuseSubclassOfPlatform(step, type);
        }
        (step.isSupertype() ? inherited : declared).add(use.name());
        expose(step, type);
        boolean areFieldsHidden = isSavedByForm(type) || step.hidden();
        boolean isLibrary = application != null && !application.has(type.name());
        if (isLibrary) {
            libraries.putIfAbsent(use.name(), step);
        }
        for (FieldModel field : type.fields()) {
            if (State.has(field) && !isFinalComparator(field)) {
                TypeUse of = Signatures.of(field).bind(variables);
                // The fields of a library's class keep the remedy for the application's field that leads to them.
                String remedy = recorded || isLibrary ? step.remedy() : remedyForField(type, field);
                Step next = new Step(step.path() + "." + field.name(), of, of.display(), remedy);
                pending.add(next.hiddenIf(areFieldsHidden));
            }
        }
    }

    /**
     * Records that a use is inspected. Returns false if it was inspected before, or the search has reached its limit.
     */
    private boolean markSeen(Step step, TypeUse.Named use) {
        if (seen.size() + seenHidden.size() >= MAX_USES || seen.contains(use)) {
            return false;
        }
        return step.hidden() ? seenHidden.add(use) : seen.add(use);
    }

    /** Such a field is no obstacle, because a lambda that the constructor sets is saved by the name of the field. */
    private static boolean isFinalComparator(FieldModel field) {
        return field.isFinal() && field.descriptor().equals("Ljava/util/Comparator;");
    }

    private void expose(Step step, ClassModel type) {
        if (!step.hidden()) {
            exposed.add(type.name());
        }
    }

    /** Whether the state that a class inherits from a supertype is saved by a library's serialized form. */
    private boolean isCoveredByForm(String supertype, ClassModel type) {
        return !TypeVerdicts.isPlatform(supertype) && isSavedByForm(type) && !verdicts.inheritsPlatformState(supertype);
    }

    private boolean isNotWovenWithApplication(ClassModel type) {
        return !type.name().startsWith("dev/reknit/") && (application == null || !application.weaves(type));
    }

    /** Whether the runtime saves a class through the serialized form of a library, whatever its fields are. */
    private boolean isSavedByForm(ClassModel type) {
        return saved
                && types.index().withSuperclasses(type).stream()
                        .anyMatch(each -> !Application.isWovenAsState(each)
                                && SerialForms.isDefined(each, types.index())
                                && isNotWovenWithApplication(each));
    }

    // ---- obstacles and their remedies

    /** Records an obstacle, unless the same field was already reported on a shorter path. */
    private void refuse(Step step, String reason) {
        refuse(step, reason, step.remedy());
    }

    private void refuse(Step step, String reason, String remedy) {
        if (markReported(step)) {
            obstacles.add(new Obstacle(
                    step.path() + " is a " + step.declared() + ", " + reason + ", so it cannot be "
                            + (saved ? "saved" : "captured") + remedy,
                    /* certain= */ true));
        }
    }

    private void warnOfLambda(Step step) {
        if (markReported(step)) {
            obstacles.add(new Obstacle(
                    step.path() + " is a " + step.declared()
                            + ", and a lambda, which is code, cannot be saved; have a class of your own implement it, or "
                            + step.remedy().substring("; ".length()),
                    /* certain= */ false));
        }
    }

    /** Records that a step is reported. Returns false if it is hidden, or the same field was reported before. */
    private boolean markReported(Step step) {
        return !step.hidden() && reported.add(step.declared() + step.remedy());
    }

    private void refuseSubclassOfPlatform(Step step, ClassModel type) {
        String base = Display.dotted(String.valueOf(type.superName()));
        String remedy = recorded
                ? step.remedy()
                : remediesKeepingData(step, Remedies.forSubclassOf(base) + "; if it holds no data");
        refuse(step, "which extends " + base + " and inherits its state", remedy);
    }

    /** Adds a JDK type to {@link #unsupported} if it cannot be saved. */
    private void noteIfWithoutSerializer(Step step, String name) {
        if (!step.hidden() && !step.isSupertype() && TypeVerdicts.isPlatform(name) && JdkTypes.isUnsupported(name)) {
            unsupported.put(
                    step.path(),
                    step.path() + " is a " + step.declared() + ", which has no serializer, so it cannot be saved"
                            + remediesKeepingData(step, remedyForUnsupported(name)));
        }
    }

    /** A codec saves a value, but does not roll it back, so it is no remedy for a class that cannot be captured. */
    private static String remedyForUnsupported(String name) {
        return JdkTypes.isUncapturable(name) ? Remedies.UNCAPTURABLE : Remedies.UNSUPPORTED;
    }

    private String remedyForField(ClassModel type, FieldModel field) {
        // A record is saved with all its components, whatever their annotations are.
        return saved && (type.access() & Opcodes.ACC_RECORD) != 0
                ? "; remove " + field.name() + " from the record " + simpleName(type)
                : "; make " + simpleName(type) + "." + field.name() + " @Ephemeral";
    }

    /** Returns a remedy that keeps the data, followed by the step's own, which would drop it. */
    private static String remediesKeepingData(Step step, String remedy) {
        return "; " + remedy + ", " + step.remedy().substring("; ".length());
    }

    /** The name without package and enclosing classes. */
    private static String simpleName(ClassModel type) {
        String name = type.simpleName();
        int nested = name.lastIndexOf('$') + 1;
        return nested < name.length() && Character.isJavaIdentifierStart(name.charAt(nested))
                ? name.substring(nested)
                : name;
    }
}
