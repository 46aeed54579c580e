package dev.reknit.runtime;

/**
 * The {@link PackageOpener} of the module {@code dev.reknit.policies}.
 *
 * @hidden Internal; not part of the API.
 */
public final class PoliciesOpener implements PackageOpener {
    /** For {@link java.util.ServiceLoader}. */
    public PoliciesOpener() {}

    @Override
    public void open(Module application, String packageName, Module to) {
        application.addOpens(packageName, to);
    }
}
