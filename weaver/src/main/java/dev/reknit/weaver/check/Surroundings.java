package dev.reknit.weaver.check;

import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * What a journaled method uses that is neither an argument nor the object's state, and so may be another when the call is run again: static
 * fields that are not final, other durable objects, and notifications. Goes through the method and what it calls in its own class and nest, lambdas included; what other
 * classes do is not looked at.
 */
final class Surroundings {
    private static final String CHECKPOINTED = "Ldev/reknit/Checkpointed;";
    private static final String KEY = "Ldev/reknit/Key;";
    private static final PlatformCalls NOBODY = (owner, name, descriptor) -> {};

    private final Subject subject;
    private final Map<String, Map<String, Set<Use>>> classes = new HashMap<>();
    private final Queue<Use> ahead = new ArrayDeque<>();
    private final Set<Use> seen = new HashSet<>();
    private final Set<String> found = new LinkedHashSet<>();

    /** A field or method that code names. */
    private record Use(boolean isField, String owner, String name, String descriptor) {
        String member() {
            return name + descriptor;
        }
    }

    /** Is told of calls of the platform's methods. */
    @FunctionalInterface
    interface PlatformCalls {
        void called(String owner, String name, String descriptor);
    }

    private final PlatformCalls platform;
    private final Consumer<FieldModel> fields;

    private Surroundings(Subject subject, PlatformCalls platform, Consumer<FieldModel> fields) {
        this.subject = subject;
        this.platform = platform;
        this.fields = fields;
    }

    /** Tells each field that the method of a subject uses, or what it calls in its own class and nest. */
    static void forEachField(Subject subject, Consumer<FieldModel> to) {
        new Surroundings(subject, NOBODY, to).walk();
    }

    /** Tells each method of the platform that the method of a subject calls, or what it calls in its own class and nest. */
    static void forEachCallOfPlatform(Subject subject, PlatformCalls to) {
        new Surroundings(subject, to, field -> {}).walk();
    }

    /** The method of a subject, and what it calls in its own class and nest: names with descriptors, by their classes. */
    static Map<String, Set<String>> methods(Subject subject) {
        Surroundings of = new Surroundings(subject, NOBODY, field -> {});
        of.walk();
        Map<String, Set<String>> methods = new HashMap<>();
        of.seen.forEach(each ->
                methods.computeIfAbsent(each.owner(), any -> new HashSet<>()).add(each.member()));
        return methods;
    }

    /** Warns of what the journaled method of a subject uses. */
    static void check(Subject subject, Problems problems) {
        Surroundings of = new Surroundings(subject, NOBODY, field -> {});
        of.walk();
        of.found.forEach(each -> problems.warning(subject, each));
    }

    private void walk() {
        ahead.add(new Use(
                false,
                subject.type().name(),
                subject.guarded().name(),
                subject.guarded().descriptor()));
        for (Use next = ahead.poll(); next != null; next = ahead.poll()) {
            if (seen.add(next)) {
                String from = next.owner();
                uses(from).getOrDefault(next.member(), Set.of()).forEach(each -> look(each, from));
            }
        }
    }

    private void look(Use use, String from) {
        if (use.owner().equals("java/lang/Object") && use.name().equals("wait")) {
            found.add(
                    "calls wait(), and keeps out the journaled calls on the object that could notify it; wait before, in a method that is"
                            + " not journaled");
        }
        if (RawClassFile.isPlatform(use.owner())) {
            if (!use.isField()) {
                platform.called(use.owner(), use.name(), use.descriptor());
            }
            return;
        }
        if (use.isField()) {
            lookAtField(use);
        } else if (outermost(use.owner()).equals(outermost(subject.type().name()))) {
            ahead.add(use);
        }
        if (!use.owner().equals(from)) {
            lookAtOwner(use);
        }
    }

    private void lookAtField(Use use) {
        FieldModel field = subject.index()
                .find(use.owner())
                .flatMap(each -> each.field(use.name()))
                .orElse(null);
        if (field != null) {
            fields.accept(field);
        }
        if (field != null && field.isStatic() && !field.isFinal() && (field.access() & Opcodes.ACC_SYNTHETIC) == 0) {
            found.add("uses the static field " + simpleName(use.owner()) + "." + use.name()
                    + ", which is no part of the object and may hold something else when the call is run again; make it a field of"
                    + " the object, or let the caller pass what it needs");
        }
    }

    private void lookAtOwner(Use use) {
        ClassModel owner = subject.index().find(use.owner()).orElse(null);
        if (owner == null || !isOfAnother(use)) {
            return;
        }
        String name = simpleName(use.owner());
        if (use.name().equals("<init>")) {
            found.add("constructs a " + name
                    + ", another durable object, which may be there already, or deleted, when the call is run again; let the caller construct"
                    + " it, or use an @Atomic method");
        } else if (!use.isField()
                || owner.field(use.name())
                        .filter(each -> !each.isStatic() && each.annotation(KEY).isEmpty())
                        .isPresent()) {
            found.add((use.isField() ? "uses " : "calls ") + name + "." + use.name() + (use.isField() ? "" : "(…)")
                    + ", of another durable object, which may answer otherwise, or change twice, when the call is run again; let the caller ask, and"
                    + " pass what it got, or change both in an @Atomic method");
        }
    }

    private boolean isOfAnother(Use use) {
        return subject.index()
                .find(use.owner())
                .filter(each -> !each.isInterface() && !isOwn(each))
                .flatMap(each -> subject.index().annotation(each, CHECKPOINTED))
                .isPresent();
    }

    /** Whether it may be the object itself that is called. */
    private boolean isOwn(ClassModel owner) {
        return subject.types().is(subject.type().name(), owner.name())
                || subject.types().is(owner.name(), subject.type().name());
    }

    private static String outermost(String name) {
        int nested = name.indexOf('$', name.lastIndexOf('/') + 2);
        return nested < 0 ? name : name.substring(0, nested);
    }

    private static String simpleName(String name) {
        return name.substring(Math.max(name.lastIndexOf('/'), name.lastIndexOf('$')) + 1);
    }

    /** What the methods of a class use. */
    private Map<String, Set<Use>> uses(String type) {
        return classes.computeIfAbsent(type, name -> {
            Map<String, Set<Use>> methods = new HashMap<>();
            read(subject, name, member -> new Uses(methods.computeIfAbsent(member, any -> new LinkedHashSet<>())));
            return methods;
        });
    }

    /**
     * Goes through the code of a class, as far as it can be read.
     *
     * @param methods gets the name and descriptor of each; gives null for those that are passed over
     */
    static void read(Subject subject, String type, Function<String, @Nullable MethodVisitor> methods) {
        ClassVisitor visitor = new ClassVisitor(OpenedClassReader.ASM_API) {
            @Override
            public @Nullable MethodVisitor visitMethod(
                    int access, String name, String descriptor, String signature, String[] exceptions) {
                return methods.apply(name + descriptor);
            }
        };
        try {
            byte[] classFile = subject.index().read(type);
            if (classFile != null) {
                OpenedClassReader.of(classFile).accept(visitor, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            }
        } catch (RuntimeException | LinkageError unreadable) {
            // What cannot be read is not warned of.
        }
    }

    private static final class Uses extends MethodVisitor {
        private final Set<Use> uses;

        Uses(Set<Use> uses) {
            super(OpenedClassReader.ASM_API);
            this.uses = uses;
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String field, String type) {
            uses.add(new Use(true, owner, field, type));
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String method, String type, boolean isInterface) {
            uses.add(new Use(false, owner, method, type));
        }

        @Override
        public void visitInvokeDynamicInsn(String called, String type, Handle bootstrap, Object... arguments) {
            for (Object each : List.of(arguments)) {
                if (each instanceof Handle handle) {
                    boolean isField = handle.getTag() <= Opcodes.H_PUTSTATIC;
                    uses.add(new Use(isField, handle.getOwner(), handle.getName(), handle.getDesc()));
                }
            }
        }
    }
}
