package dev.reknit.runtime.client;

import static dev.reknit.runtime.client.Idempotency.NOT_IDEMPOTENT;
import static dev.reknit.runtime.client.Idempotency.NO_REQUEST;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the HTTP method of a call from its arguments, and from the annotations of a client interface. */
public final class RequestMethods {
    /** The annotations whose attribute {@code method} has the HTTP method, and the reader of that attribute. */
    private static final Getter METHOD_ATTRIBUTE = Getter.of(
            "method",
            "org.springframework.web.service.annotation.HttpExchange",
            "org.springframework.web.bind.annotation.RequestMapping",
            "retrofit2.http.HTTP");

    /** The annotations whose {@code value} begins with the HTTP method, and the reader of that attribute. */
    private static final Getter VALUE_ATTRIBUTE =
            Getter.of("value", "feign.RequestLine", "jakarta.ws.rs.HttpMethod", "javax.ws.rs.HttpMethod");

    private static final Pattern RETROFIT =
            Pattern.compile("retrofit2\\.http\\.(GET|HEAD|OPTIONS|TRACE|PUT|DELETE|POST|PATCH)");

    private RequestMethods() {}

    /** Returns the idempotency that the annotations and the arguments of a call show. */
    public static Idempotency ofCall(Method method, List<@Nullable Object> arguments) {
        Idempotency found = ofAnnotations(method);
        for (Object each : arguments) {
            found = found.and(HttpMessages.idempotency(each));
        }
        return found;
    }

    /**
     * Returns the idempotency that the annotations of a method show. On a method with a body, such as a controller
     * method, the annotations describe the request that the method serves. They therefore cannot prove that the
     * requests it sends are idempotent.
     */
    public static Idempotency ofAnnotations(Method method) {
        Idempotency found = NO_REQUEST;
        for (Annotation each : method.getAnnotations()) {
            found = found.and(ofAnnotation(each));
            // An annotation such as @PostMapping or @POST has the HTTP method in a meta-annotation.
            for (Annotation meta : each.annotationType().getAnnotations()) {
                found = found.and(ofAnnotation(meta));
            }
        }
        boolean isOfClientInterface = Modifier.isAbstract(method.getModifiers());
        // Spring's exchange annotations may also describe a client, so on a method with a body they count, but only
        // against idempotency.
        return isOfClientInterface || (found == NOT_IDEMPOTENT && hasSpringExchange(method)) ? found : NO_REQUEST;
    }

    private static boolean hasSpringExchange(Method method) {
        for (Annotation each : method.getAnnotations()) {
            if (each.annotationType().getName().startsWith("org.springframework.web.service.")) {
                return true;
            }
        }
        return false;
    }

    private static Idempotency ofAnnotation(Annotation annotation) {
        return ofAnnotation(
                annotation.annotationType().getName(),
                attribute -> (attribute.equals("method") ? METHOD_ATTRIBUTE : VALUE_ATTRIBUTE).read(annotation));
    }

    /**
     * Returns the idempotency that one annotation of a client interface shows. The weaver applies the same rule to class
     * files.
     *
     * @param type the binary name of the annotation
     * @param attributes returns the value of an attribute: a string, a constant, an array of these, or null
     */
    public static Idempotency ofAnnotation(String type, Function<String, @Nullable Object> attributes) {
        Matcher retrofit = RETROFIT.matcher(type);
        if (retrofit.matches()) {
            return Idempotency.ofMethod(retrofit.group(1));
        }
        if (VALUE_ATTRIBUTE.owners().contains(type) && attributes.apply("value") instanceof String line) {
            return Idempotency.ofMethod(line.strip().split(" ", 2)[0]);
        }
        return METHOD_ATTRIBUTE.owners().contains(type) ? ofNames(attributes.apply("method")) : NO_REQUEST;
    }

    /** Classifies the value of an attribute that has one HTTP method, or an array of them. */
    private static Idempotency ofNames(@Nullable Object names) {
        if (!(names instanceof Object[] all)) {
            return Idempotency.ofMethod(names);
        }
        Idempotency found = NO_REQUEST;
        for (Object each : all) {
            found = found.and(Idempotency.ofMethod(each));
        }
        return found;
    }
}
