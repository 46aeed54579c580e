package dev.reknit.runtime;

import java.util.List;

/**
 * An application opens its packages to one of Reknit's modules; the classes that look into its objects are in several. So what
 * is open to one of them is opened to all.
 *
 * @hidden Internal; not part of the API.
 */
public final class OpenPackages {
    /** The module that brings the others. */
    private static final String ALL = "dev.reknit.runtime";

    private static final Module OWN = OpenPackages.class.getModule();
    private static final List<PackageOpener> OPENERS = OWN.isNamed() ? Parts.of(PackageOpener.class) : List.of();

    private OpenPackages() {}

    /** To be called before a class's members are made accessible. Without effect if its package is open to none of the modules. */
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

    /** What opens the package of a class, for messages: {@code module app must say "opens com.acme to dev.reknit.runtime"}. */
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
