package dev.reknit.weaver.check.state;

import dev.reknit.weaver.model.CallGraph;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.LibraryInputs;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * The fields that a constructor computes from its <i>inputs</i>: its arguments other than the key, and <i>settings</i>.
 * A setting is a system property, an environment variable or a static variable, also behind a static method of the
 * application. A statement depends on all that it reads. The result decides only whether to ask the user.
 *
 * @param all the names of those fields
 * @param containers those of them that get a new array or collection of the JDK, which recovery fills
 */
public record InputDerivedFields(Set<String> all, Set<String> containers) {
    /** Reads the constructors of a class, except for the one that weaving adds. */
    public static InputDerivedFields of(ClassModel type, ClassIndex index) {
        return read(type, index, /* generated= */ null);
    }

    /**
     * Returns the fields of a class and its superclasses that may depend on a clock, a random source or an atomic
     * counter, and so are expected to get another value at each construction.
     */
    public static Set<String> generated(ClassModel type, ClassIndex index) {
        Set<String> names = new TreeSet<>();
        for (ClassModel each : index.withSuperclasses(type)) {
            if (!RawClassFile.isPlatform(each.name())) {
                InputDerivedFields _ = read(each, index, names);
            }
        }
        return names;
    }

    private static InputDerivedFields read(ClassModel type, ClassIndex index, @Nullable Set<String> generated) {
        InputDerivedFields found = new InputDerivedFields(new HashSet<>(), new HashSet<>());
        CodeUses uses = new CodeUses(index);
        CodeUses.read(
                index,
                type.name(),
                member -> member.startsWith("<init>") && !member.contains("/StateReader;")
                        ? new Statements(type, index, uses, member.substring("<init>".length()), found, generated)
                        : null);
        return found;
    }

    /** Returns some uses, and those of the application's methods that they reach. */
    static List<Use> withReached(List<Use> direct, ClassModel type, ClassIndex index, CodeUses uses) {
        List<Use> all = new ArrayList<>(direct);
        List<Use> calls = direct.stream()
                .filter(each -> !each.isField() && !RawClassFile.isPlatform(each.owner()))
                .toList();
        if (!calls.isEmpty()) {
            CallGraph.reach(index, uses, type, calls, List.of()).forEach(each -> all.addAll(uses.of(each)));
        }
        return all;
    }

    static boolean isSetting(Use use, ClassIndex index) {
        if (!use.isField()) {
            return LibraryInputs.isProperty(use.owner(), use.name())
                    || (use.owner().equals("java/lang/System") && use.name().equals("getenv"));
        }
        int modifiers = Opcodes.ACC_STATIC | Opcodes.ACC_FINAL | Opcodes.ACC_SYNTHETIC;
        return !RawClassFile.isPlatform(use.owner())
                && index.find(use.owner())
                        .flatMap(each -> each.field(use.name()))
                        .filter(each -> (each.access() & modifiers) == Opcodes.ACC_STATIC)
                        .isPresent();
    }

    /** Returns whether a use of the JDK reads a clock, a random source or an atomic counter. */
    static boolean isGenerator(Use use) {
        return LibraryInputs.ofPlatform(use).isPresent()
                || (use.owner().startsWith("java/util/concurrent/atomic/")
                        && !use.name().equals("<init>"));
    }

    /** Reads one constructor. An input is the number of a parameter's variable, or one of the two constants. */
    private static final class Statements extends MethodVisitor {
        private static final int SETTING = 0;

        /** Above all parameters, of which a method has at most 255. */
        private static final int GENERATOR = 256;

        private final ClassModel type;
        private final ClassIndex index;
        private final CodeUses uses;
        private final Predicate<String> isLibrary;
        private final int parameterSlots;
        private final InputDerivedFields found;

        /** Receives the generated fields; null if they are not wanted. */
        private final @Nullable Set<String> generated;

        private final Map<Integer, BitSet> ofVariables = new HashMap<>();
        private final Map<String, BitSet> ofFields = new HashMap<>();

        /** The inputs that the current statement has read. */
        private BitSet read = new BitSet();

        /** Whether the last object that the current statement has obtained is a new array or collection. */
        private boolean isContainer;

        /** How often the current statement has loaded {@code this}, other than to assign a field. */
        private int usesOfThis;

        /** Whether an earlier statement has used a generator. Any field of the object may then have such a value. */
        private boolean hasGenerated;

        /** Whether such a statement was no assignment, so that any variable may have it, as after {@code nextBytes}. */
        private boolean hasGeneratedAnywhere;

        Statements(
                ClassModel type,
                ClassIndex index,
                CodeUses uses,
                String descriptor,
                InputDerivedFields found,
                @Nullable Set<String> generated) {
            super(OpenedClassReader.ASM_API);
            this.type = type;
            this.index = index;
            this.uses = uses;
            this.isLibrary = CallGraph.ofLibraries(index, type);
            this.parameterSlots = Type.getArgumentsAndReturnSizes(descriptor) >> 2;
            this.found = found;
            this.generated = generated;
        }

        @Override
        public void visitVarInsn(int opcode, int local) {
            if (opcode > Opcodes.ALOAD) { // a store
                ofVariables.put(local, endStatement());
            } else if (ofVariables.containsKey(local)) {
                read.or(ofVariables.get(local));
            } else if (local == 0) {
                usesOfThis++;
            } else if (local < parameterSlots) {
                read.set(local);
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            boolean isOwn = owner.equals(type.name());
            if (opcode == Opcodes.GETSTATIC) {
                readGenerators(new Use(/* isField= */ true, owner, name, descriptor));
                readSettings(new Use(/* isField= */ true, owner, name, descriptor));
            } else if (opcode == Opcodes.GETFIELD && isOwn && ofFields.containsKey(name)) {
                read.or(ofFields.get(name));
            } else if (opcode == Opcodes.PUTFIELD && isOwn) {
                usesOfThis--;
                if (isContainer) {
                    found.containers.add(name);
                }
                ofFields.computeIfAbsent(name, _ -> new BitSet()).or(endStatement());
            } else if (opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC) {
                endWithoutValue();
            }
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            readGenerators(new Use(/* isField= */ false, owner, name, descriptor));
            if (opcode == Opcodes.INVOKESTATIC && !descriptor.endsWith(")V")) {
                readSettings(new Use(/* isField= */ false, owner, name, descriptor));
            }
            boolean createsObject =
                    name.equals("<init>") && !owner.equals(type.name()) && !owner.equals(type.superName());
            // The JDK's wrappers leave a collection what it is. Kotlin checks for null within expressions.
            if (!owner.equals("java/util/Collections")) {
                isContainer = createsObject && owner.startsWith("java/util/") && !owner.equals("java/util/Locale");
            }
            if (name.equals("<init>") && !createsObject) {
                BitSet _ = endStatement();
            } else if (descriptor.endsWith(")V") && !createsObject && !name.startsWith("checkNotNullExpression")) {
                endWithoutValue();
            }
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            for (Object each : arguments) {
                if (each instanceof Handle body) {
                    readGenerators(new Use(/* isField= */ false, body.getOwner(), body.getName(), body.getDesc()));
                }
            }
        }

        @Override
        public void visitIntInsn(int opcode, int operand) {
            isContainer |= opcode == Opcodes.NEWARRAY;
        }

        @Override
        public void visitTypeInsn(int opcode, String name) {
            isContainer |= opcode == Opcodes.ANEWARRAY;
        }

        @Override
        public void visitMultiANewArrayInsn(String descriptor, int dimensions) {
            isContainer = true;
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode == Opcodes.ATHROW || opcode == Opcodes.POP || opcode == Opcodes.POP2) {
                endWithoutValue();
            }
        }

        private void readSettings(Use use) {
            if (withReached(List.of(use), type, index, uses).stream().anyMatch(each -> isSetting(each, index))) {
                read.set(SETTING);
            }
        }

        private void readGenerators(Use use) {
            if (generated != null
                    && withReached(List.of(use), type, index, uses).stream()
                            .anyMatch(each -> isGenerator(each)
                                    || (isLibrary.test(each.owner())
                                            && LibraryInputs.of(index, uses, each)
                                                    .isPresent()))) {
                read.set(GENERATOR);
            }
        }

        private void endWithoutValue() {
            hasGeneratedAnywhere |= read.get(GENERATOR);
            BitSet _ = endStatement();
        }

        /** Begins another statement, and returns the inputs of the one that has ended. */
        private BitSet endStatement() {
            BitSet inputs = read;
            if (hasGeneratedAnywhere || (hasGenerated && usesOfThis > 0)) {
                inputs.set(GENERATOR);
            }
            hasGenerated |= inputs.get(GENERATOR);
            usesOfThis = 0;
            read = new BitSet();
            isContainer = false;
            return inputs;
        }

        @Override
        public void visitEnd() {
            BitSet ofKey = new BitSet();
            ofFields.forEach((name, inputs) -> {
                if (type.field(name).flatMap(each -> each.annotation(Marks.KEY)).isPresent()) {
                    ofKey.or(inputs);
                }
            });
            ofFields.forEach((name, inputs) -> {
                if (generated != null && inputs.get(GENERATOR)) {
                    generated.add(name);
                }
                inputs.clear(GENERATOR);
                inputs.andNot(ofKey);
                if (!inputs.isEmpty()) {
                    found.all.add(name);
                }
            });
        }
    }
}
