package dev.reknit.weaver.check.state;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The types whose instances are not data: rollback does not treat them as state, and no store can hold them. */
final class NonDataTypes {
    private static final String WHY = "which is not data";

    private static final String[] BEGINNINGS = {
        "java/util/concurrent/locks/", "java/lang/invoke/", "java/lang/ref/", "java/net/http/"
    };
    private static final Set<String> NAMES = Set.of(
            "java/util/concurrent/Semaphore",
            "java/util/concurrent/ExecutorService",
            "java/util/concurrent/ScheduledExecutorService",
            "java/util/concurrent/ThreadPoolExecutor",
            "java/util/concurrent/ScheduledThreadPoolExecutor",
            "java/util/concurrent/ForkJoinPool",
            "java/lang/ThreadLocal",
            "java/lang/ClassLoader",
            "java/lang/Runtime",
            "java/lang/Module",
            "javax/sql/DataSource",
            "java/util/logging/Logger",
            "java/lang/System$Logger",
            "org/slf4j/Logger",
            "org/apache/logging/log4j/Logger",
            "org/apache/commons/logging/Log",
            "org/jboss/logging/Logger");

    /** Interfaces that can be rolled back in memory if an application class implements them, but cannot be saved. */
    private static final Map<String, String> INTERFACES = Map.of(
            "java/util/Iterator", "which has a position that cannot be set",
            "java/util/Enumeration", "which has a position that cannot be set",
            "java/util/Spliterator", "which has a position that cannot be set",
            "java/util/concurrent/Future", "whose progress other threads have seen",
            "java/util/concurrent/CompletionStage", "whose progress other threads have seen",
            "java/util/concurrent/Executor", WHY,
            "java/util/concurrent/ThreadFactory", WHY);

    private NonDataTypes() {}

    /** Returns why a type is not data, worded to follow "it is a X, "; null if it may be data. */
    static @Nullable String why(String name) {
        for (String each : BEGINNINGS) {
            if (name.startsWith(each)) {
                return WHY;
            }
        }
        return NAMES.contains(name) ? WHY : INTERFACES.get(name);
    }

    /** Returns why the JDK's implementations of an interface are not data, or null if they may be data. */
    static @Nullable String whyOfSubtypes(String name) {
        return INTERFACES.get(name);
    }
}
