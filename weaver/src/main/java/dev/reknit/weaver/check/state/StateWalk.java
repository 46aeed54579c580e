package dev.reknit.weaver.check.state;

import dev.reknit.runtime.encoding.StateCodec;
import dev.reknit.runtime.encoding.types.Remedies;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.CapturableTypes.Kind;
import dev.reknit.runtime.state.CapturableTypes.Verdict;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.check.Hierarchy;
import dev.reknit.weaver.check.Lambdas;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Signatures;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.check.TypeUse;
import dev.reknit.weaver.check.Types;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.model.SerialForms;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Searches the declared types of fields for state that cannot be captured. The search is breadth-first, so that the
 * shortest path to a class is reported. Each use of a class is inspected once, so cycles end, and the number of uses is
 * bounded. An actual value may be less capturable than its field's type; that is detected at run time.
 */
public final class StateWalk {
    // State is "captured" when it is copied for a rollback, "saved" when it is written to a store, and "recorded" when
    // a workflow stores it as a value. A "use" is a class with its type arguments. A "hidden" step is inside a
    // library's internals, and is never reported.
    //
    // Order of calls: captured or saved creates a search; object and arguments add roots; obstacles runs it; then the
    // getters return the types that it has met. The static method recorded does all of this for one value.

    private static final int MAX_USES = 10_000;

    private final Types types;
    /** Whether the state must also be written to a store, and not only be rolled back. */
    private final boolean saved;
    /** Whether the roots are values that a workflow records. Implies {@link #saved}. */
    private final boolean recorded;

    private final Queue<Step> pending = new ArrayDeque<>();
    private final Set<TypeUse> seen = new HashSet<>();
    /** The uses that were inspected in hidden steps. They are inspected again if another step reaches them. */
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
     * @param above whether {@code type} is a supertype of the declared type
     * @param hidden whether the type is internal to a library, and so might not be part of the state; such a type is
     *     never reported as an obstacle
     */
    private record Step(String path, TypeUse type, String declared, String remedy, boolean above, boolean hidden) {
        Step(String path, TypeUse type, String declared, String remedy) {
            this(path, type, declared, remedy, false, false);
        }

        /** Returns the step for an element or a type argument of this type. */
        Step inside(String path, TypeUse type) {
            return new Step(path, type, type.display(), remedy, false, hidden);
        }

        Step as(TypeUse supertype) {
            return new Step(path, supertype, declared, remedy, true, hidden);
        }

        Step hiddenIf(boolean more) {
            return new Step(path, type, declared, remedy, above, hidden || more);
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
        this.saved = saved;
        this.recorded = recorded;
    }

    /** Adds an instance of a class as a root of the search. */
    void object(ClassModel type) {
        application = Application.of(types.index(), type.name());
        String name = simpleName(type);
        TypeUse.Named use = new TypeUse.Named(type.name(), List.of());
        String remedy = "; move the state into a class of its own";
        enqueueSupertypesAndFields(new Step(name, use, type.binaryName(), remedy), use, type);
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

    /**
     * Returns the application's classes and interfaces that are declared types of fields, elements and arguments. Valid
     * only after the search has run.
     */
    Set<String> declared() {
        return declared;
    }

    /** Returns the superclasses of the declared types. Valid only after the search has run. */
    Set<String> inherited() {
        return inherited;
    }

    /**
     * Returns the application's enums that are declared types of fields, elements and arguments. Valid only after the
     * search has run.
     */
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
     * for the application's field that leads to it. Valid only after the search has run.
     */
    String inField(ClassModel type, String field, String problem, String remedy) {
        Step step = libraries.get(type.name());
        return step == null
                ? type.simpleName() + "." + field + " " + problem + "; " + remedy
                : step.path() + " is a " + step.declared() + ", whose field " + field + " " + problem
                        + remediesKeepingData(step, Remedies.UNCAPTURABLE);
    }

    /** Returns a remedy that keeps the data, followed by the step's own, which would drop it. */
    private static String remediesKeepingData(Step step, String remedy) {
        return "; " + remedy + ", " + step.remedy().substring("; ".length());
    }

    private void expose(Step step, ClassModel type) {
        if (!step.hidden()) {
            exposed.add(type.name());
        }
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
            // First the rules for stored state: a codec, a type that is not data, and a type that may be a lambda.
            if (recorded && hasCodec(use.name())) {
                return;
            }
            String whyNotSaved = recorded ? whyNotRecorded(step, use.name()) : saved ? whyNotSaved(use.name()) : null;
            if (whyNotSaved != null) {
                refuse(step, whyNotSaved);
                return;
            }
            if (saved && Lambdas.mayBe(use.name())) {
                if (!step.above()) {
                    warnOfLambda(step);
                }
                return;
            }
            // Then the rules for capture. A JDK type that passes them may still lack a serializer, which is noted
            // separately.
            Verdict verdict = verdict(use.name());
            if (saved
                    && !recorded
                    && !step.hidden()
                    && !step.above()
                    && verdict.kind() != Kind.REFUSED
                    && isPlatform(use.name())
                    && JdkTypes.isUnsupported(use.name())) {
                unsupported.put(
                        step.path(),
                        step.path() + " is a " + step.declared() + ", which has no serializer, so it cannot be saved"
                                + remediesKeepingData(step, remedyForUnsupported(use.name())));
            }
            switch (verdict.kind()) {
                case SHARED -> {} // Kept by reference, so its contents do not matter.
                case REFUSED -> refuse(step, verdict.reason());
                case CAPTURED -> enqueueTypeArguments(step, use);
                case UNKNOWN -> inspectClassWithoutRule(step, use);
            }
        }
    }

    /** A codec saves a value, but does not roll it back, so it is no remedy for a class that cannot be captured. */
    private static String remedyForUnsupported(String name) {
        return JdkTypes.isUncapturable(name) ? Remedies.UNCAPTURABLE : Remedies.UNSUPPORTED;
    }

    /** Returns whether a registered codec's class file mentions the class, which is taken to mean that it saves it. */
    private boolean hasCodec(String name) {
        return types.index().services(StateCodec.class.getName()).stream().anyMatch(codec -> {
            byte[] classFile = types.index().read(codec.name());
            return classFile != null && new RawClassFile(classFile).hasTextBeginning(name);
        });
    }

    /** Returns why a workflow cannot record values of a class, as a relative clause; null if no reason is known. */
    private @Nullable String whyNotRecorded(Step step, String name) {
        // While no class has been inspected, the step is the recorded value itself or an element of it.
        if (!step.above() && Lambdas.isTask(name) && seen.isEmpty()) {
            return "which is code";
        }
        if (isPlatform(name)) {
            return !step.above()
                            && JdkTypes.isUnsupported(name)
                            && verdict(name).kind() != Kind.REFUSED
                            && whyNotSaved(name) == null
                    ? "which has no StateCodec"
                    : whyNotSaved(name);
        }
        for (AnnotationModel each :
                types.index().find(name).map(ClassModel::annotations).orElse(List.of())) {
            if (each.descriptor().endsWith("/persistence/Entity;")) {
                return "which is a JPA entity";
            }
            if (each.descriptor().equals("Ldev/reknit/Checkpointed;")) {
                return "which is a durable object";
            }
        }
        return whyNotSaved(name);
    }

    /** Returns why objects of a class cannot be saved, as a relative clause; null if no reason is known. */
    private @Nullable String whyNotSaved(String name) {
        if (name.startsWith("com/google/common/cache/") || name.startsWith("com/github/benmanes/caffeine/cache/")) {
            return name.endsWith("Cache") ? "which is a cache" : null;
        }
        String own = NoData.why(name);
        if (own != null || !isPlatform(name)) {
            return own;
        }
        return supertypes(name)
                .map(NoData::whyOfSubtypes)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns whether a class can be captured. A JDK class without a rule of its own is rejected if it has a supertype
     * whose subtypes are all rejected.
     */
    private Verdict verdict(String name) {
        Verdict own = CapturableTypes.verdict(Display.dotted(name));
        if (own.kind() != Kind.UNKNOWN || !isPlatform(name)) {
            return own;
        }
        return supertypes(name)
                .map(each -> CapturableTypes.verdict(Display.dotted(each)))
                .filter(each -> each.kind() == Kind.REFUSED)
                .findFirst()
                .orElse(own);
    }

    private Stream<String> supertypes(String name) {
        return types.index().find(name).stream().flatMap(each -> new Hierarchy(each, types.index()).names());
    }

    /** Searches a type on which {@link CapturableTypes} has no verdict, through its type arguments and fields. */
    private void inspectClassWithoutRule(Step step, TypeUse.Named use) {
        if (isPlatform(use.name())) {
            if (types.is(use.name(), "java/lang/Iterable") || types.is(use.name(), "java/util/Map")) {
                enqueueTypeArguments(step, use);
            }
            return;
        }
        ClassModel type = types.index().find(use.name()).orElse(null);
        if (type != null && !step.above() && isNotWovenWithApplication(type)) {
            // The fields of a library's container class may not reveal the type of its elements.
            boolean isContainer = types.is(use.name(), "java/lang/Iterable") || types.is(use.name(), "java/util/Map");
            enqueueTypeArguments(step.hiddenIf(!isContainer), use);
        }
        if (type != null && (type.access() & (Opcodes.ACC_INTERFACE | Opcodes.ACC_ENUM)) == 0) {
            enqueueSupertypesAndFields(step, use, type);
        } else if (type != null && type.isInterface() && !step.above()) {
            declared.add(use.name());
            expose(step, type);
        } else if (type != null && !type.isInterface()) {
            enums.add(use.name());
        }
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

    /** Records an obstacle, unless the same field was already reported on a shorter path. */
    private void refuse(Step step, String reason) {
        refuse(step, reason, step.remedy());
    }

    private void refuse(Step step, String reason, String remedy) {
        if (!step.hidden() && reported.add(step.declared() + step.remedy())) {
            obstacles.add(new Obstacle(
                    step.path() + " is a " + step.declared() + ", " + reason + ", so it cannot be "
                            + (saved ? "saved" : "captured") + remedy,
                    true));
        }
    }

    private void warnOfLambda(Step step) {
        if (!step.hidden() && reported.add(step.declared() + step.remedy())) {
            obstacles.add(new Obstacle(
                    step.path() + " is a " + step.declared()
                            + ", and a lambda, which is code, cannot be saved; have a class of your own implement it, or "
                            + step.remedy().substring("; ".length()),
                    false));
        }
    }

    private void enqueueTypeArguments(Step step, TypeUse.Named use) {
        boolean keyed = types.is(use.name(), "java/util/Map") && use.arguments().size() == 2;
        for (int i = 0; i < use.arguments().size(); i++) {
            String path = step.path() + (keyed && i == 0 ? ".key()" : "[]");
            pending.add(step.inside(path, use.arguments().get(i)));
        }
    }

    /** Adds the supertypes and the state fields of a class to the search, unless this use was already inspected. */
    private void enqueueSupertypesAndFields(Step step, TypeUse.Named use, ClassModel type) {
        if (seen.size() + seenHidden.size() >= MAX_USES
                || seen.contains(use)
                || !(step.hidden() ? seenHidden : seen).add(use)) {
            return;
        }
        // The supertypes. If one of them is kept by reference, so is this class, and its fields do not matter.
        Signatures.Declaration declaration = Signatures.of(type);
        Map<String, TypeUse> variables = declaration.arguments(use);
        for (TypeUse.Named supertype : declaration.supertypes()) {
            Verdict verdict = CapturableTypes.verdict(Display.dotted(supertype.name()));
            if (verdict.kind() == Kind.SHARED) {
                return;
            }
            pending.add(step.as(supertype.bind(variables))
                    .hiddenIf(!isPlatform(supertype.name())
                            && isSavedByForm(type)
                            && !inheritsPlatformState(supertype.name())));
        }
        if (saved && extendsPlatformState(type)) {
            String base = Display.dotted(String.valueOf(type.superName()));
            refuse(
                    step,
                    "which extends " + base + " and inherits its state",
                    recorded
                            ? step.remedy()
                            : remediesKeepingData(step, Remedies.forSubclassOf(base) + "; if it holds no data"));
        }
        // Add the class to the results.
        (step.above() ? inherited : declared).add(use.name());
        expose(step, type);
        boolean byForm = isSavedByForm(type);
        boolean isLibrary = application != null && !application.has(type.name());
        if (isLibrary) {
            libraries.putIfAbsent(use.name(), step);
        }
        // The fields. Those of a library's class keep the remedy for the application's field that leads to them.
        for (FieldModel field : type.fields()) {
            if (State.has(field)) {
                TypeUse of = Signatures.of(field).bind(variables);
                // A record is saved with all its components, whatever their annotations are.
                String remedy = saved && (type.access() & Opcodes.ACC_RECORD) != 0
                        ? "; remove " + field.name() + " from the record " + simpleName(type)
                        : "; make " + simpleName(type) + "." + field.name() + " @Ephemeral";
                if (field.isFinal() && field.descriptor().equals("Ljava/util/Comparator;")) {
                    continue; // A lambda that the constructor sets is saved by the name of the field.
                }
                Step next = new Step(
                        step.path() + "." + field.name(),
                        of,
                        of.display(),
                        recorded || isLibrary ? step.remedy() : remedy);
                pending.add(next.hiddenIf(step.hidden() || byForm));
            }
        }
    }

    /** Returns whether a class or one of its superclasses extends a platform class that has state. */
    private boolean inheritsPlatformState(String name) {
        return types.index().find(name).stream()
                .flatMap(each -> types.index().withSuperclasses(each).stream())
                .anyMatch(each -> extendsPlatformState(each));
    }

    /** Returns whether a class extends a platform class that has state of its own. */
    private static boolean extendsPlatformState(ClassModel type) {
        String parent = type.superName();
        return parent != null && isPlatform(parent) && !CapturableTypes.holdsNothing(Display.dotted(parent));
    }

    private static boolean isPlatform(String name) {
        return name.startsWith("java/") || name.startsWith("javax/") || name.startsWith("jdk/");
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
