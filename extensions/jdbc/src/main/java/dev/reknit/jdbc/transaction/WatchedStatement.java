package dev.reknit.jdbc.transaction;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A statement that reports its executions. An <em>update</em> is a statement that yields an update count, and is
 * assumed to write. Any other is a <em>query</em>, and only the database knows whether it wrote.
 *
 * @param shown the connection as the application sees it
 * @param prepared the text of a prepared statement; otherwise empty
 * @param batch the texts that were added to the batch
 * @param failures receives the exceptions of the driver
 */
public record WatchedStatement(
        Object shown,
        Statement statement,
        String prepared,
        StringBuilder batch,
        Watcher watcher,
        Consumer<SQLException> failures)
        implements InvocationHandler {
    /** The steps of an execution. */
    public enum Step {
        BEFORE_UPDATE,
        BEFORE_QUERY,
        /** Before {@code execute}, which may turn out to be a query or an update. */
        BEFORE_EXECUTE,
        /** The execution turned out to be an update. This step and the next do not follow {@link #BEFORE_UPDATE}. */
        WAS_UPDATE,
        WAS_QUERY,
        /** An update has reported a count of 0, as savepoints and rollbacks do. */
        CHANGED_NO_ROWS,
        /** The application gets a way to write unobserved: the driver's own objects, or an updatable result set. */
        EXPOSED;

        boolean isUpdate() {
            return this == BEFORE_UPDATE || this == WAS_UPDATE;
        }
    }

    /** Observes the steps, and may reject one. */
    @FunctionalInterface
    interface Watcher {
        /** @param sql the text that is about to be executed; empty for other steps */
        void on(Step step, CharSequence sql) throws SQLException;
    }

    /** Calls a method of a connection, and watches the statement that it may return. */
    static @Nullable Object forward(
            Object shown,
            Connection to,
            Method method,
            @Nullable Object @Nullable [] given,
            Watcher watcher,
            Consumer<SQLException> failures)
            throws Throwable {
        if (method.getName().equals("unwrap")
                || (given != null && Arrays.asList(given).contains(ResultSet.CONCUR_UPDATABLE))) {
            watcher.on(Step.EXPOSED, "");
        }
        Object result = observed(to, shown, method, given, failures);
        return result instanceof Statement made
                ? proxy(
                        method.getReturnType(),
                        new WatchedStatement(shown, made, text(given, ""), new StringBuilder(0), watcher, failures))
                : result;
    }

    static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, @Nullable Object @Nullable [] given) throws Throwable {
        switch (method.getName()) {
            case "getConnection" -> {
                return shown;
            }
            case "execute", "executeQuery" -> {
                boolean isQuery = method.getName().equals("executeQuery");
                watcher.on(isQuery ? Step.BEFORE_QUERY : Step.BEFORE_EXECUTE, text(given, prepared));
                Object result = call(self, method, given);
                watcher.on(Boolean.FALSE.equals(result) ? Step.WAS_UPDATE : Step.WAS_QUERY, "");
                if (Boolean.FALSE.equals(result)) {
                    counted(statement.getUpdateCount());
                }
                return result;
            }
            case "executeUpdate", "executeLargeUpdate" -> {
                watcher.on(Step.BEFORE_UPDATE, text(given, prepared));
                return counted(call(self, method, given));
            }
            case "executeBatch", "executeLargeBatch" -> {
                watcher.on(Step.BEFORE_UPDATE, batch.isEmpty() ? prepared : batch);
                batch.setLength(0);
                return counted(call(self, method, given));
            }
            case "addBatch" -> {
                if (given != null) {
                    batch.append(given[0]).append("\n;");
                }
            }
            case "clearBatch" -> batch.setLength(0);
            case "unwrap" -> watcher.on(Step.EXPOSED, "");
            default -> {}
        }
        return call(self, method, given);
    }

    /** Reports an update count of 0, also among those of a batch. Returns its argument. */
    private @Nullable Object counted(@Nullable Object counts) throws SQLException {
        if ((counts instanceof Number count && count.longValue() == 0)
                || (counts instanceof int[] small && Arrays.stream(small).anyMatch(each -> each == 0))
                || (counts instanceof long[] large && Arrays.stream(large).anyMatch(each -> each == 0))) {
            watcher.on(Step.CHANGED_NO_ROWS, "");
        }
        return counts;
    }

    private static String text(@Nullable Object @Nullable [] given, String otherwise) {
        return given != null && given[0] instanceof String sql ? sql : otherwise;
    }

    /** Also watches a streamed result, whose query is still running and may end in a deadlock. */
    private @Nullable Object call(Object self, Method method, @Nullable Object @Nullable [] given) throws Throwable {
        Object result = observed(statement, self, method, given, failures);
        if (result instanceof ResultSet rows && statement.getFetchSize() != 0) {
            return proxy(
                    ResultSet.class,
                    (proxy, called, arguments) -> called.getName().equals("getStatement")
                            ? self
                            : observed(rows, proxy, called, arguments, failures));
        }
        return result;
    }

    private static @Nullable Object observed(
            Object target,
            Object self,
            Method method,
            @Nullable Object @Nullable [] given,
            Consumer<SQLException> failures)
            throws Throwable {
        if (method.getName().equals("equals")) {
            return given != null && self == given[0];
        }
        try {
            return method.invoke(target, given);
        } catch (InvocationTargetException thrown) {
            if (thrown.getCause() instanceof SQLException failure) {
                failures.accept(failure);
            }
            throw thrown.getCause() == null ? thrown : thrown.getCause();
        }
    }
}
