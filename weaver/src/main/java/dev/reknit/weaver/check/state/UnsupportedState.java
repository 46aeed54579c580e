package dev.reknit.weaver.check.state;

import dev.reknit.runtime.encoding.StateCodec;
import dev.reknit.runtime.encoding.types.Remedies;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.check.Types;
import dev.reknit.weaver.check.state.ConstructorCreations.Creation;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.model.SerialForms;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * The state of a durable class that can be rolled back, but that no redo record can hold. Each finding is a sentence
 * with a remedy.
 *
 * @param alwaysFailing the fields that always hold an unsaveable value, so that a call would throw
 * @param failingOnceSet the fields with which a call would throw once they have a value
 */
public record UnsupportedState(List<String> alwaysFailing, List<String> failingOnceSet) {

    /** Examines a durable class, given the classes of its state that are saved field by field. */
    public static UnsupportedState of(AnnotationUse durable, List<ClassModel> state) {
        if (!durable.index().services(StateCodec.class.getName()).isEmpty()) { // A codec may save any type.
            return new UnsupportedState(List.of(), List.of());
        }
        StateWalk walk = StateWalk.saved(durable.types());
        walk.object(durable.type());
        var _ = walk.obstacles(); // Runs the search. The checks of the state report its obstacles.
        Set<String> alwaysFailing = new LinkedHashSet<>();
        Set<String> failingOnceSet = new LinkedHashSet<>();
        addTypesWithoutSerializer(durable, walk.report(), alwaysFailing, failingOnceSet);
        for (ClassModel each : state) {
            // The runtime decides on a library's class of which the state may have no object.
            Collection<String> uncertain = walk.report().isOfLibrary(each) ? new ArrayList<>() : failingOnceSet;
            addUnsaveableCreations(durable, each, walk.report(), alwaysFailing, uncertain);
            addLambdas(durable, each, walk.report(), isAlwaysPresent(each, durable) ? alwaysFailing : uncertain);
        }
        return new UnsupportedState(List.copyOf(alwaysFailing), List.copyOf(failingOnceSet));
    }

    /** Adds the findings about fields and elements whose declared type has no serializer. */
    private static void addTypesWithoutSerializer(
            AnnotationUse durable, ObstacleReport report, Set<String> alwaysFailing, Set<String> failingOnceSet) {
        ClassIndex index = durable.index();
        report.withoutSerializer().forEach((path, message) -> {
            // The path "Shop.buffer" yields the field "buffer". A longer one, such as "Shop.cart.buffer", yields a text
            // that matches no field, so its value counts as possibly absent.
            String field = path.substring(path.indexOf('.') + 1);
            if (!mayBeBean(durable, field)) {
                boolean isSet = index.withSuperclasses(durable.type()).stream()
                        .anyMatch(each ->
                                each.field(field).isPresent() && ConstructorCreations.isAlwaysSet(each, field, index));
                (isSet ? alwaysFailing : failingOnceSet).add(message);
            }
        });
    }

    /** Returns whether a field is final and holds a constructor argument. Spring's beans there are not saved. */
    private static boolean mayBeBean(AnnotationUse durable, String field) {
        return durable.type().field(field).filter(each -> each.isFinal()).isPresent()
                && durable.type().methods().stream()
                        .flatMap(each -> each.writes().stream())
                        .anyMatch(each -> each.isGiven() && each.field().equals(field))
                && durable.index()
                        .find("org/springframework/beans/factory/BeanFactory")
                        .isPresent();
    }

    /** Adds the findings about unsaveable objects that the constructors of a class put into its fields. */
    private static void addUnsaveableCreations(
            AnnotationUse durable,
            ClassModel type,
            ObstacleReport report,
            Set<String> alwaysFailing,
            Collection<String> failingOnceSet) {
        ClassIndex index = durable.index();
        for (Creation creation : ConstructorCreations.of(type, index)) {
            String problem = describeIfUnsaveable(type, creation, index, report);
            if (problem != null) {
                boolean isSet = ConstructorCreations.isAlwaysSet(type, creation.field(), index)
                        && isAlwaysPresent(type, durable);
                (isSet ? alwaysFailing : failingOnceSet).add(problem);
            }
        }
    }

    /** Adds the findings about the fields that the constructors of a class set to a lambda. */
    private static void addLambdas(
            AnnotationUse durable, ClassModel type, ObstacleReport report, Collection<String> to) {
        boolean isDurable = durable.types().is(durable.type().name(), type.name());
        if (isDurable || !SerialForms.isOfLibrary(type, durable.type(), durable.index())) {
            for (String field : UnsaveableState.fieldsOf(type, isDurable, durable.index())) {
                String remedy = "use an object of a named class, or, if the field holds no data, make it @Ephemeral";
                to.add(report.inField(
                        type,
                        field,
                        "is set to a lambda, which cannot be saved",
                        remedy,
                        /* holdsCollection= */ false));
            }
        }
    }

    /** Returns whether a class is that of the durable object, or of a part that its constructor always creates. */
    private static boolean isAlwaysPresent(ClassModel type, AnnotationUse durable) {
        return durable.types().is(durable.type().name(), type.name())
                || ConstructorCreations.of(durable.type(), durable.index()).stream()
                        .anyMatch(each -> each.created().equals(type.name())
                                && ConstructorCreations.isAlwaysSet(durable.type(), each.field(), durable.index()));
    }

    /** Describes a field whose new object cannot be saved; null if the object can be saved. */
    private static @Nullable String describeIfUnsaveable(
            ClassModel type, Creation creation, ClassIndex index, ObstacleReport report) {
        // An already woven class creates tracked subclasses in place of the JDK's collections.
        boolean isSupported = RawClassFile.isPlatform(creation.created())
                || creation.created().startsWith("dev/reknit/runtime/state/collections/");
        ClassModel value = isSupported ? null : index.find(creation.created()).orElse(null);
        if (value == null || mayBeSavedByFieldName(value, index)) {
            return null;
        }
        List<ClassModel> classes = index.withSuperclasses(value);
        String jdkSuperclass = Display.dotted(String.valueOf(classes.getLast().superName()));
        boolean isCollection = new TypeVerdicts(new Types(index)).isContainer(value.name());
        String setTo = "is set to a " + value.binaryName();
        if (Remedies.isExtensible(jdkSuperclass) && !value.local()) {
            String problem = setTo + ", " + Remedies.FORM_OF_SUBCLASS + ", so it cannot be saved";
            return TypeVerdicts.needsForm(value, index)
                    ? report.inField(type, creation.field(), problem, Remedies.WITHOUT_FORM, isCollection)
                    : null;
        }
        if (jdkSuperclass.startsWith("java.") && !CapturableTypes.holdsNothing(jdkSuperclass)) {
            String problem =
                    setTo + ", which extends " + jdkSuperclass + " and inherits its state, so it cannot be saved";
            return report.inField(type, creation.field(), problem, Remedies.forSubclassOf(jdkSuperclass), isCollection);
        }
        // With any other superclass, a local class may inherit a library's serialized form, so the runtime decides.
        boolean extendsJdkClassDirectly = classes.size() == 1;
        if (value.local() && extendsJdkClassDirectly && (value.access() & Opcodes.ACC_RECORD) == 0) {
            String problem = setTo + ", a local or anonymous class, whose name is not stable, so it cannot be saved";
            return report.inField(type, creation.field(), problem, "make it a static nested class", isCollection);
        }
        return null;
    }

    /**
     * Returns whether a class is a comparator or clock, which the runtime can save by the name of its field. If a
     * supertype is missing, the answer is true, so that only certain problems are reported.
     */
    private static boolean mayBeSavedByFieldName(ClassModel value, ClassIndex index) {
        return index.isSubtype(value.name(), "java/util/Comparator").orElse(true)
                || index.isSubtype(value.name(), "java/time/InstantSource").orElse(true);
    }
}
