package dev.reknit.runtime;

import java.net.URL;

/**
 * Thrown to the code that first uses a class of another {@link WeavingFormat}. It is an error, so that a class
 * initializer throws it unwrapped, and no retry or fallback hides it.
 */
final class WeavingFormatError extends Error {
    private static final long serialVersionUID = 1;

    private WeavingFormatError(String message) {
        super(message);
    }

    /** Returns the error for the woven class that has called the runtime. */
    static Error ofCaller(int format) {
        // Skips this method, that of WeavingFormat, and for an unnumbered class the method that it has called.
        int ownFrames = format == WeavingFormat.NONE ? 3 : 2;
        StackWalker.StackFrame caller = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.skip(ownFrames).findFirst().orElseThrow());
        return of(caller.getDeclaringClass(), format);
    }

    static Error of(Class<?> woven, int format) {
        String file = "/" + woven.getName().replace('.', '/') + ".class";
        URL found = woven.getResource(file);
        String place = found == null
                ? ""
                : " in " + found.toString().replace("!" + file, "").replace(file, "");
        return new WeavingFormatError(woven.getName() + place + " " + WeavingFormat.mismatch(format));
    }
}
