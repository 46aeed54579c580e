package dev.reknit.runtime.search;

import dev.reknit.runtime.client.Getter;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether a failed connection was the first connection of a call, so that no request was sent. It may not be
 * the first if the client follows redirects, or reconnects after the server has read the request.
 *
 * <p>The stack traces show which libraries lie between the application and the socket. Each library must be known to
 * open no additional connection. {@code HttpURLConnection} shows a second connection in its frames. The JDK's
 * {@code HttpClient} and OkHttp do not, so a {@link ClientSearch} finds the client and reads its settings. The nearest
 * clients decide; if no client is found, nothing is proven. The same search shows whether a response may have followed
 * a redirect.
 */
final class FirstConnection {
    /** The packages that forward each request only once. */
    private static final Pattern SINGLE_REQUEST_PACKAGES =
            Pattern.compile("(java|javax|jdk|sun|com\\.sun|kotlin|kotlinx|reactor\\.core|"
                    + "reactor\\.adapter|dev\\.reknit|org\\.aspectj|okhttp3|okio|retrofit2|"
                    + "org\\.springframework\\.(web|http|aop|cglib|util))\\..*");

    /** The methods behind {@code HttpURLConnection} whose frames show that a connection may not be the first. */
    private static final Pattern SECOND_CONNECTION =
            Pattern.compile("followRedirect0?|parseHTTP(Header)?|writeRequests");

    private FirstConnection() {}

    /**
     * Returns whether no request can have preceded a failure to connect.
     *
     * @param chain the failure and its causes
     * @param callers classes of the application that made the call
     * @param self the object or pool member that was called; null for a static method
     */
    static boolean isProven(
            List<Throwable> chain,
            List<Class<?>> callers,
            ReachedCode code,
            @Nullable Object self,
            @Nullable Object[] arguments) {
        List<StackTraceElement> frames = libraryFrames(chain, callers);
        boolean hasNoStackTrace = chain.stream().allMatch(each -> each.getStackTrace().length == 0);
        if (hasNoStackTrace || !frames.stream().allMatch(FirstConnection::connectsOnce)) {
            return false;
        }
        try {
            return clientsConnectOnce(frames, "jdk.internal.net.http.", Redirects.JDK, code, self, arguments)
                    && clientsConnectOnce(frames, "okhttp3.", Redirects.OKHTTP, code, self, arguments);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError unknown) {
            return false;
        }
    }

    /**
     * Returns whether a call can reach at least one client, and none of the reachable clients follows redirects. A
     * response does not show which client has received it, so all clients count.
     *
     * @param self the object or pool member that was called; null for a static method
     */
    static boolean followsNoRedirects(ReachedCode code, @Nullable Object self, @Nullable Object[] arguments) {
        try {
            return !code.configuresClient()
                    && ClientSearch.from(code, self, arguments).noneRedirects();
        } catch (ReflectiveOperationException | RuntimeException | LinkageError unknown) {
            return false;
        }
    }

    /** Returns the frames of each exception from its origin up to the first frame of the application. */
    private static List<StackTraceElement> libraryFrames(List<Throwable> chain, List<Class<?>> callers) {
        List<ApplicationPackages> application =
                callers.stream().map(ApplicationPackages::of).toList();
        return chain.stream()
                .flatMap(each -> Stream.of(each.getStackTrace())
                        .takeWhile(frame -> application.stream().noneMatch(one -> one.contain(frame.getClassName()))))
                .toList();
    }

    private static boolean connectsOnce(StackTraceElement frame) {
        return SINGLE_REQUEST_PACKAGES.matcher(frame.getClassName()).matches()
                && !(frame.getClassName().startsWith("sun.net.www.")
                        && SECOND_CONNECTION.matcher(frame.getMethodName()).matches());
    }

    /** Checks the settings of a library's clients, if the stack frames show that library. */
    private static boolean clientsConnectOnce(
            List<StackTraceElement> frames,
            String library,
            Getter redirects,
            ReachedCode code,
            @Nullable Object self,
            @Nullable Object[] arguments)
            throws IllegalAccessException {
        if (frames.stream().noneMatch(each -> each.getClassName().startsWith(library))) {
            return true;
        }
        return !code.configuresClient()
                && ClientSearch.from(code, self, arguments).nearestConnectOnce(redirects);
    }
}
