package dev.reknit.weaver.check;

import java.util.Set;
import java.util.TreeSet;

/** Finds the calls by which a method hands work to other threads. */
public final class OtherThreads {
    private static final Set<String> OF_STAGES = Set.of("runAsync", "supplyAsync");
    private static final Set<String> OF_EXECUTORS = Set.of("execute", "submit", "invokeAll", "invokeAny");

    private OtherThreads() {}

    /** Returns a description of each call in the subject's method that hands work to other threads. */
    public static Set<String> calls(AnnotationUse annotationUse) {
        Set<String> calls = new TreeSet<>();
        NestTraversal.forEachCallOfPlatform(annotationUse, (owner, name, descriptor) -> {
            if (isForOthers(owner, name)) {
                calls.add(owner.substring(owner.lastIndexOf('/') + 1) + "." + name + "(…)");
            }
        });
        return calls;
    }

    /** Returns whether a JDK method runs work on other threads. */
    static boolean isForOthers(String owner, String name) {
        return name.equals("parallelStream")
                || (owner.startsWith("java/util/stream/") && name.equals("parallel"))
                || (owner.equals("java/lang/Thread") && name.equals("start"))
                || (owner.equals("java/util/concurrent/CompletableFuture") && OF_STAGES.contains(name))
                || (owner.startsWith("java/util/concurrent/")
                        && owner.contains("Execut")
                        && OF_EXECUTORS.contains(name));
    }
}
