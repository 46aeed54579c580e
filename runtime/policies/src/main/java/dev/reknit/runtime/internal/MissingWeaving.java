package dev.reknit.runtime.internal;

import dev.reknit.Checkpointed;
import java.lang.annotation.Annotation;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Detects classes that no build has woven, such as classes compiled by an IDE. It then attaches the agent, or tells the
 * user how to add the agent.
 */
public final class MissingWeaving {
    /** The constant in which a woven class has the reason why one of its methods is refused. */
    public static final String REFUSAL = "reknit$refusal";

    private static final String SELF_ATTACH = "dev.reknit.agent.command.SelfAttach";
    private static final String AGENT = "reknit-agent";

    private MissingWeaving() {}

    /**
     * Attaches the agent to this JVM if it is on the class path, and the application has unwoven classes. Only classes
     * that load afterwards can be woven fully.
     *
     * @param main a class of the application, whose jar is examined besides the folders of the class path; or null
     */
    public static void attachAgent(@Nullable Class<?> main) {
        Object agent;
        try {
            agent = Class.forName(SELF_ATTACH, true, ClassLoader.getSystemClassLoader())
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException absent) {
            return;
        }
        @SuppressWarnings(
                // The cast is unchecked because this module cannot name the agent's types: the agent depends on the
                // runtime.
                "unchecked")
        Consumer<List<Path>> attach = (Consumer<List<Path>>) agent;
        attach.accept(Stream.ofNullable(main == null ? null : location(main)).toList());
    }

    /** Returns whether a class declares itself durable, and neither the weaver nor AspectJ has changed it. */
    public static boolean isUnwovenDurable(Class<?> type) {
        return !type.isInterface()
                && carriesCheckpointed(type, new HashSet<>())
                && !hasMember(type, "reknit$")
                && !hasMember(type, "ajc$");
    }

    private static boolean carriesCheckpointed(Class<?> type, Set<Class<?>> seen) {
        return Stream.of(type.getDeclaredAnnotations())
                .map(Annotation::annotationType)
                .anyMatch(each -> each == Checkpointed.class || (seen.add(each) && carriesCheckpointed(each, seen)));
    }

    /** Returns whether a class declares a method or field whose name has a prefix. */
    public static boolean hasMember(Class<?> type, String prefix) {
        return Stream.concat(Stream.of(type.getDeclaredMethods()), ClassFields.declaredBy(type).stream())
                .anyMatch(each -> each.getName().startsWith(prefix));
    }

    /** Returns whether any of the classes comes from a folder, where an IDE may have put it. */
    public static boolean isAnyFromFolder(Collection<Class<?>> classes) {
        return folders(classes).findAny().isPresent();
    }

    /** Returns advice for an error message, ending with the VM option that weaves the given classes at load time. */
    public static String remedy(Collection<Class<?>> classes) {
        String version =
                Objects.requireNonNullElse(Checkpointed.class.getPackage().getImplementationVersion(), "");
        Path jar = agentJar(version);
        String scan = scanOptions(folders(classes));
        String option = "-javaagent:" + jar + (scan.isEmpty() ? "" : "=" + scan);
        return (scan.isEmpty() ? "" : "an IDE's own compiler does not weave, so ")
                + (Files.exists(jar)
                        ? ""
                        : "fetch the agent with `mvn dependency:get -Dartifact=dev.reknit:" + AGENT + ":" + version
                                + "`, and ")
                + "add this VM option: "
                + (option.chars().anyMatch(Character::isWhitespace) ? '"' + option + '"' : option);
    }

    /**
     * Returns the agent options that scan the given folders. Options are separated by commas, so a path that contains a
     * comma is written as a URL.
     */
    public static String scanOptions(Stream<Path> folders) {
        return folders.map(each ->
                        each.toString().contains(",") ? each.toUri().toString().replace(",", "%2C") : each.toString())
                .map(each -> "scan=" + each)
                .collect(Collectors.joining(","));
    }

    /**
     * Returns the path of the agent's jar. Prefers the jar on the class path, and then the jar in the Maven repository
     * from which the annotations were loaded.
     */
    private static Path agentJar(String version) {
        URL resource = ClassLoader.getSystemResource(SELF_ATTACH.replace('.', '/') + ".class");
        Path present = resource == null ? null : path(resource.toString().replaceAll("^jar:|!/[^!]*$", ""));
        if (present != null && present.toString().endsWith(".jar")) {
            return present;
        }
        String inGroup = AGENT + "/" + version + "/" + AGENT + "-" + version + ".jar";
        Path annotations = location(Checkpointed.class);
        Path sibling = annotations == null
                ? null
                : annotations.resolve("../../../" + inGroup).normalize();
        return sibling != null && Files.exists(sibling)
                ? sibling
                : Locations.path("~/.m2/repository/dev/reknit").resolve(inGroup);
    }

    private static Stream<Path> folders(Collection<Class<?>> classes) {
        return classes.stream()
                .flatMap(each -> Stream.ofNullable(location(each)))
                .filter(Files::isDirectory)
                .distinct();
    }

    private static @Nullable Path location(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        return source == null || source.getLocation() == null
                ? null
                : path(source.getLocation().toString());
    }

    /** Returns the file or folder of a class loader's URL; null if it has none, as inside another jar. */
    public static @Nullable Path path(String url) {
        try {
            return url.startsWith("file:") ? Path.of(URI.create(url)) : null;
        } catch (IllegalArgumentException notEncoded) {
            return null;
        }
    }
}
