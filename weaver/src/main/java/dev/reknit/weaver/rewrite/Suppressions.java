package dev.reknit.weaver.rewrite;

import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.Marks;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.MethodVisitor;

/**
 * Copies a method's {@code @SuppressFBWarnings} to its body. SpotBugs reports a suppression that matches nothing, so
 * only the families of bug patterns that concern statements are copied. Others, such as {@code EI_EXPOSE_REP}, depend
 * on the method's name or visibility, which the body does not share.
 */
final class Suppressions {
    private static final Pattern OF_STATEMENTS = Pattern.compile(
            "(BC|BX|DCN|DE|DLS|DM|DMI|FE|ICAST|NP_NULL_ON|OBL|ODR|OS|REC|RR|RV|SBSC|SF|SQL|ST|VA|WMI)_\\w*");

    private Suppressions() {}

    static void copy(AnnotationModel suppression, MethodVisitor body) {
        if (suppression.values().get("value") instanceof List<?> all) {
            List<String> copied = all.stream()
                    .map(Object::toString)
                    .filter(OF_STATEMENTS.asMatchPredicate())
                    .toList();
            if (!copied.isEmpty()) {
                new AnnotationModel(Marks.SUPPRESSION, Map.of("value", copied))
                        .accept(body.visitAnnotation(Marks.SUPPRESSION, false));
            }
        }
    }
}
