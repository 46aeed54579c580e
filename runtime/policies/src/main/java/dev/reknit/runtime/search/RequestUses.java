package dev.reknit.runtime.search;

import static dev.reknit.runtime.client.Idempotency.IDEMPOTENT;
import static dev.reknit.runtime.client.Idempotency.NO_REQUEST;
import static dev.reknit.runtime.client.Idempotency.UNKNOWN;

import dev.reknit.runtime.client.Idempotency;
import dev.reknit.runtime.internal.ClassCode.Kind;
import dev.reknit.runtime.internal.ClassCode.Use;
import java.util.Collection;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes the calls and constants by which an application selects the HTTP method for each client. In this class,
 * "method" always means the HTTP method. The findings are combined by {@link Idempotency#and}, which keeps the least
 * safe one.
 */
final class RequestUses {
    private static final String SPRING_METHOD = "org.springframework.http.HttpMethod";
    private static final String RETURNS_METHOD = ")Lorg/springframework/http/HttpMethod;";

    private static final String VERBS = "get|head|options|trace|put|delete|post|patch";

    /** Calls, as {@code owner#name}, that have the HTTP method in their name. */
    private static final Pattern METHOD_IN_NAME = Pattern.compile(String.join(
            "|",
            "java\\.net\\.http\\.HttpRequest\\$Builder#((?i:" + VERBS + "))",
            "org\\.springframework\\.[\\w.]*(?:\\.RestClient|\\.WebClient|\\.RequestEntity)#(" + VERBS + ")",
            "org\\.springframework\\.web\\.client\\.Rest(?:Template|Operations)#(" + VERBS + ")(?:For\\w+)?",
            "okhttp3\\.Request\\$Builder#(" + VERBS + ")(?:\\$default)?",
            "org\\.apache\\.hc\\.[\\w.]*(?:RequestBuilder|fluent\\.Request)#(" + VERBS + ")",
            // For the following clients only POST and PATCH are recognized. Their other requests go unseen, so a
            // recognized GET would not prove that all requests are idempotent.
            "org\\.apache\\.http\\.client\\.methods\\.Http(Post|Patch)#<init>",
            "(?:org\\.apache\\.http|jakarta\\.ws\\.rs|javax\\.ws\\.rs|reactor\\.netty)\\.[\\w.$]+#((?i:post|patch))",
            "org\\.apache\\.hc\\.client5\\.http\\.classic\\.methods\\.Http((?i:" + VERBS + "))#<init>"));

    /** Calls, with their descriptors, that begin a request which is a GET unless a later call changes that. */
    private static final Pattern GET_BY_DEFAULT = Pattern.compile(String.join(
            "|",
            "java\\.net\\.http\\.HttpRequest#newBuilder\\((Ljava/net/URI;)?\\).*",
            "java\\.net\\.URL#open(Connection|Stream)\\(.*",
            "okhttp3\\.Request\\$Builder#<init>\\(\\)V"));

    /** The operations of AWS that only read. The SDK does not expose their HTTP methods. */
    private static final Pattern AWS_READ =
            Pattern.compile("software\\.amazon\\.awssdk\\.services\\.[\\w.]+Client#(get|head|list|describe)[A-Z]\\w*");

    /** Calls that select a method at run time, or that run code which is not known. */
    private static final Pattern METHOD_NOT_VISIBLE = Pattern.compile(String.join(
            "|",
            "java\\.net\\.http\\.HttpRequest(#newBuilder|\\$Builder#(method|copy))",
            "javax?\\.net\\.[\\w.]*URLConnection#(setRequestMethod|setDoOutput|getOutputStream)",
            "org\\.springframework\\.http\\.HttpMethod#(valueOf|equals|matches)",
            "okhttp3\\.Request(#newBuilder|#<init>|\\$Builder#(method|<init>))",
            "org\\.apache\\.hc\\.[\\w.]*Request\\w*#(<init>|create|copy)",
            "software\\.amazon\\.awssdk\\.services\\.[\\w.]+Client#\\w+",
            "java\\.lang\\.reflect\\.Method#invoke"));

    /** Spring's calls that take the method as an argument. */
    private static final Pattern METHOD_AS_ARGUMENT = Pattern.compile("org\\.springframework\\.[\\w.]*"
            + "\\.((RestClient|WebClient|RequestEntity)#method|Rest(Template|Operations)#(exchange|execute))");

    /** The descriptors of fields that hold a request, or its method, which other code has selected. */
    private static final Pattern HOLDS_REQUEST =
            Pattern.compile("L(java/net/http|org/springframework|okhttp3|retrofit2|"
                    + "org/apache/hc)/(.*/)?(\\w*Request(Entity|Builder|\\$Builder)?|HttpMethod|Call|Http(Post|Patch)|"
                    + "\\w+Client\\$Request\\w+Spec);");

    private RequestUses() {}

    /** Returns the idempotency that some code shows through its library calls and the fields that it reads. */
    static Idempotency of(Collection<Use> uses) {
        Idempotency found = NO_REQUEST;
        boolean passesMethodAsArgument = false;
        boolean showsMethod = false;
        for (Use each : uses) {
            boolean isField = each.kind() == Kind.FIELD || each.kind() == Kind.STATIC_FIELD;
            if (isField && each.owner().equals(SPRING_METHOD)) {
                found = found.and(Idempotency.ofMethod(each.name()));
                showsMethod = true;
            } else if (isField) {
                found = found.and(HOLDS_REQUEST.matcher(each.descriptor()).matches() ? UNKNOWN : NO_REQUEST);
            } else {
                String call = each.owner() + "#" + each.name();
                Idempotency ofCall = ofLibraryCall(call, each.descriptor());
                found = found.and(ofCall);
                passesMethodAsArgument |= METHOD_AS_ARGUMENT.matcher(call).matches();
                // A RequestEntity that is built with get() or the like carries the method to such a call.
                showsMethod |= ofCall != NO_REQUEST && each.owner().endsWith(".RequestEntity");
            }
        }
        // An argument that no constant or RequestEntity in the code explains may be any method.
        return passesMethodAsArgument && !showsMethod ? found.and(UNKNOWN) : found;
    }

    private static Idempotency ofLibraryCall(String call, String descriptor) {
        Matcher named = METHOD_IN_NAME.matcher(call);
        if (named.matches()) {
            // Each alternative of the pattern has one group, which captures the method.
            int group = 1;
            while (named.group(group) == null) {
                group++;
            }
            return Idempotency.ofMethod(named.group(group).toUpperCase(Locale.ROOT));
        }
        // These patterns are special cases of METHOD_NOT_VISIBLE, and so are tested first.
        if (GET_BY_DEFAULT.matcher(call + descriptor).matches()
                || AWS_READ.matcher(call).matches()) {
            return IDEMPOTENT;
        }
        return METHOD_NOT_VISIBLE.matcher(call).matches() || descriptor.endsWith(RETURNS_METHOD) ? UNKNOWN : NO_REQUEST;
    }
}
