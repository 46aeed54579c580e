package dev.reknit.agent;

import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.track.Survey;
import java.io.File;
import java.net.URISyntaxException;
import java.net.URL;
import java.security.CodeSource;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the application's classes before one class loader defines them, so that a class of checkpointed state is woven
 * even if it loads before its <i>owner</i>, the class with the state or workflow annotation.
 *
 * <p>Reading all jars would slow down the start. So, unless the option {@code scan} names the folders, it reads:
 *
 * <ul>
 *   <li>folders, and the classes that the option {@code state} selects;
 *   <li>the whole jar of the main class, unless that may bundle libraries;
 *   <li>in other jars, the parent package of the main class: all of {@code com.acme} for {@code com.acme.shop.Main}.
 * </ul>
 *
 * <p>A state class that the scan misses is saved without tracking, and is reported. Thread-safe: threads that arrive
 * during a scan repeat it, because waiting while they hold the loader's lock could deadlock.
 */
final class ClassScan {
    private static final String SUFFIX = ".class";
    private static final List<String> STATE_OWNERS =
            List.of("Ldev/reknit/Checkpointed;", "Ldev/reknit/Atomic;", "Ldev/reknit/Workflow;", "Ldev/reknit/Step;");

    private final AppLoader loader;
    /** The folders and jars that were read. */
    private final Set<File> scannedFiles = ConcurrentHashMap.newKeySet();
    /** The URL paths that {@link #scanLocationOf} has handled, so that it need not convert them to files again. */
    private final Set<String> handledLocations = ConcurrentHashMap.newKeySet();

    /** The prefix of the internal names of the application's classes; null until the main class has loaded. */
    private volatile @Nullable String applicationPackage;

    /** Whether a scan has found a class that owns state. If so, later scans must look for its subclasses. */
    private volatile boolean foundOwner;

    ClassScan(AppLoader loader) {
        this.loader = loader;
    }

    /** Scans the locations whose classes must be known before the given class is woven. */
    void before(String name, RawClassFile raw, ClassLoader from, @Nullable ProtectionDomain domain, Options options) {
        if (!options.scan().isEmpty()) {
            scanConfigured(name, options);
            return;
        }
        if (applicationPackage == null && from == ClassLoader.getSystemClassLoader() && raw.mayHaveMain()) {
            scanClassPath(name, from, options);
        }
        scanLocationOf(name, domain, options);
    }

    /** Scans the class path when the first class with a {@code main} method loads. */
    private void scanClassPath(String mainClass, ClassLoader from, Options options) {
        String jarPackage = applicationPackageOf(mainClass);
        List<File> classPath = classPath();
        boolean isMainJarFreeOfLibraries = loader.hasLibrariesApartFrom(mainClass, from);
        scan(classPath, jarPackage, isMainJarFreeOfLibraries ? mainClass : null, options);
        applicationPackage = jarPackage;
    }

    /** Scans the location of a class once, if that is a folder or the class is in the application's package. */
    private void scanLocationOf(String name, @Nullable ProtectionDomain domain, Options options) {
        CodeSource source = domain == null ? null : domain.getCodeSource();
        URL location = source == null ? null : source.getLocation();
        String jarPackage = applicationPackage;
        if (location == null || !location.getProtocol().equals("file")) {
            return;
        }
        boolean isFolder = location.getPath().endsWith("/");
        boolean isOfApplication = jarPackage != null && isIn(jarPackage, name);
        if ((isFolder || isOfApplication) && !handledLocations.contains(location.getPath())) {
            try {
                scan(List.of(new File(location.toURI())), jarPackage, /* wholeJarMember= */ null, options);
            } catch (URISyntaxException | IllegalArgumentException notAFile) {
                // The location is not scanned, so its classes are woven in the order in which they load.
            }
            handledLocations.add(location.getPath());
        }
    }

    /** Scans the folders of the option {@code scan} once, when the first of their classes loads. */
    private void scanConfigured(String name, Options options) {
        if (!scannedFiles.isEmpty()) {
            return;
        }
        List<File> folders = new ArrayList<>();
        boolean hasClass = false;
        for (var each : options.scan()) {
            folders.add(each.toFile());
            hasClass |= new File(each.toFile(), name.concat(SUFFIX)).isFile();
        }
        if (hasClass) {
            foundOwner = true; // Rules may make a class checkpointed.
            scan(folders, /* jarPackage= */ null, /* wholeJarMember= */ null, options);
        }
    }

    /**
     * Returns the parent of the main class's package, with a slash at the end. If the parent has fewer than two levels,
     * returns the main class's own package instead.
     */
    static String applicationPackageOf(String mainClass) {
        String own = mainClass.substring(0, mainClass.lastIndexOf('/') + 1);
        String parent = own.substring(0, own.lastIndexOf('/', own.length() - 2) + 1);
        return parent.indexOf('/') == parent.lastIndexOf('/') ? own : parent;
    }

    private static boolean isIn(String jarPackage, String name) {
        return jarPackage.isEmpty() ? name.indexOf('/') < 0 : name.startsWith(jarPackage);
    }

    private static List<File> classPath() {
        List<File> entries = new ArrayList<>();
        for (String each : System.getProperty("java.class.path", "").split(File.pathSeparator, -1)) {
            // An empty entry is the working directory, which may be large. It is scanned if a class comes from it.
            if (!each.isEmpty() && !each.equals(".")) {
                entries.add(new File(each).getAbsoluteFile());
            }
        }
        return entries;
    }

    /**
     * Surveys the classes of some locations, unless none of them owns state.
     *
     * @param jarPackage the package to read in jars; null to read only folders
     * @param wholeJarMember a class whose jar is read whole; null for none
     */
    private void scan(
            List<File> locations, @Nullable String jarPackage, @Nullable String wholeJarMember, Options options) {
        List<ClassPathEntry> classPathEntries = new ArrayList<>();
        List<List<String>> namesByPlace = new ArrayList<>();
        for (File each : locations) {
            if (!scannedFiles.contains(each) && (jarPackage != null || each.isDirectory())) {
                ClassPathEntry classPathEntry = ClassPathEntry.at(each);
                List<String> covered =
                        weavableClasses(classPathEntry, jarPackage == null ? "" : jarPackage, wholeJarMember, options);
                classPathEntries.add(classPathEntry);
                namesByPlace.add(covered);
                foundOwner = foundOwner || hasOwner(classPathEntry, covered);
            }
        }
        if (foundOwner && !classPathEntries.isEmpty()) {
            survey(classPathEntries, namesByPlace);
        }
        for (ClassPathEntry each : classPathEntries) {
            each.close();
        }
        scannedFiles.addAll(locations);
    }

    private static List<String> weavableClasses(
            ClassPathEntry classPathEntry, String jarPackage, @Nullable String wholeJarMember, Options options) {
        List<String> covered = new ArrayList<>();
        for (String name : classPathEntry.classes(jarPackage, wholeJarMember, options)) {
            if (options.covers(name) && !WeavingTransformer.isReknit(name)) {
                covered.add(name);
            }
        }
        return covered;
    }

    /**
     * Surveys the given classes, and catches any failure. Otherwise the class that is being loaded would stay unwoven,
     * and loading the next class would repeat the scan.
     */
    private void survey(List<ClassPathEntry> classPathEntries, List<List<String>> namesByPlace) {
        try {
            Survey survey = loader.weaver().survey(loader.index());
            if (survey != null) {
                for (int i = 0; i < classPathEntries.size(); i++) {
                    for (String name : namesByPlace.get(i)) {
                        byte[] classFile = classPathEntries.get(i).read(name);
                        if (classFile != null) { // A compiler may have deleted the class file in the meantime.
                            survey.add(classFile);
                        }
                    }
                }
                survey.finish();
            }
        } catch (RuntimeException | LinkageError | StackOverflowError unreadable) {
            // The remaining classes are woven in the order in which they load. A state class that loads before its
            // owner is reported.
        }
    }

    private static boolean hasOwner(ClassPathEntry classPathEntry, List<String> names) {
        for (String each : names) {
            byte[] classFile = classPathEntry.read(each);
            RawClassFile raw = classFile == null ? null : new RawClassFile(classFile);
            // The first test rules out most classes in one pass over their constants.
            if (raw != null
                    && raw.hasTextBeginning(Marks.PACKAGE)
                    && raw.hasTextBeginning(STATE_OWNERS)
                    && !raw.hasTextBeginning(Marks.WOVEN)) {
                return true;
            }
        }
        return false;
    }
}
