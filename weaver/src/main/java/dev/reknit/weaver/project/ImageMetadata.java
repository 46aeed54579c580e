package dev.reknit.weaver.project;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.reknit.runtime.internal.NativeImage;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.view.Json;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Generates the reachability metadata of a project for GraalVM's native images, and the index that {@link NativeImage}
 * reads.
 *
 * <p>Reflection and serialization have their own files, since only these allow the condition {@code typeReachable}. The
 * {@code typeReached} of {@code reachability-metadata.json} hides a class until it is initialized, so recovery would not
 * find it by its name.
 */
public final class ImageMetadata {
    private static final String FOLDER = "META-INF/native-image/dev.reknit/application/";
    private static final String REFLECTION = FOLDER + "reflect-config.json";
    private static final String SERIALIZATION = FOLDER + "serialization-config.json";
    private static final String REACHABILITY = FOLDER + "reachability-metadata.json";

    /** The paths of the generated files, relative to the folder of the classes. */
    public static final List<String> FILES = List.of(REFLECTION, SERIALIZATION, REACHABILITY, NativeImage.INDEX);

    private final ClassIndex index;
    private final Set<String> further;
    private final ReflectedClasses classes;

    // The lines of the files. They are sorted, so that a build is reproducible.
    private final Set<String> reflection = new TreeSet<>();
    private final Set<String> proxies = new TreeSet<>();
    private final Set<String> serialization = new TreeSet<>();
    private final Set<String> resources = new TreeSet<>();
    private final Set<String> fieldCounts = new TreeSet<>();

    private ImageMetadata(Map<String, byte[]> woven, ProjectInputs inputs, ClassPath classPath)
            throws IOException, WeaveFailedException {
        if (!inputs.libraries().isEmpty()) {
            throw new WeaveFailedException(
                    List.of("a native image does not support woven libraries; remove libraries or nativeImage"));
        }
        index = classPath.index(woven, new ClassFilter(List.of(), List.of()), List.of());
        further = furtherClasses(classPath, index);
        classes = new ReflectedClasses(woven, inputs.classPath(), index, further);
    }

    /**
     * Returns the contents of the {@link #FILES}.
     *
     * @param woven all class files of the project after weaving, by their relative paths
     * @throws WeaveFailedException if the project names a further class that does not exist
     */
    public static Map<String, byte[]> generate(Map<String, byte[]> woven, ProjectInputs inputs)
            throws IOException, WeaveFailedException {
        List<Path> elements = new ArrayList<>(List.of(inputs.resources()));
        elements.addAll(inputs.classPath());
        try (ClassPath classPath = new ClassPath(elements)) {
            return new ImageMetadata(woven, inputs, classPath).files(classPath);
        }
    }

    private static Set<String> furtherClasses(ClassPath classPath, ClassIndex index)
            throws IOException, WeaveFailedException {
        Set<String> names = new TreeSet<>();
        for (Map.Entry<Path, byte[]> file :
                classPath.all(NativeImage.FURTHER_CLASSES).entrySet()) {
            for (String line : new String(file.getValue(), UTF_8).lines().toList()) {
                String name = line.replaceAll("^\uFEFF|#.*", "").strip();
                if (!name.isEmpty()) {
                    ClassModel type = index.find(name.replace('.', '/'))
                            .orElseThrow(() -> new WeaveFailedException(List.of(file.getKey() + ": the class " + name
                                    + " is not on the class path; write a binary name, such as com.acme.Outer$Inner")));
                    names.add(type.name());
                }
            }
        }
        return names;
    }

    private Map<String, byte[]> files(ClassPath classPath) throws IOException {
        find(classes.inspected.stream()).forEach(this::addInspected);
        find(classes.application.stream()).forEach(this::addApplication);
        find(classes.mentioned()).forEach(this::addMentioned);
        index.constants().owners().forEach(each -> register(each, "allDeclaredFields"));
        for (byte[] settings : classPath.all(SourceProbe.FILE).values()) {
            Stream<String> words =
                    Pattern.compile("[^\\p{javaJavaIdentifierPart}.]+").splitAsStream(new String(settings, UTF_8));
            find(words.map(each -> each.replace('.', '/'))).forEach(each -> register(each, "allPublicConstructors"));
        }
        return Map.of(
                REFLECTION,
                file(array(reflection)),
                SERIALIZATION,
                file(array(serialization)),
                REACHABILITY,
                file("{\"reflection\":" + array(proxies) + ",\"resources\":" + array(resources) + "}"),
                NativeImage.INDEX,
                String.join("", fieldCounts).getBytes(UTF_8));
    }

    private void addInspected(ClassModel type) {
        if (classes.isOfJdk(type.name())) {
            register(type);
            if (isSubtype(type, "java/lang/Enum")) { // An empty EnumMap is serialized to find its key type.
                serialization.add(entry(type.binaryName(), /* isConditional= */ false, List.of()));
            }
            return;
        }
        boolean isOwn = classes.application.contains(type.name());
        boolean isSerializable = !type.isInterface() && classes.isSerializable(type.name());
        List<String> flags = new ArrayList<>(List.of("allDeclaredFields", "queryAllDeclaredMethods"));
        if (isOwn || isSerializable || "java/lang/Record".equals(type.superName())) {
            flags.addAll(List.of("allDeclaredMethods", "allDeclaredConstructors"));
        }
        if (!type.permitted().isEmpty()) {
            flags.add("allPermittedSubclasses");
        }
        if ((type.access() & (Opcodes.ACC_ABSTRACT | Opcodes.ACC_ENUM)) == 0) {
            flags.add("unsafeAllocated");
        }
        // The condition keeps the unused classes of libraries out of the image.
        boolean isConditional = !isOwn && !further.contains(type.name());
        reflection.add(entry(type.binaryName(), isConditional, flags));
        if (isSerializable && isLinkable(type)) {
            serialization.add(entry(type.binaryName(), isConditional, List.of()));
        }
        fieldCounts.add(type.binaryName() + " " + type.fields().size() + "\n");
    }

    /** The builder fails on a serializable class whose members have the types of a missing optional dependency. */
    private boolean isLinkable(ClassModel type) {
        return Stream.concat(
                        type.fields().stream().map(FieldModel::descriptor),
                        type.methods().stream().map(MethodModel::descriptor))
                .flatMap(each -> ReflectedClasses.typesIn(each, null))
                .allMatch(each -> index.find(each).isPresent());
    }

    private void addApplication(ClassModel type) {
        resources.add(Json.of(Map.of("glob", type.packagePrefix() + "*.class")));
        register(type, "allNestMembers", "queryAllPublicMethods");
        if (index.passesOnAnnotations(type.name())) {
            addProxy(type); // for Guard.client
        }
        for (FieldModel each : type.fields()) {
            if (each.isPool()) {
                find(ReflectedClasses.typesIn(each.descriptor(), null)).forEach(this::addProxy);
            } else if (each.descriptor().startsWith("[")) {
                reflection.add(entry(Type.getType(each.descriptor()).getClassName(), false, List.of()));
            }
        }
        for (MethodModel each : type.methods()) {
            String result = Type.getReturnType(each.descriptor()).getDescriptor();
            find(ReflectedClasses.typesIn(result, null))
                    .filter(future -> isSubtype(future, "java/util/concurrent/Future")
                            || isSubtype(future, "java/util/concurrent/CompletionStage"))
                    .forEach(this::addProxy);
        }
    }

    /** The annotations of an interface may show the method of a request, and settings may name an exception. */
    private void addMentioned(ClassModel type) {
        if (type.isInterface()) {
            register(type, "queryAllPublicMethods");
        } else if (isSubtype(type, "java/lang/Throwable")) {
            register(type);
        }
    }

    private void addProxy(ClassModel type) {
        if (type.isInterface() && type.permitted().isEmpty()) {
            proxies.add(Json.of(Map.of("type", Map.of("proxy", List.of(type.binaryName())))));
            register(type, "allPublicMethods");
        }
    }

    private void register(ClassModel type, String... flags) {
        reflection.add(entry(type.binaryName(), /* isConditional= */ false, List.of(flags)));
    }

    private static String entry(String name, boolean isConditional, List<String> flags) {
        Map<String, Object> entry = new LinkedHashMap<>(Map.of("name", name));
        if (isConditional) {
            entry.put("condition", Map.of("typeReachable", name));
        }
        flags.forEach(each -> entry.put(each, true));
        return Json.of(entry);
    }

    private boolean isSubtype(ClassModel type, String of) {
        return index.isSubtype(type.name(), of).orElse(false);
    }

    private Stream<ClassModel> find(Stream<String> names) {
        return names.flatMap(each -> index.find(each).stream());
    }

    private static String array(Set<String> entries) {
        return "[\n" + String.join(",\n", entries) + "\n]";
    }

    private static byte[] file(String json) {
        return (json + "\n").getBytes(UTF_8);
    }
}
