package dev.reknit.runtime.state;

import dev.reknit.runtime.PackageOpener;

/**
 * Opens an application's package to another module, given that it is open to {@code dev.reknit.state}.
 *
 * @hidden Internal; not part of the API.
 */
public final class StateOpener implements PackageOpener {
    /** For {@link java.util.ServiceLoader}. */
    public StateOpener() {}

    @Override
    public void open(Module application, String packageName, Module to) {
        application.addOpens(packageName, to);
    }
}
