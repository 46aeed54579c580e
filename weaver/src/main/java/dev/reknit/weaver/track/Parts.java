package dev.reknit.weaver.track;

import java.util.List;
import java.util.Set;

/** Which fields refer to something that is state, bears no mark, and so cannot tell when it is changed. */
final class Parts {
    private static final String ATOMIC = "Ljava/util/concurrent/atomic/";

    private static final Set<String> MUTABLE = Set.of(
            "Ljava/lang/Object;",
            "Ljava/lang/StringBuilder;",
            "Ljava/lang/StringBuffer;",
            "Ljava/lang/Iterable;",
            "Ljava/util/Date;",
            "Ljava/util/Random;");

    /** What the names of the platform's collections end with. */
    private static final List<String> COLLECTIONS =
            List.of("Collection;", "List;", "Set;", "Map;", "Queue;", "Deque;", "Vector;", "Stack;", "Hashtable;");

    private Parts() {}

    /** Whether a field of a type may refer to one that is no array. Collections that woven code makes bear marks, but not those of a stream or a library. */
    static boolean mayBeCopied(String descriptor) {
        return MUTABLE.contains(descriptor) || descriptor.startsWith(ATOMIC) || isCollection(descriptor);
    }

    private static boolean isCollection(String descriptor) {
        if (descriptor.startsWith("Ljava/util/")) {
            for (String each : COLLECTIONS) {
                if (descriptor.endsWith(each)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The same, arrays included. */
    static boolean has(String descriptor) {
        return descriptor.startsWith("[") || mayBeCopied(descriptor);
    }
}
