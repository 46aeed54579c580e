package dev.reknit.weaver.fuzz;

import static net.bytebuddy.jar.asm.Opcodes.*;

import dev.reknit.AfterRecovery;
import dev.reknit.Configured;
import dev.reknit.Ephemeral;
import dev.reknit.FormerNames;
import dev.reknit.InUnit;
import dev.reknit.Key;
import dev.reknit.Probe;
import dev.reknit.Replicated;
import dev.reknit.weaver.select.PolicyAnnotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.AnnotationVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Type;

/** Reknit's annotations with values of every type, right or wrong, on members of every kind. */
final class OddAnnotations {
    private static final List<BiConsumer<AnnotationVisitor, String>> VALUES = List.of(
            (into, name) -> into.visit(name, ""),
            (into, name) -> into.visit(name, "run"),
            (into, name) -> into.visit(name, "x".repeat(65_000)),
            (into, name) -> into.visit(name, Integer.MIN_VALUE),
            (into, name) -> into.visit(name, Long.MAX_VALUE),
            (into, name) -> into.visit(name, -1),
            (into, name) -> into.visit(name, Double.NaN),
            (into, name) -> into.visit(name, true),
            (into, name) -> into.visit(name, 'c'),
            (into, name) -> into.visit(name, (byte) 7),
            (into, name) -> into.visit(name, Type.INT_TYPE),
            (into, name) -> into.visit(name, Type.VOID_TYPE),
            (into, name) -> into.visit(name, Type.getObjectType("odd/Missing")),
            (into, name) -> into.visit(name, Type.getType("[[Ljava/lang/String;")),
            (into, name) -> into.visit(name, new int[] {1, 2}),
            (into, name) -> into.visitEnum(name, "Ljava/time/temporal/ChronoUnit;", "FOREVER"),
            (into, name) -> into.visitEnum(name, "Ljava/time/temporal/ChronoUnit;", "FORTNIGHTS"),
            (into, name) -> into.visitEnum(name, "Lodd/Missing;", "MILLIS"),
            (into, name) -> into.visitAnnotation(name, "Ldev/reknit/Retry;").visitEnd(),
            (into, name) -> into.visitArray(name).visitEnd(),
            (into, name) -> array(into.visitArray(name), 1),
            (into, name) -> array(into.visitArray(name), "run"),
            (into, name) -> array(into.visitArray(name), Type.getObjectType("odd/Missing")),
            (into, name) -> array(into.visitArray(name), Type.getObjectType("java/lang/Exception")));

    private OddAnnotations() {}

    static List<Sample> samples() {
        List<Sample> all = new ArrayList<>();
        for (Class<?> guard : annotations()) {
            for (Method attribute : attributes(guard)) {
                for (int i = 0; i < VALUES.size(); i++) {
                    all.add(everywhere(guard, attribute.getName(), VALUES.get(i), "value " + i));
                    all.add(amongValid(guard, attribute.getName(), VALUES.get(i), "value " + i));
                }
            }
            all.add(everywhere(guard, "unheardOf", VALUES.get(0), "an unknown attribute"));
            all.add(everywhere(guard, "", VALUES.get(3), "an attribute without a name"));
            all.add(everywhere(guard, "x", (into, name) -> {}, "nothing"));
            all.add(amongValid(guard, "x", (into, name) -> {}, "nothing"));
            all.add(deep(guard, 300));
            all.add(deep(guard, 20_000));
        }
        return all;
    }

    /** Returns samples that give each attribute of each annotation a character, which none accepts. */
    static List<Sample> mistyped() {
        List<Sample> all = new ArrayList<>();
        BiConsumer<AnnotationVisitor, String> character = (into, name) -> into.visit(name, 'c');
        for (Class<?> guard : annotations()) {
            for (Method attribute : attributes(guard)) {
                all.add(everywhere(guard, attribute.getName(), character, "a character"));
                all.add(amongValid(guard, attribute.getName(), character, "a character"));
            }
        }
        return all;
    }

    private static List<Class<?>> annotations() {
        return Stream.<Class<?>>concat(
                        Stream.of(PolicyAnnotation.values()).map(PolicyAnnotation::annotation),
                        Stream.of(
                                AfterRecovery.class,
                                Configured.class,
                                Ephemeral.class,
                                FormerNames.class,
                                InUnit.class,
                                Key.class,
                                Probe.class,
                                Replicated.class))
                .distinct()
                .toList();
    }

    /** Sorts the attributes: reflection's order differs between runs, and would change the samples that a seed draws. */
    private static List<Method> attributes(Class<?> annotation) {
        return Stream.of(annotation.getDeclaredMethods())
                .sorted(Comparator.comparing(Method::getName))
                .toList();
    }

    /** Puts the annotation where the checks of valid annotations read it: beside them, and into a pool's interface. */
    private static Sample amongValid(
            Class<?> guard, String attribute, BiConsumer<AnnotationVisitor, String> value, String what) {
        String descriptor = Type.getDescriptor(guard);
        OddClass service =
                OddClass.of("odd/Service", V17, ACC_PUBLIC | ACC_INTERFACE | ACC_ABSTRACT, "java/lang/Object");
        annotate(
                service.writer.visitMethod(ACC_PUBLIC | ACC_ABSTRACT, "ping", "()V", null, null),
                descriptor,
                attribute,
                value);
        OddClass type = OddClass.of("odd/Annotated");
        type.writer.visitAnnotation("Ldev/reknit/Checkpointed;", true).visitEnd();
        type.writer
                .visitField(ACC_TRANSIENT, "pool", "Lodd/Service;", null, null)
                .visitAnnotation("Ldev/reknit/Redundant;", true)
                .visitEnd();
        write(type.writer.visitField(0, "count", "I", null, null).visitAnnotation(descriptor, true), attribute, value);
        for (String valid : List.of("Journaled", "Retry", "Hedge", "Timeout", "CircuitBreaker")) {
            Consumer<MethodVisitor> alone = code ->
                    code.visitAnnotation("Ldev/reknit/" + valid + ";", true).visitEnd();
            Consumer<MethodVisitor> odd = code -> annotate(code, descriptor, attribute, value);
            type.method(ACC_PUBLIC, "only" + valid, "(I)I", alone, OddClass::zero, 0, 0);
            type.method(ACC_PUBLIC, "beside" + valid, "(I)I", odd.andThen(alone), OddClass::zero, 0, 0);
        }
        return type.sample(
                "@" + guard.getSimpleName() + "." + attribute + " among valid annotations, " + what,
                Map.of(service.name, service.bytes()));
    }

    private static void array(AnnotationVisitor array, Object value) {
        array.visit(null, value);
        array.visitEnd();
    }

    private static Sample everywhere(
            Class<?> guard, String attribute, BiConsumer<AnnotationVisitor, String> value, String what) {
        String descriptor = Type.getDescriptor(guard);
        return OddClass.of("odd/Annotated")
                .with(writer -> write(writer.visitAnnotation(descriptor, true), attribute, value))
                .with(writer -> {
                    var field = writer.visitField(0, "one", "Ljava/util/List;", null, null);
                    write(field.visitAnnotation(descriptor, true), attribute, value);
                })
                .method(
                        ACC_PUBLIC,
                        "run",
                        "(I)I",
                        code -> annotate(code, descriptor, attribute, value),
                        OddClass::zero,
                        0,
                        0)
                .method(
                        OddClass.STATIC,
                        "other",
                        "()Ljava/util/concurrent/CompletionStage;",
                        code -> annotate(code, descriptor, attribute, value),
                        code -> {
                            code.visitInsn(ACONST_NULL);
                            code.visitInsn(ARETURN);
                        },
                        0,
                        0)
                .empty(ACC_PUBLIC, "inherited", "(I)I")
                .sample("@" + guard.getSimpleName() + "." + attribute + ", " + what);
    }

    private static void annotate(
            MethodVisitor code, String descriptor, String attribute, BiConsumer<AnnotationVisitor, String> value) {
        write(code.visitAnnotation(descriptor, true), attribute, value);
        write(code.visitAnnotation(descriptor, false), attribute, value);
    }

    private static void write(AnnotationVisitor into, String attribute, BiConsumer<AnnotationVisitor, String> value) {
        value.accept(into, attribute);
        into.visitEnd();
    }

    private static Sample deep(Class<?> guard, int depth) {
        return everywhere(
                guard,
                "value",
                (into, name) -> {
                    AnnotationVisitor nested = into;
                    for (int i = 0; i < depth; i++) {
                        nested = nested.visitAnnotation(name, Type.getDescriptor(guard));
                    }
                },
                depth + " levels");
    }
}
