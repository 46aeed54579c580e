package dev.reknit.runtime.state.copy;

import dev.reknit.runtime.internal.CopyRemedies;
import dev.reknit.runtime.state.codecs.CacheCodec;
import dev.reknit.runtime.state.codecs.Libraries;
import dev.reknit.runtime.state.codecs.ObjectPath;
import dev.reknit.runtime.state.codecs.SavedContents;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds out why a large object is copied, and words the remedy. */
final class CopyCause {
    private static final Pattern POM = Pattern.compile("META-INF/maven/([^/]+)/([^/]+)/pom\\.properties");

    private static final Set<Class<?>> HAVE_TRACKED_TWIN = Set.of(
            ArrayList.class,
            LinkedList.class,
            HashMap.class,
            LinkedHashMap.class,
            TreeMap.class,
            HashSet.class,
            LinkedHashSet.class,
            TreeSet.class);

    private CopyCause() {}

    /**
     * Returns the remedy for a copy. The first object of a library on the path to {@code large} decides.
     *
     * @param large one of the {@code saved} objects, which stands for the bulk of them
     */
    static String remedy(List<SavedContents<?, ?>> saved, SavedContents<?, ?> large, CaptureLayouts layouts) {
        if (CacheCodec.covers(large.object().getClass())) {
            return "use a JDK map that the class creates with new. A cache that may keep the entries of a failed call"
                    + " is a service";
        }
        Set<ObjectPath> path = Collections.newSetFromMap(new IdentityHashMap<>());
        for (ObjectPath each = large.place(); each != null; each = each.owner()) {
            path.add(each);
        }
        for (SavedContents<?, ?> each : saved) {
            Class<?> type = each.object().getClass();
            String remedy = path.contains(each.place()) && !layouts.isOfApplication(type) ? ofLibrary(type) : null;
            if (remedy != null) {
                return remedy;
            }
        }
        Class<?> type = large.object().getClass();
        return HAVE_TRACKED_TWIN.contains(type)
                ? "other code has created this collection, so store a copy of it: new " + type.getSimpleName()
                        + "<>(given); if the state is saved, move the old value to a new field"
                : CopyRemedies.GENERAL;
    }

    /** Returns null unless the class comes from a jar, or from a named library. */
    static @Nullable String ofLibrary(Class<?> type) {
        if (Libraries.isNamed(type)) {
            return "its library is named, but " + type.getName() + " does not log all its changes; declare the field"
                    + " with that type. If it has public fields or extends a JDK collection, it is always copied";
        }
        ClassLoader loader = type.getClassLoader();
        try {
            List<URL> files = loader == null
                    ? List.of()
                    : Collections.list(loader.getResources(type.getName().replace('.', '/') + ".class"));
            for (URL each : files) {
                try (InputStream in = connect(each).getInputStream()) {
                    if (new String(in.readAllBytes(), StandardCharsets.ISO_8859_1).contains(Libraries.NAMED_MARKER)) {
                        return "the unwoven " + type.getName() + " precedes " + each
                                + " on the class path; put the build's output before the library's jar";
                    }
                }
            }
            return !files.isEmpty() && connect(files.get(0)) instanceof JarURLConnection jar
                    ? "weave " + dependency(jar) + ": add it to the plugin's libraries, or use the agent"
                            + " option library=" + type.getPackageName() + ".*. That is not possible for durable state;"
                            + " there, use a JDK collection such as HashMap, and move the old value to a new field"
                    : null;
        } catch (IOException | RuntimeException unreadable) {
            return null; // The call must not fail for the sake of a warning.
        }
    }

    private static URLConnection connect(URL file) throws IOException {
        URLConnection connection = file.openConnection();
        connection.setUseCaches(false); // The cache would keep a jar open.
        return connection;
    }

    /** Names a jar by its Maven coordinates, or else by its file. */
    private static String dependency(JarURLConnection connection) throws IOException {
        try (JarFile jar = connection.getJarFile()) {
            List<String> names = jar.stream()
                    .map(each -> POM.matcher(each.getName()))
                    .filter(Matcher::matches)
                    .map(each -> each.group(1) + ":" + each.group(2))
                    .toList();
            return "the dependency "
                    + (names.size() == 1 ? names.get(0) : "in " + jar.getName() + " (by its groupId:artifactId)");
        }
    }
}
