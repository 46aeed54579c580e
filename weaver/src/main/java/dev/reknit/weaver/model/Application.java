package dev.reknit.weaver.model;

import dev.reknit.runtime.encoding.types.LibraryTypes;
import dev.reknit.weaver.model.Origin.Kind;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The application of a class, as opposed to its libraries. {@link #has} tells whose code is checked as the user's, and
 * {@link #weaves} which classes of the state are woven.
 *
 * <p>Both depend on the {@link Origin} of a class: this build ({@code OWN}), another module or a dependency, which are
 * <i>out of reach</i> of this weaver, or a folder or jar of a class loader. A <i>bundle</i> is a jar that has the
 * application together with its libraries.
 *
 * @param home the origin of the class
 * @param prefix the packages of other jars that may be the application's too, such as {@code com.acme.} for {@code
 *     com.acme.shop.Cart}; null if the user has declared which are, or a build knows that
 */
public record Application(
        ClassIndex index, Origin home, @Nullable String prefix) {

    /** The second segments that many organizations share, such as {@code github} in {@code io.github.acme}. */
    private static final Set<String> SHARED =
            Set.of("ac apache bitbucket co com eclipse edu github gitlab google gov net org reknit".split(" ", -1));

    /** Returns the application of the class with this internal name. */
    public static Application of(ClassIndex index, String type) {
        return new Application(
                index, index.origin(type), index.isApplicationUndeclared() ? prefixOf(type.replace('/', '.')) : null);
    }

    /** Returns the first two or three packages of a binary name; empty for none. */
    private static String prefixOf(String name) {
        int first = name.indexOf('.');
        int second = name.indexOf('.', first + 1);
        int third =
                second >= 0 && SHARED.contains(name.substring(first + 1, second)) ? name.indexOf('.', second + 1) : -1;
        return name.substring(0, Math.max(first, Math.max(second, third)) + 1);
    }

    /** Returns whether a class of any jar may be this application's. Its code is checked, but it is not woven as state. */
    public boolean mayHave(String type) {
        return prefix != null
                && (prefix.isEmpty()
                        ? type.indexOf('/') < 0
                        : type.replace('/', '.').startsWith(prefix))
                && !type.startsWith("dev/reknit/")
                && !isKnownLibrary(type)
                && !index.origin(type).isOutOfReach();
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
            case JAR, BUNDLE -> (origin.equals(home) && !isKnownLibrary(type)) || mayHave(type) || isWoven(type);
            case DEPENDENCY -> isWoven(type);
        };
    }

    /**
     * Returns whether a class of the state is woven wherever it occurs: it is woven already, is part of this build, or
     * comes from the jar or folder of this application's class.
     */
    public boolean weaves(ClassModel type) {
        Origin origin = index.origin(type.name());
        return isWovenAsState(type) || origin.kind() == Kind.OWN || weavesAtHome(type, origin);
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
