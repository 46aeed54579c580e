package dev.reknit.weaver.project;

import dev.reknit.weaver.track.TrackingDecisions;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The classes that are woven together.
 *
 * @param filter selects those that may be changed
 * @param isInLibrary tests whether a named library has a file
 */
record ProjectClasses(Set<String> files, ClassFilter filter, Predicate<String> isInLibrary)
        implements TrackingDecisions.Scope {
    @Override
    public boolean covers(String name) {
        String file = name + ".class";
        return filter.matches(file) && files.contains(file);
    }

    @Override
    public boolean isOwn(String name, String heir) {
        return files.contains(name + ".class");
    }

    @Override
    public boolean isOfNamedLibrary(String name) {
        return isInLibrary.test(name + ".class");
    }

    @Override
    public boolean isClosed() {
        return true;
    }
}
