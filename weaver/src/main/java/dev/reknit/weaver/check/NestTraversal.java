package dev.reknit.weaver.check;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Traverses a method and the methods that it calls in its own class and nest, including lambdas. It finds the fields
 * and JDK methods that they use, and the other durable objects that a journaled method uses. {@code StaticInputs}
 * searches further.
 */
public final class NestTraversal {
    private static final String CHECKPOINTED = "Ldev/reknit/Checkpointed;";
    private static final String KEY = "Ldev/reknit/Key;";
    private static final PlatformCalls IGNORE_CALLS = (owner, name, descriptor) -> {};

    private final AnnotationUse annotationUse;
    private final CodeUses code;
    private final Queue<Use> pending = new ArrayDeque<>();
    private final Set<Use> seen = new LinkedHashSet<>();
    private final Map<String, WeaveCode> warnings = new LinkedHashMap<>();

    private final PlatformCalls platform;
    private final Consumer<FieldModel> fields;

    /** Receives calls of JDK methods. */
    @FunctionalInterface
    public interface PlatformCalls {
        void called(String owner, String name, String descriptor);
    }

    private NestTraversal(AnnotationUse annotationUse, PlatformCalls platform, Consumer<FieldModel> fields) {
        this.annotationUse = annotationUse;
        this.code = new CodeUses(annotationUse.index());
        this.platform = platform;
        this.fields = fields;
    }

    /** Enumerates the fields that the subject's method uses, directly or through calls within its class and nest. */
    public static void forEachField(AnnotationUse annotationUse, Consumer<FieldModel> to) {
        new NestTraversal(annotationUse, IGNORE_CALLS, to).walk();
    }

    /**
     * Enumerates the JDK methods that the subject's method calls, directly or through calls within its class and nest.
     */
    public static void forEachCallOfPlatform(AnnotationUse annotationUse, PlatformCalls to) {
        new NestTraversal(annotationUse, to, field -> {}).walk();
    }

    /**
     * Returns the subject's method and those that it calls within its class and nest, as names with descriptors, by
     * class.
     */
    public static Map<String, Set<String>> methods(AnnotationUse annotationUse) {
        Map<String, Set<String>> methods = new HashMap<>();
        reached(annotationUse)
                .forEach(each -> methods.computeIfAbsent(each.owner(), _ -> new HashSet<>())
                        .add(each.member()));
        return methods;
    }

    /** Returns the subject's method, followed by those that it calls within its class and nest. */
    static Set<Use> reached(AnnotationUse annotationUse) {
        NestTraversal of = new NestTraversal(annotationUse, IGNORE_CALLS, field -> {});
        of.walk();
        return of.seen;
    }

    /** Warns of the other durable objects that the subject's journaled method uses. */
    public static void check(AnnotationUse annotationUse, Problems problems) {
        NestTraversal of = new NestTraversal(annotationUse, IGNORE_CALLS, field -> {});
        of.walk();
        of.warnings.forEach((message, code) -> problems.warning(code, annotationUse, message));
    }

    private void walk() {
        pending.add(new Use(
                false,
                annotationUse.type().name(),
                annotationUse.guarded().name(),
                annotationUse.guarded().descriptor()));
        for (Use next = pending.poll(); next != null; next = pending.poll()) {
            if (seen.add(next)) {
                String from = next.owner();
                code.of(next).forEach(each -> visit(each, from));
            }
        }
    }

    private void visit(Use use, String from) {
        if (RawClassFile.isPlatform(use.owner())) {
            if (!use.isField()) {
                platform.called(use.owner(), use.name(), use.descriptor());
            }
            return;
        }
        if (use.isField()) {
            visitField(use);
        } else if (outermost(use.owner()).equals(outermost(annotationUse.type().name()))) {
            pending.add(use);
        }
        if (!use.owner().equals(from)) {
            warnIfOfAnotherDurable(use);
        }
    }

    private void visitField(Use use) {
        FieldModel field = annotationUse
                .index()
                .find(use.owner())
                .flatMap(each -> each.field(use.name()))
                .orElse(null);
        if (field != null) {
            fields.accept(field);
        }
    }

    private void warnIfOfAnotherDurable(Use use) {
        ClassModel owner = annotationUse.index().find(use.owner()).orElse(null);
        if (owner == null || !isOfAnotherDurable(use)) {
            return;
        }
        String name = simpleName(use.owner());
        if (use.name().equals("<init>")) {
            warnings.put(
                    "constructs a " + name
                            + ", another durable object, which may already exist, or be deleted, when the call is"
                            + " replayed; let the caller construct it, or use an @Atomic method",
                    WeaveCode.REPLAY_USES_OTHER_OBJECT);
        } else if (!use.isField() || isInstanceFieldOtherThanKey(owner, use.name())) {
            warnings.put(
                    (use.isField() ? "uses " : "calls ") + name + "." + use.name() + (use.isField() ? "" : "(…)")
                            + ", of another durable object, which may return a different value, or change twice,"
                            + " when the call is replayed; read the value in the caller, and pass it as an"
                            + " argument, or change both in an @Atomic method",
                    WeaveCode.REPLAY_USES_OTHER_OBJECT);
        }
    }

    private static boolean isInstanceFieldOtherThanKey(ClassModel owner, String field) {
        return owner.field(field)
                .filter(each -> !each.isStatic() && each.annotation(KEY).isEmpty())
                .isPresent();
    }

    private boolean isOfAnotherDurable(Use use) {
        return annotationUse
                .index()
                .find(use.owner())
                .filter(each -> !each.isInterface() && !isOwn(each))
                .flatMap(each -> annotationUse.index().annotation(each, CHECKPOINTED))
                .isPresent();
    }

    /** Returns whether the receiver of a call to this class may be the object itself. */
    private boolean isOwn(ClassModel owner) {
        return annotationUse.types().is(annotationUse.type().name(), owner.name())
                || annotationUse.types().is(owner.name(), annotationUse.type().name());
    }

    /** Returns the internal name of the top-level class that encloses a class, judging by the name alone. */
    static String outermost(String name) {
        int nested = name.indexOf('$', name.lastIndexOf('/') + 2);
        return nested < 0 ? name : name.substring(0, nested);
    }

    public static String simpleName(String name) {
        return name.substring(Math.max(name.lastIndexOf('/'), name.lastIndexOf('$')) + 1);
    }
}
