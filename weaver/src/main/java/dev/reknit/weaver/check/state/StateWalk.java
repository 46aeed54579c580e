package dev.reknit.weaver.check.state;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.CapturableTypes.Kind;
import dev.reknit.runtime.state.CapturableTypes.Verdict;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.check.Lambdas;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Signatures;
import dev.reknit.weaver.check.TypeUse;
import dev.reknit.weaver.check.Types;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.SerialForms;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Searches the declared types of fields for state that cannot be rolled back or stored, and collects the types that it
 * meets. {@link TypeVerdicts} judges each single class, and {@link ObstacleReport} words the findings.
 *
 * <p>The search is breadth-first, so that the shortest path to a class is reported. Each <i>use</i>, a class with its
 * type arguments, is inspected once, so cycles end, and the number of uses is bounded. An actual value may be less
 * capturable than its field's type; that is detected at run time.
 *
 * <p>A type is <i>hidden</i> if the search reaches it through the internals of a library class, which may save its
 * objects through its serialized form rather than through its fields. A hidden type is collected, since it might be
 * part of the state, but is never reported as an obstacle.
 *
 * <p>{@link #captured} or {@link #saved} creates a search, {@link #object} and {@link #arguments} add its roots, and
 * {@link #obstacles} runs it. Only then are the other results valid.
 */
public final class StateWalk {
    private static final int MAX_USES = 10_000;

    private final Types types;
    private final TypeVerdicts verdicts;
    private final Goal goal;
    private final ObstacleReport report;

    private final Queue<Step> pending = new ArrayDeque<>();
    private final Set<TypeUse> seen = new HashSet<>();
    /** The uses that were inspected as hidden. They are inspected again if the search also reaches them openly. */
    private final Set<TypeUse> seenHidden = new HashSet<>();

    // The components of stateTypes(): the classes that fields and elements declare, their superclasses, the enums, and
    // those of the first two kinds that are not hidden.
    private final Set<String> declared = new LinkedHashSet<>();
    private final Set<String> inherited = new LinkedHashSet<>();
    private final Set<String> enums = new LinkedHashSet<>();
    private final Set<String> exposed = new LinkedHashSet<>();

    /** The application of the root object, as opposed to its libraries. Set by {@link #object}; otherwise null. */
    private @Nullable Application application;

    /** What must be possible with the state. Each goal includes those before it. */
    private enum Goal {
        /** Copying it for a rollback. */
        CAPTURE,
        /** Writing it to a store. */
        SAVE,
        /** Storing it as an argument or result of a workflow or step. */
        RECORD
    }

    /**
     * State that cannot be captured or saved, described in a sentence.
     *
     * @param certain whether the problem affects every instance of the type, rather than most instances
     * @param library the field of a library that declares the type; null if the application declares it
     */
    public record Obstacle(
            String message, boolean certain, @Nullable LibraryField library) {
        /**
         * Reports this obstacle: as an error if it is certain and the application's, otherwise at most as a warning.
         */
        public void report(AnnotationUse at, Problems problems) {
            if (library != null) {
                if (certain && library.isBehindFinals()) {
                    problems.warning(WeaveCode.STATE_LIBRARY_FIELD, at, message);
                }
            } else if (certain) {
                problems.error(at, message);
            } else {
                problems.warning(WeaveCode.STATE_MAY_HOLD_LAMBDA, at, message);
            }
        }
    }

    /**
     * A field that the user cannot annotate. It may never have a value, so the runtime decides on it.
     *
     * @param isBehindFinals whether it and all library fields before it are final, so that it probably has a value
     */
    public record LibraryField(String className, String name, boolean isBehindFinals) {}

    /**
     * A type that is still to be inspected.
     *
     * @param path the fields and elements that lead from a root to the type, as shown in messages
     * @param type the type that a field, element or argument declares, or one of its supertypes
     * @param displayName the declared type, as shown in messages
     * @param remedy the fix to suggest for an obstacle, which names the field or parameter to change
     * @param isSupertype whether {@code type} is only a supertype of the declared type
     * @param library the last field of the path, if a library declares it
     */
    record Step(
            String path,
            TypeUse type,
            String displayName,
            String remedy,
            boolean isSupertype,
            boolean hidden,
            @Nullable LibraryField library) {
        Step(String path, TypeUse type, String displayName, String remedy) {
            this(path, type, displayName, remedy, /* isSupertype= */ false, /* hidden= */ false, /* library= */ null);
        }

        /** Returns the step for an element or a type argument of this type. */
        Step inside(String path, TypeUse type) {
            return new Step(path, type, type.display(), remedy, /* isSupertype= */ false, hidden, library);
        }

        /** Returns the step for a supertype of this type. */
        Step as(TypeUse supertype) {
            return new Step(path, supertype, displayName, remedy, /* isSupertype= */ true, hidden, library);
        }

        Step hiddenIf(boolean more) {
            return new Step(path, type, displayName, remedy, isSupertype, hidden || more, library);
        }
    }

    /** Creates a search for state that cannot be captured. */
    static StateWalk captured(Types types) {
        return new StateWalk(types, Goal.CAPTURE);
    }

    /** Creates a search for state that cannot be captured, or cannot be written to a store. */
    static StateWalk saved(Types types) {
        return new StateWalk(types, Goal.SAVE);
    }

    /** Returns the reasons why a workflow cannot record values of a type. */
    public static List<Obstacle> recorded(Types types, String path, TypeUse value) {
        StateWalk walk = new StateWalk(types, Goal.RECORD);
        walk.pending.add(
                new Step(path, value.bind(Map.of()), value.display(), "use data, such as an id, a record or a list"));
        return walk.obstacles().stream().filter(Obstacle::certain).toList();
    }

    private StateWalk(Types types, Goal goal) {
        this.types = types;
        this.verdicts = new TypeVerdicts(types);
        this.goal = goal;
        this.report = new ObstacleReport(isStored());
    }

    private boolean isStored() {
        return goal != Goal.CAPTURE;
    }

    /** Adds an instance of a class as a root of the search. */
    void object(ClassModel type) {
        application = Application.of(types.index(), type.name());
        String name = simpleName(type);
        TypeUse.Named use = new TypeUse.Named(type.name(), List.of());
        String remedy = "move the state into a class of its own";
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
            if (isStored() && type instanceof TypeUse.Named named && Lambdas.isTask(named.name())) {
                continue; // The check of @Journaled rejects this parameter.
            }
            String remedy = "change parameter " + (i + 1) + orElse;
            pending.add(new Step("argument " + (i + 1), type, type.display(), remedy));
        }
    }

    /** Runs the search, and returns the obstacles. */
    List<Obstacle> obstacles() {
        for (Step step = pending.poll(); step != null; step = pending.poll()) {
            visit(step);
        }
        return report.obstacles();
    }

    /** Returns the classes that the search has met. The weaver tracks them, and allows recovery to instantiate them. */
    StateTypes stateTypes() {
        return new StateTypes(declared, inherited, enums, exposed);
    }

    /** Returns all findings of the search, including those that are not obstacles. */
    ObstacleReport report() {
        return report;
    }

    // ---- judging one type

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
        boolean isSettled = isStored() && applyStorageRules(step, name);
        if (isSettled) {
            return;
        }
        Verdict verdict = verdicts.ofCapture(name);
        // For Goal.RECORD, a missing serializer is an obstacle, which the storage rules have already found.
        if (goal == Goal.SAVE && verdict.kind() != Kind.REFUSED) {
            report.noteIfWithoutSerializer(step, name);
        }
        switch (verdict.kind()) {
            case SHARED -> {} // Kept by reference, so its contents do not matter.
            case REFUSED -> report.refuse(step, verdict.reason());
            case CAPTURED -> enqueueTypeArguments(step, use);
            case UNKNOWN -> inspectClassWithoutRule(step, use);
        }
    }

    /** Reports a class that cannot be stored. Returns true if the class needs no further inspection. */
    private boolean applyStorageRules(Step step, String name) {
        if (goal == Goal.RECORD && verdicts.hasCodec(name)) {
            return true; // The codec records the whole value, so its fields do not matter.
        }
        String reason = goal == Goal.RECORD ? whyNotRecorded(step, name) : verdicts.whyNotSaved(name);
        if (reason != null) {
            report.refuse(step, reason);
            return true;
        }
        boolean isFunctionalInterface = Lambdas.mayBe(name);
        // A class that implements the interface is no lambda, and the lambda of a declared constant is saved by name.
        if (isFunctionalInterface
                && !step.isSupertype()
                && !types.index().constants().hasType(name)) {
            report.warnOfLambda(step);
        }
        return isFunctionalInterface;
    }

    private @Nullable String whyNotRecorded(Step step, String name) {
        // While no class has been inspected, no field has been reached, so this is the root value or an element of it.
        boolean isValueOrItsElement = !step.isSupertype() && seen.isEmpty();
        return isValueOrItsElement && Lambdas.isTask(name)
                ? "which is code"
                : verdicts.whyNotRecorded(name, step.isSupertype());
    }

    // ---- following type arguments, supertypes and fields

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
        boolean isDeclaredType = !step.isSupertype();
        if (isDeclaredType && staysUnwoven(type)) {
            // The fields of a library's class may not reveal what it holds, as in ImmutableList<Order>. Its type
            // arguments certainly are state only if it is a collection or map.
            enqueueTypeArguments(step.hiddenIf(!verdicts.isContainer(use.name())), use);
        }
        if (type.isInterface()) {
            if (isDeclaredType) { // An interface that is only implemented does not admit further classes to the state.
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
        boolean isFirstInspection = markSeen(step, use);
        if (!isFirstInspection) {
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
        if (isStored() && TypeVerdicts.needsForm(type, types.index())) {
            report.refuseSubclassWithForm(step);
        } else if (isStored()
                && TypeVerdicts.extendsPlatformState(type)
                && (type.local() || !TypeVerdicts.extendsCollection(type, types.index()))) {
            report.refuseSubclassOfPlatform(step, type, /* isRecorded= */ goal == Goal.RECORD);
        }
        (step.isSupertype() ? inherited : declared).add(use.name());
        expose(step, type);
        enqueueFields(step, use, type, variables);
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

    private void expose(Step step, ClassModel type) {
        if (!step.hidden()) {
            exposed.add(type.name());
        }
    }

    private void enqueueFields(Step step, TypeUse.Named use, ClassModel type, Map<String, TypeUse> variables) {
        boolean areFieldsHidden = isSavedByForm(type) || step.hidden();
        // The user cannot edit the fields of a library's class, so they keep the remedy of the step that leads to them.
        // So do the fields of a recorded value, whose remedy is to record something else.
        boolean isUneditable = application != null && !application.has(type.name());
        if (isUneditable) {
            report.addLibraryClass(use.name(), step);
        }
        for (FieldModel field : type.fields()) {
            if (State.has(field) && !isFinalComparator(field)) {
                TypeUse of = Signatures.of(field).bind(variables);
                String remedy = goal == Goal.RECORD || isUneditable ? step.remedy() : remedyForField(type, field);
                boolean isBehindFinals = field.isFinal()
                        && (step.library() == null || step.library().isBehindFinals());
                LibraryField library = isUneditable && !type.name().startsWith("dev/reknit/")
                        ? new LibraryField(type.binaryName(), field.name(), isBehindFinals)
                        : null;
                String path = step.path() + "." + field.name();
                pending.add(
                        new Step(path, of, of.display(), remedy, /* isSupertype= */ false, areFieldsHidden, library));
            }
        }
    }

    /** Such a field is no obstacle, because a lambda that the constructor sets is saved by the name of the field. */
    private static boolean isFinalComparator(FieldModel field) {
        return field.isFinal() && field.descriptor().equals("Ljava/util/Comparator;");
    }

    private String remedyForField(ClassModel type, FieldModel field) {
        // A record is saved with all its components, whatever their annotations are.
        return isStored() && (type.access() & Opcodes.ACC_RECORD) != 0
                ? "remove " + field.name() + " from the record " + simpleName(type)
                : "make " + simpleName(type) + "." + field.name() + " @Ephemeral";
    }

    /** The name without package and enclosing classes. */
    private static String simpleName(ClassModel type) {
        String name = type.simpleName();
        int nested = name.lastIndexOf('$') + 1;
        return nested < name.length() && Character.isJavaIdentifierStart(name.charAt(nested))
                ? name.substring(nested)
                : name;
    }

    // ---- the internals of libraries

    /**
     * Returns whether a supertype is hidden behind the serialized form of a class. A JDK type is never hidden in this
     * way, nor is a class that inherits state from the JDK, so that such state is still reported as an obstacle.
     */
    private boolean isCoveredByForm(String supertype, ClassModel type) {
        return !TypeVerdicts.isPlatform(supertype) && isSavedByForm(type) && !verdicts.inheritsPlatformState(supertype);
    }

    /**
     * Returns whether the runtime saves a class through the serialized form that it or a superclass defines, for
     * example by {@code writeObject}. The runtime uses only the forms of unwoven classes.
     */
    private boolean isSavedByForm(ClassModel type) {
        return isStored()
                && !TypeVerdicts.extendsCollection(type, types.index())
                && types.index().withSuperclasses(type).stream()
                        .anyMatch(each -> !Application.isWovenAsState(each)
                                && SerialForms.isDefined(each, types.index())
                                && staysUnwoven(each));
    }

    /** Returns whether a class other than Reknit's own is not known to be woven together with the root object. */
    private boolean staysUnwoven(ClassModel type) {
        return !type.name().startsWith("dev/reknit/") && (application == null || !application.weaves(type));
    }
}
