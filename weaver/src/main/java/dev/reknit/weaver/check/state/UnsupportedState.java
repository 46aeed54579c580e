package dev.reknit.weaver.check.state;

import dev.reknit.runtime.encoding.StateCodec;
import dev.reknit.runtime.encoding.types.Remedies;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.check.state.ConstructorCreations.Creation;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.model.SerialForms;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * The state of a durable class that can be rolled back, but that no redo record can hold. Each finding is a sentence with
 * a remedy.
 *
 * @param certain the fields with which a call would throw
 * @param doubtful the fields with which a call would throw once they have a value
 * @param possible the fields that may hold a lambda, and the classes that need weaving
 * @param onceReplayed whether release 965233e2 selected replay for the class because of the type of a field
 */
public record UnsupportedState(
        List<String> certain, List<String> doubtful, List<String> possible, boolean onceReplayed) {

    /** Examines a durable class, given the classes of its state that are saved field by field. */
    public static UnsupportedState of(Subject durable, List<ClassModel> state) {
        ClassIndex index = durable.index();
        if (!index.services(StateCodec.class.getName()).isEmpty()) {
            return new UnsupportedState(List.of(), List.of(), List.of(), false); // A codec may save any of them.
        }
        StateWalk walk = StateWalk.saved(durable.types());
        walk.object(durable.type());
        List<String> possible = new ArrayList<>();
        walk.obstacles().forEach(each -> possible.add(each.message()));
        Set<String> certain = new LinkedHashSet<>();
        Set<String> doubtful = new LinkedHashSet<>();
        walk.unsupported().forEach((field, message) -> {
            if (!mayBeBean(durable, field)) {
                String name = field.substring(field.indexOf('.') + 1);
                boolean isSet = index.withSuperclasses(durable.type()).stream()
                        .anyMatch(each ->
                                each.field(name).isPresent() && ConstructorCreations.isAlwaysSet(each, name, index));
                (isSet ? certain : doubtful).add(message);
            }
        });
        for (ClassModel each : state) {
            for (Creation creation : ConstructorCreations.of(each, index)) {
                String problem = problem(each, creation, index, walk);
                if (problem != null) {
                    boolean isSet = ConstructorCreations.isAlwaysSet(each, creation.field(), index)
                            && isAlwaysPresent(each, durable);
                    (isSet ? certain : doubtful).add(problem);
                }
            }
            String failure = index.origin(each.name()).isOutOfReach() && !Application.isWovenAsState(each)
                    ? UnwovenClasses.failure(each, index)
                    : null;
            if (failure != null) {
                possible.add("its state has the unwoven class " + each.binaryName() + ", " + failure + "; "
                        + UnwovenClasses.WEAVE_MODULE);
            }
        }
        boolean onceReplayed = Stream.concat(walk.declared().stream(), walk.inherited().stream())
                .flatMap(each -> index.find(each).stream())
                .filter(each -> state.contains(each) || !SerialForms.isOfLibrary(each, durable.type(), index))
                .flatMap(each -> each.fields().stream())
                .anyMatch(each -> State.has(each) && JdkTypes.onceSelectedReplay(each));
        return new UnsupportedState(List.copyOf(certain), List.copyOf(doubtful), List.copyOf(possible), onceReplayed);
    }

    /** Returns why a class that may work by replay has to keep replaying; null if it does not. */
    public @Nullable String needsReplay() {
        return onceReplayed
                ? Stream.of(certain, doubtful, possible)
                        .flatMap(List::stream)
                        .findFirst()
                        .orElse(null)
                : null;
    }

    /** Returns whether a class is that of the durable object, or of a part that its constructor always creates. */
    private static boolean isAlwaysPresent(ClassModel type, Subject durable) {
        return durable.types().is(durable.type().name(), type.name())
                || ConstructorCreations.of(durable.type(), durable.index()).stream()
                        .anyMatch(each -> each.created().equals(type.name())
                                && ConstructorCreations.isAlwaysSet(durable.type(), each.field(), durable.index()));
    }

    /** Returns whether a path is a final field that holds a constructor argument. Spring's beans there are not saved. */
    private static boolean mayBeBean(Subject durable, String path) {
        String field = path.substring(path.indexOf('.') + 1);
        return durable.type().field(field).filter(each -> each.isFinal()).isPresent()
                && durable.type().methods().stream()
                        .flatMap(each -> each.writes().stream())
                        .anyMatch(each -> each.isGiven() && each.field().equals(field))
                && durable.index()
                        .find("org/springframework/beans/factory/BeanFactory")
                        .isPresent();
    }

    /** Describes a field whose new object cannot be saved; null if the object can be saved. */
    private static @Nullable String problem(ClassModel type, Creation creation, ClassIndex index, StateWalk walk) {
        // An already woven class creates tracked subclasses in place of the JDK's collections.
        boolean isSupported = RawClassFile.isPlatform(creation.created())
                || creation.created().startsWith("dev/reknit/runtime/state/collections/");
        ClassModel value = isSupported ? null : index.find(creation.created()).orElse(null);
        if (value == null
                || index.isSubtype(value.name(), "java/util/Comparator").orElse(true)
                || index.isSubtype(value.name(), "java/time/InstantSource").orElse(true)) {
            return null;
        }
        List<ClassModel> classes = index.withSuperclasses(value);
        String base =
                Display.dotted(String.valueOf(classes.get(classes.size() - 1).superName()));
        String setTo = "is set to a " + value.binaryName();
        if (base.startsWith("java.") && !CapturableTypes.holdsNothing(base)) {
            String problem = setTo + ", which extends " + base + " and inherits its state, so it cannot be saved";
            return walk.inField(type, creation.field(), problem, Remedies.forSubclassOf(base));
        }
        if (value.local() && classes.size() == 1 && (value.access() & Opcodes.ACC_RECORD) == 0) {
            String problem = setTo + ", a local or anonymous class, whose name is not stable, so it cannot be saved";
            return walk.inField(type, creation.field(), problem, "make it a static nested class");
        }
        return null;
    }
}
