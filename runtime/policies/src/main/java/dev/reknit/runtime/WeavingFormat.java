package dev.reknit.runtime;

/**
 * The version of the contract between woven code and the runtime. The initializer of each woven class begins with
 * {@link #require}, so a class of another format fails before it calls any other method of the runtime.
 *
 * <p>The names and signatures in this class never change. Neither do the names of the types that the JVM loads before
 * it runs that initializer: the interfaces that woven classes implement, and the types that their verification needs.
 *
 * <p>A class that was woven before formats were numbered lacks that call. Its first call of the runtime is the factory
 * of a gate, or a barrier in a constructor or at the start of a method. Those methods exist only to throw {@link
 * #unnumbered}; numbered formats call others.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class WeavingFormat {
    /** The format of this release. It increases whenever woven code, or a signature that woven code calls, changes. */
    public static final int NUMBER = 3;

    /** The format of a class that was woven before formats were numbered. */
    public static final int NONE = 0;

    private WeavingFormat() {}

    /** Throws an {@link Error} unless the calling class, which is woven in the given format, can use this runtime. */
    public static void require(int format) {
        if (format != NUMBER) {
            throw WeavingFormatError.ofCaller(format);
        }
    }

    /** Returns the error for the class that has called the calling method, which only unnumbered classes call. */
    public static Error unnumbered() {
        return WeavingFormatError.ofCaller(NONE);
    }

    /** Returns the error for an unnumbered class. */
    public static Error unnumbered(Class<?> woven) {
        return WeavingFormatError.of(woven, NONE);
    }

    /** Describes a class of another format and the remedy, in a phrase whose subject is that class. */
    public static String mismatch(int format) {
        return "was woven by another release of Reknit: it has "
                + (format == NONE ? "no weaving format" : "weaving format " + format)
                + ", and this release needs format " + NUMBER
                + "; rebuild it from its sources with this release's plugin";
    }
}
