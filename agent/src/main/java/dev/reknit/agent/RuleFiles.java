package dev.reknit.agent;

import dev.reknit.runtime.event.ErrorStream;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.rules.RuleBook;
import dev.reknit.weaver.rules.RuleFile;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The rule files. Those in the options and {@code reknit.rules} in the working directory apply to all classes; those on
 * a loader's class path apply to its classes. Each is read once. A file with an error is ignored, and reported on
 * stderr. Thread-safe.
 */
final class RuleFiles {
    private final List<RuleFile> everywhere = new ArrayList<>();
    private final RuleBook everywhereBook;
    private final Map<String, RuleFile> onClassPaths = new ConcurrentHashMap<>();
    private final Set<Thread> reading = ConcurrentHashMap.newKeySet();
    private final Set<String> matched = ConcurrentHashMap.newKeySet();

    /** Reads the files that apply to all classes. */
    // Avoids lambdas and streams, because their first use slows down start-up.
    RuleFiles(List<Path> named) {
        for (Path each : named) {
            read(each);
        }
        File here = new File(RuleFile.NAME);
        if (here.isFile() && !named.contains(here.toPath())) {
            read(here.toPath());
        }
        everywhereBook = everywhere.isEmpty() ? RuleBook.EMPTY : RuleBook.of(everywhere);
    }

    private void read(Path path) {
        String name = path.toString();
        try {
            everywhere.add(checked(RuleFile.parse(name, Files.readAllBytes(path))));
        } catch (IOException | RuntimeException unreadable) {
            reportInvalid(name.concat(" cannot be read as rules: ").concat(unreadable.toString()));
        }
    }

    private static RuleFile checked(RuleFile file) {
        for (Problem each : file.errors()) {
            reportInvalid(each.line());
        }
        for (Problem each : file.warnings()) {
            ErrorStream.print(RuntimeCode.AGENT_RULES_NOT_UTF8.with(each.line()));
        }
        return file;
    }

    private static void reportInvalid(String mistake) {
        ErrorStream.print(RuntimeCode.AGENT_RULES_INVALID.with(mistake));
    }

    /** Returns the rules that apply to all classes, including those of the JDK. */
    RuleBook everywhere() {
        return everywhereBook;
    }

    /**
     * Returns the rules for the classes of a loader; null if this thread is already searching that loader for rule
     * files.
     */
    @Nullable
    RuleBook of(ClassLoader loader) {
        if (!reading.add(Thread.currentThread())) {
            return null;
        }
        try {
            List<RuleFile> files = new ArrayList<>(everywhere);
            Enumeration<URL> found = loader.getResources(RuleFile.NAME);
            while (found.hasMoreElements()) {
                files.add(onClassPath(found.nextElement()));
            }
            return files.size() == everywhere.size() ? everywhereBook : RuleBook.of(files);
        } catch (IOException | RuntimeException | LinkageError unreadable) {
            return everywhereBook;
        } finally {
            reading.remove(Thread.currentThread());
        }
    }

    private RuleFile onClassPath(URL place) throws IOException {
        String key = place.toString(); // URL.equals may query DNS
        RuleFile known = onClassPaths.get(key);
        if (known == null) {
            URLConnection connection = place.openConnection();
            connection.setUseCaches(false); // a cached jar stays open after its class loader was closed
            try (InputStream in = connection.getInputStream()) {
                known = RuleFile.parse(name(key), in.readAllBytes());
            }
            RuleFile other = onClassPaths.putIfAbsent(key, known);
            known = other == null ? checked(known) : other;
        }
        return known;
    }

    /** Returns the file's name with that of its jar or folder, such as {@code billing.jar/reknit.rules}. */
    private static String name(String place) {
        String[] parts = place.replace("!", "").split("/");
        return parts.length < 2 ? place : parts[parts.length - 2].concat("/").concat(parts[parts.length - 1]);
    }

    /** Records the rules that have selected a method. */
    void matched(Collection<String> places) {
        matched.addAll(places);
    }

    /** Returns a warning for each rule that has selected no method so far, sorted by location. */
    List<Problem> unmatched() {
        if (everywhere.isEmpty() && onClassPaths.isEmpty()) {
            return List.of();
        }
        Collection<RuleFile> all = new ArrayList<>(everywhere);
        all.addAll(onClassPaths.values());
        return RuleBook.of(all).unmatched(matched).stream()
                .distinct()
                .sorted(Comparator.comparing(Problem::line))
                .toList();
    }
}
