package dev.reknit.weaver.check.state;

import dev.reknit.runtime.encoding.jdk.BuiltIns;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.model.RawClassFile;
import java.lang.reflect.Modifier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Asks the runtime's serializers which types of the JDK can be saved. It loads classes of the JDK, but no others. */
final class JdkTypes {
    /** Types that the runtime's test of a declared type may accept, although they can lack a serializer. */
    private static final Pattern DOUBTFUL = Pattern.compile(
            "java/(net/(URL|Inet\\w*Address)|nio/\\w+Buffer|lang/Class|sql/(?!(Date|Time|Timestamp|JDBCType)$)\\w+"
                    + "|security/SecureRandom|util/(\\w*Calendar|TimeZone|Properties|WeakHashMap"
                    + "|concurrent/(\\w*Blocking\\w+|atomic/(Atomic\\w+Array|Atomic\\w+Reference|DoubleAdder))))");

    private JdkTypes() {}

    /** Returns whether no object of a declared type can be saved. False for a type that this JDK lacks. */
    static boolean isUnsupported(String name) {
        Class<?> type = load(name);
        return type != null
                && (!Serializers.canHoldSaved(type)
                        || (DOUBTFUL.matcher(name).matches() && !type.isEnum() && !BuiltIns.hasSubtype(type)));
    }

    /** Returns whether a name is that of a concrete JDK class whose objects cannot be rolled back. */
    static boolean isUncapturable(String name) {
        Class<?> type = RawClassFile.isPlatform(name) ? load(name) : null;
        return type != null && !Modifier.isAbstract(type.getModifiers()) && CapturableTypes.isRefused(type);
    }

    private static @Nullable Class<?> load(String name) {
        try {
            return Class.forName(Display.dotted(name), false, ClassLoader.getPlatformClassLoader());
        } catch (ClassNotFoundException | LinkageError absent) {
            return null;
        }
    }
}
