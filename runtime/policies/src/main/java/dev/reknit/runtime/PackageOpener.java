package dev.reknit.runtime;

/**
 * Opens packages of an application to one of Reknit's modules. Only a module to which a package is already open can
 * open it to another module. Each of Reknit's modules therefore has its own opener, as a service for
 * {@link OpenPackages}.
 *
 * @hidden Internal; not part of the API.
 */
public interface PackageOpener {
    /**
     * Calls {@link Module#addOpens} from the opener's module.
     *
     * @throws IllegalCallerException if the package is not open to the opener's module
     */
    void open(Module application, String packageName, Module to);
}
