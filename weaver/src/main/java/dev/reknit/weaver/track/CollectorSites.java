package dev.reknit.weaver.track;

import dev.reknit.runtime.journal.commands.NewCollectors;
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
 * Redirects the stream collectors of a class to {@link NewCollectors}, so that they create tracked collections. A
 * <i>site</i> is a call such as {@code Collectors.toList()}. It is redirected if its result is assigned to a saved
 * field and, within scopes, also if its destination is unknown. Caches and indexes remain plain collections, as in
 * {@link PlainCreations}. This visitor scans the class first, and {@link #around} then rewrites each method.
 */
final class CollectorSites extends ClassVisitor {
    private static final String RUNTIME = Type.getInternalName(NewCollectors.class);
    private static final String COLLECTOR = "Ljava/util/stream/Collector;";
    private static final Set<String> FACTORIES = Set.of("toList", "toSet", "toMap", "groupingBy");

    private final PlainCreations plainCreations;

    /** Maps each method to the destinations of its collectors' results, one for each call site in code order. */
    private final Map<String, List<Destination>> sites = new HashMap<>();

    private enum Destination {
        STATE,
        OTHER_FIELD,
        UNKNOWN
    }

    /** Creates an instance that redirects nothing until it has visited the class. */
    CollectorSites(PlainCreations plainCreations) {
        super(OpenedClassReader.ASM_API);
        this.plainCreations = plainCreations;
    }

    /** Returns whether a call creates a collector that chooses its collection. With a supplier, the caller chooses. */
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
        sites.put(name + descriptor, finder.destinations);
        return finder;
    }

    /**
     * Guesses where each collector's result goes, without simulating the stack. A site is <i>pending</i> while only
     * calls of streams and of {@code Collections} follow it. A field write is the destination of all pending sites. Any
     * other call, or a store to a local variable, may take the result elsewhere, so their destination stays unknown.
     */
    private final class Finder extends MethodVisitor {
        private final List<Destination> destinations = new ArrayList<>(0);

        /** The index of the first pending site; all later sites are pending too. */
        private int firstPending;

        Finder() {
            super(OpenedClassReader.ASM_API);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (isSite(owner, name, descriptor)) {
                destinations.add(Destination.UNKNOWN);
            } else if (!owner.startsWith("java/util/stream/") && !owner.equals("java/util/Collections")) {
                firstPending = destinations.size();
            }
        }

        @Override
        public void visitVarInsn(int opcode, int local) {
            if (opcode == Opcodes.ASTORE) {
                firstPending = destinations.size();
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            if (opcode != Opcodes.PUTFIELD && opcode != Opcodes.PUTSTATIC) {
                return;
            }
            for (int i = firstPending; i < destinations.size(); i++) {
                boolean unsaved = opcode == Opcodes.PUTSTATIC || plainCreations.isNoState(owner, name);
                destinations.set(i, unsaved ? Destination.OTHER_FIELD : Destination.STATE);
            }
            firstPending = destinations.size();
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
            if (!isSite(owner, name, descriptor)) {
                super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
                return;
            }
            Destination destination = destinations.next();
            boolean tracked = isTracked(destination);
            // The lists of groupingBy(classifier) have no site of their own, so the runtime's version replaces it.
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
