package dev.reknit.weaver.track;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The class files of a nest.
 *
 * @param host the internal name of the nest host
 * @param members all classes of the nest, including the host, by internal name
 */
record NestMembers(String host, Map<String, Member> members) {
    /** The maximum number of nest members to read, since a damaged class file may claim any number. */
    private static final int LIMIT = 2_000;

    /** A class of the nest. */
    @SuppressWarnings("ArrayRecordComponent") // the array is only passed on, never compared
    record Member(ClassModel type, byte[] classFile) {}

    /** The nest of a class; null if a member is not found or cannot be read. */
    static @Nullable NestMembers of(ClassModel type, byte[] classFile, ClassIndex index) {
        Map<String, Member> members = new LinkedHashMap<>();
        members.put(type.name(), new Member(type, classFile));
        String host = host(type, index);
        if (host == null) {
            return null;
        }
        Set<String> reached = new HashSet<>(Set.of(host));
        Deque<String> pending = new ArrayDeque<>(reached);
        for (String next = pending.poll(); next != null; next = pending.poll()) {
            Member member = members.containsKey(next) ? members.get(next) : read(next, index);
            if (member == null || members.size() >= LIMIT) {
                return null;
            }
            members.put(next, member);
            for (String each : member.type().nest().members()) {
                if (reached.add(each)) {
                    pending.add(each);
                }
            }
        }
        return new NestMembers(host, members);
    }

    /**
     * Finds the nest host by following enclosing classes, because old class files name only their enclosing class,
     * which may itself be nested.
     */
    private static @Nullable String host(ClassModel type, ClassIndex index) {
        ClassModel found = type;
        for (int steps = 0; steps < LIMIT; steps++) {
            String host = found.nest().host();
            if (host == null) {
                return found.name();
            }
            found = index.find(host).orElse(null);
            if (found == null) {
                return null;
            }
        }
        return null;
    }

    private static @Nullable Member read(String name, ClassIndex index) {
        try {
            byte[] classFile = index.read(name);
            return classFile == null ? null : new Member(index.whole(classFile), classFile);
        } catch (RuntimeException | LinkageError unreadable) {
            return null;
        }
    }

    /** The nest without some of its classes. */
    NestMembers without(Predicate<Member> excluded) {
        Map<String, Member> rest = new LinkedHashMap<>(members);
        rest.values().removeIf(excluded);
        return new NestMembers(host, rest);
    }
}
