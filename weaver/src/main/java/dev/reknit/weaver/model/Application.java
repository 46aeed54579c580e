package dev.reknit.weaver.model;

import dev.reknit.runtime.encoding.types.LibraryTypes;
import dev.reknit.runtime.state.fields.PackageRule;
import dev.reknit.weaver.model.Origin.Kind;
import org.jspecify.annotations.Nullable;

/**
 * The application of a class, as opposed to its libraries. {@link #has} tells whose code is checked as the user's, and
 * {@link #weaves} which classes of the state are woven.
 *
 * <p>Both depend on the {@link Origin} of a class: this build ({@code OWN}), another module or a dependency, which are
 * <i>out of reach</i> of this weaver, or a folder or jar of a class loader. A <i>bundle</i> is a jar that has the
 * application together with its libraries. The <i>package rule</i> adds the classes that share a package prefix.
 *
 * @param home the origin of the class
 * @param prefix selects further classes by the deprecated {@link PackageRule}, for example {@code com.acme.} for
 *     {@code com.acme.shop.Cart}; null if that rule does not apply
 */
public record Application(
        ClassIndex index, Origin home, @Nullable String prefix) {

    /** Returns the application of the class with this internal name. */
    public static Application of(ClassIndex index, String type) {
        return new Application(
                index,
                index.origin(type),
                index.selectsByPackage() ? PackageRule.prefixOf(type.replace('/', '.')) : null);
    }

    /** Returns whether the package rule counts a class as this application's. */
    public boolean hasByPackage(String type) {
        return prefix != null
                && PackageRule.selects(prefix, type.replace('/', '.'))
                && !type.startsWith("dev/reknit/")
                && !isKnownLibrary(type)
                && !index.origin(type).isOutOfReach();
    }

    /** Returns whether the package rule has a class woven, as if it were in the application's jar. */
    public boolean weavesByPackage(ClassModel type) {
        return hasByPackage(type.name()) && !type.isWoven() && !needsForm(type);
    }

    /**
     * Returns whether the code of a class is analyzed as the application's. That holds for the modules of a project,
     * class folders, the jar of the class itself, and woven classes.
     */
    public boolean has(String type) {
        if (RawClassFile.isPlatform(type) || type.startsWith("[") || type.startsWith("dev/reknit/runtime/")) {
            return false;
        }
        Origin origin = index.origin(type);
        if (type.startsWith("dev/reknit/")) {
            // Reknit's extensions are libraries, except to classes of their own module or jar.
            return origin.equals(home) && origin.kind() != Kind.BUNDLE;
        }
        return switch (origin.kind()) {
            case OWN, MODULE, FOLDER -> true;
            case JAR, BUNDLE -> (origin.equals(home) && !isKnownLibrary(type)) || hasByPackage(type) || isWoven(type);
            case DEPENDENCY -> isWoven(type);
        };
    }

    /**
     * Returns whether a class of the state is woven wherever it occurs: it is woven already, is part of this build, or
     * comes from the jar or folder of this application's class.
     */
    public boolean weaves(ClassModel type) {
        Origin origin = index.origin(type.name());
        return isWovenAsState(type) || origin.kind() == Kind.OWN || weavesByPackage(type) || weavesAtHome(type, origin);
    }

    private boolean weavesAtHome(ClassModel type, Origin origin) {
        if (!origin.equals(home) || origin.isOutOfReach()) {
            return false;
        }
        return !origin.isJar() || !needsForm(type);
    }

    /**
     * Returns whether saving a class field by field could lose contents that its serialized form has. Such a class in
     * the application's jar stays unwoven, because the jar may bundle libraries.
     */
    private boolean needsForm(ClassModel type) {
        return SerialForms.isDefined(type, index)
                && index.withSuperclasses(type).stream()
                        .anyMatch(each -> isKnownLibrary(each.name())
                                || each.fields().stream().anyMatch(FieldModel::isTransient));
    }

    /** Returns whether a class is woven so that it logs its changes or can be saved, and not only for call policies. */
    public static boolean isWovenAsState(ClassModel type) {
        return (type.field(Marks.COPIED).isPresent() || type.field(Marks.STATE).isPresent())
                && !type.isOfNamedLibrary();
    }

    /** Returns whether a class belongs to one of the libraries whose data types the runtime supports by name. */
    public static boolean isKnownLibrary(String type) {
        return LibraryTypes.isKnown(type.replace('/', '.'));
    }

    private boolean isWoven(String type) {
        return index.find(type)
                .filter(each -> each.isWoven() && !each.isOfNamedLibrary())
                .isPresent();
    }
}
