package dev.reknit.weaver.track;

import dev.reknit.runtime.journal.NewCollectors;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Redirects the collectors of a class to {@link NewCollectors}. This applies to collectors whose result is assigned to
 * a saved field and, within scopes, also to collectors whose result may reach a saved field. Caches and indexes remain
 * plain collections, as in {@link PlainCreations}.
 */
final class CollectorSites extends ClassVisitor {
    private static final String RUNTIME = Type.getInternalName(NewCollectors.class);
    private static final String COLLECTOR = "Ljava/util/stream/Collector;";
    private static final Set<String> FACTORIES = Set.of("toList", "toSet", "toMap", "groupingBy");

    private final PlainCreations fields;

    /** Maps each method to the destinations of its collectors' results, one for each call site in code order. */
    private final Map<String, List<Destination>> sites = new HashMap<>();

    private enum Destination {
        STATE,
        OTHER_FIELD,
        UNKNOWN
    }

    /** Creates an instance that redirects nothing until it has visited the class. */
    CollectorSites(PlainCreations fields) {
        super(OpenedClassReader.ASM_API);
        this.fields = fields;
    }

    private static boolean isSite(String owner, String name, String descriptor) {
        return owner.equals("java/util/stream/Collectors")
                && FACTORIES.contains(name)
                && !descriptor.contains("Supplier");
    }

    /** Redirects the sites of one body of a method, given by name and descriptor. */
    MethodVisitor around(MethodVisitor next, String method, boolean inScopes) {
        List<Destination> destinations = sites.getOrDefault(method, List.of());
        return destinations.isEmpty() ? next : new Redirection(next, destinations.iterator(), inScopes);
    }

    @Override
    public MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        Finder finder = new Finder();
        sites.put(name + descriptor, finder.found);
        return finder;
    }

    private final class Finder extends MethodVisitor {
        private final List<Destination> found = new ArrayList<>(0);

        /** The index of the first collector call site in the current statement. */
        private int first;

        Finder() {
            super(OpenedClassReader.ASM_API);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (isSite(owner, name, descriptor)) {
                found.add(Destination.UNKNOWN);
            } else if (!owner.startsWith("java/util/stream/") && !owner.equals("java/util/Collections")) {
                first = found.size();
            }
        }

        @Override
        public void visitVarInsn(int opcode, int local) {
            if (opcode == Opcodes.ASTORE) {
                first = found.size();
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            for (; (opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC) && first < found.size(); first++) {
                boolean unsaved = opcode == Opcodes.PUTSTATIC || fields.isNoState(owner, name);
                found.set(first, unsaved ? Destination.OTHER_FIELD : Destination.STATE);
            }
        }
    }

    private static final class Redirection extends MethodVisitor {
        private final Iterator<Destination> destinations;
        private final boolean inScopes;

        Redirection(MethodVisitor next, Iterator<Destination> destinations, boolean inScopes) {
            super(OpenedClassReader.ASM_API, next);
            this.destinations = destinations;
            this.inScopes = inScopes;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            boolean tracked = isSite(owner, name, descriptor) && isTracked(destinations.next());
            boolean hasImplicitLists = tracked && name.equals("groupingBy") && Type.getArgumentCount(descriptor) == 1;
            super.visitMethodInsn(opcode, hasImplicitLists ? RUNTIME : owner, name, descriptor, isInterface);
            if (tracked) {
                super.visitMethodInsn(opcode, RUNTIME, "tracked", "(" + COLLECTOR + ")" + COLLECTOR, false);
            }
        }

        private boolean isTracked(Destination destination) {
            return destination == Destination.STATE || (inScopes && destination == Destination.UNKNOWN);
        }
    }
}
