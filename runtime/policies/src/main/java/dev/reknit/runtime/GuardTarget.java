package dev.reknit.runtime;

import dev.reknit.runtime.event.Site;
import java.lang.invoke.MethodHandles;

/** A lazy reference to the method or lambda that a {@link Gate} guards. */
interface GuardTarget {
    /** Resolves the target. */
    Guarded find();

    /** Returns the location for reports, without resolving the target. */
    Site site();

    /** Returns false if resolving the target is certain to fail. Unlike that, it loads no class of the runtime. */
    default boolean isReadable() {
        return true;
    }

    /** A method that has been looked up already. */
    record Found(Guarded find) implements GuardTarget {
        @Override
        public Site site() {
            return find.site();
        }
    }

    /**
     * A method of the class behind a lookup.
     *
     * @param isWrapper whether calls come from a woven wrapper with slots, which keeps the positions of buffers itself
     */
    record Named(MethodHandles.Lookup lookup, String name, String descriptor, boolean isWrapper)
            implements GuardTarget {
        @Override
        public Guarded find() {
            GuardedMethod found =
                    GuardedMethod.find(lookup, name, descriptor, WovenPolicies.passedBy(lookup, name, descriptor));
            return isWrapper ? found.inWrapper() : found;
        }

        @Override
        public boolean isReadable() {
            try {
                return lookup.lookupClass().getDeclaredMethods().length > 0;
            } catch (LinkageError absentType) {
                return false;
            }
        }

        @Override
        public Site site() {
            return new Site(lookup.lookupClass(), name + "()");
        }
    }
}
