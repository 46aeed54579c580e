package dev.reknit.runtime.config;

import dev.reknit.runtime.event.ConfigurationEvent;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.internal.SourceProbe;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The configuration files on the class paths, nearest first: a loader's own in the order of its class path, and then
 * those of its parents. They are read once per loader, which is held weakly. Thread-safe.
 */
final class ClassPathFiles {
    static final String NAME = SourceProbe.FILE;

    private final Map<ClassLoader, Copies> byLoader = new WeakHashMap<>();
    private final Queue<Event> events;

    /** The files that one class loader sees: their settings, their URLs, and those that are unreadable. */
    private record Copies(List<Source> sources, Set<String> places, List<UnreadFile> unread) {
        static final Copies NONE = new Copies(List.of(), Set.of(), List.of());
    }

    /**
     * Creates an empty cache.
     *
     * @param events receives an event if a file is unreadable and skipped, or if its encoding was guessed
     */
    ClassPathFiles(Queue<Event> events) {
        this.events = events;
    }

    /** Returns the files that the classes of a loader see. */
    synchronized List<Source> of(@Nullable ClassLoader loader) {
        return copies(loader).sources();
    }

    /** Returns the files that {@link #of} leaves out because they cannot be read. */
    synchronized List<UnreadFile> unread(@Nullable ClassLoader loader) {
        return copies(loader).unread();
    }

    /** Records that a loader has no file, until {@link #clear}. */
    synchronized void assumeNone(ClassLoader loader) {
        byLoader.put(loader, Copies.NONE);
    }

    /** Forgets what was read. */
    synchronized void clear() {
        byLoader.clear();
    }

    /** Returns the loaders whose files were read. */
    synchronized Set<ClassLoader> loaders() {
        return new HashSet<>(byLoader.keySet());
    }

    private Copies copies(@Nullable ClassLoader loader) {
        if (loader == null) {
            return Copies.NONE;
        }
        Copies known = byLoader.get(loader);
        if (known == null) {
            known = read(loader, copies(loader.getParent()));
            byLoader.put(loader, known);
        }
        return known;
    }

    private Copies read(ClassLoader loader, Copies ofParents) {
        List<Source> sources = new ArrayList<>();
        Set<String> places = new HashSet<>(ofParents.places());
        List<UnreadFile> unread = new ArrayList<>(ofParents.unread());
        for (URL each : find(loader)) {
            if (places.add(each.toExternalForm())) {
                read(each, sources, unread);
            }
        }
        sources.addAll(ofParents.sources());
        return new Copies(List.copyOf(sources), places, List.copyOf(unread));
    }

    private List<URL> find(ClassLoader loader) {
        try {
            return Collections.list(loader.getResources(NAME));
        } catch (IOException | RuntimeException failure) {
            events.add(new ConfigurationEvent.Unreadable(
                    NAME + " of the class loader " + loader, String.valueOf(failure.getMessage())));
            return List.of();
        }
    }

    private void read(URL place, List<Source> into, List<UnreadFile> unread) {
        String name = place.getProtocol().equals("file") ? place.getPath() : place.toExternalForm();
        try {
            URLConnection connection = place.openConnection();
            // The URL cache would keep a jar open after the jar has been replaced.
            connection.setUseCaches(false);
            try (InputStream in = connection.getInputStream()) {
                PropertiesFile file = PropertiesFile.read(name, in.readAllBytes());
                if (!file.doubt().isEmpty()) {
                    ConfigurationEvent.Doubtful.tell(name, file.doubt(), events::add);
                }
                Source source = Source.of(file.withoutDeclarations());
                if (!source.isEmpty()) {
                    into.add(source);
                }
            }
        } catch (IOException | RuntimeException failure) {
            unread.add(UnreadFile.of(name, failure));
            events.add(new ConfigurationEvent.Unreadable(name, String.valueOf(failure.getMessage())));
        }
    }
}
