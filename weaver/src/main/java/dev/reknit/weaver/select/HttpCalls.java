package dev.reknit.weaver.select;

import dev.reknit.runtime.client.Idempotency;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Finds the methods that send HTTP requests. The result selects a warning, and never changes what a call does. */
final class HttpCalls {
    private static final Set<String> CLIENTS = Set.of(
            "java/net/http/HttpClient",
            "java/net/HttpURLConnection",
            "javax/net/ssl/HttpsURLConnection",
            "okhttp3/Call",
            "org/apache/hc/client5/http/classic/HttpClient",
            "org/apache/hc/client5/http/impl/classic/CloseableHttpClient",
            "org/springframework/web/client/RestClient",
            "org/springframework/web/client/RestOperations",
            "org/springframework/web/client/RestTemplate",
            "org/springframework/web/reactive/function/client/WebClient");

    private HttpCalls() {}

    /**
     * Returns whether a method belongs to an HTTP interface, or calls such an interface or an HTTP client, directly or
     * through the methods and lambdas of its class.
     *
     * @param isClassified whether a callee has a classifier of its own
     */
    static boolean areMadeBy(ClassModel type, MethodModel method, ClassIndex index, Predicate<Use> isClassified) {
        CodeUses uses = new CodeUses(index);
        List<Use> calls = new ArrayList<>(List.of(new Use(false, type.name(), method.name(), method.descriptor())));
        for (int i = 0; i < calls.size(); i++) {
            Use call = calls.get(i);
            if (CLIENTS.contains(call.owner()) || (isOfHttpInterface(call, index) && !isClassified.test(call))) {
                return true;
            }
            if (call.owner().equals(type.name()) && !isClassified.test(call)) {
                for (Use each : uses.of(call)) {
                    if (!each.isField() && !calls.contains(each)) {
                        calls.add(each);
                    }
                }
            }
        }
        return false;
    }

    private static boolean isOfHttpInterface(Use call, ClassIndex index) {
        return !call.owner().startsWith("[")
                && !RawClassFile.isPlatform(call.owner())
                && index.find(call.owner())
                        .flatMap(owner -> owner.method(call.name(), call.descriptor()))
                        .filter(method -> Requests.ofAnnotations(method, index) != Idempotency.NO_REQUEST)
                        .isPresent();
    }
}
