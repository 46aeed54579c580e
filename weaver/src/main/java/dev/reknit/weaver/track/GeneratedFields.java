package dev.reknit.weaver.track;

import dev.reknit.weaver.model.CallGraph;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.LibraryInputs;
import dev.reknit.weaver.model.RawClassFile;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Finds the final fields that a constructor initializes from a clock or a random source. It follows such a value
 * through the statement that reads it, local variables, other fields, {@code this(…)} and the results of the
 * application's methods. Such a value is called <i>generated</i>. Not thread-safe.
 */
final class GeneratedFields {
    private final ClassModel type;
    private final ClassIndex index;
    private final CodeUses code;
    private final Predicate<String> isLibrary;
    private final Set<String> generatedFields = new TreeSet<>();

    /**
     * The parameters to which another constructor passes a generated value. Each entry is the constructor's descriptor
     * followed by the number of the local variable.
     */
    private final Set<String> generatedParameters = new HashSet<>();

    /** Whether each method returns a generated value; false while the method is being analysed. */
    private final Map<Use, Boolean> results = new HashMap<>();

    private GeneratedFields(ClassModel type, ClassIndex index) {
        this.type = type;
        this.index = index;
        this.code = new CodeUses(index);
        this.isLibrary = CallGraph.ofLibraries(index, type);
    }

    /** Returns the names of the saved final fields of a class that are initialized from a clock or a random source. */
    static Set<String> of(ClassModel type, SavedClass saved, ClassIndex index) {
        Set<String> finals = new TreeSet<>();
        for (FieldModel each : saved.fields()) {
            if (each.isFinal()) {
                finals.add(each.name());
            }
        }
        if (!finals.isEmpty()) {
            finals.retainAll(new GeneratedFields(type, index).find());
        }
        return finals;
    }

    private Set<String> find() {
        // Repeats until nothing is added, because constructors pass values to each other.
        int before;
        do {
            before = generatedFields.size() + generatedParameters.size();
            CodeUses.read(
                    index,
                    type.name(),
                    each -> each.startsWith("<init>") ? new Flow(each.substring("<init>".length())) : null);
        } while (before != generatedFields.size() + generatedParameters.size());
        return generatedFields;
    }

    /** Returns whether a call or a field read yields a generated value. */
    private boolean isSource(Use call) {
        if (RawClassFile.isPlatform(call.owner())) {
            return LibraryInputs.ofPlatform(call).isPresent();
        }
        if (isLibrary.test(call.owner())) {
            return LibraryInputs.of(index, code, call).isPresent();
        }
        if (call.isField() || call.descriptor().endsWith(")V") || call.owner().startsWith("[")) {
            return false;
        }
        if (!results.containsKey(call)) {
            results.put(call, false); // Ends a recursion.
            Flow flow = new Flow(/* constructor= */ "");
            CodeUses.read(index, declaring(call), each -> each.equals(call.member()) ? flow : null);
            results.put(call, flow.returnsGenerated);
        }
        return results.getOrDefault(call, false);
    }

    private String declaring(Use call) {
        ClassModel owner = index.find(call.owner()).orElse(null);
        for (ClassModel each : owner == null ? List.<ClassModel>of() : index.withSuperclasses(owner)) {
            if (each.method(call.name(), call.descriptor()).isPresent()) {
                return each.name();
            }
        }
        return call.owner();
    }

    /**
     * Reads one method, statement by statement, without simulating the stack. The value of a statement counts as
     * generated if any of its operands is. A statement ends by storing or returning its value, which makes the target
     * generated ({@link #takeStatementValue}), or without a value ({@link #endStatementWithoutValue}).
     */
    private final class Flow extends MethodVisitor {
        /** The descriptor of the constructor; empty for another method. */
        private final String constructor;

        /** The local variables that hold a generated value. */
        private final Set<Integer> generatedLocals = new HashSet<>();

        /**
         * The result types of the calls in generated statements so far. As an approximation, each argument of
         * {@code this(…)} that has one of these types counts as generated.
         */
        private final Set<Type> generatedTypes = new HashSet<>();

        /** The local variables that the method has assigned so far. */
        private final Set<Integer> assignedLocals = new HashSet<>();

        /** Those of the assigned variables that the current statement reads as objects, and so may write into. */
        private final Set<Integer> localsReadAsObjects = new HashSet<>();

        /** Whether the last call may be a null check, whose result is dropped in the middle of a statement. */
        private boolean isNullCheck;
        /** Whether the current statement has read a generated value. */
        private boolean isStatementGenerated;

        private boolean returnsGenerated;
        /** The number of objects created by {@code new} whose constructors are yet to be called. */
        private int unconstructed;

        Flow(String constructor) {
            super(OpenedClassReader.ASM_API);
            this.constructor = constructor;
        }

        @Override
        public void visitVarInsn(int opcode, int local) {
            // The lower opcodes load a variable; the others store one, which ends the statement.
            if (opcode < Opcodes.ISTORE) {
                isStatementGenerated |=
                        generatedLocals.contains(local) || generatedParameters.contains(constructor + local);
                if (opcode == Opcodes.ALOAD && assignedLocals.contains(local)) {
                    localsReadAsObjects.add(local);
                }
            } else {
                assignedLocals.add(local);
                boolean isGenerated = takeStatementValue();
                if (isGenerated) {
                    generatedLocals.add(local);
                }
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            boolean isOwnFieldInConstructor = owner.equals(type.name()) && !constructor.isEmpty();
            if (opcode == Opcodes.GETFIELD || opcode == Opcodes.GETSTATIC) {
                isStatementGenerated |= isOwnFieldInConstructor
                        ? generatedFields.contains(name)
                        : isSource(new Use(true, owner, name, descriptor));
            } else {
                boolean isGenerated = takeStatementValue();
                if (isGenerated && isOwnFieldInConstructor) {
                    generatedFields.add(name);
                }
            }
        }

        @Override
        public void visitTypeInsn(int opcode, String name) {
            unconstructed += opcode == Opcodes.NEW ? 1 : 0;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            isNullCheck = name.equals("requireNonNull") || name.equals("getClass");
            boolean isConstructor = name.equals("<init>");
            if (isConstructor && unconstructed == 0) { // this(...) or super(...)
                boolean isGenerated = takeStatementValue();
                if (isGenerated && owner.equals(type.name())) {
                    addGeneratedParameters(descriptor);
                }
            } else if (isConstructor || !descriptor.endsWith(")V")) { // a call that yields a value
                unconstructed -= isConstructor ? 1 : 0;
                isStatementGenerated |= isSource(new Use(false, owner, name, descriptor));
                if (isStatementGenerated) {
                    generatedTypes.add(isConstructor ? Type.getObjectType(owner) : Type.getReturnType(descriptor));
                }
            } else if (!owner.startsWith("kotlin/jvm/internal/")) {
                // A void call ends the statement, except for Kotlin's null checks, which occur within expressions.
                isStatementGenerated |=
                        RawClassFile.isPlatform(owner) && isSource(new Use(false, owner, name, descriptor));
                endStatementWithoutValue();
            }
        }

        /**
         * Marks the parameters of the constructor that {@code this(…)} calls, if they have a generated type.
         */
        private void addGeneratedParameters(String descriptor) {
            int local = 1;
            for (Type each : Type.getArgumentTypes(descriptor)) {
                if (generatedTypes.contains(each)) {
                    generatedParameters.add(descriptor + local);
                }
                local += each.getSize();
            }
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode >= Opcodes.IRETURN && opcode <= Opcodes.ARETURN) {
                returnsGenerated |= takeStatementValue();
            } else if (opcode == Opcodes.ATHROW) {
                isStatementGenerated = false;
            } else if (opcode == Opcodes.POP || opcode == Opcodes.POP2) {
                if (!isNullCheck) {
                    endStatementWithoutValue(); // A result is discarded.
                }
            } else if (storesPrimitiveElement(opcode) && !localsReadAsObjects.isEmpty()) {
                endStatementWithoutValue(); // The array may be one that a local variable holds.
            }
        }

        /** Stores of objects are left out, since they also fill the array of a varargs call within an expression. */
        private static boolean storesPrimitiveElement(int opcode) {
            return opcode >= Opcodes.IASTORE && opcode <= Opcodes.SASTORE && opcode != Opcodes.AASTORE;
        }

        /**
         * Ends a statement that has no value. It may have put a generated value into a local builder or array.
         */
        private void endStatementWithoutValue() {
            if (isStatementGenerated) {
                generatedLocals.addAll(localsReadAsObjects);
            }
            boolean unused = takeStatementValue();
        }

        /** Ends the current statement, and returns whether its value is generated. */
        private boolean takeStatementValue() {
            boolean was = isStatementGenerated;
            localsReadAsObjects.clear();
            isStatementGenerated = false;
            return was;
        }
    }
}
