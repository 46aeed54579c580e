package dev.reknit.weaver.rewrite;

import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.config.SyntheticAnnotation;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.select.Applied;
import dev.reknit.weaver.select.ClassPlan;
import dev.reknit.weaver.select.MethodPlan;
import java.lang.invoke.MethodType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Writes the method that returns the values of a guarded method's annotations; the runtime's {@code WovenPolicies}
 * shows it as Java. Every method with attempts gets one, so that a hot swap that changes annotations adds no member.
 * The values are not in the class initializer, where each class would be loaded early, and an absent one would fail all
 * methods.
 */
final class ValuesMethod {
    /** Three nested arrays, each with its copy and an index, and a {@code long}. */
    private static final int STACK = 11;

    /** Keeps the method far below the limit on the size of code. */
    private static final int MAX_ELEMENTS = 1_000;

    /** An array with an element type, given by its internal name. */
    private record ArrayValue(String type, List<?> elements) {}

    private ValuesMethod() {}

    /** Adds the values methods of a class. */
    static void writeAll(ClassVisitor into, ClassPlan plan, ClassIndex index) {
        Set<String> taken = new HashSet<>();
        for (MethodPlan each : plan.methods()) {
            String name =
                    GuardedMethod.valuesName(each.method().name(), each.method().descriptor());
            if (each.hasAttempts() && taken.add(name)) {
                int access = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC;
                MethodVisitor code = into.visitMethod(access, name, "()[Ljava/lang/Object;", null, null);
                code.visitCode();
                push(code, isComplete(each, plan.type(), index) ? values(each) : null);
                code.visitInsn(Opcodes.ARETURN);
                code.visitMaxs(STACK, 0);
                code.visitEnd();
            }
        }
    }

    /**
     * Returns whether the policies of a method account for all annotations on it and on its class that concern Reknit.
     * A composed annotation does not qualify, since it may gain a qualifier after the weaving.
     */
    private static boolean isComplete(MethodPlan method, ClassModel type, ClassIndex index) {
        Set<String> covered = new HashSet<>(Set.of(Marks.RESILIENT));
        for (Applied each : method.applied()) {
            covered.add(each.guard().descriptor());
        }
        for (List<AnnotationModel> place : List.of(method.method().annotations(), type.annotations())) {
            for (AnnotationModel each : place) {
                String name = nameOf(each);
                if (Marks.isOurs(name) ? !covered.contains(each.descriptor()) : index.passesOnAnnotations(name)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static String nameOf(AnnotationModel annotation) {
        return annotation.descriptor().substring(1, annotation.descriptor().length() - 1);
    }

    /** Returns the result of the method; null if an annotation must be read by reflection. */
    private static @Nullable ArrayValue values(MethodPlan method) {
        MethodModel model = method.method();
        AnnotationModel guards = AnnotationModel.find(WrittenGuards.of(method), WrittenGuards.GUARDS)
                .orElse(null);
        if (guards == null) {
            return null;
        }
        List<String> onMethod = new ArrayList<>();
        List<Object> annotations = new ArrayList<>();
        for (Applied each : method.applied()) {
            ArrayValue attributes = attributes(each.values());
            if (attributes == null) {
                return null;
            }
            annotations.addAll(List.of(Type.getType(each.guard().descriptor()), attributes));
            if (each.isOn(model)) {
                onMethod.add(each.values().name());
            }
        }
        boolean hasForeign = false;
        for (AnnotationModel each : model.annotations()) {
            hasForeign |= !Marks.isOurs(nameOf(each));
        }
        List<Object> all = new ArrayList<>(List.of(model.name() + model.descriptor()));
        for (String each : List.of("value", "ofClass", "explicit")) {
            all.add(new ArrayValue("java/lang/String", (List<?>) guards.values().getOrDefault(each, List.of())));
        }
        all.addAll(List.of(new ArrayValue("java/lang/String", onMethod), hasForeign));
        all.addAll(annotations);
        return new ArrayValue(Names.OBJECT, all);
    }

    /** Returns the names and values of the written attributes; null if they cannot be passed. */
    private static @Nullable ArrayValue attributes(AnnotationValues annotation) {
        if (!SyntheticAnnotation.isPlain(annotation.type())) {
            return null;
        }
        List<Object> pairs = new ArrayList<>();
        for (Map.Entry<String, Object> each : new TreeMap<>(annotation.written().values()).entrySet()) {
            Object value = each.getValue();
            if (!annotation.fits(each.getKey()) || !isLoadable(value)) {
                return null;
            }
            pairs.add(each.getKey());
            // All arrays of the plain annotations hold classes.
            pairs.add(value instanceof List<?> classes ? new ArrayValue("java/lang/Class", classes) : value);
        }
        return new ArrayValue(Names.OBJECT, pairs);
    }

    /** Returns false for a very long array, and for a class without a constant: a primitive or a malformed one. */
    private static boolean isLoadable(Object value) {
        List<?> elements = value instanceof List<?> list ? list : List.of(value);
        for (Object each : elements) {
            if (each instanceof Type type && !type.getDescriptor().matches("L[^.;\\[/]++(/[^.;\\[/]++)*+;")) {
                return false;
            }
        }
        return elements.size() <= MAX_ELEMENTS;
    }

    private static void push(MethodVisitor code, @Nullable Object value) {
        if (value == null) {
            code.visitInsn(Opcodes.ACONST_NULL);
        } else if (value instanceof ArrayValue array) {
            Emitter.pushInt(code, array.elements().size());
            code.visitTypeInsn(Opcodes.ANEWARRAY, array.type());
            for (int i = 0; i < array.elements().size(); i++) {
                code.visitInsn(Opcodes.DUP);
                Emitter.pushInt(code, i);
                push(code, array.elements().get(i));
                code.visitInsn(Opcodes.AASTORE);
            }
        } else if (value instanceof AnnotationModel.EnumValue constant) {
            String owner = Type.getType(constant.descriptor()).getInternalName();
            code.visitFieldInsn(Opcodes.GETSTATIC, owner, constant.name(), constant.descriptor());
        } else {
            code.visitLdcInsn(value);
            if (!(value instanceof String || value instanceof Type)) {
                String box = Type.getInternalName(value.getClass());
                String primitive = Type.getDescriptor(
                        MethodType.methodType(value.getClass()).unwrap().returnType());
                code.visitMethodInsn(Opcodes.INVOKESTATIC, box, "valueOf", "(" + primitive + ")L" + box + ";", false);
            }
        }
    }
}
