package dev.reknit.weaver.check;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Finds the external resources that a method uses, judging by its calls into the JDK. */
public final class ExternalResources {
    /** The name prefixes of JDK classes that use an external resource, with a description of it. */
    private static final Map<String, String> PLACES = Map.of(
            "java/nio/file/Files", "files",
            "java/io/File", "files",
            "java/io/RandomAccessFile", "files",
            "java/nio/channels/", "files or the network",
            "java/net/", "the network",
            "java/sql/", "a database",
            "javax/sql/", "a database",
            "java/lang/Process", "other processes");

    /** The classes that match a prefix in {@code PLACES} but have no external effects. */
    private static final Set<String> HARMLESS = Set.of(
            "java/net/URI",
            "java/net/URLEncoder",
            "java/net/URLDecoder",
            "java/net/IDN",
            "java/sql/Date",
            "java/sql/Time",
            "java/sql/Timestamp",
            "java/sql/JDBCType");

    /** The methods of {@code File} that use only the path, not the file system. */
    private static final Set<String> OF_NAME = Set.of(
            "<init>", "getName", "getPath", "getParent", "getParentFile", "toPath", "toString", "equals", "hashCode");

    private ExternalResources() {}

    /** Returns the external resources that a method uses, such as "files". */
    public static Set<String> places(AnnotationUse annotationUse) {
        Set<String> places = new TreeSet<>();
        NestTraversal.forEachCallOfPlatform(annotationUse, (owner, name, descriptor) -> places.add(place(owner, name)));
        places.remove("");
        return places;
    }

    public static String place(String owner, String name) {
        if ((owner.equals("java/io/File") && OF_NAME.contains(name)) || HARMLESS.contains(owner)) {
            return "";
        }
        if (owner.equals("java/lang/System") && name.equals("getenv")) {
            return "the environment";
        }
        return PLACES.entrySet().stream()
                .filter(each -> owner.startsWith(each.getKey()) && !owner.endsWith("Exception"))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("");
    }
}
