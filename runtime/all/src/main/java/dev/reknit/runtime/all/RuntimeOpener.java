package dev.reknit.runtime.all;

import dev.reknit.runtime.PackageOpener;

/** Opens to other modules the packages that an application has opened to the module {@code dev.reknit.runtime}. */
public final class RuntimeOpener implements PackageOpener {
    /** For {@link java.util.ServiceLoader}. */
    public RuntimeOpener() {}

    @Override
    public void open(Module application, String packageName, Module to) {
        application.addOpens(packageName, to);
    }
}
