package dev.reknit.weaver.check.state;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.check.FailureLists;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Units;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.CallGraph;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import net.bytebuddy.jar.asm.Opcodes;

/** Validates {@link dev.reknit.Checkpointed} on a class. The types in the class's state are validated elsewhere. */
public final class DurableCheck {
    /** Stands for a supertype of all classes and interfaces of the module, in the lookups of subtypes. */
    public static final String ANY_TYPE = "*";

    private static final String ANNOTATION = "Ldev/reknit/Checkpointed;";

    private final AnnotationUse at;
    private final AnnotationValues checkpointed;
    private final Problems problems;

    DurableCheck(AnnotationUse at, Problems problems) {
        this.at = at;
        this.checkpointed = at.annotation();
        this.problems = problems;
    }

    void check() {
        FailureLists failures = new FailureLists(at, problems, "restoreOn", "skipOn");
        failures.checkNotEmpty();
        failures.checkContradictions();
        checkKind();
        if (checkpointed.flag("readOnly")) {
            problems.error(at, "readOnly", true, "false", "applies to single methods; move it to those that only read");
        }
        checkNumber("every", 0, "0 or more");
        checkNumber("interval", -1, "0 or more, Checkpointed.AUTO");
        checkNumber("keep", 1, "1 or more");
        Units.check(at, problems, "intervalUnit", List.of("interval"));
        if (checkpointed.text("store").isBlank()) {
            problems.error(
                    at,
                    "store",
                    checkpointed.text("store"),
                    "the name of a store",
                    "is not a valid name; name a store, as reknit.store.<name>.folder does, or leave it out");
        }
        StateTypes state = StateTypes.of(at.type(), at.index());
        checkFormerNames(state);
        checkConstructors();
        new RetainedArguments(at, problems).check();
        BoundFields.check(at, problems);
        Constants.check(at, state, problems);
        Constants.checkCompared(at, state, ownClasses(at, state), problems);
        TransientFields.check(at, state, state, problems);
        new MisusedMembers(at, new StateWrites(at.index()), problems).reject(state);
    }

    /**
     * Extends the checks of constants and transient fields to the subtypes of the declared types, and to their state.
     *
     * @param reported the problems that the declared types have caused
     * @return the types of the state, including those subtypes
     */
    public static StateTypes checkImplementations(
            AnnotationUse at, Function<String, Set<String>> subtypes, List<Problem> reported, Problems problems) {
        StateTypes declared = StateTypes.of(at.type(), at.index());
        StateTypes all = StateTypes.of(at.type(), at.index());
        List<String> pending = new ArrayList<>(declared.declared());
        pending.remove(at.type().name()); // A durable subclass is checked by itself.
        for (int i = 0; i < pending.size(); i++) {
            for (String name : subtypes.apply(pending.get(i))) {
                at.index()
                        .find(name)
                        .filter(each -> !all.declared().contains(name)) // Otherwise its state is already included.
                        .filter(each -> !at.index().ephemerals().includes(name))
                        .ifPresent(each -> {
                            StateTypes more = StateTypes.of(each, at.index());
                            all.enums().addAll(more.enums());
                            more.declared().stream().filter(all.declared()::add).forEach(pending::add);
                        });
            }
        }
        if (!all.declared().equals(declared.declared())) {
            Problems found = new Problems();
            Constants.check(at, all, found);
            TransientFields.check(at, all, declared, found);
            found.all().stream()
                    .filter(each -> !reported.contains(each))
                    .forEach(each -> problems.warning(WeaveCode.STATE_BEHIND_SUPERTYPE, at, each.message()));
        }
        Constants.checkModule(at, all, subtypes, problems);
        Problems compared = new Problems();
        Set<String> classes = ownClasses(at, all);
        classes.addAll(subtypes.apply(ANY_TYPE));
        Constants.checkCompared(at, all, classes, compared);
        compared.all().stream()
                .filter(each -> !reported.contains(each))
                .forEach(each -> problems.error(at, each.message()));
        return all;
    }

    /** Returns the application's classes in a state, with the classes that are nested beside them. */
    private static Set<String> ownClasses(AnnotationUse at, StateTypes state) {
        Set<String> names = new TreeSet<>(state.declared());
        names.add(at.type().name());
        names.removeIf(CallGraph.ofLibraries(at.index(), at.type()).or(RawClassFile::isPlatform));
        for (String each : List.copyOf(names)) {
            at.index()
                    .find(each)
                    .flatMap(type -> at.index()
                            .find(Objects.requireNonNullElse(type.nest().host(), each)))
                    .ifPresent(host -> {
                        names.add(host.name());
                        names.addAll(host.nest().members());
                    });
        }
        return names;
    }

    /**
     * Checks for constructors that write state after delegating to another constructor. The state is recovered at the
     * end of the innermost constructor, so such writes would overwrite the recovered state.
     */
    private void checkConstructors() {
        for (MethodModel each : at.type().methods()) {
            boolean callsAnother = each.name().equals("<init>")
                    && each.effects().stream()
                            .anyMatch(effect ->
                                    effect.own() != null && effect.own().name().equals("<init>"));
            Set<String> written = callsAnother ? State.written(at.type(), each) : Set.of();
            if (!written.isEmpty()) {
                problems.error(
                        at,
                        "has a constructor that writes " + String.join(", ", written)
                                + " after this(…), when the saved state is already recovered; pass it to the"
                                + " constructor that is called, and write it there");
            }
        }
    }

    private void checkKind() {
        ClassModel type = at.type();
        String kind = type.isInterface()
                ? "an interface"
                : (type.access() & Opcodes.ACC_ENUM) != 0
                        ? "an enum"
                        : (type.access() & Opcodes.ACC_RECORD) != 0 ? "a record" : "";
        if (!kind.isEmpty()) {
            problems.error(at, "is on " + kind + ", which has no mutable instances; annotate a class that has");
        } else if (type.local()) {
            problems.error(
                    at,
                    "is on a local or anonymous class, whose name is not stable, so that its objects"
                            + " could not be found again; make it a top-level or static nested class");
        } else if (type.fields().stream()
                .anyMatch(each -> (each.access() & Opcodes.ACC_SYNTHETIC) != 0
                        && each.name().startsWith("this$"))) {
            problems.error(
                    at,
                    "is on an inner class, which would save its outer instance, and overwrite it at recovery; declare"
                            + " it static, also in a compact source file, and pass it the values that it needs");
        }
    }

    private void checkNumber(String attribute, long min, String allowed) {
        if (checkpointed.number(attribute) < min) {
            problems.error(at, attribute, checkpointed.number(attribute), allowed, "is out of range");
        }
    }

    /** Rejects two classes of the state that would have the same name in the store. */
    private void checkFormerNames(StateTypes state) {
        Map<String, String> owners = new HashMap<>();
        Set<String> names = new TreeSet<>(state.declared());
        for (String each : names) {
            owners.put(Display.dotted(each), each);
        }
        for (String each : names) {
            for (String former : at.index().find(each).map(FormerNamesCheck::of).orElse(List.of())) {
                String other = owners.putIfAbsent(former, each);
                if (other != null && !other.equals(each)) {
                    problems.error(
                            at,
                            "objects of " + former + " in the store could be of " + Display.dotted(other) + " or of "
                                    + Display.dotted(each) + "; remove the name from one @FormerNames");
                }
            }
        }
    }

    /** Whether a class is durable, by its own annotation or that of a superclass. */
    public static boolean isDurable(AnnotationUse annotationUse) {
        return annotationUse
                .index()
                .annotation(annotationUse.type(), ANNOTATION)
                .isPresent();
    }
}
