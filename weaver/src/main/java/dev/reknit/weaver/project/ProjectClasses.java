package dev.reknit.weaver.project;

import dev.reknit.weaver.track.TrackingDecisions;
import java.util.Set;

/**
 * The classes that are woven together.
 *
 * @param filter selects those that may be changed
 */
record ProjectClasses(Set<String> files, ClassFilter filter) implements TrackingDecisions.Scope {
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
    public boolean isClosed() {
        return true;
    }
}
