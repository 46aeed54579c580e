package dev.reknit.weaver.select;

import dev.reknit.runtime.client.HttpMessages;
import dev.reknit.runtime.client.Idempotency;
import dev.reknit.runtime.client.RequestMethods;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.List;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/** Determines from the declaration of a method whether the runtime can read the HTTP method of its calls. */
final class Requests {
    private Requests() {}

    /** Returns whether a parameter has a type that shows the HTTP method. */
    static boolean isAmongParameters(MethodModel method, ClassIndex index) {
        for (Type each : method.parameters()) {
            if (each.getSort() == Type.OBJECT && showsMethod(each.getInternalName(), index)) {
                return true;
            }
        }
        return false;
    }

    private static boolean showsMethod(String type, ClassIndex index) {
        // The JDK's other types, which most signatures consist of, need not load the readers of the clients.
        if (RawClassFile.isPlatform(type) && !type.startsWith("java/net/http/")) {
            return false;
        }
        return HttpMessages.typesWithMethod().stream()
                .anyMatch(each -> index.isSubtype(type, each.replace('.', '/')).orElse(false));
    }

    /** Returns what the annotations of a client interface's method show; no request for a method with a body. */
    static Idempotency ofAnnotations(MethodModel method, ClassIndex index) {
        Idempotency found = Idempotency.NO_REQUEST;
        for (AnnotationModel each :
                method.has(Opcodes.ACC_ABSTRACT) ? method.annotations() : List.<AnnotationModel>of()) {
            found = found.and(of(each));
            for (AnnotationModel meta : index.find(
                            Type.getType(each.descriptor()).getInternalName())
                    .map(ClassModel::annotations)
                    .orElse(List.of())) {
                found = found.and(of(meta));
            }
        }
        return found;
    }

    private static Idempotency of(AnnotationModel annotation) {
        return RequestMethods.ofAnnotation(
                Type.getType(annotation.descriptor()).getClassName(),
                attribute -> value(annotation.values().get(attribute)));
    }

    private static @Nullable Object value(@Nullable Object modelled) {
        if (modelled instanceof List<?> elements) {
            return elements.stream().map(Requests::value).toArray();
        }
        return modelled instanceof AnnotationModel.EnumValue constant ? constant.name() : modelled;
    }
}
