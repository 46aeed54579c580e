package dev.reknit.runtime;

/**
 * Opens packages of an application to a module of Reknit's. Only a module to which a package is open can pass that on, so each
 * of Reknit's modules has an opener of its own, as a service for {@link OpenPackages}.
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
