package dev.reknit.weaver.project;

import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.RawClassFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.signature.SignatureReader;
import net.bytebuddy.jar.asm.signature.SignatureVisitor;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Finds the classes that the runtime may inspect by reflection, by their internal names. A class too many only makes an
 * image larger, and the runtime rejects one that is missing.
 */
final class ReflectedClasses {
    private static final String RUNTIME = "dev/reknit/runtime/";

    /** The beginnings of the constants by which a woven class uses rollback or a store. */
    private static final List<String> STATE_MARKS = List.of(
            RUNTIME + "state/Tracked",
            RUNTIME + "state/CheckpointGate",
            RUNTIME + "durable/",
            RUNTIME + "encoding/",
            Marks.PACKAGE + "Workflow;",
            Marks.PACKAGE + "Step;");

    /** The classes of the project, and of each dependency that is woven or has Reknit's annotations. */
    final Set<String> application = new TreeSet<>();

    /** The classes whose objects may be state, and the supertypes of these and of the application's. */
    final Set<String> inspected = new TreeSet<>();

    private final ClassIndex index;
    private final Map<String, List<String>> subtypes = new HashMap<>();
    private final Map<String, List<String>> packages = new HashMap<>();

    /** Searches from a project's own classes, and from further classes of its state. */
    ReflectedClasses(Map<String, byte[]> own, List<Path> classPath, ClassIndex index, Collection<String> further)
            throws IOException {
        this.index = index;
        own.forEach((file, content) -> application.add(catalogue(file, new RawClassFile(content))));
        for (Path each : classPath) {
            scan(each);
        }
        application.removeIf(each -> each.endsWith("-info") || index.find(each).isEmpty());
        application.forEach(this::inspect);
        followState(further);
    }

    private void scan(Path element) throws IOException {
        List<String> all = new ArrayList<>();
        List<String> marked = new ArrayList<>();
        ClassPath.classFiles(element, (file, content) -> {
            RawClassFile raw = new RawClassFile(content);
            all.add(catalogue(file, raw));
            if (!file.startsWith("dev/reknit/") && raw.hasTextBeginning(Marks.PACKAGE)) {
                marked.add(file);
            }
        });
        if (!marked.isEmpty()) {
            application.addAll(all);
        }
    }

    /** Lists a class under its package and its direct supertypes, and returns its name. */
    private String catalogue(String file, RawClassFile raw) {
        String name = FileTrees.internalName(file);
        packages.computeIfAbsent(packageOf(name), _ -> new ArrayList<>()).add(name);
        Stream.concat(Stream.ofNullable(raw.superName()), raw.interfaces().stream())
                .forEach(each ->
                        subtypes.computeIfAbsent(each, _ -> new ArrayList<>()).add(name));
        return name;
    }

    private void followState(Collection<String> further) {
        Deque<String> pending = new ArrayDeque<>(further);
        for (String each : application) {
            if (raw(each).hasTextBeginning(STATE_MARKS)) {
                pending.add(each);
                raw(each).methods().stream()
                        .filter(call ->
                                call.name().equals("<init>") && !call.owner().startsWith(RUNTIME))
                        .forEach(call -> pending.add(call.owner()));
                index.find(each).orElseThrow().methods().stream()
                        .filter(method -> !method.isInitializer())
                        .flatMap(method -> typesIn(method.descriptor(), method.signature()))
                        .filter(type -> !type.startsWith(RUNTIME))
                        .forEach(pending::add);
            }
        }
        if (pending.isEmpty()) {
            return;
        }
        // A field of the type Object or List does not show its class, so any data that the code mentions counts.
        mentioned()
                .filter(each -> isSerializable(each) && !each.startsWith(RUNTIME))
                .forEach(pending::add);
        inspectPackage(RUNTIME + "state/collections/");
        Set<String> seen = new HashSet<>();
        for (String next = pending.poll(); next != null; next = pending.poll()) {
            if (seen.add(next)) {
                index.find(next).ifPresent(type -> follow(type, pending));
            }
        }
    }

    private void follow(ClassModel type, Deque<String> pending) {
        inspect(type.name());
        if (isOfJdk(type.name()) || CapturableTypes.verdict(type.binaryName()).kind() != CapturableTypes.Kind.UNKNOWN) {
            return;
        }
        pending.addAll(subtypes.getOrDefault(type.name(), List.of()));
        for (ClassModel level : index.withSuperclasses(type)) {
            boolean isLibrary =
                    !application.contains(level.name()) && !level.name().startsWith(RUNTIME);
            if (isLibrary) {
                inspectPackage(level.packagePrefix()); // It has the views, nodes and serialized forms of the class.
            }
            for (FieldModel each : level.fields()) {
                if (each.role().isRolledBack()) {
                    typesIn(each.descriptor(), each.signature()).forEach(pending::add);
                }
            }
        }
    }

    private void inspectPackage(String prefix) {
        packages.getOrDefault(prefix, List.of()).forEach(this::inspect);
    }

    private void inspect(String name) {
        if (!name.endsWith("-info") && inspected.add(name)) {
            index.find(name).ifPresent(type -> type.supertypes().forEach(this::inspect));
        }
    }

    /** Returns the owners and types of the members that the application's code uses. */
    Stream<String> mentioned() {
        return application.stream()
                .map(this::raw)
                .flatMap(each -> Stream.of(each.fields(), each.methods(), each.interfaceMethods()))
                .flatMap(List::stream)
                .flatMap(each -> Stream.concat(Stream.of(each.owner()), typesIn(each.descriptor(), null)))
                .distinct();
    }

    boolean isSerializable(String name) {
        return index.isSubtype(name, "java/io/Serializable").orElse(false);
    }

    /** Returns whether a class that the index finds is in none of the jars and folders. */
    boolean isOfJdk(String name) {
        return !packages.containsKey(packageOf(name));
    }

    private RawClassFile raw(String name) {
        return new RawClassFile(Objects.requireNonNull(index.read(name)));
    }

    static String packageOf(String name) {
        return name.substring(0, name.lastIndexOf('/') + 1);
    }

    /** Returns the classes in the descriptor and the generic signature of a member. */
    static Stream<String> typesIn(String descriptor, @Nullable String signature) {
        Stream.Builder<String> names = Stream.builder();
        SignatureVisitor collector = new SignatureVisitor(OpenedClassReader.ASM_API) {
            @Override
            public void visitClassType(String name) {
                names.add(name);
            }
        };
        new SignatureReader(descriptor).accept(collector);
        if (signature != null) {
            new SignatureReader(signature).accept(collector);
        }
        return names.build();
    }
}
