package dev.reknit.weaver.rewrite;

import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.select.Applied;
import dev.reknit.weaver.select.MethodPlan;
import java.util.LinkedHashMap;
import java.util.Map;
import net.bytebuddy.jar.asm.AnnotationVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Writes the policies that rules add to a method as annotations, because the runtime reads policies from annotations.
 * The new annotations replace existing ones of the same type, and come after all other annotations of the method. The
 * order can matter: JUnit 4 ignores a {@code @Before} that follows an annotation which an override also has.
 */
public final class RuleAnnotations extends MethodVisitor {
    private final Map<String, AnnotationModel> byRule;

    private RuleAnnotations(MethodVisitor next, Map<String, AnnotationModel> byRule) {
        super(OpenedClassReader.ASM_API, next);
        this.byRule = byRule;
    }

    /** Wraps a visitor, or returns it unchanged if no rule contributed to the method's policies. */
    public static MethodVisitor of(MethodPlan method, MethodVisitor next) {
        Map<String, AnnotationModel> byRule = new LinkedHashMap<>();
        for (Applied each : method.applied()) {
            if (each.isFromRules()) {
                AnnotationModel written = each.values().written();
                byRule.put(written.descriptor(), written);
            }
        }
        return byRule.isEmpty() ? next : new RuleAnnotations(next, byRule);
    }

    /** Like {@link #of}, for a method whose body stays in place. Also adds the annotations of {@link WrittenGuards}. */
    public static MethodVisitor ofLoaded(MethodPlan method, MethodVisitor next) {
        Map<String, AnnotationModel> written = new LinkedHashMap<>();
        for (AnnotationModel each : WrittenGuards.of(method)) {
            written.put(each.descriptor(), each);
        }
        return of(method, written.isEmpty() ? next : new RuleAnnotations(next, written));
    }

    @Override
    public @Nullable AnnotationVisitor visitAnnotation(String descriptor, boolean visible) {
        return byRule.containsKey(descriptor) ? null : super.visitAnnotation(descriptor, visible);
    }

    @Override
    public void visitCode() {
        for (AnnotationModel each : byRule.values()) {
            each.accept(super.visitAnnotation(each.descriptor(), true));
        }
        super.visitCode();
    }
}
