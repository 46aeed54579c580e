package dev.reknit.weaver.check.state;

import dev.reknit.runtime.encoding.StateCodec;
import dev.reknit.runtime.encoding.types.Remedies;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.model.SerialForms;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * The state of a durable class that can be rolled back, but that no redo record can hold. Each finding is a sentence with
 * a remedy.
 *
 * @param certain the fields with which a call would throw
 * @param possible the fields that may hold a lambda, and the classes that need weaving
 * @param onceReplayed whether release 965233e2 selected replay for the class because of the type of a field
 */
public record UnsupportedState(List<String> certain, List<String> possible, boolean onceReplayed) {

    /** Examines a durable class, given the classes of its state that are saved field by field. */
    public static UnsupportedState of(Subject durable, List<ClassModel> state) {
        ClassIndex index = durable.index();
        if (!index.services(StateCodec.class.getName()).isEmpty()) {
            return new UnsupportedState(List.of(), List.of(), false); // A codec may save any of them.
        }
        StateWalk walk = StateWalk.saved(durable.types());
        walk.object(durable.type());
        List<String> possible = new ArrayList<>();
        walk.obstacles().forEach(each -> possible.add(each.message()));
        Set<String> certain = new LinkedHashSet<>();
        walk.unsupported().forEach((field, message) -> {
            if (!mayBeBean(durable, field)) {
                certain.add(message);
            }
        });
        for (ClassModel each : state) {
            CodeUses.read(
                    index,
                    each.name(),
                    method -> method.startsWith("<init>") ? new Creations(each, index, walk, certain) : null);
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
        return new UnsupportedState(List.copyOf(certain), List.copyOf(possible), onceReplayed);
    }

    /** Returns why a class that may work by replay has to keep replaying; null if it does not. */
    public @Nullable String needsReplay() {
        return onceReplayed
                ? Stream.concat(certain.stream(), possible.stream()).findFirst().orElse(null)
                : null;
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

    /** Finds the saved fields that a constructor sets to a new object of a class that cannot be saved. */
    private static final class Creations extends MethodVisitor {
        private final ClassModel type;
        private final ClassIndex index;
        private final StateWalk walk;
        private final Set<String> found;
        private @Nullable String created;

        Creations(ClassModel type, ClassIndex index, StateWalk walk, Set<String> found) {
            super(OpenedClassReader.ASM_API);
            this.type = type;
            this.index = index;
            this.walk = walk;
            this.found = found;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            // An already woven class creates tracked subclasses in place of the JDK's collections.
            boolean isSupported =
                    RawClassFile.isPlatform(owner) || owner.startsWith("dev/reknit/runtime/state/collections/");
            created = name.equals("<init>") && !isSupported ? owner : null;
        }

        @Override
        public void visitVarInsn(int opcode, int local) {
            created = null;
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            ClassModel value = opcode == Opcodes.PUTFIELD
                            && created != null
                            && owner.equals(type.name())
                            && type.field(name).filter(State::has).isPresent()
                    ? index.find(created).orElse(null)
                    : null;
            created = null;
            if (value == null
                    || index.isSubtype(value.name(), "java/util/Comparator").orElse(true)
                    || index.isSubtype(value.name(), "java/time/InstantSource").orElse(true)) {
                return;
            }
            List<ClassModel> classes = index.withSuperclasses(value);
            String base = Display.dotted(
                    String.valueOf(classes.get(classes.size() - 1).superName()));
            String setTo = "is set to a " + value.binaryName();
            if (base.startsWith("java.") && !CapturableTypes.holdsNothing(base)) {
                String problem = setTo + ", which extends " + base + " and inherits its state, so it cannot be saved";
                found.add(walk.inField(type, name, problem, Remedies.forSubclassOf(base)));
            } else if (value.local() && classes.size() == 1 && (value.access() & Opcodes.ACC_RECORD) == 0) {
                String problem =
                        setTo + ", a local or anonymous class, whose name is not stable, so it cannot be saved";
                found.add(walk.inField(type, name, problem, "make it a static nested class"));
            }
        }
    }
}
