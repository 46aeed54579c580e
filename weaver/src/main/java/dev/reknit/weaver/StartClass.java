package dev.reknit.weaver;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModelReader;
import dev.reknit.weaver.model.RawClassFile;
import java.util.List;

/**
 * Handles the special case of an application's main class. The main class is loaded before its nested classes, and if
 * it is left unwoven, they can no longer be tracked. It is therefore relevant to the weaver if one of its nested
 * classes mentions Reknit. Inspecting the nested classes of every class would slow down start-up too much.
 */
final class StartClass {
    private static final List<String> NESTED = List.of("NestMembers", "InnerClasses");

    private StartClass() {}

    /**
     * Whether a class file has a method {@code main} and a nested class that mentions Reknit.
     *
     * @param near finds class files
     */
    static boolean mayConcern(RawClassFile raw, ClassIndex.ClassFiles near) {

        if (!raw.mayHaveMain() || !raw.hasTextBeginning(NESTED)) {
            return false;
        }
        try {
            var type = ClassModelReader.whole(raw.bytes());
            if (type.methods().stream().noneMatch(each -> each.name().equals("main"))) {
                return false;
            }
            for (String each : type.nest().members()) {
                byte[] nested = near.read(each);
                if (nested != null && Prefilter.of(nested).mentionsReknit()) {
                    return true;
                }
            }
            return false;
        } catch (RuntimeException unreadable) {
            return false;
        }
    }
}
