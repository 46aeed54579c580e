package dev.reknit.runtime;

import java.util.List;

/**
 * Opens a package to all of Reknit's modules if the application has opened it to one of them, because several of these
 * modules use reflection on the application's objects.
 *
 * @hidden Internal; not part of the API.
 */
public final class OpenPackages {
    /** The aggregator module. */
    private static final String ALL = "dev.reknit.runtime";

    private static final Module OWN = OpenPackages.class.getModule();
    private static final List<PackageOpener> OPENERS = OWN.isNamed() ? Services.of(PackageOpener.class) : List.of();

    private OpenPackages() {}

    /** Shares the package of a class, if it is open to any of the modules. Call it before making members accessible. */
    public static void share(Class<?> type) {
        Module application = type.getModule();
        if (!OWN.isNamed() || !application.isNamed()) {
            return;
        }
        String name = type.getPackageName();
        for (PackageOpener each : OPENERS) {
            if (application.isOpen(name, each.getClass().getModule())) {
                OPENERS.forEach(
                        other -> each.open(application, name, other.getClass().getModule()));
                return;
            }
        }
    }

    /**
     * Returns the fix for an inaccessible class, such as {@code module app must declare "opens com.acme to
     * dev.reknit.runtime"}.
     */
    public static String cure(Class<?> type) {
        String directive = "opens " + type.getPackageName();
        if (OWN.isNamed()) {
            boolean all = OPENERS.stream().anyMatch(each -> ALL.equals(nameOf(each)));
            directive += " to " + (all ? ALL : OWN.getName());
        }
        return "module " + type.getModule().getName() + " must declare \"" + directive + '"';
    }

    private static String nameOf(PackageOpener opener) {
        return opener.getClass().getModule().getName();
    }
}
