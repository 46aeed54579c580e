package dev.reknit.runtime;

import dev.reknit.runtime.event.Site;
import java.lang.invoke.MethodHandles;

/** A lazy reference to the method or lambda that a {@link Gate} guards. */
interface GuardTarget {
    /** Resolves the target. */
    Guarded find();

    /** Returns the location for reports, without resolving the target. */
    Site site();

    /** A method that has been looked up already. */
    record Found(Guarded find) implements GuardTarget {
        @Override
        public Site site() {
            return find.site();
        }
    }

    /** A method of the class behind a lookup. */
    record Named(MethodHandles.Lookup lookup, String name, String descriptor) implements GuardTarget {
        @Override
        public Guarded find() {
            return GuardedMethod.find(lookup, name, descriptor);
        }

        @Override
        public Site site() {
            return new Site(lookup.lookupClass(), name + "()");
        }
    }
}
