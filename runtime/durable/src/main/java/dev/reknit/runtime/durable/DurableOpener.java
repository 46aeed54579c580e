package dev.reknit.runtime.durable;

import dev.reknit.runtime.PackageOpener;

/**
 * Opens to other Reknit modules the packages that an application has opened to {@code dev.reknit.durable}.
 *
 * @hidden Internal; not part of the API.
 */
public final class DurableOpener implements PackageOpener {
    /** For {@link java.util.ServiceLoader}. */
    public DurableOpener() {}

    @Override
    public void open(Module application, String packageName, Module to) {
        application.addOpens(packageName, to);
    }
}
