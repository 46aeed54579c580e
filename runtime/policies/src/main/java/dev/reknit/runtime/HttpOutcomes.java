package dev.reknit.runtime;

import dev.reknit.Classifier;
import dev.reknit.Verdict;
import dev.reknit.runtime.client.HttpMessages;
import dev.reknit.runtime.client.HttpTypes;
import dev.reknit.runtime.client.Idempotency;
import dev.reknit.runtime.client.RequestMethods;
import java.lang.annotation.Annotation;
import org.jspecify.annotations.Nullable;

/**
 * The classifier that {@code @Resilient} and pools have by default. It passes the responses and exceptions of the
 * {@linkplain HttpTypes HTTP clients} to {@code HttpFailures}, and recognizes no other outcome. A call without HTTP
 * therefore does not load the readers of these clients. Thread-safe.
 */
final class HttpOutcomes implements Classifier {
    private HttpOutcomes() {}

    /** Loads {@code HttpFailures} on first use. */
    private static final class Lazy {
        static final Classifier FAILURES = Services.own(Classifier.class, "classify.HttpFailures");
    }

    /**
     * Returns the default classifier of a method. If its declaration shows an HTTP request or response, that is {@code
     * HttpFailures} itself, which finds the idempotency of each call.
     */
    static Classifier of(Guarded method) {
        return showsMethod(method.valueType()) || showsRequest(method) ? Lazy.FAILURES : new HttpOutcomes();
    }

    /** Returns whether the parameters or the annotations of a method show the HTTP method of its calls. */
    static boolean showsRequest(Guarded method) {
        for (Class<?> each : method.method().getParameterTypes()) {
            if (showsMethod(each)) {
                return true;
            }
        }
        boolean hasOnlyOurs = method instanceof GuardedMethod woven
                && !woven.annotationLookup().mayHaveForeign();
        for (Annotation each : hasOnlyOurs ? new Annotation[0] : method.method().getAnnotations()) {
            if (!each.annotationType().getName().startsWith("dev.reknit.")) {
                return RequestMethods.ofAnnotations(method.method()) != Idempotency.NO_REQUEST;
            }
        }
        return false;
    }

    private static boolean showsMethod(Class<?> type) {
        return HttpTypes.INSTANCE.get(type) && HttpMessages.showsMethod(type);
    }

    private static boolean isHttp(Object outcome) {
        return HttpTypes.INSTANCE.get(outcome.getClass());
    }

    @Override
    public @Nullable Verdict classify(Throwable failure) {
        return isHttp(failure) ? Lazy.FAILURES.classify(failure) : null;
    }

    @Override
    public @Nullable Verdict classifyResult(Object result) {
        return isHttp(result) ? Lazy.FAILURES.classifyResult(result) : null;
    }

    @Override
    public @Nullable String status(Object outcome) {
        return isHttp(outcome) ? Lazy.FAILURES.status(outcome) : null;
    }

    @Override
    public boolean inspects(Class<?> resultType) {
        // Object is the result type of a guard and of a generic method.
        return resultType == Object.class || HttpTypes.INSTANCE.get(resultType);
    }
}
