package dev.reknit.weaver.rewrite;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import net.bytebuddy.jar.asm.AnnotationVisitor;
import net.bytebuddy.jar.asm.Attribute;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.jar.asm.TypePath;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Splits a method in two. The code goes to a separate body method, while the metadata (annotations, parameter names)
 * stays with the original. At the end of the visit, the original gets its wrapper code, with parameter names for
 * debuggers and the line number of the first statement.
 */
abstract class SplitMethod extends MethodVisitor {
    private final MethodVisitor method;
    private final boolean isStatic;
    private final Type[] parameters;
    private final Map<Integer, Variable> variables = new HashMap<>();
    private boolean inCode;
    private int firstLine = -1;

    private record Variable(
            String name, String descriptor, @Nullable String signature, int local) {}

    /**
     * Creates the visitor.
     *
     * @param method receives the metadata and the wrapper code
     * @param body receives the original code
     */
    SplitMethod(MethodVisitor method, MethodVisitor body, boolean isStatic, Type[] parameters) {
        super(OpenedClassReader.ASM_API, body);
        this.method = method;
        this.isStatic = isStatic;
        this.parameters = parameters;
    }

    /**
     * Generates the wrapper code, without the enclosing labels and {@code visitMaxs}. Returns the emitter that it used.
     */
    abstract Emitter writeReplacement(MethodVisitor code);

    @Override
    public void visitParameter(String name, int access) {
        method.visitParameter(name, access);
    }

    @Override
    public AnnotationVisitor visitAnnotationDefault() {
        return method.visitAnnotationDefault();
    }

    @Override
    public AnnotationVisitor visitAnnotation(String descriptor, boolean visible) {
        return method.visitAnnotation(descriptor, visible);
    }

    @Override
    public AnnotationVisitor visitTypeAnnotation(int typeRef, TypePath typePath, String descriptor, boolean visible) {
        return method.visitTypeAnnotation(typeRef, typePath, descriptor, visible);
    }

    @Override
    public void visitAnnotableParameterCount(int parameterCount, boolean visible) {
        method.visitAnnotableParameterCount(parameterCount, visible);
    }

    @Override
    public AnnotationVisitor visitParameterAnnotation(int parameter, String descriptor, boolean visible) {
        return method.visitParameterAnnotation(parameter, descriptor, visible);
    }

    @Override
    public void visitAttribute(Attribute attribute) {
        if (inCode) {
            super.visitAttribute(attribute);
        } else {
            method.visitAttribute(attribute);
        }
    }

    @Override
    public void visitCode() {
        inCode = true;
        super.visitCode();
    }

    @Override
    public void visitLineNumber(int line, Label start) {
        if (firstLine < 0) {
            firstLine = line;
        }
        super.visitLineNumber(line, start);
    }

    @Override
    public void visitLocalVariable(
            String name, String descriptor, @Nullable String signature, Label start, Label end, int index) {
        variables.putIfAbsent(index, new Variable(name, descriptor, signature, index));
        super.visitLocalVariable(name, descriptor, signature, start, end, index);
    }

    @Override
    public void visitEnd() {
        super.visitEnd();
        AnnotationVisitor generated = method.visitAnnotation(Names.GENERATED, false);
        if (generated != null) {
            generated.visitEnd();
        }
        method.visitCode();
        Label start = new Label();
        Label end = new Label();
        method.visitLabel(start);
        if (firstLine >= 0) {
            method.visitLineNumber(firstLine, start);
        }
        Emitter emit = writeReplacement(method);
        method.visitLabel(end);
        for (Variable each : parameterVariables()) {
            method.visitLocalVariable(each.name, each.descriptor, each.signature, start, end, each.local);
        }
        emit.visitMaxs();
        method.visitEnd();
    }

    private List<Variable> parameterVariables() {
        List<Variable> found = new ArrayList<>();
        int local = 0;
        if (!isStatic) {
            add(variables.get(local++), null, found);
        }
        for (Type each : parameters) {
            add(variables.get(local), each.getDescriptor(), found);
            local += each.getSize();
        }
        return found;
    }

    /**
     * Adds a variable only if it has the parameter's type, because the body may reuse the parameter's slot for another
     * variable.
     */
    private static void add(@Nullable Variable variable, @Nullable String descriptor, List<Variable> into) {
        if (variable != null && (descriptor == null || descriptor.equals(variable.descriptor))) {
            into.add(variable);
        }
    }
}
