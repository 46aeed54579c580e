package dev.reknit.programs;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.FormerNames;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.AnnotationVisitor;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.FieldVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.jar.asm.commons.ClassRemapper;
import net.bytebuddy.jar.asm.commons.Remapper;

/**
 * One edit of the unwoven classes of a program. New names end in {@link #MARK}.
 *
 * @param member null if the edit concerns the class
 * @param isDeclared whether a rename declares the former name
 * @param descriptor the new type of a field
 */
record Refactoring(Kind kind, Class<?> owner, Member member, boolean isDeclared, String descriptor) {
    static final String MARK = "_r";

    private static final List<String> TYPES = List.of("I", "J", "D", "Ljava/lang/String;", "Ljava/lang/Object;");

    enum Kind {
        RENAME_FIELD,
        RENAME_CLASS,
        RENAME_CONSTANT,
        RENAME_METHOD,
        ADD_FIELD,
        MAKE_EPHEMERAL,
        MAKE_FINAL,
        CHANGE_TYPE
    }

    /** Draws an edit of one of the classes; null if none of them allows that kind. */
    static Refactoring of(Kind kind, List<Class<?>> classes, Random random) {
        List<Refactoring> all = new ArrayList<>();
        boolean isDeclared = random.nextBoolean();
        String descriptor = TYPES.get(random.nextInt(TYPES.size()));
        for (Class<?> type : classes) {
            if (kind == Kind.RENAME_CLASS || (kind == Kind.ADD_FIELD && isPlain(type))) {
                all.add(new Refactoring(kind, type, null, isDeclared, descriptor));
            }
            Stream.<Member>concat(Stream.of(type.getDeclaredFields()), Stream.of(type.getDeclaredMethods()))
                    .filter(each -> !each.isSynthetic() && concerns(kind, each))
                    .sorted(Comparator.comparing(Member::toString))
                    .forEach(each -> all.add(new Refactoring(kind, type, each, isDeclared, descriptor)));
        }
        return all.isEmpty() ? null : all.get(random.nextInt(all.size()));
    }

    private static boolean isPlain(Class<?> type) {
        return !type.isRecord() && !type.isEnum() && !type.isInterface();
    }

    private static boolean concerns(Kind kind, Member member) {
        if (!(member instanceof Field field)) {
            return kind == Kind.RENAME_METHOD
                    && ((Method) member).isAnnotationPresent(Journaled.class)
                    && member.getDeclaringClass().getSuperclass() == Object.class;
        }
        boolean isState = isPlain(field.getDeclaringClass())
                && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                && Stream.of(Ephemeral.class, Key.class, Unpredictable.class).noneMatch(field::isAnnotationPresent);
        boolean isSimple = isState
                && !Modifier.isFinal(field.getModifiers())
                && (field.getType() == int.class || field.getType() == long.class || field.getType() == String.class);
        return switch (kind) {
            case RENAME_FIELD -> isState;
            case RENAME_CONSTANT -> field.isEnumConstant();
            case MAKE_EPHEMERAL, CHANGE_TYPE -> isSimple;
            case MAKE_FINAL -> isSimple && field.getDeclaringClass().isAnnotationPresent(Checkpointed.class);
            default -> false;
        };
    }

    /** Returns the edited class file. */
    byte[] apply(byte[] file) {
        ClassReader reader = new ClassReader(file);
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        boolean isOwner = reader.getClassName().equals(Type.getInternalName(owner));
        reader.accept(new ClassRemapper(isOwner ? new Edit(writer) : writer, new Renaming()), 0);
        return writer.toByteArray();
    }

    /** A field that changes its type or becomes final is a new one. The methods keep the former, as an ephemeral one. */
    private boolean isReplaced() {
        return kind == Kind.CHANGE_TYPE || kind == Kind.MAKE_FINAL;
    }

    private final class Renaming extends Remapper {
        Renaming() {
            super(Opcodes.ASM9);
        }

        @Override
        public String map(String name) {
            return kind == Kind.RENAME_CLASS && name.equals(Type.getInternalName(owner)) ? name + MARK : name;
        }

        @Override
        public String mapFieldName(String holder, String name, String type) {
            return member instanceof Field && kind != Kind.MAKE_EPHEMERAL ? renamed(holder, name) : name;
        }

        @Override
        public String mapMethodName(String holder, String name, String type) {
            return member instanceof Method method && type.equals(Type.getMethodDescriptor(method))
                    ? renamed(holder, name)
                    : name;
        }

        private String renamed(String holder, String name) {
            try {
                return name.equals(member.getName())
                                && holder.startsWith("com/acme/")
                                && owner.isAssignableFrom(
                                        Class.forName(holder.replace('/', '.'), false, owner.getClassLoader()))
                        ? name + MARK
                        : name;
            } catch (ClassNotFoundException impossible) {
                throw new AssertionError(impossible);
            }
        }
    }

    /** Edits the owner, after the renaming. */
    private final class Edit extends ClassVisitor {
        Edit(ClassVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public FieldVisitor visitField(int access, String name, String type, String signature, Object value) {
            if (!(member instanceof Field) || !name.replace(MARK, "").equals(member.getName())) {
                return super.visitField(access, name, type, signature, value);
            }
            if (isReplaced()) {
                boolean isFinal = kind == Kind.MAKE_FINAL;
                super.visitField(
                        isFinal ? Opcodes.ACC_FINAL : 0, member.getName(), isFinal ? type : descriptor, null, null);
            }
            FieldVisitor field = super.visitField(access, name, type, signature, value);
            if (isReplaced() || kind == Kind.MAKE_EPHEMERAL) {
                field.visitAnnotation(Type.getDescriptor(Ephemeral.class), true).visitEnd();
            } else if (isDeclared) {
                declare(field.visitAnnotation(Type.getDescriptor(FormerNames.class), true), member.getName());
            }
            return field;
        }

        @Override
        public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] thrown) {
            return new MethodVisitor(Opcodes.ASM9, super.visitMethod(access, name, type, signature, thrown)) {
                @Override
                public AnnotationVisitor visitAnnotation(String annotation, boolean visible) {
                    AnnotationVisitor values = super.visitAnnotation(annotation, visible);
                    if (isDeclared && name.endsWith(MARK) && annotation.equals(Type.getDescriptor(Journaled.class))) {
                        values.visit("name", member.getName());
                    }
                    return values;
                }

                @Override
                public void visitLdcInsn(Object value) {
                    boolean isName = kind == Kind.RENAME_CONSTANT && value.equals(member.getName());
                    super.visitLdcInsn(isName ? value + MARK : value);
                }

                @Override
                public void visitInsn(int opcode) {
                    if (kind == Kind.ADD_FIELD && isDeclared && name.equals("<init>") && opcode == Opcodes.RETURN) {
                        visitVarInsn(Opcodes.ALOAD, 0);
                        super.visitInsn(Opcodes.ICONST_5);
                        visitFieldInsn(Opcodes.PUTFIELD, Type.getInternalName(owner), "added" + MARK, "I");
                    }
                    super.visitInsn(opcode);
                }
            };
        }

        @Override
        public void visitEnd() {
            if (kind == Kind.ADD_FIELD) {
                super.visitField(0, "added" + MARK, "I", null, null);
            } else if (kind == Kind.RENAME_CLASS && isDeclared) {
                declare(visitAnnotation(Type.getDescriptor(FormerNames.class), true), owner.getName());
            }
            super.visitEnd();
        }

        private static void declare(AnnotationVisitor annotation, String former) {
            AnnotationVisitor names = annotation.visitArray("value");
            names.visit(null, former);
            names.visitEnd();
            annotation.visitEnd();
        }
    }
}
