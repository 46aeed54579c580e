package dev.reknit.weaver.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/** Collects a class file's information about its enclosing and nested classes. */
final class Nesting {
    private final Map<String, String> outerOf = new HashMap<>();
    private final List<String> inner = new ArrayList<>();
    private final List<String> members = new ArrayList<>();
    private @Nullable String host;
    private @Nullable String outer;

    /** Records a nested class that the file mentions, and the class that it is a member of. */
    void inner(String nested, @Nullable String memberOf) {
        inner.add(nested);
        if (memberOf != null) {
            outerOf.put(nested, memberOf);
        }
    }

    /** Records the enclosing class of a local or anonymous class. */
    void outer(String owner) {
        outer = owner;
    }

    void host(String name) {
        host = name;
    }

    void member(String name) {
        members.add(name);
    }

    /** The nest of a class. */
    ClassModel.Nest of(String name, int version) {
        if (version >= Opcodes.V11) {
            return host == null && members.isEmpty()
                    ? ClassModel.Nest.ALONE
                    : new ClassModel.Nest(host, List.copyOf(members));
        }
        if (inner.isEmpty() && outer == null) {
            return ClassModel.Nest.ALONE;
        }
        String outermost = outermost(outer == null ? name : outer);
        List<String> nested = inner.stream()
                .filter(each -> each.startsWith(name.concat("$")))
                .distinct()
                .toList();
        return new ClassModel.Nest(outermost.equals(name) ? null : outermost, nested);
    }

    private String outermost(String name) {
        String found = name;
        for (int steps = outerOf.size(); steps >= 0; steps--) { // bounded: damaged files may have cycles
            String next = outerOf.get(found);
            if (next == null) {
                return found;
            }
            found = next;
        }
        return found;
    }
}
